//! The arbiter detects a failed primary, seals its epoch, and appoints the next primary. It stores no client data.
//!
//! The arbiter announces an epoch or a primary *only when it is on the arbiter's disk*.
//!
//! A sealed replica accepts nothing from earlier primaries, so its answer covers everything it will ever store from them. The mode
//! decides how many answers the arbiter needs:
//!
//! ```text
//!  asynchronous             one replica: entries that only the others have are lost, as the level of their acknowledgements allows
//!  semi-synchronous, k      all but k replicas: each acknowledged operation is on k + 1 replicas, so at least one answer includes it
//!  synchronous              one replica of the in-sync set: each of them has every acknowledged operation
//! ```

use std::cmp::Reverse;

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::{Awaited, Role};
use stormglass_core::time::Time;
use stormglass_kit::{DISK_RETRY, DirectorySync, Embeds, RecoveryError, StateMachine};

use super::Passive;
use super::bugs::PassiveBug;
use super::conditions;
use super::configuration::StoredConfiguration;
use super::event::Event;
use super::message::{Configuration, Message, MessageOf, ReplicaRole, Timer};
use super::part::PassiveSetup;
use super::settings::Mode;
use super::types::{Epoch, Position};
use crate::common::{Members, ReplicaSet};

/// The arbiter doubles its waiting time after each epoch with too few answers. This is the maximum factor.
pub(super) const MAX_WAIT_FACTOR: u64 = 8;

/// The state of the arbiter.
#[derive(Clone, Debug)]
pub(super) struct Arbiter {
    setup: PassiveSetup,
    members: Members,
    directory: DirectorySync,
    pub(super) stored: StoredConfiguration,
    state: ArbiterState,
    /// The last announcement: the epoch, the version, and whether there was a primary.
    announced: Option<(Epoch, u64, bool)>,
    wait_factor: u64,
}

#[derive(Clone, Debug)]
enum ArbiterState {
    /// It waits for answers, to appoint a primary.
    Sealing { answers: SortedMap<NodeId, Position>, since: Time },
    /// There is a primary, which sent its last report at this time.
    Watching { last_report: Time },
}

impl Arbiter {
    /// Its role in scenarios and plans.
    pub(super) const ROLE: Role = Role("arbiter");

    /// Reads the configuration from disk. If the latest epoch has no primary, the arbiter starts a new epoch, because it has lost the
    /// answers.
    pub(super) fn recover<M: StateMachine, S: Embeds<Passive<M>>>(
        setup: PassiveSetup,
        members: Members,
        cx: &mut Context<'_, S>,
    ) -> Result<Arbiter, RecoveryError> {
        let stored = StoredConfiguration::open(S::FOLDER, members.all(), cx)?;
        let now = cx.elapsed();
        cx.emit(S::event(Event::Started { epoch: stored.current().epoch, last: Position::default() }));
        cx.point("recovered");
        let mut arbiter = Arbiter {
            setup,
            members,
            directory: DirectorySync::start(cx),
            stored,
            state: ArbiterState::Watching { last_report: now },
            announced: None,
            wait_factor: 1,
        };
        if arbiter.stored.current().primary.is_none() {
            cx.sometimes(conditions::ARBITER_RESTARTED, arbiter.stored.current().epoch > Epoch(0));
            arbiter.seal(arbiter.stored.current().epoch, cx);
        }
        let first = cx.first_period(arbiter.setup.settings.heartbeat_interval);
        cx.set_timer(S::timer(Timer::Heartbeat), first);
        arbiter.persist_and_respond(cx);
        Ok(arbiter)
    }

