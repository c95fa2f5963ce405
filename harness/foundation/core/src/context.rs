//! What a node or a client can do in one step: read clocks, draw random numbers, send messages, set timers, use the disk, and
//! report events.
//!
//! The [`Context`] collects [`Effect`]s in order. The engine executes them after the step. Because they are ordered, the engine
//! can also let a node crash *between* two effects.

use std::iter;

pub use owned::OwnedContext;

mod owned;

use crate::clock::LocalClock;
use crate::commons::Commons;
use crate::disk::{Action, Disk, DiskError, FileId, SyncId, SyncTarget, WriteMark};
use crate::history::Outcome;
use crate::id::Address;
use crate::random::Draws;
use crate::reach::{Inside, Reach};
use crate::system::System;
use crate::time::{Duration, Time};

/// An action that a step requests from the engine.
#[derive(Clone)]
pub enum Effect<S: System> {
    /// Send a message.
    Send {
        /// The receiver.
        to: Address,
        /// The message.
        message: S::Message,
    },
    /// Set a timer. This replaces an earlier setting of the same timer.
    SetTimer {
        /// The timer.
        timer: S::Timer,
        /// The time until it fires, by the local monotonic clock.
        after: Duration,
    },
    /// Cancel a timer.
    CancelTimer {
        /// The timer.
        timer: S::Timer,
    },
    /// The page cache has changed. This effect only marks the position of the change: reads already see it.
    Write {
        /// The change. If the node crashes before this effect, the engine undoes the change.
        mark: WriteMark,
    },
    /// Start a sync. The engine reports its completion with `on_synced`.
    Sync {
        /// The sync.
        sync: SyncId,
    },
    /// Report an event of the node to monitors and timelines.
    Emit(S::Event),
    /// Complete the client's open operation.
    Complete(Outcome<S::Ret>),
    /// A named crash point: the fault `crash-at-point` can stop the node here.
    Point(&'static str),
}

/// The interface between one step of a node or client and the engine.
pub struct Context<'a, S: System> {
    now: Time,
    clock: &'a LocalClock,
    draws: Draws,
    disk: &'a mut Disk,
    effects: &'a mut Vec<Effect<S>>,
    work: Duration,
    reach: Option<&'a mut Reach>,
    commons: Option<&'a mut Commons>,
}

impl<'a, S: System> Context<'a, S> {
    /// Creates the context of one step. Only engines call this. `now` is true time; the node sees only its local clocks.
    #[inline]
    pub fn new(
        now: Time,
        clock: &'a LocalClock,
        draws: Draws,
        disk: &'a mut Disk,
        effects: &'a mut Vec<Effect<S>>,
    ) -> Self {
        Context { now, clock, draws, disk, effects, work: Duration::ZERO, reach: None, commons: None }
    }

    /// Lets the step record its conditions in `reach`, and fire the points that are turned on there. Only engines call this.
    #[inline]
    #[must_use]
    pub fn with_reach(self, reach: &'a mut Reach) -> Self {
        Context { reach: Some(reach), ..self }
    }

    /// Gives the step the commons of its run. Only the kernel calls this.
    #[doc(hidden)]
    #[must_use]
    pub fn with_commons(self, commons: &'a mut Commons) -> Self {
        Context { commons: Some(commons), ..self }
    }

    /// What all hosts of the run have in common.
    #[doc(hidden)]
    pub fn commons(&mut self) -> &mut Commons {
        self.commons.as_deref_mut().expect("the system has an operating system")
    }

    /// What the programs of the run have done inside.
    #[doc(hidden)]
    pub fn inside(&mut self) -> Option<&mut Inside> {
        self.reach.as_deref_mut().map(|reach| &mut reach.inside)
    }

    /// The local wall clock, in nanoseconds since 1970. It can be wrong, and it can jump forward and backward.
    #[inline]
    #[must_use]
    pub fn wall_clock(&self) -> Time {
        self.clock.wall(self.now)
    }

