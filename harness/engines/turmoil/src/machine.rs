//! Tells the replaced functions of the C library which host is running, and what its clocks show.

use std::cell::Cell;
use std::rc::Rc;

use stormglass_core::clock::LocalClock;
use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_engine_driver::{Application, SharedRun};
use stormglass_threads::outside::{Machine, Real, confine};

use crate::host::plan_time;
use crate::panics::Panics;

/// How far turmoil advances the clock of a new runtime before its first task runs.
const WARM_UP: Duration = Duration::from_millis(1);

/// The machine of the host whose runtime is current.
pub(crate) struct HostMachine<A: Application> {
    shared_run: Rc<SharedRun<A>>,
    panics: Rc<Panics>,
    allowed: Vec<Real>,
    /// The time since the simulation started. Tasks run at the beginning of a tick.
    pub(crate) elapsed: Cell<std::time::Duration>,
    is_booting: Cell<bool>,
}

impl<A: Application> HostMachine<A> {
    pub(crate) fn new(application: &A, shared_run: Rc<SharedRun<A>>, panics: Rc<Panics>) -> HostMachine<A> {
        let allowed = Real::ALL.iter().copied().filter(|&real| application.allows(real)).collect();
        HostMachine { shared_run, panics, allowed, elapsed: Cell::default(), is_booting: Cell::new(false) }
    }

    /// Runs `work`, which creates runtimes. tokio's clock starts from that of `std`, so the two then agree.
    pub(crate) fn boot<T>(&self, work: impl FnOnce() -> T) -> T {
        self.is_booting.set(true);
        let (done, refusal) = confine(self, work);
        self.is_booting.set(false);
        assert_eq!(refusal, None, "turmoil needs the real machine to create a runtime");
        done
    }
}

impl<A: Application> Machine for HostMachine<A> {
    fn allows(&self, real: Real) -> bool {
        self.allowed.contains(&real)
    }

    fn address(&self) -> Option<Address> {
        self.panics.current_host().map(|host| self.shared_run.name(host))
    }

    fn clocks(&self) -> (Time, Time) {
        let monotonic = Time::from_nanos(self.elapsed.get().as_nanos() as u64);
        let now = plan_time(self.elapsed.get());
        if self.is_booting.get() {
            return (monotonic, LocalClock::new().wall(now));
        }
        let clock = self.panics.current_host().and_then(|host| self.shared_run.driver.clock(host));
        (monotonic + WARM_UP, clock.unwrap_or_default().wall(now))
    }
}
