//! The operations of each session, in order.

use stormglass_core::numbered::NumberMap;

use crate::histories::registers::{KvHistory, KvOperation, Writers, may_store, observed};

/// A session's operations on one key: position in the session, version, and operation.
pub(super) type KeyOperations = Vec<(u32, Option<u64>, usize)>;

/// The writes and reads of a session, by key.
#[derive(Default)]
pub(super) struct Session {
    pub(super) wrote: NumberMap<KeyOperations>,
    pub(super) read: NumberMap<KeyOperations>,
    length: u32,
}

/// All sessions, and the position of each operation.
pub(super) struct Log<'a> {
    pub(super) history: &'a KvHistory,
    pub(super) sessions: Vec<Session>,
    /// The session of each operation, and its position there.
    pub(super) positions: Vec<(usize, u32)>,
    /// The write that each operation read from, if any.
    pub(super) read_from: Vec<Option<usize>>,
    /// Which operations took effect.
    happened: Vec<bool>,
}

impl<'a> Log<'a> {
    pub(super) fn of(history: &'a KvHistory, writers: &Writers) -> Log<'a> {
        let operations = history.operations();
        let read_from: Vec<Option<usize>> =
            operations.iter().map(|one| writers.seen_by(one).flatten()).collect();
        let happened = writers.happened(history);
        let mut log = Log { history, sessions: Vec::new(), positions: Vec::new(), read_from, happened };
        let mut numbers: NumberMap<usize> = NumberMap::new();
        for (index, one) in operations.iter().enumerate() {
            let fresh = log.sessions.len();
            let number = *numbers.get_or_insert(one.process.0, fresh);
            if number == fresh {
                log.sessions.push(Session::default());
            }
            let wrote = log.wrote(index);
            let session = &mut log.sessions[number];
            let position = session.length;
            session.length += 1;
            log.positions.push((number, position));
            if let Some(seen) = observed(one) {
                session.read.get_or_default(one.op.key()).push((position, seen, index));
            }
            if wrote.is_some() {
                session.wrote.get_or_default(one.op.key()).push((position, wrote, index));
            }
        }
        log
    }

    pub(super) fn one(&self, index: usize) -> &'a KvOperation {
        &self.history.operations()[index]
    }

    /// The value that an operation stored, if it took effect.
    pub(super) fn wrote(&self, index: usize) -> Option<u64> {
        may_store(self.one(index)).filter(|_| self.happened[index])
    }
}
