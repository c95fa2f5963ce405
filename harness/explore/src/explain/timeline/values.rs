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

/// For operations that change something, the index of the first message between nodes that brings it to each node. For a node that it
/// never reaches, that of the first loss of such a message. A message that arrives after a much later one counts too: it may undo
/// something.
pub(super) fn carriers(
    records: &[Record],
    parents: &[Option<usize>],
    run: &TracedRun<'_>,
    shown: &[OperationId],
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
                if mentions(&send.text, &request) && (reached.insert(to) || is_stale && overtaken.insert(to))
                {
                    carriers.push(index);
                }
            }
        }
    }
    carriers
}
