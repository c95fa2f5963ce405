//! A node: the store, a relay for clients that reach a follower, and in each region's leader a controller.

use stormglass_core::prelude::*;

use super::controller::Controller;
use super::{CrossRegion, Settings, Timer};
use crate::{Mode, RegionState, Status, Store, StoreMessage};

/// A node of the system.
#[derive(Clone, Debug)]
pub struct RegionNode {
    settings: Settings,
    pub(super) store: Store,
    controller: Option<Controller>,
}

impl RegionNode {
    /// The role of the leader in a region that is not primary.
    pub(super) const STANDBY: Role = Role("standby-leader");

    pub(super) const fn new(settings: Settings, mut store: Store) -> RegionNode {
        store.resigns_while_active = true;
        RegionNode { settings, store, controller: None }
    }

    /// The followers of a standby region watch the primary too, so that a change of their leader does not delay a failover.
    fn watch(&mut self, now: Time) {
        let Some(state) =
            self.store.state().filter(|state| !state.is_appointed() && !self.settings.store.force_failover)
        else {
            self.controller = None;
            return;
        };
        let status = Status {
            region: state.region,
            appointment: state.appointment,
            serving: false,
            position: state.position(),
            lag: Duration::ZERO,
        };
        let controller = self.controller.get_or_insert_default();
        controller.hear(status, now);
        controller.decide(status, &self.settings, &self.store.regions, now);
    }

    /// The time of a new primary counts from the commit of its epoch, and not from the next report.
    fn follow_epoch(&mut self, now: Time) {
        if let (Some(controller), Some(state)) = (&mut self.controller, self.store.state()) {
            controller.enter(state.appointment.epoch, now);
        }
    }

    fn report_and_decide(&mut self, next: Duration, cx: &mut Context<'_, CrossRegion>) {
        cx.set_timer(Timer::Report, next);
        let (Some(status), Some(me)) = (self.store.status(), self.store.leader()) else {
            return self.watch(cx.elapsed());
        };
        let (regions, now) = (&self.store.regions, cx.elapsed());
        let controller = self.controller.get_or_insert_default();
        let announced = controller.announce(status);
        for region in regions.others(status.region) {
            regions.nodes(region).iter().for_each(|&node| cx.send(node, StoreMessage::Status(announced)));
        }
        controller.hear(status, now);
        if let Some(appointment) = controller.decide(status, &self.settings, regions, now) {
            self.store.on_message(me.into(), StoreMessage::Appoint(appointment), cx);
        }
    }
}

impl Node<CrossRegion> for RegionNode {
    fn on_start(&mut self, cx: &mut Context<'_, CrossRegion>) {
        self.store.on_start(cx);
        if self.settings.store.mode != Mode::ActiveActive && self.store.regions.count() > 1 {
            self.report_and_decide(cx.first_period(self.settings.report_interval()), cx);
        }
    }

    fn on_message(&mut self, from: Address, message: StoreMessage, cx: &mut Context<'_, CrossRegion>) {
        match (&message, self.store.leader()) {
            (StoreMessage::Request(_), Some(leader))
                if from.client().is_some() && self.store.role() != Role::LEADER =>
            {
                cx.send(leader, message);
            }
            (&StoreMessage::Reply { client, .. }, _) => cx.send(client, message),
            (&StoreMessage::Status(status), _) => {
                if let Some(controller) = &mut self.controller {
                    controller.hear(status, cx.elapsed());
                    if self.store.status().is_some() {
                        self.store.on_message(from, StoreMessage::Appoint(status.appointment), cx);
                    }
                }
            }
            _ => self.store.on_message(from, message, cx),
        }
        self.follow_epoch(cx.elapsed());
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, CrossRegion>) {
        match timer {
            Timer::Store(timer) => self.store.on_timer(timer, cx),
            Timer::Report => self.report_and_decide(self.settings.report_interval(), cx),
            Timer::Attempt | Timer::Deadline => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, CrossRegion>) {
        self.store.on_synced(sync, &result, cx);
        self.follow_epoch(cx.elapsed());
    }

    fn awaits(&self) -> Option<Awaited> {
        self.store.awaits()
    }

    fn role(&self) -> Role {
        let is_standby =
            self.store.raft().leads().is_some() && !self.store.state().is_some_and(RegionState::is_active);
        if is_standby { RegionNode::STANDBY } else { self.store.role() }
    }
}
