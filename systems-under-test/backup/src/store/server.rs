//! The node of an object store: it admits requests, writes changes to its journal, and responds when they are durable.

use std::collections::VecDeque;

use stormglass_core::journal::{Journal, Position};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Boot, DISK_RETRY, Embeds, Part, Setup, bytes_as_records};

use super::bucket::Bucket;
use super::{Body, Condition, Object, Request, Response, StoreBug, StoreSettings, conditions};
use crate::host::{Event, Host, Message, Timer, up_to};

/// The words of a record in the journal. A request fills one or more records, and the first word of each has these flags.
const WORDS: usize = 7;
const FIRST: u64 = 1;
const LAST: u64 = 2;

/// The requests of this much time may arrive at once.
const BURST: Duration = Duration::from_millis(100);

/// The object store of one location.
#[derive(Clone, Debug)]
pub struct ObjectStore {
    setup: Setup<StoreSettings, StoreBug>,
    bucket: Bucket,
    journal: Boot<Journal<WORDS>>,
    /// Slow requests, by the number of their timer.
    slow: SortedMap<u32, Admitted>,
    /// The changes that are not durable yet, with their ends in the journal.
    unsynced: VecDeque<(Position, Request)>,
    /// Responses that wait until the journal is durable up to a position.
    responses: VecDeque<(Position, Address, Message)>,
    /// Admitted requests have used the allowed rate up to this time.
    rate_used: Time,
}

/// A request that the store will execute.
#[derive(Clone, Debug)]
struct Admitted {
    from: Address,
    id: u64,
    request: Request,
    /// Whether this is a conditional write, and another change of its object was in progress at the same time.
    contended: bool,
}

impl Admitted {
    fn overlap_with(&mut self, change: &Request) {
        self.contended |= self.request.condition().is_some_and(|(key, _)| change.changes(key));
    }
}

impl Part for ObjectStore {
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
}

impl ObjectStore {
    /// The role of a store that works.
    pub const ROLE: Role = Role("store");

    /// Creates a store that has not read its disk yet.
    #[must_use]
    pub const fn new(setup: Setup<StoreSettings, StoreBug>) -> ObjectStore {
        ObjectStore {
            setup,
            bucket: Bucket::new(setup),
            journal: Boot::Unread,
            slow: SortedMap::new(),
            unsynced: VecDeque::new(),
            responses: VecDeque::new(),
            rate_used: Time::ZERO,
        }
    }

    /// Reads the disk.
    pub fn on_start<S: Embeds<ObjectStore>>(&mut self, cx: &mut Context<'_, S>) {
        self.bucket = Bucket::new(self.setup);
        let mut request = Body::default();
        let (mut unfinished, mut torn) = (false, false);
        let journal = Journal::open(&format!("{}objects", S::FOLDER), cx, |record: &[u64; WORDS]| {
            torn |= unfinished && record[0] & FIRST != 0;
            unfinished = record[0] & LAST == 0;
            self.replay(record, &mut request)
        });
        if journal.is_ok() && (torn || unfinished) {
            cx.sometimes(conditions::TORN_REQUEST, true);
        }
        self.journal = Boot::after(journal, S::timer(Timer::Disk), S::event(Event::Unreadable), cx);
        self.flush(cx);
    }

    /// Handles a request.
    pub fn on_message<S: Embeds<ObjectStore>>(
        &mut self,
        from: Address,
        message: Message,
        cx: &mut Context<'_, S>,
    ) {
        let (Message::Request(id, request), Boot::Running(_)) = (message, &self.journal) else { return };
        cx.work(cost::MESSAGE);
        if let Err(refusal) = self.admit(from, id, request, cx) {
            cx.send(from, S::message(Message::Response(id, refusal)));
        }
        self.flush(cx);
    }

