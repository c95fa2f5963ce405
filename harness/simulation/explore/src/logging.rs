//! Captures the `tracing` logs of systems and libraries for the trace of a run.
//!
//! ```text
//!  node's step ── tracing::info! ──▶ [`LogLayer`] ──▶ lines ──▶ the engine adds them to the trace, with time and node
//! ```
//!
//! A log event contains no virtual time and no node, but the engine knows both. So lines are buffered until the engine reads them through
//! [`Logs`] after a step. Each run captures only its own thread, so parallel runs do not mix. Without a listener, logging costs no more
//! than usual.
//!
//! This crate does not depend on any engine.
//!
//! ```
//! use stormglass_explore::logging::{Directives, Listener};
//!
//! let directives: Directives = "info,my_store=debug".parse()?;
//! let listener = Listener::new(&directives);
//! listener.capture(|| tracing::info!(term = 3, "became leader"));
//! assert!(listener.logs().take()[0].ends_with("became leader term=3"));
//! # Ok::<(), stormglass_explore::logging::InvalidInput>(())
//! ```
//!
//! # Design
//!
//! **Log lines wait until the engine asks for them.** `logging` turns `tracing` events into lines and knows neither time nor node; the kernel adds them to the trace after the event whose step logged them.

mod interest;
mod layer;

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use stormglass_core::trace::Logs;
use tracing::Dispatch;
use tracing_subscriber::Registry;
#[cfg(feature = "span-filters")]
use tracing_subscriber::filter::EnvFilter as Filter;
#[cfg(not(feature = "span-filters"))]
use tracing_subscriber::filter::Targets as Filter;
use tracing_subscriber::layer::SubscriberExt as _;

use interest::InterestGuard;
pub use layer::{Lines, LogLayer};

/// Which log events to capture, with the syntax of `RUST_LOG`: `info`, `my_store=debug,warn`, `[election]=trace`. Parse them before the first run,
/// because a log statement that runs earlier may stay disabled.
#[derive(Clone, Debug)]
pub struct Directives {
    text: String,
    _interest: InterestGuard,
}

/// Why a log filter is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InvalidInput(String);

/// Captures the log events of code that it runs.
pub struct Listener {
    dispatch: Dispatch,
    lines: Arc<Lines>,
}

impl Directives {
    fn filter(&self) -> Filter {
        self.text.parse().expect("the filter was parsed before")
    }
}

impl FromStr for Directives {
    type Err = InvalidInput;

    fn from_str(text: &str) -> Result<Directives, InvalidInput> {
        let invalid = |why: String| {
            InvalidInput(format!(
                "`{text}` is not a valid log filter: {why}; examples: info, or my_store=debug,warn"
            ))
        };
        if text.trim().is_empty() {
            return Err(invalid("it is empty".to_owned()));
        }
        if !cfg!(feature = "span-filters") && text.contains('[') {
            return Err(invalid("spans and fields need the feature stormglass/span-filters".to_owned()));
        }
        Filter::from_str(text).map_err(|error| invalid(error.to_string()))?;
        Ok(Directives { text: text.to_owned(), _interest: InterestGuard::new() })
    }
}

impl fmt::Display for Directives {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl PartialEq for Directives {
    fn eq(&self, other: &Directives) -> bool {
        self.text == other.text
    }
}

impl Eq for Directives {}

impl fmt::Display for InvalidInput {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for InvalidInput {}

impl Listener {
    /// Creates a listener that captures the events selected by these directives.
    #[must_use]
    pub fn new(directives: &Directives) -> Listener {
        // This fails if the process has a logger already. Then that one gets the lines of the crate `log`.
        _ = tracing_log::LogTracer::init();
        let lines = Arc::new(Lines::default());
        let subscriber = Registry::default().with(LogLayer::new(lines.clone())).with(directives.filter());
        Listener { dispatch: Dispatch::new(subscriber), lines }
    }

    /// Runs `code` and captures its log events on this thread.
    pub fn capture<R>(&self, code: impl FnOnce() -> R) -> R {
        tracing::dispatcher::with_default(&self.dispatch, code)
    }

    /// The captured lines.
    #[must_use]
    pub fn logs(&self) -> Arc<dyn Logs> {
        self.lines.clone()
    }
}
