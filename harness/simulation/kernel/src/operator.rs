//! What the operator of a run remembers: how far each change has come, and which version each node has.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::Topic;
use stormglass_core::excuse::Disturbance;
use stormglass_core::figure::Figure;
use stormglass_core::id::NodeId;
use stormglass_core::metric::Metric;
use stormglass_core::monitor::KnownFault;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::tolerance::Impact;
use stormglass_core::verdict::Verdict;
use stormglass_plan::change::{
    Addressees, CHECK, Change, Changes, DEFAULT_VERSION, DRAWN_VERSION, Nodes, Rollback,
};

/// The time after which a command that has not finished is repeated.
pub(crate) const REPEAT: Duration = Duration::from_millis(100);
/// The kind of fault as which monitors see a restart.
const RESTART: &str = "restart";

#[derive(Clone, Debug)]
pub(crate) struct Operator {
    pub(crate) jobs: Vec<Job>,
    versions: SortedMap<NodeId, String>,
    /// Whether a storm has drawn the restarts. They differ from seed to seed, so they have no figures.
    is_drawn: bool,
    /// Monitors see each restart as a short fault.
    pub(crate) restarts: Vec<KnownFault>,
    /// The changes whose commands nodes execute when they start again, in order.
    pub(crate) deferred: Vec<(NodeId, usize)>,
}

/// One change.
#[derive(Clone, Debug)]
pub(crate) struct Job {
    pub(crate) change: Change,
    /// The turns that have not finished, the next one first.
    pub(crate) stages: Vec<Nodes>,
    /// When the current turn of a command began.
    pub(crate) began: Option<Time>,
    /// The nodes that have executed the command.
    pub(crate) done: Vec<NodeId>,
    /// The nodes that have restarted, with their previous versions.
    pub(crate) changed: Vec<(NodeId, String)>,
    pub(crate) state: State,
}

#[derive(Clone, Debug)]
pub(crate) enum State {
    /// What it waits for, and on which node.
    Waiting(Option<NodeId>, &'static str),
    Done(Time),
    RolledBack(Time, String),
    Failed(String),
}

impl Operator {
    pub(crate) fn new(changes: &Changes, addressees: &Addressees<'_>) -> Box<Operator> {
        let job = |(index, change)| {
            let (stages, state) = match addressees.stages(index, &change) {
                Ok(stages) => (stages, State::Waiting(None, "an earlier command")),
                Err(problem) => (Vec::new(), State::Failed(problem.message)),
            };
            Job { change, stages, began: None, done: Vec::new(), changed: Vec::new(), state }
        };
        let jobs = changes.steps.iter().cloned().enumerate().map(job).collect();
        let is_drawn = changes.versions.contains_key(DRAWN_VERSION);
        Box::new(Operator {
            jobs,
            versions: SortedMap::new(),
            is_drawn,
            restarts: Vec::new(),
            deferred: Vec::new(),
        })
    }

    /// Whether a command waits for an earlier one with the same `on`. A command whose nodes take turns holds no other one back.
    pub(crate) fn is_queued(&self, index: usize) -> bool {
        let own = &self.jobs[index].change;
        self.jobs.iter().enumerate().any(|(other, Job { change, state, .. })| {
            (change.at, other) < (own.at, index)
                && change.on == own.on
                && change.every.is_none()
                && matches!(state, State::Waiting(..))
        })
    }

    /// The version in which a node starts.
    pub(crate) fn version_of(&self, node: NodeId) -> &str {
        self.versions.get(&node).map_or(DEFAULT_VERSION, String::as_str)
    }

    pub(crate) fn restart(&mut self, node: NodeId, version: &str, at: Time) {
        self.versions.insert(node, version.to_owned());
        match self.restarts.last_mut().filter(|last| last.at == at) {
            Some(last) => last.nodes.push(node),
            None => self.restarts.push(KnownFault { kind: RESTART, at, until: Some(at), nodes: vec![node] }),
        }
    }

    /// Adds the restarts to faults that are in order of time.
    pub(crate) fn add_restarts(&self, faults: &mut Vec<Disturbance>) {
        faults
            .extend(self.restarts.iter().map(|restart| Disturbance::new(restart.clone(), Impact::Down, &[])));
        stormglass_core::numbered::sort_by_key(faults, |it| it.fault.at);
    }

    /// A run in which a change has not finished has not tested what its scenario describes.
    pub(crate) fn verdict(&self) -> Option<Verdict> {
        self.jobs.iter().enumerate().find_map(|(index, job)| {
            let why = match &job.state {
                State::Waiting(Some(node), what) => format!("has not finished: {node} waits for {what}"),
                State::Waiting(None, what) => format!("has not finished: it waits for {what}"),
                State::Failed(why) => format!("has failed: {why}"),
                State::Done(_) | State::RolledBack(..) => return None,
            };
            Some(Verdict::unknown(CHECK, format!("change[{index}] ({}) {why}", job.change)))
        })
    }

