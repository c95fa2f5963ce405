//! Tells a client that is written wrongly apart from a system that does not recover. Both fail the check `recovers`.

use stormglass_core::id::Address;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Record};
use stormglass_explore::{Registry, traced};
use stormglass_plan::engine::Tracing;
use stormglass_plan::scenario::Scenario;

/// A round that never returns is a loop if it has received more messages than this.
const FEW: usize = 10;

/// What to change, if a round takes too long even without faults. `within` is the promised time of recovery.
pub(super) fn advice(
    registry: &Registry,
    scenario: &Scenario,
    seed: Seed,
    within: Duration,
) -> Option<String> {
    // `params` has only further settings of the storm, which are invalid without one.
    let calm = Scenario { nemesis: None, faults: Vec::new(), params: Default::default(), ..scenario.clone() };
    let case = registry.get(&calm.system)?.case(&calm).ok()?;
    let records = traced(&case, seed, Tracing::On).ok()?.trace?.records;
    let mut clients =
        records.iter().filter(|record| record.kind == Kind::Invoke).filter_map(|record| record.address);
    let mut seen = Vec::new();
    clients.find_map(|client| {
        (!seen.contains(&client)).then(|| seen.push(client))?;
        of_client(client, &records, within)
    })
}

fn of_client(client: Address, records: &[Record], within: Duration) -> Option<String> {
    let (mut open, mut longest) = (None::<(Time, usize)>, Duration::ZERO);
    for record in records.iter().filter(|record| record.address == Some(client)) {
        match (record.kind, &mut open) {
            (Kind::Invoke, _) => open = Some((record.at, 0)),
            (Kind::Deliver, Some((_, received))) => *received += 1,
            (Kind::Complete, _) => {
                longest = open.take().map_or(longest, |(began, _)| longest.max(record.at - began));
            }
            _ => {}
        }
    }
    let end = records.last()?.at;
    if longest >= within / 4 {
        let enough = (longest * 5).as_millis().div_ceil(1_000);
        return Some(format!(
            "a round of {client} takes {} even without faults, but may take only a quarter of the time to recover. Shorten it, or \
             call `sim.recovers_within(Duration::from_secs({enough}))`",
            longest.rough()
        ));
    }
    let (_, received) = open.filter(|&(began, _)| end - began > within)?;
    Some(match received > FEW {
        true => format!(
            "the function of {client} never returns, although it gets answers. It is one round, and is called again and again with the \
             number of the round: remove its loop"
        ),
        false => format!(
            "a round of {client} never returns, even without faults. Each round must return: check that its requests are answered, and \
             that it neither loops nor sleeps for long"
        ),
    })
}
