//! The shipped systems and their scenarios, with one line for each crate of systems.
//!
//! `docs/reference/systems/README.md` has the rules.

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
