//! A lock whose clients wait without a time limit is alive while its holder is not asked to release it.

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::prelude::*;
use stormglass_explore::{Registry, SystemUnderTest};
use stormglass_plan::engine::Tracing;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Lock;

#[derive(Clone, Default, Serialize, Deserialize, Debug)]
#[serde(default)]
struct Turnstile {
    /// Whether the server ignores every message after three seconds.
    dies: bool,
}

#[derive(Clone, Debug)]
struct Server {
    dies: bool,
    queues: BTreeMap<u64, VecDeque<Address>>,
}

impl Node<Turnstile> for Server {
    fn on_start(&mut self, _cx: &mut Context<'_, Turnstile>) {}
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Turnstile>) {}
    fn on_message(&mut self, from: Address, op: LockOp, cx: &mut Context<'_, Turnstile>) {
        if self.dies && cx.elapsed() > Time::ZERO + Duration::from_secs(3) {
            return;
        }
        let (lock, queue) = (op.lock(), self.queues.entry(op.lock()).or_default());
        let holder = queue.front().copied();
        match op {
            LockOp::Acquire { .. } => queue.push_back(from),
            LockOp::Release { .. } => drop(queue.pop_front()),
            LockOp::Use { .. } => {}
        }
        if !matches!(op, LockOp::Acquire { .. }) {
            cx.send(from, op);
        }
        if let Some(&next) = queue.front().filter(|&&next| Some(next) != holder) {
            cx.send(next, LockOp::Acquire { lock });
        }
    }
}

#[derive(Clone, Debug)]
struct Holder {
    server: NodeId,
    held: Option<u64>,
}

impl Client<Turnstile> for Holder {
    fn on_invoke(&mut self, op: LockOp, cx: &mut Context<'_, Turnstile>) {
        match self.held == (!matches!(op, LockOp::Acquire { .. })).then_some(op.lock()) {
            true => cx.send(self.server, op),
            false => cx.complete(Outcome::Fail("not in this state".into())),
        }
    }
    fn on_message(&mut self, _from: Address, op: LockOp, cx: &mut Context<'_, Turnstile>) {
        self.held = (!matches!(op, LockOp::Release { .. })).then_some(op.lock());
        cx.complete(Outcome::Ok(match op {
            LockOp::Acquire { .. } => LockRet::Acquired(None),
            LockOp::Release { .. } => LockRet::Released,
            LockOp::Use { .. } => LockRet::Used,
        }));
    }
    fn on_timer(&mut self, _timer: u8, _cx: &mut Context<'_, Turnstile>) {}
}

impl System for Turnstile {
    const NAME: &'static str = "turnstile";
    type Node = Server;
    type Client = Holder;
    type Message = LockOp;
    type Timer = u8;
    type Event = ();
    type Op = LockOp;
    type Ret = LockRet;
    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Server {
        Server { dies: self.dies, queues: BTreeMap::new() }
    }
    fn client(&self, _id: ClientId, cluster: &Cluster) -> Holder {
        Holder { server: cluster.nodes()[0], held: None }
    }
}

/// How many of 200 seeds violate `recovers`.
fn found_dead(dies: bool, locks: u32) -> usize {
    let registry = Registry::new().with(SystemUnderTest::<Turnstile>::unjudged());
    let scenario = Scenario::named("turnstile/calm")
        .system("turnstile")
        .nodes(1)
        .clients(3)
        .workload(Lock { locks: locks.into(), rate: 30, uses: 4 })
        .chaos(Duration::from_secs(5))
        .param("dies", dies);
    let case = registry.get("turnstile").unwrap().case(&scenario).unwrap();
    let is_dead = |&seed: &u64| {
        let report = case.run(Seed(seed), Tracing::Off).unwrap();
        report.verdicts.iter().filter_map(Verdict::violation).any(|violation| violation.check == "recovers")
    };
    (0..200).filter(is_dead).count()
}

#[test]
fn waiting_for_a_lock_that_nobody_is_asked_to_release_is_no_silence() {
    assert_eq!([found_dead(false, 1), found_dead(false, 3)], [0, 0]);
}

#[test]
fn a_lock_service_that_stops_answering_is_dead() {
    assert_eq!([found_dead(true, 1), found_dead(true, 3)], [200, 200]);
}
