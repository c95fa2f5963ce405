//! The traits that a system under test implements: [`System`], [`Node`] and [`Client`].
//!
//! Nodes and clients are *sans-IO* state machines. The engine calls an `on_…` method for each input, and the method requests
//! effects through the [`Context`]. This call is a *step*. The same code runs in the simulator and on real sockets.
//!
//! A step must be deterministic: it depends only on the state, the input and the context. Use no global variables. [`Real`] says
//! what happens to code that goes around its context.

use std::fmt::{Debug, Display};
use std::hash::Hash;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::bug::Bug;
use crate::change::{Order, Progress};
use crate::cluster::Cluster;
use crate::context::Context;
use crate::disk::{DiskError, SyncId};
use crate::id::{Address, ClientId, NodeId};
use crate::metric::Metric;
use crate::milestone::Milestone;
use crate::monitor::Monitor;
use crate::operating_system::OperatingSystem;
use crate::random::Ratio;
use crate::real::Real;
use crate::settings::DrawnSetting;
use crate::time::{Duration, Time};

/// A distributed system: its types, and how to create its nodes and clients.
///
/// The value holds the settings of the system. A scenario sets them in its `[params]` table.
pub trait System: Clone + Send + Sync + 'static {
    /// The name of the system in scenarios: `raft`.
    const NAME: &'static str;

    /// Whether nodes and clients can be cloned during a run. Async functions cannot. Tools then repeat a run from the beginning
    /// instead of continuing from a copy.
    const COPIES: bool = true;

    /// Set this if each node stands for a whole host, whose operating system keeps running when its process is killed or paused.
    const OPERATING_SYSTEM: Option<&'static dyn OperatingSystem<Self>> = None;

    /// Whether a run takes so long that only about a hundred are affordable. Failures are then minimized with a budget of runs, and
    /// blame has few forks. Unless its nodes are hosts that can be copied, blame runs only on request.
    const COSTLY: bool = false;

    /// Whether its events take about ten times as long as those of an optimised state machine, as those of a `Sim` do in an ordinary test
    /// build. Minimizing and blame then run fewer events for the same effort.
    #[doc(hidden)]
    const SLOW_EVENTS: bool = false;

    /// What minimizing must know about its checks.
    #[doc(hidden)]
    const CHECK_FACTS: crate::check_facts::CheckFacts = crate::check_facts::CheckFacts::NONE;

    /// Carries out the steps of a script. If the plan has one, the kernel calls this with its world after each event.
    #[doc(hidden)]
    const SCRIPT: Option<fn(&mut dyn std::any::Any)> = None;

    /// The state machine of a node. If nodes have different jobs (replica, coordinator), this is an enum.
    type Node: Node<Self> + Clone + Debug;
    /// The state machine of a client.
    type Client: Client<Self> + Clone + Debug;
    /// The messages between nodes and clients. The kernel moves them as values; engines with sockets serialize them.
    type Message: Clone + Debug + Serialize + DeserializeOwned + Send + 'static;
    /// The keys of timers. Setting a timer again replaces the earlier setting.
    type Timer: Copy + Ord + Debug + Send + 'static;
    /// Events that nodes report to monitors and timelines: became leader, committed an entry.
    type Event: Clone + Debug + Serialize + Send + 'static;
    /// The operations that clients invoke.
    type Op: Clone + Debug + Display + Hash + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static;
    /// The results that operations return.
    type Ret: Clone
        + Debug
        + Display
        + Hash
        + PartialEq
        + Serialize
        + DeserializeOwned
        + Send
        + Sync
        + 'static;

    /// Creates a node. The engine calls this before the first boot and before every restart, so state in memory never survives a
    /// crash, except in an [operating system](System::OPERATING_SYSTEM). The node reads its durable state from disk in [`Node::on_start`].
    fn node(&self, id: NodeId, cluster: &Cluster) -> Self::Node;

    /// Creates a client.
    fn client(&self, id: ClientId, cluster: &Cluster) -> Self::Client;

    /// Checks that the system can run on this cluster. Other clusters are rejected in scenarios, and skipped when failures are minimized.
    ///
    /// # Errors
    /// What the system needs, in one sentence.
    fn check_cluster(&self, _cluster: &Cluster) -> Result<(), String> {
        Ok(())
    }

    /// Named sets of nodes, which a `[[change]]` can have in `on`. Unlike roles, they do not change during a run.
    fn node_groups(&self, _cluster: &Cluster) -> Vec<(&'static str, Vec<NodeId>)> {
        Vec::new()
    }

    /// Checks a command of a `[[change]]` before the run. [`Node::on_order`] executes it.
    ///
    /// # Errors
    /// What is wrong with it, in one sentence.
    fn check_order(&self, _order: Order<'_>, _cluster: &Cluster) -> Result<(), String> {
        Err(format!("{} has no commands; a system declares them in `System::check_order`", Self::NAME))
    }

    /// Whether a command is complete for a node that is down, which then executes it as it starts. Otherwise the operator waits for the node.
    fn defers_order(&self, _order: Order<'_>) -> bool {
        false
    }

    /// Checks that nodes can restart with the settings of `version`, while the others keep those of `self`.
    ///
    /// # Errors
    /// Which setting cannot change during a run, in one sentence.
    fn check_version(&self, _version: &Self) -> Result<(), String> {
        Ok(())
    }

    /// Whether nodes and clients may use this part of the real machine. No fault reaches it, and a seed does not repeat it. By default,
    /// they may use none, unless they have an [operating system](System::OPERATING_SYSTEM).
    fn allows(&self, real: Real) -> bool {
        Self::OPERATING_SYSTEM.is_some() && real != Real::Threads
    }

    /// Creates the monitors that check the invariants of this system during one run.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        Vec::new()
    }

    /// The settings that a storm draws at random for each seed, unless the scenario sets them. Ranges may depend on the other
    /// settings. The system must be correct with every combination of values.
    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// The settings that may differ from node to node, unless the scenario sets them. A quarter of the seeds of a storm with the fault
    /// `rolling-restart` draw them a second time, and restart some nodes with these values. Clients and checks keep the first ones.
    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// The names of the conditions that a storm should reach with these settings: see [`Context::sometimes`]. A sweep names those that
    /// no run has reached.
    fn conditions(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The names of the points that a storm may turn on: see [`Context::buggify`]. The system must be correct however often they fire.
    fn buggify_points(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// How many copies of its data a system of `nodes` nodes survives losing. A copy is lost when its disk is wiped or corrupted,
    /// or confirms a sync that it did not do. A crash that loses unsynced writes does not count. Faults stay within this budget.
    /// The default is 0.
    fn survives(&self, _nodes: usize) -> usize {
        0
    }

    /// Whether the copy on this node can be one of those that the system [survives](System::survives) losing. The only off-site backup cannot.
    fn survives_loss_of(&self, _node: NodeId, _cluster: &Cluster) -> bool {
        true
    }

    /// The checksum of this system's messages, if they have one. With `wire = true`, it is appended to each encoded message, and a
    /// message that arrives with a wrong one is dropped. Profiles draw the fault `corrupt` only for systems with a checksum.
    fn checksum(&self) -> Option<Checksum> {
        None
    }

    /// The recovery time that the system promises: this long after all faults have ended, all new operations succeed. `stopped`
    /// of the `nodes` nodes have stopped permanently (see [`Role::STOPPED`]). `None` if there is no promise.
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        None
    }

    /// A number for each frequent kind of event. The engine then passes such events only to the monitors that [read](Monitor::reads) the
    /// first of them, so every monitor must read all events with the same number or none. This only saves time.
    fn frequent_kind(_event: &Self::Event) -> Option<u8> {
        None
    }

    /// The milestone that an event is, if the page of a run should mark it: a detection, a promotion, a rollback. `cluster` has the names
    /// of the regions. Only runs that are recorded for a page call this.
    fn milestone(_event: &Self::Event, _cluster: &Cluster) -> Option<Milestone> {
        None
    }

    /// What the [metric](Node::metrics) with this name measures, for `list metrics`.
    fn metric_help(_name: &str) -> Option<&'static str> {
        None
    }

    /// All roles that [`Node::role`] can return. Faults can target a role. If this list is not empty, scenarios that target an
    /// unknown role are rejected.
    fn roles() -> &'static [Role] {
        &[]
    }

    /// The roles that [`Node::role`] can return with these settings. Implement it if the settings define roles.
    fn configured_roles(&self) -> Vec<Role> {
        Self::roles().to_vec()
    }

    /// Whether a message carries data of the application. Acknowledgements and handshakes of a transport do not, so they do not count as
    /// answers when a fault waits for the answer to an operation.
    fn has_payload(_message: &Self::Message) -> bool {
        true
    }

    /// The planted bugs of this system, in the order in which `list bugs` shows them.
    fn bugs() -> &'static [Bug] {
        &[]
    }

    /// Enables the planted bug with this name. Returns `false` if there is none.
    fn plant(&mut self, _bug: &str) -> bool {
        false
    }
}

