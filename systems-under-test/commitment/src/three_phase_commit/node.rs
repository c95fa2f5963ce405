//! A node: a site, and a coordinator for the clients that ask it.

use stormglass_core::prelude::*;
use stormglass_kit::Boot;

use super::coordinator::Coordinator;
use super::event::Event;
use super::message::Message;
use super::site::Site;
use super::{Cx, ThreePhaseCommit};
use crate::bank::Timer;

/// A node of the bank.
#[derive(Clone, Debug)]
pub struct BankNode {
    bank: ThreePhaseCommit,
    id: NodeId,
    cluster: Cluster,
    coordinator: Coordinator,
    site: Boot<Box<Site>>,
    ticking: bool,
}

impl BankNode {
    pub(super) fn new(bank: ThreePhaseCommit, id: NodeId, cluster: &Cluster) -> BankNode {
        let (cluster, coordinator) = (cluster.clone(), Coordinator::new(bank, id, cluster));
        BankNode { bank, id, cluster, coordinator, site: Boot::Unread, ticking: false }
    }

    /// The site's state, for monitors.
    pub(super) fn site(&self) -> Option<&Site> {
        self.site.running().map(Box::as_ref)
    }

    fn recover(&mut self, cx: &mut Cx<'_>) {
        let site = Site::recover(self.bank, self.id, &self.cluster, cx).map(Box::new);
        self.site = Boot::after(site, Timer::Disk, Event::Unreadable, cx);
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
        let Boot::Running(site) = &mut self.site else {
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
            Boot::Running(site) if timer == Timer::Tick => {
                self.ticking = false;
                for (transaction, election) in site.take_over(cx) {
                    self.coordinator.take_over(transaction, election, cx.elapsed());
                }
                site.inquire(cx);
                self.coordinator.on_tick(cx);
            }
            Boot::Running(site) => site.advance(cx),
            Boot::Unread => self.recover(cx),
            Boot::Unreadable => {}
        }
        self.keep_ticking(cx);
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        if let Boot::Running(site) = &mut self.site {
            site.on_synced(sync, &result, cx);
        }
        self.keep_ticking(cx);
    }

    /// A node leads while it coordinates a transaction, so faults can target it at that time.
    fn role(&self) -> Role {
        match &self.site {
            Boot::Unreadable => Role::STOPPED,
            _ if self.coordinator.is_idle() => Role::FOLLOWER,
            _ => Role::LEADER,
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.site()?.awaits()
    }
}
