//! The container of a test suite. It runs only when the users of the stack want it to, and its exit is a result and no failure.

use stormglass_core::id::Address;
use stormglass_core::time::Duration;
use stormglass_linux::Exit;

use super::ProgramNode;
use super::service::{Action, Stage};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Timer};
use crate::system::host::stack_state::{Pass, Wanted};

impl ProgramNode {
    /// Whether a script judges the run.
    pub(crate) fn has_script(&self) -> bool {
        self.member.settings.script.is_some()
    }

    pub(crate) fn is_suite(&self) -> bool {
        self.member.is_suite(self.member.address)
    }

    /// Whether this host is the suite, and the rehearsal is trying whether it notices that nothing works.
    pub(super) fn refuses(&self, host: Address, cx: &mut Cx<'_>) -> bool {
        self.member.is_suite(host) && ClusterState::stack(cx).suite.is_refused
    }

    /// Whether it must not start now. The set-up does not wait for it.
    pub(super) fn is_idle_suite(&self, cx: &mut Cx<'_>) -> bool {
        if !self.is_suite() {
            return false;
        }
        if !ClusterState::of(cx).reached(self.id()).is_given_up {
            cx.emit(Event::Finished);
            ClusterState::note(&self.member, cx, |reached| reached.is_given_up = true);
        }
        !self.is_first_of_group() || ClusterState::stack(cx).suite.running().is_none()
    }

    /// Starts, holds or kills the suite.
    pub(super) fn follow_suite(&mut self, cx: &mut Cx<'_>) {
        if !self.is_suite() || !self.is_first_of_group() {
            return;
        }
        let (now, suite) = (cx.elapsed(), &mut ClusterState::stack(cx).suite);
        let (wanted, is_running) = (suite.wanted, suite.running().is_some());
        if self.host.hold(wanted == Wanted::Held && is_running, now) {
            self.step(cx, |input| input.machine.set_paused(wanted == Wanted::Held));
        }
        match wanted {
            Wanted::Running if !is_running && self.service.stage == Stage::Finished => {
                ClusterState::stack(cx).suite.passes.push(Pass { began: now, ..Pass::default() });
                self.proceed(Action::Boot, cx);
            }
            Wanted::Stopped if is_running => {
                self.end_pass(None, cx);
                self.step(cx, |input| input.machine.kill(None, input.host));
            }
            _ => {}
        }
    }

    pub(super) fn end_pass(&mut self, exit: Option<Exit>, cx: &mut Cx<'_>) {
        self.service.stage = Stage::Finished;
        let mut skipped = Vec::new();
        let (tests, now) = (self.take_junit(&mut skipped, cx), cx.elapsed());
        self.end("its container has exited", cx);
        let suite = &mut ClusterState::stack(cx).suite;
        suite.wanted = Wanted::Stopped;
        if let Some(pass) = suite.running() {
            (pass.ended, pass.exit, pass.tests) = (Some(now), exit, tests);
            let rehearsed =
                self.member.settings.stack.as_ref().and_then(|it| it.rehearsed.as_ref()?.suite.as_ref());
            pass.fail_missing_tests(skipped, (self.member.service_of(self.member.address), rehearsed));
        }
        cx.emit(Event::Finished);
        cx.set_timer(Timer::Clean, Duration::ZERO);
    }

    /// The tests in the XML files that it has written. They are emptied, so that the next pass cannot inherit them.
    fn take_junit(&mut self, skipped: &mut Vec<String>, cx: &mut Cx<'_>) -> Vec<(String, Option<String>)> {
        let mut tests = Vec::new();
        #[cfg(feature = "scenarios")]
        self.step(cx, |input| {
            const LONGEST_XML: usize = 16 << 20;
            let mut paths = Vec::from_iter(stormglass_linux::paths_on(input.host.disk).into_keys());
            paths.retain(|path| path.ends_with(".xml"));
            for path in paths {
                stormglass_linux::take_file(input.machine, (&path, LONGEST_XML), input.host, &mut |xml| {
                    let before = tests.len() + skipped.len();
                    tests.extend(crate::system::output::junit::tests_in(xml, skipped));
                    tests.len() + skipped.len() > before
                });
            }
        });
        #[cfg(not(feature = "scenarios"))]
        let _ = (&mut tests, skipped, cx);
        tests
    }

    fn is_first_of_group(&self) -> bool {
        self.member.layout.position(self.id()).1 == 0
    }
}
