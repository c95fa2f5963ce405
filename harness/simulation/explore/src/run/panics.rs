//! Catches panics of the code under test, with their message and location, and does not print them.

use std::cell::{Cell, RefCell};
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, resume_unwind};

use stormglass_core::verdict::describe_location;
use stormglass_plan::problem::Problem;
use stormglass_threads::panics::{handle, message};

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

    pub(crate) fn message(&self) -> &str {
        &self.text[PREFIX.len()..]
    }

    /// Continues a panic of another thread on this one.
    pub(crate) fn resume(self) -> ! {
        assert!(IS_CATCHING.get(), "{}", self.line());
        let message = self.message().to_owned();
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
}

/// Runs code and returns its panic as an error.
pub(crate) fn catch_panic<T>(work: impl FnOnce() -> T) -> Result<T, Panic> {
    let (mut work, mut result) = (Some(work), None);
    catch(&mut || result = work.take().map(|work| work()))?;
    Ok(result.expect("the work has returned"))
}

/// Without types, so that it is compiled once.
fn catch(work: &mut dyn FnMut()) -> Result<(), Panic> {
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

/// Runs code of the user. Its panic is not printed.
///
/// # Errors
/// The message and the place of the panic.
pub fn catch_located<T>(work: impl FnOnce() -> T) -> Result<T, (String, Option<String>)> {
    catch_panic(work).map_err(|panic| (panic.message().to_owned(), panic.location))
}
