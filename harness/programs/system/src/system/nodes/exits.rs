//! What follows an exit of a node's program: an error, another start, or nothing.

use stormglass_core::time::Duration;
use stormglass_files::programs::{Dependency, Restart};
use stormglass_linux::Exit;

use super::ProgramNode;
use super::incarnation::Incarnation;
use super::service::{Action, Stage};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Timer};
use crate::system::host::exits::{Excuse, ExitFacts, Meaning};

/// After this many exits in a row that nothing explains, the program is not started again.
const EXITS_MAX: u32 = 3;
/// An exit after this long begins a new row.
const STABLE: Duration = Duration::from_secs(10);
/// A program that only listens may still be starting, until it gets a packet or has run for this long.
const LISTENING: Duration = Duration::from_secs(1);
/// The delay of a restart grows to this multiple of the setting.
const BACKOFF_MAX: u64 = 4;

impl ProgramNode {
    /// Reports an exit, and starts again later. Only a monitor knows whether a fault has damaged the disk.
    pub(super) fn exited(&mut self, what: String, exit: Option<Exit>, cx: &mut Cx<'_>) {
        let settings = self.member.settings.clone();
        let group = &settings.groups[self.group];
        let incarnation =
            std::mem::replace(&mut self.service.incarnation, Incarnation::new(cx.elapsed(), group));
        let age = cx.elapsed().since(incarnation.began);
        let (all, unexplained) = if age < STABLE { self.service.exits } else { (0, 0) };
        let is_awaited = self.dependent(|what| what == Dependency::Finished).is_some();
        let is_job = is_awaited || group.restart.is_some() && !self.is_server(&incarnation, cx);
        // A job that fails in its work has started. With these statuses, a shell has not found or run its command.
        let has_worked = is_job
            && !matches!(exit, None | Some(Exit::Status(126 | 127)))
            && (is_awaited || incarnation.has_received || age >= LISTENING);
        self.end_helpers("its container has exited", cx);
        // A program that never says that it is ready has started when it has run for a while.
        let is_starting = group.ready.is_some()
            || self.launch().health.is_some()
            || age < if incarnation.is_ready { LISTENING } else { STABLE };
        let facts = ExitFacts {
            restart: group.restart,
            has_restarts_left: self.service.restarts < group.max_restarts,
            is_job,
            is_first_start: self.is_first_start && is_starting && !has_worked,
            ..incarnation.exit_facts(exit, group, cx.elapsed())
        };
        let meaning = facts.meaning();
        if meaning == Meaning::Finished {
            self.finish(cx);
            if self.has_left_processes(&incarnation) && !is_awaited {
                cx.emit(Event::Warning(format!("`{}` counts as a finished job, although its container has ended with processes in the background; a server must stay in the foreground", group.name)));
            }
            return;
        }
        let evidence = self.host.take_evidence();
        if meaning == Meaning::FailedStart {
            self.service.stage = Stage::Stopped;
            let hint = if self.has_left_processes(&incarnation) {
                "; its container ends with it, so the server must stay in the foreground"
            } else {
                ""
            };
            return self.host.fail(
                format!("the program of `{}` cannot start: {what}{hint}\n{}", group.name, evidence.text()),
                cx,
            );
        }
        if meaning == Meaning::Excused(Excuse::RestartPolicy) && incarnation.is_ready {
            cx.emit(Event::Warning(format!(
                "`{}` has exited after it was ready, and only `restart` has brought it back",
                group.name
            )));
        }
        self.service.restarts += u32::from(meaning == Meaning::Excused(Excuse::RestartPolicy));
        let is_last = group.restart == Some(Restart::No) || !facts.has_restarts_left;
        self.service.exits = (all + 1, unexplained + u32::from(meaning == Meaning::Unexplained));
        self.last_exit = Some((what.clone(), evidence.clone()));
        cx.emit(Event::Exited { what, facts, evidence });
        if self.service.exits.1 >= if is_last { 1 } else { EXITS_MAX } {
            self.service.stage = Stage::Stopped;
            cx.emit(Event::Stopped);
        } else {
            self.service.stage = Stage::Before(Action::Boot);
            cx.set_timer(Timer::Proceed, group.restart_after * u64::from(all + 1).min(BACKOFF_MAX));
        }
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }

    /// Whether its settings or what it has ever done show that its program must keep running.
    fn is_server(&self, ended: &Incarnation, cx: &mut Cx<'_>) -> bool {
        let (reached, has_check) = (ClusterState::of(cx).reached(self.id()), self.launch().health.is_some());
        // A job often has the image of a server, and with it a health check that it never passes.
        let is_declared = has_check && self.group().has_own_health
            || self.group().ready.is_some() && !reached.was_ready
            || self.dependent(|what| what == Dependency::Healthy).is_some();
        let has_served = !ended.ports.is_empty() || reached.has_listened || reached.has_served;
        is_declared
            || has_served
            || self.has_left_processes(ended) && (has_check || self.dependent(|_| true).is_some())
    }

    /// Whether its container has ended while processes were in the background.
    fn has_left_processes(&self, ended: &Incarnation) -> bool {
        ended.is_detached && self.launch().container.image.is_some()
    }

    fn finish(&mut self, cx: &mut Cx<'_>) {
        self.service.stage = Stage::Finished;
        cx.emit(Event::Finished);
        cx.set_timer(Timer::Clean, Duration::ZERO);
        ClusterState::note(&self.member, cx, |reached| reached.has_finished = true);
    }
}
