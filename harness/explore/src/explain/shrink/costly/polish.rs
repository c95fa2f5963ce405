//! Makes a small plan easier to read, with a few runs beyond the budget.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::OpenPlan;

use super::sketch::{Style, with_end};
use super::{CostlySearch, RUN};
use crate::explain::shrink::pass::{self, earlier};

/// The work for polishing, in runs of the original plan.
const RUNS: u64 = 8;
/// How long the run continues after the violation.
const MARGIN: Duration = Duration::from_secs(1);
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
            self.shorten_gaps();
        }
        let best = self.search.best.clone();
        self.first(STEPS.map(|step| pass::rounded(&best, step)).to_vec());
        self.search.run(pass::simplify_operations, 0);
        for index in 0..self.search.best.faults.len() {
            pass::name_targets(&mut self.search, index);
        }
        self.search.grant(RUN);
        self.end_at_violation();
    }

    /// Removes what had not begun at the violation. This does not change the run.
    fn remove_unused(&mut self) {
        let sketch = self.sketch();
        if sketch.has_unused() {
            let mut plan = OpenPlan::clone(&self.search.best);
            plan.operations
                .retain(|operation| sketch.operations().iter().any(|used| used.id == operation.id));
            plan.faults.retain(|fault| sketch.faults().iter().any(|used| used.id == fault.id));
            self.first(vec![plan]);
        }
    }

    /// Lets a fault wait for an answer if none does yet, so that the plan still fails after small changes of the system.
    fn anchor(&mut self) {
        let has_trigger = |plan: &OpenPlan| plan.faults.iter().any(|fault| fault.after.is_some());
        let sketch = self.sketch();
        let plan = sketch.plan(&sketch.everything(), Style::Robust, self.ready);
        if has_trigger(&plan) && !has_trigger(&self.search.best) {
            self.first_or_aimed_again(&sketch, &[plan]);
        }
    }

    /// Shortens all gaps at once. If the system needs one of them, for example for a failover, tries each long one alone.
    fn shorten_gaps(&mut self) {
        let (best, ready) = (self.search.best.clone(), self.ready);
        let squeezed = |most| {
            gaps(&best, ready)
                .into_iter()
                .rev()
                .fold(OpenPlan::clone(&best), |plan, gap| shortened(&plan, gap, most))
        };
        if self.first(GAPS.map(squeezed).to_vec()) {
            return;
        }
        let mut long = gaps(&best, ready);
        long.retain(|(from, until)| until.since(*from) > GAPS[2]);
        // The latest comes first, so that the others stay in place.
        for gap in long.into_iter().rev() {
            self.first(vec![shortened(&self.search.best, gap, GAPS[1])]);
        }
    }

    /// Ends the run soon after the violation. The margin lets the last operation complete even if a fixed system is a little slower.
    fn end_at_violation(&mut self) {
        let Some(at) = self.search.finding.at.filter(|_| !self.keeps_timeline) else { return };
        let end = Time::from_nanos((at + MARGIN).as_nanos().next_multiple_of(STEPS[0].as_nanos()));
        self.first(vec![with_end(&self.search.best, end)]);
    }
}

/// The times between two planned events from `ready` on, in order. The last operation keeps its time until the end of the run.
fn gaps(plan: &OpenPlan, ready: Time) -> Vec<(Time, Time)> {
    let mut times: Vec<Time> = plan.operations.iter().map(|operation| operation.at).collect();
    times.extend(plan.faults.iter().flat_map(|fault| [fault.at, fault.until]));
    times.retain(|&time| time > ready && time < plan.timeline.end);
    times.push(ready);
    times.sort_unstable();
    times.windows(2).map(|pair| (pair[0], pair[1])).collect()
}

/// The same plan, but this gap lasts at most for the time `most`.
fn shortened(plan: &OpenPlan, (from, until): (Time, Time), most: Duration) -> OpenPlan {
    earlier(plan, from + most, until.since(from).saturating_sub(most))
}
