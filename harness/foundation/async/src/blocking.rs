//! Runs blocking code, such as a storage engine, inside an async node.
//!
//! The code has a stack of its own, on the thread of the simulation. Reads and writes use the page cache and return at once. A sync suspends the
//! stack, and a later step of the node resumes it.
//!
//! Engines want files that are `Send + Sync + 'static`. So a [`File`] holds no reference to the stack or the disk: it finds both in a
//! thread-local that names the running call.
//!
//! `docs/reference/async.md` has the rules.

mod boot;
mod call;
mod cursor;
mod file;
mod io;
mod node_disk;
mod progress;
#[cfg(all(windows, target_arch = "aarch64"))]
mod unsupported;

use std::cell::Cell;
use std::future::poll_fn;
use std::rc::Rc;

use stormglass_core::system::System;

pub(crate) use boot::Boot;
use call::Stack;
pub use cursor::Cursor;
pub use file::File;
pub use io::Io;
pub use progress::Progress;

use crate::AsyncContext;

/// Runs `code`, which may block on the files of this node, and returns its result. `docs/guides/storage-engine.md` has a complete example.
/// On Windows on ARM it panics, because the code cannot get a stack of its own there.
///
/// ```
/// # use stormglass_async::{AsyncContext, blocking};
/// async fn save<S: stormglass_core::system::System>(cx: &AsyncContext<S>, vote: u8) -> std::io::Result<()> {
///     blocking(cx, move |io| {
///         let file = io.file("vote")?;
///         file.write(0, &[vote])?;
///         file.sync()?;
///         io.sync_directory()
///     })
///     .await
/// }
/// ```
///
/// If the node crashes, or this future is dropped, the call in which the code waits returns an error. So do all later calls, without touching the
/// disk. The code leaves by its own error paths; its result, or its panic, is discarded. Code that keeps retrying is unwound.
///
/// # Panics
/// If `code` panics, makes a million calls without waiting, or uses a file on another thread, of another node or from before a crash.
pub async fn blocking<S: System, T: 'static>(
    cx: &AsyncContext<S>,
    code: impl FnOnce(Io) -> T + 'static,
) -> T {
    let result = Rc::new(Cell::new(None));
    let (slot, io) = (result.clone(), Io { boot: cx.boot() });
    let mut stack = Stack::new(cx.boot(), Box::new(cx.clone()), Box::new(move || slot.set(Some(code(io)))));
    poll_fn(|cx| stack.poll(cx.waker())).await;
    result.take().expect("the code has returned")
}
