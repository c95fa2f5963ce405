//! The messages that take the place of events in the timeline of a system that emits none.

use stormglass_core::sorted::SortedSet;
use stormglass_core::trace::{Kind, Record};

pub(super) fn stand_in(records: &[Record]) -> bool {
    let is_between_nodes = |it: &Record| it.kind == Kind::Deliver && ends(it).is_some();
    records.iter().all(|record| record.kind != Kind::Event) && records.iter().any(is_between_nodes)
}

/// The indexes of the messages between nodes that tell their receiver something new, and of the first loss of each that
/// never arrives.
pub(super) fn of(records: &[Record], parents: &[Option<usize>]) -> SortedSet<usize> {
    let (mut heard, mut news) = (SortedSet::new(), SortedSet::new());
    for kind in [Kind::Deliver, Kind::Drop] {
        for (index, parent) in
            (0..records.len()).zip(parents).filter(|&(index, _)| records[index].kind == kind)
        {
            let Some(send) = parent.map(|send| &records[send]) else { continue };
            news.extend(ends(send).filter(|&ends| heard.insert((ends, &send.text[..]))).map(|_| index));
        }
    }
    news
}

fn ends(record: &Record) -> Option<[u32; 2]> {
    Some([record.address?.node()?.0, record.peer?.node()?.0])
}
