//! The directory of a node, and waiting.

use std::io::Result;
use std::pin::pin;
use std::sync::Arc;
use std::task::Context;

use stormglass_core::disk::SyncTarget;

use super::call::enter;
use super::{Boot, File};

/// The directory of a node. It works in every call of [`blocking`](crate::blocking()) of this node, until the node crashes.
#[derive(Clone, Debug)]
pub struct Io {
    pub(super) boot: Arc<Boot>,
}

impl Io {
    /// Opens a file, or creates it. A new name is durable only after [`Io::sync_directory`].
    pub fn file(&self, name: &str) -> Result<File> {
        let id = enter(&self.boot, |call| call.disk().open(name))?;
        Ok(File { boot: self.boot.clone(), id })
    }

    /// Whether a file has this name.
    pub fn exists(&self, name: &str) -> Result<bool> {
        enter(&self.boot, |call| Ok(call.disk().exists(name)))
    }

    /// Renames a file. Replaces an existing file with the new name.
    pub fn rename(&self, from: &str, to: &str) -> Result<()> {
        enter(&self.boot, |call| call.disk().rename(from, to))
    }

    /// Deletes a file.
    pub fn remove(&self, name: &str) -> Result<()> {
        enter(&self.boot, |call| call.disk().remove(name))
    }

    /// Blocks until the current names of all files are durable.
    pub fn sync_directory(&self) -> Result<()> {
        enter(&self.boot, |call| call.disk().sync(SyncTarget::Directory, call))
    }

    /// Blocks until a future, such as `cx.recv()` or `cx.sleep(…)`, is ready. Fails if the node crashes first.
    pub fn wait<F: Future>(&self, future: F) -> Result<F::Output> {
        let mut future = pin!(future);
        enter(&self.boot, |call| call.wait(|waker| future.as_mut().poll(&mut Context::from_waker(waker))))
    }
}
