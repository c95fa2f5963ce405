//! What the operator does: commands for nodes, and restarts in another version with their rollback.

use stormglass_core::change::{Order, Progress};
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::NodeId;
use stormglass_core::milestone::{Milestone, MilestoneKind};
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::system::{Node as _, System};
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Kind;
use stormglass_plan::change::{Addressees, DEFAULT_VERSION, Rollback};

use stormglass_plan::plan::Plan;

use super::{Observation, World};

use crate::operator::{Job, Operator, REPEAT, State, exceeded, exceeded_metric};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;

/// Stands for the index of a fault in a host that the operator has stopped.
pub(super) const BY_OPERATOR: usize = usize::MAX;
/// Stands for the index of a change in the event that gives nodes the commands which they have missed.
const DEFERRED: u32 = u32::MAX;

impl<S: System> World<S> {
    /// Provides the versions in which the changes of the plan restart nodes: see [`Changes::configure`](stormglass_plan::change::Changes::configure). Without them, such a change fails.
    pub fn set_versions(&mut self, versions: Vec<(String, S)>) {
        self.versions = versions;
    }

    pub(crate) fn operator(&self) -> Option<&Operator> {
        self.operator.as_deref()
    }

    pub(super) fn schedule_changes(&mut self, closed: &Plan) {
        let changes = &self.plan.changes;
        if changes.steps.is_empty() {
            return;
        }
        let root = CausalId::root(self.plan.seed, Purpose::Lifecycle).child(u64::MAX - 2);
        for (change, step) in (0..).zip(&changes.steps) {
            // Nodes have booted by then.
            let at = step.at.max(Time::from_nanos(1));
            self.schedule.push_control(at, root.child(u64::from(change)), ControlEvent::Change { change });
        }
        self.operator = Some(Box::new(Operator::new(changes.clone(), &Addressees::of(&self.system, closed))));
    }

    /// The system in the version that a node has now.
    pub(super) fn system_of(&self, node: NodeId) -> &S {
        self.operator().and_then(|operator| self.version(operator.version_of(node))).unwrap_or(&self.system)
    }

