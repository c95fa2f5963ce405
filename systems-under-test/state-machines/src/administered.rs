//! A state machine together with the configuration of the group that replicates it.
//!
//! A protocol that supports [`StateMachine::ADMINISTERED`] becomes a system with administrative operations in one line:
//!
//! ```text
//! engines.add_to(administered_kv::<Replicated<Raft<Administered<KeyValueStore>>>>()).erased()
//! ```
//!
//! The system is called `raft-admin`. Its workload has the administrative operations per second, their proportions, and the workload of the
//! inner state machine:
//!
//! ```toml
//! [workload.custom]
//! rate = 5
//! mix = { add = 3, promote = 3, remove = 2, transfer = 2 }
//! machine.kv = { rate = 40 }
//! ```

mod judges;
mod workload;

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::Address;
use stormglass_core::random::mix;
use stormglass_kit::{
    AdminAction, AdminAnswer, AdminOp, Configuration, Contacts, Digest, MachineCommand, StateMachine,
    digest_encoded,
};

pub use judges::administered_kv;

/// The state machine `M`, and the configuration of its group.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct Administered<M: StateMachine> {
    machine: M,
    configuration: Configuration,
    #[serde(skip)]
    notices: Vec<(Address, AdminOr<AdminAnswer, M::Answer>)>,
}

/// A command or an answer of an [`Administered`] state machine.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AdminOr<A, T> {
    /// It concerns the configuration.
    Admin(A),
    /// It concerns the inner state machine.
    Machine(T),
}

impl<A, T> AdminOr<A, T> {
    /// The command or answer of the inner state machine, if it is one.
    pub const fn machine(&self) -> Option<&T> {
        match self {
            AdminOr::Admin(_) => None,
            AdminOr::Machine(inner) => Some(inner),
        }
    }
}

impl<M: StateMachine> Default for Administered<M> {
    fn default() -> Self {
        Administered { machine: M::default(), configuration: Configuration::default(), notices: Vec::new() }
    }
}

impl<M: StateMachine> StateMachine for Administered<M> {
    const NAME: &'static str = M::NAME;
    const PROPOSES: bool = M::PROPOSES;
    const ADMINISTERED: bool = true;

    type Command = AdminOr<AdminOp, M::Command>;
    type Answer = AdminOr<AdminAnswer, M::Answer>;

    fn apply(&mut self, command: Self::Command) -> Self::Answer {
        self.notices.clear();
        match command {
            AdminOr::Admin(op) => AdminOr::Admin(self.configuration.apply(op)),
            AdminOr::Machine(command) => {
                let answer = self.machine.apply(command);
                for &(to, notice) in self.machine.notices() {
                    self.notices.push((to, AdminOr::Machine(notice)));
                }
                AdminOr::Machine(answer)
            }
        }
    }

    fn read(&self, command: Self::Command) -> Option<Self::Answer> {
        self.machine.read(*command.machine()?).map(AdminOr::Machine)
    }

    fn digest(&self) -> u64 {
        mix(self.machine.digest(), self.configuration.digest())
    }

    fn notices(&self) -> &[(Address, Self::Answer)] {
        &self.notices
    }

    fn due(&self, contacts: &Contacts) -> Option<Self::Command> {
        self.machine.due(contacts).map(AdminOr::Machine)
    }

    fn with_configuration(self, configuration: Configuration) -> Self {
        Administered { configuration, ..self }
    }

    fn configuration(&self) -> Option<&Configuration> {
        Some(&self.configuration)
    }

    fn admin_op(command: Self::Command) -> Option<AdminOp> {
        match command {
            AdminOr::Admin(op) => Some(op),
            AdminOr::Machine(_) => None,
        }
    }

    fn admin_answer(answer: AdminAnswer) -> Option<Self::Answer> {
        Some(AdminOr::Admin(answer))
    }
}

/// The kind of administrative commands in the log. State machines use small numbers.
const ADMIN: u32 = 1 << 30;

impl<C: MachineCommand> MachineCommand for AdminOr<AdminOp, C> {
    fn encode(&self) -> (u32, [u64; 3]) {
        match self {
            AdminOr::Admin(op) => (ADMIN, [op.action as u64, op.pick.into(), 0]),
            AdminOr::Machine(command) => command.encode(),
        }
    }

    fn decode(kind: u32, words: [u64; 3]) -> Option<Self> {
        if kind != ADMIN {
            return C::decode(kind, words).map(AdminOr::Machine);
        }
        let action = *AdminAction::ALL.get(usize::try_from(words[0]).ok()?)?;
        Some(AdminOr::Admin(AdminOp { action, pick: words[1].try_into().ok()? }))
    }
}

impl<T: Digest> Digest for AdminOr<AdminAnswer, T> {
    fn digest(self) -> u64 {
        match self {
            AdminOr::Admin(answer) => mix(ADMIN.into(), digest_encoded(&answer)),
            AdminOr::Machine(answer) => answer.digest(),
        }
    }
}

impl<A: fmt::Display, T: fmt::Display> fmt::Display for AdminOr<A, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdminOr::Admin(admin) => admin.fmt(f),
            AdminOr::Machine(inner) => inner.fmt(f),
        }
    }
}

/// Without the name of the variant, for readable logs and timelines.
impl<A: fmt::Display, T: fmt::Debug> fmt::Debug for AdminOr<A, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AdminOr::Admin(admin) => admin.fmt(f),
            AdminOr::Machine(inner) => inner.fmt(f),
        }
    }
}