    /// How long each change took, and how many were rolled back. Also counts the changes.
    pub(crate) fn figures(&self, counts: &mut Counts) -> Vec<Figure> {
        let (mut figures, mut rollbacks) = (Vec::new(), Vec::new());
        for (index, Job { change, state, .. }) in self.jobs.iter().enumerate() {
            let is_drawn = change.restart.is_some() && self.is_drawn;
            if let State::Done(end) | State::RolledBack(end, _) = state
                && !is_drawn
            {
                figures.push(
                    Figure::time(&format!("change[{index}]"), end.since(change.at))
                        .about(format!("to {change}")),
                );
                let name = format!("change[{index}]");
                Topic::Fault.claim(&name, counts).judged(1, "runs");
                let turns = self.restarts.iter().map(|it| it.at).filter(|at| change.at < *at && at < end);
                for at in turns.chain([change.at]).chain((*end > change.at).then_some(*end)) {
                    counts.steps.push((name.clone(), at));
                }
            }
            if let State::RolledBack(at, why) = state {
                rollbacks.push(format!("change[{index}] at {at}, because {why}"));
            }
        }
        if self.jobs.iter().any(|job| job.change.rollback.is_some()) {
            figures.push(Figure::count("rollbacks", rollbacks.len() as f64).about(rollbacks.join("; ")));
        }
        Coverage::new("changes", self.jobs.len() as u64, 0).add_to(CHECK, counts);
        figures
    }
}

/// The limit that the requests of a turn exceed. Each has its duration, and whether it succeeded.
pub(crate) fn exceeded(limits: &Rollback, mut requests: Vec<(Duration, bool)>) -> Option<String> {
    let (all, failed) = (requests.len(), requests.iter().filter(|(_, succeeded)| !succeeded).count());
    if failed == all {
        return Some("no request succeeded".to_owned());
    }
    if limits.errors.is_some_and(|errors| failed as u64 > errors.of(all as u64)) {
        return Some(format!("{failed} of {all} requests failed"));
    }
    requests.sort_unstable();
    let (p99, _) = requests[(all * 99).div_ceil(100) - 1];
    limits.p99.filter(|&limit| p99 > limit).map(|_| format!("p99 was {}", p99.rounded()))
}

/// Why the metrics of a `changed` node call for a rollback: one exceeds its limit, or cannot be read. `all` has the metrics of the nodes of the
/// change that are `up`.
///
/// # Errors
/// If a limit cannot apply: no node has its series, or the changed nodes have counted nothing in it while others have.
pub(crate) fn exceeded_metric(
    limits: &Rollback,
    changed: &[(NodeId, String)],
    up: &[NodeId],
    all: &[(NodeId, Metric)],
) -> Result<Option<String>, String> {
    let is_changed = |node: &NodeId| changed.iter().any(|(own, _)| own == node);
    let down = changed.iter().find(|(node, _)| !up.contains(node));
    if let Some((node, _)) = down.filter(|_| !limits.metrics.is_empty()) {
        return Ok(Some(format!("{node} is down, so its metrics cannot be read")));
    }
    let mut unused = None;
    for (series, &limit) in &limits.metrics {
        let (name, labels) = series.split_once('{').unwrap_or((series, ""));
        let labels = labels.trim_end_matches('}').split(',').map(str::trim).filter(|label| !label.is_empty());
        let has = |metric: &Metric, wanted: &str| {
            metric.labels.iter().any(|(label, value)| format!("{label}={value:?}") == wanted)
        };
        let named = || all.iter().filter(|(_, metric)| metric.name == name);
        let found = || named().filter(|(_, metric)| labels.clone().all(|label| has(metric, label)));
        found().next().ok_or_else(|| {
            format!("no node of this change has the series `{series}`; `list metrics` shows their names")
        })?;
        if let Some((node, metric)) = found().find(|(node, metric)| metric.value > limit && is_changed(node))
        {
            return Ok(Some(format!("{series} was {} on {node}", metric.value)));
        }
        if !found().any(|(node, _)| is_changed(node)) && !named().any(|(node, _)| is_changed(node)) {
            return Ok(Some(format!("no changed node has the series {series}")));
        }
        // The other series of a counter show whether a node had anything to count.
        let has_counted = |of_changed: bool| {
            let others = named().filter(|(_, metric)| !labels.clone().all(|label| has(metric, label)));
            others.filter(|(node, _)| is_changed(node) == of_changed).any(|(_, metric)| metric.value > 0.0)
        };
        if name.ends_with("_total") && !has_counted(true) && has_counted(false) {
            unused = Some(format!(
                "the changed nodes have counted nothing in `{name}`, so `{series}` says nothing about them; begin with a node that gets requests"
            ));
        }
    }
    unused.map_or(Ok(None), Err)
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::Ratio;

    use super::*;

    #[test]
    fn a_turn_may_reach_its_limits_but_not_exceed_them() {
        let turn = |failed, p99| {
            let mut limits = Rollback::default();
            (limits.errors, limits.p99) = (Some(Ratio::from_percent(1)), Some(Duration::from_millis(p99)));
            exceeded(&limits, (1..=200).map(|ms| (Duration::from_millis(ms), ms > failed)).collect())
        };
        assert_eq!(turn(2, 198), None);
        assert_eq!(turn(3, 198).unwrap(), "3 of 200 requests failed");
        assert_eq!(turn(0, 197).unwrap(), "p99 was 198ms");
        assert_eq!(exceeded(&Rollback::default(), Vec::new()).unwrap(), "no request succeeded");
    }
}
