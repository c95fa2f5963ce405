//! The part of changes that needs the types of the system: nodes restart in other versions, and execute commands.

use stormglass_core::change::{Order, Progress};
use stormglass_core::disk::CrashLoss;
use stormglass_core::id::NodeId;
use stormglass_core::random::{CausalId, Draws, Purpose};
use stormglass_core::system::{Node as _, System};
use stormglass_core::trace::Kind;
use stormglass_core::trace::Note;
use stormglass_plan::change::DEFAULT_VERSION;

use super::{Observation, World};
use crate::operator::Operator;
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;

/// Stands for the index of a fault in a host that the operator has stopped.
pub(super) const BY_OPERATOR: usize = usize::MAX;

impl<S: System> World<S> {
    /// Provides the versions in which the changes of the plan restart nodes: see [`Configuration::versions_of`](stormglass_plan::configure::Configuration::versions_of). Without them, such a change fails.
    pub fn set_versions(&mut self, versions: Vec<(String, S)>) {
        self.versions = versions;
    }

    pub(crate) fn operator(&self) -> Option<&Operator> {
        self.operator.as_ref().map(|operator| &***operator)
    }

    /// The system in the version that a node has now.
    pub(super) fn system_of(&self, node: NodeId) -> &S {
        self.operator().and_then(|operator| self.version(operator.version_of(node))).unwrap_or(&self.system)
    }

    /// The process of a node ends, and starts again at once. A node that is down starts in this version when it returns.
    pub(super) fn restart_in(&mut self, node: NodeId, version: &str, id: CausalId) {
        let (now, host) = (self.now(), self.index_of(node.into()));
        let id = self.control().child_for(id, host as usize);
        self.control().operator_mut().restart(node, version, now);
        if self.hosts.is_down(host) {
            return;
        }
        self.hosts.confinement().enter(host, self.now());
        self.hosts.stop(host, BY_OPERATOR);
        let atomic_write = self.plan.conditions_at(self.now()).1.atomic_write as usize;
        self.hosts.disk_mut(host).crash(CrashLoss::Nothing, atomic_write, &mut Draws::new(id, Purpose::Disk));
        self.observations.push(Observation::Crashed(node));
        self.ledger.node_crashed(host, node, now);
        self.ledger.add_event(host, id, now);
        self.control().note_on(host, Kind::Crash, [id, id], Note::ProcessCrash);
        self.schedule.push_control(now, id.child(FOLLOW_UP), ControlEvent::Restart { host });
    }

    pub(super) fn execute_order(&mut self, node: NodeId, order: Order<'_>, id: CausalId) -> Progress {
        let host = self.index_of(node.into());
        if self.hosts.is_down(host) && self.system.defers_order(order) {
            self.control().operator_mut().deferred.push((node, order.id()));
            return Progress::Done;
        }
        let mut progress = Progress::Waiting("the end of a crash, a pause or other work");
        if self.hosts.is_free(host, self.now()) {
            let id = self.control().child_for(id, host as usize);
            self.record(|world| {
                world.host_record(host, Kind::Timer, id, id, format!("change[{}]", order.id()))
            });
            self.step_node(host, id, |node, cx| progress = node.on_order(order, cx));
        }
        // The step may have ended in a crash before its effects.
        if self.hosts.is_down(host) { Progress::Waiting("its restart") } else { progress }
    }

    pub(super) fn version(&self, name: &str) -> Option<&S> {
        let found = self.versions.iter().find(|(own, _)| own == name).map(|(_, system)| system);
        found.or((name == DEFAULT_VERSION).then_some(&self.system))
    }
}
