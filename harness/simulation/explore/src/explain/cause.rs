//! The cause of an outage, as far as a minimized plan must preserve it.
//!
//! Without this, a cluster that elects no leader although four of five nodes are connected would shrink to two nodes,
//! one of them cut off. Or it would shrink to one lost request, which the client retries a second later. Clients wait
//! in these plans too, but they show no bug.
//!
//! Some measures also need their workload. A correct system fails one request of two, and a client that sends nothing for ten seconds is
//! not served for ten seconds. Plans with such a violation keep their operations, clients and nodes.

use stormglass_availability::{Bounds, Down};
use stormglass_core::random::Ratio;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Violation;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::{
    Clients, Corrupt, Delay, FailSync, Fault, Flap, Hold, Isolate, Loss, Partition, Ring, Sever, Target,
};
use stormglass_plan::plan::Plan;
use stormglass_subject::FinishedRun;
use stormglass_subject::judge::{AVAILABILITY, RECOVERS};

use crate::judging::JudgedRun;

/// A fault that loses, holds or corrupts at least this share of messages counts as a cut.
const CUT_RATE: Ratio = Ratio::from_percent(50);

/// The cause of an outage. Equal for all violations that are not outages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct OutageCause {
    connectivity: Connectivity,
    /// What nodes were waiting for when the system should have recovered, without names and numbers.
    awaited: SortedSet<String>,
    /// Whether a smaller plan must have the same operations and the same cluster.
    pub(super) needs_workload: bool,
}

/// How much of the cluster was connected while clients waited, for longer than the allowed outage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Connectivity {
    /// All nodes were up and connected.
    #[default]
    All,
    /// More than half of the nodes were up and connected.
    Majority,
    /// No majority was connected, or clients did not wait long enough. Such an outage proves little.
    Minority,
}

impl OutageCause {
    /// The cause of a violation of this run.
    pub(crate) fn of(plan: &Plan, judged: &JudgedRun, violation: &Violation) -> OutageCause {
        if violation.check == AVAILABILITY.name {
            let connectivity =
                outage(plan, judged, violation).map_or(Connectivity::All, |(from, until, bound)| {
                    connectivity_during(plan, &judged.run, &waiting(judged, from, until), bound)
                });
            // A plan with a planted bug is compared with the correct system instead.
            let needs_workload = plan.bug.is_none() && needs_workload(plan, judged, violation);
            return OutageCause { connectivity, needs_workload, ..OutageCause::default() };
        }
        let recovery = judged.run.recovery.as_ref().filter(|_| violation.check == RECOVERS.name);
        let awaited = recovery.iter().flat_map(|recovery| &recovery.awaited);
        OutageCause {
            awaited: awaited.map(|(_, awaited)| without_names(&awaited.what)).collect(),
            ..OutageCause::default()
        }
    }

    /// Whether an outage with this cause shows the same as one with the cause `original`: at least as much of the
    /// cluster is connected, and nodes wait for nothing new.
    pub(crate) fn preserves(&self, original: &OutageCause) -> bool {
        self.connectivity <= original.connectivity
            && self.awaited.is_subset(&original.awaited)
            && self.awaited.is_empty() == original.awaited.is_empty()
    }
}

/// Whether the violation is one of a share or a percentile, or an outage in which clients have not waited for that long.
fn needs_workload(plan: &Plan, judged: &JudgedRun, violation: &Violation) -> bool {
    let (Some(bounds), Some(Ok(measures))) = (&plan.availability, &judged.measures) else { return false };
    let is_by = |bounds: &Bounds| {
        bounds.judge_run(measures).violation().is_some_and(|it| it.summary == violation.summary)
    };
    let of_service = Bounds { rpo: None, lost_writes: None, detection: None, ..bounds.clone() };
    let has_waited = |(from, until, bound)| {
        let spans = waiting(judged, from, until);
        spans.iter().fold(Duration::ZERO, |sum, (from, until)| sum + until.since(*from)) > bound
    };
    is_by(&Bounds { rto: None, unavailable_at_most: None, ..of_service.clone() })
        || is_by(&of_service) && !outage(plan, judged, violation).is_some_and(has_waited)
}

