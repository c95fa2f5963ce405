//! A node: it passes each input to the part that it belongs to.

use stormglass_core::prelude::*;
use stormglass_cross_region::{Store, StoreMessage};
use stormglass_kit::Protocol;

use crate::backups::Backups;
use crate::control::Controller;
use crate::layout::Layout;
use crate::serving::{Frontend, Server, Serving};
use crate::system::Cx;
use crate::{Deployment, Message, Timer};

/// The leader of the directory.
const CONTROLLER: Role = Role("controller");
/// The other controllers.
const OBSERVER: Role = Role("observer");
const BALANCER: Role = Role("balancer");
const SERVER: Role = Role("server");

/// A node with several parts has the first role that fits. Only a store that accepts operations has a leader.
pub(crate) const ROLES: &[Role] =
    &[Role::STOPPED, Role::LEADER, CONTROLLER, OBSERVER, Role::FOLLOWER, BALANCER, SERVER, Role::MEMBER];

/// A machine of the deployment, with the parts that the layout gives it.
#[derive(Clone, Debug)]
pub struct DeploymentNode {
    layout: Layout,
    id: NodeId,
    pub(crate) serving: Serving,
    pub(crate) store: Option<Store>,
    pub(crate) controller: Option<Controller>,
    pub(crate) backups: Backups,
}

impl DeploymentNode {
    pub(crate) fn new(layout: Layout, id: NodeId) -> DeploymentNode {
        let regions = layout.store_regions();
        DeploymentNode {
            id,
            serving: Serving { frontend: Frontend::new(&layout, id), server: Server::new(&layout, id) },
            store: regions.of(id).map(|_| Store::new(layout.system.store_setup(), id, &regions)),
            controller: None,
            backups: Backups::default(),
            layout,
        }
    }

    fn send_alive(&self, next: Duration, cx: &mut Cx<'_>) {
        self.layout.controllers.iter().for_each(|&controller| cx.send(controller, Message::Alive));
        cx.set_timer(Timer::Alive, next);
    }

    fn on_store_message(&mut self, from: NodeId, message: StoreMessage, cx: &mut Cx<'_>) {
        match (&message, &mut self.serving.server, &mut self.controller, &mut self.store) {
            (StoreMessage::Reply { .. }, Some(server), ..) => {
                server.on_store(from, &message, &self.layout, cx);
            }
            (StoreMessage::Status(_), _, Some(controller), _) => {
                controller.on_message(from.into(), Message::Store(message), &self.layout, cx);
            }
            (.., Some(store)) => store.on_message(from.into(), message, cx),
            _ => {}
        }
    }
}

impl Node<Deployment> for DeploymentNode {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.serving.frontend.iter_mut().for_each(|frontend| frontend.balancer.start(cx));
        self.serving.server.iter_mut().for_each(|server| server.reporter.start(cx));
        self.store.iter_mut().for_each(|store| store.on_start(cx));
        self.controller = Controller::start(&self.layout, self.id, cx);
        self.backups.start(self.id, &self.layout, cx);
        self.send_alive(cx.first_period(self.layout.settings().alive_interval()), cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        let layout = &self.layout;
        match (message, from, &mut self.serving.frontend, &mut self.serving.server) {
            (Message::Store(message), Address::Node(node), ..) => self.on_store_message(node, message, cx),
            (Message::Request(request), _, Some(frontend), _) => {
                cx.work(cost::MESSAGE);
                frontend.on_request(from, request, layout, cx);
            }
            (Message::Forward(attempt, request, patience), Address::Node(balancer), _, Some(server)) => {
                cx.work(cost::MESSAGE);
                server.on_forward(balancer, attempt, request, patience, layout, cx);
            }
            (Message::Served(attempt, answer), Address::Node(server), Some(frontend), _) => {
                frontend.on_served(server, attempt, answer, cx);
            }
            (Message::Balancing(message), Address::Node(node), frontend, server) => {
                frontend.iter_mut().for_each(|frontend| frontend.balancer.on_message(node, &message, cx));
                server.iter_mut().for_each(|server| server.reporter.on_message(from, &message, cx));
            }
            (Message::Backup(message), ..) => self.backups.on_message(from, *message, cx),
            (message, ..) => {
                if let Some(controller) = &mut self.controller {
                    controller.on_message(from, message, layout, cx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        let layout = &self.layout;
        if let Some(store) = &self.store {
            self.backups.follow(store, self.id, layout, cx);
        }
        match (timer, &mut self.serving.server, &mut self.controller, &mut self.store) {
            (Timer::Alive, ..) => self.send_alive(layout.settings().alive_interval(), cx),
            (Timer::Balancing(timer), server, ..) => {
                self.serving.frontend.iter_mut().for_each(|frontend| frontend.on_timer(timer, cx));
                server.iter_mut().for_each(|server| server.on_timer(timer, cx));
            }
            (Timer::Resend(worker), Some(server), ..) => server.on_resend(worker, layout, cx),
            (Timer::Round, _, Some(controller), _) => controller.on_round(layout, cx),
            (Timer::Directory(timer), _, Some(controller), _) => controller.directory.on_timer(timer, cx),
            (Timer::Store(timer), .., Some(store)) => store.on_timer(timer, cx),
            (Timer::Backup(timer), .., store) => self.backups.on_timer(timer, store.as_ref(), cx),
            _ => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        self.store.iter_mut().for_each(|store| store.on_synced(sync, &result, cx));
        self.controller.iter_mut().for_each(|controller| controller.directory.on_synced(sync, &result, cx));
        self.backups.objects.iter_mut().for_each(|objects| objects.on_synced(sync, &result, cx));
    }

    fn awaits(&self) -> Option<Awaited> {
        self.store.as_ref().and_then(Store::awaits).or_else(|| self.controller.as_ref()?.directory.awaits())
    }

    fn role(&self) -> Role {
        let directory = self.controller.as_ref().map(|controller| controller.directory.role());
        match (&self.store, directory) {
            (Some(store), _) if store.role() == Role::STOPPED => Role::STOPPED,
            (_, Some(Role::STOPPED)) => Role::STOPPED,
            (Some(store), _) if store.is_serving() => Role::LEADER,
            (_, Some(Role::LEADER)) => CONTROLLER,
            (_, Some(_)) => OBSERVER,
            (Some(_), _) => Role::FOLLOWER,
            _ if self.serving.frontend.is_some() => BALANCER,
            _ if self.serving.server.is_some() => SERVER,
            _ => Role::MEMBER,
        }
    }

    fn metrics(&self) -> Vec<Metric> {
        let mut metrics: Vec<Metric> = self.serving.frontend.iter().flat_map(Frontend::metrics).collect();
        metrics.extend(
            self.serving.server.as_ref().map(|server| Metric::new("served_total", server.served as f64)),
        );
        if let Some(controller) = &self.controller {
            metrics.extend(controller.metrics(&self.layout));
        }
        if let Some(status) = self.store.as_ref().map(Store::status) {
            metrics.push(Metric::new("store_leader", f64::from(status.is_some())));
            metrics.extend(
                status.map(|status| Metric::new("replication_lag_seconds", status.lag.as_secs_f64())),
            );
        }
        metrics
    }
}
