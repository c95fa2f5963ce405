//! Replaces `tokio::task`. Blocking work runs on the thread of the simulation, and takes no virtual time. It cannot wait for another task.

pub use tokio::task::*;

/// Runs `work` as a task of the calling host.
#[track_caller]
pub fn spawn_blocking<F, R>(work: F) -> JoinHandle<R>
where
    F: FnOnce() -> R + Send + 'static,
    R: Send + 'static,
{
    spawn(async move { work() })
}

/// Runs `work` at once.
pub fn block_in_place<F: FnOnce() -> R, R>(work: F) -> R {
    work()
}
