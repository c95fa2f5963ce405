//! Load balancers as systems under test.
//!
//! They depend only on the interface of `stormglass-core`; `judges` holds the checks on their histories.
//!
//! In the system `balancing`, the first nodes are balancers and the others are servers. Everything below is a setting in `[params]`.
//!
//! # Policies
//!
//! | `policy` | chooses | checked by |
//! |---|---|---|
//! | `random` | at random, by weight | `distribution`, `starvation` |
//! | `round-robin` | in turn | `turns` |
//! | `smooth-weighted` | in turn, by weight | `distribution`, `starvation` |
//! | `two-choices` | the better of two random servers, by their load reports | `two-choices` |
//! | `least-outstanding` | the server with the fewest attempts of this balancer in flight | `least-outstanding` |
//! | `consistent-hash` | the same server for each client, up to `hash-balance-factor` percent of its share | `affinity`, `bounded-load` |
//! | `each` | one of these for each balancer | |
//!
//! In `balancing/policies`, one of eight servers is slow and one is dying. It sets `figures = true`, so runs report latency, errors and utilisation:
//!
//! ```sh
//! stormglass run balancing/policies --seeds 3
//! ```
//!
//! `stormglass compare balancing/policies --vary params.policy=random,round-robin,smooth-weighted,two-choices,least-outstanding,consistent-hash`
//! shows the policies side by side. The weights are equal, so both kinds of round robin behave alike.
//!
//! Two settings let faults reach requests. With `cpu-share = 1.0`, the fault `slow` multiplies the time of each request. With `reads-disk = true`,
//! `read-error` makes a server fail requests while it answers probes.
//!
//! # Protection against overload
//!
//! | setting | effect | checked by |
//! |---|---|---|
//! | `retries = 2` | limits the retries of a request in a balancer; `client-retries` does so in a client | `attempts` |
//! | `retry-budget = { ratio = 0.2, burst = 10 }` | limits the retries of all requests of a balancer | `retry-budget` |
//! | `deadlines = "end-to-end"` | passes the client's remaining time on; also `"per-attempt"` and `"none"` | `deadlines`, `no-expired-work` |
//! | `breaker = { failures = 5, open-for = "500ms", max-open = 0.5 }` | blocks a failing server until a trial succeeds | `breakers` |
//! | `shed-after = "50ms"`, `queue = 32` | a server refuses requests while its queue is too slow or too long | `shedding` |
//! | `max-in-flight = 100` | a balancer refuses requests beyond this number | `shedding` |
//! | `sharing = "sender"` | moves queued requests to idle neighbours; also `"receiver"` and `"both"` | `sharing` |
//!
//! `balancing/overload-storm` runs all of them together under random faults.
//!
//! # A retry storm
//!
//! Three servers are half busy, and become five times slower for ten seconds. If clients and the balancer each try three times, the servers get nine
//! attempts for each request. Their queues stay full after the fault, so every reply comes too late and causes another retry. With retries in one
//! layer, a budget, deadlines and load shedding, the service recovers.
//!
//! ```sh
//! stormglass run incidents/retry-storm incidents/retry-storm-historical --seeds 1
//! ```
//!
//! `stormglass replay incidents/retry-storm-historical --seed 0` shows utilisation, attempts and late replies over time. The check is `goodput`:
//! from `goodput-within` after the last fault to the end of the chaos phase, requests must succeed at least 90% as often as before the first fault.
//!
//! # A large fleet
//!
//! `just thousand-servers` runs 1,000 servers, 50 balancers and 10,000 requests per virtual second with all checks, and prints the CPU time per
//! virtual second. Each balancer exchanges a probe and a load report with each server once per second.
//!
//! # In another system
//!
//! `Balancer<T>`, `Queue<T>` and `Reporter` of `stormglass_balancing::balancer` work with any type of request. Your messages, timers and events
//! implement `From` for those of that module. `dispatcher.rs` and `server.rs` show how to connect them. To run the monitors of a fleet, implement `Member`
//! for the state that holds them, embed it, and add `balancer::monitors`.
//!
//! # Design
//!
//! **A balancer judges probes by the time at which they were sent.** A reply proves only that the server was alive at some time after the probe was sent. Counting from that time keeps the bound on using dead
//! servers after any pause and any delay.
//!
//! **A balancer reports how it distributed requests.** These reports are part of the history, as an operator would see them, and a statistical test judges them.

pub mod balancer;
mod judges;
mod goodput;
mod figures;

use stormglass_subject::{AddEngines, AnySystem, KernelOnly};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![engines.add_to(judges::subject()).described_by::<balancer::Settings>().erased()]
}
