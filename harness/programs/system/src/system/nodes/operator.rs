//! Executes the changes of one node at their times.

use stormglass_core::time::Time;
use stormglass_linux::{Exit, Job};

use super::ProgramNode;
use super::schedule::{schedule, version_at};
use crate::system::host::context::Cx;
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
    /// The host boots again, so its commands are gone.
    pub(super) fn forget_commands(&mut self) {
        self.running.clear();
    }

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

    pub(super) fn wanted_version(&self, cx: &Cx<'_>) -> usize {
        self.group().version(version_at(cx.elapsed(), &self.member)).expect("the cluster has been checked")
    }
}
