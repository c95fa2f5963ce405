//! Decides what the exit of a process means.
//!
//! A host collects the facts, and acts on their meaning. It does not know the faults of its disk, so a monitor adds those and asks again for the verdict.
//! `docs/reference/programs.md` has the rules.

use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::Restart;
use stormglass_linux::Exit;

use crate::system::output::uncaught::Uncaught;

const ABORT: Exit = Exit::Signal(6);

/// All that decides the meaning of an exit. By default, nothing excuses it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ExitFacts {
    /// `None` for a set-up command, whose status does not matter, and for a forbidden line.
    pub(crate) exit: Option<Exit>,
    /// Whether `may-exit` has its status.
    pub(crate) is_allowed: bool,
    /// Where it has last logged a line of `may-exit`.
    pub(crate) announced: Option<Announced>,
    /// The policy of its group, if the exit ends the node's program.
    pub(crate) restart: Option<Restart>,
    pub(crate) has_restarts_left: bool,
    /// Whether another group waits for its end, or nothing shows it to be a server.
    pub(crate) is_job: bool,
    /// Whether it was still starting for the first time, and has met no fault of its host.
    pub(crate) is_first_start: bool,
    /// Whether the set-up has ended, and nothing has happened to any host that could cause an error.
    pub(crate) is_undisturbed: bool,
    pub(crate) uncaught: Option<Uncaught>,
    /// When the disk has last failed, if only its age decides whether that error is recent.
    pub(crate) disk_error_at: Option<Time>,
    pub(crate) disk_error: Option<LastDiskError>,
    pub(crate) is_disk_damaged: bool,
    /// What a fault has last taken from the program, and when. A monitor removes it if that was long ago.
    pub(crate) shortage: Option<(Excuse, Time)>,
    /// Whether its processes have exceeded their own limit of memory.
    pub(crate) is_out_of_memory: bool,
    /// By how much the growing delay of restarts has postponed its start.
    pub(crate) postponed: Duration,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Announced {
    Earlier,
    InLastLines,
    /// In the report of an exception or a panic.
    InReport,
}

/// The last error of the disk since the program started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LastDiskError {
    /// The exit can be a reaction to it. A host assumes this.
    Recent,
    Old,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// A job has done its work, and is not started again.
    Finished,
    Excused(Excuse),
    /// The program cannot start at all, so the run is undecided.
    FailedStart,
    Unexplained,
}

/// Why an exit is no violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Excuse {
    DamagedDisk,
    MayExit,
    DiskError,
    /// A job has done its work, and `restart = "always"` repeats it.
    RepeatedJob,
    /// `restart` brings back a program that has not crashed.
    RestartPolicy,
    OomKill,
    NoDescriptors,
    MissingName,
}

impl Excuse {
    pub(crate) const fn reason(self) -> &'static str {
        match self {
            Excuse::DamagedDisk => "a fault has damaged its disk",
            Excuse::MayExit => "`may-exit` allows it",
            Excuse::DiskError => "it follows an error of its disk",
            Excuse::RepeatedJob => "`restart` repeats the job",
            Excuse::RestartPolicy => "`restart` allows it",
            Excuse::OomKill => "it follows an OOM kill",
            Excuse::NoDescriptors => "its descriptors were exhausted",
            Excuse::MissingName => {
                "a fault has started it while a name was missing; Docker would need `restart` to try again"
            }
        }
    }
}

