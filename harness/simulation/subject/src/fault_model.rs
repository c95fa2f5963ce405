//! The faults under which a system promises a recovery time, and when a run was within them.
//!
//! A system states which nodes it needs and which degradation it tolerates. It writes no excuses: they follow from this.

use std::ops::Range;

use stormglass_availability::Down;
use stormglass_core::excuse::Disturbance;
use stormglass_core::id::NodeId;
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::tolerance::{Impact, Tolerance};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::plan::Plan;

use crate::whole_run::WholeRun;

/// Given the nodes that work, the regions that are lost; `None` if the rest is not enough to serve.
type LostRegions<'a> = dyn Fn(&dyn Fn(NodeId) -> bool) -> Option<Vec<usize>> + 'a;

/// What a system claims to survive.
pub struct FaultModel<'a> {
    lost_regions: Box<LostRegions<'a>>,
    tolerance: Tolerance,
    failing_disks: bool,
}

/// A time in which a run was within the fault model, and no further region was lost.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Window {
    /// When it began and ended.
    pub span: Range<Time>,
    /// Whether enough nodes have worked since the previous window, and no further region was lost. Only the network or the speed of nodes was
    /// beyond the model in between.
    pub(crate) resumes: bool,
}

impl<'a> FaultModel<'a> {
    /// The system survives while enough nodes work. A node does not work while it is down, paused or cut off.
    ///
    /// `lost_regions` is told which nodes work. It returns the regions that cannot serve with them, or `None` if the system as a whole cannot.
    pub fn new(lost_regions: impl Fn(&dyn Fn(NodeId) -> bool) -> Option<Vec<usize>> + 'a) -> FaultModel<'a> {
        FaultModel {
            lost_regions: Box::new(lost_regions),
            tolerance: Tolerance::default(),
            failing_disks: false,
        }
    }

    /// It also survives this degradation of the nodes that work.
    #[must_use]
    pub const fn tolerating(mut self, tolerance: Tolerance) -> FaultModel<'a> {
        self.tolerance = tolerance;
        self
    }

    /// Whether it survives a node whose disk fails as it survives a node that is down.
    #[must_use]
    pub const fn tolerating_failing_disks(mut self, tolerates: bool) -> FaultModel<'a> {
        self.failing_disks = tolerates;
        self
    }

    /// The times in which a run was within this model, in order. The loss of a further region begins a new one. No other fault does.
    #[must_use]
    pub fn windows<S: System>(&self, run: &WholeRun<'_, S>) -> Vec<Window> {
        self.windows_of(run.plan, run.injected_faults, run.downs, run.ended)
    }

    pub(crate) fn windows_of(
        &self,
        plan: &Plan,
        faults: &[InjectedFault],
        downs: &[Down],
        ended: Time,
    ) -> Vec<Window> {
        let known: Vec<Disturbance> = faults.iter().map(|fault| plan.disturbance(fault)).collect();
        let mut times = vec![Time::ZERO, ended];
        times.extend(faults.iter().flat_map(|fault| [Some(fault.at), fault.until]).flatten());
        times.extend(downs.iter().flat_map(|down| [Some(down.from), down.until]).flatten());
        times.sort_unstable();
        times.dedup();
        let (mut windows, mut before, mut resumes) = (Vec::<Window>::new(), None::<Vec<usize>>, false);
        for pair in times.windows(2) {
            let active =
                known.iter().filter(|it| (it.fault.at..it.fault.until.unwrap_or(ended)).contains(&pair[0]));
            let down =
                downs.iter().filter(|down| (down.from..down.until.unwrap_or(ended)).contains(&pair[0]));
            let (lost, is_mild) =
                self.lost_under(&active.collect::<Vec<_>>(), down.map(|down| down.node).collect());
            resumes &= lost
                .as_ref()
                .zip(before.as_ref())
                .is_some_and(|(lost, before)| lost.iter().all(|region| before.contains(region)));
            if lost.is_some() && is_mild {
                match windows.last_mut().filter(|last| resumes && last.span.end == pair[0]) {
                    Some(last) => last.span.end = pair[1],
                    None => windows.push(Window { span: pair[0]..pair[1], resumes }),
                }
                resumes = true;
            }
            before = lost;
        }
        windows
    }

    /// The lost regions while these faults are active and these nodes are down; `None` if too few nodes work. And whether the other
    /// faults are tolerated.
    fn lost_under(&self, active: &[&Disturbance], mut away: Vec<NodeId>) -> (Option<Vec<usize>>, bool) {
        let mut others = Vec::new();
        for it @ Disturbance { fault, .. } in active {
            match it.impact_under(self.tolerance) {
                Impact::Harmless | Impact::Down => {}
                Impact::Unreachable => away.extend(&fault.nodes),
                Impact::DiskFails if self.failing_disks => away.extend(&fault.nodes),
                impact => others.push((impact, &fault.nodes)),
            }
        }
        let lost = (self.lost_regions)(&|node| !away.contains(&node));
        // A node whose faults together are too harsh is tolerated if the system can do without it, and loses no further region.
        let is_impaired = |node: NodeId| {
            let own: Vec<Impact> =
                others.iter().filter(|(_, nodes)| nodes.contains(&node)).map(|&(impact, _)| impact).collect();
            own.iter().any(|impact| !matches!(impact, Impact::Degraded(..))) || !self.tolerance.covers(&own)
        };
        let is_tolerated = others.is_empty()
            || (self.lost_regions)(&|node| !away.contains(&node) && !is_impaired(node)) == lost;
        (lost, is_tolerated)
    }

    /// Whether the system claims to survive the loss of the nodes of this fault, if nothing else happens.
    pub(crate) fn survives(&self, plan: &Plan, fault: &InjectedFault) -> bool {
        let nodes = plan.cluster.nodes();
        (self.lost_regions)(&|node| fault.on.iter().all(|&index| nodes.get(index) != Some(&node))).is_some()
    }
}
