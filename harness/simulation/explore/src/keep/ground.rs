//! What the forms of a failure stand on, and how far they may depart from it without accusing correct code.

use stormglass_core::check_facts::CheckFacts;
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::Target;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::scenario::Scenario;
use stormglass_subject::judge::{AVAILABILITY, WITHIN_BOUNDS};

use super::evidence::FormName;
use super::file::KeptFile;
use super::form::Form;
use crate::names::PANIC;
use crate::prepare::{Case, PlanSource, Trial};
use crate::run::copies::first_planned;

/// Plans of a form are up to this much slower, or half of it faster.
pub(super) const STRETCH: Ratio = Ratio::from_percent(30);

/// These settings of real programs come from their first start, or are changed by minimizing.
const DERIVED: [&str; 3] = ["set-up", "variables", "change"];

/// The exact plan of a failure, and its scenario.
#[derive(Clone)]
pub(super) struct Ground {
    /// Only its checks count in it.
    pub(super) exact: Trial,
    pub(super) check: String,
    /// The other checks that count, in a plan that was not minimized for one of them.
    pub(super) others: Vec<String>,
    pub(super) scenario: Option<Case>,
    /// Whether the scenario lists this very failure as known. Its entries then accept nothing.
    pub(super) is_known: bool,
}

/// What may differ from the exact plan.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Freedom {
    /// Nothing. Bounds hold only for the plans of their scenario.
    None,
    /// Only the seed. Written faults are the premise of an assertion.
    Seed,
    /// Also the times and the drawn faults. The check holds in every plan.
    Steps,
}

impl Ground {
    pub(super) fn plan(&self) -> &Plan {
        &self.exact.plan
    }

    /// The ground of a plan with several checks. Those that its scenario has turned off do not count.
    pub(super) fn of_whole_plan(exact: &Trial, scenario: Option<&Case>) -> Option<Ground> {
        let counts = |name: &&str| {
            exact.plan.counts(name)
                && scenario
                    .and_then(|it| it.setup.checks.as_ref())
                    .is_none_or(|on| on.iter().any(|it| it == name))
        };
        let names = exact.setup.subject.checks().into_iter().map(|it| it.name).filter(counts);
        let (check, others, scenario) = (PANIC.to_owned(), Vec::new(), scenario.cloned());
        Ground { exact: exact.clone(), check, others, scenario, is_known: false }
            .with_checks(names.map(str::to_owned).collect())
    }

    /// The same with only those of its checks that hold in every plan; `None` if it has no such check.
    pub(super) fn for_any_plan(&self) -> Option<Ground> {
        let holds = |check: &&String| {
            let alone = Ground { check: (*check).clone(), ..self.clone() };
            alone.freedom() == Freedom::Steps
                && !alone.needs_time()
                && (self.scenario.is_some() || !self.exact.is_assertion(check))
        };
        self.with_checks([&self.check].into_iter().chain(&self.others).filter(holds).cloned().collect())
    }

    fn with_checks(&self, checks: Vec<String>) -> Option<Ground> {
        let (check, others) = checks.split_first().map(|(first, others)| (first.clone(), others.to_vec()))?;
        let plan = Plan { checks: Some(checks.clone()), ..self.plan().clone() };
        Some(Ground {
            exact: self.exact.with_times(plan.into()).checked_by(Some(checks)),
            check,
            others,
            ..self.clone()
        })
    }

    pub(super) fn has_check(&self, name: &str) -> bool {
        self.check == name || self.others.iter().any(|it| it == name)
    }

    pub(super) fn scenario(&self) -> Option<&Scenario> {
        match &self.scenario.as_ref()?.source {
            PlanSource::Scenario(scenario) => Some(scenario),
            PlanSource::Plan(..) => None,
        }
    }

    /// The settings that the scenario writes, and of which the plan has another copy.
    pub(super) fn differing_settings(&self) -> Vec<&String> {
        let written = self.scenario().filter(|it| it.modes.is_empty()).into_iter().flat_map(|it| &it.params);
        let differs = |(key, value): &(&String, _)| {
            !DERIVED.contains(&&key[..]) && self.plan().params.get(*key).is_some_and(|own| own != *value)
        };
        written.filter(differs).map(|(key, _)| key).collect()
    }

    /// The ground for seeds that take these settings from the scenario; `None` if there are none.
    pub(super) fn without_differing_settings(&self) -> Option<Ground> {
        let differing = Some(self.differing_settings()).filter(|it| !it.is_empty())?;
        let mut plan = self.plan().clone();
        plan.params.retain(|key, _| differing.iter().all(|it| *it != key));
        Some(Ground { exact: self.exact.with_times(plan.into()), ..self.clone() })
    }

    pub(super) fn is_costly(&self) -> bool {
        self.exact.system.facts().is_costly
    }

    pub(super) fn has_written_faults(&self) -> bool {
        self.plan().faults.iter().any(|it| it.timed().is_some())
    }

    /// Whether the user has written a script, or faults or changes, which the plan may have lost.
    pub(super) fn has_premise(&self) -> bool {
        let is_drill = |it: &Scenario| !it.faults.is_empty() || !it.changes.steps.is_empty();
        self.plan().script.is_some() || self.has_written_faults() || self.scenario().is_some_and(is_drill)
    }

    /// Whether the check reports a lack of service or of delivery, which any system shows if it gets too little time.
    pub(super) fn needs_time(&self) -> bool {
        let (check, facts) = (&self.check[..], CheckFacts::of(self.exact.system.facts()));
        check.ends_with("recovers")
            || facts.about_service.contains(&check)
            || facts.due_after_settling.contains(&check)
    }

