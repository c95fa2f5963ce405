//! What follows an exit of a node's program: an error, another start, or nothing.

use stormglass_core::time::Duration;
use stormglass_files::programs::{Dependency, Restart};
use stormglass_linux::Exit;

use super::{Action, ProgramNode, Stage};
use crate::system::event::{Event, Explanation, Timer};
use crate::system::life::Life;
use crate::system::programs::Cx;
use crate::system::supervisor::Supervisor;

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
        let programs = self.member.programs.clone();
        let group = &programs.groups[self.group];
        let life = std::mem::replace(&mut self.service.life, Life::new(cx.elapsed(), group));
        let (age, has_served) = (cx.elapsed().since(life.began), !life.ports.is_empty() || life.was_healthy);
        let (all, unexplained) = if age < STABLE { self.service.exits } else { (0, 0) };
        let is_awaited =
            programs.groups.iter().any(|it| it.depends_on.contains(&(self.group, Dependency::Finished)));
        let is_done = exit == Some(Exit::Status(0)) && (is_awaited || !has_served);
        self.end_helpers("its container has exited", cx);
        let explanation = match (life.explanation(exit, group), group.restart) {
            (_, Some(Restart::No | Restart::OnFailure)) if is_done => return self.finish(cx),
            (Explanation::None, Some(Restart::Always)) if is_done => Explanation::Setting,
            (Explanation::None, Some(Restart::OnFailure)) if exit == Some(Exit::Status(0)) => {
                Explanation::None
            }
            (Explanation::None, Some(Restart::OnFailure | Restart::Always))
                if all < group.max_restarts && !life.has_crashed(exit, cx) =>
            {
                Explanation::Policy
            }
            (explanation, _) => explanation,
        };
        // A program that never says that it is ready has started when it has run for a while.
        let is_starting = group.ready.is_some()
            || self.launch().health.is_some()
            || age < if life.is_ready { LISTENING } else { STABLE };
        let evidence = self.computer.take_evidence();
        if self.is_first_start
            && is_starting
            && explanation == Explanation::None
            && life.disk_failed.is_none()
        {
            self.service.stage = Stage::Stopped;
            return self.computer.fail(
                format!("the program of `{}` cannot start: {what}\n{}", group.name, evidence.text()),
                cx,
            );
        }
        if explanation == Explanation::Policy && life.is_ready {
            cx.emit(Event::Warning(format!(
                "`{}` has exited after it was ready, and only `restart` has brought it back",
                group.name
            )));
        }
        self.service.exits = (all + 1, unexplained + u32::from(explanation == Explanation::None));
        self.last_exit = Some((what.clone(), evidence.clone()));
        cx.emit(Event::Exited { what, explanation, evidence });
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
        Supervisor::note(&self.member, cx, |reached| reached.has_finished = true);
    }
}
