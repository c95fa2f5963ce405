//! Keeps the code of nodes from the real machine: tells the C library whose clocks to show, and fails a run that tries to leave.
//!
//! The C library asks in the middle of a step, while the world is borrowed. So this is the only state that the kernel shares.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU32, AtomicU64};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use stormglass_core::clock::LocalClock;
use stormglass_core::id::Address;
use stormglass_core::random::Seed;
use stormglass_core::real::Real;
use stormglass_core::time::Time;
use stormglass_plan::plan::Plan;
use stormglass_threads::outside::{Machine, Refusal, confine, seeded};

/// The host of monitors. Its clocks show true time.
pub(crate) const NO_HOST: u32 = u32::MAX;

/// The host whose code is running. A clone is independent of the original.
pub(crate) struct Confinement(Arc<CurrentHost>);

pub(crate) struct CurrentHost {
    plan: Arc<Plan>,
    allowed: Vec<Real>,
    host: AtomicU32,
    now: AtomicU64,
    /// By host, up to the last one whose clock a fault has changed.
    clocks: Mutex<Vec<LocalClock>>,
}

impl Confinement {
    pub(crate) fn new(plan: &Arc<Plan>, allows: &dyn Fn(Real) -> bool) -> Confinement {
        Confinement(Arc::new(CurrentHost {
            plan: plan.clone(),
            allowed: Real::ALL.iter().copied().filter(|&real| allows(real)).collect(),
            host: AtomicU32::new(NO_HOST),
            now: AtomicU64::new(0),
            clocks: Mutex::default(),
        }))
    }

    /// The code that runs next belongs to this host.
    #[inline(always)]
    pub(crate) fn enter(&self, host: u32, now: Time) {
        let current = &*self.0;
        current.host.store(host, Relaxed);
        current.now.store(now.as_nanos(), Relaxed);
    }

    pub(crate) fn set_clock(&self, host: u32, clock: &LocalClock) {
        let mut clocks = self.0.all_clocks();
        let len = clocks.len().max(host as usize + 1);
        clocks.resize(len, LocalClock::new());
        clocks[host as usize] = *clock;
    }

    /// A handle that does not borrow the world.
    pub(crate) fn shared(&self) -> Arc<CurrentHost> {
        self.0.clone()
    }

    /// Creates a node or a client before the first event. The message names it, because there is no trace yet.
    pub(crate) fn create(&self, host: usize, constructor: &mut dyn FnMut()) {
        self.enter(host as u32, Time::ZERO);
        if let Some(refusal) = self.0.refusal_in(constructor) {
            panic!(
                "{} at {}, in its constructor: {refusal}",
                self.0.plan.cluster.address_at(host),
                Time::ZERO
            );
        }
    }
}

impl Clone for Confinement {
    fn clone(&self) -> Confinement {
        let copy = Confinement::new(&self.0.plan, &|real| self.0.allows(real));
        copy.0.all_clocks().clone_from(&self.0.all_clocks());
        copy.enter(NO_HOST, self.0.now());
        copy
    }
}

impl CurrentHost {
    /// Runs steps. Panics if one has tried to leave the simulation.
    #[inline(never)]
    pub(crate) fn run(&self, steps: &mut dyn FnMut()) {
        if let Some(refusal) = self.refusal_in(steps) {
            panic!("{refusal}");
        }
    }

    /// A refusal replaces a panic of the code, which is only a consequence.
    pub(crate) fn refusal_in(&self, code: &mut dyn FnMut()) -> Option<Refusal> {
        match seeded(self.seed(), || confine(self, || catch_unwind(AssertUnwindSafe(code)))) {
            (Err(panic), None) => resume_unwind(panic),
            (_, refusal) => refusal,
        }
    }

    fn seed(&self) -> Option<Seed> {
        (!self.allows(Real::Randomness)).then_some(self.plan.first_seed())
    }

    fn now(&self) -> Time {
        Time::from_nanos(self.now.load(Relaxed))
    }

    fn all_clocks(&self) -> MutexGuard<'_, Vec<LocalClock>> {
        self.clocks.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Machine for CurrentHost {
    fn allows(&self, real: Real) -> bool {
        self.allowed.contains(&real)
    }

    fn address(&self) -> Option<Address> {
        let host = self.host.load(Relaxed);
        (host != NO_HOST).then(|| self.plan.cluster.address_at(host as usize))
    }

    fn clocks(&self) -> (Time, Time) {
        // The list is only locked here if the allocator asks while it grows.
        let clock = self
            .clocks
            .try_lock()
            .ok()
            .and_then(|clocks| clocks.get(self.host.load(Relaxed) as usize).copied());
        let clock = clock.unwrap_or_default();
        (clock.elapsed(self.now()), clock.wall(self.now()))
    }
}
