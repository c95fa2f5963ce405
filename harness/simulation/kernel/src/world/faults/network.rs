//! What faults of links do to events: they flap, and they remove or release messages in flight.

use stormglass_core::random::{CausalId, Draws};
use stormglass_core::time::Duration;
use stormglass_plan::fault::{Fault, Flap};

use super::links::Links;
use super::target::Targets;
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;
use crate::world::control::Control;

impl dyn Control + '_ {
    pub(super) fn begin_link_fault(&mut self, index: usize, id: CausalId, fault: &Fault, draws: &mut Draws) {
        let targets = self.targets();
        let mut links = self.links(index, &targets);
        let (on, reset) = (links.begin(draws), links.reset);
        self.record_begin(index, id, &on);
        match (reset, fault) {
            (Some(links), Fault::Forget(fault)) => self.forget(&links, fault),
            (Some(reset), _) => self.reset(reset, id),
            (None, _) => {}
        }
        if let Fault::Flap(_) = fault.unlimited() {
            self.flap(index, 0);
        }
    }

    fn links<'w>(&'w mut self, fault: usize, targets: &'w Targets) -> Links<'w> {
        Links { plan: &targets.plan, network: self.parts().network, targets, fault, reset: None }
    }

    pub(super) fn end_link_fault(&mut self, index: usize, fault: &Fault) {
        self.restore_links(index);
        self.parts().network.set_filter(index, None);
        match fault.unlimited() {
            Fault::Hold(_) => self.release(&|fault, _| fault == index),
            Fault::Exchange(_) => self.end_interception(index),
            _ => {}
        }
    }

    /// Ends the effect of a fault on links, and records what it has done.
    pub(super) fn restore_links(&mut self, index: usize) {
        let effect = self.parts().network.effect_of(index);
        *self.parts().faults.effect(index) += effect;
        self.parts().network.end_fault(index);
    }

    /// Cuts the nodes of a flapping fault off in even turns, and reconnects them in odd turns.
    pub(in crate::world) fn flap(&mut self, index: usize, turn: u32) {
        let Some(active) = self.parts().faults.active(index) else { return };
        let (on, id) = (active.on.clone(), active.id.child(FOLLOW_UP - 1 - u64::from(turn)));
        let plan = self.plan();
        let Fault::Flap(Flap { period, share, direction, clients, .. }) =
            plan.faults[index].inject.unlimited()
        else {
            unreachable!("only the fault flap has turns")
        };
        let cut = Duration::from_nanos(share.of(period.as_nanos()));
        let length = if turn.is_multiple_of(2) {
            let targets = self.targets();
            self.links(index, &targets).isolate_each(&on, *direction, *clients);
            cut
        } else {
            self.restore_links(index);
            *period - cut
        };
        let next = ControlEvent::Flap { fault: index as u32, turn: turn + 1 };
        self.schedule(self.now() + length, id, next);
    }
}