    /// The local monotonic clock. It never goes back, but it can run fast or slow. A crash does not reset it.
    #[inline]
    #[must_use]
    pub fn elapsed(&self) -> Time {
        self.clock.elapsed(self.now)
    }

    /// The random number generator of this step.
    #[inline]
    pub fn rng(&mut self) -> &mut Draws {
        &mut self.draws
    }

    /// The time until a periodic timer first fires: a random part of `period` that is not zero.
    ///
    /// All nodes start together. A timer that begins with a whole period fires at the same times in every seed, so the time to notice
    /// a fault depends on when the scenario injects it.
    pub fn first_period(&mut self, period: Duration) -> Duration {
        if period.is_zero() {
            return period;
        }
        Duration::from_nanos(self.draws.between(1, period.as_nanos()))
    }

    /// Sends a message. The network can lose, duplicate, delay and reorder it.
    #[inline]
    pub fn send(&mut self, to: impl Into<Address>, message: S::Message) {
        put(self.effects, || Effect::Send { to: to.into(), message });
    }

    /// Sets `timer` to fire after the time `after`, by the local monotonic clock. Replaces an earlier setting of this timer.
    #[inline]
    pub fn set_timer(&mut self, timer: S::Timer, after: Duration) {
        put(self.effects, || Effect::SetTimer { timer, after });
    }

    /// Cancels `timer`. Does nothing if it is not set.
    #[inline]
    pub fn cancel_timer(&mut self, timer: S::Timer) {
        put(self.effects, || Effect::CancelTimer { timer });
    }

