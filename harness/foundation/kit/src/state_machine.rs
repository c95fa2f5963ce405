//! State machines, and what protocols need to know of them to replicate them.

use std::fmt::{Debug, Display};
use std::hash::Hash;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::id::Address;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::admin::{AdminAnswer, AdminOp, Configuration};
use crate::digest_map::Digest;
use crate::machine_command::MachineCommand;

/// A state machine that a protocol can replicate. It is deterministic: equal commands in equal order give equal states and answers.
/// It uses no clock, no randomness and no map with a random order.
///
/// [`snapshot`](StateMachine::snapshot) encodes the state with `serde`.
pub trait StateMachine: Clone + Debug + Default + Serialize + DeserializeOwned + Send + 'static {
    /// The name in the names of systems: `lock-table`. It is empty for the key-value store, which is the default.
    const NAME: &'static str;

    /// Whether leaders propose commands by themselves: see [`StateMachine::due`].
    const PROPOSES: bool = false;

    /// What clients and leaders request.
    type Command: MachineCommand;

    /// What a command returns.
    type Answer: Copy
        + Debug
        + Display
        + Hash
        + PartialEq
        + Digest
        + Serialize
        + DeserializeOwned
        + Send
        + Sync
        + 'static;

    /// Executes a command.
    fn apply(&mut self, command: Self::Command) -> Self::Answer;

    /// Answers a command that changes nothing, such as a read. `None` if the command must be applied. This depends only on the command,
    /// not on the state.
    fn read(&self, command: Self::Command) -> Option<Self::Answer>;

    /// Whether `command` can change the answer to `read`, in any state. If not, the read need not wait for the command.
    fn affects(_command: Self::Command, _read: Self::Command) -> bool {
        true
    }

    /// A digest of the state, in constant time. Monitors compare the digests of replicas.
    fn digest(&self) -> u64;

    /// What the last command tells others than the client that sent it: a lock is granted to a waiting client, or something has
    /// changed that a client or a node watches. Only the leader sends these messages. They can get lost, so receivers also ask.
    fn notices(&self) -> &[(Address, Self::Answer)] {
        &[]
    }

    /// Encodes the state.
    fn snapshot(&self) -> Vec<u8> {
        postcard::to_extend(self, Vec::with_capacity(256))
            .expect("a state without borrowed or unsized data can be encoded")
    }

    /// Decodes a state.
    ///
    /// # Errors
    /// If `snapshot` was not made by [`StateMachine::snapshot`].
    fn restore(snapshot: &[u8]) -> Result<Self, InvalidSnapshot> {
        match postcard::take_from_bytes(snapshot) {
            Ok((state, [])) => Ok(state),
            _ => Err(InvalidSnapshot),
        }
    }

    /// The next command that the leader should propose by itself, such as the expiry of a silent session. `None` if there is none.
    /// Protocols ask only if [`StateMachine::PROPOSES`] is true.
    fn due(&self, _contacts: &Contacts) -> Option<Self::Command> {
        None
    }

    /// Whether the state contains the [`Configuration`] of its group, and some commands are administrative operations. Only then do the
    /// following methods have an effect. Protocols test this constant, so a group with fixed members pays nothing.
    const ADMINISTERED: bool = false;

    /// Sets the configuration at the start of the log. The protocol calls this.
    #[must_use]
    fn with_configuration(self, _configuration: Configuration) -> Self {
        self
    }

    /// The configuration after all applied commands.
    fn configuration(&self) -> Option<&Configuration> {
        None
    }

    /// The administrative operation in a command, if it is one.
    #[inline]
    fn admin_op(_command: Self::Command) -> Option<AdminOp> {
        None
    }

    /// Wraps an answer that the protocol gives to an administrative operation without applying it.
    fn admin_answer(_answer: AdminAnswer) -> Option<Self::Answer> {
        None
    }
}

/// The bytes are no snapshot of this state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InvalidSnapshot;

/// When a leader last heard from each client and server, by its own monotonic clock. Only the leader's memory holds it. A new leader
/// counts from its election, so that nothing expires too early.
#[derive(Clone, Debug, Default)]
pub struct Contacts {
    since: Time,
    now: Time,
    heard: SortedMap<Address, Time>,
}

impl Contacts {
    /// No contacts yet. `now` is when leadership began.
    #[must_use]
    pub const fn new(now: Time) -> Contacts {
        Contacts { since: now, now, heard: SortedMap::new() }
    }

    /// Records a message from `address`.
    pub fn hear(&mut self, address: Address, now: Time) {
        self.now = now;
        self.heard.insert(address, now);
    }

    /// Sets the current time.
    pub const fn advance(&mut self, now: Time) {
        self.now = now;
    }

    /// Whether the leader has heard from `address` since it was elected.
    #[must_use]
    pub fn knows(&self, address: Address) -> bool {
        self.heard.contains_key(&address)
    }

    /// How long the leader has not heard from `address`.
    #[must_use]
    pub fn silence(&self, address: Address) -> Duration {
        self.now.since(self.heard.get(&address).copied().unwrap_or(self.since))
    }
}
