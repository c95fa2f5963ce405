//! The shipped systems and their scenarios, with one line for each crate of systems.
//!
//! # After faults and restarts
//!
//! `recovers` asks that clients are served again. The checks in this table also ask that a system returns to its full redundancy and its normal routing,
//! and that a restarted node knows what it has promised. The checks of Raft run in every system that embeds it. `stormglass list checks SYSTEM` describes
//! each check.
//!
//! | system | returns to normal | remembers after a restart |
//! |---|---|---|
//! | `raft`, `raft-admin` | `members-catch-up` | `no-regress`, `log-kept` |
//! | `paxos` | none: a chosen value needs only a majority | `promises-on-disk` |
//! | `multi-paxos`, `multi-paxos-admin` | `servers-catch-up` | `promises-on-disk` |
//! | `passive-replication` | `replicas-equal`, `level-restored` | `epochs-on-disk`, `promises-on-disk`, `log-kept` |
//! | `active-replication` | `replicas-catch-up` | `promises-on-disk`, `log-kept` |
//! | `chain-replication` | `replicas-catch-up`, `chain-restored` | `promises-on-disk`, `epochs-kept`, `log-kept` |
//! | `cross-region` | `regions-converge`, `fails-back` | those of Raft |
//! | `quorum` | `replicas-converge` | `versions-kept` |
//! | `two-phase-commit`, `three-phase-commit` | `atomic-commitment` | `records-kept` |
//! | `replicated-commit` | `locks-released` | those of Raft |
//! | `checkpoint` | none: it has one server | `recovered-state` |
//! | `raft-on-volume` | `redundancy-restored` | `volume-keeps-data` |
//! | `lock` | `sessions-end`, `held-by-the-living` | `tokens-kept` |
//! | `dns` | `endpoints-return`, `plans-take-effect` | those of Raft |
//! | `detection` | `views-converge` | `boots-grow` |
//! | `failover` | `standbys-ready` | `copies-kept` |
//! | `object-store` | none: each object has one copy | `linearizable` |
//! | `backup` | `backups-resume` | `losses-explained`, `restores-complete` |
//! | `balancing` | `all-chosen-again`, `breakers`, `reports-heard` | none: it stores nothing |
//! | `deployment` | `fails-back`, `traffic-follows`, `backed-up-elsewhere`, `incidents-paged` | those of its parts |
//!
//! The time that a system gets follows from its settings. If it is still degraded when a shorter run ends, the case is excused or the verdict is undecided.
//! A Raft member may be behind for as long as it keeps applying entries, and a failback of the deployment may wait for the flap window.
//!
//! For your own monitors, `stormglass::kit::monitors` has `Degradation`, `Restarts` and `log_kept`.
//!
//! `cross-region` and `deployment` promise an RTO instead of the check `serves`. `checkpoint`, `object-store` and the two- and three-phase commits need every node that a
//! request concerns. In `raft-admin` and `multi-paxos-admin`, any node may have become the only voter. All other systems with nodes in Rust have `serves`.

use stormglass::subject::{AddEngines, AnySystem};
use stormglass::{AvailabilityModel, Library, Registry};

/// Calls this function of each crate of systems, and joins the results.
macro_rules! of_each_crate {
    ($($call:tt)*) => {
        <[Vec<AnySystem>]>::concat(&[
            #[cfg(feature = "stormglass-consensus")] stormglass_consensus::$($call)*,
            #[cfg(feature = "stormglass-paxos")] stormglass_paxos::$($call)*,
            #[cfg(feature = "stormglass-commitment")] stormglass_commitment::$($call)*,
            #[cfg(feature = "stormglass-lock")] stormglass_lock::$($call)*,
            #[cfg(feature = "stormglass-failover")] stormglass_failover::$($call)*,
            #[cfg(feature = "stormglass-balancing")] stormglass_balancing::$($call)*,
            #[cfg(feature = "stormglass-replication")] stormglass_replication::$($call)*,
            #[cfg(feature = "stormglass-cross-region")] stormglass_cross_region::$($call)*,
            #[cfg(feature = "stormglass-quorum")] stormglass_quorum::$($call)*,
            #[cfg(feature = "stormglass-storage")] stormglass_storage::$($call)*,
            #[cfg(feature = "stormglass-backup")] stormglass_backup::$($call)*,
            #[cfg(feature = "stormglass-dns")] stormglass_dns::$($call)*,
            #[cfg(feature = "stormglass-detection")] stormglass_detection::$($call)*,
            #[cfg(feature = "stormglass-deployment")] stormglass_deployment::$($call)*,
        ])
    };
}

/// Every shipped system that has nodes, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    of_each_crate!(systems())
}

/// Every shipped system, on the kernel.
#[must_use]
pub fn registry() -> Registry {
    registry_of(systems())
}

/// Every shipped system, on the kernel and on these engines. The availability model runs on no engine, because it has
/// no nodes, and programs run only on the kernel.
///
/// Each engine compiles every system again, so callers should add only one.
#[must_use]
#[allow(unused_variables, reason = "a build may have no crate of systems")]
pub fn registry_on(engines: &impl AddEngines) -> Registry {
    registry_of(of_each_crate!(systems_on(engines)))
}

fn registry_of(systems: Vec<AnySystem>) -> Registry {
    let registry = systems.into_iter().fold(Registry::new().with(AvailabilityModel), Registry::with);
    registry.with(stormglass::programs::subject())
}

/// The shipped scenarios. Cargo finds them next to the manifest, and the command in the folder `scenarios` of the
/// working directory. Those of unmodified programs run only when they are named.
#[must_use]
pub fn library() -> Library {
    let folder = std::env::var_os("CARGO_MANIFEST_DIR").unwrap_or_else(|| "scenarios".into());
    Library::in_folder(folder).skipping_programs()
}
