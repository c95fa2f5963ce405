//! Two versions of a system with different types, in one cluster.

mod monitors;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Debug};
use stormglass_core::bug::Bug;
use stormglass_core::change::{Order, Progress};
use stormglass_core::milestone::Milestone;
use stormglass_core::prelude::*;
use stormglass_core::real::Real;
use stormglass_core::system::{Checksum, HostEvent};

/// The system `upgrade`: each node runs either `Old` or `New`, and keeps its disk when a `[[change]]` restarts it in the other one.
///
/// Messages travel as JSON, and the receiver decodes them with its own types. It panics if it cannot, so the run fails. The monitors of the
/// first version run until a node has the other one, because they cannot read that node: judge the history too. Roles, groups, commands, planted bugs and promises
/// are those of `New`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub struct Upgrade<Old, New> {
    /// Whether nodes run `New`.
    #[serde(default)]
    upgraded: bool,
    /// Whether clients run `New`.
    #[serde(default)]
    upgraded_clients: bool,
    #[serde(default)]
    old: Old,
    #[serde(default)]
    new: New,
}

/// A node, client, timer or event of one of the versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Versioned<O, N> {
    /// Of the old version.
    Old(O),
    /// Of the new version.
    New(N),
}

/// A message of either version.
#[derive(Clone, Serialize, Deserialize)]
pub struct Json(String);

impl Json {
    fn encode(message: impl Serialize + Debug) -> Json {
        Json(
            serde_json::to_string(&message)
                .unwrap_or_else(|error| panic!("{message:?} cannot be written as JSON: {error}")),
        )
    }

    fn decode<M: DeserializeOwned>(&self, from: Address) -> M {
        serde_json::from_str(&self.0).unwrap_or_else(|error| {
            panic!(
                "{} cannot be read from the message {self:?} of {from}: {error}",
                std::any::type_name::<M>()
            )
        })
    }
}

impl Debug for Json {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Evaluates the same code for either version. With a context, the code gets that of its version.
macro_rules! either {
    ($value:expr, |$inner:ident| $code:expr) => {
        match $value {
            Versioned::Old($inner) => $code,
            Versioned::New($inner) => $code,
        }
    };
    ($value:expr, |$inner:pat_param, $cx:ident| $code:expr) => {
        match $value {
            Versioned::Old($inner) => {
                $cx.adapted::<Old, _>(Json::encode, Versioned::Old, Versioned::Old, |$cx| $code)
            }
            Versioned::New($inner) => {
                $cx.adapted::<New, _>(Json::encode, Versioned::New, Versioned::New, |$cx| $code)
            }
        }
    };
}

impl<O, N> Versioned<O, N> {
    fn with_timer<A, B>(&mut self, timer: Versioned<A, B>) -> Versioned<(&mut O, A), (&mut N, B)> {
        match (self, timer) {
            (Versioned::Old(own), Versioned::Old(timer)) => Versioned::Old((own, timer)),
            (Versioned::New(own), Versioned::New(timer)) => Versioned::New((own, timer)),
            _ => unreachable!("a restart clears the timers of the other version"),
        }
    }
}

#[deny(clippy::missing_trait_methods)]
impl<Old: System, New: System<Op = Old::Op, Ret = Old::Ret>> System for Upgrade<Old, New> {
    const NAME: &'static str = "upgrade";
    const COPIES: bool = Old::COPIES && New::COPIES;
    type Node = Versioned<Old::Node, New::Node>;
    type Client = Versioned<Old::Client, New::Client>;
    type Message = Json;
    type Timer = Versioned<Old::Timer, New::Timer>;
    type Event = Versioned<Old::Event, New::Event>;
    type Op = Old::Op;
    type Ret = Old::Ret;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Self::Node {
        match self.upgraded {
            true => Versioned::New(self.new.node(id, cluster)),
            false => Versioned::Old(self.old.node(id, cluster)),
        }
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> Self::Client {
        match self.upgraded_clients {
            true => Versioned::New(self.new.client(id, cluster)),
            false => Versioned::Old(self.old.client(id, cluster)),
        }
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        self.old.check_cluster(cluster).and(self.new.check_cluster(cluster))
    }

    fn node_groups(&self, cluster: &Cluster) -> Vec<(&'static str, Vec<NodeId>)> {
        self.new.node_groups(cluster)
    }

    fn check_order(&self, order: Order<'_>, cluster: &Cluster) -> Result<(), String> {
        self.new.check_order(order, cluster)
    }

    fn check_version(&self, version: &Self) -> Result<(), String> {
        if self.upgraded_clients != version.upgraded_clients {
            return Err(
                "`upgraded-clients` cannot change during a run, because only nodes restart".to_owned()
            );
        }
        self.old.check_version(&version.old).and(self.new.check_version(&version.new))
    }

    fn defers_order(&self, order: Order<'_>) -> bool {
        self.new.defers_order(order)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors::of_both(self.old.monitors(), self.new.monitors())
    }

    /// Two versions must agree on some settings, so a seed draws none.
    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    fn conditions(&self) -> Vec<&'static str> {
        let mut conditions = self.old.conditions();
        let added: Vec<_> = self.new.conditions().into_iter().filter(|it| !conditions.contains(it)).collect();
        conditions.extend(added);
        conditions
    }

