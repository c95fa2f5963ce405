//! Forks the run and reports to an observer, as a [`Probe`] asks.

use std::mem;

use stormglass_core::clock::LocalClock;
use stormglass_core::id::Address;
use stormglass_core::system::{Role, System};
use stormglass_core::time::Time;
use stormglass_plan::probe::{LiveRun, Probe};
use stormglass_threads::panics::catch_quietly;

use super::ExternalWorld;
use crate::world::World;

impl<S: System> ExternalWorld<S> {
    /// Sets the probe. Call it before the first event.
    pub fn set_probe(&mut self, probe: Probe) {
        self.probe = probe;
    }

    /// Calls the observer of the probe, if anything has happened. Each step of a state machine does that by itself. An engine for
    /// applications calls it when they have reacted to their inputs.
    pub fn observe(&mut self) {
        let Some(observer) = &mut self.probe.observer else { return };
        self.observed.records = self.run.world_mut().take_records();
        if !self.observed.records.is_empty() {
            observer(self.run.world(), mem::take(&mut self.observed));
        }
    }

    /// Keeps the milestones of the last step for the observer.
    pub(super) fn note_milestones(&mut self) {
        if self.probe.observer.is_some() {
            match catch_quietly(|| self.run.world().milestones()) {
                Ok(milestones) => self.observed.milestones.extend(milestones),
                Err(message) => self.observed.milestone_panic = Some(message),
            }
        }
    }

    /// Must precede every random choice.
    pub(super) fn fork_if_due(&mut self, now: Time) {
        if let Some(fork) = self.probe.fork.take_if(|fork| fork.after.is_none_or(|after| after < now)) {
            self.run.world_mut().fork(fork.salt);
            if fork.cancels_faults {
                self.run.world_mut().cancel_faults();
            }
        }
    }
}

impl<S: System> LiveRun for World<S> {
    fn now(&self) -> Time {
        World::now(self)
    }

    fn last_fault(&self) -> Option<Time> {
        self.injected_faults().last().map(|fault| fault.at)
    }

    fn role(&self, address: Address) -> Option<Role> {
        World::role(self, address)
    }

    fn state(&self, address: Address) -> Option<String> {
        World::state(self, address)
    }

    fn clock(&self, address: Address) -> Option<LocalClock> {
        World::clock(self, address)
    }
}
