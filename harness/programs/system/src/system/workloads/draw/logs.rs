//! Draws the operations of logs in the style of Kafka.

use stormglass_core::id::ClientId;
use stormglass_files::programs::Logs;
use stormglass_plan::workload::Schedule;

use crate::system::workloads::operation::Operation;

/// At the end, one client reads the logs from their start with this many polls.
const FINAL_POLLS: usize = 20;
/// The messages of the last sends begin here, above the ids of all operations. They fit into 32 bits with a sign.
const FINAL_MESSAGES: u64 = 2_000_000_000;

pub(super) fn draw(settings: Logs, schedule: &mut Schedule<'_, Operation>) {
    let keys = u64::from(settings.keys);
    schedule.traffic(settings.rate, |slot, draws| match (draws.below(100), draws.below(keys)) {
        (..50, key) => Operation::Send { key: if slot.hot { 0 } else { key }, message: slot.id },
        (50..58, _) if settings.commits => Operation::Commit,
        (58..62, _) if settings.commits => Operation::Resume { keys },
        _ => Operation::Poll { keys },
    });
    // A new message shows whether the offset of a lost one is used again.
    let sends = (0..keys).map(|key| Operation::Send { key, message: FINAL_MESSAGES + key });
    let commits = [Operation::Commit, Operation::Resume { keys }].into_iter().filter(|_| settings.commits);
    let polls = [Operation::Rewind { keys }].into_iter().chain(vec![Operation::Poll { keys }; FINAL_POLLS]);
    schedule
        .last(sends.chain(commits).chain(polls).map(|op| (ClientId(0), op)).collect::<Vec<_>>().into_iter());
}
