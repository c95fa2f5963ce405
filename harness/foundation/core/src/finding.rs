//! What a run can find beside the verdicts of its checks. Each kind of finding has one class, which decides the exit code.

use serde::{Deserialize, Serialize};

use crate::counts::Counts;

/// What a finding means for the verdict, from the most severe to the least.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Class {
    /// Harm came without a fault, or outlasted the recovery.
    Violation,
    /// Something that the project names was not exercised, or a sign of lasting harm could not be judged.
    Undecided,
    /// It has one of these two classes, and the project has waived it.
    Accepted,
    /// It has happened only during a fault.
    Figure,
    /// It is a risk that no run has seen.
    Advice,
    /// A part of our own storm or checks had nothing to do. Only the details of a report show it.
    Idle,
}

impl Class {
    /// Its name in reports.
    #[must_use]
    pub const fn word(self) -> &'static str {
        ["violation", "undecided", "accepted", "figure", "advice", "idle"][self as usize]
    }
}

/// The check of the entries of `known` that accept a claim without evidence.
pub const UNTESTED: &str = "untested";

macro_rules! signs {
    ($($class:ident: [$($sign:ident $name:literal,)*])*) => {
        /// A kind of [`Note`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[allow(missing_docs, reason = "docs/reference/findings.md describes them")]
        pub enum Sign {
            $($(#[serde(rename = $name)] $sign,)*)*
        }

        impl Sign {
            /// All of them.
            pub const ALL: &[Sign] = &[$($(Sign::$sign,)*)*];

            /// Its name in reports, and in the entries of `known`.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self { $($(Sign::$sign => $name,)*)* }
            }

            /// What it means for the verdict.
            #[must_use]
            pub const fn class(self) -> Class {
                match self { $($(Sign::$sign => Class::$class,)*)* }
            }
        }
    };
}

signs! {
    Undecided: [
        NothingJudged "nothing-judged",
        AllRefused "all-refused",
        OnlyEntries "only-entries",
        UnusedDatabase "unused-database",
        UnusedPort "unused-port",
        HiddenPort "hidden-port",
        UnsentRequest "unsent-request",
        NoMarkers "no-markers",
        EarlySuite "early-suite",
        SkippedTest "skipped-test",
        BlindSuite "blind-suite",
        OutsideCall "outside-call",
        UnsupportedCall "unsupported-call",
        DeadThread "dead-thread",
        DeadConnection "dead-connection",
        NeverListens "never-listens",
        Unwritable "unwritable",
        Overbooked "overbooked",
        SyncedMemory "synced-memory",
        NoVolume "no-volume",
        UnknownMemory "unknown-memory",
        UnreadLog "unread-log",
        IdleCommands "idle-commands",
        OpenTask "open-task",
        IdleFault "idle-fault",
        WeakScenario "weak-scenario",
        NoAnswer "no-answer",
        Dropout "dropout",
        Standstill "standstill",
        EarlyClients "early-clients",
        OutdatedPlan "outdated-plan",
        AlwaysKnown "always-known",
        StrayEvent "stray-event",
    ]
    Figure: [
        ExcusedExit "excused-exit",
        Errors "errors",
        FailedRequestThread "failed-request-thread",
        UncleanStop "unclean-stop",
        RepeatedRequest "repeated-request",
        LateResult "late-result",
        Outage "outage",
    ]
    Advice: [
        RestartPolicy "restart-policy",
        StartOrder "start-order",
        OptionalService "optional-service",
        Volume "volume",
        Zombies "zombies",
        LargeLog "large-log",
        UnknownName "unknown-name",
        WeakFault "weak-fault",
        TestCode "test-code",
        EarlierRelease "earlier-release",
        OutOfTime "out-of-time",
    ]
    Idle: [
        SilentRestart "silent-restart",
        RefusedCall "refused-call",
    ]
}

impl Sign {
    /// A note of this kind. See the fields of [`Note`].
    pub fn note(self, subject: impl Into<String>, text: impl Into<String>) -> Note {
        Note { sign: self, subject: subject.into(), text: text.into(), quote: String::new() }
    }
}

/// A finding that is no verdict of a check.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Note {
    /// Its kind.
    pub sign: Sign,
    /// What it is about, such as a service. An entry of `known` names the kind and this.
    pub subject: String,
    /// A sentence that stands alone. That of a doubt says what would settle it.
    pub text: String,
    /// What a program has printed or answered. No file stores it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub quote: String,
}

/// What one run says about a note.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Showing {
    /// It has happened. The seed is set if it is that of a try.
    Seen(Option<u64>),
    /// It says that something is lacking, and this run lacks it too.
    Lacking,
    /// This run has it, so the note does not hold for the sweep.
    Refuted,
}

impl Note {
    /// The same note with the words of a program.
    #[must_use]
    pub fn quoting(self, quote: impl Into<String>) -> Note {
        Note { quote: quote.into(), ..self }
    }

    /// Its text, followed by its quote.
    #[must_use]
    pub fn sentence(&self) -> String {
        if self.quote.is_empty() { self.text.clone() } else { format!("{}: {}", self.text, self.quote) }
    }

    /// Records that it has happened in a run.
    pub fn add_to(self, counts: &mut Counts) {
        counts.notes.push((self, Showing::Seen(None)));
    }

    /// Records what a run lacks. The note holds only if no run of the sweep refutes it.
    pub fn add_unless(self, is_refuted: bool, counts: &mut Counts) {
        counts.notes.push((self, if is_refuted { Showing::Refuted } else { Showing::Lacking }));
    }
}
