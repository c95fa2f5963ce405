//! Fails a run whose nodes start threads.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use stormglass_core::id::Address;
use stormglass_core::time::Time;
use stormglass_threads::{REFUSED, forbid, was_refused};

/// Runs steps. Panics if one has tried to start a thread. This replaces a panic of the step, which is only a consequence.
#[inline(never)]
pub(crate) fn run(steps: &mut dyn FnMut()) {
    assert!(!starts_thread(steps), "{REFUSED}");
}

/// Creates a node or a client before the first event. The message names it, because there is no trace yet.
pub(crate) fn create(address: Address, constructor: &mut dyn FnMut()) {
    assert!(!starts_thread(constructor), "{address} at {}, in its constructor: {REFUSED}", Time::ZERO);
}

fn starts_thread(code: &mut dyn FnMut()) -> bool {
    forbid(|| match catch_unwind(AssertUnwindSafe(code)) {
        Err(panic) if !was_refused() => resume_unwind(panic),
        _ => was_refused(),
    })
}
