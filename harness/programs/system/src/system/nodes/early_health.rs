//! Finds a health check that passes before other containers can connect.
//!
//! The entry points of databases start a temporary server that only local programs reach. On a real machine, a check may fall into that
//! time. Here it rarely does, because computing takes no time. So further checks run while a container listens only locally.

use stormglass_core::finding::Sign;
use stormglass_core::time::Duration;
use stormglass_files::programs::Dependency;

use super::ProgramNode;
use super::service::Helper;
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::{Event, Timer};

const INTERVAL: Duration = Duration::from_millis(50);
const MOST_PROBES: u32 = 40;

impl ProgramNode {
    /// One of its programs has begun to listen, on a port or at a path.
    pub(super) fn note_listener(&mut self, cx: &mut Cx<'_>) {
        match self.open_port() {
            Some(port) if std::mem::take(&mut self.service.probes.has_passed_early) => {
                let name = self.group().name;
                cx.emit(Event::Note(Sign::StartOrder.note(name, format!(
                    "the health check of `{name}` passes before it listens on the port {port}, so under Docker, other services may start too early; let the check use that port"
                ))));
            }
            Some(_) => {}
            None => self.await_early_probe(cx),
        }
    }

    pub(super) fn await_early_probe(&self, cx: &mut Cx<'_>) {
        if self.service.probes.early < MOST_PROBES && self.is_awaited_in_vain(cx) {
            cx.set_timer(Timer::EarlyProbe, INTERVAL);
        }
    }

    pub(super) fn probe_early(&mut self, cx: &mut Cx<'_>) {
        let settings = self.member.settings.clone();
        if let Some(check) = &settings.groups[self.group].versions[self.version].launch.health
            && self.is_awaited_in_vain(cx)
            && self.job_of(Helper::EarlyProbe).is_none()
        {
            self.service.probes.early += 1;
            self.start_helper(Helper::EarlyProbe, &check.command, cx);
        }
    }

    /// A health check has passed.
    pub(super) fn note_pass(&mut self, cx: &mut Cx<'_>) {
        self.service.probes.has_passed_early |= self.is_awaited_in_vain(cx);
    }

    /// Whether a container that started now, because this one is healthy for the first time, could not connect to it.
    fn is_awaited_in_vain(&self, cx: &mut Cx<'_>) -> bool {
        self.is_like_docker()
            && self.dependent(|what| what == Dependency::Healthy).is_some()
            && !ClusterState::of(cx).reached(self.id()).was_ready
            && !self.service.probes.has_passed_early
            && self.open_port().is_none()
    }
}
