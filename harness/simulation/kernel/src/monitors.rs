//! The monitors of a run, and what they have found.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::history::Retractions;
use stormglass_core::monitor::Monitor;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::reach::Reachable;
use stormglass_core::system::System;
use stormglass_core::verdict::Verdict;
use stormglass_plan::plan::Plan;

use crate::compiled_once::CompiledOnce;
use crate::user_values::UserValues;

/// The check of the verdict that a run has reached a limit.
pub(crate) const LIMITS: &str = "limits";

/// With this many verdicts, also the monitors of continuing checks stop at their next one.
const MAX_VERDICTS: usize = 1000;

/// For one of this many events, the monitors that are left out are asked whether they read it. A prime does not fall into step with a protocol.
const AUDITED: u64 = 61;

#[derive(Clone)]
pub(crate) struct Monitors<S: System> {
    /// Those that are still called.
    running: UserValues<Box<dyn Monitor<S>>>,
    /// Those that have reported a verdict.
    stopped: UserValues<Box<dyn Monitor<S>>>,
    /// For each frequent kind of event that has happened, the indexes of the running monitors that read it.
    readers: Vec<Option<Vec<usize>>>,
    findings: CompiledOnce<Findings>,
}

/// The part that does not depend on the system, so it is compiled only once.
#[derive(Clone, Default)]
pub(crate) struct Findings {
    verdicts: Vec<Verdict>,
    /// Whether a monitor has reported a limit, which stops the run.
    is_at_limit: bool,
    /// The monitors that run only to report lost writes or a limit, because their check is off or has reported a verdict.
    muted: Vec<&'static str>,
    /// How many events and crashes the monitors have seen.
    events: u64,
    /// How many cases each check had judged when faults exceeded the budget. If it is violated later, its further cases are excused.
    within_budget: Option<Vec<(&'static str, u64)>>,
}

impl<S: System> Monitors<S> {
    pub(crate) fn new(system: &S, plan: &Plan) -> Monitors<S> {
        let (mut running, mut findings) = (UserValues(system.monitors()), Findings::default());
        let mut index = 0;
        while let Some(monitor) = running.get(index) {
            let is_needed = S::HAS_OS || monitor.name() == LIMITS;
            match findings.counts(monitor.name(), plan) || is_needed || monitor.retractions().is_some() {
                true => index += 1,
                false => drop(running.remove(index)),
            }
        }
        Monitors {
            running,
            stopped: UserValues(Vec::new()),
            readers: Vec::new(),
            findings: CompiledOnce(findings),
        }
    }

    /// The verdicts so far, in order.
    pub(crate) fn verdicts(&self) -> &[Verdict] {
        &self.findings.verdicts
    }

    /// Whether a monitor has reported a limit.
    #[inline]
    pub(crate) const fn is_at_limit(&self) -> bool {
        self.findings.0.is_at_limit
    }

    /// Adds a verdict that does not come from a monitor.
    pub(crate) fn report(&mut self, verdict: Verdict) {
        self.findings.verdicts.push(verdict);
    }

    /// Passes an event to the monitors that read it.
    #[inline]
    pub(crate) fn observe_event(
        &mut self,
        event: &S::Event,
        mut call: impl FnMut(&mut dyn Monitor<S>) -> Verdict,
    ) {
        let kind = S::frequent_kind(event).map(usize::from);
        let Some(Some(readers)) = kind.and_then(|kind| self.readers.get(kind)) else {
            if let Some(kind) = kind {
                self.find_readers(kind, event);
            }
            return self.observe(call);
        };
        self.findings.events += 1;
        if self.findings.events.is_multiple_of(AUDITED) {
            let reader = |index: usize| self.running[index].reads(event).then(|| self.running[index].name());
            self.findings.audit(readers, self.running.len(), &reader);
        }
        for &index in readers {
            let verdict = call(&mut *self.running[index]);
            if !matches!(verdict, Verdict::Ok) {
                let next = index + usize::from(self.continues_after(index, verdict));
                return self.check_from(next, call);
            }
            std::mem::forget(verdict);
        }
    }

    #[cold]
    fn find_readers(&mut self, kind: usize, event: &S::Event) {
        set_readers(&mut self.readers, kind, self.running.len(), &|index| self.running[index].reads(event));
    }

    /// Passes an event or a crash to all monitors.
    pub(crate) fn observe(&mut self, call: impl FnMut(&mut dyn Monitor<S>) -> Verdict) {
        self.findings.events += 1;
        self.check(call);
    }

    /// Calls all monitors. One that reports a verdict stops, unless it reports lost writes.
    pub(crate) fn check(&mut self, call: impl FnMut(&mut dyn Monitor<S>) -> Verdict) {
        self.check_from(0, call);
    }

    fn check_from(&mut self, mut index: usize, mut call: impl FnMut(&mut dyn Monitor<S>) -> Verdict) {
        while let Some(monitor) = self.running.get_mut(index) {
            let verdict = call(&mut **monitor);
            if matches!(verdict, Verdict::Ok) {
                // It owns nothing, and dropping it would be a call for each monitor and event.
                std::mem::forget(verdict);
                index += 1;
            } else {
                index += usize::from(self.continues_after(index, verdict));
            }
        }
    }

