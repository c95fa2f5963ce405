//! The faults of the plan that have begun: which are active, and what each has done.

use std::sync::Arc;

use stormglass_core::counts::Counts;
use stormglass_core::excuse::Disturbance;
use stormglass_core::finding::Sign;
use stormglass_core::id::NodeId;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::{BudgetExceeded, Effect, InjectedFault};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::script::SCRIPTED;

use crate::network::Network;
use crate::script::ScriptState;

#[derive(Clone, Debug)]
pub(crate) struct InjectedFaults {
    /// For each fault of the plan: its index in `injected` while it is active.
    active: Vec<Option<usize>>,
    /// In the order in which they began.
    injected: Vec<InjectedFault>,
    /// Faults that wait for the next leader: their indexes in the plan, and the ids of their events.
    waiting: Vec<(u32, CausalId)>,
    /// For each paused process, by its host: when its next timer was due.
    pub(crate) held_timers: Vec<(u32, Time)>,
    /// Whether faults that have not begun yet are cancelled.
    cancelled: bool,
    /// No fault begins before this time, because a host has asked for that.
    pub(crate) quiet_until: Time,
    /// The nodes whose data a fault may have destroyed.
    damaged: SortedSet<usize>,
    budget_exceeded: Option<BudgetExceeded>,
    pub(crate) preemptions: Vec<Preempted>,
    /// Only if the plan has a script.
    pub(crate) script: Option<Box<ScriptState>>,
    /// The faults that must no longer begin, because the script has ended them.
    pub(crate) withdrawn: SortedSet<usize>,
    /// The requests whose callers were still waiting when a tried fault ended, and how long that fault lasted.
    pub(crate) outwaited: Vec<(String, Duration)>,
}

/// A thread of a program that was preempted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Preempted {
    /// The id of the fault.
    pub fault: u64,
    /// The number of the place.
    pub place: u32,
    /// When it was stopped.
    pub at: Time,
    /// When it could continue.
    pub until: Time,
}

impl InjectedFaults {
    /// No fault has begun.
    pub(crate) fn new(plan: &Arc<Plan>) -> InjectedFaults {
        InjectedFaults {
            active: vec![None; plan.faults.len()],
            script: ScriptState::of(plan),
            withdrawn: SortedSet::new(),
            outwaited: Vec::new(),
            injected: Vec::new(),
            waiting: Vec::new(),
            held_timers: Vec::new(),
            cancelled: false,
            quiet_until: Time::ZERO,
            damaged: SortedSet::new(),
            budget_exceeded: None,
            preemptions: Vec::new(),
        }
    }

    /// The plan now contains this number of faults. Those that have begun have kept their indexes.
    pub(crate) fn resize(&mut self, faults: usize) {
        self.active.resize(faults, None);
    }

    pub(crate) fn all(&self) -> &[InjectedFault] {
        &self.injected
    }

    /// The faults that had a target, as monitors see them. The network has not reported the effects of active faults yet.
    pub(crate) fn known(&self, plan: &Plan, network: &Network) -> Vec<Disturbance> {
        let known = self.injected.iter().filter(|injected| !injected.on.is_empty()).map(|injected| {
            if injected.until.is_some() {
                return plan.disturbance(injected);
            }
            plan.disturbance(&InjectedFault { effect: network.effect_of(injected.fault), ..injected.clone() })
        });
        known.collect()
    }

    pub(crate) const fn is_beyond_budget(&self) -> bool {
        self.budget_exceeded.is_some()
    }

    /// When the last fault ended; `None` while one is active.
    pub(crate) fn calm_since(&self) -> Option<Time> {
        self.injected
            .iter()
            .rev()
            .try_fold(Time::ZERO, |last, it| Some(last.max(it.until?).max(it.last_sync)))
    }

    /// When the last sync ends that a fault has slowed down.
    pub(crate) fn last_sync(&self) -> Time {
        self.injected.iter().map(|it| it.last_sync).max().unwrap_or(Time::ZERO)
    }

    /// A fault has slowed down a sync, which ends at this time.
    pub(crate) fn note_slow_sync(&mut self, fault: usize, ends: Time) {
        let position = self.position(fault);
        let injected = &mut self.injected[position];
        injected.effect.syncs += 1;
        injected.last_sync = injected.last_sync.max(ends);
    }

    pub(crate) fn add_counts(&self, counts: &mut Counts) {
        self.script.iter().for_each(|script| script.count_effects(&self.injected, counts));
        for (request, span) in &self.outwaited {
            let text = format!(
                "the caller of `{request}` still waited after {} without an answer, so no try reached its timeout; if it has one, add it to \
                 `nemesis.timers`",
                span.rounded()
            );
            Sign::WeakFault.note(request, text).add_to(counts);
        }
    }

    pub(crate) fn into_all(self) -> (Vec<InjectedFault>, Option<BudgetExceeded>) {
        (self.injected, self.budget_exceeded)
    }

    /// Adds a fault that begins now.
    pub(crate) fn begin(&mut self, plan: &Plan, fault: usize, at: Time, id: CausalId, on: &[usize]) {
        // If a fault ends when it begins, its end may already have been processed: both events have the same time.
        let until = (plan.faults[fault].until <= plan.faults[fault].at).then_some(at);
        self.active[fault] = Some(self.injected.len());
        self.injected.push(InjectedFault {
            fault,
            at,
            until,
            id,
            on: on.to_vec(),
            effect: Effect::default(),
            last_sync: Time::ZERO,
        });
    }

