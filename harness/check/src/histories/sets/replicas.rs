//! Tells an element that some replicas still have from one that is gone.

use stormglass_core::history::{History, Operation};
use stormglass_core::id::Address;
use stormglass_core::op::set::{SetOp, SetRet};
use stormglass_core::sorted::SortedSet;

/// Says which replicas have an element in their last read, and which lack it. Also returns the latest read that has it.
///
/// A read that names no server stands for the replica of its client. `missed` is a read that lacks the element.
pub(super) fn difference(
    history: &History<SetOp, SetRet>,
    element: u64,
    missed: usize,
) -> Option<(String, usize)> {
    let all = history.operations();
    let replica = |read: &Operation<SetOp, SetRet>| read.server.map_or(read.client.into(), Address::from);
    let (mut seen, mut having, mut lacking) = (SortedSet::new(), Vec::new(), Vec::new());
    for (index, read) in all.iter().enumerate().rev() {
        if let Some(SetRet::Elements(elements)) = read.outcome.ok()
            && seen.insert(replica(read))
        {
            if elements.contains(&element) { &mut having } else { &mut lacking }.push(index);
        }
    }
    let witness = *having.first().filter(|_| lacking.contains(&missed))?;
    let list = |reads: &[usize]| {
        let one = |&index: &usize| format!("{} at {}", replica(&all[index]), all[index].invoked.at);
        Vec::from_iter(reads.iter().take(4).map(one)).join(", ")
    };
    let who = if all[missed].server.is_some() { "replicas" } else { "replicas of the clients" };
    let (having, lacking) = (list(&having), list(&lacking));
    Some((
        format!(
            "the {who} differ in their last reads: {element} is present for {having}, and missing for {lacking}"
        ),
        witness,
    ))
}