/// The time of the outage that the violation reports, and how long it was allowed to last.
fn outage(plan: &Plan, judged: &JudgedRun, violation: &Violation) -> Option<(Time, Time, Duration)> {
    let measured = judged.measures.as_ref()?.as_ref().ok()?.measured();
    let is_meant = |scope: String| Some(scope) == violation.subject;
    let service = measured.services.iter().find(|service| is_meant(service.scope.to_string()));
    let gap = service.unwrap_or(measured.whole()).longest.as_ref()?;
    let bounds = plan.availability.as_ref()?;
    let bound = bounds.unavailable_at_most.or(bounds.rto).unwrap_or(gap.length() / 2);
    Some((gap.from, gap.until, bound))
}

/// The spans between these moments in which at least one operation was in progress, in order.
fn waiting(judged: &JudgedRun, from: Time, until: Time) -> Vec<(Time, Time)> {
    let operations = judged.outline.operations().iter();
    let mut spans: Vec<(Time, Time)> = operations
        .map(|operation| (operation.invoked.at, operation.completed.map_or(until, |moment| moment.at)))
        .map(|(invoked, completed)| (invoked.max(from), completed.min(until)))
        .filter(|(invoked, completed)| invoked < completed)
        .collect();
    spans.sort_unstable();
    let mut merged: Vec<(Time, Time)> = Vec::new();
    for (from, until) in spans {
        match merged.last_mut() {
            Some((_, end)) if from <= *end => *end = until.max(*end),
            _ => merged.push((from, until)),
        }
    }
    merged
}

/// The largest part of the cluster that was connected for longer than `bound` in total during these spans.
fn connectivity_during(
    plan: &Plan,
    run: &FinishedRun,
    spans: &[(Time, Time)],
    bound: Duration,
) -> Connectivity {
    let faults = run.injected_faults.iter().flat_map(|injected| [Some(injected.at), injected.until]);
    let downs = run.downs.iter().flat_map(|down| [Some(down.from), down.until]);
    let changes: SortedSet<Time> = faults.chain(downs).flatten().collect();
    let (mut all, mut majority) = (Duration::ZERO, Duration::ZERO);
    for &(from, until) in spans {
        let inside = changes.iter().copied().filter(|&at| from < at && at < until);
        let moments: Vec<Time> = std::iter::once(from).chain(inside).chain([until]).collect();
        for pair in moments.windows(2) {
            let (connected, nodes) =
                (connected(plan, &run.injected_faults, &run.downs, pair[0]), plan.cluster.nodes().len());
            let lasts = pair[1].since(pair[0]);
            all += if connected == nodes { lasts } else { Duration::ZERO };
            majority += if connected > nodes / 2 { lasts } else { Duration::ZERO };
        }
    }
    match () {
        () if all > bound => Connectivity::All,
        () if majority > bound => Connectivity::Majority,
        () => Connectivity::Minority,
    }
}

/// The size of the largest group at this moment: a node that clients can reach, with all nodes that it can reach.
fn connected(plan: &Plan, injected_faults: &[InjectedFault], downs: &[Down], at: Time) -> usize {
    let nodes = plan.cluster.nodes();
    let mut links = Links::new(nodes.len());
    for down in downs.iter().filter(|down| down.from <= at && down.until.is_none_or(|until| at < until)) {
        links.idle.extend(nodes.iter().position(|&node| node == down.node));
    }
    for injected in injected_faults
        .iter()
        .filter(|injected| injected.at <= at && injected.until.is_none_or(|until| at < until))
    {
        links.apply(plan, injected);
    }
    let works = |node: &usize| !links.idle.contains(node);
    let partners = |node: usize| {
        (0..nodes.len()).filter(works).filter(|&other| other == node || !links.is_cut(node, other)).count()
    };
    let candidates = (0..nodes.len()).filter(works).filter(|node| !links.unreachable.contains(node));
    candidates.map(partners).max().unwrap_or(0)
}

