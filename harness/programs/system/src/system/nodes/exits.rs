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
        let (age, has_served) =
            (cx.elapsed().since(incarnation.began), !incarnation.ports.is_empty() || incarnation.was_healthy);
        let (all, unexplained) = if age < STABLE { self.service.exits } else { (0, 0) };
        let is_awaited =
            settings.groups.iter().any(|it| it.depends_on.contains(&(self.group, Dependency::Finished)));
        self.end_helpers("its container has exited", cx);
        // A program that never says that it is ready has started when it has run for a while.
        let is_starting = group.ready.is_some()
            || self.launch().health.is_some()
            || age < if incarnation.is_ready { LISTENING } else { STABLE };
        let facts = ExitFacts {
            restart: group.restart,
            has_restarts_left: all < group.max_restarts,
            is_job: is_awaited || !has_served,
            is_first_start: self.is_first_start && is_starting,
            ..incarnation.exit_facts(exit, group, cx.elapsed())
        };
        let meaning = facts.meaning();
        if meaning == Meaning::Finished {
            return self.finish(cx);
        }
        let evidence = self.host.take_evidence();
        if meaning == Meaning::FailedStart {
            self.service.stage = Stage::Stopped;
            return self.host.fail(
                format!("the program of `{}` cannot start: {what}\n{}", group.name, evidence.text()),
                cx,
            );
        }
        if meaning == Meaning::Excused(Excuse::RestartPolicy) && incarnation.is_ready {
            cx.emit(Event::Warning(format!(
                "`{}` has exited after it was ready, and only `restart` has brought it back",
                group.name
            )));
        }
        incarnation.warn_of_excused_crash(exit, group, cx);
        self.service.exits = (all + 1, unexplained + u32::from(meaning == Meaning::Unexplained));
        self.last_exit = Some((what.clone(), evidence.clone()));
        cx.emit(Event::Exited { what, facts, evidence });
        if self.service.exits.1 >= if group.restart == Some(Restart::No) { 1 } else { EXITS_MAX } {
            self.service.stage = Stage::Stopped;
            cx.emit(Event::Stopped);
        } else {
            self.service.stage = Stage::Before(Action::Boot);
            cx.set_timer(Timer::Proceed, group.restart_after * u64::from(all + 1).min(BACKOFF_MAX));
        }
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }

    fn finish(&mut self, cx: &mut Cx<'_>) {
        self.service.stage = Stage::Finished;
        cx.emit(Event::Finished);
        cx.set_timer(Timer::Clean, Duration::ZERO);
        ClusterState::note(&self.member, cx, |reached| reached.has_finished = true);
    }
}
