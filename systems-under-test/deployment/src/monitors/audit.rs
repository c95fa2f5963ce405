//! Checks of a state that the loop must reach in time.

use stormglass_core::excuse::Disturbance;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use super::Step;
use crate::control::Directory;
use crate::layout::majority;

/// Looks at the directory once per round. A finding is a violation if it lasts for longer than the loop needs. That time starts again only with
/// a fault that the deployment does not tolerate, or when a node that the loop needs goes down or returns.
#[derive(Clone, Default)]
pub(super) struct Audit {
    /// Time that is allowed in addition.
    pub(super) grace: Duration,
    /// The nodes that are needed besides the controllers.
    pub(super) needed: Vec<NodeId>,
    next: Time,
    /// The finding of the latest rounds, and since when.
    wrong: Option<(String, Time)>,
}

impl Audit {
    pub(super) fn run(
        &mut self,
        step: &mut Step<'_>,
        finding: &dyn Fn(&Step<'_>, &Directory) -> Option<String>,
    ) -> Result<(), String> {
        let (settings, controllers) = (step.layout.settings(), &step.layout.controllers);
        if step.at < self.next {
            return Ok(());
        }
        self.next = step.at + settings.probe_interval;
        let leaders =
            controllers.iter().filter_map(|&node| step.raft(node)).filter(|raft| raft.leads().is_some());
        let directory = leaders.max_by_key(|raft| raft.leads()).and_then(|raft| raft.machine());
        let Some(summary) = directory.and_then(|directory| finding(step, directory)) else {
            step.cases.count(directory.is_some());
            self.wrong = None;
            return Ok(());
        };
        self.wrong.take_if(|(known, _)| *known != summary);
        let since = self.wrong.get_or_insert((summary.clone(), step.at)).1;
        let bound = self.grace
            + settings.detection * 2
            + settings.probe_interval * 4
            + settings.directory().election_timeout_max * 2;
        let is_excused = step.at.since(since) > bound
            && (!majority(controllers, &|node| step.is_up(node))
                || step.faults_within(bound).iter().any(|fault| self.delays(fault, bound, step)));
        match step.cases.count(!is_excused) && step.at.since(since) > bound {
            true => Err(format!("{summary}, for more than {bound}")),
            false => Ok(()),
        }
    }

    /// Whether a recent fault may have kept the loop from its work.
    fn delays(&self, it: &Disturbance, bound: Duration, step: &Step<'_>) -> bool {
        let is_needed = |node| step.layout.controllers.contains(node) || self.needed.contains(node);
        it.impact != Impact::Down
            || step.at.since(it.last_change(step.at)) <= bound && it.fault.nodes.iter().any(is_needed)
    }
}