/// Which nodes can work, and which of them can reach each other, by index in the cluster.
struct Links {
    nodes: usize,
    /// Nodes that do nothing because they are down or paused, or cannot write to their disk.
    idle: SortedSet<usize>,
    /// Nodes that clients cannot reach.
    unreachable: SortedSet<usize>,
    /// Pairs that are cut in at least one direction.
    cut: SortedSet<(usize, usize)>,
}

impl Links {
    fn new(nodes: usize) -> Links {
        Links { nodes, idle: SortedSet::new(), unreachable: SortedSet::new(), cut: SortedSet::new() }
    }

    fn is_cut(&self, one: usize, other: usize) -> bool {
        self.cut.contains(&(one, other)) || self.cut.contains(&(other, one))
    }

    fn apply(&mut self, plan: &Plan, injected: &InjectedFault) {
        let on: Vec<usize> = injected.on.iter().copied().filter(|&index| index < self.nodes).collect();
        let all = 0..self.nodes;
        match &plan.faults[injected.fault].inject.plain() {
            Fault::Partition(Partition { clients, .. }) => {
                let others: Vec<usize> = all.filter(|index| !on.contains(index)).collect();
                self.cut_between(&on, &others);
                self.cut_clients(&on, *clients);
            }
            Fault::WanCut(_) => {
                let others: Vec<usize> = all.filter(|index| !on.contains(index)).collect();
                self.cut_between(&on, &others);
            }
            Fault::Isolate(Isolate { clients, .. }) | Fault::Flap(Flap { clients, .. }) => {
                self.cut_between(&on, &all.collect::<Vec<_>>());
                self.cut_clients(&on, *clients);
            }
            Fault::Ring(Ring {}) => {
                for node in all.clone() {
                    let neighbours = [(node + 1) % self.nodes, (node + self.nodes - 1) % self.nodes];
                    let far: Vec<usize> = all.clone().filter(|other| !neighbours.contains(other)).collect();
                    self.cut_between(&[node], &far);
                }
            }
            Fault::Sever(Sever { to, .. }) => self.cut_route(plan, &on, to),
            Fault::Loss(Loss { rate, from, to })
            | Fault::Hold(Hold { rate, from, to, .. })
            | Fault::Corrupt(Corrupt { rate, from, to, .. })
            | Fault::Delay(Delay { rate, from, to, .. })
                if *rate >= CUT_RATE =>
            {
                self.cut_route(plan, &on, to);
                if *from == Target::All || *to == Target::All {
                    self.cut_clients(&on, Clients::Cut);
                }
            }
            Fault::Pause(_) | Fault::StallDisk(_) | Fault::FullDisk(_) => self.idle.extend(on),
            Fault::FailSync(FailSync { rate, .. }) if *rate >= CUT_RATE => self.idle.extend(on),
            _ => {}
        }
    }

    fn cut_between(&mut self, some: &[usize], others: &[usize]) {
        self.cut.extend(some.iter().flat_map(|&one| others.iter().map(move |&other| (one, other))));
    }

    /// Cuts the links from these nodes to the target, or to all nodes if the target is drawn at random.
    fn cut_route(&mut self, plan: &Plan, on: &[usize], to: &Target) {
        let to: Vec<usize> = match to {
            Target::Nodes(names) => {
                names.iter().filter_map(|&name| plan.cluster.index_of(name.into())).collect()
            }
            _ => (0..self.nodes).collect(),
        };
        self.cut_between(on, &to);
    }

    fn cut_clients(&mut self, on: &[usize], clients: Clients) {
        if clients == Clients::Cut {
            self.unreachable.extend(on.iter().copied());
        }
    }
}

