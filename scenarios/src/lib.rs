//! The shipped systems and their scenarios, with one line for each crate of systems.

use stormglass::subject::AddEngines;
use stormglass::{AvailabilityModel, Library, Registry};

/// Every shipped system, on the kernel.
#[must_use]
pub fn registry() -> Registry {
    let crates = [
        stormglass_consensus::systems(),
        stormglass_paxos::systems(),
        stormglass_commitment::systems(),
        stormglass_lock::systems(),
        stormglass_dns::systems(),
        stormglass_detection::systems(),
        stormglass_failover::systems(),
        stormglass_balancing::systems(),
        stormglass_replication::systems(),
        stormglass_cross_region::systems(),
        stormglass_backup::systems(),
        stormglass_deployment::systems(),
        stormglass_quorum::systems(),
    ];
    crates.into_iter().flatten().fold(Registry::new().with(AvailabilityModel), Registry::with)
}

/// Every shipped system, on the kernel and on these engines. The availability model runs on no engine, because it has
/// no nodes.
///
/// Each engine compiles every system again, so callers should add only one.
#[must_use]
pub fn registry_on(engines: &impl AddEngines) -> Registry {
    let crates = [
        stormglass_consensus::systems_on(engines),
        stormglass_paxos::systems_on(engines),
        stormglass_commitment::systems_on(engines),
        stormglass_lock::systems_on(engines),
        stormglass_failover::systems_on(engines),
        stormglass_balancing::systems_on(engines),
        stormglass_replication::systems_on(engines),
    ];
    crates.into_iter().flatten().fold(Registry::new().with(AvailabilityModel), Registry::with)
}

/// The shipped scenarios. Cargo finds them next to the manifest, and the command in the folder `scenarios` of the
/// working directory.
#[must_use]
pub fn library() -> Library {
    match std::env::var_os("CARGO_MANIFEST_DIR") {
        Some(manifest) => Library::in_folder(manifest),
        None => Library::in_folder("scenarios"),
    }
}
