//! tikv's raft. Adapter and storage are compiled once for each version.

use raft_proto::prelude::{EntryType, Message, MessageType, Snapshot};

use crate::entry::Entry;
use crate::replica::{Payload, Start};

pub(crate) const VERSIONS: &[(&str, Start)] = &[("0.7.0", released::start), ("0.7.0+fix", fixed::start)];

mod released {
    use raft_0_7_0 as raft;
    include!("raft/adapter.rs");
    include!("raft/storage.rs");
}

mod fixed {
    use raft_0_7_0_fix as raft;
    include!("raft/adapter.rs");
    include!("raft/storage.rs");
}

impl Payload for Message {
    fn describe(&self) -> String {
        let mut rest = Message { msg_type: MessageType::default(), from: 0, to: 0, ..self.clone() };
        rest.snapshot.as_mut().map(Snapshot::take_data);
        let entries = rest.take_entries().into_iter().map(|entry| match entry.entry_type {
            _ if self.msg_type != MessageType::MsgPropose && entry.index == 0 => format!(" {entry:?}"),
            EntryType::EntryNormal => format!(", {}: {:?}", entry.index, Entry::unpack(&entry.data)),
            _ => format!(", {}: change {}", entry.index, entry.context.escape_ascii()),
        });
        format!("{:?} {rest:?}{}", self.msg_type, entries.collect::<String>())
    }
}
