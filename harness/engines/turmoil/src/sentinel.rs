//! Keeps a panic in a task from aborting the process.
//!
//! turmoil tells tokio to shut a runtime down when a task panics. tokio then drops all tasks while its scheduler is borrowed. A destructor that
//! wakes another task, such as that of a channel, panics on this borrow. The second one in the same task aborts the process.
//!
//! turmoil has no option to change that. So the first task that tokio drops is a sentinel, which unwinds out of the shutdown. The other tasks
//! are dropped later with their runtime, which is safe.

use std::cell::Cell;
use std::panic::resume_unwind;

/// tokio keeps tasks in four lists, by an id that all threads count up, and drops the oldest task of the first list first.
/// The number is fixed, because it affects the order of tasks.
const SENTINELS: usize = 48;
/// tokio catches a panic when it drops a task, and another one when it drops the payload of that panic.
const CAUGHT_BY_TOKIO: u8 = 2;

thread_local! {
    static ARMED: Cell<bool> = const { Cell::new(false) };
}

/// Spawns the sentinels on the current runtime. Call it before other tasks are spawned.
pub(crate) fn spawn() {
    for _ in 0..SENTINELS {
        let sentinel = Sentinel;
        tokio::spawn(async move {
            let _sentinel = sentinel;
            std::future::pending::<()>().await;
        });
    }
}

/// Runs `step`, which must catch panics. The first sentinel that is dropped meanwhile unwinds.
pub(crate) fn armed<T>(step: impl FnOnce() -> T) -> T {
    ARMED.set(true);
    let result = step();
    ARMED.set(false);
    result
}

struct Sentinel;

impl Drop for Sentinel {
    fn drop(&mut self) {
        if ARMED.replace(false) {
            drop(Unwinds(CAUGHT_BY_TOKIO + 1));
        }
    }
}

/// Unwinds when it is dropped, and so does its payload: this many times in total.
struct Unwinds(u8);

impl Drop for Unwinds {
    fn drop(&mut self) {
        if self.0 > 0 && !std::thread::panicking() {
            resume_unwind(Box::new(Unwinds(self.0 - 1)));
        }
    }
}
