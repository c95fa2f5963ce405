//! Reads `[program]`, `[client]`, `[script]` and `[[change]]` into the `params` of a scenario, and checks them against its cluster and workload.

use std::collections::BTreeMap;

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_plan::count::Count;
use stormglass_plan::problem::{Part, Problem};
use stormglass_plan::scenario::{Ids, Scenario};
use stormglass_plan::workload::Workload;

use super::{Nodes, Program, Protocol, Settings, workload_name};

/// Adds the tables at the top level of a file to its `params`.
pub(crate) fn add_tables(params: &mut toml::Table, tables: toml::Table) -> Result<(), Problem> {
    for (name, table) in tables {
        if name == "versions" {
            return Err(Problem::new(name, "each group of programs has its own versions")
                .expected("[program.NAME.versions.NAME]"));
        }
        if params.insert(name.clone(), table).is_some() {
            let message = format!("`{name}` is set twice, here and in [params]");
            return Err(Problem::new(name, message).expected("each table once"));
        }
    }
    Ok(())
}

/// Checks the settings of a scenario, and gives it the nodes of all groups unless it `counts_nodes` itself.
pub(crate) fn complete(scenario: &mut Scenario, counts_nodes: bool) -> Result<(), Problem> {
    let settings = Settings::read(&scenario.params)?;
    if let Some(key) = ["inputs", "workload", "accounts", "set-up", "test"]
        .into_iter()
        .find(|&key| scenario.params.contains_key(key))
    {
        return Err(
            Problem::new(format!("params.{key}"), format!("only saved plans have `{key}`")).help("remove it")
        );
    }
    settings.script.iter().for_each(|script| script.add_to(scenario));
    yield_stack(scenario, &settings)?;
    check_times(scenario, &settings)?;
    let counts = settings.program.values().filter_map(|group| group.nodes.as_ref()).map(Nodes::count);
    let counted = counts.fold(0, u32::saturating_add);
    let rest = settings.program.iter().find(|(_, group)| group.nodes.is_none());
    if !counts_nodes && rest.is_none() && scenario.topology.is_none() {
        scenario.cluster.nodes = Count::from(counted);
    }
    let nodes = scenario.members().nodes;
    if scenario.cluster.ids == Ids::Dense {
        check_names(&settings.program, nodes.min)?;
    }
    match rest {
        Some((name, _)) if nodes.min <= counted => {
            let message = format!("no node is left for `{name}`: the other groups have {counted} of {nodes}");
            let help = "give this group `nodes`, or the cluster more nodes";
            Err(Problem::new(format!("params.program.{name}"), message).help(help))
        }
        None if nodes != Count::from(counted) => {
            let path = if scenario.topology.is_some() { "topology.regions" } else { "cluster.nodes" };
            let message = format!("the cluster has {nodes} nodes, but the groups have {counted}");
            Err(Problem::new(path, message).help("a group without `nodes` gets the remaining nodes"))
        }
        _ => check_workload(scenario, &settings),
    }
}

/// A Compose file brings its `[stack]` along, but a script or a client takes the place of its users.
fn yield_stack(scenario: &mut Scenario, settings: &Settings) -> Result<(), Problem> {
    let Some(stack) =
        settings.stack.as_ref().filter(|_| settings.script.is_some() || settings.client.is_some())
    else {
        return Ok(());
    };
    if stack.test.is_some() || !stack.objectives.is_empty() {
        let key = if stack.test.is_some() { "test" } else { "objectives" };
        let message = format!("`{key}` has no effect, because the scenario has a script or a client");
        return Err(Problem::new(format!("params.stack.{key}"), message).help(
            "put the script or the client into a scenario that extends the Compose file, and has no [stack]",
        ));
    }
    scenario.params.remove("stack");
    Ok(())
}

/// Checks that every change begins before the run ends.
fn check_times(scenario: &Scenario, settings: &Settings) -> Result<(), Problem> {
    let end = scenario.phases.timeline().end;
    match settings.change.iter().position(|change| Time::ZERO + change.at >= end) {
        Some(index) => {
            Err(Problem::new(format!("params.change[{index}].at"), format!("the run ends at {end}"))
                .help("choose an earlier time, or lengthen `phases.chaos`"))
        }
        None => Ok(()),
    }
}