/// What a node waits for, without names and numbers, so that it is the same in a smaller cluster.
fn without_names(what: &str) -> String {
    let varies = |word: &str| word.contains(|letter: char| letter.is_ascii_digit()) || word == "and";
    what.split_whitespace().filter(|word| !varies(word)).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;
    use stormglass_core::op::kv::KvOp;
    use stormglass_core::random::{CausalId, Seed};
    use stormglass_plan::effect::Effect;
    use stormglass_plan::fault::{Direction, Fault, Pause};
    use stormglass_plan::scenario::{Scenario, TimedFault};
    use stormglass_plan::workload::Kv;

    use super::*;

    /// The size of the largest connected group of five nodes, while a fault affects the nodes with the indices `on`.
    fn connected_during(fault: Fault, on: &[usize], downs: &[Down]) -> usize {
        let at = Duration::from_secs(2);
        let scenario = Scenario::named("connected")
            .about("Some nodes stay connected.")
            .system("any")
            .nodes(5)
            .clients(1);
        let scenario = scenario.workload(Kv::default()).fault(TimedFault::at(at).lasts(at).inject(fault));
        let plan = stormglass_plan::plan::<KvOp>(&scenario, Seed(0)).unwrap();
        let at = plan.faults[0].at;
        let (on, id) = (on.to_vec(), CausalId::from_u64(1));
        let injected = InjectedFault {
            fault: 0,
            at,
            until: None,
            id,
            on,
            effect: Effect::default(),
            last_sync: Time::ZERO,
        };
        connected(&plan, &[injected], downs, at)
    }

    /// The expected values were computed by hand.
    #[test]
    fn only_nodes_that_are_up_and_connected_count() {
        let nodes = |ids: &[u32]| Target::Nodes(ids.iter().copied().map(NodeId).collect());
        let (direction, clients) = (Direction::Both, Clients::Reach);
        let isolate =
            |ids: &[u32], clients| Fault::Isolate(Isolate { target: nodes(ids), direction, clients });
        let down = |node| Down { node: NodeId(node), from: Time::ZERO, until: None };
        let loss = |percent| {
            Fault::Loss(Loss { rate: Ratio::from_percent(percent), from: Target::All, to: Target::All })
        };
        let cases = [
            (isolate(&[1], clients), vec![0], vec![], 4),
            (isolate(&[1], clients), vec![0], vec![down(2), down(3)], 2),
            (isolate(&[1, 2, 3, 4, 5], Clients::Cut), vec![0, 1, 2, 3, 4], vec![], 0),
            (
                Fault::Partition(Partition { side: nodes(&[1, 2]), direction: Direction::Out, clients }),
                vec![0, 1],
                vec![],
                3,
            ),
            (Fault::Ring(Ring {}), vec![0, 1, 2, 3, 4], vec![], 3),
            (Fault::Pause(Pause { target: nodes(&[1, 2, 3]) }), vec![0, 1, 2], vec![], 2),
            (loss(5), vec![0, 1, 2, 3, 4], vec![], 5),
            (loss(100), vec![0, 1, 2, 3, 4], vec![], 0),
        ];
        for (fault, on, downs, expected) in cases {
            assert_eq!(connected_during(fault.clone(), &on, &downs), expected, "{fault} with {downs:?}");
        }
    }

    /// A smaller plan may have fewer faults, but not a less connected cluster, and its nodes may wait for nothing new.
    #[test]
    fn a_cause_is_preserved_if_nothing_new_explains_the_outage() {
        let cause = |connectivity, awaited: &[&str]| OutageCause {
            connectivity,
            awaited: awaited.iter().map(|what| without_names(what)).collect(),
            needs_workload: false,
        };
        let original = cause(Connectivity::Majority, &["votes of n2, n3 and n4 in term 7", "a leader"]);
        assert!(cause(Connectivity::All, &["votes of n2 in term 3"]).preserves(&original));
        assert!(!cause(Connectivity::Minority, &["votes of n2 in term 3"]).preserves(&original));
        assert!(!cause(Connectivity::Majority, &["space on the disk"]).preserves(&original));
        assert!(!cause(Connectivity::Majority, &[]).preserves(&original));
    }
}
