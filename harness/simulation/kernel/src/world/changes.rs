//! What the operator does: commands for nodes, and restarts in another version with their rollback.

use stormglass_core::change::{Order, Progress};
use stormglass_core::id::NodeId;
use stormglass_core::milestone::{Milestone, MilestoneKind};
use stormglass_core::random::{CausalId, Purpose};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::change::Rollback;

use crate::world::control::Control;

use crate::operator::{Job, Operator, REPEAT, State, exceeded, exceeded_metric};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;

/// Stands for the index of a change in the event that gives nodes the commands which they have missed.
const DEFERRED: u32 = u32::MAX;

impl dyn Control + '_ {
    pub(super) fn schedule_changes(&mut self) {
        let root = CausalId::root(self.plan().first_seed(), Purpose::Lifecycle).child(u64::MAX - 2);
        for (change, step) in (0..).zip(&self.plan().changes.steps) {
            // Nodes have booted by then.
            let at = step.at.max(Time::from_nanos(1));
            self.schedule(at, root.child(u64::from(change)), ControlEvent::Change { change });
        }
    }

    /// The next step of a change is due.
    pub(super) fn change_due(&mut self, change: u32, id: CausalId) {
        let index = change as usize;
        let next = match (change != DEFERRED).then(|| self.job(index)) {
            None => self.give_deferred(id),
            Some(Job { state: State::Failed(_), .. }) => None,
            Some(job) => match job.change.restart.clone() {
                Some(version) => self.roll_out(index, &version, id),
                None => self.give_order(index, id),
            },
        };
        if let Some(at) = next {
            self.schedule(at, id.child(FOLLOW_UP), ControlEvent::Change { change });
        }
    }

    /// Judges the previous turn of a restart, and begins the next one. Returns when the one after it is due.
    fn roll_out(&mut self, index: usize, version: &str, id: CausalId) -> Option<Time> {
        if !self.has_version(version) {
            self.job(index).state =
                State::Failed(format!("the engine was not given the version `{version}`"));
            return None;
        }
        let (now, job) = (self.now(), self.job(index));
        let (every, rollback) = (job.change.every.unwrap_or_default(), job.change.rollback.clone());
        let limits = rollback.as_ref().filter(|_| !job.changed.is_empty());
        let judged = limits.map_or(Ok(None), |limits| self.judge_turn(index, limits, every));
        if let Some(why) = judged.map_err(|why| self.job(index).state = State::Failed(why)).ok()? {
            self.announce(id, &format!("rollback of change[{index}], because {why}"));
            self.job(index).state = State::RolledBack(now, why);
            for (node, previous) in std::mem::take(&mut self.job(index).changed) {
                self.mark(
                    node,
                    Milestone::new(MilestoneKind::Rollback, format!("returns to version {previous}")),
                );
                self.restart_in(node, &previous, id);
            }
            return None;
        }
        if !self.job(index).stages.is_empty() {
            let nodes = self.job(index).stages.remove(0).among;
            self.announce(id, &format!("change[{index}] restarts {} in version {version}", names(&nodes)));
            for node in nodes {
                let previous = self.operator_mut().version_of(node).to_owned();
                self.job(index).changed.push((node, previous));
                self.mark(
                    node,
                    Milestone::new(MilestoneKind::Change, format!("restarts in version {version}")),
                );
                self.restart_in(node, version, id);
            }
            if rollback.is_some() || !self.job(index).stages.is_empty() {
                return Some(now + every);
            }
        }
        self.job(index).state = State::Done(now);
        None
    }

    /// The limit that the turn which has just ended exceeds.
    fn judge_turn(
        &mut self,
        index: usize,
        limits: &Rollback,
        every: Duration,
    ) -> Result<Option<String>, String> {
        let (mut metrics, mut up) = (Vec::new(), Vec::new());
        for (host, &id) in self.plan().cluster.nodes().iter().enumerate() {
            let Some(own) = self.metrics(host) else { continue };
            up.push(id);
            metrics.extend(own.into_iter().map(|metric| (id, metric)));
        }
        let Job { changed, stages, .. } = self.job(index);
        metrics.retain(|(node, _)| {
            changed.iter().any(|(own, _)| own == node)
                || stages.iter().any(|stage| stage.among.contains(node))
        });
        let of_nodes = exceeded_metric(limits, changed, &up, &metrics);
        match (of_nodes, exceeded(limits, self.requests_of_last(every))) {
            (Ok(None) | Err(_), Some(why)) => Ok(Some(why)),
            (of_nodes, _) => of_nodes,
        }
    }

    /// Gives a command to the nodes of the current turn that have not executed it. Returns when the operator acts again.
    fn give_order(&mut self, index: usize, id: CausalId) -> Option<Time> {
        if self.operator_mut().is_queued(index) {
            return Some(self.now() + REPEAT);
        }
        let (now, job) = (self.now(), self.job(index));
        let (change, mut stage) = (job.change.clone(), job.stages[0].clone());
        let (words, began) = (change.words(), *job.began.get_or_insert(now));
        if began == now {
            let on = if stage.role.is_some() { change.on.clone() } else { names(&stage.among) };
            self.announce(id, &format!("change[{index}] runs `{}` on {on}", words.join(" ")));
        }
        let plan = self.plan();
        let role_of = |&node: &NodeId| self.role(plan.cluster.index_of(node.into())?);
        stage.among.retain(|node| stage.role.is_none() || role_of(node) == stage.role);
        let mut waiting = stage.among.is_empty().then_some(State::Waiting(None, "a node with this role"));
        stage.among.retain(|node| !self.job(index).done.contains(node));
        for node in stage.among {
            if let State::Waiting(None, _) = self.job(index).state {
                self.mark(node, Milestone::new(MilestoneKind::Change, format!("runs `{}`", words.join(" "))));
            }
            match self.execute_order(node, Order::new(index, change.at, &words), id) {
                Progress::Waiting(what) => waiting = Some(State::Waiting(Some(node), what)),
                Progress::Failed(why) => {
                    self.job(index).state = State::Failed(format!("on {node} at {now}, {why}"));
                    return None;
                }
                _ => self.job(index).done.push(node),
            }
        }
        let job = self.job(index);
        if let Some(waiting) = waiting {
            job.state = waiting;
            return Some(now + REPEAT);
        }
        job.stages.remove(0);
        job.began = None;
        job.state =
            if job.stages.is_empty() { State::Done(now) } else { State::Waiting(None, "its next turn") };
        change.every.filter(|_| !job.stages.is_empty()).map(|every| now.max(began + every))
    }

    /// A node has started. It gets the commands that it has missed.
    pub(in crate::world) fn resume_deferred(&mut self, node: NodeId, id: CausalId) {
        if self.parts().operator.is_some_and(|operator| operator.deferred.iter().any(|&(own, _)| own == node))
        {
            let event = ControlEvent::Change { change: DEFERRED };
            self.schedule(self.now(), id.child(u64::from(DEFERRED)), event);
        }
    }

    /// Gives the nodes that are back their deferred commands, in order. Returns when the operator acts again.
    fn give_deferred(&mut self, id: CausalId) -> Option<Time> {
        let mut busy = Vec::new();
        for (node, index) in std::mem::take(&mut self.operator_mut().deferred) {
            let change = self.job(index).change.clone();
            let progress = match busy.contains(&node) {
                true => Progress::Waiting("an earlier command"),
                false => self.execute_order(
                    node,
                    Order::new(index, change.at, &change.words()),
                    id.child(index as u64),
                ),
            };
            match progress {
                Progress::Waiting(_) => {
                    busy.push(node);
                    self.operator_mut().deferred.push((node, index));
                }
                Progress::Failed(why) => self.job(index).state = State::Failed(format!("on {node}, {why}")),
                _ => {}
            }
        }
        (!busy.is_empty()).then(|| self.now() + REPEAT)
    }

    /// The requests that have ended in the last `span`, or were open for all of it: how long each took, and whether it succeeded.
    fn requests_of_last(&self, span: Duration) -> Vec<(Duration, bool)> {
        let (now, mut requests) = (self.now(), Vec::new());
        self.operations(&mut |invoked, completed, is_ok| match completed {
            Some(end) => requests.extend((now.since(end) < span).then(|| (end.since(invoked), is_ok))),
            None => requests.extend((now.since(invoked) >= span).then(|| (now.since(invoked), false))),
        });
        requests
    }

    pub(super) fn operator_mut(&mut self) -> &mut Operator {
        self.parts().operator.expect("a run with changes has an operator")
    }

    fn job(&mut self, index: usize) -> &mut Job {
        &mut self.operator_mut().jobs[index]
    }
}

fn names(nodes: &[NodeId]) -> String {
    nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}
