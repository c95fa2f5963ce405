//! What a node has observed of its program, from one start to the next exit.

use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_linux::Exit;
use stormglass_subject::internal::log_lines;

use crate::system::host::context::Cx;
use crate::system::host::event::Event;
use crate::system::host::exits::{ExitFacts, LastDiskError};
use crate::system::host::triggers::RecentLines;
use crate::system::settings::group::Group;

const REPORT_EVERY: Duration = Duration::from_millis(500);

/// A line explains an exit that follows within this time.
const LAST_WORDS: Duration = Duration::from_secs(1);

/// What has happened since the last start.
#[derive(Clone, Debug)]
pub(crate) struct Incarnation {
    pub(crate) began: Time,
    pub(crate) role: Role,
    pub(crate) is_ready: bool,
    /// The ports on which the host listened when the program became ready.
    pub(crate) ports: Vec<u16>,
    /// When it last reported an error of its disk.
    pub(crate) disk_failed: Option<Time>,
    /// Whether it has printed a programming error.
    is_buggy: bool,
    /// When it has last printed such an error, or a panic.
    panicked: Option<Time>,
    /// Whether a health check has passed.
    pub(crate) was_healthy: bool,
    pub(crate) has_announced_exit: bool,
    /// Whether the first process has ended successfully, and has left others in the background.
    pub(crate) is_detached: bool,
    pub(crate) lines: RecentLines,
}

impl Incarnation {
    pub(crate) const fn new(began: Time, group: &Group) -> Incarnation {
        let role = Role(group.name);
        Incarnation {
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

    /// Notes whether a line of the log shows a programming error.
    pub(super) fn note_line(&mut self, line: &str, group: &Group, now: Time) {
        if group.restart.is_some() && log_lines::is_panic(line) {
            self.panicked = Some(now);
        }
        self.is_buggy |= self.disk_failed.is_some() && log_lines::is_programming_error(line);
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
            facts: self.disk_facts(None),
        })
    }

    /// The facts for the exit of a process of the program.
    pub(super) fn exit_facts(&self, exit: Option<Exit>, group: &Group, now: Time) -> ExitFacts {
        ExitFacts {
            is_allowed: self.has_announced_exit || exit.is_some_and(|exit| group.launch().allows(exit)),
            has_panicked: self.panicked.is_some_and(|at| now.since(at) < LAST_WORDS),
            ..self.disk_facts(exit)
        }
    }

    /// A log line excuses any later exit, also a crash that has nothing to do with it.
    pub(super) fn warn_of_excused_crash(&self, exit: Option<Exit>, group: &Group, cx: &mut Cx<'_>) {
        if let Some(exit) =
            exit.filter(|&it| self.has_announced_exit && it.is_fault() && !group.launch().allows(it))
        {
            cx.emit(Event::Warning(format!(
                "`{}` {exit}, and only an earlier line that matches `may-exit.lines` excuses that",
                group.name
            )));
        }
    }

    /// The facts for a test command or a forbidden line, which only a fault of the disk can excuse.
    pub(super) fn disk_facts(&self, exit: Option<Exit>) -> ExitFacts {
        ExitFacts {
            exit,
            disk_error: self.disk_failed.map(|_| LastDiskError::Recent),
            has_programming_error: self.is_buggy,
            ..ExitFacts::default()
        }
    }
}
