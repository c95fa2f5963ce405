//! A node: it sets up its disk once, starts its program, reads its log, and starts it again after an exit.
//!
//! ```text
//!  boot ──▶ erase, write files ──▶ setup ──▶ sync ──▶ write marker, sync ──▶ command ──exit──▶ delay ──▶ boot
//!    └────────────────── the disk has the marker ─────────────────────────────▲
//! ```

mod messages;
mod operator;
mod service;

use std::fmt;

use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::Address;
use stormglass_core::system::{Awaited, HostEvent, Node, Role};
use stormglass_core::time::{Duration, Time};
use stormglass_linux::{Command, Exit, Machine, Stream};

use super::computer::{Computer, Happening, Input, printable};
use super::event::{Event, Explanation, Message, Timer};
use super::evidence::Evidence;
use super::group::Group;
use super::launch::Launch;
use super::layout::{Member, ip_of};
use super::life::Life;
use super::maelstrom::Port;
use super::programs::{Cx, Programs};
use operator::Operator;
use service::{Action, Service, Stage};

/// After this many exits in a row that nothing explains, the program is not started again.
const EXITS_MAX: u32 = 3;
/// An exit after this long begins a new row.
const STABLE: Duration = Duration::from_secs(10);
/// A program that only listens may still be starting, until it gets a packet or has run for this long.
const LISTENING: Duration = Duration::from_secs(1);
/// The delay of a restart grows to this multiple of the setting.
const BACKOFF_MAX: u64 = 4;

/// A host that runs the command of its group.
#[derive(Clone)]
pub(super) struct ProgramNode {
    member: Member,
    group: usize,
    /// The index of the version with which its computer has booted.
    version: usize,
    operator: Operator,
    /// Only for the protocol of Maelstrom.
    port: Option<Port>,
    pub(super) computer: Computer,
    service: Service,
    /// The clients that wait until the program is ready.
    waiting: Vec<Address>,
    /// Whether the run has begun with this boot, and the program has neither started nor met a fault of its host since.
    is_first_start: bool,
}

impl ProgramNode {
    pub(super) fn new(member: Member) -> ProgramNode {
        let (group, _) = member.layout.position(member.address.node().expect("this is a node"));
        let life = Life::new(Time::ZERO, &member.programs.groups[group]);
        let service = Service { stage: Stage::Killed, needs_marker: false, life, exits: (0, 0) };
        ProgramNode {
            port: Port::new(&member),
            member,
            group,
            version: 0,
            operator: Operator::default(),
            computer: Computer::default(),
            service,
            waiting: Vec::new(),
            is_first_start: false,
        }
    }

    pub(super) fn has_ready_pattern(&self) -> bool {
        self.group().ready.is_some() || self.port.is_some()
    }

    /// Why it may not be ready.
    pub(super) fn evidence(&self) -> Evidence {
        self.computer.evidence().with_stacks(&self.stuck_threads())
    }

    /// The event for output that matches `never`, and that no newline has followed yet.
    pub(super) fn unfinished_forbidden_line(&self) -> Option<Event> {
        self.computer.unfinished_lines().find_map(|line| self.service.life.forbidden(&line, self.group()))
    }

    pub(super) fn stuck_threads(&self) -> Vec<String> {
        self.computer.machine().map(Machine::stuck_threads).unwrap_or_default()
    }

    /// The command of its group, with the environment of this node.
    pub(super) fn command(&self) -> Command {
        self.launch().command_for(&self.launch().command, &self.member)
    }