    /// A fault that has just begun lasts until it is ended, even if its planned end has come.
    pub(crate) fn keep_open(&mut self, fault: usize) {
        if let Some(index) = self.active[fault] {
            self.injected[index].until = None;
        }
    }

    /// Ends a fault. Returns the hosts that it affected, or `None` if it is not active.
    pub(crate) fn end(&mut self, fault: usize, now: Time) -> Option<Vec<usize>> {
        let ended = &mut self.injected[self.active[fault].take()?];
        ended.until.get_or_insert(now);
        Some(ended.on.clone())
    }

    /// The fault with this index in the plan, if it is active.
    pub(crate) fn active(&self, fault: usize) -> Option<&InjectedFault> {
        self.active[fault].map(|index| &self.injected[index])
    }

    /// The index in the plan of the latest active fault of a kind on a host.
    pub(crate) fn latest(&self, plan: &Plan, host: u32, kind: Kind) -> Option<usize> {
        let is_meant = |it: &&InjectedFault| {
            self.active[it.fault].is_some()
                && it.on.contains(&(host as usize))
                && plan.faults[it.fault].inject.kind() == kind
        };
        self.injected.iter().rfind(is_meant).map(|it| it.fault)
    }

    /// A thread of a host has been preempted at this time, and is held for this long.
    pub(crate) fn note_preemption(
        &mut self,
        plan: &Plan,
        host: u32,
        (at, span): (Time, Duration),
        place: u32,
    ) {
        if let Some(fault) = self.latest(plan, host, Kind::Preempt) {
            *self.effect(fault) += Effect { inputs: 1, delay: span, ..Effect::default() };
            self.preemptions.push(Preempted { fault: plan.faults[fault].id, place, at, until: at + span });
        }
    }

    /// When a fault began. It may have ended.
    pub(crate) fn began_at(&self, fault: usize) -> Time {
        self.injected[self.position(fault)].at
    }

    /// What a fault has done so far. It may have ended.
    #[inline]
    pub(crate) fn effect(&mut self, fault: usize) -> &mut Effect {
        let position = self.position(fault);
        &mut self.injected[position].effect
    }

    #[inline]
    fn position(&self, fault: usize) -> usize {
        let begun = || self.injected.iter().rposition(|injected| injected.fault == fault);
        self.active[fault].or_else(begun).expect("the fault has begun")
    }

    /// Makes a fault wait for the next leader.
    pub(crate) fn wait_for_leader(&mut self, fault: u32, id: CausalId) {
        self.waiting.push((fault, id));
    }

    /// Removes and returns the faults that wait for the next leader.
    pub(crate) fn take_waiting(&mut self) -> Vec<(u32, CausalId)> {
        std::mem::take(&mut self.waiting)
    }

    /// Cancels the faults that have not begun yet.
    pub(crate) const fn cancel(&mut self) {
        self.cancelled = true;
    }

    pub(crate) const fn are_cancelled(&self) -> bool {
        self.cancelled
    }

    /// Whether this fault may still begin. Those of a script are a part of the test, so they are never cancelled.
    pub(crate) fn may_begin(&self, plan: &Plan, fault: usize) -> bool {
        !self.withdrawn.contains(&fault) && (!self.cancelled || plan.faults[fault].id >= SCRIPTED)
    }

    /// A script has damaged the data of this node on purpose, so the budget neither prevents nor excuses that.
    pub(crate) fn note_damage(&mut self, node: usize) {
        self.damaged.insert(node);
    }

    /// Records that a fault may destroy the data of these nodes. The system survives losing `budget` of the nodes that it `may_lose`. If the
    /// budget is limited, this first removes the other nodes from the list. Otherwise it records when and why the budget was exceeded.
    pub(crate) fn damage(
        &mut self,
        plan: &Plan,
        fault: usize,
        at: Time,
        on: &mut Vec<usize>,
        (budget, may_lose): (usize, &dyn Fn(NodeId) -> bool),
    ) {
        if plan.faults[fault].id >= SCRIPTED {
            return on.iter().for_each(|&node| self.note_damage(node));
        }
        let nodes = plan.cluster.nodes();
        on.retain(|&node| {
            let fits = self.damaged.contains(&node) || self.damaged.len() < budget;
            let allowed = (fits && may_lose(nodes[node])) || !plan.budget.is_declared();
            if allowed {
                self.damaged.insert(node);
            }
            allowed
        });
        let what = match on.iter().find(|&&node| !may_lose(nodes[node])) {
            Some(&needed) => format!("damaged the copy on {}, which the system needs", nodes[needed]),
            None if self.damaged.len() > budget => {
                let names: Vec<String> = self.damaged.iter().map(|&node| nodes[node].to_string()).collect();
                let (count, names) = (names.len(), names.join(", "));
                format!("made {count} damaged copies ({names}), and the system survives {budget}")
            }
            None => return,
        };
        let why = format!("{} at {at} {what}", plan.faults[fault].inject.name());
        self.budget_exceeded.get_or_insert(BudgetExceeded { at, why });
    }

    /// The nodes whose data a fault may have destroyed.
    pub(crate) const fn damaged(&self) -> &SortedSet<usize> {
        &self.damaged
    }
}
