//! Consensus protocols as systems under test.
//!
//! The code follows the papers: it uses their names, and comments cite the figures and sections that it implements. A protocol
//! depends only on `stormglass-core`, not on an engine, a scenario or a checker.

pub mod raft;

// `drawn_in!` uses it.
#[doc(hidden)]
pub use stormglass_core::settings::DrawnSetting;

use stormglass_kit::Replicated;
use stormglass_state_machines::{Administered, KeyValueStore, administered_kv};
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, Migrations, linearizable_kv};

/// A key-value store, replicated by Raft.
///
/// ```
/// use stormglass_consensus::RaftKv;
/// use stormglass_consensus::raft::Settings;
/// use stormglass_core::prelude::*;
///
/// let mut raft = RaftKv::new(Settings { pre_vote: false, ..Settings::default() })?;
/// assert!(raft.plant("vote-not-durable"));
/// # Ok::<(), SettingsError>(())
/// ```
pub type RaftKv = Replicated<raft::Raft<KeyValueStore>>;

/// The same store with administrative operations: its members and its leader change on request.
pub type RaftAdmin = Replicated<raft::Raft<Administered<KeyValueStore>>>;

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and the given engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    let migrations = || raft::dependent_settings(Migrations::new(), "");
    vec![
        engines
            .add_to(linearizable_kv::<RaftKv>().serving_with_a_majority().with_migrations(migrations()))
            .described_by::<raft::Settings>()
            .erased(),
        engines
            .add_to(administered_kv::<RaftAdmin>().with_migrations(migrations()))
            .described_by::<raft::Settings>()
            .erased(),
    ]
}
