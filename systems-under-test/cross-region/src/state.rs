//! The state machine that Raft replicates inside a region: values, sessions, streams and the epoch.
//!
//! The cursor in a stream is its length. It changes with the same command as the values, so each record is applied exactly once.

use serde::{Deserialize, Serialize};
use stormglass_core::id::ClientId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::random::mix;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Sequence, StateMachine};

use crate::stream::Stream;
use crate::transfer::{Base, LOADER, Pieces};
use crate::{
    Appointment, CrossRegionBug, Epoch, Mode, Record, RecordId, Region, RegionCommand, Request, StoreSetup,
};

/// The value of a key that an operator has deleted. It keeps its stamp, so that older writes do not bring it back.
pub(crate) const DELETED: u64 = u64::MAX;
/// The client under whose name an operator deletes and restores keys.
pub(crate) const OPERATOR: ClientId = ClientId(u32::MAX);
/// The client whose records trim their stream. Each is a read, whose key is a position that all regions have confirmed.
pub(crate) const TRIMMER: ClientId = ClientId(u32::MAX - 1);

/// The replicated state of one region.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct RegionState {
    pub(crate) region: Region,
    mode: Mode,
    bug: Option<CrossRegionBug>,
    /// The term of the latest leader.
    pub(crate) term: u64,
    /// The number of applied commands.
    pub(crate) applied: u64,
    pub(crate) appointment: Appointment,
    /// One for each region in active–active mode, otherwise one.
    pub(crate) streams: Vec<Stream>,
    pub(crate) data: Data,
    /// What the trimmed records have done. A rewind starts from it.
    pub(crate) base: Data,
    /// The header of the next operation.
    header: Option<RegionCommand>,
    /// The stream to which copies belong, and the record before the next copy. `None` if copies are rejected.
    intake: Option<(usize, RecordId)>,
    pieces: Pieces,
}

/// What the records of the streams have done.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Data {
    #[serde(with = "as_pairs")]
    pub(crate) values: SortedMap<u64, (Stamp, u64)>,
    /// The digest of the values.
    pub(crate) digest: u64,
    #[serde(with = "as_pairs")]
    pub(crate) sessions: SortedMap<ClientId, Session>,
}

/// The version of a write, and its stream. In active–active mode the greater stamp wins.
pub(crate) type Stamp = (u64, usize);

/// The latest operation of a client.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Session {
    pub(crate) sequence: Sequence,
    pub(crate) ret: KvRet,
    /// The length of the region's stream after the operation.
    pub(crate) position: u64,
}

impl RegionState {
    pub(crate) fn new(setup: &StoreSetup, region: Region, regions: usize) -> RegionState {
        let mode = setup.settings.mode;
        let streams = vec![Stream::default(); if mode == Mode::ActiveActive { regions } else { 1 }];
        RegionState { region, mode, bug: setup.bug, streams, ..RegionState::default() }
    }

    /// The value of a key.
    #[must_use]
    pub fn get(&self, key: u64) -> Option<u64> {
        self.data.values.get(&key).map(|&(_, value)| value).filter(|&value| value != DELETED)
    }

    /// All keys with their values, in order.
    pub fn values(&self) -> impl Iterator<Item = (u64, u64)> {
        self.data.values.iter().map(|(&key, &(_, value))| (key, value)).filter(|&(_, value)| value != DELETED)
    }

    /// A digest of the values.
    #[must_use]
    pub const fn values_digest(&self) -> u64 {
        self.data.digest
    }

    /// How many keys [`Store::overwrite`](crate::Store::overwrite) has written so far.
    #[must_use]
    pub fn overwritten(&self) -> u64 {
        self.data.sessions.get(&OPERATOR).map_or(0, |session| session.sequence.0)
    }

    /// Whether this is a standby region, and the image has a later stream.
    #[must_use]
    pub fn is_behind(&self, image: &crate::Image) -> bool {
        !self.is_appointed() && self.own_stream().lineage.last() < image.last
    }

