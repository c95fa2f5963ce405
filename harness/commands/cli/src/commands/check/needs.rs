//! What a model needs from a file besides its operations: invocations, processes and times.

use stormglass_check::isolation::Level;
use stormglass_core::history::History;
use stormglass_core::time::{Duration, Time};
use stormglass_formats::{Recording, Times};

use super::arguments::{Check, name};
use crate::history_models::HistoryModel;

/// # Errors
/// What the model needs and the file lacks.
pub(super) fn check<Op, Ret>(check: &Check, recording: &Recording<Op, Ret>) -> Result<(), String> {
    let asked = match check.model {
        HistoryModel::ListAppend | HistoryModel::RwRegister => format!("--level {}", check.level()),
        model => format!("--model {}", name(model)),
    };
    if real_time(check) && !recording.has_invocations {
        let other =
            if asked.starts_with("--level") { "--level serializable" } else { "a model such as sequential" };
        return Err(format!(
            "found only completions; expected an invocation for each, because {asked} needs real time. Record invocations \
             or call times, or use {other}"
        ));
    }
    if processes(check) && !recording.has_processes {
        return Err(format!(
            "the operations have no `process`, but {asked} needs to know which belong to one client"
        ));
    }
    let option = match (check.within, check.after) {
        (Some(_), _) => "--within",
        (_, Some(_)) => "--after",
        _ => return Ok(()),
    };
    match recording.times {
        Times::Absent => {
            Err(format!("the history has no times, but {option} needs them; give each event a `time`"))
        }
        Times::Incomplete => Err(format!("some events have no time, but {option} needs the times of all")),
        Times::UnknownUnit => {
            Err(format!("the times have decimals but no unit, which {option} needs; add --time-unit"))
        }
        _ => Ok(()),
    }
}

/// Whether the verdict depends on the order of events of different processes.
pub(super) fn real_time(check: &Check) -> bool {
    use HistoryModel as M;
    match check.model {
        M::ListAppend | M::RwRegister => needs_real_time(check.level()),
        M::Sequential | M::Causal | M::Sessions | M::LongFork | M::Bank | M::UniqueIds | M::Echo => false,
        _ => true,
    }
}

/// Whether the check tests less, or something else, if each operation has a process of its own.
fn processes(check: &Check) -> bool {
    use HistoryModel as M;
    match check.model {
        M::ListAppend | M::RwRegister => {
            !real_time(check) && check.level().implies(Level::StrongSessionReadUncommitted)
        }
        M::Sequential | M::Causal | M::Sessions | M::Lock | M::FencedLock | M::EventualCounter | M::Kafka => {
            true
        }
        _ => false,
    }
}

pub(super) fn needs_real_time(level: Level) -> bool {
    level.implies(Level::StrongReadUncommitted)
}

/// The first and the last time of a history.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    first: Time,
    last: Time,
}

/// Clocks that count from 1970 show so many seconds from 2001 to 2100.
const CALENDAR: std::ops::Range<u64> = 1_000_000_000..4_100_000_000;

impl Extent {
    pub(super) fn of<Op, Ret>(history: &History<Op, Ret>) -> Extent {
        let operations = history.operations();
        let first = operations.first().map_or(Time::ZERO, |one| one.invoked.at);
        let last = operations.iter().map(|one| one.completed.unwrap_or(one.invoked).at).max();
        Extent { first, last: last.unwrap_or(first) }
    }

    pub(super) fn length(self) -> Duration {
        self.last.since(self.first)
    }

    /// The moment that `--after` names. If the times are those of a calendar, a shorter duration counts from the first event.
    pub(super) fn moment(self, after: Duration) -> Time {
        let is_relative = CALENDAR.contains(&(self.first.as_nanos() / 1_000_000_000))
            && after.as_nanos() / 1_000_000_000 < CALENDAR.start;
        (if is_relative { self.first } else { Time::ZERO }) + after
    }

    /// Why times that were read as nanoseconds probably have another unit, or cannot show a violation of `bound`.
    pub(super) fn doubt_about_unit(self, bound: Option<Duration>) -> Option<String> {
        let (first, length) = (self.first.as_nanos(), self.length());
        let units = [("s", 1), ("ms", 1_000), ("us", 1_000_000)];
        let calendar = units.iter().find(|(_, per_second)| {
            CALENDAR.contains(&(first / per_second)) && length.as_nanos() < first / 100
        });
        let short = bound
            .filter(|&bound| length <= bound)
            .map(|bound| format!(", which is shorter than the bound of {bound}"));
        let help = calendar.map(|(unit, _)| {
            format!("they look like {unit} since 1970: if they are, add --time-unit {unit}")
        });
        (short.is_some() || help.is_some()).then(|| {
            let help = help.unwrap_or_else(|| "name their unit with --time-unit".to_owned());
            format!(
                "times were read as nanoseconds, so the whole history takes {length}{}; {help}",
                short.unwrap_or_default()
            )
        })
    }
}
