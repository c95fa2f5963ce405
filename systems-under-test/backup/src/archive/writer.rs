//! Writes the backups of one state machine to one location.

use serde::Serialize;
use stormglass_core::prelude::*;
use stormglass_kit::Index;

use super::BackupSetup;
use super::manifest::{Commands, Kind, MANIFEST, Manifest, Owner, PIECES, Piece, Point, epoch_of, key_of};
use crate::host::{Event, Host, Job, Message, Timer, up_to};
use crate::store::{Body, Condition, Object, Response, StoreConnection, Tag};
use crate::{BackupBug, conditions};

/// If more commands wait for a backup, they are dropped, and the next backup is a base.
const COMMANDS_MAX: usize = 100_000;

/// The state machine of the host, at this moment.
#[derive(Clone, Copy)]
pub struct State<'a> {
    /// The index of the last applied command.
    pub index: Index,
    /// Encodes the state. It is called only for a base.
    pub snapshot: &'a dyn Fn() -> Vec<u8>,
}

/// A complete backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Saved {
    /// It contains the commands up to this index.
    pub index: Index,
    /// It contains all commands that were applied before this time, by the monotonic clock.
    pub cut: Time,
}

/// Writes backups until a writer with a greater epoch takes its place.
#[derive(Clone, Debug)]
pub struct Writer {
    setup: BackupSetup,
    connection: StoreConnection,
    step: Step,
    /// The manifest as it will be when the current backup is complete.
    manifest: Manifest,
    /// Holds as long as no other writer changes the manifest in the store.
    condition: Condition,
    backup: Backup,
    recorded: Recorded,
    saved: Option<Saved>,
    claimed: bool,
    /// The epoch of the writer that has taken its place.
    successor: Option<u64>,
    /// Whether a backup became due during the current one.
    overdue: bool,
}

/// What the writer waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Idle,
    ReadingManifest,
    Uploading,
    WritingManifest,
    CleaningUp,
    Fenced,
}

/// What remains to be done for the current backup.
#[derive(Clone, Debug, Default)]
struct Backup {
    uploads: Vec<(String, Body)>,
    needs_manifest: bool,
    needs_cleanup: bool,
    saves: Option<Saved>,
}

/// The commands since the last backup began.
#[derive(Clone, Debug, Default)]
struct Recorded {
    /// The index before the first command.
    after: Index,
    commands: Commands,
    /// The time of the last command. It never goes back, even if the wall clock does.
    time: Time,
}

impl Recorded {
    fn last(&self) -> Index {
        self.after.plus(self.commands.len() as u64)
    }
}

impl Writer {
    /// Starts a writer on the node `me`. It claims the manifest in `store`, unless another writer has done so with this or a greater epoch.
    pub fn start(setup: BackupSetup, me: NodeId, store: NodeId, epoch: u64, cx: &mut dyn Host) -> Writer {
        let mut connection =
            StoreConnection::new(store, Job::Backup, setup.settings.request_timeout, setup.bug);
        connection.get(MANIFEST, None, cx);
        let phase = up_to(setup.settings.interval, cx.rng());
        cx.set_timer(Timer::Backup(store), phase);
        let owner = Owner { epoch, node: me, id: cx.rng().next() };
        Writer {
            setup,
            connection,
            step: Step::ReadingManifest,
            manifest: Manifest { owner, sequence: 0, time: Time::ZERO, pieces: Vec::new() },
            condition: Condition::Absent,
            backup: Backup::default(),
            recorded: Recorded::default(),
            saved: None,
            claimed: false,
            successor: None,
            overdue: false,
        }
    }

    /// The latest backup that this writer has completed.
    #[must_use]
    pub const fn saved(&self) -> Option<Saved> {
        self.saved
    }

    /// Whether this writer has fenced all earlier ones. A restore that begins now sees all their backups.
    #[must_use]
    pub const fn has_claimed(&self) -> bool {
        self.claimed
    }

    /// Whether another writer has taken the place of this one.
    #[must_use]
    pub fn is_fenced(&self) -> bool {
        self.step == Step::Fenced
    }

    /// The epoch of the writer that has taken the place of this one.
    #[must_use]
    pub const fn fenced_by(&self) -> Option<u64> {
        self.successor
    }

    /// Records an applied command for the next increment. If the host omits a command, the next backup is a base.
    pub fn record(&mut self, index: Index, command: &impl Serialize, cx: &mut dyn Host) {
        let time = self.timestamp(cx);
        let recorded = &mut self.recorded;
        if index != recorded.last().next() || recorded.commands.len() == COMMANDS_MAX {
            recorded.after = index.previous();
            recorded.commands.clear();
        }
        recorded.commands.push((time, Body::encode(command)));
    }

