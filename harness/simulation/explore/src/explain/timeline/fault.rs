//! Describes faults: what they did, which nodes they affected, and the roles of these nodes.

use stormglass_core::id::NodeId;
use stormglass_core::system::Role;
use stormglass_core::trace::{HostState, Note, Record};
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::Target;

use stormglass_plan::plan::Plan;

use super::TracedRun;
use crate::host_names::HostNames;

/// If a fault affected more nodes than this, its end does not name them.
const NAMED: usize = 2;

/// Describes the beginning or end of a fault: `isolate n3 (leader)`, `isolate n3 ends`.
pub(super) fn words(
    record: &Record,
    plan: &Plan,
    injected_faults: &[InjectedFault],
    names: &HostNames,
) -> String {
    let injected = injected(record, plan, injected_faults);
    let Some(Note::FaultEnds { kind: name }) = record.note() else {
        return injected
            .map_or_else(|| record.text.clone(), |injected| begins(record, plan, injected, names));
    };
    // A fault of links lists all nodes at one end of the links, which is not helpful here.
    let is_of_nodes = |injected: &&InjectedFault| {
        let fields = plan.faults[injected.fault].inject.fields();
        fields.first().is_some_and(|(field, _)| ["target", "side"].contains(field))
    };
    match injected.filter(is_of_nodes).map(|injected| nodes(plan, injected)) {
        Some(nodes) if (1..=NAMED).contains(&nodes.len()) => format!("{name} {} ends", Target::Nodes(nodes)),
        _ => record.text.clone(),
    }
}

/// The fault that begins or ends with this event.
pub(super) fn injected<'f>(
    record: &Record,
    plan: &Plan,
    all: &'f [InjectedFault],
) -> Option<&'f InjectedFault> {
    all.iter().find(|it| match record.note() {
        Some(Note::FaultEnds { kind }) => {
            it.until == Some(record.at) && plan.faults[it.fault].inject.name() == kind
        }
        _ => it.id == record.id,
    })
}

/// Describes the fault as the plan does, but with the affected nodes instead of `leader`, and with their roles from the
/// record.
fn begins(record: &Record, plan: &Plan, injected: &InjectedFault, names: &HostNames) -> String {
    let mut fault = plan.faults[injected.fault].inject.clone();
    let on = nodes(plan, injected);
    if let Some(target) = fault.targets_mut().into_iter().next()
        && !matches!(target, Target::All | Target::Clients(_))
        && !on.is_empty()
        && target.listed_clients().is_empty()
    {
        *target = Target::Nodes(on);
    }
    let mut words = fault.to_string();
    let Some(Note::FaultBegins { hosts, .. }) = record.note() else { return words };
    for (host, state) in hosts {
        let name = host.to_string();
        let is_obvious = |role: &str| role == Role::FOLLOWER.0 || names.name(*host).starts_with(role);
        if !matches!(state, HostState::Role(role) if is_obvious(role))
            && let Some(index) = find_word(&words, &name)
        {
            words.insert_str(index + name.len(), &state.to_string());
        }
    }
    words
}

fn nodes(plan: &Plan, injected: &InjectedFault) -> Vec<NodeId> {
    injected.on.iter().filter_map(|&index| plan.cluster.address_at(index).node()).collect()
}

/// Finds a name in a text as a separate word.
fn find_word(text: &str, name: &str) -> Option<usize> {
    let ends = |rest: &str| !rest.starts_with(|next: char| next.is_alphanumeric());
    text.match_indices(name).map(|(index, _)| index).find(|index| ends(&text[index + name.len()..]))
}

/// Says how often a run fails without the fault that begins here, if that was tested.
pub(super) fn necessity(record: &Record, run: &TracedRun<'_>) -> Option<String> {
    let injected = run.injected_faults.iter().find(|injected| injected.id == record.id)?;
    let (fails, runs) = *run.contrast.without_each_fault.get(injected.fault)?;
    Some(format!("   ← {}without it, {fails} of {runs} runs fail", if fails == 0 { "needed: " } else { "" }))
}
