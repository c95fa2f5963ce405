//! What an engine or a system cannot do is rejected if it was written, and left out if it was only drawn.

use stormglass_plan::plan::{OpenPlan, OpenPlannedFault};
use stormglass_plan::problem::Problem;
use stormglass_plan::trigger::Trigger;
use stormglass_subject::ConfiguredSystem;

use super::{Setup, Trial};

/// Removes from a drawn plan the `buggify` points that its system does not list, and the triggers of a system that the kernel cannot run.
/// Returns whether there were any.
pub(super) fn leave_out_absent(plan: &mut OpenPlan, system: &dyn ConfiguredSystem, setup: &Setup) -> bool {
    let count =
        |plan: &OpenPlan| plan.buggify.len() + plan.faults.iter().filter(|it| it.after.is_some()).count();
    let before = count(plan);
    if !plan.buggify.is_empty() {
        let listed = system.buggify_points();
        plan.buggify.retain(|point, _| listed.contains(&&point[..]));
    }
    if !setup.subject.engines().kernel {
        plan.faults.iter_mut().for_each(|fault| fault.after = None);
    }
    count(plan) < before
}

/// Returns an error if the plan has something that the engine cannot do.
pub(super) fn check(Trial { setup, plan, .. }: &Trial, is_saved: bool) -> Result<(), Problem> {
    let Some(engine) = &setup.engine else { return Ok(()) };
    if !plan.changes.steps.is_empty() {
        setup.needs_kernel("changed by an operator")?;
    }
    for (index, fault @ OpenPlannedFault { after, inject, .. }) in plan.faults.iter().enumerate() {
        // Other engines show the steps of state machines to the world, but not what applications send.
        let is_unseen = |trigger: &Trigger| trigger.operation().is_some() || !setup.subject.engines().kernel;
        if after.as_ref().is_some_and(is_unseen) {
            let what = format!("a fault cannot wait for this event on {}, only in the kernel", engine.name);
            return Err(
                Problem::new(format!("faults[{index}].after"), what).help("remove `after`, or the engine")
            );
        }
        if let Some(why) = engine.lacks_kind(inject.kind()) {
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
