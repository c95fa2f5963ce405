//! The rare situations that storms should reach in a fleet.

pub(crate) const BREAKER_REOPENS: &str = "a breaker opens again after its trial";
pub(crate) const SUCCESS_IGNORED: &str = "a breaker ignores a success that is not its trial";
pub(crate) const BREAKER_HELD_CLOSED: &str = "a breaker stays closed because too many are open";
pub(crate) const PROBE_TOO_OLD: &str = "a server counts as up but its last good probe is too old";
pub(crate) const PANIC_BEGINS: &str = "a balancer that had enough healthy servers begins to panic";
pub(crate) const ALL_DRAINING: &str = "a balancer finds that all servers are draining";
pub(crate) const BUDGET_SPENT: &str = "the retry budget refuses a retry";
pub(crate) const LAST_RETRY: &str = "a request gets the last retry that is allowed";
pub(crate) const MOVED_AND_QUEUED: &str = "a moved request is served after waiting in a second queue";

pub(crate) const ALL: &[&str] = &[
    BREAKER_REOPENS,
    SUCCESS_IGNORED,
    BREAKER_HELD_CLOSED,
    PROBE_TOO_OLD,
    PANIC_BEGINS,
    ALL_DRAINING,
    BUDGET_SPENT,
    LAST_RETRY,
    MOVED_AND_QUEUED,
];

/// The conditions of a fleet that another system embeds with these settings, if it neither drains servers nor shares load.
#[must_use]
pub fn conditions(settings: &super::Settings) -> Vec<&'static str> {
    let mut names = vec![PROBE_TOO_OLD, PANIC_BEGINS];
    names.extend(settings.retry_budget.map(|_| BUDGET_SPENT));
    names.extend(
        settings.breaker.iter().flat_map(|_| [BREAKER_REOPENS, SUCCESS_IGNORED, BREAKER_HELD_CLOSED]),
    );
    names
}
