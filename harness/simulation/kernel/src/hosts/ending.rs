//! Drops the nodes and clients. Their destructors are code under test, so they cannot leave the simulation either.

use stormglass_core::system::System;
use stormglass_core::time::Time;

use super::Hosts;

impl<S: System> Hosts<S> {
    /// Drops them at the regular end of a run. A panic of a destructor is a panic of the run.
    pub(crate) fn end(&mut self, now: Time) {
        self.common.0.confinement.shared().run(&mut || {
            let (confinement, mut hosts) = (&self.common.0.confinement, 0..);
            let mut enter_next = || hosts.next().into_iter().for_each(|host| confinement.enter(host, now));
            self.nodes.end_each(&mut enter_next);
            self.clients.end_each(&mut enter_next);
            self.operating_systems.end();
        });
    }
}

/// The run has panicked or was abandoned, so further refusals mean nothing.
impl<S: System> Drop for Hosts<S> {
    fn drop(&mut self) {
        self.common.0.confinement.shared().refusal_in(&mut || {
            self.nodes.abandon();
            self.clients.abandon();
        });
    }
}
