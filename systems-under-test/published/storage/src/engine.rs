//! What the server needs from an engine, and what it gives to one.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use stormglass::async_nodes::File;

use crate::operation::{Change, Contents, Protocol};

pub(crate) type Fallible<T> = Result<T, Box<dyn std::error::Error>>;

/// Creates the database, or recovers it.
pub(crate) type Open = fn(Medium) -> Fallible<Box<dyn Engine>>;

pub(crate) trait Engine {
    /// How many changes can be atomic.
    fn max_changes(&self) -> usize;

    /// Returns when the changes are durable.
    fn commit(&mut self, changes: &[Change], protocol: Protocol) -> Fallible<()>;

    fn scan(&mut self) -> Fallible<Contents>;

    /// Frees space, if the engine does that on request.
    fn compact(&mut self) -> Fallible<()> {
        Ok(())
    }
}

/// The file of an engine. It remembers errors, to tell those of the disk from those of the engine.
#[derive(Clone, Debug)]
pub(crate) struct Medium {
    file: File,
    failed: Arc<AtomicBool>,
}

impl Medium {
    pub(crate) fn new(file: File) -> Medium {
        Medium { file, failed: Arc::default() }
    }

    pub(crate) fn access<T>(&self, act: impl FnOnce(&File) -> io::Result<T>) -> io::Result<T> {
        // A read behind the end is a mistake of the engine.
        act(&self.file).inspect_err(|error| {
            self.failed.fetch_or(error.kind() != io::ErrorKind::UnexpectedEof, Ordering::Relaxed);
        })
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.failed.load(Ordering::Relaxed)
    }
}
