//! The master removes failed members from the chain, and adds spares at its end. It stores no client data.
//!
//! A lease is its promise not to remove a member for some time. It never reorders members, so the log of each member stays a prefix of
//! its predecessor's. Only a new tail can lack committed entries, so the master never leaves it alone before it has caught up.

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{DISK_RETRY, DirectorySync, DurableRegister, Embeds, RecoveryError, StateMachine};

use super::message::MessageOf;
use super::part::ChainSetup;
use super::requests::redirect;
use super::{Chain, ChainBug, Configuration, Event, Message, Report, conditions};
use crate::common::{Epoch, Members, Timer};

const FILE: &str = "chain";

/// The state of the master.
#[derive(Clone, Debug)]
pub(super) struct Master {
    setup: ChainSetup,
    members: Members,
    directory: DirectorySync,
    /// The configuration, and whether there is a `joining` tail.
    stored: DurableRegister<4>,
    pub(super) configuration: Configuration,
    chain: Vec<NodeId>,
    /// The tail, until it has caught up.
    joining: Option<NodeId>,
    /// When the lease of each member began, at the latest. Empty until the configuration is announced.
    leases: SortedMap<NodeId, Time>,
    /// A member that blocks the chain. Its lease is not renewed.
    stalled: Option<NodeId>,
}

impl Master {
    pub(super) const ROLE: Role = Role("master");

    /// Reads the configuration from disk. The first chain has all replicas, because all are empty.
    pub(super) fn recover<M: StateMachine, S: Embeds<Chain<M>>>(
        setup: ChainSetup,
        members: Members,
        cx: &mut Context<'_, S>,
    ) -> Result<Master, RecoveryError> {
        let stored = DurableRegister::open(&[S::FOLDER, FILE].concat(), cx)?;
        cx.point("recovered");
        let [epoch, length, ranks, joining] = stored.get();
        let configuration = Configuration { epoch: Epoch(epoch), length: length as u8, ranks };
        let chain = configuration.chain(&members);
        let joining = chain.last().copied().filter(|_| joining == 1);
        cx.sometimes(conditions::MASTER_RESTARTED, joining.is_some());
        let (directory, leases) = (DirectorySync::start(cx), SortedMap::new());
        let mut master = Master {
            setup,
            members,
            directory,
            stored,
            configuration,
            chain,
            joining,
            leases,
            stalled: None,
        };
        if epoch == 0 {
            master.chain.clone_from(&master.members.replicas);
            master.start_epoch();
        }
        master.on_heartbeat(cx.first_period(master.setup.settings.heartbeat_interval), cx);
        master.persist_and_announce(cx);
        Ok(master)
    }

    pub(super) fn on_message<M: StateMachine, S: Embeds<Chain<M>>>(
        &mut self,
        from: Address,
        message: MessageOf<M>,
        cx: &mut Context<'_, S>,
    ) {
        match (from, message) {
            (Address::Client(client), Message::Request { sequence, .. }) => {
                redirect(client, sequence, &self.chain, cx);
            }
            (Address::Node(id), Message::Report(report)) if !self.leases.is_empty() => {
                let configuration = self.configuration;
                let lease_from = self.on_report(id, report, cx.elapsed());
                cx.send(id, S::message(Message::Configured { configuration, lease_from }));
            }
            _ => {}
        }
        self.persist_and_announce(cx);
    }

    pub(super) fn on_timer<M: StateMachine, S: Embeds<Chain<M>>>(
        &mut self,
        timer: Timer,
        cx: &mut Context<'_, S>,
    ) {
        if timer == Timer::Heartbeat {
            self.on_heartbeat(self.setup.settings.heartbeat_interval, cx);
        }
        self.persist_and_announce(cx);
    }

    fn on_heartbeat<M: StateMachine, S: Embeds<Chain<M>>>(
        &mut self,
        next: Duration,
        cx: &mut Context<'_, S>,
    ) {
        cx.set_timer(S::timer(Timer::Heartbeat), next);
        self.remove_expired(cx);
    }

