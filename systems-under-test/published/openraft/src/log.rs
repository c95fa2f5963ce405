//! openraft's log and vote, stored in a journal on the host's disk.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::RangeBounds;
use std::sync::Arc;

use openraft::storage::{LogFlushed, RaftLogStorage};
use openraft::{Entry, EntryPayload, LogId, LogState, OptionalSend, RaftLogReader, StorageError, Vote};
use serde::{Deserialize, Serialize};
use stormglass_engine_driver::ServerHost;
use stormglass_turmoil::Journal;
use tokio::sync::{Mutex, watch};

use super::state_machine::State;
use super::{Event, OpenraftBug, OpenraftKv, Types};

type RaftStorageError = StorageError<u64>;

/// A change of the log or the vote.
#[derive(Clone, Serialize, Deserialize)]
enum Record {
    Vote(Vote<u64>),
    Append(Vec<Entry<Types>>),
    /// Removes all entries from this index on.
    Truncate(u64),
    /// Removes all entries up to this one.
    Purge(LogId<u64>),
}

/// A handle to the log. Clones are handles to the same log.
#[derive(Clone)]
pub(super) struct Log(Arc<Mutex<Inner>>);

struct Inner {
    vote: Option<Vote<u64>>,
    purged: Option<LogId<u64>>,
    entries: BTreeMap<u64, Entry<Types>>,
    journal: Journal<OpenraftKv>,
    host: ServerHost<OpenraftKv>,
    settings: OpenraftKv,
    snapshot: watch::Receiver<State>,
}

impl Log {
    /// Reads the log from the disk.
    pub(super) async fn open(
        host: ServerHost<OpenraftKv>,
        settings: OpenraftKv,
        snapshot: watch::Receiver<State>,
    ) -> Log {
        let (journal, records) = Journal::open(host.clone(), "raft").await;
        let mut inner =
            Inner { vote: None, purged: None, entries: BTreeMap::new(), journal, host, settings, snapshot };
        records.into_iter().for_each(|record| inner.apply(record));
        inner.report_stored();
        if let Some(last) = inner.purged {
            inner.host.emit(Event::FoundLogPurged(last.into()));
        }
        Log(Arc::new(Mutex::new(inner)))
    }
}

impl Inner {
    fn report_stored(&self) {
        if let Some(last) = self.entries.values().next_back() {
            self.host.emit(Event::Stored(last.log_id.into()));
        }
    }

    /// The voters of the last configuration in the log, or else in the snapshot.
    fn voters(&self) -> Vec<Vec<u64>> {
        let snapshot = self.snapshot.borrow();
        let newer = self.entries.values().rev().take_while(|entry| Some(entry.log_id) > snapshot.applied);
        let logged = newer.map(|entry| &entry.payload).find_map(|payload| match payload {
            EntryPayload::Membership(members) => Some(members),
            _ => None,
        });
        let sets = logged.unwrap_or(snapshot.members.membership()).get_joint_config();
        sets.iter().map(|set| set.iter().copied().collect()).collect()
    }

    fn apply(&mut self, record: Record) {
        match record {
            Record::Vote(vote) => self.vote = Some(vote),
            Record::Append(entries) => {
                self.entries.extend(entries.into_iter().map(|entry| (entry.log_id.index, entry)));
            }
            Record::Truncate(index) => drop(self.entries.split_off(&index)),
            Record::Purge(upto) => {
                self.entries = self.entries.split_off(&(upto.index + 1));
                self.purged = Some(upto);
            }
        }
    }

    /// Makes a change durable. Retries until the disk works.
    async fn change(&mut self, record: Record) {
        let written = self.journal.append(&record);
        self.apply(record);
        let synced = match written {
            Ok(()) => self.journal.sync().await,
            error => error,
        };
        if synced.is_err() {
            self.rewrite().await;
        }
    }

    /// Rewrites the journal after a disk error.
    async fn rewrite(&mut self) {
        let vote = self.vote.map(Record::Vote);
        let purged = self.purged.map(Record::Purge);
        let entries = Record::Append(self.entries.values().cloned().collect());
        let records: Vec<Record> = vote.into_iter().chain(purged).chain([entries]).collect();
        self.journal.replace(&records).await;
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> Result<Vec<Entry<Types>>, RaftStorageError> {
        Ok(self.0.lock().await.entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Log;

    async fn get_log_state(&mut self) -> Result<LogState<Types>, RaftStorageError> {
        let inner = self.0.lock().await;
        let last = inner.entries.values().next_back().map(|entry| entry.log_id);
        Ok(LogState { last_purged_log_id: inner.purged, last_log_id: last.or(inner.purged) })
    }

    async fn get_log_reader(&mut self) -> Log {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote<u64>) -> Result<(), RaftStorageError> {
        self.0.lock().await.change(Record::Vote(*vote)).await;
        Ok(())
    }

    /// Only informs the monitors. Storing the commit index is optional.
    async fn save_committed(&mut self, committed: Option<LogId<u64>>) -> Result<(), RaftStorageError> {
        let inner = self.0.lock().await;
        let leads = inner.vote.is_some_and(|vote| vote.leader_id.node_id == u64::from(inner.host.id().0));
        if let Some(entry) = committed.filter(|_| leads) {
            inner.host.emit(Event::Committed { entry: entry.into(), voters: inner.voters() });
        }
        Ok(())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote<u64>>, RaftStorageError> {
        Ok(self.0.lock().await.vote)
    }

    async fn append<I>(&mut self, entries: I, callback: LogFlushed<Types>) -> Result<(), RaftStorageError>
    where
        I: IntoIterator<Item = Entry<Types>> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let record = Record::Append(entries.into_iter().collect());
        let mut inner = self.0.lock().await;
        if inner.settings.bug == Some(OpenraftBug::FlushedBeforeSync) && inner.journal.append(&record).is_ok()
        {
            tokio::spawn(inner.journal.sync());
            inner.apply(record);
        } else {
            inner.change(record).await;
        }
        inner.report_stored();
        callback.log_io_completed(Ok(()));
        Ok(())
    }

    async fn truncate(&mut self, log_id: LogId<u64>) -> Result<(), RaftStorageError> {
        self.0.lock().await.change(Record::Truncate(log_id.index)).await;
        Ok(())
    }

    async fn purge(&mut self, log_id: LogId<u64>) -> Result<(), RaftStorageError> {
        let mut inner = self.0.lock().await;
        // openraft purges the log of a follower while its state machine still installs the snapshot.
        if inner.settings.purge_waits {
            drop(inner.snapshot.wait_for(|snapshot| snapshot.applied >= Some(log_id)).await);
        }
        inner.change(Record::Purge(log_id)).await;
        inner.host.emit(Event::Purged(log_id.into()));
        Ok(())
    }
}
