//! The events of a run that affect availability: faults, node downtimes, leader changes and lost writes.
//!
//! These are plain lists, so any engine can fill them in, and so can the logs of a real cluster.

use std::collections::BTreeSet;
use std::fmt;

use stormglass_core::history::OperationId;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;

/// The events of a cluster, in any order. Lists are empty if nothing is known.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterEvents {
    /// The faults that were injected.
    pub faults: Vec<FaultSpan>,
    /// The downtimes of nodes.
    pub downs: Vec<Down>,
    /// When nodes became leaders, and when others detected the loss of a leader.
    pub leadership: Vec<Leadership>,
    /// Acknowledged writes that another checker found to be lost.
    pub lost: BTreeSet<OperationId>,
}

/// One fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    /// Its name, such as `isolate`.
    pub name: String,
    /// When it began.
    pub begin: Time,
    /// When it ended; equal to `begin` for a fault without duration.
    pub end: Time,
    /// The affected nodes; empty if it affects no particular node.
    pub nodes: Vec<NodeId>,
}

/// A downtime of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Down {
    /// The node.
    pub node: NodeId,
    /// When it went down.
    pub from: Time,
    /// When it was up again; `None` if it never was.
    pub until: Option<Time>,
}

/// A change of leadership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// When it happened.
    pub at: Time,
    /// What happened.
    pub what: LeadershipChange,
}

/// The kinds of leadership changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeadershipChange {
    /// This node detected that the leader may be lost: it began an election, or a monitor raised the alarm.
    SuspectedLoss(NodeId),
    /// This node became leader, primary or lease holder.
    BecameLeader(NodeId),
    /// This leader took another role.
    SteppedDown(NodeId),
}

/// A possible cause of an outage or a failover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A fault, by its index in [`ClusterEvents::faults`].
    Fault(usize),
    /// A node downtime, by its index in [`ClusterEvents::downs`].
    Down(usize),
}

impl ClusterEvents {
    /// When the cause began and ended.
    #[must_use]
    pub fn span(&self, cause: Cause) -> (Time, Time) {
        match cause {
            Cause::Fault(index) => (self.faults[index].begin, self.faults[index].end),
            Cause::Down(index) => (self.downs[index].from, self.downs[index].until.unwrap_or(Time::MAX)),
        }
    }

    /// All causes: faults, then node downtimes.
    pub(super) fn causes(&self) -> impl Iterator<Item = Cause> + '_ {
        let faults = (0..self.faults.len()).map(Cause::Fault);
        faults.chain((0..self.downs.len()).map(Cause::Down))
    }

    /// Describes several causes. A downtime is left out if one of the faults explains it.
    #[must_use]
    pub fn describe_all(&self, causes: &[Cause]) -> Vec<String> {
        let faults = causes.iter().filter_map(|cause| match cause {
            Cause::Fault(index) => Some(&self.faults[*index]),
            Cause::Down(_) => None,
        });
        let is_known = |down: &Down| {
            let mut faults = faults.clone();
            faults.any(|fault| {
                fault.nodes.contains(&down.node) && (fault.begin..=fault.end).contains(&down.from)
            })
        };
        let shown = causes.iter().filter(|cause| match cause {
            Cause::Fault(_) => true,
            Cause::Down(index) => !is_known(&self.downs[*index]),
        });
        shown.map(|&cause| self.describe(cause)).collect()
    }

    /// Describes a cause: `isolate on n3 from 1.500s`.
    #[must_use]
    pub fn describe(&self, cause: Cause) -> String {
        match cause {
            Cause::Fault(index) => self.faults[index].to_string(),
            Cause::Down(index) => {
                let Down { node, from, .. } = self.downs[index];
                format!("{node} down from {from}")
            }
        }
    }
}

impl fmt::Display for FaultSpan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)?;
        let names: Vec<String> = self.nodes.iter().map(ToString::to_string).collect();
        if !names.is_empty() {
            write!(f, " on {}", names.join(", "))?;
        }
        match self.begin == self.end {
            true => write!(f, " at {}", self.begin),
            false => write!(f, " from {}", self.begin),
        }
    }
}
