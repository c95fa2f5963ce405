//! The commands that a node runs beside its program: health checks, `once-ready`, and test commands.

use stormglass_core::finding::Sign;
use stormglass_core::history::Outcome;
use stormglass_core::id::ClientId;
use stormglass_core::time::Duration;
use stormglass_linux::{Exit, Job};

use super::ProgramNode;
use super::service::{Helper, Stage};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::Event;
use crate::system::host::{command_starts, triggers};
use crate::system::output::text::interned;
use crate::system::settings::command_line::CommandLine;
use crate::system::workloads::commands;
use crate::system::workloads::kind::WorkloadKind;

/// The last test command stops all faults for the rest of the run.
const FOR_EVER: Duration = Duration::from_secs(1 << 30);

impl ProgramNode {
    pub(super) fn start_step(&mut self, cx: &mut Cx<'_>) {
        let (state, settings) = (ClusterState::of(cx), self.member.settings.clone());
        let is_due = state.has_steps_left(self.id(), &self.member) && state.are_all_ready(&self.member);
        if is_due && self.service.incarnation.is_ready && self.job_of(Helper::Step).is_none() {
            let command = &settings.groups[self.group].versions[self.version].launch.once_ready
                [state.reached(self.id()).steps];
            cx.emit(Event::Runs(format!("`{}` of `once-ready`", command.name)));
            self.start_helper(Helper::Step, command, cx);
        }
    }

    pub(super) fn serve_tests(&mut self, cx: &mut Cx<'_>) {
        let (id, stage) = (self.id(), self.service.stage);
        let is_due = |it: &command_starts::Stage| {
            *it == command_starts::Stage::Due
                && matches!(stage, Stage::Running(_) | Stage::Stopped | Stage::Finished)
        };
        while let Some(start) = ClusterState::of(cx)
            .starts
            .on(id, |it| is_due(&it.stage) || it.stage == command_starts::Stage::Unwanted)
        {
            let (helper, name, is_last) = (Helper::Test(start.client), start.name.clone(), start.is_last());
            if start.stage == command_starts::Stage::Unwanted {
                start.note_kill();
                if !ClusterState::of(cx).starts.has_passed {
                    cx.emit(Event::Note(Sign::IdleCommands.note(name.to_string(), format!("in some runs, no driver had ended when {name} was killed for the last command; does it hang?"))));
                }
                self.job_of(helper).into_iter().for_each(|job| self.kill_helper(job, cx));
            } else if let Stage::Running(_) = stage {
                start.stage = command_starts::Stage::Running;
                cx.commons().quiet = cx.commons().quiet.max(is_last.then_some(FOR_EVER));
                cx.emit(Event::Runs(name.clone()));
                self.start_helper(helper, &CommandLine::of_path(format!("{}/{name}", commands::FOLDER)), cx);
            } else {
                start.stage =
                    command_starts::Stage::Ended(Outcome::Fail("its container does not run".into()));
                cx.emit(Event::Note(Sign::IdleCommands.note(name.to_string(), format!(
                    "{name} cannot run, because `{}` has exited; keep it running, as with `sleep infinity`",
                    self.group().name
                ))));
            }
            ClusterState::change(&self.member, cx, |_| ());
        }
    }

    pub(super) fn job_of(&self, helper: Helper) -> Option<Job> {
        self.service.helpers.iter().find(|(_, own)| *own == helper).map(|&(job, _)| job)
    }

    pub(super) fn start_helper(&mut self, helper: Helper, command: &CommandLine, cx: &mut Cx<'_>) {
        let launch = &self.member.settings.groups[self.group].versions[self.version].launch;
        let events = self.host.step(&self.member, launch, cx, |input| {
            self.service.helpers.push((input.spawn(command)?, helper));
            Ok(())
        });
        self.handle(events, cx);
    }

    pub(super) fn kill_helper(&mut self, job: Job, cx: &mut Cx<'_>) {
        self.service.helpers.retain(|&(own, _)| own != job);
        self.step(cx, |input| input.machine.kill(Some(job), input.host));
    }

    /// All processes of the host have ended, or are about to.
    pub(super) fn end_helpers(&mut self, why: &'static str, cx: &mut Cx<'_>) {
        self.service.helpers.clear();
        let id = self.id();
        if self.member.settings.promises.workload == WorkloadKind::Commands
            && ClusterState::of(cx).starts.on(id, |_| true).is_some()
        {
            ClusterState::change(&self.member, cx, |state| state.starts.abort(id, why));
        }
    }

    /// Takes the exit of a job, if it is a helper.
    pub(super) fn finish_helper(&mut self, job: Job, exit: Exit, cx: &mut Cx<'_>) {
        let Some((_, helper)) = self.service.helpers.extract_if(.., |(own, _)| *own == job).next() else {
            return;
        };
        match helper {
            Helper::Probe => self.probe_exited(exit, cx),
            Helper::EarlyProbe if exit == Exit::Status(0) => self.note_pass(cx),
            Helper::EarlyProbe => self.await_early_probe(cx),
            Helper::Step if exit == Exit::Status(0) => {
                ClusterState::note(&self.member, cx, |reached| reached.steps += 1);
            }
            Helper::Step => {
                let name = &self.launch().once_ready[ClusterState::of(cx).reached(self.id()).steps].name;
                self.host.fail(
                    format!("the command `{name}` in `once-ready` {exit}\n{}", self.host.evidence().text()),
                    cx,
                );
            }
            Helper::Test(client) => self.finish_test(client, exit, cx),
        }
    }

    fn finish_test(&mut self, client: ClientId, exit: Exit, cx: &mut Cx<'_>) {
        let Some(start) = ClusterState::of(cx).starts.on(self.id(), |start| start.client == client) else {
            return;
        };
        let (name, has_passed) = (start.name.clone(), exit == Exit::Status(0));
        start.stage = command_starts::Stage::Ended(commands::outcome_of(exit));
        triggers::sometimes(cx, interned(&commands::condition(&name)), has_passed);
        if !has_passed {
            let facts = self.service.incarnation.disk_facts(Some(exit), cx.elapsed());
            cx.emit(Event::CommandFailed {
                what: format!("{name} {exit}"),
                facts,
                evidence: self.host.evidence_of_crash(),
            });
        }
        ClusterState::change(&self.member, cx, |_| ());
    }
}
