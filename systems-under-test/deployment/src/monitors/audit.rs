//! Checks of a state that the loop must reach in time.

use stormglass_core::prelude::*;

use super::{OUTAGES, Step};
use crate::control::Directory;
use crate::layout::majority;

/// Looks at the directory once per round. A finding is a violation if it lasts for longer than the loop needs, while no fault begins or
/// ends, the only active faults are outages, and a majority of controllers is up.
#[derive(Clone, Default)]
pub(super) struct Audit {
    /// Time that is allowed in addition.
    pub(super) grace: Duration,
    next: Time,
    wrong_since: Option<Time>,
}

impl Audit {
    pub(super) fn run(
        &mut self,
        step: &Step<'_>,
        finding: &dyn Fn(&Directory) -> Option<String>,
    ) -> Result<(), String> {
        let (settings, controllers) = (step.layout.settings(), &step.layout.controllers);
        if step.at < self.next {
            return Ok(());
        }
        self.next = step.at + settings.probe_interval;
        let leaders =
            controllers.iter().filter_map(|&node| step.raft(node)).filter(|raft| raft.leads().is_some());
        let Some(summary) = leaders.max_by_key(|raft| raft.leads()).and_then(|raft| finding(raft.machine()?))
        else {
            self.wrong_since = None;
            return Ok(());
        };
        let since = *self.wrong_since.get_or_insert(step.at);
        let bound = self.grace
            + settings.detection * 2
            + settings.probe_interval * 4
            + settings.directory().election_timeout_max * 2;
        if step.at.since(since) <= bound || !majority(controllers, &|node| step.is_up(node)) {
            return Ok(());
        }
        let faults = step.faults_within(bound);
        match faults.iter().all(|fault| {
            OUTAGES.contains(&fault.kind) && fault.until.is_none() && step.at.since(fault.at) > bound
        }) {
            true => Err(format!("{summary}, for more than {bound}")),
            false => Ok(()),
        }
    }
}