    /// Handles a timer.
    pub fn on_timer<S: Embeds<ObjectStore>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match timer {
            Timer::Disk if matches!(self.journal, Boot::Unread) => self.on_start(cx),
            Timer::Disk => self.flush(cx),
            Timer::Slow(number) => {
                if let Some(admitted) = self.slow.remove(&number) {
                    self.execute(admitted, cx);
                    self.flush(cx);
                }
            }
            _ => {}
        }
    }

    /// Handles a completed sync.
    pub fn on_synced<S: Embeds<ObjectStore>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        if let Boot::Running(journal) = &mut self.journal {
            journal.on_synced(sync, result);
            self.flush(cx);
        }
    }

    /// [`ObjectStore::ROLE`], or [`Role::STOPPED`] if the disk is corrupt.
    #[must_use]
    pub const fn role(&self) -> Role {
        if matches!(self.journal, Boot::Unreadable) { Role::STOPPED } else { ObjectStore::ROLE }
    }

    /// All versions of an object, for monitors.
    pub(crate) fn versions(&self, key: &str) -> &[Object] {
        self.bucket.versions(key)
    }

    /// Adds a record to `request`, and executes the request when it is whole. A crash may have left one without its last record.
    fn replay(&mut self, record: &[u64; WORDS], request: &mut Body) -> Option<()> {
        if record[0] & FIRST != 0 {
            request.0.clear();
        }
        record[1..].iter().for_each(|word| request.0.extend_from_slice(&word.to_le_bytes()));
        if record[0] & LAST != 0 {
            self.bucket.execute(&request.decode()?, Time::ZERO, Time::ZERO);
        }
        Some(())
    }

    /// Decides the fate of a request: it is refused, delayed, or executed now.
    fn admit(
        &mut self,
        from: Address,
        id: u64,
        mut request: Request,
        cx: &mut dyn Host,
    ) -> Result<(), Response> {
        let (settings, now) = (self.setup.settings, cx.elapsed());
        if self.rate_used > now + BURST {
            cx.sometimes(conditions::THROTTLED, true);
            return Err(Response::SlowDown);
        }
        self.rate_used =
            self.rate_used.max(now) + Duration::from_secs(1) / u64::from(settings.requests_per_second);
        if cx.rng().chance(settings.failed) {
            return Err(Response::InternalError);
        }
        if let Request::Put { body, .. } | Request::PutPart { body, .. } = &mut request
            && cx.rng().chance(settings.truncated)
        {
            body.0.truncate(body.0.len() / 2);
        }
        if self.setup.has(StoreBug::ConditionCheckedEarly)
            && let Request::Put { key, condition, .. } = &mut request
            && self.bucket.satisfies(key, *condition)
        {
            *condition = Condition::Always;
        }
        let mut admitted = Admitted { from, id, request, contended: false };
        self.unsynced.iter().for_each(|(_, change)| admitted.overlap_with(change));
        if cx.rng().chance(settings.slow) {
            let number = self.slow.last_key_value().map_or(0, |(last, _)| last + 1);
            self.slow.insert(number, admitted);
            let delay = up_to(settings.slow_for, cx.rng());
            cx.set_timer(Timer::Slow(number), delay);
        } else {
            self.execute(admitted, cx);
        }
        Ok(())
    }

    fn execute(&mut self, admitted: Admitted, cx: &mut dyn Host) {
        let Admitted { from, id, request, contended } = admitted;
        let Boot::Running(journal) = &mut self.journal else { return };
        let (settings, now) = (self.setup.settings, cx.elapsed());
        // If the other change has made the condition false, the store may report either.
        let conflicts = |(key, condition)| self.bucket.satisfies(key, condition) || cx.rng().below(2) == 0;
        let response = if contended && request.condition().is_some_and(conflicts) {
            cx.sometimes(conditions::CONFLICT, true);
            cx.point("conflict");
            self.bucket.conflict(&request)
        } else {
            self.bucket.execute(&request, now, now + up_to(settings.listing_lag, cx.rng()))
        };
        if matches!(response, Response::BadChecksum) {
            cx.sometimes(conditions::BAD_CHECKSUM, true);
        }
        let changed = matches!(response, Response::Stored(_) | Response::Done);
        let in_memory =
            self.setup.has(StoreBug::PartsNotDurable) && matches!(request, Request::PutPart { .. });
        if changed && !in_memory {
            let mut records = bytes_as_records(0, &Body::encode(&request).0);
            let last = records.len() - 1;
            records[0][0] |= FIRST;
            records[last][0] |= LAST;
            records.iter().for_each(|record| _ = journal.append(record));
            match &request {
                Request::Put { key, .. } | Request::Complete { key, .. } => {
                    cx.emit(Event::Stored(key.clone()));
                }
                Request::Delete(keys) => cx.emit(Event::Deleted(keys.clone())),
                _ => {}
            }
            self.slow.values_mut().for_each(|waiting| waiting.overlap_with(&request));
            self.unsynced.push_back((journal.end(), request));
        }
        let response = if cx.rng().chance(settings.ambiguous) { Response::InternalError } else { response };
        if changed && matches!(response, Response::InternalError) {
            cx.sometimes(conditions::APPLIED_BUT_FAILED, true);
        }
        let response = Message::Response(id, response);
        if self.setup.has(if changed { StoreBug::AckBeforeSync } else { StoreBug::ReadBeforeSync }) {
            return self.responses.push_front((Position::default(), from, response));
        }
        self.responses.push_back((journal.end(), from, response));
    }

    fn flush<S: Embeds<ObjectStore>>(&mut self, cx: &mut Context<'_, S>) {
        let Boot::Running(journal) = &mut self.journal else { return };
        if journal.flush(cx).is_err() {
            if !self.responses.is_empty() {
                cx.sometimes(conditions::RESPONSES_WAIT_FOR_DISK, true);
            }
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
        while self.unsynced.pop_front_if(|(end, _)| *end <= journal.durable()).is_some() {}
        while let Some((_, to, response)) = self.responses.pop_front_if(|(end, ..)| *end <= journal.durable())
        {
            cx.point("before-reply");
            cx.send(to, S::message(response));
        }
    }
}