    /// The number of records in all streams. It decreases when a former primary rewinds.
    #[must_use]
    pub fn position(&self) -> u64 {
        self.streams.iter().map(Stream::len).sum()
    }

    /// The latest appointment that the region knows.
    #[must_use]
    pub const fn appointment(&self) -> Appointment {
        self.appointment
    }

    /// The index of the stream to which a region adds its operations.
    pub(crate) fn stream_of(&self, region: Region) -> usize {
        if self.mode == Mode::ActiveActive { region } else { 0 }
    }

    pub(crate) fn own_stream(&self) -> &Stream {
        &self.streams[self.stream_of(self.region)]
    }

    /// Whether the region should accept operations, now or after its takeover.
    pub(crate) fn is_appointed(&self) -> bool {
        self.mode == Mode::ActiveActive || self.appointment.primary == self.region
    }

    /// Whether the region executes operations of clients.
    pub(crate) fn is_active(&self) -> bool {
        self.mode == Mode::ActiveActive
            || self.is_appointed() && self.own_stream().lineage.last().epoch == self.appointment.epoch
    }

    /// A digest of the last records of all streams.
    pub(crate) fn cursors_digest(&self) -> u64 {
        let lasts = self.streams.iter().map(|stream| stream.lineage.last());
        lasts.fold(1, |digest, last| mix(mix(digest, last.epoch.0), last.position))
    }

    fn has(&self, bug: CrossRegionBug) -> bool {
        self.bug == Some(bug)
    }

    fn on_operation(&mut self, op: KvOp) {
        let request = |client, sequence| Request { client, sequence: Sequence(sequence), op };
        match self.header.take() {
            Some(RegionCommand::Request { client, sequence, version }) => {
                self.on_request(request(client, sequence), version);
            }
            Some(RegionCommand::Copy { client: LOADER, sequence, .. }) => {
                if let KvOp::Cas { key, expect, value } = op
                    && let Some(base) = self.pieces.add([key, expect, value], sequence)
                {
                    self.load(base);
                }
            }
            Some(RegionCommand::Copy { client, sequence, version }) => {
                self.on_copy(Record::Operation(request(client, sequence), version));
            }
            _ => {}
        }
    }

    fn on_request(&mut self, request: Request, lowest_version: u64) {
        let session = self.data.sessions.get(&request.client);
        // The region may have been fenced since its leader accepted the request.
        let fenced = !self.is_active() && !self.has(CrossRegionBug::FenceOnlyOnArrival);
        if fenced || session.is_some_and(|session| session.sequence >= request.sequence) {
            return;
        }
        let key = request.op.key();
        let (ret, written) = request.op.step(self.get(key));
        let stream = self.stream_of(self.region);
        let is_read = matches!(request.op, KvOp::Read { .. });
        // A synchronous read is a record too: its confirmation proves that the region was still primary.
        let ships_reads = self.mode == Mode::Synchronous && !self.has(CrossRegionBug::ReadUnconfirmed);
        match (self.mode, written) {
            _ if request.client == TRIMMER => self.append(stream, Record::Operation(request, 0)),
            (Mode::ActiveActive, Some(value)) => {
                let op = if self.has(CrossRegionBug::ShipsStatements) {
                    request.op
                } else {
                    KvOp::Write { key, value }
                };
                self.append(
                    stream,
                    Record::Operation(Request { op, ..request }, self.next_version(key, lowest_version)),
                );
            }
            (Mode::ActiveActive, None) => {}
            _ if is_read && !ships_reads => {}
            _ => self.append(stream, Record::Operation(request, 0)),
        }
        self.remember(request, ret, self.own_stream().len());
    }

    fn next_version(&self, key: u64, lowest: u64) -> u64 {
        if self.has(CrossRegionBug::VersionFromClockAlone) {
            return lowest;
        }
        self.data.values.get(&key).map_or(0, |&((version, _), _)| version + 1).max(lowest)
    }

