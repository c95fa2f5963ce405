//! The operations that tell the users and the test suite of a stack when to act. They are no requests themselves.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;
use stormglass_files::programs::rehearsed::Rehearsed;

/// The entry of a custom workload that has the steps of a storm.
pub(crate) const STEPS: &str = "stack";
/// The last phase has this much time. Only what the users need of it is simulated.
pub(crate) const LONGEST_JUDGING: Duration = Duration::from_secs(3_600);

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum StackStep {
    /// The users begin to send requests.
    Users { every: Duration },
    /// They go on at another pace.
    Pace { every: Duration },
    /// The suite starts. With `repeats`, it starts again whenever it has ended, until the recovery begins.
    Suite { repeats: bool },
    /// Its processes and clocks stand still until the stack has had its time to recover. A failure is then no matter of timing.
    HoldSuite,
    /// It is killed, and leaves its data behind.
    KillSuite,
    /// The faults are over. This operation ends when the stack has been judged, and nothing is simulated after it.
    Recover(Recover),
}

#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Recover {
    /// Whether the suite must pass afterwards.
    pub(crate) tests_again: bool,
    /// The service and the fault whose objectives apply. Both are empty outside of the cells of the report.
    pub(crate) service: String,
    pub(crate) fault: String,
    /// Whether a run without the fault has shown the same trouble, so that it is undecided.
    #[serde(rename = "only-warns")]
    pub(crate) is_doubtful: bool,
    /// Whether the run has no fault, so that the suite must pass at once.
    pub(crate) is_calm: bool,
    /// Whether no run without the faults is made, so that data of a failed test may explain the next failure.
    pub(crate) is_storm: bool,
}

/// The first and the last step of each storm. A suite takes the place of the users, whose writes could confuse it.
pub(crate) fn of_storms(rehearsed: &Rehearsed) -> Vec<StackStep> {
    let first = match &rehearsed.suite {
        Some(suite) => suite.repeats.then_some(StackStep::Suite { repeats: true }),
        None => Some(StackStep::Users { every: rehearsed.interval * 2 }),
    };
    let last = Recover { tests_again: rehearsed.suite.is_some(), is_storm: true, ..Recover::default() };
    first.into_iter().chain([StackStep::Recover(last)]).collect()
}

impl fmt::Display for StackStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StackStep::Users { every } | StackStep::Pace { every } => {
                write!(f, "send a request every {every}")
            }
            StackStep::Suite { .. } => f.write_str("start the tests"),
            StackStep::HoldSuite => f.write_str("hold the tests until the stack has had time to recover"),
            StackStep::KillSuite => f.write_str("kill the tests"),
            StackStep::Recover(_) => f.write_str("check the recovery"),
        }
    }
}
