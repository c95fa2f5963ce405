//! Makes a small plan easier to read, with a few runs beyond the budget.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::{Disks, Network, Plan};

use super::sketch::Style;
use super::timing::{gaps, shortened, with_end};
use super::{CostlySearch, RUN};
use crate::explain::shrink::pass::{self, changed};

/// The work for polishing, in runs of the original plan.
const RUNS: u64 = 10;
const FEW_RUNS: u64 = 3;
/// How long the run continues after the violation.
const MARGIN: Duration = Duration::from_secs(1);
/// The longest gaps that are tried between two planned events.
const GAPS: [Duration; 3] = [Duration::from_millis(100), Duration::from_secs(1), Duration::from_secs(3)];
/// The steps to which times are rounded.
const STEPS: [Duration; 3] =
    [Duration::from_millis(100), Duration::from_millis(10), Duration::from_millis(1)];

impl CostlySearch<'_> {
    pub(super) fn polish(&mut self, is_short: bool) {
        self.search.grant(RUN * if is_short { FEW_RUNS } else { RUNS });
        self.remove_unused();
        self.narrow_preemptions();
        self.anchor();
        self.remove_changes();
        if !self.keeps_timeline {
            self.shorten_gaps();
        }
        if !is_short {
            self.remove_noise();
            self.remove_clients();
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
            let mut plan = Plan::clone(&self.search.best);
            plan.operations
                .retain(|operation| sketch.operations().iter().any(|used| used.id == operation.id));
            plan.faults.retain(|fault| sketch.faults().iter().any(|used| used.id == fault.id));
            self.first(vec![plan]);
        }
    }

    /// Lets a fault wait for an answer if none does yet, so that the plan still fails after small changes of the system.
    fn anchor(&mut self) {
        let has_trigger = |plan: &Plan| plan.faults.iter().any(|fault| fault.after.is_some());
        let sketch = self.sketch();
        let plan = self.candidate(&sketch, &sketch.everything(), Style::Robust);
        if has_trigger(&plan) && !has_trigger(&self.search.best) {
            self.first_or_aimed_again(&sketch, plan);
        }
    }

    /// Removes what an operator does: everything, or else one step after the other.
    fn remove_changes(&mut self) {
        let mut index = 0;
        if !self.search.best.changes.steps.iter().any(|step| self.search.keeps(step)) {
            self.first(vec![changed(&*self.search.best, |plan| plan.changes = Default::default())]);
        }
        while let Some(step) = self.search.best.changes.steps.get(index) {
            let plan = changed(&*self.search.best, |plan| drop(plan.changes.steps.remove(index)));
            index += usize::from(self.search.keeps(step) || !self.first(vec![plan]));
        }
        index = 0;
        while let Some((params, step)) = self.subject.programs.without_change(&self.search.best.params, index)
        {
            let plan = changed(&*self.search.best, |plan| plan.params = params);
            index += usize::from(self.search.keeps(&step) || !self.first_or_reseeded(plan));
        }
    }

    /// Replaces the network and the disks by the usual ones, so that those that stay belong to the cause.
    fn remove_noise(&mut self) {
        let network = |plan: &mut Plan| (plan.network, plan.quiet_end) = (Network::default(), false);
        let disk = |plan: &mut Plan| plan.disk = Disks::default();
        let best = self.search.best.clone();
        let (without_network, without_disk) = (changed(&*best, network), changed(&*best, disk));
        if !self.first_or_reseeded(changed(&without_network, disk)) {
            self.first(vec![without_network, without_disk]);
        }
        // A failure that needs torn sectors rarely needs the drawn time of a sync too.
        let (best, usual) = (self.search.best.clone(), Disks::default());
        if best.disk.atomic_write != usual.atomic_write && best.disk.sync != usual.sync {
            self.first_or_reseeded(changed(&*best, |plan| plan.disk.sync = usual.sync.clone()));
        }
    }

    /// Gives the operations to fewer clients, and removes the others. Only the last step needs another boot, so it also gives the boot
    /// the network and the disks of the plan.
    fn remove_clients(&mut self) {
        let best = self.search.best.clone();
        self.first(vec![pass::renamed(&best, |_| 0), pass::packed(&best)]);
        let mut plan = pass::without_idle_clients(&self.search.best);
        if let Some(boot) = &mut plan.boot {
            (boot.network, boot.disk) = (plan.network.clone(), plan.disk.clone());
        }
        self.first_or_reseeded(plan);
    }

    /// Runs a candidate, and again under another seed if it passes. Returns whether there is a new best plan.
    fn first_or_reseeded(&mut self, plan: Plan) -> bool {
        let other = self.with_new_seed(plan.clone(), std::slice::from_ref(&plan));
        plan != *self.search.best && self.first(vec![plan, other])
    }

    /// Shortens all gaps at once. If the system needs one of them, for example for a failover, tries each long one alone.
    fn shorten_gaps(&mut self) {
        let (best, ready) = (self.search.best.clone(), self.ready());
        let squeezed = |most| {
            gaps(&best, ready)
                .into_iter()
                .rev()
                .fold(Plan::clone(&best), |plan, gap| shortened(&plan, gap, most))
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
        let can_move = !self.keeps_timeline || self.needs_settle_phase();
        let Some(at) = self.search.finding.at.filter(|_| can_move) else { return };
        let end = Time::from_nanos((at + MARGIN).as_nanos().next_multiple_of(STEPS[0].as_nanos()));
        self.first(vec![with_end(&self.search.best, end)]);
    }
}
