//! Limits the text that a project may produce. A short file can use a large value any number of times.

use std::cell::Cell;

/// The bytes of text that a Compose project may have, with each use of a variable or an alias counted.
pub const MOST_BYTES: usize = 16 << 20;

/// A number of bytes, and how many of them are used.
pub struct Budget {
    most: usize,
    used: Cell<usize>,
}

impl Budget {
    #[must_use]
    pub const fn of(most: usize) -> Budget {
        Budget { most, used: Cell::new(0) }
    }

    /// Counts more bytes.
    ///
    /// # Errors
    /// If they exceed the limit.
    pub fn spend(&self, bytes: usize) -> Result<(), String> {
        self.used.set(self.used.get().saturating_add(bytes));
        if self.used.get() > self.most {
            let what = "counting each use of a variable, an alias or a file";
            return Err(format!("the project has more than {} MiB of text, {what}", self.most >> 20));
        }
        Ok(())
    }
}