impl ExitFacts {
    /// The first rule that applies decides.
    pub(crate) fn meaning(&self) -> Meaning {
        let is_success = self.exit == Some(Exit::Status(0));
        let is_done = is_success && self.is_job;
        // A shell adds 128 to the signal that has killed its command.
        let exit = self.exit.map(|exit| match exit {
            Exit::Status(status @ 129..) => Exit::Signal(status - 128),
            other => other,
        });
        let is_fault = exit.is_some_and(Exit::is_fault);
        let is_bug = is_fault || self.uncaught == Some(Uncaught::ProgrammingError);
        let has_crashed = is_bug
            || self.uncaught == Some(Uncaught::Panic)
            || exit == Some(ABORT) && self.uncaught != Some(Uncaught::NetworkError);
        let is_announced = self.announced.is_some_and(|place| match place {
            Announced::Earlier => !has_crashed,
            Announced::InLastLines => !is_bug,
            Announced::InReport => !is_fault,
        });
        let lacks_cause = !is_success && self.is_undisturbed && !self.is_first_start;
        let may_restart = self.has_restarts_left && !has_crashed && !lacks_cause;
        let disk_error = self.disk_error.filter(|_| !is_bug);
        match (self.restart, disk_error) {
            (Some(Restart::No | Restart::OnFailure), _) if is_done => Meaning::Finished,
            _ if self.is_out_of_memory => Meaning::Unexplained,
            _ if self.is_disk_damaged => Meaning::Excused(Excuse::DamagedDisk),
            _ if self.is_allowed || is_announced => Meaning::Excused(Excuse::MayExit),
            (_, Some(LastDiskError::Recent)) => Meaning::Excused(Excuse::DiskError),
            _ if let Some((excuse, _)) = self.shortage.filter(|_| !is_bug) => Meaning::Excused(excuse),
            (Some(Restart::Always), _) if is_done => Meaning::Excused(Excuse::RepeatedJob),
            (Some(Restart::Always), _) if may_restart => Meaning::Excused(Excuse::RestartPolicy),
            (Some(Restart::OnFailure), _) if may_restart && !is_success => {
                Meaning::Excused(Excuse::RestartPolicy)
            }
            _ if self.is_first_start && self.disk_error.is_none() => Meaning::FailedStart,
            _ => Meaning::Unexplained,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Excuse::*;
    use super::Meaning::*;
    use super::*;

    #[test]
    fn the_facts_decide_what_an_exit_means() {
        let [success, error, abort, segv] =
            [Exit::Status(0), Exit::Status(1), Exit::Signal(6), Exit::Signal(11)].map(Some);
        let plain = ExitFacts { exit: error, has_restarts_left: true, ..ExitFacts::default() };
        let [never, on_failure, always] = [Restart::No, Restart::OnFailure, Restart::Always]
            .map(|policy| ExitFacts { restart: Some(policy), ..plain });
        let after_error = ExitFacts { disk_error: Some(LastDiskError::Recent), ..plain };
        let bug = Some(Uncaught::ProgrammingError);
        let raised = ExitFacts { uncaught: Some(Uncaught::Exception), ..always };
        let announced = |place| ExitFacts { announced: Some(place), ..plain };
        let done = |facts| ExitFacts { exit: success, is_job: true, ..facts };
        for (facts, meaning) in [
            (plain, Unexplained),
            (never, Unexplained),
            (done(plain), Unexplained),
            (done(never), Finished),
            (ExitFacts { is_allowed: true, ..done(on_failure) }, Finished),
            (done(always), Excused(RepeatedJob)),
            (ExitFacts { is_job: true, ..never }, Unexplained),
            (ExitFacts { exit: segv, is_allowed: true, ..plain }, Excused(MayExit)),
            (ExitFacts { exit: segv, is_disk_damaged: true, ..plain }, Excused(DamagedDisk)),
            (after_error, Excused(DiskError)),
            (ExitFacts { exit: None, ..after_error }, Excused(DiskError)),
            (ExitFacts { exit: abort, uncaught: Some(Uncaught::Panic), ..after_error }, Excused(DiskError)),
            (ExitFacts { exit: segv, ..after_error }, Unexplained),
            (ExitFacts { uncaught: bug, ..after_error }, Unexplained),
            (ExitFacts { disk_error: Some(LastDiskError::Old), ..never }, Unexplained),
            (ExitFacts { disk_error: Some(LastDiskError::Old), ..always }, Excused(RestartPolicy)),
            (ExitFacts { uncaught: bug, ..always }, Unexplained),
            (raised, Excused(RestartPolicy)),
            (ExitFacts { is_undisturbed: true, ..raised }, Unexplained),
            (announced(Announced::Earlier), Excused(MayExit)),
            (ExitFacts { exit: abort, ..announced(Announced::Earlier) }, Unexplained),
            (ExitFacts { exit: abort, ..announced(Announced::InLastLines) }, Excused(MayExit)),
            (ExitFacts { uncaught: bug, ..announced(Announced::InLastLines) }, Unexplained),
            (ExitFacts { uncaught: bug, ..announced(Announced::InReport) }, Excused(MayExit)),
            (ExitFacts { exit: segv, ..announced(Announced::InReport) }, Unexplained),
            (ExitFacts { shortage: Some((OomKill, Time::ZERO)), ..never }, Excused(OomKill)),
            (ExitFacts { shortage: Some((NoDescriptors, Time::ZERO)), exit: segv, ..always }, Unexplained),
            (ExitFacts { is_out_of_memory: true, ..always }, Unexplained),
            (on_failure, Excused(RestartPolicy)),
            (ExitFacts { is_undisturbed: true, ..on_failure }, Unexplained),
            (ExitFacts { is_undisturbed: true, exit: success, ..always }, Excused(RestartPolicy)),
            (ExitFacts { exit: success, ..on_failure }, Unexplained),
            (ExitFacts { exit: success, ..always }, Excused(RestartPolicy)),
            (ExitFacts { has_restarts_left: false, ..always }, Unexplained),
            (ExitFacts { uncaught: Some(Uncaught::Panic), ..always }, Unexplained),
            (ExitFacts { exit: abort, ..always }, Unexplained),
            (ExitFacts { exit: segv, ..on_failure }, Unexplained),
            (ExitFacts { exit: Some(Exit::Status(139)), ..always }, Unexplained),
            (ExitFacts { is_first_start: true, ..plain }, FailedStart),
            (ExitFacts { is_first_start: true, ..always }, Excused(RestartPolicy)),
            (ExitFacts { is_first_start: true, exit: segv, ..after_error }, Unexplained),
        ] {
            assert_eq!(facts.meaning(), meaning, "{facts:?}");
        }
    }
}
