//! Reads without an entry in the log. Each waits for its index from the library, and then until that many entries are applied.

use std::collections::BTreeMap;

use stormglass::prelude::NodeId;

use crate::entry::Command;

pub(crate) struct Reads {
    /// Makes the tokens unique among all nodes and boots.
    prefix: String,
    count: u64,
    asked: BTreeMap<Vec<u8>, Command>,
    confirmed: Vec<(u64, Command)>,
}

impl Reads {
    pub(crate) fn new(node: NodeId, boot: u64) -> Reads {
        Reads {
            prefix: format!("read {node}.{boot}"),
            count: 0,
            asked: BTreeMap::new(),
            confirmed: Vec::new(),
        }
    }

    /// Returns the token of the new read.
    pub(crate) fn begin(&mut self, command: Command) -> Vec<u8> {
        self.count += 1;
        let token = format!("{}.{}", self.prefix, self.count).into_bytes();
        self.asked.insert(token.clone(), command);
        token
    }

    pub(crate) fn confirm(&mut self, token: &[u8], index: u64) {
        self.confirmed.extend(self.asked.remove(token).map(|command| (index, command)));
    }

    pub(crate) fn take_due(&mut self, applied: usize) -> impl Iterator<Item = Command> {
        self.confirmed.extract_if(.., move |(index, _)| *index <= applied as u64).map(|(_, command)| command)
    }
}