    pub(super) fn freedom(&self) -> Freedom {
        if [AVAILABILITY.name, WITHIN_BOUNDS.name, "vacuity"].contains(&&self.check[..]) {
            Freedom::None
        } else if self.plan().script.is_some()
            || self.has_premise() && (self.exact.is_assertion(&self.check) || self.needs_time())
        {
            if self.has_its_premise() { Freedom::Seed } else { Freedom::None }
        } else {
            Freedom::Steps
        }
    }

    /// Whether the plan has the faults and changes of its scenario as they are written.
    fn has_its_premise(&self) -> bool {
        let (Some(scenario), plan) = (self.scenario(), self.plan()) else { return false };
        let has_faults = (0..).zip(&scenario.faults).all(|(index, written)| {
            let own = plan.faults.iter().filter(|it| it.timed() == Some(index));
            let until = |at: Time| {
                written.lasts.map_or(plan.timeline.heal, |lasts| plan.timeline.heal.min(at + lasts))
            };
            own.clone().map(|it| it.at).eq(written.begins().filter(|&at| at <= plan.timeline.end))
                && own.clone().all(|it| {
                    (&it.inject, &it.after) == (&written.inject, &written.after)
                        && [it.at, until(it.at)].contains(&it.until)
                })
        });
        has_faults && scenario.changes.steps.iter().all(|it| plan.changes.steps.contains(it))
    }

    /// Nothing moves before this time. The steps of operators have fixed times, and runs share their boot.
    pub(super) fn start(&self) -> Time {
        let plan = self.plan();
        let changes = plan.changes.steps.iter().map(|it| it.at);
        let fixed = changes.chain(self.exact.setup.subject.programs.last_fixed_time(&self.exact.plan));
        fixed.fold(
            plan.boot.as_ref().map_or(Time::ZERO, |boot| boot.until.min(first_planned(plan))),
            Time::max,
        )
    }

    /// The time from the start to the end of the faults.
    pub(super) fn span(&self) -> Duration {
        self.plan().timeline.heal.max(self.start()).since(self.start()).max(Duration::from_millis(10))
    }

    /// Gives a written fault the targets back that minimizing has replaced with numbers. Returns whether its targets are now as written.
    pub(super) fn restore_targets(&self, fault: &mut PlannedFault) -> bool {
        let written = self
            .scenario()
            .zip(fault.timed())
            .and_then(|(scenario, index)| scenario.faults.get(index as usize));
        let Some(written) = written.filter(|it| it.inject.kind() == fault.inject.kind()) else {
            return false;
        };
        for (own, target) in fault.inject.targets_mut().into_iter().zip(written.inject.targets()) {
            if matches!(own, Target::Nodes(_))
                && !matches!(target, Target::Nodes(_) | Target::One | Target::Random(_))
            {
                *own = target;
            }
        }
        true
    }

    /// Seeds of the scenario that keep only the drawn faults of the kinds which the exact plan has.
    pub(super) fn seeds(&self) -> Option<Form> {
        let is_needed = |kind: &Kind| {
            self.plan().faults.iter().any(|it| it.timed().is_none() && it.inject.kind() == *kind)
        };
        let kinds = Kind::ALL.iter().copied().filter(is_needed).collect();
        self.scenario().map(|_| Form { seeds_with: Some(kinds), ..Form::default() })
    }

    /// A form of a file. Two of them follow from the exact plan, so they are not stored.
    pub(super) fn form(&self, file: &KeptFile, name: FormName) -> Option<Form> {
        match name {
            FormName::Nearby => self.nearby(),
            FormName::Seeds => self.seeds(),
            FormName::Points | FormName::Storm => file.form(name).cloned(),
        }
    }

    /// No storm ends before this time. One that fits into a few milliseconds would be disarmed by a slower start, or by one more wait.
    pub(super) fn earliest_end(&self) -> Time {
        self.scenario()
            .filter(|_| !self.is_costly())
            .map_or(Time::ZERO, |it| Time::ZERO + it.phases.warm_up + it.phases.chaos / 8)
    }

    /// The exact plan with slack; `None` if that could accuse correct code.
    pub(super) fn nearby(&self) -> Option<Form> {
        let mut form = Form::of(self.plan());
        for fault in form.faults.iter_mut().filter(|it| it.timed().is_some()) {
            let has_numbers = fault.inject.targets().iter().any(|it| matches!(it, Target::Nodes(_)));
            if has_numbers && self.plan().cluster.nodes().len() > 1 && !self.restore_targets(fault) {
                return None;
            }
        }
        match self.freedom() {
            Freedom::None => None,
            Freedom::Seed => (!self.needs_time()).then_some(form),
            Freedom::Steps => Some(self.with_slack(form)),
        }
    }

    /// Minimizing has removed all spare time. This gives some back, before the steps and after them.
    pub(super) fn with_slack(&self, mut form: Form) -> Form {
        let (timeline, span) = (self.plan().timeline, self.span());
        (form.slack, form.stretch) = ((span / 8).rough(), Some(STRETCH));
        if self.needs_time() || self.exact.is_assertion(&self.check) && timeline.heal < timeline.end {
            let settle = timeline.settle.since(timeline.heal);
            let written = self.scenario().map_or(settle * 2, |it| it.phases.settle);
            form.insert(
                timeline.settle.max(timeline.heal + Duration::from_nanos(1)),
                written.saturating_sub(settle),
            );
        }
        if let Some(end) = form.timeline.map(|it| it.end).filter(|_| !self.needs_time()) {
            let least = Duration::from_millis(if self.is_costly() { 1000 } else { 50 });
            let operations = form.operations.clone();
            form.insert(end, (span / 2).max(least).rough());
            form.operations = operations;
        }
        form
    }
}
