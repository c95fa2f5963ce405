//! Checks a plan. Drawn plans are always valid, but a file may have been edited.

use std::collections::BTreeSet;

use stormglass_core::id::Address;
use stormglass_core::time::Time;

use super::network_and_disk::{check_atomic_write, check_latency, check_network};
use super::references::spares_clients;
use super::size::{too_many_clients, too_many_nodes};
use crate::fault::Target;
use crate::plan::{Disks, Network, Plan, PlannedFault, Timeline};
use crate::problem::Problem;

/// More problems than this are not reported.
const PROBLEMS_MAX: usize = 20;

impl Plan {
    /// Everything that is wrong with the plan, up to 20 problems: operations of absent clients, times out of order, faults on absent nodes. A
    /// drawn plan has none.
    #[must_use]
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        let nodes = self.cluster.nodes().len();
        problems.extend(too_many_nodes("cluster.nodes", nodes as u64));
        problems.extend(too_many_clients("cluster.clients", (self.cluster.len() - nodes) as u64));
        if !problems.is_empty() {
            // The other checks iterate over all members.
            return problems;
        }

        if nodes == 0 {
            problems.push(Problem::new("cluster.nodes", "a cluster needs at least one node"));
        }
        if self.limits.events == 0 {
            problems.push(Problem::new("limits.events", "with a limit of 0 events, nothing runs"));
        }
        check_timeline(&self.timeline, &mut problems);
        self.check_conditions(&self.network, &self.disk, &mut problems);
        self.check_boot(&mut problems);
        problems.extend(self.changes.problems());
        self.check_topology(&mut problems);
        self.check_faults(&mut problems);
        self.check_triggers(&mut problems);
        self.check_operations(&mut problems);
        self.check_order(&mut problems);
        self.check_script(&mut problems);
        problems.truncate(PROBLEMS_MAX);
        problems
    }

    fn check_conditions(&self, network: &Network, disk: &Disks, problems: &mut Vec<Problem>) {
        check_network(network, problems);
        check_latency("disk.sync", &disk.sync, problems);
        check_atomic_write(disk.atomic_write, problems);
        for (index, link) in network.links.iter().enumerate() {
            for (end, address) in [("from", link.from), ("to", link.to)] {
                problems.extend(self.absent(format!("network.links[{index}].{end}"), address));
            }
        }
    }

    fn check_boot(&self, problems: &mut Vec<Problem>) {
        let Some(boot) = &self.boot else { return };
        let first = problems.len();
        self.check_conditions(&boot.network, &boot.disk, problems);
        if boot.until > self.timeline.heal {
            let problem = Problem::new("until", "the boot ends after all faults have ended");
            problems.push(problem.expected(format!("{} or earlier", self.timeline.heal)));
        }
        problems[first..].iter_mut().for_each(|problem| problem.path.insert_str(0, "boot."));
    }

    fn check_order(&self, problems: &mut Vec<Problem>) {
        let place = |id: u64| self.operations.iter().position(|operation| operation.id == id);
        for (index, &[first, second]) in self.order.iter().enumerate() {
            let message = match (place(first), place(second)) {
                (Some(one), Some(other)) if one < other => continue,
                (Some(_), Some(_)) => {
                    format!("operation {second} cannot wait for {first}, which is not earlier")
                }
                (None, _) => format!("there is no operation with the id {first}"),
                (_, None) => format!("there is no operation with the id {second}"),
            };
            problems.push(Problem::new(format!("order[{index}]"), message).help("remove this pair"));
        }
    }

    fn check_topology(&self, problems: &mut Vec<Problem>) {
        let Some(topology) = &self.topology else { return };
        topology.problems(problems);
        let regions = topology.members();
        let cluster = (self.cluster.nodes().len() as u32, self.cluster.clients().count() as u32);
        if regions != cluster {
            problems.push(Problem::new(
                "topology.regions",
                format!(
                    "the regions have {} nodes and {} clients, but the cluster has {} and {}",
                    regions.0, regions.1, cluster.0, cluster.1
                ),
            ));
        }
    }

    pub(super) fn absent(&self, path: String, address: Address) -> Option<Problem> {
        if self.cluster.index_of(address).is_some() {
            return None;
        }
        let members: Vec<String> = match address {
            Address::Node(_) => self.cluster.nodes().iter().map(ToString::to_string).collect(),
            Address::Client(_) => self.cluster.clients().map(|client| client.to_string()).collect(),
        };
        let problem = Problem::new(path, format!("{address} is not in the cluster of this plan"));
        Some(match &members[..] {
            [] => problem,
            [only] => problem.expected(only),
            [first, .., last] if members.len() > 8 => {
                problem.expected(format!("one of {} from {first} to {last}", members.len()))
            }
            some => problem.expected(format!("one of {}", some.join(", "))),
        })
    }

    fn check_faults(&self, problems: &mut Vec<Problem>) {
        let mut ids = BTreeSet::new();
        let mut last = Time::ZERO;
        for (index, fault) in self.faults.iter().enumerate() {
            if problems.len() >= PROBLEMS_MAX {
                return;
            }
            let path = format!("faults[{index}]");
            if !ids.insert(fault.id) {
                problems.push(used_twice(&path, fault.id));
            }
            problems.extend(out_of_order(&path, fault.at, last));
            last = last.max(fault.at);
            self.check_fault_times(&path, fault, problems);
            fault.inject.check(&format!("{path}.inject"), problems);
            self.check_targets(&format!("{path}.inject.{}", fault.inject.name()), fault, problems);
        }
    }

    fn check_fault_times(&self, path: &str, fault: &PlannedFault, problems: &mut Vec<Problem>) {
        let heal = self.timeline.heal;
        if fault.until < fault.at {
            problems.push(
                Problem::new(format!("{path}.until"), "the fault ends before it begins")
                    .expected(format!("{} or later", fault.at)),
            );
        } else if fault.until > heal {
            problems.push(
                Problem::new(
                    format!("{path}.until"),
                    format!("the fault lasts until {}, but all faults end at {heal}", fault.until),
                )
                .expected(format!("at most {heal}, the plan's timeline.heal")),
            );
        }
    }

    pub(super) fn check_targets(&self, path: &str, fault: &PlannedFault, problems: &mut Vec<Problem>) {
        for (field, target) in fault.inject.fields() {
            let path = format!("{path}.{field}");
            for client in target.listed_clients() {
                problems.extend(
                    spares_clients(&path, &fault.inject).or_else(|| self.absent(path.clone(), client)),
                );
            }
            let nodes = match target.numbered_part() {
                Target::Nodes(nodes) => nodes,
                Target::Random(count) if count as usize > self.cluster.nodes().len() => {
                    let max = self.cluster.nodes().len();
                    let message = format!("{count} of {max} nodes cannot be drawn");
                    problems.push(Problem::new(path, message).expected(format!("at most {max}")));
                    continue;
                }
                _ => continue,
            };
            match &nodes[..] {
                [one] => problems.extend(self.absent(path, (*one).into())),
                many => problems.extend(
                    many.iter()
                        .enumerate()
                        .filter_map(|(index, &node)| self.absent(format!("{path}[{index}]"), node.into())),
                ),
            }
        }
    }

    fn check_operations(&self, problems: &mut Vec<Problem>) {
        let mut ids = BTreeSet::new();
        let mut last = Time::ZERO;
        for (index, planned) in self.operations.iter().enumerate() {
            if problems.len() >= PROBLEMS_MAX {
                return;
            }
            let path = || format!("operations[{index}]");
            if !ids.insert(planned.id) {
                problems.push(used_twice(&path(), planned.id));
            }
            if planned.at < last {
                problems.extend(out_of_order(&path(), planned.at, last));
            }
            last = last.max(planned.at);
            let end = self.timeline.end;
            if planned.at > end {
                let message = format!("the operation begins at {}, but the run ends at {end}", planned.at);
                let expected = format!("at most {end}, the plan's timeline.end");
                problems.push(Problem::new(format!("{}.at", path()), message).expected(expected));
            }
            if self.cluster.index_of(planned.client.into()).is_none() {
                problems.extend(self.absent(format!("{}.client", path()), planned.client.into()));
            }
        }
    }
}

fn check_timeline(timeline: &Timeline, problems: &mut Vec<Problem>) {
    let Timeline { warm_up, chaos, heal, settle, end } = *timeline;
    let phases = [("warm-up", warm_up), ("chaos", chaos), ("heal", heal), ("settle", settle), ("end", end)];
    for pair in phases.windows(2) {
        let [(before, earlier), (name, later)] = [pair[0], pair[1]];
        if later < earlier {
            problems.push(
                Problem::new(format!("timeline.{name}"), format!("{name} is before {before}"))
                    .expected(format!("{earlier} or later")),
            );
        }
    }
}

fn out_of_order(path: &str, at: Time, last: Time) -> Option<Problem> {
    (at < last).then(|| {
        Problem::new(format!("{path}.at"), format!("the times are out of order: {at} follows {last}"))
            .expected(format!("{last} or later"))
            .help("move the line to its place in the order of times")
    })
}

fn used_twice(path: &str, id: u64) -> Problem {
    Problem::new(format!("{path}.id"), format!("the id {id} is used twice"))
        .expected("a unique number")
        .help("an id keys the random choices of its entry; entries with the same id would get the same ones")
}
