//! The state of a server: the log of all changes and the resulting values.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::disk::DiskError;
use stormglass_turmoil::Journal;

use super::{AxumBug, AxumKv};

/// An applied change: `key` now has `value`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Change {
    pub(super) key: u64,
    pub(super) value: u64,
}

/// All changes in order, and the resulting values.
#[derive(Default)]
pub(super) struct Replica {
    changes: Vec<Change>,
    values: BTreeMap<u64, u64>,
}

impl Replica {
    pub(super) fn apply(&mut self, change: Change) {
        self.changes.push(change);
        self.values.insert(change.key, change.value);
    }

    /// The number of changes.
    pub(super) fn length(&self) -> usize {
        self.changes.len()
    }

    /// The changes from this index on.
    pub(super) fn since(&self, index: usize) -> &[Change] {
        self.changes.get(index..).unwrap_or_default()
    }

    pub(super) fn value(&self, key: u64) -> Option<u64> {
        self.values.get(&key).copied()
    }
}

/// The state of the primary, which is stored on its disk.
pub(super) struct Store {
    pub(super) replica: Replica,
    journal: Journal<AxumKv>,
    bug: Option<AxumBug>,
}

impl Store {
    pub(super) fn new(journal: Journal<AxumKv>, changes: Vec<Change>, bug: Option<AxumBug>) -> Store {
        let mut replica = Replica::default();
        changes.into_iter().for_each(|change| replica.apply(change));
        Store { replica, journal, bug }
    }

    /// Changes a key durably. After an error, the change may or may not have been made, and may also appear after the next crash.
    pub(super) async fn change(&mut self, change: Change) -> Result<(), DiskError> {
        self.journal.append(&change)?;
        let syncing = self.journal.sync();
        if self.bug == Some(AxumBug::AnswersBeforeSync) {
            tokio::spawn(syncing);
            self.replica.apply(change);
            return Ok(());
        }
        match syncing.await {
            Ok(()) => {
                self.replica.apply(change);
                Ok(())
            }
            Err(error) => {
                self.journal.replace(&self.replica.changes).await;
                Err(error)
            }
        }
    }
}
