//! Global routing by DNS: a replicated zone, name servers with health checks, caching resolvers and connection pools.
//!
//! `docs/reference/systems/dns.md` describes how it works, and what it promises.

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
