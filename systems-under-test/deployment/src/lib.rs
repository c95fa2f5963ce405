//! A highly available key-value service in several regions, made of the parts of the other systems.
//!
//! ```text
//!             ┌─ east ─────────────────────────────┐         ┌─ west, europe ─┐
//! client ────▶│ balancers ─▶ servers ─▶ store      │─ ship ─▶│ store          │
//!   │         │     ▲ probes     appoint ▲   └─────│─ backup▶│ object store   │
//!   └─ DNS ──▶│ controller with name server        │◀─ Raft ▶│ controller     │
//!             └────────────────────────────────────┘         └────────────────┘
//! ```
//!
//! **Promises.** A region with three zones absorbs the loss of a node or a zone. After the loss of a region, clients that are not cut
//! off are served again within `rto`. Synchronous replication loses nothing, and is linearizable. Asynchronous replication loses at most
//! the writes of `rpo`, and nothing in a failback. Each region has a recent backup in another one. Each outage causes one page.
//!
//! **Assumptions.** An active–passive deployment needs a majority of its controllers and, without `serve-alone`, of its regions. An
//! active–active one needs a single region. Nodes keep their disks, unless one whole region loses them. Wall clocks may be wrong. The RTO holds with up to 5 % of
//! lost messages and one `heartbeat` of added delay.
//!
//! Sources: Weiss and Furr, *Static stability using Availability Zones* (Amazon Builders' Library); Beyer et al., *Site Reliability
//! Engineering*, chapters 6, 10 and 19; and the incidents named in `bugs`.
//!
//! Reading order: `settings`, `layout`, the path of a request in `serving`, the monitoring loop in `control`, `backups`, `recovery`,
//! `orders`; then `monitors`, `measurement` and `bugs`.

mod settings;
mod layout;
mod message;
mod event;
mod notes;
mod serving;
mod control;
mod backups;
mod recovery;
mod orders;
mod node;
mod parts;
mod system;
mod monitors;
mod measurement;
mod milestones;
mod metrics;
mod conditions;
mod bugs;
mod no_effect;

pub use bugs::DeploymentBug;

use stormglass_subject::{AddEngines, AnySystem, KernelOnly};

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and on these engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![engines.add_to(measurement::subject().with_migrations(no_effect::migrations())).erased()]
}
