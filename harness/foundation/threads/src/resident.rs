//! A thread that outlives the work that it does, so that what one piece of work leaves in its thread-local storage serves the next.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread::{self, JoinHandle};

type Work<'w> = &'w mut (dyn FnMut() + Send);

/// Dropping it ends the thread, and waits for that.
pub struct Resident {
    orders: Option<Sender<Work<'static>>>,
    results: Receiver<thread::Result<()>>,
    thread: Option<JoinHandle<()>>,
}

impl Resident {
    /// The thread holds the value of `prepare` until it ends.
    ///
    /// # Panics
    /// If the system cannot start a thread.
    #[must_use]
    pub fn start<T: 'static>(
        spawn: &dyn Fn(Box<dyn FnOnce() + Send>) -> io::Result<JoinHandle<()>>,
        prepare: fn() -> T,
    ) -> Resident {
        let ((orders, received), (done, results)) = (mpsc::channel::<Work<'static>>(), mpsc::channel());
        let serve = move || {
            let _held = prepare();
            received.into_iter().for_each(|work| _ = done.send(catch_unwind(AssertUnwindSafe(work))));
        };
        let thread = spawn(Box::new(serve)).expect("the system can start one thread per core");
        Resident { orders: Some(orders), results, thread: Some(thread) }
    }

    /// Calls `work` on the thread, and waits for it. A panic continues here.
    pub fn run(&mut self, work: Work<'_>) {
        // SAFETY: The thread uses the reference only before it sends the result, or ends. This function waits for one of these, and cannot
        // unwind before.
        let work = unsafe { std::mem::transmute::<Work<'_>, Work<'static>>(work) };
        _ = self.orders.as_ref().map(|orders| orders.send(work));
        self.results.recv().expect("the thread catches panics").unwrap_or_else(|panic| resume_unwind(panic));
    }
}

impl Drop for Resident {
    fn drop(&mut self) {
        self.orders = None;
        _ = self.thread.take().map(JoinHandle::join);
    }
}