    /// Makes the next backup as soon as possible.
    pub fn back_up_now(&self, cx: &mut dyn Host) {
        cx.set_timer(Timer::ExtraBackup(self.connection.store()), Duration::ZERO);
    }

    /// Handles a timer. Without a state, the writer only renews the manifest, which shows that it is alive.
    pub fn on_timer(&mut self, timer: Timer, state: Option<State<'_>>, cx: &mut dyn Host) {
        let store = self.connection.store();
        if timer == Timer::Backup(store) && !self.is_fenced() {
            cx.set_timer(timer, self.setup.settings.interval);
        } else if timer != Timer::ExtraBackup(store) {
            return self.connection.on_timer(timer, cx);
        }
        self.overdue = self.step != Step::Idle;
        if !self.overdue {
            self.begin(state, cx);
        }
    }

    /// Handles a message.
    pub fn on_message(&mut self, message: &Message, cx: &mut dyn Host) {
        let Some(response) = self.connection.on_message(message, cx) else { return };
        match (self.step, response) {
            (Step::ReadingManifest, Response::Found(object)) => self.on_manifest(Some(&object), cx),
            (Step::ReadingManifest, _) => self.on_manifest(None, cx),
            (Step::WritingManifest, Response::Stored(tag)) => self.on_written(tag, cx),
            (Step::WritingManifest, _) if self.claimed && self.setup.has(BackupBug::FencedByOwnWrite) => {
                self.stop(cx);
            }
            (Step::WritingManifest, _) => {
                self.step = Step::ReadingManifest;
                self.connection.get(MANIFEST, None, cx);
            }
            (Step::CleaningUp, Response::Page { keys, .. }) => self.delete_unused(keys, cx),
            _ => self.advance(cx),
        }
    }

    fn begin(&mut self, state: Option<State<'_>>, cx: &mut dyn Host) {
        self.manifest.sequence += 1;
        self.backup = Backup { needs_manifest: true, ..Backup::default() };
        if let Some(state) = state {
            self.add_pieces(state, cx);
            self.expire_pieces();
            self.manifest.time = cx.wall_clock();
            self.backup.saves = Some(Saved { index: state.index, cut: cx.elapsed() });
        }
        self.advance(cx);
    }

    fn add_pieces(&mut self, state: State<'_>, cx: &mut dyn Host) {
        let Recorded { after, .. } = self.recorded;
        let continues =
            self.saved.is_some_and(|saved| saved.index == after) && self.recorded.last() == state.index;
        let commands = std::mem::take(&mut self.recorded.commands);
        self.recorded.after = state.index;
        if !continues {
            self.timestamp(cx);
            return self.add(Kind::Base, state.index, Body((state.snapshot)()));
        }
        if commands.is_empty() {
            return;
        }
        let increments =
            self.manifest.pieces.iter().rev().take_while(|piece| piece.kind != Kind::Base).count();
        let needs_base = increments + 1 >= self.setup.settings.increments_per_base as usize;
        if needs_base && self.setup.has(BackupBug::FuzzyBase) {
            self.add(Kind::Base, after, Body((state.snapshot)()));
            return self.add(Kind::Increment(after), state.index, Body::encode(&commands));
        }
        // Even next to a base, the increment is needed for restores to an earlier time.
        self.add(Kind::Increment(after), state.index, Body::encode(&commands));
        if needs_base {
            self.add(Kind::Base, state.index, Body((state.snapshot)()));
        }
    }

    fn add(&mut self, kind: Kind, index: Index, body: Body) {
        let end = Point { epoch: self.manifest.owner.epoch, index };
        let folder = if self.setup.has(BackupBug::KeysWithoutEpoch) { 0 } else { end.epoch };
        let key = key_of(folder, self.manifest.sequence, kind);
        let piece =
            Piece { key: key.clone(), kind, end, time: self.recorded.time, checksum: body.checksum() };
        self.manifest.pieces.push(piece);
        self.backup.uploads.push((key, body));
    }

    /// Removes the oldest bases with their increments from the manifest. Their objects are deleted after the manifest is written.
    fn expire_pieces(&mut self) {
        let settings = self.setup.settings;
        let kept = settings.bases_kept as usize;
        let expired = match self.setup.has(BackupBug::RetentionDropsBase) {
            true => {
                self.manifest.pieces.len().saturating_sub(kept * (settings.increments_per_base as usize + 1))
            }
            false => self.manifest.bases().nth_back(kept - 1).unwrap_or(0),
        };
        self.manifest.pieces.drain(..expired);
        self.backup.needs_cleanup = expired > 0;
    }

