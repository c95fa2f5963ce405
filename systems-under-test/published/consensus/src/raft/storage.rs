// Each entry is the blob with its index. A snapshot is the list of all applied entries.

const HARD_STATE: u64 = u64::MAX;
const CONF_STATE: u64 = u64::MAX - 1;

/// While the cache is empty, the second field has the fetches that wait.
struct Disk(crate::store::SharedStore, std::cell::RefCell<Option<Vec<Fetch>>>);

fn decode<M: protobuf::Message>(bytes: &[u8]) -> M {
    M::parse_from_bytes(bytes).expect("protobuf has encoded it")
}

impl Disk {
    fn load<M: protobuf::Message>(&self, key: u64) -> M {
        decode(self.0.borrow().blob(key))
    }

    fn save(&self, key: u64, value: &impl protobuf::Message) {
        self.0.borrow_mut().set_blob(key, &value.write_to_bytes().expect("no field is required"));
    }

    fn write(&self, ready: &Ready) {
        if let Some(meta) = ready.snapshot().metadata.as_ref() {
            self.0.borrow_mut().install(&Entry::unpack(&ready.snapshot().data));
            self.save(meta.index, &RaftEntry { term: meta.term, ..RaftEntry::new() });
            self.save(CONF_STATE, meta.get_conf_state());
        }
        for entry in ready.entries() {
            self.0.borrow_mut().end_log_at(entry.index);
            self.save(entry.index, entry);
        }
        ready.hs().inspect(|&state| self.save(HARD_STATE, state));
    }
}

impl Storage for Disk {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState::new(self.load(HARD_STATE), self.load(CONF_STATE)))
    }

    fn entries(&self, low: u64, high: u64, max: impl Into<Option<u64>>, by: Fetch) -> Result<Vec<RaftEntry>> {
        self.term(low - 1)?;
        if let Some(waiting) = self.1.borrow_mut().as_mut().filter(|_| by.can_async()) {
            waiting.push(by);
            return Err(StorageError::LogTemporarilyUnavailable.into());
        }
        let mut entries = (low..high).map(|index| self.load(index)).collect();
        raft::util::limit_size(&mut entries, max.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        match index {
            _ if index + 1 < self.first_index()? => Err(StorageError::Compacted.into()),
            _ if index > self.last_index()? => Err(StorageError::Unavailable.into()),
            _ => Ok(self.load::<RaftEntry>(index).term),
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.0.borrow().number(Register::Compacted) + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.0.borrow().number(Register::Accepted))
    }

    fn snapshot(&self, at_least: u64, _to: u64) -> Result<Snapshot> {
        let (store, mut snapshot) = (self.0.borrow(), Snapshot::new());
        snapshot.data = Entry::pack(store.list(List::Snapshot)).into();
        let meta = snapshot.mut_metadata();
        (meta.index, meta.term) = (store.applied(), self.term(store.applied())?);
        meta.set_conf_state(self.load(CONF_STATE));
        let is_recent = meta.index >= at_least;
        is_recent.then_some(snapshot).ok_or(StorageError::SnapshotTemporarilyUnavailable.into())
    }
}
