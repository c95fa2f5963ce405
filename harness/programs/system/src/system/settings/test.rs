//! The part of a test in Rust that is no data. The executable of the test is started again as its hosts, and its checks run here.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::history::History;
use stormglass_core::verdict::Verdict;
use stormglass_plan::problem::Problem;

/// The command of the hosts that run closures. It stands for the running executable, so that plans survive a build.
pub const TEST_PROGRAM: &str = "/programs/test";

/// Settings are only data, so they name their test.
static TESTS: Mutex<BTreeMap<String, Arc<TestCode>>> = Mutex::new(BTreeMap::new());

/// What the runs of a test need, besides their plans.
#[derive(Default)]
pub struct TestCode {
    /// The arguments with which the executable runs only this test.
    pub arguments: Vec<String>,
    /// The variables that its hosts get, unless their settings have them.
    pub environment: Vec<(String, String)>,
    /// The checks of events.
    pub monitors: Vec<EventCheck>,
    /// The checks of histories with their names. Operations and results are in JSON.
    pub judges: Vec<(&'static str, HistoryCheck)>,
}

/// Judges a history.
pub type HistoryCheck = Arc<dyn Fn(&History<String, String>) -> Verdict + Send + Sync>;

/// A check of the events of one type.
pub struct EventCheck {
    /// The name of the check.
    pub name: &'static str,
    /// The name of the type.
    pub kind: &'static str,
    /// Each run has its own copy.
    pub assertion: Box<dyn Assertion>,
}

/// Gets the name of a host and its event in JSON, and panics if that is a violation.
pub trait Assertion: FnMut(&str, &str) + Send + Sync {
    /// Clones it.
    fn copy(&self) -> Box<dyn Assertion>;
}

impl<F: FnMut(&str, &str) + Clone + Send + Sync + 'static> Assertion for F {
    fn copy(&self) -> Box<dyn Assertion> {
        Box::new(self.clone())
    }
}

impl Clone for EventCheck {
    fn clone(&self) -> EventCheck {
        EventCheck { assertion: (*self.assertion).copy(), ..*self }
    }
}

impl TestCode {
    pub(crate) fn register(self, name: &str) -> Arc<TestCode> {
        let code = Arc::new(self);
        TESTS.lock().unwrap_or_else(PoisonError::into_inner).insert(name.to_owned(), code.clone());
        code
    }

    pub(super) fn named(name: &str) -> Result<Arc<TestCode>, Problem> {
        TESTS.lock().unwrap_or_else(PoisonError::into_inner).get(name).cloned().ok_or_else(|| {
            Problem::new("params.test", format!("only the test `{name}` has the code of these hosts"))
                .help("replay the plan with `cargo test`, by the line that its failure has printed")
        })
    }
}
