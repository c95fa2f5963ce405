// The library's storage on the store. Indexes outside the log are treated as in the library's own `MemoryStorage`.

use paxos::ballot_leader_election::Ballot;
use paxos::storage::{StopSign, StorageResult};

use crate::store::{List, Register, SharedStore};

type Index = interface!(old { u64 } new { usize });
type Appended = interface!(old { u64 } new { () });

#[derive(Clone, Debug)]
struct Item<const S: bool>(Entry);

/// A snapshot that keeps all its entries, so that monitors can compare them.
#[derive(Clone, Debug)]
struct Prefix(Vec<Entry>);

impl<const S: bool> paxos::storage::Entry for Item<S> {
    type Snapshot = Prefix;
}

impl<const S: bool> paxos::storage::Snapshot<Item<S>> for Prefix {
    fn create(items: &[Item<S>]) -> Prefix {
        Prefix(items.iter().map(|item| item.0).collect())
    }

    fn merge(&mut self, delta: Prefix) {
        self.0.extend(delta.0);
    }

    fn use_snapshots() -> bool {
        S
    }
}

struct Storage(SharedStore);

impl Storage {
    /// The position of an entry in what remains of the log.
    fn offset(&self, index: Index) -> u64 {
        let index: u64 = index as _;
        index
            .checked_sub(self.0.borrow().number(Register::Trimmed))
            .expect("the library asks for a trimmed entry")
    }

    fn set(&self, register: Register, words: &[u64]) -> StorageResult<()> {
        self.0.borrow_mut().set(register, words);
        Ok(())
    }

    fn items<const S: bool>(&self, from: Index, to: Option<Index>) -> Vec<Item<S>> {
        let store = self.0.borrow();
        let log = store.list(List::Log);
        let range = self.offset(from) as usize..to.map_or(log.len(), |to| self.offset(to) as usize);
        log.get(range).unwrap_or_default().iter().copied().map(Item).collect()
    }
}

impl<const S: bool> paxos::storage::Storage<Item<S>> for Storage {
    interface! {
        old {}
        new {
            fn write_atomically(&mut self, ops: Vec<paxos::storage::StorageOp<Item<S>>>) -> StorageResult<()> {
                use paxos::storage::StorageOp;
                let storage: &mut dyn paxos::storage::Storage<Item<S>> = self;
                ops.into_iter().try_for_each(|op| match op {
                    StorageOp::AppendEntry(item) => storage.append_entry(item),
                    StorageOp::AppendEntries(items) => storage.append_entries(items),
                    StorageOp::AppendOnPrefix(from, items) => storage.append_on_prefix(from, items),
                    StorageOp::SetPromise(ballot) => storage.set_promise(ballot),
                    StorageOp::SetDecidedIndex(index) => storage.set_decided_idx(index),
                    StorageOp::SetAcceptedRound(ballot) => storage.set_accepted_round(ballot),
                    StorageOp::SetCompactedIdx(index) => storage.set_compacted_idx(index),
                    StorageOp::Trim(index) => storage.trim(index),
                    StorageOp::SetStopsign(sign) => storage.set_stopsign(sign),
                    StorageOp::SetSnapshot(snapshot) => storage.set_snapshot(snapshot),
                })
            }
        }
    }

    fn append_entry(&mut self, item: Item<S>) -> StorageResult<Appended> {
        self.append_entries(vec![item])
    }

    fn append_entries(&mut self, items: Vec<Item<S>>) -> StorageResult<Appended> {
        let mut store = self.0.borrow_mut();
        items.iter().for_each(|item| store.push(List::Log, item.0));
        interface!(old { Ok(store.list(List::Log).len() as u64) } new { Ok(()) })
    }

    fn append_on_prefix(&mut self, from: Index, items: Vec<Item<S>>) -> StorageResult<Appended> {
        let kept = self.offset(from);
        self.0.borrow_mut().keep(List::Log, 0, kept);
        self.append_entries(items)
    }

    fn get_entries(&self, from: Index, to: Index) -> StorageResult<Vec<Item<S>>> {
        Ok(self.items(from, Some(to)))
    }

    fn get_suffix(&self, from: Index) -> StorageResult<Vec<Item<S>>> {
        Ok(self.items(from, None))
    }

    fn get_log_len(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().list(List::Log).len() as _)
    }

    fn trim(&mut self, index: Index) -> StorageResult<()> {
        let removed = self.offset(index);
        self.0.borrow_mut().keep(List::Log, removed, u64::MAX);
        self.set(Register::Trimmed, &[index as _])
    }

    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.set(Register::Promise, &words(ballot))
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().get(Register::Promise).map(ballot))
    }

    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.set(Register::Accepted, &words(ballot))
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().get(Register::Accepted).map(ballot))
    }

    fn set_decided_idx(&mut self, index: Index) -> StorageResult<()> {
        self.set(Register::Decided, &[index as _])
    }

    fn get_decided_idx(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().number(Register::Decided) as _)
    }

    fn set_compacted_idx(&mut self, index: Index) -> StorageResult<()> {
        self.set(Register::Compacted, &[index as _])
    }

    fn get_compacted_idx(&self) -> StorageResult<Index> {
        Ok(self.0.borrow().number(Register::Compacted) as _)
    }

    fn set_snapshot(&mut self, snapshot: Option<Prefix>) -> StorageResult<()> {
        let (mut store, entries) = (self.0.borrow_mut(), snapshot.map_or(Vec::new(), |prefix| prefix.0));
        let common =
            store.list(List::Snapshot).iter().zip(&entries).take_while(|(old, new)| old == new).count();
        store.keep(List::Snapshot, 0, common as u64);
        entries[common..].iter().for_each(|&entry| store.push(List::Snapshot, entry));
        Ok(())
    }

    fn get_snapshot(&self) -> StorageResult<Option<Prefix>> {
        let store = self.0.borrow();
        Ok((store.number(Register::Compacted) > 0).then(|| Prefix(store.list(List::Snapshot).to_vec())))
    }

    fn set_stopsign(&mut self, sign: Option<StopSign>) -> StorageResult<()> {
        assert!(sign.is_none(), "no reconfiguration has been proposed");
        Ok(())
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(None)
    }
}

fn words(ballot: Ballot) -> [u64; 4] {
    [ballot.config_id.into(), ballot.n.into(), ballot.priority.into(), ballot.pid]
}

fn ballot([config_id, n, priority, pid, ..]: crate::entry::Words) -> Ballot {
    Ballot { config_id: config_id as u32, n: n as u32, priority: priority as u32, pid }
}
