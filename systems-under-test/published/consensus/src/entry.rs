//! The entries of logs, and their encoding on disk.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::KvOp;
use stormglass::prelude::ClientId;

/// An operation of a client. Its requests have increasing numbers.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Command {
    pub(crate) client: ClientId,
    pub(crate) request: u64,
    pub(crate) op: KvOp,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) enum Entry {
    Command(Command),
    /// The first entry of a leader.
    Term(u64),
    /// A configuration, with a bit for each node. `next` is zero unless it is a joint one.
    Voters {
        voters: u64,
        next: u64,
        learners: u64,
    },
}

pub(crate) type Words = [u64; 6];

impl Entry {
    /// For libraries that replicate bytes.
    pub(crate) fn pack(entries: &[Entry]) -> Vec<u8> {
        entries.iter().flat_map(|entry| entry.encode()).flat_map(u64::to_le_bytes).collect()
    }

    pub(crate) fn unpack(bytes: &[u8]) -> Vec<Entry> {
        let (entries, _) = bytes.as_chunks().0.as_chunks();
        entries.iter().map(|words| Entry::decode(words.map(u64::from_le_bytes))).collect()
    }

    pub(crate) fn encode(self) -> Words {
        match self {
            Entry::Command(Command { client, request, op }) => match op {
                KvOp::Read { key } => [0, client.0.into(), request, key, 0, 0],
                KvOp::Write { key, value } => [1, client.0.into(), request, key, value, 0],
                KvOp::Cas { key, expect, value } => [2, client.0.into(), request, key, value, expect],
            },
            Entry::Term(term) => [3, term, 0, 0, 0, 0],
            Entry::Voters { voters, next, learners } => [4, voters, next, learners, 0, 0],
        }
    }

    pub(crate) fn decode(words: Words) -> Entry {
        let command =
            |op| Entry::Command(Command { client: ClientId(words[1] as u32), request: words[2], op });
        match words {
            [0, _, _, key, ..] => command(KvOp::Read { key }),
            [1, _, _, key, value, _] => command(KvOp::Write { key, value }),
            [2, _, _, key, value, expect] => command(KvOp::Cas { key, expect, value }),
            [3, term, ..] => Entry::Term(term),
            [_, voters, next, learners, ..] => Entry::Voters { voters, next, learners },
        }
    }
}

impl fmt::Debug for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{} {}", self.client, self.request, self.op)
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Command(command) => command.fmt(f),
            Entry::Term(term) => write!(f, "start of term {term}"),
            Entry::Voters { voters, next: 0, .. } => write!(f, "voters {voters:#b}"),
            Entry::Voters { voters, next, .. } => write!(f, "voters {voters:#b} and {next:#b}"),
        }
    }
}