    fn remember(&mut self, request: Request, ret: KvRet, position: u64) {
        let session = Session { sequence: request.sequence, ret, position };
        self.data.sessions.insert(request.client, session);
    }

    /// Accepts the following copies if they are from the current epoch and continue the stream without a gap.
    fn on_follow(&mut self, epoch: Epoch, after: RecordId) {
        let current = epoch == self.appointment.epoch || self.has(CrossRegionBug::OldEpochAccepted);
        let accepted = current && !self.is_active() && self.streams[0].lineage.contains(after);
        self.intake = accepted.then_some((0, after));
        self.pieces = Pieces::default();
    }

    /// Replaces the stream, unless it has the records of the base.
    fn load(&mut self, Base { mut streams, data }: Base) {
        if self.mode == Mode::ActiveActive {
            return self.merge(streams, &data);
        }
        if let Some(stream) = streams.pop()
            && self.intake.is_some()
            && !self.streams[0].lineage.contains(stream.lineage.last())
        {
            (self.streams[0], self.base, self.data) = (stream, data.clone(), data);
            for (position, record) in self.streams[0].numbered().collect::<Vec<_>>() {
                self.execute(0, position, record);
            }
        }
    }

    /// Takes the longer one of each stream, and what the trimmed records have done. The greatest stamp wins in any order. The own records
    /// restore the sessions.
    fn merge(&mut self, streams: Vec<Stream>, trimmed: &Data) {
        for (&key, &(stamp, value)) in trimmed.values.iter() {
            self.set(key, stamp, value);
            std::mem::swap(&mut self.data, &mut self.base);
            self.set(key, stamp, value);
            std::mem::swap(&mut self.data, &mut self.base);
        }
        for (index, stream) in streams.into_iter().enumerate().take(self.streams.len()) {
            if stream.len() > self.streams[index].len() {
                stream.numbered().for_each(|(position, record)| self.execute(index, position, record));
                for (position, record) in
                    stream.numbered().filter(|_| index == self.region).collect::<Vec<_>>()
                {
                    if let Record::Operation(request, _) = record {
                        self.remember(request, KvRet::Written, position);
                    }
                }
                self.streams[index] = stream;
            }
        }
    }

    fn on_copy(&mut self, record: Record) {
        let Some((stream, previous)) = self.intake else { return };
        let id = previous.next(&record);
        self.intake = Some((stream, id));
        if self.has(CrossRegionBug::CopyAppliedAgain) && self.streams[stream].lineage.contains(id) {
            self.execute(stream, self.streams[stream].len(), record);
        }
        if self.streams[stream].lineage.contains(id) {
            return;
        }
        if previous.position < self.streams[stream].len() {
            self.rewind(previous.position);
        }
        self.append(stream, record);
    }

    /// Removes the records of a former primary that its successor does not have.
    fn rewind(&mut self, position: u64) {
        self.streams[0].truncate(position);
        if self.streams[0].trimmed == 0 {
            self.base = Data::default();
        }
        if !self.has(CrossRegionBug::RewindKeepsValues) {
            self.data = self.base.clone();
            for (position, record) in self.streams[0].numbered().collect::<Vec<_>>() {
                self.execute(0, position, record);
            }
        }
    }

    fn append(&mut self, stream: usize, record: Record) {
        self.streams[stream].push(record);
        self.execute(stream, self.streams[stream].len(), record);
        if let Record::Operation(Request { client: TRIMMER, op, .. }, _) = record {
            std::mem::swap(&mut self.data, &mut self.base);
            for (position, record) in
                (self.streams[stream].trimmed + 1..).zip(self.streams[stream].trim(op.key()))
            {
                self.execute(stream, position, record);
            }
            std::mem::swap(&mut self.data, &mut self.base);
        }
    }

