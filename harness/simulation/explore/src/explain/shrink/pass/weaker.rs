//! Faults that do less than a given one, each by one step: without a detail, on one node fewer, without randomness, or half as strong.

use stormglass_core::id::NodeId;
use stormglass_core::random::Ratio;
use stormglass_plan::fault::{Fault, Target};

/// Faults that do less than this one, in a cluster of these nodes, the simplest first. No step leads back, so repeated steps end.
pub(super) fn weaker(fault: &Fault, nodes: &[NodeId]) -> Vec<Fault> {
    let mut found = fault.simpler();
    found.extend(narrower(fault, nodes));
    found.extend(certain(fault));
    for (place, target) in fault.targets().into_iter().enumerate() {
        let Target::Nodes(nodes) = target else { continue };
        let fewer = (0..nodes.len()).filter(|_| nodes.len() > 1).map(|gone| {
            let mut left = nodes.clone();
            left.remove(gone);
            aimed(fault, place, Target::Nodes(left))
        });
        found.extend(fewer);
    }
    found.extend(fault.halved());
    found
}

/// The same fault on the messages from one node, or to one.
fn narrower(fault: &Fault, nodes: &[NodeId]) -> Vec<Fault> {
    let all = |(_, (field, target)): &(usize, (&str, Target))| {
        ["from", "to"].contains(field) && *target == Target::All
    };
    let wide = fault.fields().into_iter().enumerate().filter(all);
    wide.flat_map(|(place, _)| nodes.iter().map(move |&node| aimed(fault, place, Target::Nodes(vec![node]))))
        .collect()
}

/// The same fault with another target.
fn aimed(fault: &Fault, place: usize, target: Target) -> Fault {
    let mut aimed = fault.clone();
    *aimed.targets_mut().swap_remove(place) = target;
    aimed
}

/// The same fault without randomness: it affects everything that it can. That is more, but easier to explain.
fn certain(fault: &Fault) -> Option<Fault> {
    let mut certain = fault.clone();
    *certain.rate_mut()? = Ratio::ONE;
    (certain != *fault).then_some(certain)
}
