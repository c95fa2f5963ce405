//! A number for each key, with reads, writes and compare-and-swap.

use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_kit::{DigestMap, StateMachine};

/// A key-value store.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct KeyValueStore {
    values: DigestMap<u64, u64>,
}

impl StateMachine for KeyValueStore {
    /// Systems are named after the protocol alone: `raft`.
    const NAME: &'static str = "";
    type Command = KvOp;
    type Answer = KvRet;

    #[inline]
    fn apply(&mut self, op: KvOp) -> KvRet {
        self.values.update(op.key(), |value| op.step(value))
    }

    #[inline]
    fn read(&self, op: KvOp) -> Option<KvRet> {
        match op {
            KvOp::Read { key } => Some(KvRet::Value(self.values.get(key))),
            KvOp::Write { .. } | KvOp::Cas { .. } => None,
        }
    }

    #[inline]
    fn affects(command: KvOp, read: KvOp) -> bool {
        command.key() == read.key() && !matches!(command, KvOp::Read { .. })
    }

    #[inline]
    fn digest(&self) -> u64 {
        self.values.digest()
    }
}
