//! The functions of a test as a [`System`].

use std::any::{Any, TypeId};
use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::pin::Pin;
use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_async::AsyncProcess;
use stormglass_core::check_facts::{Assertions, CheckFacts};
use stormglass_core::prelude::*;
use stormglass_core::real::Real;

use super::answers::{self, Answers, KeepsAnswering};
use super::conditions::{AWAITS_ANSWER, Conditions};
use super::envelope::Envelope;
use super::events::{AssertingMonitor, Event};
use super::exposure::Exposure;
use super::returns;
use super::script::{self, ScriptMonitor};
use super::{Context, Message, Round};

/// An operation of a workload, or its result. Plans store them, and stories show them with `Display`.
pub trait Value:
    Clone + Debug + Display + Hash + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static
{
}

impl<V: Clone + Debug + Display + Hash + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static>
    Value for V
{
}

pub(super) type Program<M, O, R> =
    Arc<dyn Fn(Context<M, O, R>) -> Pin<Box<dyn Future<Output = ()>>> + Send + Sync>;

/// The system that a [`Sim`](super::Sim) runs. It appears in types such as [`Journal`](stormglass_async::Journal).
#[derive(Clone)]
pub struct SimSystem<M: Message, O: Value = Round, R: Value = u64> {
    pub(super) nodes: Vec<Program<M, O, R>>,
    pub(super) clients: Vec<Program<M, O, R>>,
    /// It runs on a further client.
    pub(super) script: Option<script::Start<M, O, R>>,
    pub(super) monitors: Vec<AssertingMonitor>,
    pub(super) allowed: Vec<Real>,
    pub(super) buggify_points: Vec<&'static str>,
    pub(super) recovers_within: Duration,
    /// When the faults can begin.
    pub(super) warm_up: Time,
    /// One for each client.
    pub(super) exposures: Vec<Arc<Exposure>>,
    pub(super) conditions: Arc<Conditions>,
    pub(super) answers: Answers,
}

impl<M: Message, O: Value, R: Value> SimSystem<M, O, R> {
    /// Whether the clients have rounds, and not the operations of a workload, whose failures they report themselves.
    pub(super) fn has_rounds(&self) -> bool {
        TypeId::of::<O>() == TypeId::of::<Round>()
    }
}

/// Each boot runs a fresh copy of the function, with everything that it has captured.
pub(super) fn program<M: Message, O: Value, R: Value>(
    function: impl AsyncFnOnce(Context<M, O, R>) + Clone + Send + Sync + 'static,
) -> Program<M, O, R> {
    Arc::new(move |cx| {
        let function = function.clone();
        Box::pin(async move { cx.run(function(cx.clone())).await })
    })
}

impl<M: Message, O: Value, R: Value> System for SimSystem<M, O, R> {
    const NAME: &'static str = "sim";
    const COPIES: bool = false;
    const SLOW_EVENTS: bool = true;
    const SCRIPT: Option<fn(&mut dyn Any)> = Some(script::direct::<Self>);
    const CHECK_FACTS: CheckFacts = CheckFacts {
        assertions: Assertions::AllBut(&["linearizable", answers::CHECK, returns::CHECK]),
        ..CheckFacts::NONE
    };
    type Node = AsyncProcess<Self>;
    type Client = AsyncProcess<Self>;
    type Message = Envelope<M>;
    type Timer = ();
    type Event = Event;
    type Op = O;
    type Ret = R;

    fn node(&self, id: NodeId, cluster: &Cluster) -> AsyncProcess<Self> {
        AsyncProcess::new((), |cx| {
            self.nodes[id.0 as usize - 1](Context::new(cx, id.into(), cluster.nodes(), self))
        })
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> AsyncProcess<Self> {
        if let Some(start) = self.script.as_ref().filter(|_| id.0 as usize == self.clients.len()) {
            return start(self, id, cluster);
        }
        AsyncProcess::new((), |cx| {
            self.clients[id.0 as usize](Context::new(cx, id.into(), cluster.nodes(), self))
        })
    }

    /// Functions have captured the ids of nodes, so minimizing removes only clients.
    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        let (nodes, clients) = (self.nodes.len() as u32, self.clients.len());
        let (has_clients, script) = match self.script {
            Some(_) => (cluster.clients().count() == clients + 1, ", besides that of its script"),
            None => (cluster.clients().count() <= clients, ""),
        };
        match cluster.nodes().iter().map(|node| node.0).eq(1..=nodes) && has_clients {
            true => Ok(()),
            false => Err(format!("the test has the nodes n1 to n{nodes}, and {clients} clients{script}")),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        let mut monitors: Vec<Box<dyn Monitor<Self>>> =
            self.monitors.iter().map(|monitor| Box::new(monitor.clone()) as _).collect();
        monitors.push(Box::new(returns::KeepsRunning));
        if self.script.is_some() {
            monitors.push(Box::new(ScriptMonitor::default()));
        }
        if self.has_rounds() && !self.clients.is_empty() {
            monitors.push(Box::new(KeepsAnswering::new(self.recovers_within)));
        }
        monitors
    }

    fn conditions(&self) -> Vec<&'static str> {
        Vec::from_iter(self.answers.are_required.then_some(AWAITS_ANSWER))
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        self.buggify_points.clone()
    }

    fn allows(&self, real: Real) -> bool {
        self.allowed.contains(&real)
    }

    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(self.recovers_within)
    }
}