    /// Starts the next step of the current backup: pieces, then the manifest, then the cleanup.
    fn advance(&mut self, cx: &mut dyn Host) {
        let Backup { needs_manifest, needs_cleanup, .. } = self.backup;
        if needs_manifest && self.setup.has(BackupBug::ManifestFirst) {
            self.write_manifest(cx);
        } else if let Some((key, body)) = self.backup.uploads.pop() {
            self.step = Step::Uploading;
            self.connection.put(key, body, Condition::Always, self.setup.settings.part_size as usize, cx);
        } else if needs_manifest && !(needs_cleanup && self.setup.has(BackupBug::DeleteBeforeManifest)) {
            self.write_manifest(cx);
        } else if needs_cleanup {
            (self.step, self.backup.needs_cleanup) = (Step::CleaningUp, false);
            self.connection.list(PIECES, cx);
        } else {
            self.step = Step::Idle;
            if self.overdue {
                self.back_up_now(cx);
            }
        }
    }

    fn write_manifest(&mut self, cx: &mut dyn Host) {
        cx.point("before-manifest");
        (self.step, self.backup.needs_manifest) = (Step::WritingManifest, false);
        let condition =
            if self.setup.has(BackupBug::UnconditionalManifest) { Condition::Always } else { self.condition };
        self.connection.put(MANIFEST.to_owned(), Body::encode(&self.manifest), condition, usize::MAX, cx);
    }

    fn on_written(&mut self, tag: Tag, cx: &mut dyn Host) {
        (self.condition, self.claimed) = (Condition::Matches(tag), true);
        if let Some(mut saved) = self.backup.saves {
            if self.setup.has(BackupBug::AgeFromCompletion) {
                saved.cut = cx.elapsed();
            }
            if self.saved.replace(saved).is_none_or(|before| before.index != saved.index) {
                let point = Point { epoch: self.manifest.owner.epoch, index: saved.index };
                cx.emit(Event::Saved { store: self.connection.store(), point });
            }
        }
        self.advance(cx);
    }

    /// The writer has read the manifest, at its start or after a condition failed.
    fn on_manifest(&mut self, object: Option<&Object>, cx: &mut dyn Host) {
        let me = self.manifest.owner;
        let found = object.and_then(|object| object.body.decode::<Manifest>());
        if let (Some(object), Some(found)) = (object, &found) {
            if found.owner == me && found.sequence == self.manifest.sequence {
                cx.sometimes(conditions::OWN_MANIFEST_FOUND, true);
                return self.on_written(object.tag, cx);
            }
            let rival = found.owner.epoch == me.epoch && found.owner != me;
            if found.owner.epoch > me.epoch || (rival && !self.setup.has(BackupBug::EpochShared)) {
                if rival {
                    cx.sometimes(conditions::EPOCH_RACE_LOST, true);
                }
                if self.claimed {
                    cx.sometimes(conditions::FENCED_AFTER_CLAIM, true);
                }
                self.successor = Some(found.owner.epoch);
                return self.stop(cx);
            }
        }
        if self.claimed && found.is_none() {
            cx.sometimes(conditions::MANIFEST_DESTROYED, true);
        }
        // The manifest belongs to an earlier writer, or the store has lost data. The next backup is a base.
        (self.manifest.time, self.manifest.pieces) =
            found.map(|found| (found.time, found.pieces)).unwrap_or_default();
        self.condition = object.map_or(Condition::Absent, |object| Condition::Matches(object.tag));
        self.saved = None;
        self.begin(None, cx);
    }

    /// Deletes expired pieces, and those of interrupted backups. What a stale listing omits is deleted next time.
    fn delete_unused(&mut self, mut keys: Vec<String>, cx: &mut dyn Host) {
        // This writer may have been replaced since it wrote its manifest.
        let of_successor = |key: &str| {
            epoch_of(key) > Some(self.manifest.owner.epoch)
                && !self.setup.has(BackupBug::CleanupDeletesSuccessor)
        };
        if keys.iter().any(|key| of_successor(key)) {
            cx.sometimes(conditions::SUCCESSOR_SPARED, true);
        }
        keys.retain(|key| !self.manifest.lists(key) && !of_successor(key));
        self.connection.delete(keys, cx);
    }

    fn stop(&mut self, cx: &mut dyn Host) {
        self.step = Step::Fenced;
        cx.emit(Event::Fenced { store: self.connection.store(), writer: self.manifest.owner.id });
    }

    fn timestamp(&mut self, cx: &dyn Host) -> Time {
        let earliest =
            if self.setup.has(BackupBug::TimestampsGoBack) { Time::ZERO } else { self.recorded.time };
        self.recorded.time = cx.wall_clock().max(earliest);
        self.recorded.time
    }
}
