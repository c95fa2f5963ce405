//! The operations that tell the users and the test suite of a stack when to act. They are no requests themselves.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::rehearsed::Rehearsed;

/// The entry of a custom workload that has the steps of a storm.
pub(crate) const STEPS: &str = "stack";
/// The last phase has this much time. Only what the users need of it is simulated.
pub(crate) const LONGEST_JUDGING: Duration = Duration::from_secs(3_600);

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum StackStep {
    /// The users begin to send requests.
    Users { every: Duration },
    /// The same, but they write no markers.
    Requests { every: Duration },
    /// They go on at another pace.
    Pace { every: Duration },
    /// The suite starts. With `repeats`, it starts again whenever it has ended, until the recovery begins.
    Suite { repeats: bool },
    /// Its processes and clocks stand still until the stack has had its time to recover. A failure is then no matter of timing.
    HoldSuite,
    /// The same from a later time on, at which the recovery may have begun.
    HoldSuiteLater { at: Time },
    /// It starts again and again, less and less often, until it passes after the faults. Its requests are measured.
    MeasureSuite,
    /// It starts, is killed when it has begun this many calls, and leaves its data behind.
    AbortSuite { calls: usize },
    /// From now on, a container that ends keeps its name and its address, as a program on a virtual machine does.
    KeepNames,
    /// The faults are over. This operation ends when the stack has been judged, and nothing is simulated after it.
    Recover(Recover),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Recover {
    /// Whether the suite must pass afterwards.
    pub(crate) tests_again: bool,
    /// The service and the fault whose objectives apply. Both are empty outside of the cells of the report.
    pub(crate) service: String,
    pub(crate) fault: String,
    /// Which of these objectives it judges.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) judges: Figures,
    /// Whether no request has needed that service in the runs without faults.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) is_unneeded: bool,
    /// What the fault hits, which tells failures of the suite apart: "of `db`". It is empty in storms.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) hit: String,
    /// For how long after the faults a held suite stands still at least. Default: the patience.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) holds: Option<Duration>,
    /// Whether the suite must pass afterwards if one of its requests has got an error, which may have left something behind.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) tests_after_errors: bool,
    /// Whether the suite is stopped as soon as the test that has met the fault has passed.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) ends_with_its_test: bool,
    /// Whether it repeats a failed run with more time, so that a suite which passes now was late.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) is_patient: bool,
    /// Plans of format 4 can say that their control has failed. Each run now has a control of its own.
    #[serde(skip_serializing)]
    pub(crate) only_warns: bool,
    /// Whether the run has no fault, so that the suite must pass at once.
    pub(crate) is_calm: bool,
    /// Whether it has many faults.
    pub(crate) is_storm: bool,
}

/// What the controls of a failed suite need to know about its run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Leads {
    /// After how many calls the failed passes have gone wrong. Their tests may have left data behind.
    pub(crate) aborts: Vec<usize>,
    /// The rules of the wrong results of passes that were not held, each with the place where a control holds the suite.
    pub(crate) holds: Vec<(String, Hold)>,
}

/// From when on a control holds a test that has failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) enum Hold {
    /// It reads what it has written next.
    BeforeReading(Time),
    /// It may have read already, so only its success proves anything.
    BeforeLastCall(Time),
}

impl Hold {
    pub(crate) const fn at(self) -> Time {
        let (Hold::BeforeReading(at) | Hold::BeforeLastCall(at)) = self;
        at
    }
}

/// A fault has two cells if both the suite and users can supply its traffic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Figures {
    #[default]
    All,
    /// All but the lost writes.
    Requests,
    /// Only those.
    Writes,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Recover {
    /// " after a fault of `db`", or nothing.
    pub(crate) fn cause(&self) -> String {
        if self.hit.is_empty() { String::new() } else { format!(" after a fault {}", self.hit) }
    }
}

/// The waits beyond the patience after which a result is late, but not lost.
pub(crate) fn longer_waits(patience: Duration) -> [Duration; 3] {
    [2, 4, 10].map(|factor| (patience * factor).min(LONGEST_JUDGING * 3 / 4))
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
            StackStep::Users { every } | StackStep::Requests { every } | StackStep::Pace { every } => {
                write!(f, "send a request every {every}")
            }
            StackStep::Suite { .. } => f.write_str("start the tests"),
            StackStep::HoldSuite | StackStep::HoldSuiteLater { .. } => {
                f.write_str("hold the tests until the stack has had time to recover")
            }
            StackStep::MeasureSuite => f.write_str("repeat the tests"),
            StackStep::AbortSuite { calls } => {
                write!(f, "start the tests, and kill them after {calls} calls")
            }
            StackStep::KeepNames => f.write_str("keep the names of containers that end"),
            StackStep::Recover(_) => f.write_str("check the recovery"),
        }
    }
}
