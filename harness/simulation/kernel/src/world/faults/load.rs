//! Faults of the load, and of clients.

use stormglass_core::random::{CausalId, Draws};
use stormglass_plan::fault::{ClientDeath, Fault, Target};

use crate::world::control::Control;

impl dyn Control + '_ {
    pub(super) fn begin_load_fault(&mut self, index: usize, id: CausalId, fault: &Fault, draws: &mut Draws) {
        match fault {
            // The plan already contains the changed operations. Here they are only counted.
            Fault::Surge(_) | Fault::HotKey(_) => {
                let clients = self.targets().clients();
                self.record_begin(index, id, &clients);
                self.parts().faults.effect(index).operations = self.plan().faults[index].operations;
            }
            Fault::ClientDeath(ClientDeath { clients }) => {
                let on = self.resolve(&Target::Clients(*clients), draws);
                self.record_begin(index, id, &on);
                for &host in &on {
                    self.kill_client(index, host as u32, self.child_for(id, host));
                }
            }
            Fault::StaleClient(_) => self.begin_link_fault(index, id, fault, draws),
            other => unreachable!("{} is not a fault of the load", other.name()),
        }
    }

    pub(super) fn end_load_fault(&mut self, index: usize, id: CausalId, fault: &Fault, on: &[usize]) {
        match fault {
            Fault::ClientDeath(_) => {
                for &host in on {
                    self.replace_client(index, host as u32, self.child_for(id, host));
                }
            }
            Fault::StaleClient(_) => self.restore_links(index),
            _ => {}
        }
    }
}
