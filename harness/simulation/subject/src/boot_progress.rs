//! Lets the command show what a long boot waits for. A system boots while its scenario is completed, where it has no output.

use std::sync::OnceLock;

/// Gets the state of one boot again and again, and is dropped at its end.
pub type Observer = Box<dyn FnMut(&str)>;

static NEW_OBSERVER: OnceLock<fn() -> Observer> = OnceLock::new();

/// From now on, each boot gets an observer from this function. Only the first call counts.
pub fn observe(new: fn() -> Observer) {
    NEW_OBSERVER.get_or_init(|| new);
}

/// The observer for a boot that begins now, if the process wants one.
#[must_use]
pub fn observer() -> Option<Observer> {
    NEW_OBSERVER.get().map(|new| new())
}
