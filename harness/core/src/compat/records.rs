//! Restores the details of a record that has passed a released interface, such as `Engine` or `Recording`, which has no place for them.
//!
//! This is the only code that reads the text of a [`Note`]. Its test fails if a change of that text would lose a detail.

use crate::id::Address;
use crate::internal::event::{Details, DropReason, Event, HostState, LostChange, Note, SyncState};
use crate::reach::FIRED;
use crate::time::{Duration, Time};
use crate::trace::{Kind, LOSS, PREEMPTED, ROLE, Record, STUCK};

const DROP_REASONS: [DropReason; 7] = {
    use DropReason::*;
    [Random, LinkCut, Refused, QueueFull, Undecodable, ReceiverDown, Forgotten]
};

impl Event {
    /// The event of a record that has lost its details. Their times are exact to a millisecond.
    #[must_use]
    pub fn restored(record: Record) -> Event {
        let details = match Note::restored(&record) {
            Some(note) => Details::Note(Box::new(note)),
            None if record.kind == Kind::Event && record.text.starts_with(PREEMPTED) => Details::Preemption,
            None => Details::None,
        };
        Event { record, details }
    }
}

impl Note {
    /// The note from which the text of this record was made, if there was one.
    #[must_use]
    pub fn restored(record: &Record) -> Option<Note> {
        let text = &record.text[..];
        let after = |prefix: &str| text.strip_prefix(prefix).map(str::to_owned);
        let exactly = |note: Note| (note.to_string() == text).then_some(note);
        match record.kind {
            Kind::Fault => fault(text),
            Kind::Phase => exactly(Note::Heal),
            Kind::Crash => power_loss(text).or_else(|| exactly(Note::ProcessCrash)),
            Kind::Drop => DROP_REASONS.into_iter().find(|reason| reason.text() == text).map(Note::Dropped),
            Kind::Log => (after(ROLE).map(Note::NewRole))
                .or_else(|| after(FIRED).map(Note::Fired))
                .or_else(|| after(STUCK).map(Note::StuckThread))
                .or_else(|| lost_change(text).map(Note::LostChange)),
            _ => None,
        }
    }
}

impl Record {
    /// Whether the kernel has added it to the log.
    #[doc(hidden)]
    #[must_use]
    pub fn is_note(&self) -> bool {
        self.kind == Kind::Log && [ROLE, LOSS, STUCK].iter().any(|start| self.text.starts_with(start))
    }
}

fn fault(text: &str) -> Option<Note> {
    if let Some(kind) = text.strip_suffix(" ends") {
        return Some(Note::FaultEnds { kind: kind.to_owned() });
    }
    let (kind, names) = text.split_once(" begins on ")?;
    let mut hosts: Vec<(Address, HostState)> = Vec::new();
    for part in names.split(')') {
        let (names, state) = match part.split_once('(') {
            Some((names, "down")) => (names, Some(HostState::Down)),
            Some((names, role)) => (names, Some(HostState::Role(role.to_owned()))),
            None => (part, None),
        };
        hosts.extend(names.split(' ').filter_map(|name| Some((name.parse().ok()?, HostState::Up))));
        if let Some(state) = state {
            hosts.last_mut()?.1 = state;
        }
    }
    Some(Note::FaultBegins { kind: kind.to_owned(), hosts })
}

fn power_loss(text: &str) -> Option<Note> {
    let (count, rest) = text.strip_prefix("and loses ")?.split_once(' ')?;
    Some(Note::PowerLoss {
        unsynced_bytes: count.parse().unwrap_or(0),
        had_failed_sync: rest.contains("failed"),
    })
}

fn lost_change(text: &str) -> Option<LostChange> {
    let times = |text: &str| {
        let mut all = text.split(' ').filter_map(|word| Some(Time::ZERO + word.parse::<Duration>().ok()?));
        all.next().map(|first| (first, all.next().unwrap_or(first)))
    };
    let (change, why) = text.strip_prefix(LOSS)?.strip_prefix("lost ")?.rsplit_once("; ")?;
    let is_name = why.contains("folder");
    let (what, when) =
        change.rsplit_once(if is_name { ", made " } else { ", written " }).unwrap_or((change, ""));
    let sync = match times(why) {
        Some((since, _)) => SyncState::PendingSince(since),
        None if why.contains("failed") => SyncState::Failed,
        None => SyncState::NotRequested,
    };
    let path = what.rsplit(' ').next()?.to_owned();
    Some(LostChange { path, what: what.to_owned(), is_name, made: times(when), sync })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{ClientId, NodeId};
    use crate::random::CausalId;

    #[test]
    fn every_note_is_restored_from_its_text() {
        let name = || "wan-cut".to_owned();
        let hosts = vec![
            (NodeId(1).into(), HostState::Up),
            (NodeId(2).into(), HostState::Role("hot standby".to_owned())),
            (ClientId(0).into(), HostState::Up),
            (NodeId(12).into(), HostState::Down),
        ];
        let mut notes = vec![
            (Kind::Fault, Note::FaultBegins { kind: name(), hosts }),
            (Kind::Fault, Note::FaultBegins { kind: name(), hosts: Vec::new() }),
            (Kind::Fault, Note::FaultEnds { kind: name() }),
            (Kind::Phase, Note::Heal),
            (Kind::Crash, Note::ProcessCrash),
        ];
        notes.extend([Note::NewRole, Note::Fired, Note::StuckThread].map(|note| (Kind::Log, note(name()))));
        notes.extend(DROP_REASONS.map(|reason| (Kind::Drop, Note::Dropped(reason))));
        for (unsynced_bytes, had_failed_sync) in [(0, false), (0, true), (88, false), (88, true)] {
            notes.push((Kind::Crash, Note::PowerLoss { unsynced_bytes, had_failed_sync }));
        }
        let [early, late] = [1_250, 7_200_001].map(|millis| Time::ZERO + Duration::from_millis(millis));
        let (none, pending) = (SyncState::NotRequested, SyncState::PendingSince(late));
        for (is_name, sync) in
            [(true, none), (true, pending), (false, none), (false, pending), (false, SyncState::Failed)]
        {
            for made in [None, Some((early, early)), Some((early, late))] {
                let (path, what) = ("/data/wal".to_owned(), "bytes 1..9 of /data/wal".to_owned());
                notes.push((Kind::Log, Note::LostChange(LostChange { path, what, is_name, made, sync })));
            }
        }
        for (kind, note) in notes {
            let id = CausalId::from_u64(1);
            let record =
                Record { at: late, address: None, peer: None, kind, id, cause: id, text: String::new() };
            let event = Event::noting(record, note);
            assert_eq!(Event::restored(event.record.clone()), event);
        }
    }
}