    pub(super) fn group_name(&self) -> &'static str {
        self.group().name
    }

    fn group(&self) -> &Group {
        &self.member.programs.groups[self.group]
    }

    fn launch(&self) -> &Launch {
        &self.group().versions[self.version].launch
    }

    fn step(&mut self, cx: &mut Cx<'_>, inputs: impl FnOnce(&mut Input<'_, '_>)) {
        let launch = &self.member.programs.groups[self.group].versions[self.version].launch;
        let happenings = self.computer.step(&self.member, launch, cx, |input| {
            inputs(input);
            Ok(())
        });
        self.handle(happenings, cx);
    }

    fn proceed(&mut self, action: Action, cx: &mut Cx<'_>) {
        if matches!(action, Action::Boot | Action::Launch) && self.begin_reboot(cx) {
            return;
        }
        let (group, service) = (&self.member.programs.groups[self.group], &mut self.service);
        if action == Action::Boot {
            service.life = Life::new(cx.elapsed(), group);
            self.computer.take_evidence();
        }
        let launch = &group.versions[self.version].launch;
        let happenings = self.computer.step(&self.member, launch, cx, |input| {
            service.stage = service.act(action, launch, input)?;
            Ok(())
        });
        if let (Stage::Running(_), Some(port)) = (service.stage, &mut self.port) {
            port.begin(&self.member, cx);
        }
        if let Stage::Running(_) = service.stage {
            self.operator.finish_restarts(cx);
        }
        if let Stage::Before(_) = service.stage {
            cx.set_timer(Timer::Proceed, group.restart_after);
        }
        self.handle(happenings, cx);
    }

    fn schedule(&mut self, action: Action, after: Duration, cx: &mut Cx<'_>) {
        self.service.stage = Stage::Before(action);
        cx.set_timer(Timer::Proceed, after);
    }

    fn handle(&mut self, happenings: Vec<Happening>, cx: &mut Cx<'_>) {
        let (mut has_exited, mut parentless) = (false, None);
        for happening in happenings {
            match (happening, self.service.stage) {
                (Happening::Line(job, Stream::Out, line), Stage::Running(own) | Stage::Stopping(own))
                    if job == own && self.port.is_some() =>
                {
                    self.send_message(&line, cx);
                }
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
                // A daemon continues in its children.
                (Happening::Exited(job, Exit::Status(0)), Stage::Running(own)) if job == own => {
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
                (Happening::Exited(job, exit), _) => self.finish_command(job, exit, cx),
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

    fn read(&mut self, line: String, cx: &mut Cx<'_>) {
        let (group, life) = (&self.member.programs.groups[self.group], &mut self.service.life);
        life.has_announced_exit |= group.launch().announces_exit(&line);
        life.note_line(&line);
        let forbidden = life.forbidden(&line, group);
        let is_running = matches!(self.service.stage, Stage::Running(_));
        let role = group.roles.iter().find(|(_, pattern)| is_running && pattern.matches(&line));
        let is_ready =
            is_running && !life.is_ready && group.ready.as_ref().is_some_and(|ready| ready.matches(&line));
        for (condition, pattern) in &group.sometimes {
            cx.sometimes(condition, pattern.matches(&line));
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

    fn become_ready(&mut self, cx: &mut Cx<'_>) {
        if !std::mem::replace(&mut self.service.life.is_ready, true) {
            self.service.life.ports = self.computer.listening_ports();
            self.is_first_start &= !self.has_ready_pattern();
            if !self.is_first_start {
                self.computer.forget_obstacles();
            }
            cx.emit(Event::Ready);
            self.waiting.drain(..).for_each(|client| cx.send(client, Message::Ready));
        }
    }

    /// Reports an exit, and starts again later. Only a monitor knows whether a fault has damaged the disk.
    fn exited(&mut self, what: String, exit: Option<Exit>, cx: &mut Cx<'_>) {
        let (group, service) = (&self.member.programs.groups[self.group], &mut self.service);
        let life = std::mem::replace(&mut service.life, Life::new(cx.elapsed(), group));
        let explanation = life.explanation(exit, group);
        // A program that never says that it is ready has started when it has run for a while.
        let is_starting = group.ready.is_some()
            || cx.elapsed().since(life.began) < if life.is_ready { LISTENING } else { STABLE };
        if self.is_first_start
            && is_starting
            && explanation == Explanation::None
            && life.disk_failed.is_none()
        {
            service.stage = Stage::Stopped;
            let evidence = self.computer.take_evidence().text();
            return self
                .computer
                .fail(format!("the program of `{}` cannot start: {what}\n{evidence}", group.name), cx);
        }
        let (all, unexplained) = if cx.elapsed().since(life.began) < STABLE { service.exits } else { (0, 0) };
        service.exits = (all + 1, unexplained + u32::from(explanation == Explanation::None));
        cx.emit(Event::Exited { what, explanation, evidence: self.computer.take_evidence() });
        if service.exits.1 >= EXITS_MAX {
            service.stage = Stage::Stopped;
            cx.emit(Event::Stopped);
        } else {
            service.stage = Stage::Before(Action::Boot);
            cx.set_timer(Timer::Proceed, group.restart_after * u64::from(all + 1).min(BACKOFF_MAX));
        }
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }
}

impl Node<Programs> for ProgramNode {
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.service.exits = (0, 0);
        self.is_first_start = cx.elapsed() == Time::ZERO && !cx.behaviours().retries_failed_start;
        self.proceed(Action::Boot, cx);
        self.plan_changes(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Packet(packet) => {
                if self.service.life.is_ready && std::mem::take(&mut self.is_first_start) {
                    self.computer.forget_obstacles();
                }
                self.step(cx, |input| input.machine.receive(ip_of(from), packet, input.host));
            }
            Message::Maelstrom(envelope) => self.receive_message(from, envelope, cx),
            Message::Waiting if self.service.life.is_ready => cx.send(from, Message::Ready),
            Message::Waiting if !self.waiting.contains(&from) => self.waiting.push(from),
            Message::Waiting | Message::Ready => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        match (timer, self.service.stage) {
            (Timer::Proceed, Stage::Before(action)) => self.proceed(action, cx),
            (Timer::Proceed, Stage::Stopping(_)) => self.stopped(cx),
            (Timer::Input | Timer::Resend, _) => self.on_port_timer(timer, cx),
            (Timer::Change, _) => self.begin_changes(cx),
            (Timer::Clean, Stage::Before(_) | Stage::Stopped) => {
                self.step(cx, |input| input.machine.kill(None, input.host));
            }
            _ => self.step(cx, |_| ()),
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_>) {
        match result {
            _ if self.service.stage != Stage::SyncingMarker(sync) => {
                self.step(cx, |input| input.machine.synced(sync, result));
            }
            Ok(()) => {
                self.service.needs_marker = false;
                self.proceed(Action::Launch, cx);
            }
            Err(_) => self.schedule(Action::Boot, self.group().restart_after, cx),
        }
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Cx<'_>) {
        self.is_first_start = false;
        if event == HostEvent::Killed {
            (self.service.stage, self.service.life) = (Stage::Killed, Life::new(cx.elapsed(), self.group()));
        }
        self.step(cx, |input| match event {
            HostEvent::Killed => {
                input.machine.kill(None, input.host);
                input.machine.abort_syncs();
            }
            HostEvent::ShortIo { short, interrupted } => input.machine.set_short_io(short, interrupted),
            HostEvent::Paused => input.machine.set_paused(true),
            HostEvent::Resumed => input.machine.set_paused(false),
            HostEvent::Reset(peers) => input.machine.reset(&peers.into_iter().map(ip_of).collect::<Vec<_>>()),
            _ => {}
        });
    }

    fn awaits(&self) -> Option<Awaited> {
        let (group, life) = (self.group(), &self.service.life);
        let what = match (self.service.stage, &group.ready) {
            (Stage::Stopped, _) => return None,
            (Stage::Running(_), _) if life.is_ready => return None,
            (Stage::Running(_), _) if let Some(port) = &self.port => port.awaits(),
            (Stage::Running(_), Some(ready)) => format!("a log line that matches `{ready}`"),
            (Stage::Running(_), None) => format!("`{}` to listen on a port", self.launch().command.name),
            (Stage::Killed | Stage::Stopping(_) | Stage::Rebooting | Stage::Before(Action::Boot), _) => {
                "the next start of its program".to_owned()
            }
            _ => "the set-up of its disk".to_owned(),
        };
        Some(Awaited { what, since: life.began })
    }

    fn role(&self) -> Role {
        if self.service.stage == Stage::Stopped { Role::STOPPED } else { self.service.life.role }
    }

    fn take_disturbed_calls(&mut self) -> u64 {
        self.computer.take_disturbed_calls()
    }

    fn digest(&self) -> u64 {
        self.computer.digest()
    }
}

impl fmt::Debug for ProgramNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Service { stage, life, exits, .. } = &self.service;
        f.debug_struct("Program")
            .field("group", &self.group().name)
            .field("version", &self.group().versions[self.version].name)
            .field("ip", &ip_of(self.member.address))
            .field("stage", stage)
            .field("role", &self.role().0)
            .field("ready", &life.is_ready)
            .field("exits", &exits.0)
            .finish()
    }
}