/// Computes the checksum of an encoded message.
pub type Checksum = fn(&[u8]) -> u32;

/// The state machine of one server.
pub trait Node<S: System> {
    /// The node boots, for the first time or after a crash. Read durable state from [`Context::disk`] and set the first timers.
    fn on_start(&mut self, cx: &mut Context<'_, S>);

    /// A message arrives. Messages can be delayed, duplicated or reordered.
    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Context<'_, S>);

    /// A timer fires that was set with [`Context::set_timer`].
    fn on_timer(&mut self, timer: S::Timer, cx: &mut Context<'_, S>);

    /// A sync completes that this node started since its last boot. After an error, do not assume that the data is durable.
    fn on_synced(&mut self, _sync: SyncId, _result: Result<(), DiskError>, _cx: &mut Context<'_, S>) {}

    /// An operator gives a command that [`System::check_order`] has accepted.
    fn on_order(&mut self, _order: Order<'_>, _cx: &mut Context<'_, S>) -> Progress {
        Progress::Failed("the node does not implement `Node::on_order`".to_owned())
    }

    /// What this node waits for, if anything. Reports use it to explain why a system makes no progress. A restarted node has
    /// recovered when it returns `None`.
    fn awaits(&self) -> Option<Awaited> {
        None
    }

    /// The role that this node currently believes it has: one of [`System::roles`]. Faults can target it. Checks do not use it.
    /// The engine calls this after every step, so it should be cheap.
    fn role(&self) -> Role {
        Role::MEMBER
    }

    /// The counters and gauges of this node. Alerting rules are tested with them.
    fn metrics(&self) -> Vec<Metric> {
        Vec::new()
    }

    /// A fault has done something to the host. Only for systems with an [operating system](System::OPERATING_SYSTEM). The event can
    /// come before [`Node::on_start`].
    fn on_host_event(&mut self, _event: HostEvent, _cx: &mut Context<'_, S>) {}
}

/// The state machine of one client. It executes one operation at a time: [`Client::on_invoke`] begins it, and
/// [`Context::complete`] ends it.
pub trait Client<S: System> {
    /// The client starts. No operation has been invoked yet.
    fn on_start(&mut self, _cx: &mut Context<'_, S>) {}

    /// The workload invokes an operation. The previous one has completed.
    ///
    /// The client decides when to retry and when to give up, but it must complete every operation. If the operation may or may
    /// not have happened, for example after a timeout, complete it with [`Outcome::Info`](crate::history::Outcome::Info).
    fn on_invoke(&mut self, op: S::Op, cx: &mut Context<'_, S>);

    /// A message arrives. It can be a late response to an earlier operation.
    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Context<'_, S>);

    /// A timer fires that was set with [`Context::set_timer`].
    fn on_timer(&mut self, _timer: S::Timer, _cx: &mut Context<'_, S>) {}

    /// As [`Node::on_host_event`]. A client gets only [`HostEvent::Reset`] and [`HostEvent::ClockChanged`].
    fn on_host_event(&mut self, _event: HostEvent, _cx: &mut Context<'_, S>) {}
}

/// What a fault has done to a host that has an [operating system](System::OPERATING_SYSTEM).
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum HostEvent {
    /// The process was killed. All timers are cleared, and syncs in progress never complete.
    Killed,
    /// The process is paused. A node that restarts during the pause gets this event again, before [`Node::on_start`].
    Paused,
    /// The last pause has ended.
    Resumed,
    /// The connections with these hosts are broken.
    Reset(Vec<Address>),
    /// A clock has jumped or changed its pace.
    ClockChanged,
    /// From now on, these shares of calls are disturbed. A node that restarts gets this event again, before [`Node::on_start`].
    ShortIo {
        /// The share of reads and writes that transfer fewer bytes than they could.
        short: Ratio,
        /// The share of waits that are interrupted.
        interrupted: Ratio,
    },
    /// Another host has changed the commons.
    #[doc(hidden)]
    Woken,
    /// From now on, threads are preempted like this. A node that restarts gets this event again, before [`Node::on_start`].
    #[doc(hidden)]
    Preempt(Option<Preemption>),
    /// From now on, lookups suffer this. A node that restarts gets this event again, before [`Node::on_start`].
    #[doc(hidden)]
    Lookups(Option<crate::network::LookupFault>),
}

/// The parameters of the fault `preempt`.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Preemption {
    pub choice: u32,
    pub place: Option<u32>,
    pub share: Ratio,
    pub hold: Duration,
}

/// What a node waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Awaited {
    /// A description: `votes of n2 and n3 in term 7`.
    pub what: String,
    /// When the node began to wait, by its monotonic clock.
    pub since: Time,
}

/// The name of the role that a node currently has.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Role(pub &'static str);

impl Role {
    /// A node without a special role. The default.
    pub const MEMBER: Role = Role("member");
    /// A node that coordinates the others, or believes that it does.
    pub const LEADER: Role = Role("leader");
    /// A node that follows a leader.
    pub const FOLLOWER: Role = Role("follower");
    /// A node that has stopped permanently, because data on its disk was destroyed. If no fault destroyed data, this counts as a
    /// failed recovery.
    pub const STOPPED: Role = Role("stopped");
    /// A node that tries to become leader.
    pub const CANDIDATE: Role = Role("candidate");
}
