//! The state of a replica, and the handling of its messages, timers and completed syncs.

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::system::{Awaited, Role};
use stormglass_core::time::{Duration, Time};
use stormglass_kit::{DISK_RETRY, Embeds, ExactlyOnce, RecoveryError, StateMachine};

use super::Passive;
use super::bugs::PassiveBug;
use super::conditions;
use super::event::Event;
use super::message::{Configuration, Message, MessageOf, ReplicaRole, Timer};
use super::part::PassiveSetup;
use super::primary::Primary;
use super::types::{Entry, Epoch, Lsn};
use crate::common::{Log, Members, Storage};

/// The role of a replica, and the state that only this role needs.
#[derive(Clone, Debug)]
pub(super) enum RoleState<M: StateMachine> {
    /// Stores the log of the primary.
    Backup(Backup),
    /// Serves clients.
    Primary(Box<Primary<M>>),
}

/// The state that only a backup needs.
#[derive(Clone, Debug, Default)]
pub(super) struct Backup {
    /// The primary of its epoch, if known.
    pub(super) primary: Option<NodeId>,
    /// Whether the replica must still answer the seal of the epoch.
    seal_pending: bool,
    /// The position of the next acknowledgement, if one is pending.
    pub(super) pending_ack: Option<Lsn>,
    since: Time,
}

/// A replica that has read its disk.
#[derive(Clone, Debug)]
pub(super) struct Replica<M: StateMachine> {
    pub(super) setup: PassiveSetup,
    pub(super) members: Members,
    pub(super) files: Storage<M::Command>,
    /// The state after the whole log.
    pub(super) machine: ExactlyOnce<M>,
    pub(super) role: RoleState<M>,
    /// The epoch at the start of the process. The replica may have forgotten what it sent in this epoch.
    started_in: Epoch,
}

impl<M: StateMachine> Replica<M> {
    /// Reads the persistent state from disk, and starts as a backup.
    pub(super) fn recover<S: Embeds<Passive<M>>>(
        setup: PassiveSetup,
        members: Members,
        cx: &mut Context<'_, S>,
    ) -> Result<Replica<M>, RecoveryError> {
        let files = Storage::open(S::FOLDER, |epoch, last| S::event(Event::Started { epoch, last }), cx)?;
        let started_in = files.epoch();
        let mut replica = Replica {
            setup,
            members,
            machine: replay(&files.log),
            files,
            role: RoleState::Backup(Backup { since: cx.elapsed(), ..Backup::default() }),
            started_in,
        };
        replica.report(cx.first_period(replica.setup.settings.heartbeat_interval), cx);
        replica.persist_and_respond(cx);
        Ok(replica)
    }

