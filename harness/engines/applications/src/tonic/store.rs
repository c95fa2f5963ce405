//! The state of a server: the values, the last change of each client, and the journal of both.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::disk::DiskError;
use stormglass_turmoil::Journal;

use super::messages::Token;
use super::{TonicBug, TonicKv};

/// An applied change and its token.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Change {
    client: u64,
    number: u64,
    key: u64,
    value: u64,
}

/// The result of a change request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ChangeResult {
    /// The change was applied, now or by an earlier attempt.
    Applied,
    /// The key did not have the expected value.
    NotExpected,
    /// The client has already sent a newer change, so it does not wait for this one.
    Superseded,
}

pub(super) struct Store {
    values: BTreeMap<u64, u64>,
    /// The number of the last change of each client.
    last: BTreeMap<u64, u64>,
    changes: Vec<Change>,
    journal: Journal<TonicKv>,
    bug: Option<TonicBug>,
}

impl Store {
    pub(super) fn new(journal: Journal<TonicKv>, changes: Vec<Change>, bug: Option<TonicBug>) -> Store {
        let (values, last) = (BTreeMap::new(), BTreeMap::new());
        let mut store = Store { values, last, changes: Vec::new(), journal, bug };
        changes.into_iter().for_each(|change| store.apply(change));
        if bug == Some(TonicBug::TokensInMemory) {
            store.last.clear();
        }
        store
    }

    pub(super) fn value(&self, key: u64) -> Option<u64> {
        self.values.get(&key).copied()
    }

    /// Applies a change durably if the key has the expected value. Each token is applied only once.
    pub(super) async fn change(
        &mut self,
        token: Token,
        key: u64,
        expect: Option<u64>,
        value: u64,
    ) -> Result<ChangeResult, DiskError> {
        let last = self.last.get(&token.client).copied().unwrap_or(0);
        if self.bug != Some(TonicBug::AppliesTwice) {
            if token.number == last {
                return Ok(ChangeResult::Applied);
            }
            if token.number < last {
                return Ok(ChangeResult::Superseded);
            }
        }
        if expect.is_some() && self.value(key) != expect {
            return Ok(ChangeResult::NotExpected);
        }
        let change = Change { client: token.client, number: token.number, key, value };
        self.journal.append(&change)?;
        if let Err(error) = self.journal.sync().await {
            self.journal.replace(&self.changes).await;
            return Err(error);
        }
        self.apply(change);
        Ok(ChangeResult::Applied)
    }

    fn apply(&mut self, change: Change) {
        self.values.insert(change.key, change.value);
        self.last.insert(change.client, change.number);
        self.changes.push(change);
    }
}
