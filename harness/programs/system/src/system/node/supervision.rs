//! What a node does for the supervisor: it waits for other groups, and runs commands beside its program.

use stormglass_core::history::Outcome;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::time::Duration;
use stormglass_files::programs::Dependency;
use stormglass_linux::{Exit, Job};

use super::health::Probes;
use super::{Action, ProgramNode, Stage};
use crate::system::commands;
use crate::system::event::{Event, Message, Timer};
use crate::system::group::interned;
use crate::system::launch::CommandLine;
use crate::system::programs::Cx;
use crate::system::supervisor::Supervisor;
use crate::system::workloads::WorkloadKind;

/// A container that has never listened on a port is ready when it has run for this long.
const SILENT: Duration = Duration::from_secs(5);
/// The last test command stops all faults for the rest of the run.
const FOR_EVER: Duration = Duration::from_secs(1 << 30);

/// A command beside the program.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Helper {
    Probe,
    /// The next one of `once-ready`.
    Step,
    /// The test command of this client.
    Test(ClientId),
}

impl ProgramNode {
    fn id(&self) -> NodeId {
        self.member.address.node().expect("this is a node")
    }

    fn is_supervised(&self) -> bool {
        self.member.programs.promises.is_supervised
    }

    /// Whether the last test command has ended.
    pub(super) fn is_over(&self, cx: &mut Cx<'_>) -> bool {
        self.member.programs.promises.workload == WorkloadKind::Commands && Supervisor::of(cx).starts.is_over
    }

    /// The host boots, or its program is started again after a fault.
    pub(super) fn join(&mut self, cx: &mut Cx<'_>) {
        if !self.is_supervised() {
            return;
        }
        self.end_helpers("a fault has killed it", cx);
        let (is_set_up, syncs) = (Supervisor::of(cx).is_set_up, syncs(Supervisor::of(cx)));
        (self.syncs, cx.commons().holds_faults) =
            (syncs, self.member.programs.set_up.holds_faults && !is_set_up);
        if self.group().is_spared && !cx.commons().spared.contains(&self.id()) {
            cx.commons().spared.push(self.id());
        }
    }

    /// The stage in which it stays instead of starting its program, if any.
    pub(super) fn held_stage(&self, cx: &mut Cx<'_>) -> Option<Stage> {
        let supervisor = self.is_supervised().then(|| Supervisor::of(cx))?;
        match supervisor.reached(self.id()) {
            reached if reached.has_finished => Some(Stage::Finished),
            reached if reached.has_started => None,
            _ => supervisor
                .awaited(self.group(), &self.member)
                .map(|(group, what)| Stage::Waiting(group, what)),
        }
    }

    pub(super) fn describe_wait(&self, group: usize, what: Dependency) -> String {
        let what = match what {
            Dependency::Started => "start",
            Dependency::Ready => "be ready",
            _ => "finish",
        };
        format!("`{}` to {what}", self.member.programs.groups[group].name)
    }

    /// Its program has started.
    pub(super) fn supervise(&mut self, cx: &mut Cx<'_>) {
        if !self.is_supervised() {
            return;
        }
        self.probes = Probes::default();
        self.await_probe(cx);
        if !self.has_ready_pattern() && !Supervisor::of(cx).reached(self.id()).has_listened {
            cx.set_timer(Timer::Silent, SILENT);
        }
        Supervisor::note(&self.member, cx, |reached| reached.has_started = true);
        let own = self.member.address;
        cx.commons().woken.retain(|&other| other != own);
        cx.commons().woken.push(own);
    }

    /// Its program has run for a while without listening on a port.
    pub(super) fn on_silence(&mut self, cx: &mut Cx<'_>) {
        if !self.service.life.is_ready && self.member.programs.promises.workload != WorkloadKind::Commands {
            let name = self.group().name;
            cx.emit(Event::Warning(format!("`{name}` listens on no port after {SILENT} and has no health check, so it counts as ready whatever it does")));
        }
        self.become_ready(cx);
    }

    /// Whether clients need not wait for it any longer.
    pub(super) fn serves_clients(&self, cx: &mut Cx<'_>) -> bool {
        let has_steps_left =
            self.is_supervised() && Supervisor::of(cx).has_steps_left(self.id(), &self.member);
        self.service.stage == Stage::Finished || self.service.life.is_ready && !has_steps_left
    }

    pub(super) fn answer_clients(&mut self, cx: &mut Cx<'_>) {
        if self.serves_clients(cx) {
            self.waiting.drain(..).for_each(|client| cx.send(client, Message::Ready));
        }
    }

    /// The supervisor has changed, or another host has released a lock.
    pub(super) fn on_woken(&mut self, cx: &mut Cx<'_>) {
        let supervisor = Supervisor::of(cx);
        let must_sync = std::mem::replace(&mut self.syncs, syncs(supervisor)) != self.syncs
            && self.launch().container.image.is_some();
        if supervisor.is_set_up && !std::mem::replace(&mut supervisor.is_announced, true) {
            cx.emit(Event::SetUp);
        }
        match self.service.stage {
            Stage::Waiting(..) => return self.proceed(Action::Boot, cx),
            Stage::Running(_) => self.step(cx, |input| {
                if must_sync {
                    input.machine.sync_all(input.host);
                }
            }),
            _ => {}
        }
        self.answer_clients(cx);
        self.start_step(cx);
        self.serve_tests(cx);
    }