/// Checks that groups name only nodes of a cluster of this size.
fn check_names(groups: &BTreeMap<String, Program>, size: u32) -> Result<(), Problem> {
    for (name, group) in groups {
        if let Some(Nodes::Named(nodes)) = &group.nodes
            && let Some(index) = nodes.iter().position(|node| !(1..=size).contains(&node.0))
        {
            let path = format!("params.program.{name}.nodes[{index}]");
            let problem = Problem::new(path, format!("{} is not in the cluster", nodes[index]));
            return Err(problem.expected(format!("a node from n1 to n{size}")));
        }
    }
    Ok(())
}

/// Checks that the client can execute every kind of operation.
fn check_workload(scenario: &Scenario, settings: &Settings) -> Result<(), Problem> {
    let Some(workload) = &scenario.workload else { return Ok(()) };
    let name = workload_name(workload)?;
    if name == "commands" {
        let problem = Problem::new("params.client", "test commands run on the nodes, and need no client")
            .help("remove it");
        return if settings.client.is_some() { Err(problem) } else { Ok(()) };
    }
    let Some(client) = &settings.client else {
        return Err(Problem::new("workload", "no client executes these operations")
            .help("add [client] with a `command` or a `protocol`"));
    };
    if client.topology.is_some() && name != "set" {
        let message = format!("`topology` has no effect on the workload `{name}`");
        return Err(Problem::new("params.client.topology", message).help("remove it, or use [workload.set]"));
    }
    if client.protocol == Some(Protocol::Maelstrom) && ["lock", "bank", "queue"].contains(&name) {
        return Err(Problem::new(
            format!("workload.{name}"),
            format!("the protocol of Maelstrom has no {name}s"),
        ));
    }
    let Workload::Kv(kv) = workload else {
        let is_built_in = matches!(client.protocol, Some(Protocol::Http | Protocol::Redis));
        let problem = Problem::new(
            "params.client.protocol",
            format!("this client cannot execute the workload `{name}`"),
        );
        return if is_built_in {
            Err(problem.help("give it a `command`, or use [workload.kv]"))
        } else {
            Ok(())
        };
    };
    // Every run ends with reads.
    let kinds =
        [("read", 1, &client.read), ("write", kv.mix.write, &client.write), ("cas", kv.mix.cas, &client.cas)];
    match kinds.into_iter().find(|(_, share, request)| *share > 0 && request.is_none()) {
        Some((kind, ..)) if client.protocol == Some(Protocol::Http) => {
            let problem = Problem::new("params.client", format!("the client has no request for `{kind}`"));
            Err(match kind {
                "read" => problem.help("add [client.read]"),
                _ => problem.help(format!("add [client.{kind}], or set `mix.{kind} = 0` in the workload")),
            })
        }
        _ => Ok(()),
    }
}

/// Checks the names of the groups, and that no node is in two of them.
pub(super) fn check_groups(groups: &BTreeMap<String, Program>) -> Result<(), Problem> {
    if groups.is_empty() {
        return Err(Problem::new("system", "the scenario has no program")
            .help("add a table such as [program.server] with a `command`"));
    }
    let (mut rest, mut named) = (None, SortedMap::new());
    for (name, group) in groups {
        let is_allowed = |letter: char| matches!(letter, 'a'..='z' | '0'..='9' | '-' | '_');
        if !name.starts_with(|first: char| first.is_ascii_lowercase()) || !name.chars().all(is_allowed) {
            let problem =
                Problem::new(format!("params.program.\"{name}\""), "this is not a valid name for a group")
                    .expected("a lower-case letter, followed by such letters, digits, `-` and `_`");
            return Err(Problem { part: Part::Key, ..problem });
        }
        let path = format!("params.program.{name}.nodes");
        match &group.nodes {
            None => {
                if let Some(other) = rest.replace(name) {
                    let message = format!("both `{other}` and `{name}` leave out `nodes`");
                    return Err(
                        Problem::new(path, message).help("only one group can get the remaining nodes")
                    );
                }
            }
            Some(nodes) if nodes.count() == 0 => {
                return Err(Problem::new(path, "the group has no nodes").expected("at least one node"));
            }
            Some(Nodes::Named(nodes)) => {
                for (index, node) in nodes.iter().enumerate() {
                    if let Some(other) = named.insert(node, name) {
                        let message = format!("{node} is already in the group `{other}`");
                        return Err(Problem::new(format!("{path}[{index}]"), message));
                    }
                }
            }
            Some(Nodes::Count(_)) => {}
        }
    }
    Ok(())
}
