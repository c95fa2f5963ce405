//! Makes a small plan easier to read, with a few runs beyond the budget.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::Plan;

use super::sketch::Style;
use super::{CostlySearch, MARGINS, RUN};
use crate::shrink::pass::{self, earlier, ending};

/// The work for polishing, in runs of the original plan.
const RUNS: u64 = 5;
/// The longest gaps that are tried between two planned events.
const GAPS: [Duration; 3] = [Duration::from_millis(100), Duration::from_secs(1), Duration::from_secs(3)];
/// The steps to which times are rounded.
const STEPS: [Duration; 3] =
    [Duration::from_millis(100), Duration::from_millis(10), Duration::from_millis(1)];

impl CostlySearch<'_> {
    pub(super) fn polish(&mut self) {
        self.search.grant(RUNS * RUN);
        self.remove_unused();
        self.anchor();
        self.search.run(pass::clients, 0);
        if !self.keeps_timeline {
            let best = self.search.best.clone();
            self.first(GAPS.map(|gap| squeezed(&best, self.ready, gap)).to_vec());
        }
        let best = self.search.best.clone();
        self.first(STEPS.map(|step| pass::rounded(&best, step)).to_vec());
        self.search.run(pass::simplify_operations, 0);
        for index in 0..self.search.best.faults.len() {
            pass::name_targets(&mut self.search, index);
        }
        self.search.grant(2 * RUN);
        self.end_at_violation();
    }

    /// Removes what had not begun at the violation. This does not change the run.
    fn remove_unused(&mut self) {
        let sketch = self.sketch();
        if sketch.has_unused() {
            let mut plan = Plan::clone(&self.search.best);
            plan.operations
                .retain(|operation| sketch.operations().iter().any(|used| used.id == operation.id));
            plan.faults.retain(|fault| sketch.faults().iter().any(|used| used.id == fault.id));
            self.first(vec![plan]);
        }
    }

    /// Lets a fault wait for an answer if none does yet, so that the plan still fails after small changes of the system.
    fn anchor(&mut self) {
        let has_trigger = |plan: &Plan| plan.faults.iter().any(|fault| plan.trigger(fault.id).is_some());
        let sketch = self.sketch();
        let plan = sketch.plan(&sketch.everything(), Style::Robust, self.ready);
        if has_trigger(&plan) && !has_trigger(&self.search.best) {
            self.first_or_aimed_again(&sketch, &[plan]);
        }
    }

    fn end_at_violation(&mut self) {
        let best = self.search.best.clone();
        let Some(at) = self.search.finding.at.filter(|_| !self.keeps_timeline) else { return };
        let round = |end: Time| Time::from_nanos(end.as_nanos().next_multiple_of(STEPS[0].as_nanos()));
        let ends =
            MARGINS.into_iter().map(|margin| round(at + margin)).filter(|&end| end < best.timeline.end);
        self.first(ends.map(|end| ending(&best, end)).collect());
    }
}

/// The same plan, but from `ready` on at most the time `gap` passes between two planned events.
fn squeezed(plan: &Plan, ready: Time, gap: Duration) -> Plan {
    let mut times: Vec<Time> = plan.operations.iter().map(|operation| operation.at).collect();
    times.extend(plan.faults.iter().flat_map(|fault| [fault.at, fault.until]));
    // The last operation needs its time to complete.
    times.retain(|&time| time > ready && time < plan.timeline.end);
    times.push(ready);
    times.sort_unstable();
    let long = times.windows(2).rev().filter(|pair| pair[1].since(pair[0]) > gap);
    long.fold(plan.clone(), |plan, pair| earlier(&plan, pair[0] + gap, pair[1].since(pair[0] + gap)))
}
