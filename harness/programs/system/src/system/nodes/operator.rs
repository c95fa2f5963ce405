//! Executes the changes of one node at their times.

use stormglass_core::time::{Duration, Time};
use stormglass_linux::{Exit, Job};

use super::ProgramNode;
use super::incarnation::{Incarnation, TIME_TO_STOP};
use super::schedule::{schedule, version_at};
use super::service::{Action, Stage};
use crate::system::host::context::Cx;
use crate::system::host::driver::HostDriver;
use crate::system::host::event::{Event, Progress, Timer};
use crate::system::settings::changes::{Step, Target};

/// The changes that a node still has to do.
#[derive(Clone, Default)]
pub(super) struct Operator {
    /// The times and indexes of those that have not begun, latest first.
    pending: Vec<(Time, usize)>,
    /// The commands that run, each with the index of its change.
    running: Vec<(Job, usize)>,
    /// The indexes of the restarts after which the program has not started yet.
    restarts: Vec<usize>,
}

impl Operator {
    /// The program has started.
    pub(super) fn finish_restarts(&mut self, cx: &mut Cx<'_>) {
        self.restarts.drain(..).for_each(|index| cx.emit(Event::Change(index, Progress::Done)));
    }
}

impl ProgramNode {
    /// A node misses the commands that were due while it was down.
    pub(super) fn plan_changes(&mut self, cx: &mut Cx<'_>) {
        let future = schedule(&self.member).into_iter().rev().filter(|&(at, _)| at >= cx.elapsed());
        self.operator.pending = future.collect();
        self.await_change(cx);
    }

    pub(super) fn begin_changes(&mut self, cx: &mut Cx<'_>) {
        let settings = self.member.settings.clone();
        while let Some((_, index)) = self.operator.pending.pop_if(|&mut (at, _)| at <= cx.elapsed()) {
            let change = &settings.changes[index];
            match (&change.step, &change.on) {
                (_, Target::Role(role)) if role != self.service.incarnation.role.0 => {}
                (Step::Run(_), _) => self.run_command(index, cx),
                (Step::Restart(version), _) => {
                    cx.emit(Event::Change(
                        index,
                        Progress::Began(format!("restarts in the version `{version}`")),
                    ));
                    self.operator.restarts.push(index);
                    self.stop(cx);
                }
            }
        }
        self.await_change(cx);
    }

    fn await_change(&self, cx: &mut Cx<'_>) {
        if let Some(&(at, _)) = self.operator.pending.last() {
            cx.set_timer(Timer::Change, at.since(cx.elapsed()));
        }
    }

    fn run_command(&mut self, index: usize, cx: &mut Cx<'_>) {
        let version = &self.member.settings.groups[self.group].versions[self.version];
        let Some(Ok(command)) = version.commands.get(&index) else { return };
        let words = version.launch.command_for(command, &self.member).arguments;
        let line =
            [&command.name].into_iter().chain(&words[1..]).map(String::as_str).collect::<Vec<_>>().join(" ");
        cx.emit(Event::Change(index, Progress::Began(format!("runs `{}`", line.escape_debug()))));
        let events = self.host.step(&self.member, &version.launch, cx, |input| {
            self.operator.running.push((input.spawn(command)?, index));
            Ok(())
        });
        self.handle(events, cx);
    }

    /// Reports the end of a job, if it is a command of the operator.
    pub(super) fn finish_command(&mut self, job: Job, exit: Exit, cx: &mut Cx<'_>) {
        let Some(&(_, index)) = self.operator.running.iter().find(|&&(own, _)| own == job) else { return };
        self.operator.running.retain(|&(own, _)| own != job);
        let progress = match exit {
            Exit::Status(0) => Progress::Done,
            _ => Progress::Failed { what: exit.to_string(), evidence: self.host.evidence() },
        };
        cx.emit(Event::Change(index, progress));
    }

    fn stop(&mut self, cx: &mut Cx<'_>) {
        self.service.restarts = 0;
        match self.service.stage {
            Stage::Running(job) => {
                self.service.stage = Stage::Stopping(job);
                cx.set_timer(Timer::Proceed, TIME_TO_STOP);
                self.step(cx, |input| input.machine.terminate(job, input.host));
            }
            Stage::Stopped => {
                self.service.exits = (0, 0);
                self.schedule(Action::Boot, Duration::ZERO, cx);
            }
            _ => {}
        }
    }

    /// The program has ended after `SIGTERM`, or has had enough time for that.
    pub(super) fn stopped(&mut self, cx: &mut Cx<'_>) {
        self.service.incarnation = Incarnation::new(cx.elapsed(), self.group());
        self.end_helpers("its node restarts", cx);
        self.schedule(Action::Boot, self.group().restart_after, cx);
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }

    /// Versions see different files, so the host reboots for another one. Returns whether it must first sync its disk.
    pub(super) fn begin_reboot(&mut self, cx: &mut Cx<'_>) -> bool {
        let wanted = self.wanted_version(cx);
        if wanted == self.version || !self.host.has_booted() {
            self.version = wanted;
            return false;
        }
        self.service.stage = Stage::Rebooting;
        self.step(cx, |input| {
            input.machine.kill(None, input.host);
            input.machine.sync_all(input.host);
        });
        true
    }

    pub(super) fn finish_reboot(&mut self, cx: &mut Cx<'_>) {
        (self.host, self.version) = (HostDriver::default(), self.wanted_version(cx));
        self.operator.running.clear();
        self.schedule(Action::Boot, Duration::ZERO, cx);
    }

    fn wanted_version(&self, cx: &Cx<'_>) -> usize {
        self.group().version(version_at(cx.elapsed(), &self.member)).expect("the cluster has been checked")
    }
}
