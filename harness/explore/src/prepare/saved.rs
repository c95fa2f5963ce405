//! Reads a saved plan, and checks it against its system.

use std::sync::Arc;

use stormglass_files::{Diagnostics, Source};
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Expect;
use stormglass_subject::AnySystem;

use super::checks::known_checks;
use super::{PlanSource, Prepared, Setup, support};

/// A saved plan that fits its system.
pub(crate) struct Saved {
    pub(crate) expect: Option<Expect>,
    pub(crate) prepared: Prepared,
    /// The same without the planted bug, if the plan has one.
    pub(crate) correct_version: Option<Prepared>,
}

impl Saved {
    pub(crate) fn read(subject: &Arc<dyn AnySystem>, source: &Source) -> Result<Saved, Diagnostics> {
        let mut plan = source.plan_with(&[subject.name()], &|op, path| subject.read_operation(op, path))?;
        let mut warnings = subject.migrations().apply_to_plan(&mut plan);
        warnings.extend(subject.changed_inputs(&plan));
        Saved::of(subject, plan, warnings).map_err(|problem| source.diagnose_each(&problem))
    }

    pub(crate) fn of(
        subject: &Arc<dyn AnySystem>,
        plan: Plan,
        warnings: Vec<String>,
    ) -> Result<Saved, Problem> {
        let system = subject.configure(plan.configuration())?;
        support::check_plan(&**subject, &*system, &plan)?;
        known_checks(&subject.checks(), &subject.migrations(), plan.checks.as_deref(), plan.expect.as_ref())?;
        let setup = Setup {
            subject: subject.clone(),
            engine: subject.engines().choose(plan.engine.as_deref())?,
            checks: plan.checks.clone(),
            written: Arc::default(),
            is_drill: plan.outages.is_none() && plan.faults.iter().all(|fault| fault.timed().is_some()),
            known: Arc::default(),
            promises: Arc::default(),
            measures: false,
            search: Default::default(),
            tried: None,
            residents: stormglass_plan::boot::are_shared(system.facts()).then(Arc::default),
            #[cfg(feature = "command")]
            logs: None,
        };
        let (seed, expect) = (plan.seed, plan.expect.clone());
        let prepared = Prepared {
            setup,
            system,
            source: PlanSource::Plan(Arc::new(plan)),
            with_waits: None,
            recent: Arc::default(),
            settled: Arc::default(),
            rounds: Arc::default(),
            surveyed: None,
            warnings,
        };
        let correct_version = prepared.draw(&prepared.source, seed)?.correct_version()?.map(|correct| {
            Prepared { system: correct.system, source: PlanSource::Plan(correct.plan), ..prepared.clone() }
        });
        Ok(Saved { expect, prepared, correct_version })
    }
}
