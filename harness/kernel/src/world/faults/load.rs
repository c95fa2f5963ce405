//! Faults of the load, and of clients.

use stormglass_core::history::Outcome;
use stormglass_core::id::Address;
use stormglass_core::random::{CausalId, Draws};
use stormglass_core::system::System;
use stormglass_core::trace::Kind;
use stormglass_plan::fault::{ClientDeath, OpenFault, Target};
use stormglass_threads::panics;

use crate::hosts::{Input, empty_disk};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;
use crate::world::World;

impl<S: System> World<S> {
    pub(super) fn begin_load_fault(
        &mut self,
        index: usize,
        id: CausalId,
        fault: &OpenFault,
        draws: &mut Draws,
    ) {
        match fault {
            // The plan already contains the changed operations. Here they are only counted.
            OpenFault::Surge(_) | OpenFault::HotKey(_) => {
                self.record_begin(index, id, &self.targets().clients());
                self.faults.effect(index).operations = self.plan.faults[index].operations;
            }
            OpenFault::ClientDeath(ClientDeath { clients }) => {
                let on = self.resolve(&Target::Clients(*clients), draws);
                self.record_begin(index, id, &on);
                for &host in &on {
                    self.kill_client(index, host as u32, self.child_for(id, host));
                }
            }
            OpenFault::StaleClient(_) => self.begin_link_fault(index, id, fault, draws),
            other => unreachable!("{} is not a fault of the load", other.name()),
        }
    }

    pub(super) fn end_load_fault(&mut self, index: usize, id: CausalId, fault: &OpenFault, on: &[usize]) {
        match fault {
            OpenFault::ClientDeath(_) => {
                for &host in on {
                    self.replace_client(index, host as u32, self.child_for(id, host));
                }
            }
            OpenFault::StaleClient(_) => self.restore_links(index),
            _ => {}
        }
    }

    /// A client dies. The outcome of its operation in progress stays unknown.
    fn kill_client(&mut self, index: usize, host: u32, id: CausalId) {
        self.hosts.begin_downtime(host, index);
        if self.hosts.is_down(host) {
            return;
        }
        self.hosts.stop(host, index);
        if S::OPERATING_SYSTEM {
            // The processes of the client must end now, and not when it is replaced.
            self.renew_client(host);
        }
        // The next client runs on a new machine.
        *self.hosts.disk_mut(host) = empty_disk(&self.plan);
        let now = self.now();
        self.ledger.add_event(host, id, now);
        let open = self.hosts.client_mut(host as usize).and_then(|client| {
            let operation = client.open.take()?;
            client.process = self.ledger.new_process();
            Some(operation)
        });
        if let Some(triggers) = &mut self.triggers {
            triggers.completed(self.plan.cluster.address_at(host as usize), false);
        }
        if let Some(operation) = open {
            self.ledger.complete(operation, Outcome::Info("its client died".into()), now);
            self.record(|world| {
                let operation = panics::format(format_args!("{}", world.history().operation(operation)));
                world.host_record(host, Kind::Complete, id, id, operation)
            });
        }
        let effect = self.faults.effect(index);
        effect.downs += 1;
        effect.operations += u64::from(open.is_some());
        self.record(|world| world.host_record(host, Kind::Crash, id, id, String::new()));
    }

    /// Replaces a dead client with a new one, which has no memory.
    fn replace_client(&mut self, index: usize, host: u32, id: CausalId) {
        self.hosts.end_downtime(host, index);
        let now = self.now();
        if self.hosts.restart(host, now).is_none() {
            return;
        }
        self.renew_client(host);
        self.accept(host, id, Input::Start);
        self.schedule.push_control(now, id.child(FOLLOW_UP), ControlEvent::NextOperation { host });
    }

    fn renew_client(&mut self, host: u32) {
        let Address::Client(client) = self.address(host) else { unreachable!("only clients are replaced") };
        self.hosts.confinement().enter(host, self.now());
        let client = self.system.client(client, &self.plan.cluster);
        if let Some(state) = self.hosts.client_mut(host as usize) {
            state.client = client;
        }
    }
}
