//! One call of `blocking`, and its stack.

use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Poll, Waker};
use std::{io, ptr, thread};

#[cfg(not(all(windows, target_arch = "aarch64")))]
use corosensei::{Coroutine, CoroutineResult, Yielder, stack::DefaultStack};
use scoped_tls_hkt::scoped_thread_local;

use super::boot::{Boot, stopped};
use super::node_disk::NodeDisk;
use super::progress::Progress;
#[cfg(all(windows, target_arch = "aarch64"))]
use super::unsupported::{Coroutine, CoroutineResult, DefaultStack, Yielder};

/// As for a thread of the standard library.
const STACK_BYTES: usize = 2 << 20;
/// Code that exceeds one of these without waiting is taken to be in an endless loop.
const MAX_CALLS: usize = 1_000_000;
const MAX_WRITTEN_BYTES: usize = 256 << 20;
/// How many errors abandoned code may ignore.
const MAX_REFUSALS: usize = 1_000;

// Both sides of every switch of stacks must be inside `switching`. Then each side gets its own value back when it continues, and this never
// refers to a stack that is suspended or gone.
scoped_thread_local!(static RUNNING: for<'a> Option<Running<'a>>);

fn switching<T>(switch: impl FnOnce() -> T) -> T {
    RUNNING.set(None, switch)
}

thread_local! {
    /// A new stack costs system calls and page faults.
    static SPARE_STACKS: RefCell<Vec<DefaultStack>> = const { RefCell::new(Vec::new()) };
}

struct Call {
    boot: Arc<Boot>,
    disk: Box<dyn NodeDisk>,
    /// That of the task which has resumed the code.
    waker: RefCell<Waker>,
    abandoned: Cell<bool>,
    /// Since the code was last resumed.
    calls: Cell<usize>,
    written_bytes: Cell<usize>,
    /// Whether the code was last resumed by a panic of other code, which drops all nodes.
    resumed_by_panic: Cell<bool>,
}

/// A call, as its own code sees it.
#[derive(Clone, Copy)]
pub(super) struct Running<'a> {
    call: &'a Call,
    yielder: &'a Yielder<(), ()>,
}

/// Calls `act` with the running call, if that may use the files of `boot`.
pub(super) fn enter<T>(boot: &Boot, act: impl FnOnce(Running<'_>) -> io::Result<T>) -> io::Result<T> {
    if !RUNNING.is_set() {
        return Err(boot.refuse());
    }
    RUNNING.with(|running| {
        let running =
            running.filter(|running| ptr::eq(&*running.call.boot, boot)).ok_or_else(|| boot.refuse())?;
        running.admit()?;
        act(running)
    })
}

impl Running<'_> {
    fn admit(self) -> io::Result<()> {
        let call = self.call;
        // A destructor must not suspend an unwinding stack: the other nodes would run on a panicking thread.
        if thread::panicking() && !call.resumed_by_panic.get() {
            return Err(stopped());
        }
        Progress::count_call();
        call.calls.update(|calls| calls + 1);
        if call.abandoned.get() {
            if call.calls.get() == MAX_REFUSALS {
                resume_unwind(Box::new(()));
            }
            return Err(stopped());
        }
        assert!(
            call.calls.get() <= MAX_CALLS && call.written_bytes.get() <= MAX_WRITTEN_BYTES,
            "blocking code never returns: it has made {MAX_CALLS} calls or written {} MiB without waiting; virtual time stops while \
             code runs, so wait with `io.wait(cx.sleep(…))`",
            MAX_WRITTEN_BYTES >> 20
        );
        Ok(())
    }

    pub(super) fn disk(&self) -> &dyn NodeDisk {
        &*self.call.disk
    }

    pub(super) fn count_written(self, bytes: usize) {
        self.call.written_bytes.update(|written| written + bytes);
    }

    /// Suspends the code until `poll` is ready.
    pub(super) fn wait<T>(self, mut poll: impl FnMut(&Waker) -> Poll<T>) -> io::Result<T> {
        loop {
            let waker = self.call.waker.borrow().clone();
            if let Poll::Ready(value) = poll(&waker) {
                return Ok(value);
            }
            switching(|| self.yielder.suspend(()));
            self.admit()?;
        }
    }
}

/// A call, as the node sees it. Dropping it abandons the code.
pub(super) struct Stack {
    call: Rc<Call>,
    /// `None` after the code has ended.
    coroutine: Option<Coroutine<(), (), thread::Result<()>>>,
}

impl Stack {
    pub(super) fn new(boot: Arc<Boot>, disk: Box<dyn NodeDisk>, code: Box<dyn FnOnce()>) -> Stack {
        let call = Rc::new(Call {
            boot,
            disk,
            waker: Waker::noop().clone().into(),
            abandoned: false.into(),
            calls: 0.into(),
            written_bytes: 0.into(),
            resumed_by_panic: false.into(),
        });
        let memory = SPARE_STACKS.with_borrow_mut(Vec::pop);
        let memory = memory.unwrap_or_else(|| {
            DefaultStack::new(STACK_BYTES)
                .unwrap_or_else(|error| panic!("blocking code cannot get a stack: {error}"))
        });
        let shared = call.clone();
        let coroutine = Coroutine::with_stack(memory, move |yielder, ()| {
            RUNNING.set(Some(Running { call: &shared, yielder }), || catch_unwind(AssertUnwindSafe(code)))
        });
        Stack { call, coroutine: Some(coroutine) }
    }

    pub(super) fn poll(&mut self, waker: &Waker) -> Poll<()> {
        self.call.waker.borrow_mut().clone_from(waker);
        let ended = Progress::count(|| self.resume());
        // First, because a panic of the code may only be a consequence.
        self.call.boot.assert_single_thread();
        match ended {
            None => Poll::Pending,
            Some(Ok(())) => Poll::Ready(()),
            Some(Err(panic)) => resume_unwind(panic),
        }
    }

    /// Returns how the code ended, if it ends now.
    fn resume(&mut self) -> Option<thread::Result<()>> {
        let coroutine = self.coroutine.as_mut()?;
        self.call.calls.set(0);
        self.call.written_bytes.set(0);
        self.call.resumed_by_panic.set(thread::panicking());
        let CoroutineResult::Return(ended) = switching(|| coroutine.resume(())) else { return None };
        let memory = self.coroutine.take()?.into_stack();
        SPARE_STACKS.with_borrow_mut(|spare| spare.push(memory));
        Some(ended)
    }
}

impl Drop for Stack {
    fn drop(&mut self) {
        if Progress::is_interrupted() {
            // Resuming this code could hang.
            return std::mem::forget(self.coroutine.take());
        }
        // Abandoned code cannot wait again, so this runs it to its end. A dead process would not have run at all: its panic means nothing.
        self.call.abandoned.set(true);
        drop(self.resume());
    }
}
