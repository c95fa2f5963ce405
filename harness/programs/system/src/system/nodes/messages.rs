//! Passes the messages of a node that speaks the protocol of Maelstrom between its program and its port.

use stormglass_core::id::Address;

use super::ProgramNode;
use super::port::Port;
use super::service::Stage;
use crate::system::host::context::Cx;
use crate::system::host::event::Timer;
use crate::system::host::maelstrom::Envelope;

impl ProgramNode {
    pub(crate) const fn port(&self) -> Option<&Port> {
        self.port.as_ref()
    }

    /// A message for a program that does not run is lost.
    pub(super) fn receive_message(&mut self, from: Address, envelope: Envelope, cx: &mut Cx<'_>) {
        if let (Some(port), Stage::Running(_) | Stage::Stopping(_)) = (&mut self.port, self.service.stage) {
            port.receive(from, envelope, &self.member, cx);
        }
    }

    /// Sends a line of the program's standard output.
    pub(super) fn send_message(&mut self, line: &str, cx: &mut Cx<'_>) {
        let Some(port) = &mut self.port else { return };
        match port.send(line, &self.member, cx) {
            Err(error) => self.host.fail(error, cx),
            Ok(()) if port.is_ready() => self.become_ready(cx),
            Ok(()) => {}
        }
    }

    pub(super) fn on_port_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        let (Some(port), Stage::Running(job) | Stage::Stopping(job)) = (&mut self.port, self.service.stage)
        else {
            return;
        };
        if timer == Timer::Resend {
            return port.resend(cx);
        }
        let lines = port.take_input();
        self.step(cx, |input| input.machine.write_input(job, lines.as_bytes()));
    }
}
