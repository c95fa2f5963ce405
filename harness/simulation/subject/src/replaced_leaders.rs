//! Leaders that still answer after another node has replaced them. What they lack, the service has not lost.

use std::collections::BTreeSet;
use std::ops::Range;

use stormglass_availability::{Down, Leadership, LeadershipChange};
use stormglass_core::history::OperationId;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;

use crate::ConfiguredSystem;
use crate::history::{ClientHistory, Outline};

/// The writes that reads after `from` show to be lost, except those that only a replaced leader has lacked.
#[must_use]
pub fn lost_to_service(
    system: &dyn ConfiguredSystem,
    (history, outline): (&dyn ClientHistory, &Outline),
    from: Time,
    (leadership, downs): (&[Leadership], &[Down]),
) -> BTreeSet<OperationId> {
    let mut lost = system.lost_writes(history, from);
    let replaced = if lost.is_empty() { Vec::new() } else { replaced_leaders(leadership, downs) };
    if !replaced.is_empty() {
        let counts = |server, at| !is_replaced(&replaced, server, at);
        let shown = system.lost_writes_by(history, from, &counts);
        // What such a leader has acknowledged itself can still be lost.
        let is_its_own = |id: OperationId| {
            let write = outline.operation(id);
            write.completed.is_some_and(|completed| !counts(write.server, completed.at))
        };
        lost.retain(|&id| shown.contains(&id) || is_its_own(id));
    }
    lost
}

pub(crate) fn is_replaced(replaced: &[(NodeId, Range<Time>)], server: Option<NodeId>, at: Time) -> bool {
    replaced.iter().any(|(node, span)| server == Some(*node) && span.contains(&at))
}

/// Each time in which a node led beside a later leader that outlasted it.
pub(crate) fn replaced_leaders(leadership: &[Leadership], downs: &[Down]) -> Vec<(NodeId, Range<Time>)> {
    let terms = leadership.iter().enumerate().filter_map(|(index, change)| {
        let LeadershipChange::BecameLeader(node) = change.what else { return None };
        let steps_down = leadership[index..].iter().find(|it| it.what == LeadershipChange::SteppedDown(node));
        let stops = downs.iter().filter(|down| down.node == node && down.from >= change.at);
        let end = stops.map(|down| down.from).chain(steps_down.map(|it| it.at)).min();
        Some((node, change.at..end.unwrap_or(Time::MAX)))
    });
    let terms = Vec::from_iter(terms);
    let replaced = terms.iter().enumerate().filter_map(|(index, (node, term))| {
        let mut overlapping = terms[index + 1..].iter().take_while(|(_, later)| later.start < term.end);
        let (_, later) = overlapping.find(|(other, later)| other != node && later.end >= term.end)?;
        Some((*node, later.start..term.end))
    });
    replaced.collect()
}

#[cfg(test)]
mod tests {
    use LeadershipChange::{BecameLeader, SteppedDown};

    use super::*;

    #[test]
    fn of_two_leaders_the_older_one_is_replaced_unless_it_stays() {
        let (old, new, at) = (NodeId(0), NodeId(1), Time::from_nanos);
        let replaced = |ends: &[(u64, LeadershipChange)], downs: &[Down]| {
            let changes = [&[(1, BecameLeader(old)), (5, BecameLeader(new))], ends].concat();
            let changes = changes.into_iter().map(|(time, what)| Leadership { at: at(time), what });
            replaced_leaders(&Vec::from_iter(changes), downs)
        };
        assert_eq!(replaced(&[], &[]), [(old, at(5)..Time::MAX)]);
        assert_eq!(replaced(&[(7, SteppedDown(old)), (9, SteppedDown(new))], &[]), [(old, at(5)..at(7))]);
        assert_eq!(replaced(&[(7, SteppedDown(new))], &[]), []);
        assert_eq!(replaced(&[], &[Down { node: new, from: at(7), until: None }]), []);
        assert_eq!(replaced(&[], &[Down { node: old, from: at(3), until: None }]), []);
    }
}
