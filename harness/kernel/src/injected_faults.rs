//! The faults of the plan that have begun: which are active, and what each has done.

use stormglass_core::monitor::KnownFault;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;
use stormglass_plan::engine::{BudgetExceeded, Effect, InjectedFault};
use stormglass_plan::plan::Plan;

#[derive(Clone, Debug)]
pub(crate) struct InjectedFaults {
    /// For each fault of the plan: its index in `injected` while it is active.
    active: Vec<Option<usize>>,
    /// In the order in which they began.
    injected: Vec<InjectedFault>,
    /// Faults that wait for the next leader: their indexes in the plan, and the ids of their events.
    waiting: Vec<(u32, CausalId)>,
    /// Whether faults that have not begun yet are cancelled.
    cancelled: bool,
    /// The nodes whose data a fault may have destroyed.
    damaged: SortedSet<usize>,
    budget_exceeded: Option<BudgetExceeded>,
}

impl InjectedFaults {
    /// No fault has begun. The plan contains this number of faults.
    pub(crate) fn new(faults: usize) -> InjectedFaults {
        InjectedFaults {
            active: vec![None; faults],
            injected: Vec::new(),
            waiting: Vec::new(),
            cancelled: false,
            damaged: SortedSet::new(),
            budget_exceeded: None,
        }
    }

    pub(crate) fn all(&self) -> &[InjectedFault] {
        &self.injected
    }

    /// The faults that had a target, as monitors see them.
    pub(crate) fn known(&self, plan: &Plan) -> Vec<KnownFault> {
        let known =
            self.injected.iter().filter(|injected| !injected.on.is_empty()).map(|injected| KnownFault {
                kind: plan.faults[injected.fault].inject.name(),
                at: injected.at,
                until: injected.until,
                nodes: injected
                    .on
                    .iter()
                    .filter_map(|&host| plan.cluster.nodes().get(host).copied())
                    .collect(),
            });
        known.collect()
    }

    /// When the last fault ended; `None` while one is active.
    pub(crate) fn calm_since(&self) -> Option<Time> {
        self.injected.iter().rev().try_fold(Time::ZERO, |last, injected| Some(last.max(injected.until?)))
    }

    pub(crate) fn into_all(self) -> (Vec<InjectedFault>, Option<BudgetExceeded>) {
        (self.injected, self.budget_exceeded)
    }

    /// Adds a fault that begins now.
    pub(crate) fn begin(&mut self, fault: InjectedFault) {
        self.active[fault.fault] = Some(self.injected.len());
        self.injected.push(fault);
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

    /// Records that a fault may destroy the data of these nodes. If the budget is limited, first removes those from the list that
    /// would exceed it.
    pub(crate) fn damage(&mut self, on: &mut Vec<usize>, budget: usize, is_limited: bool) {
        on.retain(|&node| {
            let allowed = self.damaged.contains(&node) || self.damaged.len() < budget || !is_limited;
            if allowed {
                self.damaged.insert(node);
            }
            allowed
        });
    }

    /// The nodes whose data a fault may have destroyed.
    pub(crate) const fn damaged(&self) -> &SortedSet<usize> {
        &self.damaged
    }

    /// Records that the budget is exceeded. Only the first time counts.
    pub(crate) fn exceed_budget(&mut self, exceeded: BudgetExceeded) {
        self.budget_exceeded.get_or_insert(exceeded);
    }
}