    /// The next step of a change is due.
    #[cold]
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
            self.schedule.push_control(at, id.child(FOLLOW_UP), ControlEvent::Change { change });
        }
    }

    /// Judges the previous turn of a restart, and begins the next one. Returns when the one after it is due.
    fn roll_out(&mut self, index: usize, version: &str, id: CausalId) -> Option<Time> {
        if self.version(version).is_none() {
            self.job(index).state =
                State::Failed(format!("the engine was not given the version `{version}`"));
            return None;
        }
        let (now, job) = (self.now(), self.job(index));
        let (every, rollback) = (job.change.every.unwrap_or_default(), job.change.rollback.clone());
        let limits = rollback.as_ref().filter(|_| !job.changed.is_empty());
        let judged = limits.map_or(Ok(None), |limits| self.judge_turn(index, limits, every));
        if let Some(why) = judged.map_err(|why| self.job(index).state = State::Failed(why)).ok()? {
            self.announce(id, format!("rollback of change[{index}], because {why}"));
            self.job(index).state = State::RolledBack(now, why);
            for (node, previous) in std::mem::take(&mut self.job(index).changed) {
                self.mark(node, MilestoneKind::Rollback, format!("returns to version {previous}"));
                self.restart_in(node, &previous, id);
            }
            return None;
        }
        if !self.job(index).stages.is_empty() {
            let nodes = self.job(index).stages.remove(0).among;
            self.announce(id, format!("change[{index}] restarts {} in version {version}", names(&nodes)));
            for node in nodes {
                let previous = self.operator_mut().version_of(node).to_owned();
                self.job(index).changed.push((node, previous));
                self.mark(node, MilestoneKind::Change, format!("restarts in version {version}"));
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
        for (&id, node) in self.plan.cluster.nodes().iter().zip(self.hosts.nodes()) {
            up.extend(node.as_ref().map(|_| id));
            metrics.extend(node.iter().flat_map(S::Node::metrics).map(|metric| (id, metric)));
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

    /// The requests that have ended in the last `span`, or were open for all of it: how long each took, and whether it succeeded.
    fn requests_of_last(&self, span: Duration) -> Vec<(Duration, bool)> {
        let now = self.now();
        let requests = self.history().operations().iter().filter_map(|one| match one.completed {
            Some(end) => {
                (now.since(end.at) < span).then(|| (end.at.since(one.invoked.at), one.outcome.ok().is_some()))
            }
            None => (now.since(one.invoked.at) >= span).then(|| (now.since(one.invoked.at), false)),
        });
        requests.collect()
    }

    /// The process of a node ends, and starts again at once. A node that is down starts in this version when it returns.
    fn restart_in(&mut self, node: NodeId, version: &str, id: CausalId) {
        let (now, host) = (self.now(), self.index_of(node.into()));
        let id = self.child_for(id, host as usize);
        self.operator_mut().restart(node, version, now);
        if self.hosts.is_down(host) {
            return;
        }
        self.hosts.confinement().enter(host, self.now());
        self.hosts.stop(host, BY_OPERATOR);
        let atomic_write = self.plan.disk.atomic_write as usize;
        self.hosts.disk_mut(host).crash(CrashLoss::Nothing, atomic_write, &mut Draws::new(id, Purpose::Disk));
        self.observations.push(Observation::Crashed(node));
        self.ledger.node_crashed(host, node, now);
        self.ledger.add_event(host, id, now);
        self.record(|world| {
            world.host_record(host, Kind::Crash, id, id, "and its page cache survives".to_owned())
        });
        self.schedule.push_control(now, id.child(FOLLOW_UP), ControlEvent::Restart { host });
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
            self.announce(id, format!("change[{index}] runs `{}` on {on}", words.join(" ")));
        }
        let role_of = |&node: &NodeId| {
            self.hosts.nodes()[self.index_of(node.into()) as usize].as_ref().map(S::Node::role)
        };
        stage.among.retain(|node| stage.role.is_none() || role_of(node) == stage.role);
        let mut waiting = stage.among.is_empty().then_some(State::Waiting(None, "a node with this role"));
        stage.among.retain(|node| !self.job(index).done.contains(node));
        for node in stage.among {
            if let State::Waiting(None, _) = self.job(index).state {
                self.mark(node, MilestoneKind::Change, format!("runs `{}`", words.join(" ")));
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

    fn execute_order(&mut self, node: NodeId, order: Order<'_>, id: CausalId) -> Progress {
        let host = self.index_of(node.into());
        if self.hosts.is_down(host) && self.system.defers_order(order) {
            self.operator_mut().deferred.push((node, order.id()));
            return Progress::Done;
        }
        let mut progress = Progress::Waiting("the end of a crash, a pause or other work");
        if self.hosts.is_free(host, self.now()) {
            let id = self.child_for(id, host as usize);
            self.record(|world| {
                world.host_record(host, Kind::Timer, id, id, format!("change[{}]", order.id()))
            });
            self.step_node(host, id, |node, cx| progress = node.on_order(order, cx));
        }
        // The step may have ended in a crash before its effects.
        if self.hosts.is_down(host) { Progress::Waiting("its restart") } else { progress }
    }

    /// A node has started. It gets the commands that it has missed.
    pub(in crate::world) fn resume_deferred(&mut self, node: NodeId, id: CausalId) {
        if self.operator().is_some_and(|operator| operator.deferred.iter().any(|&(own, _)| own == node)) {
            let event = ControlEvent::Change { change: DEFERRED };
            self.schedule.push_control(self.now(), id.child(u64::from(DEFERRED)), event);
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

    fn version(&self, name: &str) -> Option<&S> {
        let found = self.versions.iter().find(|(own, _)| own == name).map(|(_, system)| system);
        found.or((name == DEFAULT_VERSION).then_some(&self.system))
    }

    fn mark(&mut self, node: NodeId, kind: MilestoneKind, text: String) {
        self.observations.push(Observation::Changed(node, Box::new(Milestone::new(kind, text))));
    }

    fn announce(&mut self, id: CausalId, text: String) {
        self.record(|world| world.general_record(Kind::Phase, id, text));
    }

    fn operator_mut(&mut self) -> &mut Operator {
        self.operator.as_deref_mut().expect("a run with changes has an operator")
    }

    fn job(&mut self, index: usize) -> &mut Job {
        &mut self.operator_mut().jobs[index]
    }
}

fn names(nodes: &[NodeId]) -> String {
    nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
}