    /// The local disk. Clients have a disk too, but it does not outlive them.
    #[inline]
    pub fn disk(&mut self) -> DiskHandle<'_, S> {
        DiskHandle { disk: self.disk, effects: self.effects }
    }

    /// Calls `f` with the local disk itself, for code that does not know the system's types. Its changes and the syncs that it
    /// begins become effects of this step, in their order. It must leave crashes, faults and the ends of syncs to the engine.
    pub fn change_disk<T>(&mut self, f: impl FnOnce(&mut Disk) -> T) -> T {
        let before = self.disk.progress();
        let result = f(self.disk);
        self.disk.actions_since(before, &mut |action| {
            self.effects.push(match action {
                Action::Write(mark) => Effect::Write { mark },
                Action::Sync(sync) => Effect::Sync { sync },
            });
        });
        result
    }

    /// Reports an event to monitors and timelines. Other nodes do not receive it, and it changes no delay and no draw of the run.
    #[inline]
    pub fn emit(&mut self, event: S::Event) {
        self.effects.push(Effect::Emit(event));
    }

    /// Completes the client's open operation.
    ///
    /// The engine panics if a node calls this, or if no operation is open.
    #[inline]
    pub fn complete(&mut self, outcome: Outcome<S::Ret>) {
        self.effects.push(Effect::Complete(outcome));
    }

    /// Keeps the node busy for `span` after this step. Later inputs wait in order of arrival. Several calls in one step add up.
    /// The fault `slow` multiplies this time. [`cost`](crate::cost) has typical values.
    #[inline]
    pub fn work(&mut self, span: Duration) {
        self.work += span;
    }

    /// How long the node is busy after this step: the sum of all calls of [`Context::work`]. For engines.
    #[inline]
    #[must_use]
    pub const fn worked(&self) -> Duration {
        self.work
    }

    /// Adds a named crash point between two effects. The fault `crash-at-point` can stop the node here.
    #[inline]
    pub fn point(&mut self, label: &'static str) {
        self.effects.push(Effect::Point(label));
    }

    /// Names a condition that some runs should reach. A sweep counts the runs in which it held, and names it if there were none. This
    /// has no effect on the run. List it in [`System::conditions`] too, so that it is named even if this call never happens.
    #[inline]
    pub fn sometimes(&mut self, name: &'static str, holds: bool) {
        if let Some(reach) = &mut self.reach {
            reach.sometimes(name, holds);
        }
    }

    /// Whether the code should now do something that is allowed but rare, such as timing out early or sending a small batch.
    ///
    /// A storm turns on some of the [`System::buggify_points`] for each seed, and each of them then fires at a share of its visits. No
    /// point fires in the warm-up phase, or after the faults have ended.
    #[inline]
    #[must_use]
    pub fn buggify(&mut self, name: &'static str) -> bool {
        self.reach.as_mut().is_some_and(|reach| reach.visit(name, self.now, &self.draws))
    }

    /// Runs a step of a system `T` that this system wraps. The step shares clocks, random numbers and work with this one, but uses
    /// `disk`. Its effects are added to `effects`, and the caller passes them on.
    pub fn nested<T: System>(
        &mut self,
        disk: &mut Disk,
        effects: &mut Vec<Effect<T>>,
        step: impl FnOnce(&mut Context<'_, T>),
    ) {
        let mut inner = Context::new(self.now, self.clock, self.draws.clone(), disk, effects);
        inner.reach = self.reach.as_deref_mut();
        inner.commons = self.commons.as_deref_mut();
        step(&mut inner);
        self.work += inner.work;
        self.draws = inner.draws;
    }

    /// Runs a step of a system `T` on the disk of this step. Its messages, timers and events become those of this system.
    pub fn adapted<T: System<Ret = S::Ret>, R>(
        &mut self,
        message: impl Fn(T::Message) -> S::Message,
        timer: impl Fn(T::Timer) -> S::Timer,
        event: impl Fn(T::Event) -> S::Event,
        step: impl FnOnce(&mut Context<'_, T>) -> R,
    ) -> R {
        let mut effects = Vec::new();
        let mut inner = Context::new(self.now, self.clock, self.draws.clone(), self.disk, &mut effects);
        inner.reach = self.reach.as_deref_mut();
        inner.commons = self.commons.as_deref_mut();
        let result = step(&mut inner);
        self.work += inner.work;
        self.draws = inner.draws;
        self.effects.extend(effects.into_iter().map(|effect| match effect {
            Effect::Send { to, message: own } => Effect::Send { to, message: message(own) },
            Effect::SetTimer { timer: own, after } => Effect::SetTimer { timer: timer(own), after },
            Effect::CancelTimer { timer: own } => Effect::CancelTimer { timer: timer(own) },
            Effect::Write { mark } => Effect::Write { mark },
            Effect::Sync { sync } => Effect::Sync { sync },
            Effect::Emit(own) => Effect::Emit(event(own)),
            Effect::Complete(outcome) => Effect::Complete(outcome),
            Effect::Point(label) => Effect::Point(label),
        }));
        result
    }
}

/// Adds an effect that is built in place.
///
/// `push` would build it on the stack and then copy it with wider loads than the stores. The processor cannot forward such
/// stores to the loads and stalls, which costs more than the rest of a small step.
#[inline]
fn put<S: System>(effects: &mut Vec<Effect<S>>, make: impl FnOnce() -> Effect<S>) {
    effects.extend(iter::once_with(make));
}

/// The local disk, as a step uses it. Reads see all earlier writes. A write is durable only after a sync has completed.
pub struct DiskHandle<'a, S: System> {
    disk: &'a mut Disk,
    effects: &'a mut Vec<Effect<S>>,
}

