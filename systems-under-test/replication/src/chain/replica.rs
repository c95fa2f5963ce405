//! The state of a replica, its place in the chain, and its reports to the master.

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Command, Contacts, DISK_RETRY, Embeds, Index, RecoveryError, Sequence, StateMachine};

use super::message::MessageOf;
use super::part::ChainSetup;
use super::{Chain, ChainBug, Configuration, Event, Message, Operation, Report, conditions};
use crate::common::{Epoch, Members, Progress, Storage, Store, Stream, Timer};

/// The role of the last member, unless it is also the head.
pub(super) const TAIL: Role = Role("tail");
/// The role of a replica outside the chain.
pub(super) const SPARE: Role = Role("spare");

/// A replica that has read its disk.
#[derive(Clone, Debug)]
pub(super) struct Replica<M: StateMachine> {
    pub(super) setup: ChainSetup,
    pub(super) members: Members,
    /// The epoch, the log and the clean state. The entries after that state are the dirty versions.
    pub(super) store: Store<M>,
    pub(super) place: Place,
    /// Until this time the master does not remove the replica.
    pub(super) lease_until: Time,
    /// The clients that wait for a reply from this replica.
    pub(super) waiting: SortedMap<ClientId, Sequence>,
    disk_progress: Progress,
}

/// The state that is new in every epoch. It is empty after a restart.
#[derive(Clone, Debug, Default)]
pub(super) struct Place {
    pub(super) configuration: Option<Configuration>,
    pub(super) chain: Vec<NodeId>,
    since: Time,
    /// The replica that sends its log to this one.
    pub(super) predecessor: Option<NodeId>,
    /// The acknowledgement that waits until its entry is durable.
    pub(super) pending_ack: Option<Index>,
    /// The last committed entry of which the predecessor was told.
    pub(super) acknowledged: Index,
    /// The stream to the successor. The tail has one to each spare.
    pub(super) streams: Vec<Stream>,
    successor_progress: Progress,
    /// For the head: its contacts, and the last entry that it has created by itself.
    pub(super) contacts: Contacts,
    pub(super) own_entry: Index,
}

impl<M: StateMachine> Replica<M> {
    /// Reads the disk. The replica may keep its place in the chain, because it has forwarded nothing that it could have lost.
    pub(super) fn recover<S: Embeds<Chain<M>>>(
        setup: ChainSetup,
        members: Members,
        cx: &mut Context<'_, S>,
    ) -> Result<Replica<M>, RecoveryError> {
        let files = Storage::open(S::FOLDER, |epoch, last| S::event(Event::Started { epoch, last }), cx)?;
        let mut replica = Replica {
            setup,
            members,
            store: Store::new(files)?,
            place: Place { since: cx.elapsed(), ..Place::default() },
            lease_until: Time::ZERO,
            waiting: SortedMap::new(),
            disk_progress: Progress::default(),
        };
        replica.on_heartbeat(cx.first_period(replica.setup.settings.heartbeat_interval), cx);
        replica.persist_and_respond(cx);
        Ok(replica)
    }

