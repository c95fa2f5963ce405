//! Decides what the exit of a process means.
//!
//! A host collects the facts, and acts on their meaning. It does not know the faults of its disk, so a monitor adds those and asks again for the verdict.

use stormglass_files::programs::Restart;
use stormglass_linux::Exit;

/// `SIGABRT`, and the statuses with which a shell reports that signal and `SIGSEGV`.
const CRASHES: [Exit; 3] = [Exit::Signal(6), Exit::Status(134), Exit::Status(139)];

/// All that decides the meaning of an exit. By default, nothing excuses it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ExitFacts {
    /// `None` for a set-up command, whose status does not matter, and for a forbidden line.
    pub(crate) exit: Option<Exit>,
    /// Whether `may-exit` has its status, or a line that it has logged.
    pub(crate) is_allowed: bool,
    /// The policy of its group, if the exit ends the node's program.
    pub(crate) restart: Option<Restart>,
    pub(crate) has_restarts_left: bool,
    /// Whether another group waits for its end, or it has never served.
    pub(crate) is_job: bool,
    /// Whether it was still starting for the first time, and has met no fault of its host.
    pub(crate) is_first_start: bool,
    /// Whether it has just logged a panic.
    pub(crate) has_panicked: bool,
    /// Whether it has logged a programming error after an error of its disk.
    pub(crate) has_programming_error: bool,
    pub(crate) disk_error: Option<LastDiskError>,
    pub(crate) is_disk_damaged: bool,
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
}

impl ExitFacts {
    /// The first rule that applies decides.
    pub(crate) fn meaning(&self) -> Meaning {
        let is_success = self.exit == Some(Exit::Status(0));
        let is_done = is_success && self.is_job;
        let is_fault = self.exit.is_some_and(Exit::is_fault);
        // No error of the disk explains a wrong instruction or address, or a programming error.
        let disk_error = self.disk_error.filter(|_| !is_fault && !self.has_programming_error);
        let has_crashed =
            is_fault || self.has_panicked || self.exit.is_some_and(|exit| CRASHES.contains(&exit));
        let may_restart = self.has_restarts_left && !has_crashed;
        match (self.restart, disk_error) {
            (Some(Restart::No | Restart::OnFailure), _) if is_done => Meaning::Finished,
            _ if self.is_disk_damaged => Meaning::Excused(Excuse::DamagedDisk),
            _ if self.is_allowed => Meaning::Excused(Excuse::MayExit),
            (_, Some(LastDiskError::Recent)) => Meaning::Excused(Excuse::DiskError),
            (_, Some(LastDiskError::Old)) => Meaning::Unexplained,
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
            (ExitFacts { exit: abort, has_panicked: true, ..after_error }, Excused(DiskError)),
            (ExitFacts { exit: segv, ..after_error }, Unexplained),
            (ExitFacts { has_programming_error: true, ..after_error }, Unexplained),
            (ExitFacts { disk_error: Some(LastDiskError::Old), ..always }, Unexplained),
            (on_failure, Excused(RestartPolicy)),
            (ExitFacts { exit: success, ..on_failure }, Unexplained),
            (ExitFacts { exit: success, ..always }, Excused(RestartPolicy)),
            (ExitFacts { has_restarts_left: false, ..always }, Unexplained),
            (ExitFacts { has_panicked: true, ..always }, Unexplained),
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
