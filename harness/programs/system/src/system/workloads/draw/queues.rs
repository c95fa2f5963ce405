//! Draws the operations of a queue.

use std::collections::BTreeSet;

use stormglass_core::id::ClientId;
use stormglass_core::random::Ratio;
use stormglass_files::programs::Queue;
use stormglass_plan::workload::Schedule;

use crate::system::workloads::operation::Operation;

/// Consumers work and rest for about this many seconds in turn. A fault can lose only the messages that wait.
const SPELL: u64 = 2;
/// At the end, one client receives and acknowledges this often.
const FINAL_ROUNDS: usize = 10;

pub(super) fn draw(settings: Queue, schedule: &mut Schedule<'_, Operation>) {
    let mut holding = BTreeSet::new();
    schedule.traffic(settings.rate, |slot, draws| {
        let (abandons, enqueues) = (draws.chance(settings.abandoned), draws.chance(Ratio::from_percent(70)));
        let consumers_rest = slot.id / (SPELL * u64::from(settings.rate)) % 2 == 1;
        match holding.remove(&slot.client) {
            true if !abandons => Operation::Ack,
            false if enqueues || consumers_rest => Operation::Enqueue { value: slot.id },
            _ => {
                holding.insert(slot.client);
                Operation::Receive
            }
        }
    });
    let rounds =
        (0..FINAL_ROUNDS).flat_map(|_| [Operation::Receive, Operation::Ack]).chain([Operation::Receive]);
    let acks = (0..schedule.clients()).map(|client| (ClientId(client), Operation::Ack));
    schedule.last(acks.chain(rounds.map(|op| (ClientId(0), op))).collect::<Vec<_>>().into_iter());
}
