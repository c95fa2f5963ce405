//! A node: it passes each input to the part that it belongs to.

use stormglass_core::change::{Order, Progress};
use stormglass_core::prelude::*;
use stormglass_cross_region::{Region, Store, StoreMessage};
use stormglass_kit::Protocol;

use crate::backups::Backups;
use crate::control::Controller;
use crate::layout::Layout;
use crate::message::{Message, Timer};
use crate::orders::Command;
use crate::recovery::{Edit, Power, Seed, Tenure};
use crate::serving::{Frontend, Server, Serving};
use crate::system::{Cx, Deployment};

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
pub(crate) struct DeploymentNode {
    layout: Layout,
    id: NodeId,
    pub(crate) serving: Serving,
    pub(crate) store: Option<Store>,
    pub(crate) controller: Option<Controller>,
    pub(crate) backups: Backups,
    power: Power,
    seed: Option<Box<Seed>>,
    pub(crate) edit: Option<Box<Edit>>,
    tenure: Option<Tenure>,
}

impl DeploymentNode {
    pub(crate) fn new(layout: Layout, id: NodeId) -> DeploymentNode {
        let (serving, backups) = Default::default();
        DeploymentNode {
            layout,
            id,
            serving,
            store: None,
            controller: None,
            backups,
            power: Power::Off,
            seed: None,
            edit: None,
            tenure: None,
        }
    }

    pub(crate) fn is_on(&self) -> bool {
        self.power == Power::On
    }

    pub(crate) const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// The settings of its version.
    pub(crate) fn settings(&self) -> &crate::settings::Settings {
        self.layout.settings()
    }

    pub(crate) fn region(&self) -> Region {
        self.layout.region_of(self.id)
    }

    /// Whether its replica is loading its first data from a backup.
    pub(crate) const fn is_seeding(&self) -> bool {
        self.seed.is_some()
    }

    fn start_parts(&mut self, cx: &mut Cx<'_>) {
        let (layout, id, regions) = (&self.layout, self.id, self.layout.store_regions());
        self.serving = Serving { frontend: Frontend::new(layout, id), server: Server::new(layout, id) };
        self.serving.frontend.iter_mut().for_each(|frontend| frontend.balancer.start(cx));
        self.serving.server.iter_mut().for_each(|server| server.reporter.start(cx));
        if regions.of(id).is_some() {
            self.store.insert(Store::new(layout.system.store_setup(), id, &regions).trimming()).on_start(cx);
            self.seed = Seed::start(id, layout, cx).map(Box::new);
        }
        self.controller = Controller::start(layout, id, cx);
        self.backups.start(id, layout, cx);
    }

    /// Runs after each input of the store.
    fn follow_store(&mut self, cx: &mut Cx<'_>) {
        if let Some(store) = &mut self.store {
            self.seed.take_if(|seed| seed.advance(store, &self.layout, cx));
            let serves = store.is_serving() && self.seed.is_none();
            self.tenure = serves.then(|| Tenure::continued(self.tenure, self.backups.writer(), cx.elapsed()));
            self.edit.take_if(|edit| !edit.is_current(store));
            self.backups.follow(store, self.id, &self.layout, cx);
        }
    }

    fn send_alive(&self, next: Duration, cx: &mut Cx<'_>) {
        for &controller in &self.layout.controllers {
            cx.send(controller, if self.power == Power::Off { Message::Off } else { Message::Alive });
        }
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
            // Its server repeats a request for a key that is being restored.
            (&StoreMessage::Request(request), .., Some(store))
                if self.seed.as_ref().is_some_and(|seed| !seed.admits(request, store, &self.layout))
                    || self.edit.as_ref().is_some_and(|edit| !edit.admits(request, &self.layout)) => {}
            (.., Some(store)) => {
                store.on_message(from.into(), message, cx);
                self.follow_store(cx);
            }
            _ => {}
        }
    }
}

