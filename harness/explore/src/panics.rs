//! Catches panics of the code under test, with their message and location, and does not print them.

use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, resume_unwind};

use stormglass_core::random::Seed;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Violation, describe_location};
use stormglass_plan::engine::Tracing;
use stormglass_plan::problem::Problem;
use stormglass_threads::panics::{handle, message};

use crate::case::Case;
use crate::minimized::PANIC;
use crate::outside;
use crate::report::Report;

thread_local! {
    /// The panics within the current calls of [`catch_panic`].
    static SEEN: RefCell<Vec<Panic>> = const { RefCell::new(Vec::new()) };
    static IS_CATCHING: Cell<bool> = const { Cell::new(false) };
}

const PREFIX: &str = "the code panicked: ";

/// A panic that was caught.
pub(crate) struct Panic {
    /// The message.
    pub(crate) text: String,
    /// The location in the code.
    pub(crate) location: Option<String>,
}

impl Panic {
    fn new(message: &str, location: Option<String>) -> Panic {
        Panic { text: format!("{PREFIX}{message}"), location }
    }

    /// Continues a panic of another thread on this one.
    pub(crate) fn resume(self) -> ! {
        assert!(IS_CATCHING.get(), "{}", self.line());
        let message = self.text[PREFIX.len()..].to_owned();
        SEEN.with_borrow_mut(|seen| seen.push(self));
        resume_unwind(Box::new(message))
    }

    /// The message and the location in one line.
    pub(crate) fn line(&self) -> String {
        self.location
            .as_ref()
            .map_or_else(|| self.text.clone(), |location| format!("{}, {location}", self.text))
    }

    /// The error for a panic outside of any run. `when` continues the sentence.
    pub(crate) fn problem(&self, when: &str) -> Problem {
        Problem::new("system", format!("{when}, {}", self.line()))
    }

    /// The report of the run that ended with this panic. The run is repeated for its counts, and for its timeline if it was traced.
    pub(crate) fn report(self, case: &dyn Case, seed: Seed, tracing: Tracing) -> Report {
        let last = if tracing == Tracing::Off { None } else { case.last_steps(seed) };
        let mut violation = Violation {
            evidence: self.location.into_iter().collect(),
            at: last.as_ref().map(|last| last.at),
            subject: last.as_ref().and_then(|last| last.address).map(|address| address.to_string()),
            ..Violation::new(PANIC, self.text)
        };
        outside::classify(&mut violation);
        let timeline = last.map(|last| last.timeline).unwrap_or_default();
        let report = Report { timeline, ..Report::without_result(seed, violation) };
        let Ok(Ok((plan, mut simulation))) = catch_panic(|| case.start(seed)) else { return report };
        drop(catch_panic(|| simulation.run_until(Time::MAX)));
        let outline = simulation.history().outline();
        let operations = outline.operations();
        Report {
            seed: plan.seed,
            digest: simulation.digest().unwrap_or(report.digest),
            stats: simulation.stats(),
            invoked: operations.len(),
            succeeded: operations.iter().filter(|operation| operation.outcome.ok().is_some()).count(),
            faults: simulation.injected_faults().iter().filter(|injected| !injected.on.is_empty()).count(),
            ..report
        }
    }
}

/// Runs code and returns its panic as an error.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, Panic> {
    let store = |panic: &PanicHookInfo<'_>| {
        let panic = Panic::new(message(panic.payload()), panic.location().map(describe_location));
        SEEN.with_borrow_mut(|seen| seen.push(panic));
    };
    let outer = SEEN.with_borrow(Vec::len);
    let was_catching = IS_CATCHING.replace(true);
    let result = handle(store, || catch_unwind(AssertUnwindSafe(work)));
    IS_CATCHING.set(was_catching);
    let seen = SEEN.with_borrow_mut(|seen| seen.split_off(outer));
    result.map_err(|payload| {
        // The code itself has caught the other panics. Engines add words to a message, which then matches none.
        let caught = Panic::new(message(&*payload), None);
        let origin = seen.iter().rfind(|panic| panic.text == caught.text).or(seen.last());
        Panic { location: origin.and_then(|panic| panic.location.clone()), ..caught }
    })
}

/// The last few panics of this thread that [`catch_panic`] has not returned yet, a line each.
pub(crate) fn pending(count: usize) -> Vec<String> {
    SEEN.with_borrow(|seen| seen[seen.len().saturating_sub(count)..].iter().map(Panic::line).collect())
}
