//! Describes faults: what they did, which nodes they affected, and the roles of these nodes.

use stormglass_core::id::NodeId;
use stormglass_core::trace::Record;
use stormglass_plan::engine::InjectedFault;
use stormglass_plan::fault::Target;
use stormglass_plan::plan::OpenPlan;

/// If a fault affected more nodes than this, its end does not name them.
const NAMED: usize = 2;

/// Describes the beginning or end of a fault: `isolate n3 (leader)`, `isolate n3 ends`.
pub(super) fn words(record: &Record, plan: &OpenPlan, injected_faults: &[InjectedFault]) -> String {
    let name = record.text.split(' ').next().unwrap_or_default();
    let is_of = |injected: &&InjectedFault| plan.faults[injected.fault].inject.name() == name;
    if let Some(injected) = injected_faults.iter().find(|injected| injected.id == record.id) {
        return begins(record, plan, injected);
    }
    let ended = injected_faults.iter().filter(|injected| injected.until == Some(record.at)).find(is_of);
    // A fault of links lists all nodes at one end of the links, which is not helpful here.
    let is_of_nodes = |injected: &&InjectedFault| {
        let fields = plan.faults[injected.fault].inject.fields();
        fields.first().is_some_and(|(field, _)| ["target", "side"].contains(field))
    };
    match ended.filter(is_of_nodes).map(|injected| nodes(plan, injected)) {
        Some(nodes) if (1..=NAMED).contains(&nodes.len()) => format!("{name} {} ends", Target::Nodes(nodes)),
        _ => record.text.clone(),
    }
}

/// Describes the fault as the plan does, but with the affected nodes instead of `leader`, and with their roles from the
/// record.
pub(crate) fn begins(record: &Record, plan: &OpenPlan, injected: &InjectedFault) -> String {
    let mut fault = plan.faults[injected.fault].inject.clone();
    let on = nodes(plan, injected);
    if let Some(target) = fault.targets_mut().into_iter().next()
        && !matches!(target, Target::All | Target::Clients(_))
        && !on.is_empty()
    {
        *target = Target::Nodes(on.clone());
    }
    let mut words = fault.to_string();
    for node in on {
        let name = node.to_string();
        let role = record.text.split(&format!("{name} (")).nth(1).and_then(|rest| rest.split(')').next());
        if let Some(role) = role.filter(|&role| role != "follower")
            && let Some(index) = find_word(&words, &name)
        {
            words.insert_str(index + name.len(), &format!(" ({role})"));
        }
    }
    words
}

fn nodes(plan: &OpenPlan, injected: &InjectedFault) -> Vec<NodeId> {
    injected.on.iter().filter_map(|&index| plan.cluster.address_at(index).node()).collect()
}

/// Finds a name in a text as a separate word.
fn find_word(text: &str, name: &str) -> Option<usize> {
    let ends = |rest: &str| !rest.starts_with(|next: char| next.is_alphanumeric());
    text.match_indices(name).map(|(index, _)| index).find(|index| ends(&text[index + name.len()..]))
}