impl<S: System> DiskHandle<'_, S> {
    /// Opens the file `name`. Creates an empty file if there is none. The new name is durable only after a completed
    /// [`DiskHandle::sync_directory`].
    pub fn open(&mut self, name: &str) -> Result<FileId, DiskError> {
        let (file, mark) = self.disk.open(name)?;
        if let Some(mark) = mark {
            self.effects.push(Effect::Write { mark });
        }
        Ok(file)
    }

    /// Whether a file with this name exists.
    #[must_use]
    pub fn exists(&self, name: &str) -> bool {
        self.disk.exists(name)
    }

    /// The names of all files, in order.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.disk.names()
    }

    /// The whole content of `file`.
    pub fn read(&mut self, file: FileId) -> Result<&[u8], DiskError> {
        self.disk.read(file)
    }

    /// The durable content of `file`, read past the page cache as with `O_DIRECT`.
    pub fn read_direct(&mut self, file: FileId) -> Result<&[u8], DiskError> {
        self.disk.read_direct(file)
    }

    /// Opens a whole drive as a file. On a host with drives, faults that destroy data hit only one of them, until the node calls
    /// [`DiskHandle::report_intact`].
    pub fn open_drive(&mut self, name: &str) -> FileId {
        self.disk.open_drive(name)
    }

    /// Reports that the node has just found all its drives intact. Faults may then destroy data of another drive than before.
    pub fn report_intact(&mut self) {
        self.disk.report_intact();
    }

    /// The length of `file` in bytes.
    #[must_use]
    pub fn len(&self, file: FileId) -> u64 {
        self.disk.len(file)
    }

    /// Writes `bytes` at `offset`. The file grows if necessary. A gap before `offset` is filled with zeros.
    pub fn write(&mut self, file: FileId, offset: u64, bytes: &[u8]) -> Result<(), DiskError> {
        let mark = self.disk.write(file, offset, bytes)?;
        self.effects.push(Effect::Write { mark });
        Ok(())
    }

    /// Writes `bytes` at the end of the file. Returns the offset at which they begin.
    pub fn append(&mut self, file: FileId, bytes: &[u8]) -> Result<u64, DiskError> {
        let offset = self.disk.len(file);
        self.write(file, offset, bytes)?;
        Ok(offset)
    }

    /// Truncates `file` to `len` bytes, or extends it with zeros.
    pub fn set_len(&mut self, file: FileId, len: u64) -> Result<(), DiskError> {
        let mark = self.disk.set_len(file, len)?;
        self.effects.push(Effect::Write { mark });
        Ok(())
    }

    /// Renames a file atomically. Replaces an existing file with the name `to`. The change is durable only after a completed
    /// [`DiskHandle::sync_directory`].
    pub fn rename(&mut self, from: &str, to: &str) -> Result<(), DiskError> {
        let mark = self.disk.rename(from, to)?;
        self.effects.push(Effect::Write { mark });
        Ok(())
    }

    /// Replaces the prefix `from` with `to` in all names, atomically: `new/` with `current/`. A file with the name `to` is deleted. The change
    /// is durable only after a completed [`DiskHandle::sync_directory`].
    ///
    /// # Panics
    /// If a longer name begins with `to`.
    pub fn rename_folder(&mut self, from: &str, to: &str) {
        let mark = self.disk.rename_folder(from, to);
        self.effects.push(Effect::Write { mark });
    }

    /// Deletes a file. The change is durable only after a completed [`DiskHandle::sync_directory`].
    pub fn remove(&mut self, name: &str) -> Result<(), DiskError> {
        let mark = self.disk.remove(name)?;
        self.effects.push(Effect::Write { mark });
        Ok(())
    }

    /// Says that the node no longer uses a file that it has just deleted or replaced. The simulator can then free its memory.
    pub fn close(&mut self, file: FileId) {
        self.disk.close(file);
    }

    /// Starts a sync of the current content of `file`. The engine reports its completion with `on_synced`.
    pub fn sync(&mut self, file: FileId) -> SyncId {
        self.begin(SyncTarget::File(file))
    }

    /// Starts a sync of all file names. The engine reports its completion with `on_synced`.
    pub fn sync_directory(&mut self) -> SyncId {
        self.begin(SyncTarget::Directory)
    }

    fn begin(&mut self, target: SyncTarget) -> SyncId {
        let sync = self.disk.begin_sync(target);
        self.effects.push(Effect::Sync { sync });
        sync
    }
}
