//! Paxos as a system under test: for single values, and as Multi-Paxos for a replicated state machine.
//!
//! The code follows Lamport, *Paxos Made Simple* (2001): it uses the names of the paper, and comments cite the sections that it implements.
//!
//! | protocol | clients | see first |
//! |---|---|---|
//! | [`paxos`] | propose values, and learn the chosen one | `acceptor`, `proposer` |
//! | [`multi_paxos`] | use a replicated state machine | `acceptor`, `take_over`, `leader` |

pub mod paxos;
pub mod multi_paxos;
mod ballot;
mod chosen_is_final;

use stormglass_kit::Replicated;
use stormglass_state_machines::{Administered, KeyValueStore, administered_kv};
use stormglass_subject::{AddEngines, AnySystem, KernelOnly, linearizable_kv};

pub use ballot::Ballot;

/// A key-value store, replicated by Multi-Paxos.
///
/// ```
/// use stormglass_core::prelude::*;
/// use stormglass_paxos::MultiPaxosKv;
///
/// assert!(MultiPaxosKv::default().plant("skip-phase-1"));
/// ```
pub type MultiPaxosKv = Replicated<multi_paxos::MultiPaxos<KeyValueStore>>;

/// The same store with an administrator, who changes the acceptors.
pub type MultiPaxosAdmin = Replicated<multi_paxos::MultiPaxos<Administered<KeyValueStore>>>;

/// The systems of this crate, on the kernel.
#[must_use]
pub fn systems() -> Vec<AnySystem> {
    systems_on(&KernelOnly)
}

/// The systems of this crate, on the kernel and the given engines.
#[must_use]
pub fn systems_on(engines: &impl AddEngines) -> Vec<AnySystem> {
    vec![
        engines.add_to(paxos::judge::subject()).described_by::<paxos::Settings>().erased(),
        engines
            .add_to(linearizable_kv::<MultiPaxosKv>().serving_with_a_majority())
            .described_by::<multi_paxos::Settings>()
            .erased(),
        engines.add_to(administered_kv::<MultiPaxosAdmin>()).described_by::<multi_paxos::Settings>().erased(),
    ]
}
