//! Global routing by DNS: a replicated zone, name servers with health checks, caching resolvers and connection pools.
//!
//! ```text
//! client (pool)        resolver        name server (zone)        endpoint
//!   │                     │                  │── health check ─────▶│
//!   │── query ───────────▶│── forwarded ────▶│◀─────────────────────│
//!   │◀── records, 990ms ──│◀── records, 1s ──│                      │
//!   │── requests, until the connection fails or is too old ────────▶│
//! ```
//!
//! **Promises.** The active plan of a name never goes back, and is never deleted. An answer is never empty, and has only healthy
//! endpoints if there are any. A resolver keeps an answer for its time to live (TTL), and for `serve-stale` longer if no name server
//! replies. A client stops using an endpoint at most `connection-age` after the last answer with this endpoint has expired.
//!
//! **Assumptions.** Monotonic clocks run at the same rate within 1 %. Wall clocks may be wrong. A new plan needs a majority of the name
//! servers. Answers and health checks need only one, so a name server that is cut off, or replays its log, answers from an old plan.
//!
//! Sources: RFC 1034 (caches), RFC 2308 (negative answers), RFC 2782 (priorities and weights), RFC 8767 (stale answers).
//!
//! The parts do no I/O and set no timers, so any system can contain them, and run the [`monitors()`] of name servers.
//!
//! # The system `dns`
//!
//! Its name servers replicate a zone with Raft. Operators edit it, and each edit makes a numbered *plan*, which an *enactor* publishes.
//! Each name server checks the endpoints by itself and answers with the healthy ones, so failover also works without a quorum:
//!
//! ```sh
//! stormglass run dns/quorum-lost --seeds 3
//! ```
//!
//! An old address stays in use in several places, and the times add up:
//!
//! | where | for at most | check |
//! |---|---|---|
//! | a name server has not noticed the crash | `check-timeout` | `dead-endpoints-leave` |
//! | a resolver or a client has cached the answer | `lifetimes.ttl` | `ttl-respected` |
//! | the resolver reaches no name server | `lifetimes.serve-stale` | `ttl-respected` |
//! | the client has a connection that still works | `lifetimes.connection-age` | `connections-expire` |
//!
//! A resolver serves stale records as in RFC 8767. Their TTL is `failure-ttl`, or `query-timeout` if that is longer, and it ends with `serve-stale`.
//! Records with a TTL of zero are never served stale. The model differs from real DNS in these points:
//!
//! - A resolver has no client response timer. It serves stale records only after every name server has failed or timed out, and never a stale denial.
//! - A TTL is not rounded to seconds and has no upper limit. It counts from the query, not from the reply.
//! - A client uses every answer for at least `query-timeout`, even with a TTL of zero.
//! - There is no delegation, alias, prefetching or DNSSEC.
//!
//! The workload is `requests`. `drain` makes an endpoint a backup, `weigh` and `restore` make it a primary with a weight, and `tally` reads how often a
//! name server has named each endpoint. A name has at most eight endpoints.
//!
//! # A stale plan
//!
//! In October 2025, the name of DynamoDB in us-east-1 lost all its addresses. A delayed enactor applied an old plan over a newer one, and another
//! enactor's clean-up then deleted that plan. The correct zone refuses both commands.
//!
//! ```sh
//! stormglass run incidents/stale-dns-plan incidents/stale-dns-plan-historical
//! ```
//!
//! `stormglass replay incidents/stale-dns-plan-historical --seed 0 --shrink` shows the pause, the two plans and the clean-up in a timeline.
//!
//! # In your own system
//!
//! The folder `service` shows how to use the parts. Give each `Resolver` and `Pool` a drawn age with `set_age`, so that they expire at other times in each seed.
//! A client with a resolver of its own draws one age below `Lifetimes::refresh_cycle` for both. A name server that records its replies in an `AnswerLog` is checked by the monitors.

mod records;
mod zone;
mod packet;
mod lifetimes;
mod name_server;
mod resolver;
mod pool;
mod service;
mod bugs;

pub use bugs::DnsBug;
pub use lifetimes::Lifetimes;
pub use name_server::NameServer;
pub use packet::{Answer, Packet, Query, Reply};
pub use pool::{Pool, Route};
pub use records::{Endpoint, Endpoints, Record, Records};
pub use resolver::Resolver;
pub use service::{AnswerLog, monitors};
pub use zone::{Name, Version, Zone, ZoneCommand};

use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations, SystemUnderTest};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = unused_when_embedded(Migrations::new(), Some("raft."));
    vec![
        engines
            .add_to(SystemUnderTest::unjudged().serving(service::Dns::owes).with_migrations(migrations))
            .described_by::<service::Settings>()
            .erased(),
    ]
}
