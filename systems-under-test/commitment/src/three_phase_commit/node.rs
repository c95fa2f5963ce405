//! A node: a site, and a coordinator for the clients that ask it.

use stormglass_core::cluster::Cluster;
use stormglass_core::cost;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::journal::RecoveryError;
use stormglass_core::system::{Awaited, Node, Role};
use stormglass_core::time::Duration;

use super::coordinator::Coordinator;
use super::event::Event;
use super::message::Message;
use super::site::Site;
use super::{Cx, ThreePhaseCommit};
use crate::bank::Timer;

/// How long a node waits after a disk error before it tries again.
pub(super) const DISK_RETRY: Duration = Duration::from_millis(20);

/// A node of the bank.
#[derive(Clone, Debug)]
pub struct BankNode {
    bank: ThreePhaseCommit,
    id: NodeId,
    cluster: Cluster,
    coordinator: Coordinator,
    site: State,
    ticking: bool,
}

#[derive(Clone, Debug)]
enum State {
    /// The disk has not been read yet.
    Unread,
    /// The files are corrupt in a way that no crash explains. The node stops for good.
    Unreadable,
    Running(Box<Site>),
}

impl BankNode {
    pub(super) fn new(bank: ThreePhaseCommit, id: NodeId, cluster: &Cluster) -> BankNode {
        let (cluster, coordinator) = (cluster.clone(), Coordinator::new(bank, id, cluster));
        BankNode { bank, id, cluster, coordinator, site: State::Unread, ticking: false }
    }

    /// The site's state, for monitors.
    pub(super) fn site(&self) -> Option<&Site> {
        match &self.site {
            State::Running(site) => Some(site),
            State::Unread | State::Unreadable => None,
        }
    }

    fn recover(&mut self, cx: &mut Cx<'_>) {
        match Site::recover(self.bank, self.id, &self.cluster, cx) {
            Ok(site) => self.site = State::Running(Box::new(site)),
            Err(RecoveryError::Refused) => cx.set_timer(Timer::Disk, DISK_RETRY),
            Err(RecoveryError::Corrupt) => {
                self.site = State::Unreadable;
                cx.emit(Event::Unreadable);
            }
        }
    }

    /// Sets the timer while there is something to wait for. A running timer is not restarted, because steady traffic
    /// would delay it forever.
    fn keep_ticking(&mut self, cx: &mut Cx<'_>) {
        let waits =
            !self.coordinator.is_idle() || self.site().is_some_and(|site| site.votes().next().is_some());
        if waits && !self.ticking {
            self.ticking = true;
            cx.set_timer(Timer::Tick, self.bank.settings().timeout / 4);
        }
    }
}

impl Node<ThreePhaseCommit> for BankNode {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.recover(cx);
        self.keep_ticking(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        cx.work(cost::MESSAGE);
        let State::Running(site) = &mut self.site else {
            return;
        };
        match message {
            Message::Request(_) | Message::Voted { .. } | Message::State { .. } => {
                self.coordinator.on_message(from, message, cx);
            }
            _ => site.on_message(from, &message, cx),
        }
        self.keep_ticking(cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        match &mut self.site {
            State::Running(site) if timer == Timer::Tick => {
                self.ticking = false;
                for (transaction, election) in site.take_over(cx) {
                    self.coordinator.take_over(transaction, election, cx.elapsed());
                }
                site.inquire(cx);
                self.coordinator.on_tick(cx);
            }
            State::Running(site) => site.advance(cx),
            State::Unread => self.recover(cx),
            State::Unreadable => {}
        }
        self.keep_ticking(cx);
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        if let State::Running(site) = &mut self.site {
            site.on_synced(sync, &result, cx);
        }
        self.keep_ticking(cx);
    }

    /// A node leads while it coordinates a transaction, so faults can target it at that time.
    fn role(&self) -> Role {
        match &self.site {
            State::Unreadable => Role::STOPPED,
            _ if self.coordinator.is_idle() => Role::FOLLOWER,
            _ => Role::LEADER,
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.site()?.awaits()
    }
}