    fn start_step(&mut self, cx: &mut Cx<'_>) {
        let (supervisor, programs) = (Supervisor::of(cx), self.member.programs.clone());
        let is_due =
            supervisor.has_steps_left(self.id(), &self.member) && supervisor.are_all_ready(&self.member);
        if is_due && self.service.life.is_ready && self.job_of(Helper::Step).is_none() {
            let command = &programs.groups[self.group].versions[self.version].launch.once_ready
                [supervisor.reached(self.id()).steps];
            cx.emit(Event::Runs(format!("`{}` of `once-ready`", command.name)));
            self.start_helper(Helper::Step, command, cx);
        }
    }

    fn serve_tests(&mut self, cx: &mut Cx<'_>) {
        let (id, stage) = (self.id(), self.service.stage);
        let is_due = |it: &commands::Stage| {
            *it == commands::Stage::Due
                && matches!(stage, Stage::Running(_) | Stage::Stopped | Stage::Finished)
        };
        while let Some(start) =
            Supervisor::of(cx).starts.on(id, |it| is_due(&it.stage) || it.stage == commands::Stage::Unwanted)
        {
            let (helper, name, is_last) = (Helper::Test(start.client), start.name.clone(), start.is_last());
            if start.stage == commands::Stage::Unwanted {
                start.note_kill();
                if !Supervisor::of(cx).starts.has_passed {
                    cx.emit(Event::Warning(format!("in some runs, no driver had ended when {name} was killed for the last command; does it hang?")));
                }
                self.job_of(helper).into_iter().for_each(|job| self.kill_helper(job, cx));
            } else if let Stage::Running(_) = stage {
                start.stage = commands::Stage::Running;
                cx.commons().quiet = cx.commons().quiet.max(is_last.then_some(FOR_EVER));
                cx.emit(Event::Runs(name.clone()));
                self.start_helper(helper, &CommandLine::of_path(format!("{}/{name}", commands::FOLDER)), cx);
            } else {
                start.stage = commands::Stage::Ended(Outcome::Fail("its container does not run".into()));
                cx.emit(Event::Warning(format!(
                    "{name} cannot run, because `{}` has exited; keep it running, as with `sleep infinity`",
                    self.group().name
                )));
            }
            Supervisor::change(&self.member, cx, |_| ());
        }
    }

    pub(super) fn job_of(&self, helper: Helper) -> Option<Job> {
        self.helpers.iter().find(|(_, own)| *own == helper).map(|&(job, _)| job)
    }

    pub(super) fn start_helper(&mut self, helper: Helper, command: &CommandLine, cx: &mut Cx<'_>) {
        let launch = &self.member.programs.groups[self.group].versions[self.version].launch;
        let happenings = self.computer.step(&self.member, launch, cx, |input| {
            self.helpers.push((input.spawn(command)?, helper));
            Ok(())
        });
        self.handle(happenings, cx);
    }

    pub(super) fn kill_helper(&mut self, job: Job, cx: &mut Cx<'_>) {
        self.helpers.retain(|&(own, _)| own != job);
        self.step(cx, |input| input.machine.kill(Some(job), input.host));
    }

    /// All processes of the host have ended, or are about to.
    pub(super) fn end_helpers(&mut self, why: &'static str, cx: &mut Cx<'_>) {
        self.helpers.clear();
        let id = self.id();
        if self.member.programs.promises.workload == WorkloadKind::Commands
            && Supervisor::of(cx).starts.on(id, |_| true).is_some()
        {
            Supervisor::change(&self.member, cx, |supervisor| supervisor.starts.abort(id, why));
        }
    }

    /// Takes the exit of a job, if it is a helper.
    pub(super) fn finish_helper(&mut self, job: Job, exit: Exit, cx: &mut Cx<'_>) {
        let Some((_, helper)) = self.helpers.extract_if(.., |(own, _)| *own == job).next() else { return };
        match helper {
            Helper::Probe => self.probe_exited(exit, cx),
            Helper::Step if exit == Exit::Status(0) => {
                Supervisor::note(&self.member, cx, |reached| reached.steps += 1);
            }
            Helper::Step => {
                let name = &self.launch().once_ready[Supervisor::of(cx).reached(self.id()).steps].name;
                self.computer.fail(
                    format!(
                        "the command `{name}` in `once-ready` {exit}\n{}",
                        self.computer.evidence().text()
                    ),
                    cx,
                );
            }
            Helper::Test(client) => self.finish_test(client, exit, cx),
        }
    }

    fn finish_test(&mut self, client: ClientId, exit: Exit, cx: &mut Cx<'_>) {
        let Some(start) = Supervisor::of(cx).starts.on(self.id(), |start| start.client == client) else {
            return;
        };
        let (name, has_passed) = (start.name.clone(), exit == Exit::Status(0));
        start.stage = commands::Stage::Ended(if has_passed {
            Outcome::Ok(())
        } else {
            Outcome::Fail(exit.to_string().into())
        });
        crate::system::computer::noticing::sometimes(cx, interned(&commands::condition(&name)), has_passed);
        if !has_passed {
            let explanation = self.service.life.disk_explanation(Some(exit));
            cx.emit(Event::CommandFailed {
                what: format!("{name} {exit}"),
                explanation,
                evidence: self.computer.evidence_of_crash(),
            });
        }
        Supervisor::change(&self.member, cx, |_| ());
    }
}

/// Containers sync their disks whenever this number grows: at the end of the set-up, and when a later job has finished.
fn syncs(supervisor: &Supervisor) -> usize {
    if supervisor.is_set_up { 1 + supervisor.finished() } else { 0 }
}
