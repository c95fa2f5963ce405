//! Finds requests and responses that are repeated without progress during an outage.

use stormglass_core::id::Address;
use stormglass_core::numbered::{NumberMap, sort_by_key};
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};

use super::item::{Item, Subject};
use super::shape::shape_of;
use super::wording;

/// An exchange counts as repeated if it happens at least this many times per receiver.
const OFTEN: usize = 3;
/// Only this many exchanges are shown, the most frequent ones.
const SHOWN: usize = 4;

/// Messages of one kind from one sender that all had the same result.
struct Exchange {
    receivers: SortedSet<Address>,
    is_lost: bool,
    item: Item,
}

/// What has happened to a message.
#[derive(Default)]
struct Fate {
    is_lost: bool,
    text: String,
}

/// The exchanges that were repeated until the end of the outage.
pub(super) fn repeated(records: &[Record], parents: &[Option<usize>], from: Time, end: Time) -> Vec<Item> {
    let fates = fates(records, parents);
    let mut exchanges: SortedMap<(Address, String), Exchange> = SortedMap::new();
    for (index, record) in records.iter().enumerate() {
        let (Kind::Send, Some(sender), Some(receiver)) = (record.kind, record.address, record.peer) else {
            continue;
        };
        let Some(fate) = fates.get(record.id.as_u64()).and_then(|all| all.get(&receiver)) else { continue };
        // Responses are shown with their request.
        if record.at < from
            || record.at > end
            || request_of(index, records, parents)
                .is_some_and(|request| records[request].peer == Some(receiver))
        {
            continue;
        }
        let text = wording::brief(&record.text) + &fate.text;
        let exchange = exchanges.entry((sender, shape_of(&text))).or_insert_with(|| Exchange {
            receivers: SortedSet::new(),
            is_lost: fate.is_lost,
            item: Item { needed: true, count: 0, ..Item::new(record.at, Subject::Run, text.clone()) },
        });
        exchange.receivers.insert(receiver);
        exchange.item.count += 1;
        exchange.item.last = Some((record.at, text));
    }
    // An exchange that stopped long before the end does not explain the outage.
    let lately = end.since(from) / 4;
    let lasts = |item: &Item| item.last.as_ref().is_some_and(|(last, _)| end.since(*last) <= lately);
    let exchanges = exchanges
        .into_iter()
        .filter(|(_, Exchange { item, receivers, .. })| item.count >= OFTEN * receivers.len() && lasts(item));
    let mut repeated: Vec<Item> = exchanges
        .map(|((sender, _), Exchange { receivers, is_lost, item })| {
            let to = receivers.into_iter().collect();
            Item { subject: Subject::Message { from: sender, to, is_lost }, ..item }
        })
        .collect();
    sort_by_key(&mut repeated, |item| std::cmp::Reverse(item.count));
    repeated.truncate(SHOWN);
    repeated
}

/// The result of each message, by its id and receiver: lost, answered, or only delivered.
fn fates(records: &[Record], parents: &[Option<usize>]) -> NumberMap<SortedMap<Address, Fate>> {
    let mut fates = NumberMap::<SortedMap<Address, Fate>>::new();
    for (index, record) in records.iter().enumerate() {
        match (record.kind, record.address, record.peer) {
            (Kind::Drop, _, Some(receiver)) => {
                fates
                    .get_or_default(record.id.as_u64())
                    .insert(receiver, Fate { is_lost: true, text: format!(", lost: {}", record.text) });
            }
            (Kind::Deliver, Some(receiver), _) => {
                fates.get_or_default(record.cause.as_u64()).entry(receiver).or_default();
            }
            (Kind::Send, Some(receiver), Some(sender)) => {
                let Some(request) = request_of(index, records, parents) else { continue };
                if records[request].peer == Some(sender) {
                    let answer = format!(", answered {}", wording::brief(&record.text));
                    fates
                        .get_or_default(records[request].cause.as_u64())
                        .entry(receiver)
                        .or_default()
                        .text
                        .push_str(&answer);
                }
            }
            _ => {}
        }
    }
    fates
}

/// The request to which this message responds: the one whose delivery caused it, directly or after a sync.
fn request_of(index: usize, records: &[Record], parents: &[Option<usize>]) -> Option<usize> {
    let step = parents[index]?;
    match records[step].kind {
        Kind::Deliver => Some(step),
        Kind::Sync => parents[step].filter(|&step| records[step].kind == Kind::Deliver),
        _ => None,
    }
}
