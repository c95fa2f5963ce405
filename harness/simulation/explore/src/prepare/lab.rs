//! The experiments that a system designs itself, such as those of a resilience report.

use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;

use super::watch::Look;
use crate::report::Report;
use crate::resilience::{Experiment, Resilience};

/// Designs and judges experiments. Equal calls must have equal results, on any thread and in any order.
pub trait Survey: Send + Sync {
    /// The result before the first experiment; `None` if there is nothing to survey.
    fn begin(&self, lab: &dyn Lab) -> Option<Resilience>;

    /// The names of all experiments, as in that result. They may cost less.
    fn names(&self, lab: &dyn Lab) -> Option<Vec<String>>;

    /// Runs the experiment with this index, and whatever confirms its result.
    fn conduct(&self, lab: &dyn Lab, index: usize) -> Option<Conducted>;
}

/// Runs plans of one scenario.
pub trait Lab {
    /// A plan without faults, on a network that loses nothing.
    fn calm_plan(&self) -> Option<Plan>;

    /// Runs a plan with the same settings. Others are likely to be the same until `shared`. `look` gets the run at its end.
    fn run(&self, plan: &Plan, shared: Time, look: Look) -> Report;
}

/// An experiment with the plan that counts for it.
pub struct Conducted {
    pub plan: Plan,
    pub report: Report,
    pub experiment: Experiment,
}
