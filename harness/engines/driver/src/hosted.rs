//! Adapts an application to the `System` trait. Its nodes and clients only queue events for the program.

use std::collections::VecDeque;
use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::milestone::Milestone;
use stormglass_core::monitor::Monitor;
use stormglass_core::real::Real;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::{Awaited, Client, Node, Role, System};
use stormglass_core::time::Duration;

use crate::application::Application;
use crate::shown::Shown;

/// An [`Application`] as a [`System`].
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Hosted<A>(pub A);

/// What monitors and timelines learn about a server.
#[derive(Clone, Serialize)]
pub enum HostEvent<E> {
    /// The program has [emitted](crate::ServerHost::emit) an event.
    Emitted(E),
    /// The server has a new [role](crate::ServerHost::set_role) with this name.
    Role(&'static str),
    /// The program has returned without an error.
    Returned,
}

impl<E: fmt::Debug> fmt::Debug for HostEvent<E> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            HostEvent::Emitted(event) => event.fmt(f),
            HostEvent::Role(role) => write!(f, "is {role}"),
            HostEvent::Returned => f.write_str("program returned"),
        }
    }
}

/// Events for a server program, and its reported status.
#[derive(Clone)]
pub struct ServerInbox {
    pub(crate) role: Role,
    pub(crate) awaits: Option<Awaited>,
    /// Results of completed syncs that the program has not read yet.
    pub(crate) synced: VecDeque<(SyncId, Result<(), DiskError>)>,
    pub(crate) shown: Shown,
}

impl fmt::Debug for ServerInbox {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut state = f.debug_struct("Server");
        state.field("role", &self.role.0);
        if let Some(awaited) = &self.awaits {
            state.field("awaits", &awaited.what);
        }
        self.shown.add_to(&mut state);
        state.finish()
    }
}

impl ServerInbox {
    /// The role that the server has set since it booted.
    #[must_use]
    pub const fn role(&self) -> Role {
        self.role
    }
}

/// The current operation of a client program.
#[derive(Clone)]
pub struct ClientInbox<O> {
    pub(crate) pending: Option<O>,
    /// Whether the program has taken an operation and not completed it.
    pub(crate) taken: bool,
    pub(crate) shown: Shown,
}

impl<O: fmt::Debug> fmt::Debug for ClientInbox<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut state = f.debug_struct("Client");
        state.field("pending", &self.pending).field("busy", &self.taken);
        self.shown.add_to(&mut state);
        state.finish()
    }
}

/// An empty type: applications send bytes and have their own timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Never {}

impl<A: Application> System for Hosted<A> {
    const NAME: &'static str = A::NAME;
    const COPIES: bool = false;

    type Node = ServerInbox;
    type Client = ClientInbox<A::Op>;
    type Message = Never;
    type Timer = Never;
    type Event = HostEvent<A::Event>;
    type Op = A::Op;
    type Ret = A::Ret;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> ServerInbox {
        ServerInbox { role: Role::MEMBER, awaits: None, synced: VecDeque::new(), shown: Shown::default() }
    }

    fn client(&self, _id: ClientId, _cluster: &Cluster) -> ClientInbox<A::Op> {
        ClientInbox { pending: None, taken: false, shown: Shown::default() }
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        self.0.check_cluster(cluster)
    }

    fn allows(&self, real: Real) -> bool {
        self.0.allows(real)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        self.0.monitors()
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.0.drawn_settings()
    }

    fn conditions(&self) -> Vec<&'static str> {
        self.0.conditions()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.0.buggify_points()
    }

    fn roles() -> &'static [Role] {
        A::roles()
    }

    fn milestone(event: &Self::Event, cluster: &Cluster) -> Option<Milestone> {
        let HostEvent::Emitted(event) = event else { return None };
        A::milestone(event, cluster)
    }

    fn survives(&self, nodes: usize) -> usize {
        self.0.survives(nodes)
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        self.0.recovers_within(nodes, stopped)
    }

    fn bugs() -> &'static [Bug] {
        A::bugs()
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.0.plant(bug)
    }
}

impl<A: Application> Node<Hosted<A>> for ServerInbox {
    fn on_start(&mut self, _cx: &mut Context<'_, Hosted<A>>) {}

    fn on_message(&mut self, _from: Address, message: Never, _cx: &mut Context<'_, Hosted<A>>) {
        match message {}
    }

    fn on_timer(&mut self, timer: Never, _cx: &mut Context<'_, Hosted<A>>) {
        match timer {}
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, _cx: &mut Context<'_, Hosted<A>>) {
        self.synced.push_back((sync, result));
    }

    fn awaits(&self) -> Option<Awaited> {
        self.awaits.clone()
    }

    fn role(&self) -> Role {
        self.role
    }
}

impl<A: Application> Client<Hosted<A>> for ClientInbox<A::Op> {
    fn on_invoke(&mut self, op: A::Op, _cx: &mut Context<'_, Hosted<A>>) {
        self.pending = Some(op);
    }

    fn on_message(&mut self, _from: Address, message: Never, _cx: &mut Context<'_, Hosted<A>>) {
        match message {}
    }
}
