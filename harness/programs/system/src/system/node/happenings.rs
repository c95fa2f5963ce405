//! What the lines, exits and syncs of its programs mean to a node.

use stormglass_core::time::Duration;
use stormglass_linux::{Exit, Stream};

use super::ProgramNode;
use super::service::{Action, Stage};
use crate::system::computer::{Happening, noticing, printable};
use crate::system::event::Event;
use crate::system::programs::Cx;
use crate::system::supervisor::Supervisor;

impl ProgramNode {
    pub(super) fn handle(&mut self, happenings: Vec<Happening>, cx: &mut Cx<'_>) {
        let (mut has_exited, mut parentless) = (false, None);
        for happening in happenings {
            match (happening, self.service.stage) {
                (Happening::Line(job, Stream::Out, line), Stage::Running(own) | Stage::Stopping(own))
                    if job == own && self.port.is_some() =>
                {
                    self.send_message(&line, cx);
                }
                (Happening::Line(job, _, line), _) if self.is_probe(job) => self.probes.printed = line,
                (Happening::Line(_, Stream::Out, line), _) if self.port.is_some() => {
                    self.read(printable(line.as_bytes()), cx);
                }
                (Happening::Line(_, _, line) | Happening::Logged(line), _) => self.read(line, cx),
                (Happening::DiskFailed, _) => self.service.life.note_disk_error(cx),
                (Happening::Crashed(what, exit), _) => {
                    let explanation = self.service.life.explanation(Some(exit), self.group());
                    cx.emit(Event::Exited { what, explanation, evidence: self.computer.evidence_of_crash() });
                }
                (Happening::Listening, Stage::Running(_)) if !self.has_ready_pattern() => {
                    self.become_ready(cx);
                    if self.service.life.ports.is_empty() && self.group().restart.is_some() {
                        self.service.life.ports = self.computer.listening_ports();
                    }
                    Supervisor::note(&self.member, cx, |reached| reached.has_listened = true);
                }
                (Happening::Synced(false), Stage::SyncingSetup) => {
                    self.schedule(Action::Boot, self.group().restart_after, cx);
                }
                (Happening::Synced(true), Stage::SyncingSetup) => {
                    self.service.needs_marker = true;
                    self.schedule(Action::Mark, Duration::ZERO, cx);
                }
                (Happening::Exited(job, exit), Stage::SettingUp(index, own)) if job == own => match exit {
                    Exit::Status(0) => self.schedule(Action::SetUp(index + 1), Duration::ZERO, cx),
                    _ => {
                        let what = format!("the set-up command `{}` {exit}", self.launch().setup[index].name);
                        self.exited(what, None, cx);
                    }
                },
                // A daemon continues in its children, but a container ends with its first process.
                (Happening::Exited(job, Exit::Status(0)), Stage::Running(own))
                    if job == own && self.launch().container.image.is_none() =>
                {
                    (has_exited, parentless) = (true, Some(Exit::Status(0)));
                }
                (Happening::OrphanExited(job, exit), Stage::Running(own))
                    if job == own && (has_exited || self.service.life.is_detached) =>
                {
                    parentless = parentless.filter(|&first| first != Exit::Status(0)).or(Some(exit));
                }
                (Happening::Exited(job, exit), Stage::Running(own)) if job == own => {
                    self.exited(format!("`{}` {exit}", self.launch().command.name), Some(exit), cx);
                }
                (Happening::Ended(job), Stage::Running(own)) if job == own => {
                    let name = &self.launch().command.name;
                    let what = match self.service.life.is_detached {
                        true => format!("`{name}` went into the background, and its last process ends"),
                        false => format!("`{name}` {}", Exit::Status(0)),
                    };
                    self.exited(what, parentless.or(Some(Exit::Status(0))), cx);
                }
                (Happening::Exited(job, exit), Stage::Stopping(own)) if job == own => match exit {
                    _ if exit.is_fault() => {
                        self.exited(format!("`{}` {exit}", self.launch().command.name), Some(exit), cx);
                    }
                    _ => self.stopped(cx),
                },
                (Happening::Ended(job), Stage::Stopping(own)) if job == own => self.stopped(cx),
                (Happening::Synced(_), Stage::Rebooting) => self.finish_reboot(cx),
                (Happening::Exited(job, exit), _) => {
                    self.finish_command(job, exit, cx);
                    self.finish_helper(job, exit, cx);
                }
                _ => {}
            }
        }
        let Stage::Running(_) = self.service.stage else { return };
        self.service.life.is_detached |= has_exited;
        if let Some(exit) = parentless
            && let Some(how) = self.service.life.end_in_background(exit, &self.computer.listening_ports())
        {
            self.exited(format!("a process of `{}` {how}", self.launch().command.name), Some(exit), cx);
        }
    }

    pub(super) fn read(&mut self, line: String, cx: &mut Cx<'_>) {
        let (group, life) = (&self.member.programs.groups[self.group], &mut self.service.life);
        life.has_announced_exit |= group.launch().announces_exit(&line);
        life.note_line(&line, group, cx.elapsed());
        life.lines.add(&line, cx);
        let forbidden = life.forbidden(&line, group);
        let is_running = matches!(self.service.stage, Stage::Running(_));
        let role = group.roles.iter().find(|(_, pattern)| is_running && pattern.matches(&line));
        let is_ready =
            is_running && !life.is_ready && group.ready.as_ref().is_some_and(|ready| ready.matches(&line));
        for (condition, pattern) in &group.sometimes {
            noticing::sometimes(cx, condition, pattern.matches(&line));
        }
        self.computer.log(line, cx);
        forbidden.into_iter().for_each(|event| cx.emit(event));
        if let Some(&(role, _)) = role.filter(|(role, _)| *role != life.role) {
            life.role = role;
            cx.emit(Event::Role(role.0));
        }
        if is_ready {
            self.become_ready(cx);
        }
    }
}