    #[cold]
    fn continues_after(&mut self, index: usize, verdict: Verdict) -> bool {
        let name = self.running[index].name();
        let is_limit = matches!(&verdict, Verdict::Unknown(undecided) if undecided.check == LIMITS);
        self.findings.is_at_limit |= is_limit;
        let only_watches_limits = S::HAS_OS && self.findings.muted.contains(&name);
        if S::OPERATING_SYSTEM.is_some_and(|os| os.continues_after_violation(name))
            && !only_watches_limits
            && self.findings.verdicts.len() < MAX_VERDICTS
        {
            self.findings.verdicts.push(verdict);
            return true;
        }
        if is_limit || (!only_watches_limits && self.running[index].retractions().is_none()) {
            self.findings.verdicts.push(verdict);
            self.stopped.push(self.running.remove(index));
            self.readers.clear();
            return false;
        }
        if !self.findings.muted.contains(&name) {
            self.findings.verdicts.push(verdict);
            self.findings.muted.push(name);
        }
        true
    }

    /// Faults have exceeded the budget.
    #[cold]
    pub(crate) fn exceed_budget(&mut self) {
        if self.findings.within_budget.is_none() {
            let checks = self.coverage();
            self.findings.exceed_budget(&checks);
        }
    }

    /// The cases of each check. Monitors with the same name are one check.
    fn coverage(&self) -> Vec<(&'static str, Coverage)> {
        let mut checks = Vec::new();
        for monitor in self.stopped.iter().chain(self.running.iter()) {
            self.findings.add_cases(&mut checks, monitor.name(), monitor.coverage());
        }
        checks
    }

    /// The verdicts, the figures and the retractions. Monitors that still run have figures only if the run has ended.
    pub(crate) fn finish(
        mut self,
        plan: &Plan,
        has_ended: bool,
        counts: &mut Counts,
    ) -> (Vec<Verdict>, Vec<Figure>, Vec<Retractions>) {
        let (mut figures, mut retractions) = (Vec::new(), Vec::new());
        for monitor in self.stopped.iter().chain(self.running.iter().filter(|_| has_ended)) {
            figures.append(&mut monitor.figures());
            monitor.add_counts(counts);
        }
        take_conditions(&mut figures, counts);
        for monitor in self.running.iter() {
            retractions.extend(monitor.retractions());
        }
        self.findings.add_counts(self.coverage(), plan, counts);
        self.stopped.end();
        self.running.end();
        (self.findings.0.verdicts, figures, retractions)
    }
}

/// A monitor returns its conditions among its figures.
fn take_conditions(figures: &mut Vec<Figure>, counts: &mut Counts) {
    let conditions = figures.extract_if(.., |figure| figure.is_condition);
    counts.reached.extend(conditions.map(|it| (Reachable::Condition, it.name, it.value > 0.0)));
}

fn set_readers(
    readers: &mut Vec<Option<Vec<usize>>>,
    kind: usize,
    monitors: usize,
    reads: &dyn Fn(usize) -> bool,
) {
    readers.resize(readers.len().max(kind + 1), None);
    readers[kind] = Some((0..monitors).filter(|&index| reads(index)).collect());
}

impl Findings {
    /// Whether the plan counts this check. Otherwise it is muted.
    fn counts(&mut self, name: &'static str, plan: &Plan) -> bool {
        self.muted.extend((!plan.counts(name)).then_some(name));
        plan.counts(name)
    }

    /// A check cannot pass if its monitor reads an event and is not among the `readers` of its kind.
    fn audit(&mut self, readers: &[usize], monitors: usize, reader: &dyn Fn(usize) -> Option<&'static str>) {
        for name in (0..monitors).filter(|index| !readers.contains(index)).filter_map(reader) {
            let reason = "it has missed events, because `frequent_kind` gives one number to events that it reads and to others";
            let verdict = Verdict::unknown(name, reason);
            if !self.muted.contains(&name) && !self.verdicts.contains(&verdict) {
                self.verdicts.push(verdict);
            }
        }
    }

    fn exceed_budget(&mut self, checks: &[(&'static str, Coverage)]) {
        self.within_budget = Some(checks.iter().map(|(name, coverage)| (*name, coverage.judged)).collect());
    }

    fn add_cases(
        &self,
        checks: &mut Vec<(&'static str, Coverage)>,
        name: &'static str,
        own: Option<Coverage>,
    ) {
        match (checks.iter_mut().find(|(known, _)| *known == name), own) {
            (Some((_, known)), Some(own)) => *known = known.plus(own),
            (Some(_), None) => {}
            (None, _) => checks.push((name, own.unwrap_or(Coverage::new(Coverage::EVENTS, self.events, 0)))),
        }
    }

    fn add_counts(&self, checks: Vec<(&'static str, Coverage)>, plan: &Plan, counts: &mut Counts) {
        for (name, coverage) in checks.into_iter().filter(|(name, _)| plan.counts(name)) {
            let limit = self.within_budget.iter().flatten().find(|(known, _)| *known == name);
            let limit = limit.filter(|_| self.verdicts.iter().any(|verdict| verdict.check() == name));
            coverage.judged_at_most(limit.map_or(u64::MAX, |&(_, judged)| judged)).add_to(name, counts);
        }
    }
}
