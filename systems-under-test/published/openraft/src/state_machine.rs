//! The state machine: the values of all keys. It is kept in memory and rebuilt from the last snapshot and the log.

use std::collections::BTreeMap;
use std::io::Cursor;
use std::sync::Arc;

use openraft::storage::RaftStateMachine;
use openraft::{
    AnyError, Entry, EntryPayload, LogId, OptionalSend, RaftSnapshotBuilder, Snapshot, SnapshotMeta,
    StorageError, StorageIOError, StoredMembership,
};
use serde::{Deserialize, Serialize};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_engine_driver::ServerHost;
use stormglass_turmoil::Journal;
use tokio::sync::{Mutex, watch};

use super::{Event, OpenraftKv, Types};

type RaftStorageError = StorageError<u64>;
type Members = StoredMembership<u64, openraft::BasicNode>;

/// The result of all applied log entries.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct State {
    pub(super) applied: Option<LogId<u64>>,
    pub(super) members: Members,
    values: BTreeMap<u64, u64>,
}

/// A handle to the state machine. Clones are handles to the same one.
#[derive(Clone)]
pub(super) struct StateMachine {
    host: ServerHost<OpenraftKv>,
    state: Arc<Mutex<State>>,
    /// The last durable snapshot, and its file.
    snapshot: watch::Sender<State>,
    file: Arc<Mutex<Journal<OpenraftKv>>>,
}

impl StateMachine {
    /// Reads the last snapshot from the disk.
    pub(super) async fn open(host: ServerHost<OpenraftKv>) -> StateMachine {
        let (file, mut snapshots) = Journal::open::<State>(host.clone(), "snapshot").await;
        let state = snapshots.pop().unwrap_or_default();
        if let Some(last) = state.applied {
            host.emit(Event::StoredSnapshot(last.into()));
        }
        let snapshot = watch::Sender::new(state.clone());
        StateMachine { host, state: Arc::new(Mutex::new(state)), snapshot, file: Arc::new(Mutex::new(file)) }
    }

    /// Observes the last durable snapshot.
    pub(super) fn snapshots(&self) -> watch::Receiver<State> {
        self.snapshot.subscribe()
    }

    /// Makes a snapshot durable, unless a newer one is: openraft can build one while it installs another.
    async fn save(&self, state: &State) {
        let mut file = self.file.lock().await;
        let Some(last) = state.applied.filter(|&last| Some(last) > self.snapshot.borrow().applied) else {
            return;
        };
        file.replace(&[state]).await;
        self.host.emit(Event::StoredSnapshot(last.into()));
        self.snapshot.send_replace(state.clone());
    }

    /// The current value of a key.
    pub(super) async fn value(&self, key: u64) -> Option<u64> {
        self.state.lock().await.values.get(&key).copied()
    }
}

impl State {
    fn to_snapshot(&self) -> Snapshot<Types> {
        let bytes = postcard::to_stdvec(self).expect("the state can always be encoded");
        let snapshot_id = self.applied.map_or_else(|| "nothing".to_owned(), |applied| applied.to_string());
        let meta =
            SnapshotMeta { last_log_id: self.applied, last_membership: self.members.clone(), snapshot_id };
        Snapshot { meta, snapshot: Box::new(Cursor::new(bytes)) }
    }

    fn apply(&mut self, entry: Entry<Types>) -> Option<KvRet> {
        self.applied = Some(entry.log_id);
        match entry.payload {
            EntryPayload::Blank => None,
            EntryPayload::Membership(members) => {
                self.members = StoredMembership::new(Some(entry.log_id), members);
                None
            }
            EntryPayload::Normal(op) => Some(self.execute(op)),
        }
    }

    fn execute(&mut self, op: KvOp) -> KvRet {
        match op {
            KvOp::Read { key } => KvRet::Value(self.values.get(&key).copied()),
            KvOp::Write { key, value } => {
                self.values.insert(key, value);
                KvRet::Written
            }
            KvOp::Cas { key, expect, value } => {
                let swaps = self.values.get(&key) == Some(&expect);
                if swaps {
                    self.values.insert(key, value);
                }
                KvRet::Swapped(swaps)
            }
        }
    }
}

impl RaftStateMachine<Types> for StateMachine {
    type SnapshotBuilder = StateMachine;

    async fn applied_state(&mut self) -> Result<(Option<LogId<u64>>, Members), RaftStorageError> {
        let state = self.state.lock().await;
        Ok((state.applied, state.members.clone()))
    }

    async fn apply<I>(&mut self, entries: I) -> Result<Vec<Option<KvRet>>, RaftStorageError>
    where
        I: IntoIterator<Item = Entry<Types>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut state = self.state.lock().await;
        let entries =
            entries.into_iter().inspect(|entry| self.host.emit(Event::Applied(entry.log_id.into())));
        Ok(entries.map(|entry| state.apply(entry)).collect())
    }

    async fn get_snapshot_builder(&mut self) -> StateMachine {
        self.clone()
    }

    async fn begin_receiving_snapshot(&mut self) -> Result<Box<Cursor<Vec<u8>>>, RaftStorageError> {
        Ok(Box::default())
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta<u64, openraft::BasicNode>,
        snapshot: Box<Cursor<Vec<u8>>>,
    ) -> Result<(), RaftStorageError> {
        let state: State = postcard::from_bytes(snapshot.get_ref())
            .map_err(|error| StorageIOError::read_snapshot(Some(meta.signature()), AnyError::new(&error)))?;
        self.save(&state).await;
        *self.state.lock().await = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot<Types>>, RaftStorageError> {
        let snapshot = self.snapshot.borrow();
        Ok(snapshot.applied.map(|_| snapshot.to_snapshot()))
    }
}

impl RaftSnapshotBuilder<Types> for StateMachine {
    async fn build_snapshot(&mut self) -> Result<Snapshot<Types>, RaftStorageError> {
        let state = self.state.lock().await.clone();
        self.save(&state).await;
        Ok(state.to_snapshot())
    }
}
