//! A list of values whose destructors belong to the code under test.
//!
//! A `Vec` drops its other values while the panic of one is unwinding, and Rust aborts the process at the second panic. This list drops
//! each value separately.

use std::ops::{Deref, DerefMut};

use stormglass_threads::panics::catch_quietly;

/// Nodes, clients or monitors. Dropping the list never panics.
#[derive(Clone)]
pub(crate) struct UserValues<T>(pub(crate) Vec<T>);

impl<T> UserValues<T> {
    /// Drops the values at the regular end of a run.
    ///
    /// # Panics
    /// If a destructor panics. The later values stay in the list.
    pub(crate) fn end(&mut self) {
        self.end_each(&mut || {});
    }

    /// The same, but calls `before` ahead of each destructor.
    pub(crate) fn end_each(&mut self, before: &mut dyn FnMut()) {
        self.0.reverse();
        while let Some(value) = self.0.pop() {
            before();
            drop(value);
        }
    }

    /// Drops the values of a run that has panicked or was abandoned, in which further panics mean nothing.
    pub(crate) fn abandon(&mut self) {
        if !self.0.is_empty() {
            repeat_until_done(&mut || self.end());
        }
    }
}

impl<T> Drop for UserValues<T> {
    fn drop(&mut self) {
        self.abandon();
    }
}

#[inline(never)]
fn repeat_until_done(work: &mut dyn FnMut()) {
    while catch_quietly(&mut *work).is_err() {}
}

impl<T> Deref for UserValues<T> {
    type Target = Vec<T>;

    #[inline(always)]
    fn deref(&self) -> &Vec<T> {
        &self.0
    }
}

impl<T> DerefMut for UserValues<T> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut Vec<T> {
        &mut self.0
    }
}
