//! What follows an exit of a node's program: an error, another start, or nothing.

use stormglass_core::finding::Sign;
use stormglass_core::time::Duration;
use stormglass_files::programs::{Dependency, Restart};
use stormglass_linux::Exit;

use super::ProgramNode;
use super::incarnation::Incarnation;
use super::restarts::{DELAY_WHEN_CALM, STABLE};
use super::service::{Action, Stage};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Timer};
use crate::system::host::exits::{Excuse, ExitFacts, Meaning};
use crate::system::output::text::printable;

/// After this many exits in a row that nothing explains, the program is not started again.
const EXITS_MAX: u32 = 3;
/// A program that only listens may still be starting, until it gets a packet or has run for this long.
const LISTENING: Duration = Duration::from_secs(1);
/// The delay of a restart grows to this multiple of the setting.
const BACKOFF_MAX: u64 = 4;

impl ProgramNode {
    /// Reports an exit, and starts again later. Only a monitor knows whether a fault has damaged the disk.
    pub(super) fn exited(&mut self, what: String, exit: Option<Exit>, cx: &mut Cx<'_>) {
        if self.is_suite() {
            return self.end_pass(Some(exit.unwrap_or(Exit::Status(1))), cx);
        }
        let settings = self.member.settings.clone();
        let group = &settings.groups[self.group];
        let mut incarnation = self.end("its container has exited", cx);
        if self.has_started_too_early(&incarnation) {
            incarnation.shortage =
                Some((incarnation.shortage.map_or(Excuse::MissingName, |it| it.0), cx.elapsed()));
        }
        let age = cx.elapsed().since(incarnation.began);
        let (all, unexplained) = if age < STABLE { self.service.exits } else { (0, 0) };
        let is_awaited = self.dependent(|what| what == Dependency::Finished).is_some();
        let is_job = is_awaited || group.restart.is_some() && !self.is_server(&incarnation, cx);
        // A job that fails in its work has started. With these statuses, a shell has not found or run its command.
        let has_worked = is_job
            && !matches!(exit, None | Some(Exit::Status(126 | 127)))
            && (is_awaited || incarnation.has_received || age >= LISTENING);
        // A program that never says that it is ready has started when it has run for a while.
        let is_starting = group.ready.is_some()
            || self.launch().health.is_some()
            || age < if incarnation.is_ready { LISTENING } else { STABLE };
        let facts = ExitFacts {
            restart: group.restart,
            has_restarts_left: self.service.restarts < group.max_restarts,
            is_job,
            is_first_start: self.service.is_first_start && is_starting && !has_worked,
            postponed: self.service.backoff.postponed(),
            ..incarnation.exit_facts(exit, group, cx.elapsed())
        };
        let meaning = facts.meaning();
        // After so long, it has started, and its later exits are no failure of its first start.
        let has_started = age >= STABLE && meaning == Meaning::Excused(Excuse::RestartPolicy);
        self.service.is_first_start &= !has_started;
        if meaning == Meaning::Finished {
            if self.has_left_processes(&incarnation) && !is_awaited {
                let what = "its program has gone into the background, so the container has ended".to_owned();
                let facts = ExitFacts { is_allowed: facts.is_allowed, exit, ..ExitFacts::default() };
                cx.emit(Event::Exited { what, facts, evidence: self.host.take_evidence() });
            }
            return self.finish(cx);
        }
        let evidence = self.host.take_evidence();
        if self.ends_first_start(&what, meaning, &evidence, &incarnation, cx) {
            return;
        }
        if meaning == Meaning::Excused(Excuse::RestartPolicy) && incarnation.is_ready {
            cx.emit(Event::Note(Sign::ExcusedExit.note(
                group.name,
                format!(
                    "`{}` has exited after it was ready, and only `restart` has brought it back",
                    group.name
                ),
            )));
        }
        self.service.restarts += u32::from(meaning == Meaning::Excused(Excuse::RestartPolicy));
        let is_last = group.restart == Some(Restart::No) || !facts.has_restarts_left;
        self.service.exits = (all + 1, unexplained + u32::from(meaning == Meaning::Unexplained));
        self.service.last_exit = Some((what.clone(), evidence.clone()));
        cx.emit(Event::Exited { what, facts, evidence });
        if self.service.exits.1 >= if is_last { 1 } else { EXITS_MAX } {
            self.service.stage = Stage::Stopped;
            cx.emit(Event::Stopped);
        } else {
            let is_by_policy =
                matches!(meaning, Meaning::Excused(Excuse::RestartPolicy | Excuse::RepeatedJob));
            let delay = match is_by_policy && self.is_like_docker() {
                true => group.restart_after + self.back_off(age, cx),
                false => group.restart_after * u64::from(all + 1).min(BACKOFF_MAX),
            };
            self.schedule(Action::Boot, delay, cx);
        }
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }

    /// Its processes have exceeded their limit of memory, and the one with this name is killed.
    pub(super) fn run_out_of_memory(&mut self, name: &str, cx: &mut Cx<'_>) {
        let limit = self.launch().container.memory_limit.unwrap_or_default() >> 20;
        let what = format!(
            "`{}` is killed, because its container has filled more than its limit of {limit} MiB",
            printable(name.as_bytes())
        );
        let facts = ExitFacts { is_out_of_memory: true, ..ExitFacts::default() };
        cx.emit(Event::Exited { what, facts, evidence: self.host.evidence() });
        // What follows is no second failure.
        self.service.incarnation.shortage = Some((Excuse::OomKill, cx.elapsed()));
    }

    /// Docker's delay before the next start.
    fn back_off(&mut self, age: Duration, cx: &mut Cx<'_>) -> Duration {
        let (delay, now, platform) =
            (self.service.backoff.next(age), cx.elapsed(), &mut cx.commons().platform);
        if now < platform.calm_until {
            return self.service.backoff.shorten();
        }
        if delay > DELAY_WHEN_CALM && !platform.awaiting_calm.contains(&self.member.address) {
            platform.awaiting_calm.push(self.member.address);
        }
        delay
    }

    /// When all faults have ended, a container that waits for a late restart gets it soon.
    pub(super) fn shorten_delay(&mut self, cx: &mut Cx<'_>) {
        let is_late =
            self.service.stage == Stage::Before(Action::Boot) && !self.service.backoff.postponed().is_zero();
        if is_late && cx.elapsed() < cx.commons().platform.calm_until {
            self.service.backoff.shorten();
            cx.set_timer(Timer::Proceed, self.group().restart_after);
        }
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
    pub(super) fn has_left_processes(&self, ended: &Incarnation) -> bool {
        ended.is_detached && self.launch().container.image.is_some()
    }

    fn finish(&mut self, cx: &mut Cx<'_>) {
        self.service.stage = Stage::Finished;
        cx.emit(Event::Finished);
        cx.set_timer(Timer::Clean, Duration::ZERO);
        ClusterState::note(&self.member, cx, |reached| reached.has_finished = true);
    }
}