    pub(super) fn on_synced<M: StateMachine, S: Embeds<Chain<M>>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.directory.on_synced(sync, result, cx);
        self.stored.on_synced(sync, result);
        self.persist_and_announce(cx);
    }

    /// Runs after every input: writes changes to disk, and announces a configuration when it is durable.
    fn persist_and_announce<M: StateMachine, S: Embeds<Chain<M>>>(&mut self, cx: &mut Context<'_, S>) {
        if self.stored.flush(cx).is_err() {
            cx.set_timer(S::timer(Timer::Disk), DISK_RETRY);
        }
        let durable = self.directory.durable() && self.stored.durable();
        if !self.leases.is_empty() || !(durable || self.setup.has(ChainBug::AnnounceBeforeDurable)) {
            return;
        }
        // Any member may have a lease from an earlier epoch, or from before a restart of the master.
        let began = if self.setup.has(ChainBug::LeasesForgotten) { Time::ZERO } else { cx.elapsed() };
        self.leases = self.chain.iter().map(|&id| (id, began)).collect();
        let configuration = self.configuration;
        cx.emit(S::event(Event::Announced { epoch: configuration.epoch, chain: self.chain.clone() }));
        for &id in &self.members.replicas {
            cx.send(id, S::message(Message::Configured { configuration, lease_from: None }));
        }
        cx.point("announced");
    }

    /// Handles a report. Returns the start of the sender's new lease, if it gets one.
    fn on_report(&mut self, from: NodeId, report: Report, now: Time) -> Option<Time> {
        if report.epoch != self.configuration.epoch || self.stalled == Some(from) {
            return None;
        }
        *self.leases.get_mut(&from)? = now;
        self.stalled = self.stalled.or(report.stalled);
        if self.joining == Some(from) && report.caught_up {
            self.joining = None;
            self.store();
        }
        if let (Some(spare), None, None) = (report.candidate, self.joining, self.stalled) {
            self.chain.push(spare);
            self.joining = Some(spare);
            self.start_epoch();
        }
        Some(report.sent)
    }

    /// Removes the members whose leases have ended, if a member with the whole log has reported recently. If none has, the master
    /// itself may be cut off.
    fn remove_expired<S: System>(&mut self, cx: &mut Context<'_, S>) {
        let (now, lease) = (cx.elapsed(), self.setup.settings.lease);
        let silence = |id: NodeId| self.leases.get(&id).map_or(Duration::ZERO, |&began| now.since(began));
        let hasty = self.stalled.filter(|_| self.setup.has(ChainBug::RemovedDuringLease));
        let stays = |&id: &NodeId| silence(id) <= lease && Some(id) != hasty;
        if self.chain.iter().all(stays) {
            return;
        }
        self.stalled = self.stalled.filter(stays);
        let complete = |id| self.joining != Some(id) || self.setup.has(ChainBug::NewTailLeftAlone);
        if self.chain.iter().any(|id| stays(id) && complete(*id) && silence(*id) <= lease / 2) {
            self.chain.retain(stays);
            cx.sometimes(conditions::NEW_TAIL_REMOVED, self.joining.is_some_and(|id| !stays(&id)));
            self.joining = self.joining.filter(stays);
            self.start_epoch();
        } else {
            cx.sometimes(conditions::REMOVAL_POSTPONED, true);
        }
    }

    fn start_epoch(&mut self) {
        self.configuration = Configuration::new(self.configuration.epoch.next(), &self.chain, &self.members);
        self.leases.clear();
        self.stalled = None;
        self.store();
    }

    fn store(&mut self) {
        let Configuration { epoch, length, ranks } = self.configuration;
        self.stored.set([epoch.0, length.into(), ranks, self.joining.is_some().into()]);
    }

    /// The epoch that would survive a power failure now, for monitors.
    pub(super) fn epoch_on_disk(disk: &Disk, folder: &str) -> u64 {
        DurableRegister::<4>::on_disk(disk, &[folder, FILE].concat())[0]
    }
}
