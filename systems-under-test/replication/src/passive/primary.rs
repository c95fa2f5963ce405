//! The primary puts operations in order, and acknowledges each one when it is as durable as the mode requires.
//!
//! Reads go through the log like writes. So the level of a read also applies to every write that it has seen. And if backups must
//! acknowledge operations, a replaced primary cannot serve reads.

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::id::{Address, ClientId};
use stormglass_core::numbered::sort_numbers;
use stormglass_core::system::Awaited;
use stormglass_core::time::Time;
use stormglass_kit::{Contacts, Embeds, OperationStatus, StateMachine};

use super::Passive;
use super::bugs::PassiveBug;
use super::conditions;
use super::event::Event;
use super::in_sync::InSync;
use super::message::{Configuration, Message};
use super::replica::{Replica, RoleState};
use super::settings::Mode;
use super::types::{Acknowledged, Command, Entry, Epoch, Level, Lsn, Sequence};
use crate::common::{Execution, Stream};

/// The state that only a primary needs. It is new in every epoch.
#[derive(Clone, Debug)]
pub(super) struct Primary<M: StateMachine> {
    /// The first entry of the epoch. The primary acknowledges nothing before this entry is stored. Otherwise a log without the
    /// acknowledged entries, but with a later epoch, could win the next promotion.
    pub(super) opening: Lsn,
    pub(super) in_sync: InSync,
    /// One stream per backup, in ascending order of id.
    pub(super) streams: Vec<Stream>,
    pending: Vec<PendingReply<M::Command, M::Answer>>,
    /// The last acknowledged position.
    pub(super) acknowledged: Lsn,
    /// The state after the entries that may be acknowledged. Notices come from this state, so they are as durable as replies.
    released: Execution<M>,
    contacts: Contacts,
}

/// A client that waits for a reply.
#[derive(Clone, Copy, Debug)]
struct PendingReply<C, A> {
    client: ClientId,
    sequence: Sequence,
    op: C,
    ret: A,
    lsn: Lsn,
    since: Time,
}

impl<M: StateMachine> Primary<M> {
    /// Handles a new configuration.
    pub(super) fn learn(&mut self, configuration: Configuration) {
        self.in_sync.learn(configuration);
    }

    /// The start time and the log position of the client that has waited longest.
    pub(super) fn longest_waiting(&self) -> Option<(Time, Lsn)> {
        self.pending.iter().map(|one| (one.since, one.lsn)).min()
    }

    pub(super) fn awaits(&self, epoch: Epoch) -> Option<Awaited> {
        let (since, lsn) = self.longest_waiting()?;
        let behind =
            self.streams.iter().filter(|stream| stream.matched < lsn).map(|stream| stream.id.to_string());
        let behind: Vec<String> = behind.collect();
        let what =
            format!("is primary in epoch {epoch}, and waits for {} to store entry {lsn}", behind.join(", "));
        Some(Awaited { what, since })
    }
}

impl<M: StateMachine> Replica<M> {
    /// Becomes primary.
    pub(super) fn become_primary<S: Embeds<Passive<M>>>(
        &mut self,
        configuration: Configuration,
        cx: &mut Context<'_, S>,
    ) {
        let opening = self.files.log.last_index().next();
        let others = self.members.replicas.iter().filter(|&&id| id != self.members.me);
        self.role = RoleState::Primary(Box::new(Primary {
            opening,
            in_sync: InSync::new(configuration),
            streams: others.map(|&id| Stream::new(id, opening)).collect(),
            pending: Vec::new(),
            acknowledged: Lsn::ZERO,
            released: Execution::default(),
            contacts: Contacts::new(cx.elapsed()),
        }));
        cx.emit(S::event(Event::BecamePrimary { epoch: self.epoch() }));
        cx.point("promoted");
        self.propose(Command::Noop, cx);
    }

