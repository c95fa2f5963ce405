//! One life of a node's program, from its start to its exit.

use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_linux::Exit;

use super::computer::noticing::RecentLines;
use super::event::{Event, Explanation};
use super::group::Group;
use super::programs::Cx;

const REPORT_EVERY: Duration = Duration::from_millis(500);
/// What runtimes print for a mistake in the program itself, which no error of a disk explains.
const PROGRAMMING_ERRORS: [&str; 12] = [
    "runtime error: ",
    "index out of bounds",
    "called `Option::unwrap()` on a `None` value",
    "with overflow",
    "NullPointerException",
    "IndexOutOfBoundsException",
    "'NoneType' object",
    "UnboundLocalError",
    "NameError: ",
    "Cannot read properties of ",
    "double free",
    "Segmentation fault",
];

const PANICS: [&str; 4] = ["panic: ", "panicked at ", "ASSERTION FAILED", "AssertionError"];
/// A line explains an exit that follows within this time.
const LAST_WORDS: Duration = Duration::from_secs(1);

/// What has happened since the last start.
#[derive(Clone, Debug)]
pub(super) struct Life {
    pub(super) began: Time,
    pub(super) role: Role,
    pub(super) is_ready: bool,
    /// The ports on which the host listened when the program became ready.
    pub(super) ports: Vec<u16>,
    /// When it last reported an error of its disk.
    pub(super) disk_failed: Option<Time>,
    /// Whether it has printed a programming error.
    is_buggy: bool,
    /// When it has last printed such an error, or a panic.
    panicked: Option<Time>,
    /// Whether a health check has passed.
    pub(super) was_healthy: bool,
    pub(super) has_announced_exit: bool,
    /// Whether the first process has ended successfully, and has left others in the background.
    pub(super) is_detached: bool,
    pub(super) lines: RecentLines,
}

impl Life {
    pub(super) const fn new(began: Time, group: &Group) -> Life {
        let role = Role(group.name);
        Life {
            began,
            role,
            is_ready: false,
            ports: Vec::new(),
            disk_failed: None,
            is_buggy: false,
            panicked: None,
            was_healthy: false,
            has_announced_exit: false,
            is_detached: false,
            lines: RecentLines::new(),
        }
    }

    /// Reports an error of the disk, unless it follows another one closely.
    pub(super) fn note_disk_error(&mut self, cx: &mut Cx<'_>) {
        if self.disk_failed.is_none_or(|last| cx.elapsed().since(last) >= REPORT_EVERY) {
            self.disk_failed = Some(cx.elapsed());
            cx.emit(Event::DiskFailed);
        }
    }

    /// Whether an exit is a crash, which no restart makes up for.
    pub(super) fn has_crashed(&self, exit: Option<Exit>, cx: &Cx<'_>) -> bool {
        let is_killed = exit.is_some_and(|exit| {
            exit.is_fault() || [Exit::Signal(6), Exit::Status(134), Exit::Status(139)].contains(&exit)
        });
        is_killed || self.panicked.is_some_and(|at| cx.elapsed().since(at) < LAST_WORDS)
    }

    /// Notes whether a line of the log shows a programming error.
    pub(super) fn note_line(&mut self, line: &str, group: &Group, now: Time) {
        if group.restart.is_some()
            && PROGRAMMING_ERRORS.iter().chain(&PANICS).any(|error| line.contains(error))
        {
            self.panicked = Some(now);
        }
        self.is_buggy |=
            self.disk_failed.is_some() && PROGRAMMING_ERRORS.iter().any(|error| line.contains(error));
    }

    /// A process that has no parent has ended, and others remain. Tells what has happened if it was the server, and they are its helpers.
    pub(super) fn end_in_background(&self, exit: Exit, listening: &[u16]) -> Option<String> {
        match self.ports.iter().find(|port| !listening.contains(port)) {
            Some(port) => Some(format!("{exit}, and nothing listens on the port {port} any more")),
            None => (exit != Exit::Status(0)).then(|| exit.to_string()),
        }
    }

    /// The event for a line of the log, if it matches `never`.
    pub(super) fn forbidden(&self, line: &str, group: &Group) -> Option<Event> {
        group.never.iter().find(|pattern| pattern.matches(line)).map(|pattern| Event::Forbidden {
            pattern: pattern.to_string(),
            line: line.to_owned(),
            explanation: self
                .disk_failed
                .filter(|_| !self.is_buggy)
                .map_or(Explanation::None, |_| Explanation::DiskError),
        })
    }

    /// What can explain an exit.
    pub(super) fn explanation(&self, exit: Option<Exit>, group: &Group) -> Explanation {
        match self.has_announced_exit || exit.is_some_and(|exit| group.launch().allows(exit)) {
            true => Explanation::Setting,
            false => self.disk_explanation(exit),
        }
    }

    /// No error of the disk explains a wrong instruction or address, or a programming error.
    pub(super) fn disk_explanation(&self, exit: Option<Exit>) -> Explanation {
        let is_explained = self.disk_failed.is_some() && !self.is_buggy && !exit.is_some_and(Exit::is_fault);
        if is_explained { Explanation::DiskError } else { Explanation::None }
    }
}
