//! Collects the failures of a test run, and minimizes one of each kind after the last test.
//!
//! One bug can fail many scenarios in the same way. Minimizing each failure would take minutes and show the same failure many times. The
//! first test by name is shown, so the output does not depend on the order of the tests.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::num::NonZero;
use std::sync::{Mutex, PoisonError};
use std::thread;

use stormglass_explore::Registry;
use stormglass_explore::shrink::Effort;
use stormglass_runner::minimizing::FailureKind as Kind;
use stormglass_runner::test_sweep::Found;

use super::found::{minimized, page};

/// The failures by kind, and then by name of the test.
#[derive(Default)]
pub(super) struct Failures(Mutex<BTreeMap<Kind, BTreeMap<String, Found>>>);

impl Failures {
    /// Adds the failure of a test, and returns its page.
    pub(super) fn add(&self, test: &str, found: Found) -> String {
        let Some(kind) = Kind::of(&found.scenario, &found.report) else { return page(&found, None) };
        let page = page(&found, Some("see below, after the last test"));
        let mut kinds = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        kinds.entry(kind).or_default().insert(test.to_owned(), found);
        page
    }

    /// Prints one minimized failure of each kind, and which tests fail with it.
    ///
    /// # Errors
    /// If `out` cannot be written to.
    pub(super) fn print(&self, registry: &Registry, effort: Effort, out: &mut dyn Write) -> io::Result<()> {
        let jobs = thread::available_parallelism().map_or(1, NonZero::get);
        let kinds = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for tests in kinds.values() {
            let Some(found) = tests.values().next() else { continue };
            writeln!(
                out,
                "{}",
                minimized(found, registry, effort, jobs).unwrap_or_else(|| page(found, None))
            )?;
            let others: Vec<&str> = tests.keys().skip(1).map(String::as_str).collect();
            match others.len() {
                0 => {}
                1 => writeln!(out, " similar  1 more test fails in this way: {}", others[0])?,
                count => {
                    writeln!(out, " similar  {count} more tests fail in this way: {}", others.join(", "))?;
                }
            }
            writeln!(out)?;
        }
        Ok(())
    }
}
