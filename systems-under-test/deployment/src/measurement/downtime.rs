//! The times in which a client wanted to be served and was not.

use std::ops::Range;

use stormglass_core::history::{History, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::Settings;

/// Consecutive operations of one client that failed, and the one that ended this. A success counts only if it needed a second attempt.
pub(super) struct Downtime {
    pub(super) client: ClientId,
    pub(super) first: OperationId,
    /// When the client's operation before the first one completed.
    pub(super) previous: Time,
    pub(super) span: Range<Time>,
    pub(super) recovered: bool,
}

/// A client that pauses for longer than its deadline ends its downtime: it is unknown whether it would have been served.
pub(super) fn downtimes(history: &History<KvOp, KvRet>, settings: &Settings, ended: Time) -> Vec<Downtime> {
    let mut downtimes: Vec<Downtime> = Vec::new();
    let mut completed: SortedMap<ClientId, Time> = SortedMap::new();
    for (index, operation) in history.operations().iter().enumerate() {
        let (client, recovered) = (operation.client, operation.outcome.ok().is_some());
        let span = operation.invoked.at..operation.completed.map_or(ended, |end| end.at);
        let previous = completed.insert(client, span.end).unwrap_or(span.start);
        match downtimes.iter_mut().rfind(|open| open.client == client) {
            Some(open) if !open.recovered && span.start.since(open.span.end) <= settings.client_deadline => {
                (open.span.end, open.recovered) = (span.end, recovered);
            }
            _ if span.end.since(span.start) < settings.attempt_timeout.min(settings.client_deadline) => {}
            _ => downtimes.push(Downtime { client, first: OperationId(index), previous, span, recovered }),
        }
    }
    downtimes
}

/// The time that two spans have in common.
pub(super) fn overlap(one: &Range<Time>, other: &Range<Time>) -> Duration {
    one.end.min(other.end).since(one.start.max(other.start))
}

#[cfg(test)]
mod tests {
    use stormglass_core::history::Outcome;
    use stormglass_core::id::ProcessId;

    use super::*;

    /// The downtimes of one client, from the beginning, end and success of each operation, in milliseconds.
    fn spans(operations: &[(u64, u64, bool)]) -> Vec<(u64, u64)> {
        let (mut history, at) = (History::new(), |millis| Time::ZERO + Duration::from_millis(millis));
        for &(from, to, ok) in operations {
            let id = history.invoke(ProcessId(0), ClientId(0), KvOp::Read { key: 0 }, at(from));
            let outcome = if ok { Outcome::Ok(KvRet::Value(None)) } else { Outcome::Fail("timeout".into()) };
            history.complete(id, outcome, None, at(to));
        }
        let millis = |time: Time| time.since(Time::ZERO).as_millis();
        let found = downtimes(&history, &Settings::default(), at(60_000));
        found.iter().map(|it| (millis(it.span.start), millis(it.span.end))).collect()
    }

    #[test]
    fn a_downtime_lasts_from_the_first_failure_to_the_next_success() {
        let operations = [(0, 10, true), (100, 2_100, false), (2_200, 2_210, true), (2_300, 2_310, true)];
        assert_eq!(spans(&operations), [(100, 2_210)]);
    }

    #[test]
    fn a_long_pause_is_no_downtime_but_a_slow_success_is() {
        assert_eq!(spans(&[(0, 2_000, false), (9_000, 9_700, true)]), [(0, 2_000), (9_000, 9_700)]);
    }
}
