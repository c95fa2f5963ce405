//! Prints a plan for people: cluster, settings, phases, faults, and the first operations.

use std::fmt::{self, Display};

use stormglass_core::cluster::Cluster;
use stormglass_core::sorted::{SortedMap, SortedSet};

use crate::plan::{Plan, PlannedFault, Timeline};
use crate::topology::Topology;

/// The page shows the first faults, operations and special links, and counts the rest.
/// A fault with a trigger takes two lines.
const FAULT_LINES: usize = 32;
const OPERATIONS_SHOWN: usize = 8;
const LINKS_SHOWN: usize = 6;

/// Prints a plan; made by [`Plan::page`].
#[derive(Clone, Copy, Debug)]
pub struct Page<'p>(&'p Plan);

impl Plan {
    /// The plan for people, in at most about sixty lines.
    #[must_use]
    pub const fn page(&self) -> Page<'_> {
        Page(self)
    }
}

impl Display for Page<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plan = self.0;
        write!(f, "{}   seed {}   {}", plan.scenario, plan.seed, plan.system)?;
        match &plan.bug {
            Some(bug) => writeln!(f, " with bug {bug}\n")?,
            None => writeln!(f, "\n")?,
        }
        write!(f, "cluster   ")?;
        members(&plan.cluster, f)?;
        for (index, (name, value)) in plan.params.iter().enumerate() {
            let heading = if index == 0 { "params" } else { "" };
            writeln!(f, "{heading:<9} {name} = {value}")?;
        }
        for (index, (point, rate)) in plan.buggify.iter().enumerate() {
            let heading = if index == 0 { "buggify" } else { "" };
            writeln!(f, "{heading:<9} {point} at {rate} of its visits")?;
        }
        if let Some(topology) = &plan.topology {
            regions(topology, f)?;
        }
        self.network_and_disk(f)?;
        if let Some(boot) = &plan.boot {
            write!(f, "boot      seed {} until {}", boot.seed, boot.until)?;
            if (&boot.network, &boot.disk) != (&plan.network, &plan.disk) {
                write!(f, ", with the network {} and the disk {}", boot.network.link, boot.disk)?;
            }
            writeln!(f)?;
        }
        phases(&plan.timeline, f)?;
        if let Some(host) = crate::script::host_of(plan) {
            writeln!(
                f,
                "script    runs on {host}, and ends the chaos phase; drawn faults wait for its storms"
            )?;
        }
        faults(plan, f)?;
        for (index, change) in plan.changes.steps.iter().enumerate() {
            let heading = if index == 0 { "changes" } else { "" };
            writeln!(f, "{heading:<9} at {} {change}", change.at)?;
        }
        for (name, version) in plan.changes.versions.iter().filter(|(_, it)| !it.params.is_empty()) {
            writeln!(f, "          version {name} has {}", toml::Value::from(version.params.clone()))?;
        }
        self.operations(f)
    }
}

impl Page<'_> {
    fn network_and_disk(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let plan = self.0;
        let is_quiet = plan.quiet_end && plan.network.link.loses_or_reorders();
        let end = if is_quiet { "; quiet end" } else { "" };
        writeln!(f, "network   {}{end}", plan.network.link)?;
        for link in plan.network.links.iter().take(LINKS_SHOWN) {
            writeln!(f, "          {} → {}: {}", link.from, link.to, link.link)?;
        }
        let more = plan.network.links.len().saturating_sub(LINKS_SHOWN);
        if more > 0 {
            writeln!(f, "          … {more} more links with their own settings")?;
        }
        writeln!(f, "disk      {}", plan.disk)
    }

    /// ` on 37 keys`, if the operations have keys.
    fn keys(&self) -> String {
        let keys: SortedSet<u64> = self.0.operations.iter().filter_map(|planned| planned.op.key()).collect();
        match keys.len() {
            0 => String::new(),
            1 => " on 1 key".to_owned(),
            count => format!(" on {count} keys"),
        }
    }

    fn operations(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let operations = &self.0.operations;
        let mut kinds: SortedMap<&str, usize> = SortedMap::new();
        for planned in operations {
            *kinds.entry(planned.op.kind()).or_default() += 1;
        }
        let kinds: Vec<String> = kinds.iter().map(|(kind, count)| format!("{count} {kind}")).collect();
        match operations.len() {
            0 => return f.write_str("workload  none"),
            count => write!(f, "workload  {count} operations{}: {}", self.keys(), kinds.join(", "))?,
        }
        for planned in operations.iter().take(OPERATIONS_SHOWN) {
            write!(f, "\n{:>10}  {}  {}", planned.at, planned.client, planned.op)?;
        }
        match operations.len().saturating_sub(OPERATIONS_SHOWN) {
            0 => Ok(()),
            more => write!(f, "\n            … {more} more"),
        }
    }
}

