//! Checks a scenario.

use stormglass_core::time::Time;

use super::network_and_disk::{check_atomic_write, check_latency, check_network};
use super::size::RUN_MAX;
use crate::count::Count;
use crate::fault::Target;
use crate::kind::{Family, Kind};
use crate::nemesis::{self, ClockBounds, Profile};
use crate::plan::Timeline;
use crate::problem::Problem;
use crate::scenario::{Expect, Scenario, TimedFault};
use crate::workload::Workload;

/// Numbers in TOML files are smaller than 2⁶³.
const KEYS_MAX: u64 = 1 << 62;
/// Each lock has a record on disk. Its offset must not overflow.
const LOCKS_MAX: u64 = 1 << 32;

impl Scenario {
    /// Everything that is wrong with the scenario: contradictory times, absent nodes, values out of range. `params`, `bug` and `checks` depend on the
    /// system and are not checked here.
    #[must_use]
    pub fn problems(&self) -> Vec<Problem> {
        let mut problems = Vec::new();
        self.check_size(&mut problems);
        if !problems.is_empty() {
            // The other checks iterate over members and faults, and there may be billions.
            return problems;
        }
        self.check_expectations(&mut problems);
        self.check_modes(&mut problems);
        let of_modes = self.modes.values().flat_map(|modes| modes.values()).flat_map(|mode| &mode.change);
        let may_restart = of_modes.into_iter().any(|change| change.restart.is_some());
        problems
            .extend(self.changes.problems().into_iter().filter(|it| !may_restart || it.path != "versions"));
        self.check_members(&mut problems);
        self.check_topology(&mut problems);
        self.check_script(&mut problems);
        self.check_workload(&mut problems);
        self.check_environment(&mut problems);
        let timeline = self.phases.timeline();
        for (index, fault) in self.faults.iter().enumerate() {
            let path = format!("fault[{index}]");
            check_times(&path, fault, &timeline, &mut problems);
            fault.inject.check(&format!("{path}.inject"), &mut problems);
            self.check_targets(&format!("{path}.inject"), &fault.inject, &mut problems);
        }
        self.check_triggers(&mut problems);
        self.check_corrupt(&mut problems);
        self.check_overlaps(&mut problems);
        self.check_nemesis(&mut problems);
        problems
    }

    /// Checks the name, and that the scenario can fail.
    fn check_expectations(&self, problems: &mut Vec<Problem>) {
        if self.name.is_empty() || self.name.contains(char::is_control) {
            problems
                .push(Problem::new("name", "this is not a valid name").expected("text such as raft/mine"));
        }
        if self.seeds == 0 {
            problems.push(Problem::new("seeds", "with 0 seeds, nothing runs").expected("at least 1"));
        }
        if self.checks.as_ref().is_some_and(Vec::is_empty) {
            problems.push(
                Problem::new("checks", "without checks, no run can fail")
                    .expected("at least one check")
                    .help("remove this line to use all checks of the system"),
            );
        }
        if matches!(&self.expect, Expect::ViolatedBy(checks) if checks.is_empty()) {
            problems.push(
                Problem::new("expect.violated-by", "the list of checks is empty")
                    .expected("at least one check that finds the bug"),
            );
        }
        if self.limits.events == 0 {
            problems.push(
                Problem::new("limits.events", "with a limit of 0 events, nothing runs")
                    .expected("at least 1"),
            );
        }
    }

    fn check_members(&self, problems: &mut Vec<Problem>) {
        let members = self.members();
        for (path, count) in [("cluster.nodes", members.nodes), ("cluster.clients", members.clients)] {
            problems.extend(empty_range(path, count));
        }
        if members.nodes.min == 0 {
            problems.push(
                Problem::new("cluster.nodes", "a cluster needs at least one node").expected("at least 1"),
            );
        }
        if self.workload.is_some() && members.clients.min == 0 {
            problems.push(
                Problem::new("cluster.clients", "the workload needs at least one client")
                    .expected("at least 1")
                    .help("remove the workload to run without clients"),
            );
        }
    }

