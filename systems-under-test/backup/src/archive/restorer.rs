//! Reads a backup from one location, once or in regular drills.

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::prelude::*;
use stormglass_kit::{InvalidSnapshot, StateMachine};

use super::BackupSetup;
use super::manifest::{Commands, Kind, MANIFEST, Manifest, PIECES, Piece, Point};
use crate::host::{Event, Host, Job, Message, Timer, up_to};
use crate::store::{Body, Response, StoreConnection};
use crate::{BackupBug, conditions};

/// The state to restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Target {
    /// The latest that was saved.
    Latest,
    /// The last saved state before the writer's wall clock first passed this time.
    Time(Time),
}

/// Why a restore has failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub enum RestoreError {
    /// The location has no backup.
    Empty,
    /// The oldest base is newer than the target.
    Expired,
    /// The object with this key is missing or has the wrong content.
    Damaged(String),
}

/// A backup that was read and checked.
#[derive(Clone, Debug)]
pub struct Restored {
    /// The state after the base and all commands.
    pub point: Point,
    /// The snapshot that the backup begins with.
    pub base: Vec<u8>,
    commands: Vec<Body>,
    store: NodeId,
    job: Job,
    target: Target,
    began: Time,
    age: Duration,
}

impl Restored {
    /// Decodes the base with `restore`, and applies the recorded commands with `apply`.
    ///
    /// # Errors
    /// If the backup has other types.
    pub fn replay<T, C: DeserializeOwned>(
        &self,
        restore: impl FnOnce(&[u8]) -> Result<T, InvalidSnapshot>,
        mut apply: impl FnMut(&mut T, C),
    ) -> Result<T, InvalidSnapshot> {
        let mut state = restore(&self.base)?;
        for command in &self.commands {
            apply(&mut state, command.decode().ok_or(InvalidSnapshot)?);
        }
        Ok(state)
    }

    /// The restored state machine.
    ///
    /// # Errors
    /// If this is the backup of another state machine.
    pub fn machine<M: StateMachine>(&self) -> Result<M, InvalidSnapshot> {
        self.replay(M::restore, |machine, command| _ = machine.apply(command))
    }

    /// Reports the digest of the restored state to monitors.
    pub fn report(&self, digest: u64, cx: &mut dyn Host) {
        let Restored { store, job, target, point, age, .. } = *self;
        cx.emit(Event::Restored {
            store,
            job,
            target,
            point,
            digest,
            took: cx.elapsed().since(self.began),
            age,
        });
    }
}

/// Reads the manifest, and then the pieces that it lists.
#[derive(Clone, Debug)]
pub struct Restorer {
    setup: BackupSetup,
    connection: StoreConnection,
    restored: Restored,
    /// The pieces to read, the next one last. Empty while the manifest is read.
    pieces: Vec<Piece>,
    /// A piece that could not be read. It may have expired since the manifest was read.
    missing: Option<String>,
    /// Whether this drill goes back to a random time.
    goes_back: bool,
}

impl Restorer {
    /// Starts one restore.
    pub fn start(setup: BackupSetup, store: NodeId, target: Target, cx: &mut dyn Host) -> Restorer {
        let mut restorer = Restorer::new(setup, store, Job::Restore);
        restorer.begin(target, cx);
        restorer
    }

    /// Starts regular drills. They alternate between the latest state and the state at a random time.
    pub fn drills(setup: BackupSetup, store: NodeId, cx: &mut dyn Host) -> Restorer {
        let first = cx.first_period(setup.settings.drill_interval);
        cx.set_timer(Timer::Drill(store), first);
        Restorer::new(setup, store, Job::Drill)
    }

    /// The location.
    #[must_use]
    pub const fn store(&self) -> NodeId {
        self.connection.store()
    }

    /// Handles a timer.
    pub fn on_timer(&mut self, timer: Timer, cx: &mut dyn Host) {
        self.connection.on_timer(timer, cx);
        if self.restored.job == Job::Drill && timer == Timer::Drill(self.store()) {
            self.begin(Target::Latest, cx);
        }
    }

    /// Handles a message. Returns the result when a restore ends.
    pub fn on_message(
        &mut self,
        message: &Message,
        cx: &mut dyn Host,
    ) -> Option<Result<Restored, RestoreError>> {
        let response = self.connection.on_message(message, cx)?;
        let result = self.on_response(response, cx);
        if !self.connection.is_idle() {
            return None;
        }
        let Restored { store, job, .. } = self.restored;
        if job == Job::Drill {
            self.goes_back = !self.goes_back;
            cx.set_timer(Timer::Drill(store), self.setup.settings.drill_interval);
        }
        if let Err(error) = &result {
            cx.emit(Event::RestoreFailed { store, job, error: error.clone() });
        }
        Some(result.map(|()| self.restored.clone()))
    }

