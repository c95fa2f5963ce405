//! What an engine or a system cannot do is rejected if it was written, and left out if it was only drawn.

use stormglass_plan::configure::known_roles;
use stormglass_plan::fault::Fault;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::points::needs_steps;
use stormglass_plan::problem::Problem;

use stormglass_plan::trigger::{NodeEvent, Trigger};
use stormglass_subject::ConfiguredSystem;

use super::Subject;
use super::{Setup, Trial};

/// Removes from a drawn plan the `buggify` points that its system does not list, the triggers of a system that the kernel cannot run, and the
/// restarts that only the kernel executes, unless the scenario `has_changes` of its own.
pub(super) fn leave_out_absent(
    plan: &mut Plan,
    has_changes: bool,
    system: &dyn ConfiguredSystem,
    setup: &Setup,
) {
    if setup.engine.is_some() && !has_changes {
        plan.changes = Default::default();
    }
    if setup.engine.is_some() {
        plan.faults.iter_mut().for_each(|fault| fault.ends_after = None);
    }
    if !plan.buggify.is_empty() {
        let listed = system.buggify_points();
        plan.buggify.retain(|point, _| listed.contains(&&point[..]));
    }
    if !setup.subject.engines.kernel {
        plan.faults.iter_mut().filter(|fault| fault.timed().is_none()).for_each(|fault| fault.after = None);
    }
}

/// Returns an error if the plan has something that the engine cannot do.
pub(crate) fn check(Trial { setup, plan, .. }: &Trial, is_saved: bool) -> Result<(), Problem> {
    let Some(engine) = &setup.engine else { return Ok(()) };
    if !plan.changes.steps.is_empty() {
        setup.needs_kernel("changed by an operator")?;
    }
    if !plan.order.is_empty() {
        setup.needs_kernel("given an order of its operations")?;
    }
    if !plan.waits.is_empty() || !plan.names.is_empty() {
        setup.needs_kernel("given operations that wait, or `names`")?;
    }
    if plan.faults.iter().any(|fault| fault.ends_after.is_some()) {
        setup.needs_kernel("given faults that end at a point")?;
    }
    if plan.boot.is_some() {
        setup.needs_kernel("begun with the boot of another seed")?;
    }
    for (index, fault @ PlannedFault { after, inject, .. }) in plan.faults.iter().enumerate() {
        // Other engines show the steps of state machines to the world, but not what applications send.
        let is_unseen = |trigger: &Trigger| needs_steps(trigger) || !setup.subject.engines.kernel;
        if after.as_ref().is_some_and(is_unseen) {
            let what = format!("a fault cannot wait for this event on {}, only in the kernel", engine.name);
            return Err(
                Problem::new(format!("faults[{index}].after"), what).help("remove `after`, or the engine")
            );
        }
        if let Some(why) = engine.lacks(inject.kind()) {
            let path = match fault.timed() {
                _ if is_saved => format!("faults[{index}].inject"),
                Some(timed) => format!("fault[{timed}].inject"),
                None => "nemesis".to_owned(),
            };
            return Err(Problem::new(
                path,
                format!("{} cannot be injected on {}: {why}", inject.name(), engine.name),
            ));
        }
    }
    Ok(())
}

/// Returns an error if the system, with the settings of this plan, cannot run it.
pub(crate) fn check_plan(
    subject: &Subject,
    system: &dyn ConfiguredSystem,
    plan: &Plan,
) -> Result<(), Problem> {
    if plan.script.is_some() && subject.checks().iter().all(|it| it.name != stormglass_plan::script::CHECK) {
        return Err(Problem::new("script", "the plan was made for a script, and the test has none"));
    }
    system.check_cluster(plan)?;
    plan.check_buggify(&system.buggify_points())?;
    check_faults(subject, system, "faults", &mut plan.faults.iter().map(|it| &it.inject))?;
    check_triggers(subject, system, "faults", &mut plan.faults.iter().map(|it| it.after.as_ref()))?;
    let faults = plan.faults.iter().map(|fault| &fault.inject);
    let roles = system.roles();
    known_roles(subject.name, &roles, faults, |index| format!("faults[{index}].inject"))
}

/// Returns an error for the first fault that has no meaning for the system. `list` is the key of the faults in their file.
pub(super) fn check_faults(
    subject: &Subject,
    system: &dyn ConfiguredSystem,
    list: &str,
    faults: &mut dyn Iterator<Item = &Fault>,
) -> Result<(), Problem> {
    let unfit =
        faults.enumerate().find_map(|(index, fault)| Some((index, fault, fault.unfit(system.facts())?)));
    unfit.map_or(Ok(()), |(index, fault, why)| {
        Err(unfit_for(subject, format!("{list}[{index}].inject"), fault.kind(), why))
    })
}

/// The same for their triggers. Only real programs tell of their logs, renames and conditions.
pub(super) fn check_triggers(
    subject: &Subject,
    system: &dyn ConfiguredSystem,
    list: &str,
    triggers: &mut dyn Iterator<Item = Option<&Trigger>>,
) -> Result<(), Problem> {
    let is_unknown =
        |event: &NodeEvent| event.needs_operating_system() && !system.facts().has_operating_system;
    let unknown =
        triggers.enumerate().find_map(|(index, it)| Some((index, it?.node_event().filter(is_unknown)?)));
    unknown.map_or(Ok(()), |(index, event)| {
        let what = format!("{} runs no real program, so no fault can wait until {event}", subject.name);
        Err(Problem::new(format!("{list}[{index}].after"), what).help("choose another kind of event"))
    })
}

/// The same for the kinds that a nemesis names.
pub(super) fn check_kinds(
    subject: &Subject,
    system: &dyn ConfiguredSystem,
    kinds: &[Kind],
) -> Result<(), Problem> {
    let unfit =
        kinds.iter().enumerate().find_map(|(index, &kind)| Some((index, kind, kind.unfit(system.facts())?)));
    unfit.map_or(Ok(()), |(index, kind, why)| {
        Err(unfit_for(subject, format!("nemesis.faults[{index}]"), kind, why))
    })
}

fn unfit_for(subject: &Subject, path: String, kind: Kind, why: &str) -> Problem {
    Problem::new(path, format!("this `{kind}` cannot be injected into {}: {why}", subject.name))
}