    fn check_workload(&self, problems: &mut Vec<Problem>) {
        let Some(workload) = &self.workload else { return };
        let path = |field: &str| format!("workload.{}.{field}", workload.name());
        let mut check_count = |field: &str, what: &str, count: Count, max: u64| {
            if count.min == 0 || u64::from(count.max) > max {
                let wrong = if count.min == 0 { count.min } else { count.max };
                problems.push(
                    Problem::new(path(field), format!("{wrong} {what} are out of range"))
                        .expected(format!("from 1 to 2^{}", max.ilog2())),
                );
            } else {
                problems.extend(empty_range(&path(field), count));
            }
        };
        let rate = match workload {
            Workload::Kv(kv) => {
                check_count("keys", "keys", kv.keys, KEYS_MAX);
                if kv.mix.total() == 0 {
                    problems.push(
                        Problem::new(path("mix"), "the mix contains no operations")
                            .expected("at least one number above 0"),
                    );
                }
                kv.rate
            }
            Workload::Bank(bank) => {
                problems.extend(bank.problems());
                bank.rate
            }
            Workload::Lock(lock) => {
                check_count("locks", "locks", lock.locks, LOCKS_MAX);
                check_count("uses", "uses", Count::from(lock.uses), KEYS_MAX);
                lock.rate
            }
            Workload::Requests(requests) => {
                if requests.work.is_zero() {
                    problems.push(
                        Problem::new(path("work"), "requests must take some time")
                            .expected("more than 0, such as 10ms"),
                    );
                }
                if requests.manage.ppm() + requests.tally.ppm() >= 1_000_000 {
                    problems.push(
                        Problem::new(path("manage"), "`manage` and `tally` leave no share for requests")
                            .expected("a sum below 1"),
                    );
                }
                requests.rate
            }
            Workload::Custom(_) => return,
        };
        if rate == 0 {
            problems.push(
                Problem::new(path("rate"), "with a rate of 0, clients invoke no operations")
                    .expected("at least 1"),
            );
        }
    }

    /// Checks the network and the disks.
    fn check_environment(&self, problems: &mut Vec<Problem>) {
        if let Some(network) = &self.network {
            check_network(network, problems);
            for (index, link) in network.links.iter().enumerate() {
                for (end, address) in [("from", link.from), ("to", link.to)] {
                    problems.extend(self.absent(format!("network.links[{index}].{end}"), address));
                }
            }
        }
        if let Some(sync) = &self.disk.sync {
            check_latency("disk.sync", sync, problems);
        }
        if let Some(bytes) = self.disk.atomic_write {
            check_atomic_write(bytes, problems);
        }
    }

    fn check_corrupt(&self, problems: &mut Vec<Problem>) {
        for (index, fault) in self.faults.iter().enumerate() {
            if fault.inject.unlimited().kind() == Kind::Corrupt && !self.wire {
                problems.push(
                    Problem::new(format!("fault[{index}].inject"), "`corrupt` needs encoded messages")
                        .expected("`wire = true` at the top of the file"),
                );
            }
        }
    }

    /// Finds two timed faults of the same kind that affect the same nodes at the same time.
    fn check_overlaps(&self, problems: &mut Vec<Problem>) {
        let heal = self.phases.timeline().heal;
        for (index, fault) in self.faults.iter().enumerate() {
            for (earlier, other) in self.faults[..index].iter().enumerate() {
                let targets = fault.inject.targets();
                // Two faults for different ports or messages can overlap, and so can those that wait for different events.
                let is_other = fault.inject.kind() == Kind::Only && fault.inject != other.inject
                    || fault.after != other.after;
                if is_other || fault.inject.kind() != other.inject.kind() || targets != other.inject.targets()
                {
                    continue;
                }
                let fixed = |target: &Target| matches!(target, Target::Nodes(_) | Target::All);
                if !targets.is_empty() && targets.iter().all(fixed) && overlap(fault, other, heal) {
                    let name = fault.inject.name();
                    let what =
                        format!("this {name} overlaps with fault {}, which has the same target", earlier + 1);
                    problems.push(
                        Problem::new(format!("fault[{index}].at"), what)
                            .help("end one before the other begins, or use one fault for the whole time"),
                    );
                }
            }
        }
    }

