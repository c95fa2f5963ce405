//! Lets several tasks wait for a socket of turmoil, which remembers only one waker.

use std::io::{self, ErrorKind};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

/// The tasks that wait to read, or to write.
#[derive(Debug, Default)]
pub(super) struct Waiters {
    /// The last caller of a `poll_` method. As in tokio, it replaces the caller before it.
    poller: Mutex<Option<Waker>>,
    /// All callers of async methods.
    others: Mutex<Vec<Waker>>,
}

impl Waiters {
    pub(super) fn set_poller(&self, cx: &Context<'_>) {
        *lock(&self.poller) = Some(cx.waker().clone());
    }

    /// Wakes the caller at the next change, if `poll` is pending.
    pub(super) fn wait<T>(&self, cx: &Context<'_>, poll: Poll<T>) -> Poll<T> {
        let mut others = lock(&self.others);
        if poll.is_pending() && !others.iter().any(|other| other.will_wake(cx.waker())) {
            others.push(cx.waker().clone());
        }
        poll
    }

    /// Calls `poll` with a context that wakes all waiters.
    pub(super) fn poll<T>(self: &Arc<Self>, poll: impl FnOnce(&mut Context<'_>) -> T) -> T {
        poll(&mut Context::from_waker(&Waker::from(self.clone())))
    }
}

impl Wake for Waiters {
    fn wake(self: Arc<Self>) {
        let (poller, others) = (lock(&self.poller).clone(), std::mem::take(&mut *lock(&self.others)));
        poller.into_iter().chain(others).for_each(Waker::wake);
    }
}

/// After a panic the value is still consistent: each change is complete.
pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The result of a `try_` method.
pub(super) fn or_would_block<T>(poll: Poll<io::Result<T>>) -> io::Result<T> {
    match poll {
        Poll::Ready(result) => result,
        Poll::Pending => Err(ErrorKind::WouldBlock.into()),
    }
}

/// The result of an async function of turmoil that never waits.
pub(super) fn at_once<T>(future: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    or_would_block(pin!(future).poll(&mut Context::from_waker(Waker::noop())))
}
