//! The program of a script on its host.

use std::net::Ipv4Addr;

use stormglass_core::finding::Sign;
use stormglass_core::time::Duration;
use stormglass_linux::net::Packet;
use stormglass_linux::{Exit, Job};

use crate::system::host::context::Cx;
use crate::system::host::driver::{HostDriver, ProcessEvent};
use crate::system::host::event::{Event, Failure};
use crate::system::host::member::Member;
use crate::system::output::text::excerpt;

/// After a wait, the script computes for this long before any other host takes a step. So its next fault meets what it has seen.
const REACTION: Duration = Duration::from_millis(1);

/// What the stage tells the host.
#[derive(Clone)]
pub(super) enum Order {
    /// With the name of its test.
    Start(Option<String>),
    Answer {
        question: u64,
        text: String,
        ends_wait: bool,
    },
    Doubt(String),
    End(Option<Failure>),
}

/// What the host tells the stage.
#[derive(Clone)]
pub(super) enum Request {
    Step(u64, Vec<String>),
    Withdrawn(u64),
    /// With its failure, if it has one.
    Ended(Option<Failure>),
}

#[derive(Clone, Default)]
pub(crate) struct ScriptProcess {
    host: HostDriver,
    job: Option<Job>,
    pub(super) orders: Vec<Order>,
    pub(super) requests: Vec<Request>,
    pub(super) has_ended: bool,
}

impl ScriptProcess {
    /// Carries out the orders, and runs the program. Before its start, the host is silent.
    pub(crate) fn step(&mut self, packet: Option<(Ipv4Addr, Packet)>, member: &Member, cx: &mut Cx<'_>) {
        let launch = member.settings.script.as_ref().expect("this host runs the script");
        let mut start = None;
        for order in self.orders.drain(..) {
            match order {
                Order::Start(test) => {
                    // A file that it has not found explains its failure only if it complains of that.
                    self.host.note_healthy_start(member, cx);
                    start = Some(test);
                }
                Order::Answer { question, text, ends_wait } => {
                    self.host.answer(question, &text);
                    self.host.head_start = if ends_wait { REACTION } else { self.host.head_start };
                }
                Order::Doubt(text) => cx.emit(Event::Note(Sign::OpenTask.note("wait", text))),
                Order::End(failure) => {
                    self.has_ended = true;
                    cx.emit(Event::ScriptEnded(failure));
                }
            }
        }
        if start.is_none() && !self.host.has_booted() {
            return;
        }
        let events = self.host.step(member, launch, cx, |input| {
            if let Some(test) = start {
                let variable = test.map(|name| ("STORMGLASS_TEST".to_owned(), name));
                self.job = Some(input.spawn_with(&launch.command, variable)?);
            }
            if self.has_ended && self.job.take().is_some() {
                input.machine.kill(None, input.host);
            }
            packet.into_iter().for_each(|(from, packet)| input.machine.receive(from, packet, input.host));
            Ok(())
        });
        for event in events {
            match event {
                ProcessEvent::Line(_, _, line) | ProcessEvent::Logged(line) => self.host.log(line, cx),
                // A closure says so, because an exit of the code that it tests must not look like its end.
                ProcessEvent::Asked(_, words) if launch.is_test() && words == ["return"] => {
                    self.requests.push(Request::Ended(None));
                }
                ProcessEvent::Asked(number, words) => self.requests.push(Request::Step(number, words)),
                ProcessEvent::Withdrawn(number) => self.requests.push(Request::Withdrawn(number)),
                ProcessEvent::Exited(job, exit) if Some(job) == self.job => {
                    let evidence = self.host.evidence();
                    let last = evidence
                        .last_line()
                        .map(|line| format!(" after `{}`", excerpt(line)))
                        .unwrap_or_default();
                    let (message, evidence) = (format!("the script {exit}{last}"), evidence.quoted());
                    let failure = (exit != Exit::Status(0) || launch.is_test()).then_some(Failure {
                        message,
                        place: None,
                        evidence,
                    });
                    self.requests.push(Request::Ended(failure));
                }
                _ => {}
            }
        }
    }

    /// A fault breaks its connections with these hosts.
    pub(crate) fn reset(&mut self, peers: &[Ipv4Addr]) {
        self.host.machine_mut().into_iter().for_each(|machine| machine.reset(peers));
    }

    pub(crate) fn digest(&self) -> u64 {
        self.host.digest()
    }
}