    fn check_nemesis(&self, problems: &mut Vec<Problem>) {
        let Some(nemesis) = &self.nemesis else {
            return;
        };
        if nemesis.faults.as_ref().is_some_and(Vec::is_empty) {
            problems.push(
                Problem::new("nemesis.faults", "the list of faults is empty")
                    .expected("at least one kind")
                    .help("remove [nemesis] to run without drawn faults"),
            );
        }
        for (index, kind) in nemesis.except.iter().enumerate() {
            let (what, help) = if nemesis.faults.is_some() {
                (
                    "`except` only applies to profiles".to_owned(),
                    format!("remove {kind} from `faults` instead"),
                )
            } else if !nemesis.profile.kinds().any(|other| other == *kind) {
                let what = format!("the profile `{}` does not contain {kind}", nemesis.profile);
                (what, "remove it from this list".to_owned())
            } else {
                continue;
            };
            problems.push(Problem::new(format!("nemesis.except[{index}]"), what).help(help));
        }
        let features = self.features();
        if nemesis.profile != Profile::Calm && nemesis.kinds(features).is_empty() {
            problems.push(
                Problem::new("nemesis", "there is no kind of fault to draw from")
                    .help("remove [nemesis] to run without drawn faults"),
            );
        }
        for (index, &kind) in nemesis.faults.iter().flatten().enumerate() {
            if !features.permit(kind) {
                let needs = match kind.family() {
                    Family::Region => "a [topology] with at least two regions",
                    Family::Load => "a workload",
                    _ => "`wire = true`",
                };
                let what = format!("{kind} cannot have an effect in this scenario");
                problems.push(Problem::new(format!("nemesis.faults[{index}]"), what).expected(needs));
            }
        }
        if nemesis.shapes.as_ref().is_some_and(Vec::is_empty) {
            let problem = Problem::new("nemesis.shapes", "the list of shapes is empty");
            problems
                .push(problem.expected("at least one of \"spread\", \"dense\", \"long\" and \"lasting\""));
        }
        if let Some(index) = nemesis.timers.iter().flatten().position(|timer| timer.is_zero()) {
            let problem = Problem::new(format!("nemesis.timers[{index}]"), "a timer takes some time");
            problems.push(problem.expected("more than 0, such as 30s"));
        }
        check_clocks("nemesis.clocks", nemesis.clocks, problems);
    }
}

pub(super) fn check_clocks(path: &str, clocks: ClockBounds, problems: &mut Vec<Problem>) {
    let ClockBounds { jump_max: jump, drift_ppm_max: drift } = clocks;
    if drift > 500_000 {
        problems.push(
            Problem::new(format!("{path}.drift-ppm-max"), format!("a drift of {drift} ppm is too large"))
                .expected("at most 500000"),
        );
    }
    if jump > RUN_MAX / 4 {
        problems.push(
            Problem::new(format!("{path}.jump-max"), format!("a jump of {jump} is too long"))
                .expected("less than 100 years"),
        );
    }
}

fn empty_range(path: &str, Count { min, max }: Count) -> Option<Problem> {
    (min > max).then(|| {
        Problem::new(path, format!("min ({min}) is more than max ({max})")).expected("min to be at most max")
    })
}

/// Whether both faults are active at some time.
fn overlap(one: &TimedFault, other: &TimedFault, heal: Time) -> bool {
    let end = |fault: &TimedFault, at| nemesis::end_of(at, fault.lasts, fault.inject.kind(), heal);
    let (mut ones, mut others) = (one.begins().peekable(), other.begins().peekable());
    while let (Some(&at), Some(&other_at)) = (ones.peek(), others.peek()) {
        // The times are ordered. If one has ended before the other begins, it cannot overlap with later ones either.
        if other_at >= end(one, at) {
            ones.next();
        } else if at >= end(other, other_at) {
            others.next();
        } else {
            return true;
        }
    }
    false
}

/// A timed fault begins in the chaos or idle phase, and ends by the end of the idle phase.
fn check_times(path: &str, fault: &TimedFault, timeline: &Timeline, problems: &mut Vec<Problem>) {
    let Timeline { warm_up, heal, .. } = *timeline;
    if fault.at < warm_up {
        problems.push(
            Problem::new(
                format!("{path}.at"),
                format!("the fault begins at {}, in the warm-up phase", fault.at),
            )
            .expected(format!("{warm_up} or later"))
            .help("times count from the start of the run; for an earlier fault, shorten phases.warm-up"),
        );
    }
    let mut field = "at";
    let mut last = fault.at;
    if let Some(repeat) = fault.repeat {
        if repeat.times == 0 {
            let path = format!("{path}.repeat.times");
            problems.push(Problem::new(path, "with 0 times, the fault never begins").expected("at least 1"));
            return;
        }
        field = if repeat.times > 1 || repeat.random { "repeat" } else { "at" };
        last = fault.at + repeat.every * u64::from(repeat.times - u32::from(!repeat.random));
    }
    if last >= heal {
        problems.push(
            Problem::new(
                format!("{path}.{field}"),
                format!("the fault begins at {last}, but all faults end at {heal}"),
            )
            .expected(format!("a time before {heal}"))
            .help("faults end after the phases warm-up, chaos and idle: see [phases]"),
        );
    } else if let Some(lasts) = fault.lasts
        && last + lasts > heal
    {
        problems.push(
            Problem::new(
                format!("{path}.lasts"),
                format!("the fault lasts until {}, but all faults end at {heal}", last + lasts),
            )
            .expected(format!("at most {}", heal.since(last)))
            .help("without `lasts`, a fault lasts as long as possible"),
        );
    }
}
