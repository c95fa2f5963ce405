//! What the parts of this crate exchange with the node that runs them.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::clock::EPOCH;
use stormglass_core::prelude::*;
use stormglass_kit::Embeds;

use crate::archive::{Point, RestoreError, Target};
use crate::store::{ObjectStore, Request, Response};

/// A message between an object store and its client.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A request, with a random id that its retries share.
    Request(u64, Request),
    /// The response to the request with this id.
    Response(u64, Response),
}

/// What a node uses an object store for. It has one open request for each job and store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Job {
    /// Writing backups.
    Backup,
    /// Restoring a backup in order to use it.
    Restore,
    /// Restoring a backup in order to test it.
    Drill,
    /// Requests of the host.
    Application,
}

/// The timers of the parts. A node id names the object store that the part uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// The store tries its disk again.
    Disk,
    /// The store executes the slow request with this number.
    Slow(u32),
    /// A client sends its request again.
    Retry(Job, NodeId),
    /// The next regular backup is due.
    Backup(NodeId),
    /// A backup is due outside the schedule.
    ExtraBackup(NodeId),
    /// The next restore drill is due.
    Drill(NodeId),
}

/// The events of the parts.
#[derive(Clone, Serialize)]
pub enum Event {
    /// The store has added a version of the object with this key.
    Stored(String),
    /// The store has deleted these objects.
    Deleted(Vec<String>),
    /// The disk of the store is corrupt.
    Unreadable,
    /// A writer knows that a backup is complete.
    Saved {
        /// The location.
        store: NodeId,
        /// The end of the backup.
        point: Point,
    },
    /// A writer has stopped, because another one has taken its place.
    Fenced {
        /// The location.
        store: NodeId,
        /// The id of the stopped writer.
        writer: u64,
    },
    /// A restore has begun.
    Restoring {
        /// The location.
        store: NodeId,
        /// Its purpose.
        job: Job,
    },
    /// A restore has finished.
    Restored {
        /// The location.
        store: NodeId,
        /// Its purpose.
        job: Job,
        /// What was requested.
        target: Target,
        /// What was restored.
        point: Point,
        /// The digest of the restored state.
        digest: u64,
        /// How long it took.
        took: Duration,
        /// The age of the newest backup when the restore found it, by the wall clocks of writer and restorer.
        age: Duration,
    },
    /// A restore has failed.
    RestoreFailed {
        /// The location.
        store: NodeId,
        /// Its purpose.
        job: Job,
        /// The reason.
        error: RestoreError,
    },
}

/// The text in timelines.
impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |job: &Job| if *job == Job::Drill { "drill" } else { "restore" };
        match self {
            Event::Stored(key) => write!(f, "stored {key}"),
            Event::Deleted(keys) if keys.is_empty() => f.write_str("deleted nothing"),
            Event::Deleted(keys) => write!(f, "deleted {}", keys.join(" ")),
            Event::Unreadable => f.write_str("cannot read its objects"),
            Event::Saved { store, point } => write!(f, "saved {point:?} in {store}"),
            Event::Fenced { store, .. } => write!(f, "stops its backups to {store}"),
            Event::Restoring { store, job } => write!(f, "begins a {} from {store}", name(job)),
            Event::Restored { store, job, target: Target::Latest, point, .. } => {
                write!(f, "{} from {store} reached {point:?}", name(job))
            }
            Event::Restored { store, job, target: Target::Time(time), point, .. } => {
                write!(
                    f,
                    "{} from {store} to the time {} reached {point:?}",
                    name(job),
                    time.since(EPOCH).rounded()
                )
            }
            Event::RestoreFailed { store, error: RestoreError::Damaged(key), .. } => {
                write!(f, "cannot restore {key} from {store}")
            }
            Event::RestoreFailed { store, .. } => write!(f, "finds no backup to restore in {store}"),
        }
    }
}

/// The [`Context`] of any system that embeds the parts. It is a trait object, so that they are compiled only once.
pub trait Host {
    /// See [`Context::send`].
    fn send(&mut self, to: NodeId, message: Message);
    /// See [`Context::set_timer`].
    fn set_timer(&mut self, timer: Timer, after: Duration);
    /// See [`Context::cancel_timer`].
    fn cancel_timer(&mut self, timer: Timer);
    /// See [`Context::emit`].
    fn emit(&mut self, event: Event);
    /// See [`Context::point`].
    fn point(&mut self, label: &'static str);
    /// See [`Context::sometimes`]. By default, it does nothing.
    fn sometimes(&mut self, _name: &'static str, _holds: bool) {}
    /// See [`Context::elapsed`].
    fn elapsed(&self) -> Time;
    /// See [`Context::wall_clock`].
    fn wall_clock(&self) -> Time;
    /// See [`Context::rng`].
    fn rng(&mut self) -> &mut Draws;
    /// See [`Context::first_period`]. By default, it is the whole period.
    fn first_period(&mut self, period: Duration) -> Duration {
        period
    }
}

impl<S: Embeds<ObjectStore>> Host for Context<'_, S> {
    fn send(&mut self, to: NodeId, message: Message) {
        Context::send(self, to, S::message(message));
    }

    fn set_timer(&mut self, timer: Timer, after: Duration) {
        Context::set_timer(self, S::timer(timer), after);
    }

    fn cancel_timer(&mut self, timer: Timer) {
        Context::cancel_timer(self, S::timer(timer));
    }

    fn emit(&mut self, event: Event) {
        Context::emit(self, S::event(event));
    }

    fn point(&mut self, label: &'static str) {
        Context::point(self, label);
    }

    fn sometimes(&mut self, name: &'static str, holds: bool) {
        Context::sometimes(self, name, holds);
    }

    fn elapsed(&self) -> Time {
        Context::elapsed(self)
    }

    fn wall_clock(&self) -> Time {
        Context::wall_clock(self)
    }

    fn first_period(&mut self, period: Duration) -> Duration {
        Context::first_period(self, period)
    }

    fn rng(&mut self) -> &mut Draws {
        Context::rng(self)
    }
}

/// A random duration from zero to `longest`.
pub(crate) fn up_to(longest: Duration, draws: &mut Draws) -> Duration {
    Duration::from_nanos(draws.between(0, longest.as_nanos()))
}
