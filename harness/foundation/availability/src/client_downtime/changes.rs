//! The times at which the addresses that clients know may go stale.

use stormglass_core::id::ClientId;
use stormglass_core::numbered::sort_nearly_sorted;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;

use crate::measure::Measured;
use crate::service::Service;

/// If all requests are alike, then each piece of evidence is as likely as the opposite. So chance gives this many once in a thousand times.
const EVIDENCE: u32 = 10;

/// A fault begins or ends, or the leader changes while the region is served. They are in order.
pub(super) fn known(measured: &Measured, region: &Service) -> Vec<Time> {
    let spans = measured.events.causes().map(|cause| measured.events.span(cause));
    let is_served = |at: &Time| !region.unavailable.iter().any(|it| (it.from..=it.until).contains(at));
    let planned =
        measured.failovers.iter().filter(|it| it.cause.is_none()).map(|it| it.lost).filter(is_served);
    let mut changes: Vec<Time> = spans.flat_map(<[Time; 2]>::from).chain(planned).collect();
    sort_nearly_sorted(&mut changes);
    changes
}

/// How the service has answered a request.
pub(super) struct Answer {
    pub(super) due: Time,
    pub(super) client: ClientId,
    pub(super) is_ok: bool,
    /// Whether the request has failed or has taken long.
    pub(super) is_bad: bool,
}

/// Adds the changes that only the answers show, such as a failback. After one, a client waits although it had been served. Others then
/// wait too, each until it is served once, while those who have been served again get prompt answers.
pub(super) fn with_unannounced(mut changes: Vec<Time>, answers: impl Iterator<Item = Answer>) -> Vec<Time> {
    let (mut unannounced, mut period) = (Vec::new(), 0);
    let (mut suspected, mut served, mut evidence, mut follows_a_prompt_one) =
        (None, SortedSet::new(), 0, false);
    for answer in answers {
        let now = changes.partition_point(|&change| change <= answer.due);
        let is_known = std::mem::replace(&mut period, now) != now;
        if is_known || answer.is_bad && served.contains(&answer.client) {
            (suspected, evidence, follows_a_prompt_one) = ((!is_known).then_some(answer.due), 0, false);
            served.clear();
        }
        evidence += u32::from(answer.is_bad && follows_a_prompt_one);
        unannounced.extend(suspected.take_if(|_| evidence >= EVIDENCE));
        follows_a_prompt_one = answer.is_ok && !served.insert(answer.client);
    }
    changes.extend(unannounced);
    sort_nearly_sorted(&mut changes);
    changes
}

#[cfg(test)]
mod tests {
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
    use stormglass_core::time::Duration;

    use super::*;

    /// The changes, in seconds, if one of 200 clients asks each second. `is_bad` gets the second, and when that client has last asked.
    fn changes(mut is_bad: impl FnMut(u64, u64) -> bool) -> Vec<u64> {
        let (mut rng, mut last) =
            (Draws::new(CausalId::root(Seed(0), Purpose::Nemesis), Purpose::Nemesis), [0; 200]);
        let answer = |second: u64| {
            let client = rng.below(200) as usize;
            let is_bad = is_bad(second, std::mem::replace(&mut last[client], second));
            let due = Time::ZERO + Duration::from_secs(second);
            Answer { due, client: ClientId(client as u32), is_ok: true, is_bad }
        };
        let changes = with_unannounced(Vec::new(), (0..10_000).map(answer));
        changes.iter().map(|at| at.since(Time::ZERO).as_millis() / 1_000).collect()
    }

    #[test]
    fn a_wait_of_each_client_shows_a_change_but_an_outage_or_lost_requests_show_none() {
        assert_eq!(changes(|second, last| last < 5_000 && 5_000 <= second), [5_000]);
        assert!(changes(|second, _| (5_000..5_300).contains(&second)).is_empty());
        assert!(changes(|second, _| second % 7 == 0).is_empty());
    }
}
