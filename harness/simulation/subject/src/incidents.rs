//! The faults and the steps of operators that a run has had. Either can interrupt a service or lose its data, so rules treat both alike.

use std::fmt;
use std::ops::Range;

use stormglass_core::id::NodeId;
use stormglass_core::numbered::sort_by_number;
use stormglass_core::time::Time;
use stormglass_core::tolerance::Impact;
use stormglass_plan::plan::Plan;

use crate::FinishedRun;
use crate::measuring::span_of;

/// A fault that had a target, or a step of an operator.
#[derive(Clone, Debug)]
pub struct Incident {
    pub origin: Origin,
    /// The kind of the fault, or `change`.
    pub kind: &'static str,
    pub span: Range<Time>,
    /// What a step does is unknown, so it counts as a crash.
    pub impact: Impact,
    /// Empty for a step.
    pub nodes: Vec<NodeId>,
}

/// Where an incident comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The `[[fault]]` with this index.
    Written(u64),
    Drawn,
    /// The step with this name.
    Step(String),
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Origin::Written(index) => write!(f, "fault[{index}]"),
            Origin::Drawn => f.write_str("drawn faults"),
            Origin::Step(name) => f.write_str(name),
        }
    }
}

/// All incidents, in order of their beginnings.
#[must_use]
pub fn incidents(plan: &Plan, run: &FinishedRun) -> Vec<Incident> {
    let hit = run
        .injected_faults
        .iter()
        .filter(|it| !it.on.is_empty() || !it.effect.is_none() && it.effect.spared == 0);
    let faults = hit.map(|injected| {
        let it = plan.disturbance(injected);
        Incident {
            origin: plan.faults[injected.fault].timed().map_or(Origin::Drawn, Origin::Written),
            kind: it.fault.kind,
            span: span_of(injected, run.stats.ended),
            impact: it.impact,
            nodes: it.fault.nodes,
        }
    });
    let mut all: Vec<Incident> = faults.chain(steps(run)).collect();
    sort_by_number(&mut all, |it| it.span.start.as_nanos());
    all
}

pub(crate) fn steps(run: &FinishedRun) -> impl Iterator<Item = Incident> {
    run.counts.steps.iter().map(|&(ref name, at)| Incident {
        origin: Origin::Step(name.clone()),
        kind: "change",
        span: at..at,
        impact: Impact::Down,
        nodes: Vec::new(),
    })
}
