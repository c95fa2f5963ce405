//! The handles of spawned tasks.

use std::cell::RefCell;
use std::fmt;
use std::future::poll_fn;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::race::{Either, race};
use crate::tasks::Code;

/// A task of [`AsyncContext::spawn`](crate::AsyncContext::spawn). Await it for its result. If you drop it, the task continues.
pub struct JoinHandle<T>(Rc<RefCell<Shared<T>>>);

struct Shared<T> {
    result: Option<T>,
    is_aborted: bool,
    task: Waker,
    joiner: Waker,
}

impl<T: 'static> JoinHandle<T> {
    /// The task keeps `token` until it ends.
    pub(crate) fn new(future: impl Future<Output = T> + 'static, token: Rc<()>) -> (JoinHandle<T>, Code) {
        let (task, joiner) = (Waker::noop().clone(), Waker::noop().clone());
        let shared = Rc::new(RefCell::new(Shared { result: None, is_aborted: false, task, joiner }));
        let handle = JoinHandle(shared.clone());
        let code = async move {
            let _token = token;
            let aborted = poll_fn(|cx| {
                shared.borrow_mut().task.clone_from(cx.waker());
                if shared.borrow().is_aborted { Poll::Ready(()) } else { Poll::Pending }
            });
            if let Either::Right(result) = race(aborted, future).await {
                shared.borrow_mut().result = Some(result);
                shared.borrow().joiner.wake_by_ref();
            }
        };
        (handle, Box::pin(code))
    }

    /// Drops the task without polling it again.
    pub fn abort(self) {
        self.0.borrow_mut().is_aborted = true;
        self.0.borrow().task.wake_by_ref();
    }
}

impl<T> Future for JoinHandle<T> {
    type Output = T;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<T> {
        let shared = &mut *self.0.borrow_mut();
        shared.joiner.clone_from(cx.waker());
        shared.result.take().map_or(Poll::Pending, Poll::Ready)
    }
}

impl<T> fmt::Debug for JoinHandle<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JoinHandle").finish_non_exhaustive()
    }
}
