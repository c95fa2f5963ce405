//! A system whose nodes have volumes instead of disks.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use stormglass_core::change::Order;
use stormglass_core::milestone::Milestone;
use stormglass_core::prelude::*;
use stormglass_core::real::Real;
use stormglass_core::system::Checksum;
use stormglass_kit::JoinedNames;

use super::inner_monitor::InnerMonitor;
use super::monitors::{KeepsData, RedundancyRestored};
use super::{Settings, Setup, VolumeBug, VolumeClient, VolumeEvent, VolumeNode, conditions};

/// The time that is allowed for mounting a volume, or for one repair. Both take a few syncs.
pub(super) const REPAIR_TIME: Duration = Duration::from_millis(500);

/// The system `S` with a volume below each node. It has the settings, monitors and planted bugs of `S`, and those of the volume.
#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OnVolume<S> {
    #[serde(flatten)]
    inner: S,
    /// The redundant drives below each node.
    #[serde(default, deserialize_with = "checked")]
    volume: Settings,
    #[serde(skip)]
    bug: Option<VolumeBug>,
}

/// The timers of the wrapped system, and those of the volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer<T> {
    /// A timer of the wrapped system.
    System(T),
    /// The next scrub is due.
    Scrub,
    /// The volume repeats an operation of a drive that has failed.
    DriveRetry,
    /// The volume reports the next completed sync.
    ReportSync,
}

/// The events of the wrapped system, and those of the volume.
#[derive(Clone, Serialize)]
pub enum Event<E> {
    /// An event of the wrapped system.
    System(E),
    /// An event of the volume.
    Volume(VolumeEvent),
}

impl<E: fmt::Debug> fmt::Debug for Event<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::System(event) => event.fmt(f),
            Event::Volume(event) => write!(f, "Volume{event:?}"),
        }
    }
}

impl<S: System> OnVolume<S> {
    const JOINED: &'static JoinedNames = &JoinedNames::new(S::NAME, "on-volume");
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> System for OnVolume<S> {
    const NAME: &'static str = Self::JOINED.as_str();
    const COPIES: bool = S::COPIES;
    type Node = VolumeNode<S>;
    type Client = VolumeClient<S::Client>;
    type Message = S::Message;
    type Timer = Timer<S::Timer>;
    type Event = Event<S::Event>;
    type Op = S::Op;
    type Ret = S::Ret;

    fn node(&self, id: NodeId, cluster: &Cluster) -> VolumeNode<S> {
        VolumeNode::new(self.inner.node(id, cluster), Setup { settings: self.volume, bug: self.bug })
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> Self::Client {
        VolumeClient::new(self.inner.client(id, cluster))
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        self.inner.check_cluster(cluster)
    }

    fn node_groups(&self, cluster: &Cluster) -> Vec<(&'static str, Vec<NodeId>)> {
        self.inner.node_groups(cluster)
    }

    fn check_order(&self, order: Order<'_>, cluster: &Cluster) -> Result<(), String> {
        self.inner.check_order(order, cluster)
    }

    fn defers_order(&self, order: Order<'_>) -> bool {
        self.inner.defers_order(order)
    }

    fn check_version(&self, version: &Self) -> Result<(), String> {
        if format!("{:?}", self.volume) != format!("{:?}", version.volume) {
            return Err("`volume` cannot change during a run, because the drives keep its layout".to_owned());
        }
        self.inner.check_version(&version.inner)
    }

    /// A fault destroys one drive, so even a node whose data the inner system needs keeps it.
    fn survives_loss_of(&self, _node: NodeId, _cluster: &Cluster) -> bool {
        true
    }

    fn configured_roles(&self) -> Vec<Role> {
        self.inner.configured_roles()
    }

    fn has_payload(message: &S::Message) -> bool {
        S::has_payload(message)
    }

    fn milestone(event: &Self::Event, cluster: &Cluster) -> Option<Milestone> {
        match event {
            Event::System(event) => S::milestone(event, cluster),
            Event::Volume(_) => None,
        }
    }

    fn metric_help(name: &str) -> Option<&'static str> {
        S::metric_help(name)
    }

    fn frequent_kind(event: &Self::Event) -> Option<u8> {
        match event {
            Event::System(event) => S::frequent_kind(event),
            Event::Volume(_) => None,
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        let mut monitors: Vec<Box<dyn Monitor<Self>>> =
            vec![Box::new(KeepsData::new(self.volume)), Box::new(RedundancyRestored::new(self.volume))];
        for monitor in self.inner.monitors() {
            monitors.push(Box::new(InnerMonitor::new(monitor, self.volume)));
        }
        monitors
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.inner.drawn_settings()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.inner.mixed_settings()
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::all(&self.volume), self.inner.conditions()].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.inner.buggify_points()
    }

    /// Faults may damage drives of all nodes. But with limited spares they could destroy a volume, which is beyond the budget.
    fn allows(&self, real: Real) -> bool {
        self.inner.allows(real)
    }

    fn survives(&self, nodes: usize) -> usize {
        self.volume.spares.map_or(nodes, |_| 0)
    }

    fn checksum(&self) -> Option<Checksum> {
        self.inner.checksum()
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        Some(self.inner.recovers_within(nodes, stopped)? + REPAIR_TIME)
    }

    fn roles() -> &'static [Role] {
        S::roles()
    }

    fn bugs() -> &'static [Bug] {
        VolumeBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        VolumeBug::named(bug).inspect(|&bug| self.bug = Some(bug)).is_some() || self.inner.plant(bug)
    }
}

fn checked<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Settings, D::Error> {
    let settings = Settings::deserialize(deserializer)?;
    settings.check().map(|()| settings).map_err(serde::de::Error::custom)
}
