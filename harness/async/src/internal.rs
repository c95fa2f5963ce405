//! What only the crates of Stormglass share. Nothing here is promised to other programs.

use std::any::Any;
use std::fmt::Debug;
use std::rc::Rc;
use std::task::Waker;

use stormglass_core::system::{Role, System};

pub use crate::tasks::Wakers;
use crate::{AsyncContext, AsyncProcess};

/// A value of [`AsyncContext::shown`].
pub trait Shown: Any + Debug {}

impl<T: Any + Debug> Shown for T {}

/// Whether this is the waker of the function itself, which each input polls.
#[must_use]
pub fn is_main<S: System>(cx: &AsyncContext<S>, waker: &Waker) -> bool {
    cx.is_main(waker)
}

/// Whether a spawned task has not ended yet.
#[must_use]
pub fn has_tasks<S: System>(cx: &AsyncContext<S>) -> bool {
    cx.has_tasks()
}

#[must_use]
pub fn context_of<S: System>(process: &AsyncProcess<S>) -> AsyncContext<S> {
    process.context.clone()
}

#[must_use]
pub fn role_of<S: System>(cx: &AsyncContext<S>) -> Role {
    cx.role()
}

#[must_use]
pub fn shown_by<S: System>(cx: &AsyncContext<S>) -> Vec<(&'static str, Rc<std::cell::RefCell<dyn Shown>>)> {
    cx.all_shown()
}

/// A value that the system keeps with a process.
pub fn attachment<S: System>(process: &mut AsyncProcess<S>) -> &mut Option<Rc<dyn Any>> {
    &mut process.attachment
}
