//! The deployment with the types that it was released with. They cannot gain fields or variants, so they wrap those of the other modules.

mod parts;
mod types;

use serde::{Deserialize, Serialize};
use stormglass_core::change::{Order, Progress};
use stormglass_core::milestone::Milestone;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::real::Real;
use stormglass_core::system::{Checksum, HostEvent};

use crate::system::{Cx, Deployment as Open};
use parts::ClosedMonitor;
pub use types::{Event, Message, Settings, Timer};

/// A deployment without disaster recovery and commands of operators. The one in [`systems`](crate::systems) has both.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub struct Deployment {
    settings: Settings,
    open: Open,
}

/// A machine of the deployment.
#[derive(Clone, Debug)]
pub struct DeploymentNode(crate::node::DeploymentNode);

/// A client of the deployment.
#[derive(Clone, Debug)]
pub struct DeploymentClient(crate::serving::DeploymentClient);

impl Deployment {
    /// Creates the system with these settings, and without a planted bug.
    ///
    /// # Errors
    /// If it cannot run with these settings.
    pub fn new(settings: Settings) -> Result<Deployment, SettingsError> {
        let open = Open::new(crate::settings::Settings { has_closed_events: true, ..settings.open() })?;
        Ok(Deployment { settings, open })
    }

    /// The settings.
    #[must_use]
    pub const fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The planted bug, if it is one of the system itself.
    #[must_use]
    pub fn bug(&self) -> Option<&'static Bug> {
        self.open.bug()
    }
}

impl TryFrom<Settings> for Deployment {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Deployment, SettingsError> {
        Deployment::new(settings)
    }
}

impl From<Deployment> for Settings {
    fn from(system: Deployment) -> Settings {
        system.settings
    }
}

#[deny(clippy::missing_trait_methods)]
impl System for Deployment {
    const NAME: &'static str = Open::NAME;
    type Node = DeploymentNode;
    type Client = DeploymentClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> DeploymentNode {
        DeploymentNode(self.open.node(id, cluster))
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> DeploymentClient {
        DeploymentClient(self.open.client(id, cluster))
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        self.open.check_cluster(cluster)
    }

    fn node_groups(&self, cluster: &Cluster) -> Vec<(&'static str, Vec<NodeId>)> {
        self.open.node_groups(cluster)
    }

    /// The other commands cause events that [`Event`] does not have.
    fn check_order(&self, order: Order<'_>, cluster: &Cluster) -> Result<(), String> {
        match order.words() {
            ["drain" | "undrain", ..] => self.open.check_order(order, cluster),
            _ => Err(
                "this type has only the commands `drain` and `undrain`; the system of `systems()` has all"
                    .to_owned(),
            ),
        }
    }

    fn defers_order(&self, order: Order<'_>) -> bool {
        self.open.defers_order(order)
    }

    fn allows(&self, real: Real) -> bool {
        self.open.allows(real)
    }

    fn survives(&self, nodes: usize) -> usize {
        self.open.survives(nodes)
    }

    fn survives_loss_of(&self, node: NodeId, cluster: &Cluster) -> bool {
        self.open.survives_loss_of(node, cluster)
    }

    fn checksum(&self) -> Option<Checksum> {
        self.open.checksum()
    }

    fn milestone(event: &Event, cluster: &Cluster) -> Option<Milestone> {
        Open::milestone(&event.clone().open(), cluster)
    }

    fn metric_help(name: &str) -> Option<&'static str> {
        Open::metric_help(name)
    }

    fn configured_roles(&self) -> Vec<Role> {
        self.open.configured_roles()
    }

    fn ports(_message: &Message) -> Option<[u16; 2]> {
        None
    }

    fn refusal(_message: &Message) -> Option<Message> {
        None
    }

    fn has_payload(_message: &Message) -> bool {
        true
    }

    fn check_version(&self, version: &Deployment) -> Result<(), String> {
        self.open.check_version(&version.open)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.open.drawn_settings()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.open.mixed_settings()
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Deployment>>> {
        self.open.monitors().into_iter().map(|monitor| Box::new(ClosedMonitor(monitor)) as _).collect()
    }

    fn frequent_kind(event: &Event) -> Option<u8> {
        Open::frequent_kind(&event.clone().open())
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        self.open.recovers_within(nodes, stopped)
    }

    fn conditions(&self) -> Vec<&'static str> {
        self.open.conditions()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.open.buggify_points()
    }

    fn roles() -> &'static [Role] {
        Open::roles()
    }

    fn bugs() -> &'static [Bug] {
        Open::bugs()
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.open.plant(bug)
    }
}

fn step(cx: &mut Context<'_, Deployment>, step: impl FnOnce(&mut Cx<'_>)) {
    cx.adapted::<Open, _>(Message::closed, Timer::closed, Event::closed, step);
}

#[deny(clippy::missing_trait_methods)]
impl Node<Deployment> for DeploymentNode {
    fn on_start(&mut self, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_start(cx));
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_message(from, message.open(), cx));
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_timer(timer.open(), cx));
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_synced(sync, result, cx));
    }

    fn on_order(&mut self, order: Order<'_>, cx: &mut Context<'_, Deployment>) -> Progress {
        let mut progress = Progress::Done;
        step(cx, |cx| progress = self.0.on_order(order, cx));
        progress
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_host_event(event, cx));
    }

    fn take_disturbed_calls(&mut self) -> u64 {
        self.0.take_disturbed_calls()
    }

    fn digest(&self) -> u64 {
        self.0.digest()
    }

    fn awaits(&self) -> Option<Awaited> {
        self.0.awaits()
    }

    fn role(&self) -> Role {
        self.0.role()
    }

    fn metrics(&self) -> Vec<Metric> {
        self.0.metrics()
    }
}

#[deny(clippy::missing_trait_methods)]
impl Client<Deployment> for DeploymentClient {
    fn on_start(&mut self, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_start(cx));
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_host_event(event, cx));
    }

    fn digest(&self) -> u64 {
        self.0.digest()
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_invoke(op, cx));
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_message(from, message.open(), cx));
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Deployment>) {
        step(cx, |cx| self.0.on_timer(timer.open(), cx));
    }
}
