//! The records that explain a run, and that no step has made itself: faults, lost messages, changes of roles, and what happens to disks.

use stormglass_core::disk::{Disk, SyncId, WriteMark};
use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::system::Role;
use stormglass_core::trace::{DropReason, Kind, Note, Record};

use super::control::{Control, Parts};
use crate::disk_notes::{self, DiskNotes};

/// The ids of these records are the children of their step or crash from this one on. No step has so many effects.
const NOTES: u64 = 1 << 52;

impl dyn Control + '_ {
    /// Adds a note that belongs to no host. `note` runs only if there is a trace.
    pub(super) fn note(&mut self, kind: Kind, id: CausalId, note: &mut dyn FnMut(&mut Self) -> Note) {
        if self.parts().trace.is_some() {
            let event = self.blank(None, kind, [id, id]).noting(note(self));
            self.add(event);
        }
    }

    /// Adds a note of a host with its id and its cause, if there is a trace.
    pub(super) fn note_on(&mut self, host: u32, kind: Kind, ids: [CausalId; 2], note: Note) {
        if self.parts().trace.is_some() {
            self.add(self.blank(Some(host), kind, ids).noting(note));
        }
    }

    pub(super) fn note_drop(&mut self, from: Address, to: u32, ids: [CausalId; 2], reason: DropReason) {
        let record = self.blank(Some(to), Kind::Drop, ids);
        self.add(
            Record { address: Some(from), peer: record.address, ..record }.noting(Note::Dropped(reason)),
        );
    }

    /// Adds a step of the operator, or the beginning of a quiet time.
    pub(super) fn announce(&mut self, id: CausalId, text: &str) {
        self.add(Record { text: text.to_owned(), ..self.blank(None, Kind::Phase, [id, id]) });
    }

    /// A trace begins in the middle of a run.
    pub(super) fn note_present_roles(&mut self) {
        for host in 0..self.plan().cluster.nodes().len() {
            if let Some((role, trace)) = self.role(host).zip(self.parts().trace) {
                trace.roles.insert(host as u32, role);
            }
        }
    }

    /// A node has taken a step, or has started. Not every node emits an event when its role changes.
    pub(super) fn note_role(&mut self, host: u32, step: CausalId) {
        let Some((role, trace)) = self.role(host as usize).zip(self.parts().trace) else { return };
        let before = trace.roles.insert(host, role);
        if before.map_or(role == Role::LEADER, |before| before != role) {
            self.note_on(host, Kind::Log, [step.child(NOTES), step], Note::NewRole(role.0.to_owned()));
        }
    }

    pub(super) fn note_change(&mut self, host: u32, mark: WriteMark, step: CausalId) {
        let (now, paths, has_folders) = (self.now(), self.paths(), self.has_operating_system());
        let Some((notes, disk)) = self.disk_notes(host) else { return };
        notes.add_change(disk, mark, now, step);
        if disk_notes::is_logged() {
            match has_folders {
                true => notes.describe_change(disk, mark, paths).iter().for_each(|it| disk_notes::log(it)),
                false => disk_notes::log(&disk.describe(mark).unwrap_or_default()),
            }
        }
    }

    pub(super) fn note_sync(&mut self, host: u32, sync: SyncId) {
        let now = self.now();
        self.disk_notes(host).into_iter().for_each(|(notes, disk)| notes.add_sync(disk, sync, now));
        if let Some(target) = self.logged_sync(host, sync) {
            disk_notes::log(&format!("begin to sync {target}"));
        }
    }

    /// What a sync in progress covers, if changes of disks are logged.
    pub(super) fn logged_sync(&mut self, host: u32, sync: SyncId) -> Option<String> {
        let paths = self.paths();
        let (_, disk) = self.disk_notes(host).filter(|_| disk_notes::is_logged())?;
        disk.describe_sync(sync, &paths(disk)).map(str::to_owned)
    }

    /// A host has lost its power. `before` is its disk until then.
    pub(super) fn note_losses(&mut self, host: u32, before: &Disk, crash: CausalId) {
        let paths = self.paths();
        let losses = self.disk_notes(host).map(|(notes, after)| notes.losses(before, after, paths));
        for (index, (change, step)) in (NOTES..).zip(losses.unwrap_or_default()) {
            let id = crash.child(index);
            self.note_on(host, Kind::Log, [id, step.unwrap_or(id)], Note::LostChange(change));
        }
    }

    pub(super) fn note_stuck(&mut self, host: u32, lines: Vec<String>) {
        for line in lines {
            let id = CausalId::from_u64(0);
            let record = self.blank(Some(host), Kind::Log, [id, id]).noting(Note::StuckThread(line));
            self.parts().trace.into_iter().for_each(|trace| trace.push_last(record.clone()));
        }
    }

    fn disk_notes(&mut self, host: u32) -> Option<(&mut DiskNotes, &Disk)> {
        let Parts { hosts, trace, .. } = self.parts();
        Some((trace?.disks.entry(host).or_default(), hosts.disk(host as usize)))
    }

    fn add(&mut self, event: Record) {
        if let Some(trace) = self.parts().trace {
            trace.push(event);
        }
    }

    fn blank(&self, host: Option<u32>, kind: Kind, [id, cause]: [CausalId; 2]) -> Record {
        let address = host.map(|host| self.plan().cluster.address_at(host as usize));
        Record {
            at: self.now(),
            address,
            peer: None,
            kind,
            id,
            cause,
            text: String::new(),
            details: Default::default(),
        }
    }
}