    fn checksum(&self) -> Option<Checksum> {
        self.old.checksum().and(self.new.checksum())
    }

    /// Every event can show a monitor that a node has changed its version.
    fn frequent_kind(_event: &Self::Event) -> Option<u8> {
        None
    }

    fn has_payload(_message: &Json) -> bool {
        true
    }

    fn bugs() -> &'static [Bug] {
        New::bugs()
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.new.plant(bug)
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        let mut points = [self.old.buggify_points(), self.new.buggify_points()].concat();
        points.sort_unstable();
        points.dedup();
        points
    }

    fn allows(&self, real: Real) -> bool {
        self.old.allows(real) || self.new.allows(real)
    }

    fn survives(&self, nodes: usize) -> usize {
        self.old.survives(nodes).min(self.new.survives(nodes))
    }

    fn survives_loss_of(&self, node: NodeId, cluster: &Cluster) -> bool {
        self.old.survives_loss_of(node, cluster) && self.new.survives_loss_of(node, cluster)
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        self.new.recovers_within(nodes, stopped)
    }

    fn roles() -> &'static [Role] {
        New::roles()
    }

    fn configured_roles(&self) -> Vec<Role> {
        self.new.configured_roles()
    }

    fn metric_help(name: &str) -> Option<&'static str> {
        New::metric_help(name)
    }

    fn milestone(event: &Self::Event, cluster: &Cluster) -> Option<Milestone> {
        match event {
            Versioned::Old(event) => Old::milestone(event, cluster),
            Versioned::New(event) => New::milestone(event, cluster),
        }
    }
}

type Cx<'a, Old, New> = Context<'a, Upgrade<Old, New>>;

#[deny(clippy::missing_trait_methods)]
impl<Old: System, New: System<Op = Old::Op, Ret = Old::Ret>> Node<Upgrade<Old, New>>
    for Versioned<Old::Node, New::Node>
{
    fn on_start(&mut self, cx: &mut Cx<'_, Old, New>) {
        either!(self, |node, cx| node.on_start(cx));
    }

    fn on_message(&mut self, from: Address, message: Json, cx: &mut Cx<'_, Old, New>) {
        either!(self, |node, cx| node.on_message(from, message.decode(from), cx));
    }

    fn on_timer(&mut self, timer: Versioned<Old::Timer, New::Timer>, cx: &mut Cx<'_, Old, New>) {
        either!(self.with_timer(timer), |(node, timer), cx| node.on_timer(timer, cx));
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_, Old, New>) {
        either!(self, |node, cx| node.on_synced(sync, result, cx));
    }

    fn on_order(&mut self, order: Order<'_>, cx: &mut Cx<'_, Old, New>) -> Progress {
        either!(self, |node, cx| node.on_order(order, cx))
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Cx<'_, Old, New>) {
        either!(self, |node, cx| node.on_host_event(event, cx));
    }

    fn awaits(&self) -> Option<Awaited> {
        either!(self, |node| node.awaits())
    }

    fn role(&self) -> Role {
        either!(self, |node| node.role())
    }

    fn metrics(&self) -> Vec<Metric> {
        either!(self, |node| node.metrics())
    }
}

#[deny(clippy::missing_trait_methods)]
impl<Old: System, New: System<Op = Old::Op, Ret = Old::Ret>> Client<Upgrade<Old, New>>
    for Versioned<Old::Client, New::Client>
{
    fn on_start(&mut self, cx: &mut Cx<'_, Old, New>) {
        either!(self, |client, cx| client.on_start(cx));
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Cx<'_, Old, New>) {
        either!(self, |client, cx| client.on_host_event(event, cx));
    }

    fn on_invoke(&mut self, op: Old::Op, cx: &mut Cx<'_, Old, New>) {
        either!(self, |client, cx| client.on_invoke(op, cx));
    }

    fn on_message(&mut self, from: Address, message: Json, cx: &mut Cx<'_, Old, New>) {
        either!(self, |client, cx| client.on_message(from, message.decode(from), cx));
    }

    fn on_timer(&mut self, timer: Versioned<Old::Timer, New::Timer>, cx: &mut Cx<'_, Old, New>) {
        either!(self.with_timer(timer), |(client, timer), cx| client.on_timer(timer, cx));
    }
}