    pub(super) fn on_message<M: StateMachine, S: Embeds<Passive<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, .. }) => {
                let primary = self.stored.current().primary;
                cx.send(client, S::message(Message::NotPrimary { sequence, primary }));
            }
            (Address::Node(id), Message::Report { epoch, role }) => {
                self.on_report(id, epoch, role, cx);
            }
            (Address::Node(id), Message::Sealed { epoch, last }) => self.on_sealed(id, epoch, last, cx),
            (Address::Node(id), Message::Reconfigure { epoch, version, in_sync }) => {
                self.on_reconfigure(id, epoch, version, in_sync);
            }
            _ => {}
        }
        self.persist_and_respond(cx);
    }

    pub(super) fn on_timer<M: StateMachine, S: Embeds<Passive<M>>>(
        &mut self,
        timer: Timer,
        cx: &mut Context<'_, S>,
    ) {
        match timer {
            Timer::Heartbeat => self.check_primary(cx),
            Timer::SealTimeout => self.try_to_appoint(cx),
            // `persist_and_respond` tries again.
            Timer::Disk | Timer::Attempt | Timer::Deadline => {}
        }
        self.persist_and_respond(cx);
    }

    pub(super) fn on_synced<M: StateMachine, S: Embeds<Passive<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.directory.on_synced(sync, result, cx);
        self.stored.on_synced(sync, result);
        self.persist_and_respond(cx);
    }

    /// Runs after every input: writes changes to disk, and announces the configuration when it is durable.
    fn persist_and_respond<M: StateMachine, S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if self.stored.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
        let Configuration { epoch, version, primary, .. } = self.stored.current();
        let announcement = (epoch, version, primary.is_some());
        if !self.may_announce() || self.announced == Some(announcement) {
            return;
        }
        if self.announced.is_none_or(|(before, _, served)| (before, served) != (epoch, primary.is_some())) {
            match (primary, &self.state) {
                (Some(primary), ArbiterState::Watching { .. }) if self.announced.is_some() => {
                    let answered = self.stored.answered();
                    cx.emit(S::event(Event::Appointed { epoch, primary, answered }));
                }
                (None, _) => cx.emit(S::event(Event::Sealing { epoch })),
                _ => {}
            }
        }
        self.announced = Some(announcement);
        for &replica in &self.members.replicas {
            self.send_configuration(replica, cx);
        }
    }

    /// Whether the configuration may be announced: only when it is durable.
    fn may_announce(&self) -> bool {
        if self.setup.has(PassiveBug::AppointBeforeDurable) {
            return true;
        }
        self.directory.durable() && self.stored.durable()
    }

    /// Sends the current configuration to a replica.
    fn send_configuration<M: StateMachine, S: Embeds<Passive<M>>>(
        &self,
        replica: NodeId,
        cx: &mut Context<'_, S>,
    ) {
        let configuration = self.stored.current();
        match configuration.primary {
            Some(_) => cx.send(replica, S::message(Message::Configured(configuration))),
            None => cx.send(replica, S::message(Message::Seal { epoch: configuration.epoch })),
        }
    }

    /// Handles the report of a replica, and sends it the current configuration again.
    fn on_report<M: StateMachine, S: Embeds<Passive<M>>>(
        &mut self,
        from: NodeId,
        epoch: Epoch,
        role: ReplicaRole,
        cx: &mut Context<'_, S>,
    ) {
        let Configuration { epoch: current, primary, .. } = self.stored.current();
        if epoch > current {
            // The arbiter's disk has lost an epoch. Continue after the latest epoch that a replica knows.
            self.seal(epoch, cx);
            return;
        }
        if let ArbiterState::Watching { last_report } = &mut self.state
            && (Some(from), epoch, role) == (primary, current, ReplicaRole::Primary)
        {
            *last_report = cx.elapsed();
        }
        if self.may_announce() {
            self.send_configuration(from, cx);
        }
    }

    /// Starts a failover if the primary has not reported for too long.
    fn check_primary<M: StateMachine, S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        cx.set_timer(S::timer(Timer::Heartbeat), self.setup.settings.heartbeat_interval);
        if let ArbiterState::Watching { last_report } = self.state
            && cx.elapsed().since(last_report) > self.setup.settings.failover_after
        {
            self.wait_factor = 1;
            self.seal(self.stored.current().epoch, cx);
        }
    }

    /// Starts the epoch after `last`, without a primary.
    fn seal<M: StateMachine, S: Embeds<Passive<M>>>(&mut self, last: Epoch, cx: &mut Context<'_, S>) {
        self.stored.seal(last.next());
        self.state = ArbiterState::Sealing { answers: SortedMap::new(), since: cx.elapsed() };
        cx.set_timer(S::timer(Timer::SealTimeout), self.setup.settings.promotion_patience * self.wait_factor);
    }

    fn on_sealed<M: StateMachine, S: Embeds<Passive<M>>>(
        &mut self,
        from: NodeId,
        epoch: Epoch,
        last: Position,
        cx: &mut Context<'_, S>,
    ) {
        if let ArbiterState::Sealing { answers, .. } = &mut self.state
            && epoch == self.stored.current().epoch
        {
            answers.insert(from, last);
            if answers.len() == self.members.replicas.len() {
                self.try_to_appoint(cx);
            }
        }
    }

    /// Appoints a primary if enough replicas have answered. Otherwise starts another epoch, because a replica that has restarted does
    /// not answer again in the same epoch.
    fn try_to_appoint<M: StateMachine, S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let ArbiterState::Sealing { answers, .. } = &self.state else { return };
        let (answers, answered) = (self.eligible(answers), self.answered_set(answers));
        let Some(primary) = self.most_advanced(&answers) else {
            cx.sometimes(conditions::TOO_FEW_ANSWERS, true);
            self.wait_factor = (self.wait_factor * 2).min(MAX_WAIT_FACTOR);
            return self.seal(self.stored.current().epoch, cx);
        };
        let in_sync = self.answered_set(&answers);
        if in_sync != answered {
            cx.sometimes(conditions::ANSWER_PASSED_OVER, true);
        }
        self.stored.appoint(primary, in_sync, answered);
        self.state = ArbiterState::Watching { last_report: cx.elapsed() };
        cx.cancel_timer(S::timer(Timer::SealTimeout));
        cx.point("appointed");
    }

    /// The replicas that have answered, as a set.
    fn answered_set(&self, answers: &SortedMap<NodeId, Position>) -> ReplicaSet {
        answers.keys().fold(ReplicaSet::default(), |all, &id| all.or(self.members.only(id)))
    }

    /// The replicas that may be appointed. None, if an acknowledged operation may be only on replicas that have not answered.
    fn eligible(&self, answers: &SortedMap<NodeId, Position>) -> SortedMap<NodeId, Position> {
        let missing = self.members.replicas.len() - answers.len();
        match self.setup.settings.mode {
            Mode::Asynchronous => answers.clone(),
            Mode::SemiSynchronous { backups, .. } if missing <= usize::from(backups) => answers.clone(),
            Mode::SemiSynchronous { .. } => SortedMap::new(),
            Mode::Synchronous { .. } => {
                let in_sync = self.stored.current().in_sync;
                let known = |id: NodeId| self.members.rank(id).is_some_and(|rank| in_sync.has(rank));
                answers.iter().filter(|&(&id, _)| known(id)).map(|(&id, &last)| (id, last)).collect()
            }
        }
    }

    /// The replica whose last entry has the latest epoch. If there are several: the one with the longest log, then the lowest id.
    fn most_advanced(&self, answers: &SortedMap<NodeId, Position>) -> Option<NodeId> {
        if self.setup.has(PassiveBug::PromoteLagging) {
            return answers.keys().next().copied();
        }
        if self.setup.has(PassiveBug::PromoteLongest) {
            return answers.iter().max_by_key(|&(&id, last)| (last.lsn, Reverse(id))).map(|(&id, _)| id);
        }
        answers.iter().max_by_key(|&(&id, last)| (*last, Reverse(id))).map(|(&id, _)| id)
    }

    /// Handles a request of the primary to replace the in-sync set.
    fn on_reconfigure(&mut self, from: NodeId, epoch: Epoch, version: u64, in_sync: ReplicaSet) {
        let Configuration { epoch: current, version: known, primary, .. } = self.stored.current();
        let based_on_this = version == known || self.setup.has(PassiveBug::ReconfiguredLate);
        if (Some(from), epoch) == (primary, current) && based_on_this {
            self.stored.reconfigure(in_sync);
        }
    }

    pub(super) fn awaits(&self) -> Option<Awaited> {
        let epoch = self.stored.current().epoch;
        let ArbiterState::Sealing { answers, since } = &self.state else { return None };
        let of = self.members.replicas.len();
        let what =
            format!("looks for a primary for epoch {epoch}, and has {} of {of} answers", answers.len());
        Some(Awaited { what, since: *since })
    }
}
