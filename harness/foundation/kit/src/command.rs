//! The commands in the log, and how entries are encoded.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::mix;

use crate::machine_command::MachineCommand;
use crate::values::{Index, Sequence};

/// An entry's command. `C` is the command of the state machine.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Command<C = KvOp> {
    /// Does nothing. A new leader or primary adds it as its first entry.
    Noop,
    /// A client's operation, with the session data that makes it exactly-once.
    Client {
        /// The client, which also identifies the session.
        client: ClientId,
        /// The client's sequence number for this operation.
        sequence: Sequence,
        /// The operation.
        op: C,
    },
    /// A command of the leader itself, such as the expiry of a session. It has no session, so it may be executed more than once.
    Leader(C),
}

/// An entry as six integers, for storage and hashing.
pub type EncodedEntry = [u64; 6];

/// An entry of a log: a command, and the term or epoch of the leader or primary that added it.
pub trait LogEntry: Copy + fmt::Debug {
    /// A term or epoch. Along a log it never decreases.
    type Term: Copy + Ord + Default;
    /// The term and the index of an entry.
    type Position;

    /// The term in which the entry was added.
    fn term(&self) -> Self::Term;

    /// The position of an entry with this term and index.
    fn position(term: Self::Term, index: Index) -> Self::Position;

    /// Encodes the entry.
    fn encode(&self) -> EncodedEntry;

    /// Decodes an entry; `None` if the encoding is invalid.
    fn decode(encoded: EncodedEntry) -> Option<Self>;
}

const NOOP: u32 = 1;
/// Marks the kind of a command that the leader proposed by itself.
const OF_LEADER: u32 = 1 << 31;

impl<C: MachineCommand> Command<C> {
    /// Encodes the term and the command.
    #[inline]
    #[must_use]
    pub fn encode(&self, term: u64) -> EncodedEntry {
        let (kind, client, sequence, [first, second, third]) = match self {
            Command::Noop => (NOOP, ClientId(0), Sequence(0), [0; 3]),
            Command::Client { client, sequence, op } => {
                let (kind, words) = op.encode();
                (kind, *client, *sequence, words)
            }
            Command::Leader(command) => {
                let (kind, words) = command.encode();
                (kind | OF_LEADER, ClientId(0), Sequence(0), words)
            }
        };
        let kind_and_client = u64::from(kind) << 32 | u64::from(client.0);
        [term, kind_and_client, sequence.0, first, second, third]
    }

    /// Decodes the term and the command; `None` if the encoding is invalid.
    #[must_use]
    pub fn decode(encoded: EncodedEntry) -> Option<(u64, Command<C>)> {
        let [term, kind_and_client, sequence, first, second, third] = encoded;
        let (kind, client) = ((kind_and_client >> 32) as u32, ClientId(kind_and_client as u32));
        let decode = |kind| C::decode(kind, [first, second, third]);
        let command = match kind {
            0 => return None,
            NOOP => Command::Noop,
            _ if kind & OF_LEADER != 0 => Command::Leader(decode(kind & !OF_LEADER)?),
            _ => Command::Client { client, sequence: Sequence(sequence), op: decode(kind)? },
        };
        Some((term, command))
    }
}

/// A hash of an encoded entry. Two different entries have the same hash with a probability of 2⁻⁶⁴.
#[inline]
pub(crate) fn hash_entry(encoded: &EncodedEntry) -> u64 {
    // Each word is hashed independently, with its position, so that the processor can do this in parallel.
    let mut hash = 0;
    for (position, &word) in encoded.iter().enumerate() {
        hash ^= mix(word, position as u64 + 1);
    }
    hash
}

/// A short text, for readable logs and timelines.
impl<C: fmt::Debug> fmt::Debug for Command<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Command::Noop => f.write_str("no-op"),
            Command::Client { client, sequence, op } => write!(f, "{op:?} ({client} #{sequence})"),
            Command::Leader(command) => write!(f, "{command:?} (of the leader)"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decoding_returns_the_encoded_command_and_term() {
        let client = |op| Command::Client { client: ClientId(u32::MAX), sequence: Sequence(u64::MAX), op };
        let (key, expect, value) = (1, u64::MAX, 3);
        for command in [
            Command::Noop,
            client(KvOp::Read { key }),
            client(KvOp::Write { key, value }),
            client(KvOp::Cas { key, expect, value }),
            Command::Leader(KvOp::Write { key, value }),
        ] {
            assert_eq!(Command::decode(command.encode(9)), Some((9, command)));
        }
        assert_eq!(Command::<KvOp>::decode([0; 6]), None);
    }
}
