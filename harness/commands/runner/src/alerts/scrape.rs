//! Scrapes all nodes and clients of a run at a fixed interval.
//!
//! The scraper is outside of the simulated network, so partitions do not affect it. A node that is down or paused does not answer.

use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::Fault;
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_subject::Simulation;

use crate::alerts::clients::{self, ClientMetrics};
use crate::alerts::rules::Rules;
use crate::alerts::series::{SeriesSet, TargetLabels};

/// A fault of a scraped run.
pub(crate) struct Incident {
    pub(crate) kind: Kind,
    pub(crate) at: Time,
    pub(crate) until: Time,
    /// The nodes that it hit.
    pub(crate) targets: Vec<TargetLabels>,
    /// In a rolling restart, how long each node is down, and the time until the next one.
    pub(crate) turns: Option<(Duration, Duration)>,
}

impl Incident {
    /// When it hit which nodes: all at once, or one in each turn.
    pub(crate) fn hits(&self) -> Vec<(Time, Time, &[TargetLabels])> {
        let Some((down, gap)) = self.turns else { return vec![(self.at, self.until, &self.targets)] };
        let turns = (0..).map(|turn| self.at + (down + gap) * turn).take_while(|&at| at < self.until);
        turns.zip(self.targets.chunks(1)).map(|(at, node)| (at, self.until.min(at + down), node)).collect()
    }
}

/// The times of all scrapes, or of all evaluations.
pub(crate) fn times(interval: Duration, end: Time) -> impl Iterator<Item = Time> {
    (0..=end.as_nanos() / interval.as_nanos()).map(move |scrape| Time::ZERO + interval * scrape)
}

/// Runs a simulation to its end. Returns its series, and its faults in order.
///
/// # Errors
/// If a node exposes a series twice, or the run reaches its limit of events.
pub(crate) fn scrape(
    plan: &Plan,
    mut simulation: Box<dyn Simulation>,
    interval: Duration,
    rules: &Rules,
) -> Result<(SeriesSet, Vec<Incident>), Problem> {
    let targets = targets(plan);
    let kind = |fault: &InjectedFault| plan.faults[fault.fault].inject.kind();
    let mut series = SeriesSet::default();
    for at in times(interval, plan.timeline.end) {
        simulation.run_until(at);
        if simulation.stats().events >= plan.limits.events {
            return Err(Problem::new(
                "limits.events",
                format!("the run reached its limit before the scrape at {at}"),
            ));
        }
        for (index, &node) in plan.cluster.nodes().iter().enumerate() {
            let mut active = simulation.injected_faults().iter().filter(|fault| fault.until.is_none());
            let is_paused = active.any(|fault| kind(fault) == Kind::Pause && fault.on.contains(&index));
            series
                .add(&targets[index], simulation.metrics(node).filter(|_| !is_paused))
                .map_err(|name| Problem::new("alerts", format!("{node} exposes the series {name} twice")))?;
        }
        series.end_scrape();
    }
    simulation.run_until(plan.timeline.end);
    let faults = simulation.injected_faults().iter().filter(|fault| !fault.on.is_empty());
    let incidents = faults.map(|fault| Incident {
        kind: kind(fault),
        at: fault.at,
        until: fault.until.unwrap_or(plan.timeline.heal),
        turns: match &plan.faults[fault.fault].inject {
            Fault::RollingRestart(restart) => Some((restart.down, restart.gap)),
            _ => None,
        },
        targets: fault.on.iter().filter_map(|&index| targets.get(index).cloned()).collect(),
    });
    let incidents = incidents.collect();
    add_clients(&mut series, plan, simulation, interval, rules);
    Ok((series, incidents))
}

/// Adds the metrics of clients that the rules select by name. The others would only slow `promtool` down, or change what a selector
/// such as `{job="raft"}` says about nodes.
fn add_clients(
    series: &mut SeriesSet,
    plan: &Plan,
    ended: Box<dyn Simulation>,
    interval: Duration,
    rules: &Rules,
) {
    let mut names = vec![clients::REQUESTS, clients::PENDING, clients::BUCKET, clients::SUM, clients::COUNT];
    names.retain(|name| rules.all().flat_map(|rule| &rule.selectors).any(|selector| selector.may_name(name)));
    if names.is_empty() {
        return;
    }
    let mut metrics = ClientMetrics::new(ended.stop().request_results(plan));
    for (scrape, at) in times(interval, plan.timeline.end).enumerate() {
        for (region, metric) in metrics.at(at).filter(|(_, metric)| names.contains(&metric.name)) {
            let mut target = vec![("job", plan.system.clone())];
            target.extend(plan.topology.as_ref().map(|_| ("region", region.to_owned())));
            series.set(scrape, &target, &metric).expect("only the series of nodes have an instance");
        }
    }
}

/// The labels of each node.
fn targets(plan: &Plan) -> Vec<TargetLabels> {
    let nodes = plan.cluster.nodes().iter();
    let mut targets: Vec<TargetLabels> =
        nodes.map(|node| vec![("job", plan.system.clone()), ("instance", node.to_string())]).collect();
    if let Some(topology) = &plan.topology {
        for (labels, place) in targets.iter_mut().zip(topology.places()) {
            labels.push(("region", topology.regions[place.region].name.clone()));
            labels.push(("zone", topology.zone_name(place)));
        }
    }
    targets
}