    pub(super) fn on_message<S: Embeds<Chain<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        self.hear(from, cx.elapsed());
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, op }) => {
                self.on_request(Operation { client, sequence, op }, cx);
            }
            (Address::Node(id), message) => self.on_node_message(id, message, cx),
            _ => {}
        }
        self.persist_and_respond(cx);
    }

    fn on_node_message<S: Embeds<Chain<M>>>(
        &mut self,
        from: NodeId,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        let current = self.epoch();
        match message {
            Message::Configured { configuration, lease_from } if configuration.epoch >= current => {
                self.configure(configuration, cx);
                if let Some(from) = lease_from {
                    self.extend_lease(from, cx.elapsed());
                }
            }
            Message::Forward { configuration, transfer, committed }
                if configuration.epoch >= current || self.setup.has(ChainBug::EpochUnchecked) =>
            {
                self.configure(configuration, cx);
                self.on_forward(from, transfer, committed, cx);
            }
            Message::Forward { .. } => cx.sometimes(conditions::OLD_EPOCH_IGNORED, true),
            Message::Ack { epoch, matched, committed } if epoch == current => {
                self.on_ack(from, matched, committed, cx);
            }
            Message::Mismatched { epoch, previous, until } if epoch == current => {
                self.on_mismatched(from, previous, until);
            }
            Message::Relay(operation) if self.is_head() => self.relay(operation, cx),
            Message::VersionQuery { epoch, read } if epoch == current => {
                self.on_version_query(from, read, cx);
            }
            Message::Version { epoch, read, committed } if epoch == current => {
                self.on_version(read, committed, cx);
            }
            _ => {}
        }
    }

    pub(super) fn on_timer<S: Embeds<Chain<M>>>(&mut self, timer: Timer, cx: &mut Context<'_, S>) {
        if timer == Timer::Heartbeat {
            self.on_heartbeat(self.setup.settings.heartbeat_interval, cx);
        }
        self.persist_and_respond(cx);
    }

    fn on_heartbeat<S: Embeds<Chain<M>>>(&mut self, next: Duration, cx: &mut Context<'_, S>) {
        cx.set_timer(S::timer(Timer::Heartbeat), next);
        self.report(cx);
        self.forward(|_, _| true, cx);
    }

    pub(super) fn on_synced<S: Embeds<Chain<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.store.files.on_synced(sync, result, cx);
        self.persist_and_respond(cx);
    }

    /// Runs after every input: sends the messages whose data is durable, and writes changes to disk.
    fn persist_and_respond<S: Embeds<Chain<M>>>(&mut self, cx: &mut Context<'_, S>) {
        self.commit_at_tail(cx);
        self.propose_due_command(cx.elapsed());
        self.forward(Stream::is_due, cx);
        self.acknowledge(cx);
        if self.store.files.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
    }

    /// Takes the place that a configuration gives this replica, unless it knows this configuration or a later one.
    fn configure<S: Embeds<Chain<M>>>(&mut self, configuration: Configuration, cx: &mut Context<'_, S>) {
        if configuration.epoch > self.epoch() {
            self.store.files.set_epoch(configuration.epoch);
        } else if configuration.epoch < self.epoch() || self.place.configuration.is_some() {
            return;
        }
        let (chain, next) = (configuration.chain(&self.members), self.store.log().last_index().next());
        let spares = self.members.replicas.iter().filter(|id| !chain.contains(id));
        let streams = match chain.iter().position(|&id| id == self.members.me).map(|own| chain.get(own + 1)) {
            Some(Some(&successor)) => vec![Stream::new(successor, next)],
            Some(None) => spares.map(|&spare| Stream::new(spare, next)).collect(),
            None => Vec::new(),
        };
        let (configuration, since) = (Some(configuration), cx.elapsed());
        self.place = Place {
            configuration,
            chain,
            since,
            streams,
            contacts: Contacts::new(since),
            ..Place::default()
        };
        if self.is_head() {
            self.place.own_entry = self.append(Command::Noop);
        }
        cx.point("configured");
        self.report(cx);
    }

    fn report<S: Embeds<Chain<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let (now, durable, settings) = (cx.elapsed(), self.store.files.durable(), self.setup.settings);
        let (mut stalled, mut candidate) = (None, None);
        if self.is_tail() {
            // Updates wait for a new tail, so a spare copies most of the log before it joins.
            let batch = u64::from(settings.max_entries_per_message);
            let near = |spare: &&Stream| spare.matched > Index::ZERO && spare.matched.plus(batch) >= durable;
            candidate = self.place.streams.iter().find(near).map(|spare| spare.id);
        } else if let Some(successor) = self.place.streams.first()
            && self.place.successor_progress.stalled_for(successor.matched, durable, now) > settings.lease
        {
            cx.sometimes(conditions::SUCCESSOR_STALLED, true);
            stalled = Some(successor.id);
        }
        if self.disk_progress.stalled_for(durable, self.store.log().last_index(), now) > settings.lease {
            stalled = Some(self.members.me);
        }
        let report = Report {
            epoch: self.epoch(),
            sent: self.lease_clock(cx),
            caught_up: self.caught_up(),
            stalled,
            candidate,
        };
        cx.send(self.members.arbiter, S::message(Message::Report(report)));
    }

    pub(super) fn epoch(&self) -> Epoch {
        self.store.files.epoch()
    }

    /// Whether the first entry of the epoch is on this disk. Then so is everything that earlier chains have committed.
    pub(super) fn caught_up(&self) -> bool {
        self.store.log().term_at(self.store.files.durable()) == Some(self.epoch())
    }

    pub(super) fn is_member(&self) -> bool {
        self.place.chain.contains(&self.members.me)
    }

    pub(super) fn is_head(&self) -> bool {
        self.place.chain.first() == Some(&self.members.me)
    }

    pub(super) fn is_tail(&self) -> bool {
        self.place.chain.last() == Some(&self.members.me)
    }

    pub(super) fn role(&self) -> Role {
        match self.place.chain[..] {
            [head, ..] if head == self.members.me => Role::LEADER,
            [.., tail] if tail == self.members.me => TAIL,
            _ if self.is_member() => Role::FOLLOWER,
            _ => SPARE,
        }
    }

    pub(super) fn awaits(&self) -> Option<Awaited> {
        let what = match (self.is_member(), self.caught_up()) {
            (true, true) => return None,
            (true, false) => format!("waits for the first entry of epoch {}", self.epoch()),
            (false, _) => "waits for a place in the chain".to_owned(),
        };
        Some(Awaited { what, since: self.place.since })
    }
}