    fn execute(&mut self, stream: usize, position: u64, record: Record) {
        let Record::Operation(request, version) = record else { return };
        let (key, stamp) = (request.op.key(), (version, stream));
        let (ret, written) = request.op.step(self.get(key));
        if let Some(value) = written {
            self.set(key, stamp, value);
        }
        if self.mode != Mode::ActiveActive && !self.has(CrossRegionBug::SessionsNotShipped) {
            self.remember(request, ret, position);
        }
    }

    fn set(&mut self, key: u64, stamp: Stamp, value: u64) {
        if self.data.values.get(&key).is_none_or(|&(held, _)| self.wins(stamp, held)) {
            let before = self.data.values.insert(key, (stamp, value));
            self.data.digest ^= before.map_or(0, |(_, value)| mix(!key, value)) ^ mix(!key, value);
        }
    }

    fn wins(&self, new: Stamp, held: Stamp) -> bool {
        match self.mode {
            Mode::ActiveActive if self.has(CrossRegionBug::TieUnbroken) => new.0 > held.0,
            Mode::ActiveActive => new > held,
            Mode::Asynchronous | Mode::Synchronous => true,
        }
    }
}

impl StateMachine for RegionState {
    const NAME: &'static str = "region";
    type Command = RegionCommand;
    /// The number of applied commands. The results of operations are in the sessions.
    type Answer = u64;

    fn apply(&mut self, command: RegionCommand) -> u64 {
        match command {
            RegionCommand::Lead { term } => self.term = term,
            RegionCommand::Appoint { epoch, primary, takeover } if epoch > self.appointment.epoch => {
                self.appointment = Appointment { epoch, primary: primary as Region, takeover };
            }
            RegionCommand::Begin { epoch } if epoch == self.appointment.epoch && !self.is_active() => {
                self.append(0, Record::Begin(epoch));
            }
            RegionCommand::Appoint { .. } | RegionCommand::Begin { .. } => {}
            RegionCommand::Request { .. } | RegionCommand::Copy { .. } => self.header = Some(command),
            RegionCommand::Follow { epoch, after, previous } => {
                self.on_follow(epoch, RecordId { epoch: previous, position: after });
            }
            RegionCommand::Merge { origin, after } => {
                let continues = self.streams.get(origin as usize).is_some_and(|stream| after <= stream.len());
                self.intake =
                    continues.then_some((origin as usize, RecordId { epoch: Epoch(0), position: after }));
            }
            RegionCommand::CopyBegin { epoch } => self.on_copy(Record::Begin(epoch)),
            RegionCommand::Read { key } => self.on_operation(KvOp::Read { key }),
            RegionCommand::Write { key, value } => self.on_operation(KvOp::Write { key, value }),
            RegionCommand::Cas { key, expect, value } => self.on_operation(KvOp::Cas { key, expect, value }),
        }
        self.applied += 1;
        self.applied
    }

    fn read(&self, _command: RegionCommand) -> Option<u64> {
        None
    }

    fn digest(&self) -> u64 {
        mix(mix(self.cursors_digest(), self.data.digest), self.appointment.epoch.0)
    }
}

/// Encodes a map as a sequence of pairs.
mod as_pairs {
    use serde::{Deserialize, Deserializer, Serialize, Serializer};
    use stormglass_core::sorted::SortedMap;

    pub(super) fn serialize<K: Serialize, V: Serialize, S: Serializer>(
        map: &SortedMap<K, V>,
        to: S,
    ) -> Result<S::Ok, S::Error> {
        to.collect_seq(map.iter())
    }

    pub(super) fn deserialize<'de, K: Deserialize<'de> + Ord, V: Deserialize<'de>, D: Deserializer<'de>>(
        from: D,
    ) -> Result<SortedMap<K, V>, D::Error> {
        Ok(Vec::<(K, V)>::deserialize(from)?.into_iter().collect())
    }
}
