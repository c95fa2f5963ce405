//! What a supervisor of containers knows about all nodes of a run, and the order in which it lets them start.
//!
//! The *set-up* ends when all nodes have been ready or have finished, and the commands in `once-ready` have run. With test commands, it ends when a
//! program has said so and the command `first_` has run. Containers then sync their disks, as if they had run for a while.

use std::collections::BTreeMap;

use stormglass_core::commons::{Commons, State};
use stormglass_core::id::NodeId;
use stormglass_files::programs::Dependency;
use stormglass_linux::SharedFiles;

use super::assertions::Assertions;
use super::commands::Starts;
use super::group::Group;
use super::layout::Member;
use super::programs::Cx;
use super::workloads::WorkloadKind;

#[derive(Clone, Default)]
pub(super) struct Supervisor {
    pub(super) files: SharedFiles,
    pub(super) assertions: Assertions,
    pub(super) starts: Starts,
    reached: BTreeMap<NodeId, Reached>,
    /// Whether a program has said that the set-up is complete.
    pub(super) is_signalled: bool,
    pub(super) is_set_up: bool,
    /// Whether a node has reported that.
    pub(super) is_announced: bool,
    /// Counts the things that have happened for the first time.
    pub(super) progress: u64,
}

/// What a node has done at any time of the run.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Reached {
    pub(super) has_started: bool,
    pub(super) was_ready: bool,
    pub(super) has_listened: bool,
    pub(super) has_finished: bool,
    /// How many of the commands in `once-ready` it has run.
    pub(super) steps: usize,
}

impl State for Supervisor {
    fn copy(&self) -> Box<dyn State> {
        Box::new(self.clone())
    }
}

impl Supervisor {
    pub(super) fn of<'c>(cx: &'c mut Cx<'_>) -> &'c mut Supervisor {
        cx.commons().state()
    }

    /// Changes the supervisor, and tells all hosts.
    pub(super) fn change(member: &Member, cx: &mut Cx<'_>, change: impl FnOnce(&mut Supervisor)) {
        let supervisor = Supervisor::of(cx);
        change(supervisor);
        supervisor.progress += 1;
        supervisor.starts.advance(supervisor.is_signalled);
        supervisor.is_set_up |= match member.programs.promises.workload {
            WorkloadKind::Commands => supervisor.starts.has_begun(),
            _ => {
                supervisor.are_all_ready(member)
                    && member
                        .layout
                        .cluster
                        .nodes()
                        .iter()
                        .all(|&node| !supervisor.has_steps_left(node, member))
            }
        };
        let (is_set_up, commons) = (supervisor.is_set_up, cx.commons());
        commons.holds_faults &= !is_set_up;
        wake_all(member, commons);
    }

    /// Notes what the node `member` has done.
    pub(super) fn note(member: &Member, cx: &mut Cx<'_>, note: impl FnOnce(&mut Reached)) {
        let Some(node) = member.address.node().filter(|_| member.programs.promises.is_supervised) else {
            return;
        };
        let before = Supervisor::of(cx).reached(node);
        let mut after = before;
        note(&mut after);
        if after != before {
            Supervisor::change(member, cx, |supervisor| _ = supervisor.reached.insert(node, after));
        }
    }

    pub(super) fn reached(&self, node: NodeId) -> Reached {
        self.reached.get(&node).copied().unwrap_or_default()
    }

    pub(super) fn finished(&self) -> usize {
        self.reached.values().filter(|it| it.has_finished).count()
    }

    pub(super) fn are_all_ready(&self, member: &Member) -> bool {
        member.layout.cluster.nodes().iter().all(|&node| self.has(node, Dependency::Ready))
    }

    /// Whether this node must still run a command of `once-ready`.
    pub(super) fn has_steps_left(&self, node: NodeId, member: &Member) -> bool {
        let (group, position) = member.layout.position(node);
        position == 0 && self.reached(node).steps < member.programs.groups[group].launch().once_ready.len()
    }

    /// The first group for which another one waits.
    pub(super) fn awaited(&self, group: &Group, member: &Member) -> Option<(usize, Dependency)> {
        let is_missing = |&(other, what): &(usize, Dependency)| {
            member.layout.nodes_of(other).iter().any(|&node| !self.has(node, what))
        };
        group.depends_on.iter().copied().find(is_missing)
    }

    fn has(&self, node: NodeId, what: Dependency) -> bool {
        let reached = self.reached(node);
        match what {
            Dependency::Started => reached.has_started,
            Dependency::Ready => reached.was_ready || reached.has_finished,
            _ => reached.has_finished,
        }
    }
}

/// Lets each host look at the supervisor and at its shared files again.
pub(super) fn wake_all(member: &Member, commons: &mut Commons) {
    let cluster = &member.layout.cluster;
    let hosts = if member.programs.promises.workload == WorkloadKind::Commands {
        cluster.len()
    } else {
        cluster.nodes().len()
    };
    commons.woken = (0..hosts).map(|index| cluster.address_at(index)).collect();
}
