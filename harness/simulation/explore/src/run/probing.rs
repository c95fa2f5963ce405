//! Looks into runs in the same way on the kernel and on other engines.

use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::clock::LocalClock;
use stormglass_core::id::Address;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_plan::engine::Tracing;
use stormglass_plan::probe::{LiveRun, Observed, Probe};
use stormglass_subject::{FinishedRun, Simulation};

use crate::prepare::Trial;
use crate::run::panics::catch_panic;

/// Traces a plan on another engine than the kernel, and lets `note` collect what happens. There is no run if it panics.
pub(crate) fn observe<T: Send + 'static>(
    trial: &Trial,
    notes: T,
    note: fn(&mut T, &dyn LiveRun, Observed),
) -> (T, Option<FinishedRun>) {
    let engine = trial.setup.engine_name();
    // The thread of a run that hangs or aborts keeps its observer.
    let notes = Arc::new(Mutex::new(Some(notes)));
    let (shared, mut probe) = (notes.clone(), Probe::default());
    if trial.system.can_probe(engine) {
        probe.observer = Some(Box::new(move |run, observed| {
            if let Some(notes) = &mut *shared.lock().unwrap_or_else(PoisonError::into_inner) {
                note(notes, run, observed);
            }
        }));
    }
    let run = catch_panic(|| trial.system.run_on(engine, &trial.plan, Tracing::On, probe)).ok();
    let notes = notes.lock().unwrap_or_else(PoisonError::into_inner).take();
    (notes.expect("only this line takes them"), run)
}

/// A paused simulation as a [`LiveRun`].
pub(crate) struct Paused<'s>(pub(crate) &'s dyn Simulation);

impl LiveRun for Paused<'_> {
    fn now(&self) -> Time {
        self.0.now()
    }

    fn last_fault(&self) -> Option<Time> {
        self.0.injected_faults().last().map(|fault| fault.at)
    }

    fn role(&self, address: Address) -> Option<Role> {
        self.0.role(address)
    }

    fn state(&self, address: Address) -> Option<String> {
        self.0.state(address)
    }

    fn clock(&self, address: Address) -> Option<LocalClock> {
        self.0.clock(address)
    }
}