    fn new(setup: BackupSetup, store: NodeId, job: Job) -> Restorer {
        let restored = Restored {
            point: Point::default(),
            base: Vec::new(),
            commands: Vec::new(),
            store,
            job,
            target: Target::Latest,
            began: Time::ZERO,
            age: Duration::ZERO,
        };
        let connection = StoreConnection::new(store, job, setup.settings.request_timeout, setup.bug);
        Restorer { setup, connection, restored, pieces: Vec::new(), missing: None, goes_back: false }
    }

    fn begin(&mut self, target: Target, cx: &mut dyn Host) {
        (self.restored.target, self.restored.began) = (target, cx.elapsed());
        cx.emit(Event::Restoring { store: self.store(), job: self.restored.job });
        self.read_manifest(None, cx);
    }

    fn read_manifest(&mut self, missing: Option<String>, cx: &mut dyn Host) {
        self.missing = missing;
        self.pieces.clear();
        self.connection.get(MANIFEST, None, cx);
    }

    /// Sends the next request, unless the restore has ended.
    fn on_response(&mut self, response: Response, cx: &mut dyn Host) -> Result<(), RestoreError> {
        match (self.pieces.pop(), response) {
            (None, Response::Found(object)) => {
                let manifest =
                    object.body.decode().ok_or_else(|| RestoreError::Damaged(MANIFEST.to_owned()))?;
                self.choose_pieces(&manifest, cx)?;
                if self.setup.has(BackupBug::RestoreFromListing) {
                    self.connection.list(PIECES, cx);
                    return Ok(());
                }
            }
            (None, _) => return Err(RestoreError::Empty),
            // Only the bug `restore-from-listing` asks for a listing.
            (Some(base), Response::Page { keys, .. }) => {
                self.pieces.retain(|piece| keys.contains(&piece.key));
                self.pieces.push(base);
            }
            (Some(piece), Response::Found(object)) if object.body.checksum() == piece.checksum => {
                self.add(piece, object.body)?;
            }
            (Some(piece), _)
                if piece.kind != Kind::Base && self.setup.has(BackupBug::MissingIncrementEndsRestore) =>
            {
                self.pieces.clear();
            }
            (Some(piece), _) => self.read_manifest(Some(piece.key), cx),
        }
        if let Some(next) = self.pieces.last() {
            self.connection.get(&next.key, None, cx);
        }
        Ok(())
    }

    /// Chooses the last base that is not after the target, and its increments.
    fn choose_pieces(&mut self, manifest: &Manifest, cx: &mut dyn Host) -> Result<(), RestoreError> {
        if let Some(key) = self.missing.take() {
            if manifest.lists(&key) {
                return Err(RestoreError::Damaged(key));
            }
            cx.sometimes(conditions::PIECE_EXPIRED, true);
        }
        let pieces = &manifest.pieces;
        let (first, last) = pieces.first().zip(pieces.last()).ok_or(RestoreError::Empty)?;
        if self.goes_back {
            self.restored.target = Target::Time(first.time + up_to(last.time.since(first.time), cx.rng()));
        }
        self.restored.age = cx.wall_clock().since(manifest.time);
        let fits =
            |&base: &usize| self.includes(pieces[base].time) || self.setup.has(BackupBug::BaseAfterTarget);
        let base = manifest.bases().rfind(fits).ok_or(RestoreError::Expired)?;
        let end = manifest.bases().find(|&next| next > base).unwrap_or(pieces.len());
        self.pieces = pieces[base..end].to_vec();
        self.pieces.reverse();
        Ok(())
    }

    fn add(&mut self, piece: Piece, body: Body) -> Result<(), RestoreError> {
        if piece.kind == Kind::Base {
            (self.restored.point, self.restored.base) = (piece.end, body.0);
            self.restored.commands.clear();
            return Ok(());
        }
        let commands: Commands = body.decode().ok_or(RestoreError::Damaged(piece.key))?;
        let skipped =
            usize::from(self.setup.has(BackupBug::GapAfterBase) && self.restored.commands.is_empty());
        for (time, command) in commands.into_iter().skip(skipped) {
            if !self.includes(if self.setup.has(BackupBug::WholeIncrementsOnly) { piece.time } else { time })
            {
                self.pieces.clear();
                break;
            }
            self.restored.point.index = self.restored.point.index.next();
            self.restored.commands.push(command);
        }
        Ok(())
    }

    fn includes(&self, time: Time) -> bool {
        match self.restored.target {
            Target::Latest => true,
            Target::Time(target) => time <= target,
        }
    }
}
