//! The primary's view of the in-sync set (PacificA, Microsoft Research MSR-TR-2008-25, §2.3; Kafka's in-sync replicas): the set that
//! the arbiter has recorded, and the set that the primary has requested.
//!
//! The primary waits for every backup that *may* be in the arbiter's set. So it waits for a removed backup until the arbiter has
//! confirmed the removal, and for a new backup as soon as it has requested the addition.

use stormglass_core::context::Context;
use stormglass_kit::{Embeds, StateMachine};

use super::Passive;
use super::bugs::PassiveBug;
use super::conditions;
use super::message::{Configuration, Message};
use super::primary::Primary;
use super::replica::{Replica, RoleState};
use super::settings::Mode;
use super::types::Lsn;
use crate::common::ReplicaSet;

/// The in-sync set, and a requested change.
#[derive(Clone, Copy, Debug)]
pub(super) struct InSync {
    version: u64,
    recorded: ReplicaSet,
    requested: Option<ReplicaSet>,
}

impl InSync {
    pub(super) fn new(configuration: Configuration) -> InSync {
        InSync { version: configuration.version, recorded: configuration.in_sync, requested: None }
    }

    /// Updates the recorded set from a newer configuration, which also ends the current request.
    pub(super) fn learn(&mut self, configuration: Configuration) {
        if configuration.version > self.version {
            *self = InSync::new(configuration);
        }
    }

    /// The set that the arbiter has confirmed.
    pub(super) fn recorded(&self) -> ReplicaSet {
        self.recorded
    }

    /// The set that the primary has requested, or else the recorded one.
    pub(super) fn wanted(&self) -> ReplicaSet {
        self.requested.unwrap_or(self.recorded)
    }

    /// Every replica that may be in the arbiter's set.
    pub(super) fn must_store(&self) -> ReplicaSet {
        self.recorded.or(self.wanted())
    }
}

impl<M: StateMachine> Replica<M> {
    /// Requests a change of the in-sync set from the arbiter if one is needed, and repeats the request until it is confirmed.
    pub(super) fn update_in_sync<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let RoleState::Primary(primary) = &self.role else { return };
        let Mode::Synchronous { min_in_sync } = self.setup.settings.mode else { return };
        let mut in_sync = primary.in_sync;
        if in_sync.requested.is_none() {
            let lagging_backups = self.lagging_backups(primary, cx);
            let fewer = in_sync.recorded.without(lagging_backups);
            let set = match fewer.count() >= usize::from(min_in_sync) {
                true => fewer,
                false => in_sync.recorded,
            };
            if set != in_sync.recorded {
                cx.sometimes(conditions::REMOVAL_REQUESTED, true);
            }
            let set = set.or(self.backups_to_add(primary).without(lagging_backups));
            in_sync.requested = (set != in_sync.recorded).then_some(set);
        }
        if let Some(set) = in_sync.requested {
            let (epoch, version) = (self.epoch(), in_sync.version);
            cx.send(self.members.arbiter, S::message(Message::Reconfigure { epoch, version, in_sync: set }));
        }
        if let RoleState::Primary(primary) = &mut self.role {
            primary.in_sync = in_sync;
        }
    }

    /// The backups that have delayed a client for too long.
    fn lagging_backups<S: Embeds<Passive<M>>>(
        &self,
        primary: &Primary<M>,
        cx: &Context<'_, S>,
    ) -> ReplicaSet {
        let Some((since, lsn)) = primary.longest_waiting() else { return ReplicaSet::default() };
        if cx.elapsed().since(since) < self.setup.settings.in_sync_patience {
            return ReplicaSet::default();
        }
        let behind = primary.streams.iter().filter(|stream| stream.matched < lsn);
        behind.fold(ReplicaSet::default(), |set, stream| set.or(self.members.only(stream.id)))
    }

    /// The backups that have all acknowledged entries, and the first entry of the epoch.
    fn backups_to_add(&self, primary: &Primary<M>) -> ReplicaSet {
        let ready = primary.streams.iter().filter(|stream| stream.matched >= self.caught_up(primary));
        ready.fold(ReplicaSet::default(), |set, stream| set.or(self.members.only(stream.id)))
    }

    /// The position that a backup must reach to join the set.
    fn caught_up(&self, primary: &Primary<M>) -> Lsn {
        if self.has(PassiveBug::JoinBeforeCaughtUp) {
            return Lsn::ZERO;
        }
        primary.acknowledged.max(primary.opening)
    }
}