impl Node<Deployment> for DeploymentNode {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.power = Power::at_boot(self.id, &self.layout, cx);
        if self.is_on() {
            self.start_parts(cx);
        }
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
            (Message::Backup(message), ..) => {
                self.seed.iter_mut().for_each(|seed| seed.on_message(&message, layout, cx));
                self.edit.iter_mut().for_each(|edit| edit.on_message(from, &message, layout, cx));
                self.backups.on_message(from, *message, layout, cx);
            }
            (Message::Start, ..) => self.power.start(layout, cx),
            (message, ..) => {
                if let Some(controller) = &mut self.controller {
                    controller.on_message(from, message, layout, cx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        let layout = &self.layout;
        match (timer, &mut self.serving.server, &mut self.controller, &mut self.store) {
            (Timer::Alive, ..) => self.send_alive(layout.settings().alive_interval(), cx),
            (Timer::Balancing(timer), server, ..) => {
                self.serving.frontend.iter_mut().for_each(|frontend| frontend.on_timer(timer, cx));
                server.iter_mut().for_each(|server| server.on_timer(timer, cx));
            }
            (Timer::Resend(worker), Some(server), ..) => server.on_resend(worker, layout, cx),
            (Timer::Round, _, Some(controller), _) => controller.on_round(layout, cx),
            (Timer::Directory(timer), _, Some(controller), _) => controller.directory.on_timer(timer, cx),
            (Timer::Store(timer), .., Some(store)) => {
                store.on_timer(timer, cx);
                self.follow_store(cx);
            }
            (Timer::Backup(timer), .., store) => {
                self.seed.iter_mut().for_each(|seed| seed.on_timer(timer, cx));
                self.edit.iter_mut().for_each(|edit| edit.on_timer(timer, cx));
                self.backups.on_timer(timer, store.as_ref(), cx);
            }
            (Timer::DrillLoaded, ..) => self.backups.on_drill_loaded(self.id, layout, cx),
            (Timer::Load, ..) => self.seed.iter_mut().for_each(|seed| seed.on_load(layout, cx)),
            (Timer::Started, ..) => {
                self.power.on_started(cx);
                self.start_parts(cx);
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        self.store.iter_mut().for_each(|store| store.on_synced(sync, &result, cx));
        self.controller.iter_mut().for_each(|controller| controller.directory.on_synced(sync, &result, cx));
        self.backups.objects.iter_mut().for_each(|objects| objects.on_synced(sync, &result, cx));
        self.follow_store(cx);
    }

    fn on_order(&mut self, order: Order<'_>, cx: &mut Cx<'_>) -> Progress {
        let layout = &self.layout;
        match (Command::parse(order, layout), &mut self.controller, &mut self.store) {
            (Err(why), ..) => Progress::Failed(why),
            (Ok(Command::Drain(drains)), ..) => {
                self.serving.drain(drains, self.id, cx);
                Progress::Done
            }
            (Ok(Command::Control(command)), Some(controller), _) => {
                controller.on_command(command, layout, cx)
            }
            (Ok(Command::Control(_)), ..) => {
                Progress::Failed("this command needs `on = \"controller\"`".to_owned())
            }
            (Ok(Command::Edit(kind, keys)), _, Some(store)) if store.is_serving() => {
                let (writer, archive) =
                    (self.backups.writer(), layout.stacks[layout.region_of(self.id)].archive);
                let edit = self.edit.get_or_insert_with(|| {
                    Box::new(Edit::start(order.id(), (kind, keys), store, writer, cx))
                });
                if edit.order != order.id() {
                    return Progress::Waiting("the end of an earlier command");
                }
                let progress = edit.advance(store, writer, (archive, self.tenure), layout, cx);
                self.edit.take_if(|_| !matches!(progress, Progress::Waiting(_)));
                progress
            }
            (Ok(Command::Edit(..)), ..) => {
                self.edit.take_if(|edit| edit.order == order.id());
                Progress::Failed("this command needs `on = \"leader\"`".to_owned())
            }
        }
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
            metrics.extend(status.into_iter().flat_map(|status| self.backups.metrics(status, &self.layout)));
        }
        metrics
    }
}