    /// Appends a command to the log, and sends it to the backups.
    fn propose<S: Embeds<Passive<M>>>(
        &mut self,
        command: Command<M::Command>,
        cx: &mut Context<'_, S>,
    ) -> Lsn {
        let lsn = self.append(Entry { epoch: self.epoch(), command });
        cx.work(cost::COMMAND);
        self.emit_appended(cx);
        self.send_new_entries(cx);
        lsn
    }

    /// Records a message from a client or a node.
    pub(super) fn hear(&mut self, from: Address, now: Time) {
        if M::PROPOSES
            && let RoleState::Primary(primary) = &mut self.role
        {
            primary.contacts.hear(from, now);
        }
    }

    /// Proposes the next command that the state machine wants by itself, such as the expiry of a session.
    pub(super) fn propose_due_command<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if M::PROPOSES
            && let RoleState::Primary(primary) = &mut self.role
        {
            primary.contacts.advance(cx.elapsed());
            if let Some(command) = self.machine.machine().due(&primary.contacts) {
                self.propose(Command::Leader(command), cx);
            }
        }
    }

    /// Handles a client request. A retry waits for the same log entry as the first attempt.
    pub(super) fn on_request<S: Embeds<Passive<M>>>(
        &mut self,
        client: ClientId,
        sequence: Sequence,
        op: M::Command,
        cx: &mut Context<'_, S>,
    ) {
        if let RoleState::Backup(backup) = &self.role {
            return cx.send(client, S::message(Message::NotPrimary { sequence, primary: backup.primary }));
        }
        if self.may_answer_from_memory()
            && let Some(ret) = self.machine.machine().read(op)
        {
            let answer = Acknowledged { ret, level: self.promised_level() };
            return cx.send(client, S::message(Message::Reply { sequence, answer }));
        }
        if self.machine.status(client, sequence) == OperationStatus::New {
            self.propose(Command::Client { client, sequence, op }, cx);
        }
        let OperationStatus::Done(lsn, ret) = self.machine.status(client, sequence) else { return };
        let one = PendingReply { client, sequence, op, ret, lsn, since: cx.elapsed() };
        if let RoleState::Primary(primary) = &mut self.role
            && !primary.pending.iter().any(|other| (other.client, other.sequence) == (client, sequence))
        {
            if lsn < primary.opening {
                cx.sometimes(conditions::RETRY_ACROSS_EPOCHS, true);
            }
            primary.pending.push(one);
        }
    }

    /// Whether the primary may serve reads without its backups. The correct version never does, because another primary may have
    /// changed the data.
    fn may_answer_from_memory(&self) -> bool {
        self.has(PassiveBug::ReadFromMemory)
    }

    /// Replies to the clients whose operations are durable enough.
    pub(super) fn send_replies<S: Embeds<Passive<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (reached, level, epoch) = (self.reached(), self.promised_level(), self.epoch());
        self.release(reached, level, cx);
        let now = cx.elapsed();
        let degraded = |one: &PendingReply<_, _>| self.is_degraded(one, now);
        let due = |one: &PendingReply<_, _>| match one.lsn {
            lsn if lsn <= reached => Some(level),
            _ if degraded(one) => Some(self.degraded_level()),
            _ => None,
        };
        let RoleState::Primary(primary) = &self.role else { return };
        let done: Vec<_> = primary.pending.iter().filter_map(|one| Some((*one, due(one)?))).collect();
        if done.is_empty() {
            return;
        }
        for &(PendingReply { client, sequence, op, ret, lsn, .. }, level) in &done {
            if lsn > reached {
                cx.sometimes(conditions::REPLY_DEGRADED, true);
            }
            let digest = self.files.log.digest(lsn).expect("the log contains all executed operations");
            cx.emit(S::event(Event::Acknowledged { epoch, lsn, digest, level, op }));
            cx.send(client, S::message(Message::Reply { sequence, answer: Acknowledged { ret, level } }));
        }
        let RoleState::Primary(primary) = &mut self.role else { return };
        for (one, _) in done {
            primary.acknowledged = primary.acknowledged.max(one.lsn);
            primary.pending.retain(|other| (other.client, other.sequence) != (one.client, one.sequence));
        }
        // Degraded replies go beyond `reached`.
        let acknowledged = primary.acknowledged;
        self.release(acknowledged, self.degraded_level(), cx);
    }

    /// Sends the notices of this epoch's entries up to `last`, which have reached `level`.
    fn release<S: Embeds<Passive<M>>>(&mut self, last: Lsn, level: Level, cx: &mut Context<'_, S>) {
        let RoleState::Primary(primary) = &mut self.role else { return };
        while let Some(command) = primary.released.next(&self.files.log, last) {
            let own = primary.released.applied >= primary.opening;
            let notice = |ret| own.then_some(Message::Notice(Acknowledged { ret, level }));
            primary.released.commit::<Passive<M>, S>(command, notice, cx);
        }
    }

    /// The level that the mode guarantees.
    fn promised_level(&self) -> Level {
        match self.setup.settings.mode {
            Mode::Asynchronous => Level::Primary,
            Mode::SemiSynchronous { backups, .. } => Level::Backups(backups),
            Mode::Synchronous { .. } => Level::InSync,
        }
    }

    /// The position up to which the log is as durable as the mode requires.
    fn reached(&self) -> Lsn {
        let RoleState::Primary(primary) = &self.role else { return Lsn::ZERO };
        let own = self.files.durable();
        let reached = match self.setup.settings.mode {
            _ if self.has(PassiveBug::AckBeforeSend) => own,
            Mode::Asynchronous => own,
            Mode::SemiSynchronous { backups, .. } => own.min(self.stored_by(primary, usize::from(backups))),
            Mode::Synchronous { min_in_sync } => {
                let enough = usize::from(min_in_sync).min(self.members.replicas.len());
                own.min(self.stored_by_all_in_sync(primary, enough))
            }
        };
        if reached < primary.opening { Lsn::ZERO } else { reached }
    }

    /// The position up to which this number of backups have stored the log.
    fn stored_by(&self, primary: &Primary<M>, backups: usize) -> Lsn {
        let mut matched: Vec<u64> = primary.streams.iter().map(|stream| stream.matched.0).collect();
        if self.has(PassiveBug::AckDoubleCount) {
            matched.extend_from_within(..);
        }
        sort_numbers(&mut matched);
        matched.len().checked_sub(backups).map_or(Lsn::ZERO, |at| Lsn(matched[at]))
    }

    /// The position up to which the whole in-sync set has stored the log. 0 if the set is too small.
    fn stored_by_all_in_sync(&self, primary: &Primary<M>, enough: usize) -> Lsn {
        if primary.in_sync.recorded().count() < enough {
            return Lsn::ZERO;
        }
        let must = match self.has(PassiveBug::InSyncShrinkLocal) {
            true => primary.in_sync.wanted(),
            false => primary.in_sync.must_store(),
        };
        let matched = primary
            .streams
            .iter()
            .filter(|stream| self.members.rank(stream.id).is_some_and(|rank| must.has(rank)))
            .map(|stream| stream.matched);
        matched.min().unwrap_or(self.files.log.last_index())
    }

    /// Whether a client has waited so long that it gets a reply with a lower level.
    fn is_degraded(&self, one: &PendingReply<M::Command, M::Answer>, now: Time) -> bool {
        let Mode::SemiSynchronous { degrade_after: Some(span), .. } = self.setup.settings.mode else {
            return false;
        };
        let RoleState::Primary(primary) = &self.role else { return false };
        let own = self.files.durable();
        own >= one.lsn && own >= primary.opening && now.since(one.since) >= span
    }

    /// The level of an operation that is only on the primary's disk.
    fn degraded_level(&self) -> Level {
        if self.has(PassiveBug::SilentDegrade) {
            return self.promised_level();
        }
        Level::Primary
    }
}