/// `5 nodes n1–n5, 4 clients`.
fn members(cluster: &Cluster, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let nodes = cluster.nodes();
    let clients = cluster.clients().count();
    match nodes {
        [] => f.write_str("no nodes")?,
        [only] => write!(f, "1 node {only}")?,
        [first, .., last] if (last.0 - first.0) as usize + 1 == nodes.len() => {
            write!(f, "{} nodes {first}–{last}", nodes.len())?;
        }
        [first, .., last] if nodes.len() > 12 => {
            write!(f, "{} nodes from {first} to {last}", nodes.len())?;
        }
        sparse => {
            write!(f, "{} nodes", nodes.len())?;
            for node in sparse {
                write!(f, " {node}")?;
            }
        }
    }
    writeln!(f, ", {clients} client{}", if clients == 1 { "" } else { "s" })
}

/// The regions with their members, and the latencies between them.
fn regions(topology: &Topology, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    for (from, region) in topology.regions.iter().enumerate() {
        let heading = if from == 0 { "regions" } else { "" };
        write!(
            f,
            "{heading:<9} {}: {} nodes in {} zones, {} clients",
            region.name, region.nodes, region.zones, region.clients
        )?;
        for to in from + 1..topology.regions.len() {
            let latency = topology.between(from, to).unwrap_or_default();
            write!(f, "; {latency} to {}", topology.regions[to].name)?;
        }
        writeln!(f)?;
    }
    Ok(())
}

fn phases(timeline: &Timeline, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let Timeline { warm_up, chaos, heal, settle, end } = timeline;
    writeln!(
        f,
        "phases    warm-up to {warm_up}, chaos to {chaos}, idle to {heal}, settle to {settle}, finish to {end}"
    )
}

fn faults(plan: &Plan, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    let faults = &plan.faults;
    match faults.len() {
        0 => writeln!(f, "faults    none")?,
        count => writeln!(f, "faults    {count}")?,
    }
    let mut lines = 0;
    let has_room = |fault: &&PlannedFault| {
        lines += 1 + usize::from(fault.after.is_some());
        lines <= FAULT_LINES
    };
    let shown = faults.iter().take_while(has_room).count();
    for PlannedFault { at, until, after, ends_after, inject, .. } in &faults[..shown] {
        let ending = ends_after.as_ref().map(|it| format!(", ending {it}")).unwrap_or_default();
        let text = format!("{inject}{ending}");
        if let Some(trigger) = after {
            let lasts =
                if until > at { format!("for {}, ", until.since(*at).rounded()) } else { String::new() };
            writeln!(f, "{at:>10} …          {text}\n{:24}{lasts}{trigger}", "")?;
            continue;
        }
        match until > at {
            true if inject.waits_for_leader() => {
                writeln!(f, "{at:>10} …          {text}, for {}", until.since(*at).rounded())?;
            }
            true => writeln!(f, "{at:>10} –{until:>8}  {text}")?,
            false => writeln!(f, "{at:>10}            {text}")?,
        }
    }
    match faults.len() - shown {
        0 => Ok(()),
        more => writeln!(f, "            … {more} more"),
    }
}
