//! Follows the requests of operations from node to node, in the text of messages.

use stormglass_core::history::OperationId;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Duration;
use stormglass_core::trace::{Kind, Record};

use super::TracedRun;
use super::wording::mentions;

/// The number of operations that are followed.
const FOLLOWED: usize = 2;
const STALE: Duration = Duration::from_millis(100);

/// The indexes of the records that tell the way of operations that change something: the first loss before a node that it never reaches,
/// and an arrival after a much later message, which may undo something. If no events tell it, also the first arrival at each node.
pub(super) fn carriers(
    records: &[Record],
    parents: &[Option<usize>],
    run: &TracedRun<'_>,
    shown: &[OperationId],
    has_no_events: bool,
) -> Vec<usize> {
    let changes = shown.iter().filter(|&&id| !["read", "get"].contains(&run.outline.operation(id).op));
    let mut carriers = Vec::new();
    for &id in changes.rev().take(FOLLOWED) {
        let (request, invoked) = (run.history.op_in_messages(id), run.outline.operation(id).invoked.at);
        let (mut reached, mut overtaken) = (SortedSet::new(), SortedSet::new());
        for kind in [Kind::Deliver, Kind::Drop] {
            let mut latest = SortedMap::new();
            for index in (records.partition_point(|it| it.at < invoked)..records.len())
                .filter(|&it| records[it].kind == kind)
            {
                let Some(send) = parents[index].map(|send| &records[send]) else { continue };
                let Some((_, to)) =
                    send.address.zip(send.peer).and_then(|(from, to)| from.node().zip(to.node()))
                else {
                    continue;
                };
                let latest = latest.entry(to).or_insert(send.at);
                *latest = send.at.max(*latest);
                let is_stale = kind == Kind::Deliver && latest.since(send.at) >= STALE;
                // The line of a fault already tells what a cut link loses.
                let is_lost_by_chance = records[index].is_random_drop();
                if mentions(&send.text, &request) {
                    let is_first = reached.insert(to) && (has_no_events || is_lost_by_chance);
                    carriers.extend((is_first || is_stale && overtaken.insert(to)).then_some(index));
                }
            }
        }
    }
    carriers
}
