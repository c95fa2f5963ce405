//! The simulation that the current thread is in.
//!
//! The replaced functions call this module from anywhere: from allocators, signal handlers and threads that are ending. So no
//! thread-local value has a destructor, and reading a clock allocates nothing.

use std::borrow::Cow;
use std::cell::{Cell, OnceCell};
use std::thread::LocalKey;
use std::time::Duration;

use scoped_tls_hkt::scoped_thread_local;
use stormglass_core::id::Address;
use stormglass_core::real::Real;
use stormglass_core::time::Time;

use super::Refusal;

/// What the monotonic clock shows at the start of a run. It is later than on any real machine, so time also passes since an `Instant`
/// that was taken outside.
const BOOT: Duration = Duration::from_secs(1_000_000_000);

/// Code that reads the same time this often is waiting for it to pass.
const MAX_READS: u32 = 1_000_000;

/// The host whose code is running, as an engine simulates it.
pub trait Machine {
    /// Whether the code may use this part of the real machine.
    fn allows(&self, real: Real) -> bool;

    /// The node or client, if the code belongs to one.
    fn address(&self) -> Option<Address>;

    /// What its monotonic clock and its wall clock show. Allocators read clocks, so this must not allocate, block or panic.
    fn clocks(&self) -> (Time, Time);
}

struct Scope<'m> {
    machine: &'m dyn Machine,
    refusal: OnceCell<Refusal>,
    /// The last time that was read, and how often.
    reads: Cell<(Time, u32)>,
}

scoped_thread_local!(static SCOPE: for<'a> &'a Scope<'a>);

thread_local! {
    /// The bits of what is allowed or forbidden here, whatever the machine says.
    static ALLOWED: Cell<u8> = const { Cell::new(0) };
    static FORBIDDEN: Cell<u8> = const { Cell::new(0) };
    static HAS_REFUSED: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work` on a simulated machine. Returns the first call that was refused; the engine must then fail the run with its message.
/// A refused call returns an error, so `work` should catch the panic that may follow. For random numbers, see [`seeded`](super::seeded).
pub fn confine<T>(machine: &dyn Machine, work: impl FnOnce() -> T) -> (T, Option<Refusal>) {
    let scope = Scope { machine, refusal: OnceCell::new(), reads: Cell::new((Time::ZERO, 0)) };
    let _outer = (replace(&ALLOWED, 0), replace(&FORBIDDEN, 0), replace(&HAS_REFUSED, false));
    let done = SCOPE.set(&scope, work);
    (done, scope.refusal.into_inner())
}

/// Runs `work`, which may use this part of the real machine even inside a node. It must not wait for the simulation, and what it finds
/// must not change the run. To allow something in all nodes, implement [`System::allows`](stormglass_core::system::System::allows).
///
/// ```no_run
/// use stormglass_threads::outside::{Real, allow};
///
/// allow(Real::Files, || std::fs::write("state.txt", "for debugging")).unwrap();
/// ```
pub fn allow<T>(real: Real, work: impl FnOnce() -> T) -> T {
    let _outer = replace(&ALLOWED, ALLOWED.get() | bit(real));
    work()
}

/// Whether a call was refused during the current call of [`confine`] or [`forbid`](crate::forbid).
#[inline]
#[must_use]
pub fn was_refused() -> bool {
    HAS_REFUSED.get()
}

/// The first refusal so far in the current call of [`confine`], for a panic hook that may not see that call return.
#[must_use]
pub fn first_refusal() -> Option<Refusal> {
    SCOPE.is_set().then(|| SCOPE.with(|scope| scope.refusal.get().cloned()))?
}

pub(super) fn forbid<T>(real: Real, work: impl FnOnce() -> T) -> T {
    let allowed = ALLOWED.get() & !bit(real);
    let _outer = (replace(&ALLOWED, allowed), replace(&FORBIDDEN, bit(real)), replace(&HAS_REFUSED, false));
    work()
}

/// Whether a call of [`allow`] is in progress.
pub(super) fn is_allowed_here(real: Real) -> bool {
    ALLOWED.get() & bit(real) != 0
}

/// Whether the running code must not use this.
pub(crate) fn is_confined(real: Real) -> bool {
    !is_allowed_here(real)
        && (FORBIDDEN.get() & bit(real) != 0
            || (SCOPE.is_set() && SCOPE.with(|scope| !scope.machine.allows(real))))
}

/// Records that a call is refused.
pub(crate) fn refuse(real: Real, action: Cow<'static, str>) {
    HAS_REFUSED.set(true);
    if SCOPE.is_set() {
        SCOPE.with(|scope| drop(scope.refusal.set(Refusal { real, host: scope.machine.address(), action })));
    }
}

/// What the monotonic clock and the wall clock show; `None` if they are real.
pub(crate) fn clocks() -> Option<(Duration, Duration)> {
    is_confined(Real::Clocks).then(|| SCOPE.with(|scope| scope.clocks()))
}

impl Scope<'_> {
    fn clocks(&self) -> (Duration, Duration) {
        // An engine may read a real clock to find the virtual time.
        let (monotonic, wall) = allow(Real::Clocks, || self.machine.clocks());
        let (last, reads) = self.reads.get();
        let reads = if last == monotonic { reads.saturating_add(1) } else { 1 };
        self.reads.set((monotonic, reads));
        if reads == MAX_READS {
            refuse(Real::Clocks, "reads the clock in a loop".into());
        }
        // After a refusal, time runs fast, so that code which retries until a deadline returns.
        let skipped = Duration::from_secs(if self.refusal.get().is_some() { reads.into() } else { 0 });
        let shown = |time: Time| Duration::from_nanos(time.as_nanos()) + skipped;
        (BOOT + shown(monotonic), shown(wall))
    }
}

const fn bit(real: Real) -> u8 {
    1 << real as u8
}

/// Sets a thread-local value until the result is dropped.
pub(super) fn replace<T: Copy>(key: &'static LocalKey<Cell<T>>, value: T) -> Restore<T> {
    Restore(key, key.replace(value))
}

pub(super) struct Restore<T: Copy + 'static>(&'static LocalKey<Cell<T>>, T);

impl<T: Copy> Drop for Restore<T> {
    fn drop(&mut self) {
        self.0.set(self.1);
    }
}
