//! Client sessions, which execute each operation exactly once (Liskov and Cowling, *Viewstamped Replication Revisited*, §4.1; Ongaro,
//! *Consensus: Bridging Theory and Practice*, §6.3).
//!
//! A client numbers its operations and has one in progress at a time. Its session stores the number, the answer and the log index of its
//! last operation. A retry gets the stored answer. An operation with a lower number is not executed: its client has given up on it.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::random::mix;

use crate::command::Command;
use crate::digest_map::{Digest, DigestMap};
use crate::state_machine::{InvalidSnapshot, StateMachine};
use crate::values::{Index, Sequence};

/// A state machine with the sessions of its clients. Replicas with equal logs have equal states and sessions.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(bound = "")]
pub struct ExactlyOnce<M: StateMachine> {
    machine: M,
    sessions: DigestMap<ClientId, Session<M::Answer>>,
    /// Whether the last command was executed. If not, it was a repeated one.
    #[serde(skip)]
    executed: bool,
}

#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct Session<A> {
    last: Sequence,
    answer: A,
    index: Index,
}

impl<A: Digest> Digest for Session<A> {
    #[inline]
    fn digest(self) -> u64 {
        // Equal logs imply equal indexes.
        mix(self.last.0, self.answer.digest())
    }
}

/// Whether an operation has been executed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OperationStatus<A> {
    /// Not yet.
    New,
    /// It was the client's last operation, with this log index and answer.
    Done(Index, A),
    /// The client has already started a later operation.
    Superseded,
}

impl<M: StateMachine> Default for ExactlyOnce<M> {
    fn default() -> ExactlyOnce<M> {
        ExactlyOnce::new(M::default())
    }
}

impl<M: StateMachine> ExactlyOnce<M> {
    /// This state machine, without sessions.
    #[must_use]
    pub fn new(machine: M) -> ExactlyOnce<M> {
        ExactlyOnce { machine, sessions: DigestMap::default(), executed: false }
    }

    /// Whether the last command was executed. A repeated command is not.
    #[must_use]
    pub const fn executed(&self) -> bool {
        self.executed
    }

    /// The state machine.
    #[must_use]
    pub const fn machine(&self) -> &M {
        &self.machine
    }

    /// Whether a client's operation has been executed.
    #[must_use]
    pub fn status(&self, client: ClientId, sequence: Sequence) -> OperationStatus<M::Answer> {
        match self.sessions.get(client) {
            Some(session) if sequence == session.last => OperationStatus::Done(session.index, session.answer),
            Some(session) if sequence < session.last => OperationStatus::Superseded,
            _ => OperationStatus::New,
        }
    }

    /// Applies the command at `index` of the log, unless it was executed before. Returns the answer for the client, if one waits for it.
    pub fn apply(&mut self, index: Index, command: Command<M::Command>) -> Option<M::Answer> {
        self.executed = false;
        match command {
            Command::Noop => None,
            Command::Leader(command) => {
                self.executed = true;
                self.machine.apply(command);
                None
            }
            Command::Client { client, sequence, op } => match self.status(client, sequence) {
                OperationStatus::Done(_, answer) => Some(answer),
                OperationStatus::Superseded => None,
                OperationStatus::New => {
                    let answer = self.apply_again(op);
                    self.remember(client, sequence, answer, index);
                    Some(answer)
                }
            },
        }
    }

    /// Applies a command without a check for duplicates. Outside this type, only planted bugs use it.
    pub fn apply_again(&mut self, command: M::Command) -> M::Answer {
        self.executed = true;
        self.machine.apply(command)
    }

    /// Stores the answer to a client's latest operation, for retries.
    pub fn remember(&mut self, client: ClientId, last: Sequence, answer: M::Answer, index: Index) {
        self.sessions.insert(client, Session { last, answer, index });
    }

    /// Encodes the state and the sessions.
    #[must_use]
    pub fn snapshot(&self) -> Vec<u8> {
        postcard::to_extend(self, Vec::with_capacity(256))
            .expect("a state without borrowed or unsized data can be encoded")
    }

    /// Decodes a state and its sessions.
    ///
    /// # Errors
    /// If `snapshot` was not made by [`ExactlyOnce::snapshot`].
    pub fn restore(snapshot: &[u8]) -> Result<ExactlyOnce<M>, InvalidSnapshot> {
        match postcard::take_from_bytes(snapshot) {
            Ok((state, [])) => Ok(state),
            _ => Err(InvalidSnapshot),
        }
    }

    /// The same state without sessions. Only planted bugs use this.
    #[must_use]
    pub fn without_sessions(self) -> ExactlyOnce<M> {
        ExactlyOnce::new(self.machine)
    }

    /// A digest of the state and the sessions. Equal states have equal digests.
    #[must_use]
    pub fn digest(&self) -> u64 {
        mix(self.machine.digest(), self.sessions.digest())
    }
}

#[cfg(test)]
mod tests {
    use serde::{Deserialize, Serialize};
    use stormglass_core::op::kv::{KvOp, KvRet};

    use super::*;

    /// A single value. It ignores the keys of operations.
    #[derive(Clone, Debug, Default, Serialize, Deserialize)]
    struct Value(Option<u64>);

    impl StateMachine for Value {
        const NAME: &'static str = "value";
        type Command = KvOp;
        type Answer = KvRet;

        fn apply(&mut self, op: KvOp) -> KvRet {
            let (answer, value) = op.step(self.0);
            self.0 = value.or(self.0);
            answer
        }

        fn read(&self, _op: KvOp) -> Option<KvRet> {
            None
        }

        fn digest(&self) -> u64 {
            self.0.unwrap_or_default()
        }
    }

    /// A retry returns the first answer and has no second effect. A superseded operation has no effect.
    #[test]
    fn a_session_executes_each_operation_once() {
        let (mut state, client) = (ExactlyOnce::<Value>::default(), ClientId(3));
        let mut apply = |index, sequence, op| {
            let sequence = Sequence(sequence);
            let answer = state.apply(Index(index), Command::Client { client, sequence, op });
            (answer, state.status(client, sequence), state.machine().0)
        };
        let write = |value| KvOp::Write { key: 1, value };
        let cas = KvOp::Cas { key: 1, expect: 7, value: 8 };
        let done = |index, answer| (Some(answer), OperationStatus::Done(Index(index), answer));
        let (answer, status) = done(1, KvRet::Written);
        assert_eq!(apply(1, 1, write(7)), (answer, status, Some(7)));
        let (answer, status) = done(2, KvRet::Swapped(true));
        assert_eq!(apply(2, 3, cas), (answer, status, Some(8)));
        assert_eq!(apply(3, 3, cas), (answer, status, Some(8)));
        assert_eq!(apply(4, 2, write(9)), (None, OperationStatus::Superseded, Some(8)));
        assert_eq!(state.status(ClientId(4), Sequence(1)), OperationStatus::New);
    }
}
