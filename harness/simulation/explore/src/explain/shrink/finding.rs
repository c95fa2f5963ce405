//! The result of a run, as far as minimization needs it.

use std::sync::Arc;

use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;

pub use crate::identity::Signature;

/// The violation that a run of a plan showed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Identifies the violation.
    pub signature: Signature,
    /// When the violation was complete, if it has a time.
    pub at: Option<Time>,
    /// The ids in the plan of the conflicting operations.
    pub conflicting: Vec<u64>,
    /// When operations were invoked, by their ids in the plan; empty if unknown.
    pub invoked: Vec<(u64, Time)>,
    /// The faults that affected nodes, by index in the plan, each with these nodes.
    pub injected_faults: Vec<(usize, Vec<NodeId>)>,
}

/// The result of running one candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// The violation, if it is the one to preserve.
    pub finding: Option<Finding>,
    /// The cost in simulated events. Equal for equal plans.
    pub work: u64,
}

/// Runs plans. This is the minimizer's only access to a system.
pub trait Trial: Sync {
    /// Runs this plan.
    fn attempt(&self, plan: &Arc<Plan>) -> Attempt;
}