    pub(super) fn on_message<S: Embeds<Passive<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        self.hear(from, cx.elapsed());
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, op }) => {
                self.on_request(client, sequence, op, cx);
            }
            (Address::Node(id), Message::Seal { epoch }) if id == self.members.arbiter => {
                self.on_seal(epoch, cx);
            }
            (Address::Node(id), Message::Configured(configuration)) if id == self.members.arbiter => {
                self.on_configured(configuration, cx);
            }
            (Address::Node(id), Message::Append { epoch, previous, entries }) => {
                self.on_append(id, epoch, previous, entries.as_slice(), cx);
            }
            (Address::Node(id), Message::Appended { epoch, matched }) if epoch == self.epoch() => {
                self.on_appended(id, matched, cx);
            }
            (Address::Node(id), Message::Mismatched { epoch, previous, until }) if epoch == self.epoch() => {
                self.on_mismatched(id, previous, until, cx);
            }
            (Address::Node(_), Message::Outdated { epoch }) => self.enter_epoch(epoch, cx),
            _ => {}
        }
        self.persist_and_respond(cx);
    }

    pub(super) fn on_timer<S: Embeds<Passive<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        match timer {
            Timer::Heartbeat => {
                self.report(self.setup.settings.heartbeat_interval, cx);
                self.send_heartbeats(cx);
            }
            // `persist_and_respond` tries again.
            Timer::Disk | Timer::SealTimeout | Timer::Attempt | Timer::Deadline => {}
        }
        self.persist_and_respond(cx);
    }

    pub(super) fn on_synced<S: Embeds<Passive<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.files.on_synced(sync, result, cx);
        self.persist_and_respond(cx);
    }

    /// Runs after every input: writes changes to disk, and sends the messages whose data is durable.
    fn persist_and_respond<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.propose_due_command(cx);
        if self.files.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
        if self.may_answer_seal() {
            self.answer_seal(cx);
        }
        if self.files.epoch_is_durable() {
            self.acknowledge_entries(cx);
            self.send_replies(cx);
        }
    }

    /// The latest known epoch. The replica accepts nothing from primaries of earlier epochs.
    #[inline]
    pub(super) fn epoch(&self) -> Epoch {
        self.files.epoch()
    }

    /// Enters a later epoch. A primary steps down.
    pub(super) fn enter_epoch<S: Embeds<Passive<M>>>(&mut self, epoch: Epoch, cx: &mut Context<'_, S>) {
        if epoch <= self.epoch() {
            return;
        }
        let before = self.epoch();
        self.files.set_epoch(epoch);
        if let RoleState::Primary(_) = self.role {
            if self.has(PassiveBug::OldPrimaryWrites) {
                return;
            }
            cx.emit(S::event(Event::SteppedDown { epoch: before }));
        }
        self.role = RoleState::Backup(Backup { since: cx.elapsed(), ..Backup::default() });
    }

    /// Handles the seal of an epoch. A replica that has restarted in this epoch does not answer: it may have been its primary, or may
    /// have lost entries that it reported in an earlier answer.
    fn on_seal<S: Embeds<Passive<M>>>(&mut self, epoch: Epoch, cx: &mut Context<'_, S>) {
        self.enter_epoch(epoch, cx);
        if epoch == self.epoch()
            && epoch > self.started_in
            && let RoleState::Backup(backup) = &mut self.role
            && backup.primary.is_none()
        {
            backup.seal_pending = true;
        }
    }

    /// Whether a seal may be answered: only when the epoch is durable. Otherwise the replica could forget the epoch in a crash, and accept
    /// entries from the old primary.
    fn may_answer_seal(&self) -> bool {
        if self.has(PassiveBug::SealBeforeDurable) {
            return true;
        }
        self.files.epoch_is_durable()
    }

    /// Answers a seal when the whole log is durable.
    fn answer_seal<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (epoch, last, whole) =
            (self.epoch(), self.files.log.last(), self.files.durable() == self.files.log.last_index());
        if let RoleState::Backup(backup) = &mut self.role
            && backup.seal_pending
            && whole
        {
            backup.seal_pending = false;
            cx.emit(S::event(Event::Sealed { epoch }));
            cx.point("sealed");
            cx.send(self.members.arbiter, S::message(Message::Sealed { epoch, last }));
        }
    }

    /// Handles a configuration from the arbiter.
    fn on_configured<S: Embeds<Passive<M>>>(
        &mut self,
        configuration: Configuration,
        cx: &mut Context<'_, S>,
    ) {
        self.enter_epoch(configuration.epoch, cx);
        if configuration.epoch != self.epoch() && !self.has(PassiveBug::ConfiguredLate) {
            return;
        }
        match &mut self.role {
            RoleState::Primary(primary) => primary.learn(configuration),
            RoleState::Backup(_) if configuration.primary == Some(self.members.me) => {
                if self.may_become_primary() {
                    self.become_primary(configuration, cx);
                } else {
                    cx.sometimes(conditions::APPOINTMENT_DECLINED, true);
                }
            }
            RoleState::Backup(backup) => backup.primary = configuration.primary,
        }
    }

    /// Whether this replica may become primary in the epoch of its appointment: only if it has not restarted since it answered the seal.
    /// After a restart it may have been primary already, and may have lost entries that its backups have.
    fn may_become_primary(&self) -> bool {
        if self.has(PassiveBug::RestartAsPrimary) {
            return true;
        }
        self.epoch() > self.started_in
    }

    /// Sends a report to the arbiter, and sets the timer for the next one.
    fn report<S: Embeds<Passive<M>>>(&self, next: Duration, cx: &mut Context<'_, S>) {
        let role = match self.role {
            RoleState::Backup(_) => ReplicaRole::Backup,
            RoleState::Primary(_) => ReplicaRole::Primary,
        };
        cx.send(self.members.arbiter, S::message(Message::Report { epoch: self.epoch(), role }));
        cx.set_timer(S::timer(Timer::Heartbeat), next);
    }

    /// Appends an entry to the log, and applies it.
    pub(super) fn append(&mut self, entry: Entry<M::Command>) -> Lsn {
        let lsn = self.files.log.append(entry);
        self.machine.apply(lsn, entry.command);
        lsn
    }

    /// Reports the end of the log and the resulting state in an event.
    pub(super) fn emit_appended<S: Embeds<Passive<M>>>(&self, cx: &mut Context<'_, S>) {
        let last = self.files.log.last();
        let digest = self.files.log.digest(last.lsn).expect("a log has a digest at its end");
        cx.emit(S::event(Event::Appended { last, digest, state: self.machine.digest() }));
    }

    /// Whether this bug is planted.
    #[inline]
    pub(super) fn has(&self, bug: PassiveBug) -> bool {
        self.setup.has(bug)
    }

    pub(super) fn role(&self) -> Role {
        match self.role {
            RoleState::Backup(_) => Role::FOLLOWER,
            RoleState::Primary(_) => Role::LEADER,
        }
    }

    /// What this replica waits for: a primary, or acknowledgements of its backups.
    pub(super) fn awaits(&self) -> Option<Awaited> {
        match &self.role {
            RoleState::Backup(Backup { primary: None, since, .. }) => Some(Awaited {
                what: format!("waits for a primary of epoch {}", self.epoch()),
                since: *since,
            }),
            RoleState::Backup(_) => None,
            RoleState::Primary(primary) => primary.awaits(self.epoch()),
        }
    }
}

/// The state after all entries of a log.
pub(super) fn replay<M: StateMachine>(log: &Log<M::Command>) -> ExactlyOnce<M> {
    let mut machine = ExactlyOnce::default();
    for (entry, lsn) in log.iter().zip(1..) {
        machine.apply(Lsn(lsn), entry.command);
    }
    machine
}
