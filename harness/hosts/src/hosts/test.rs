//! A test without the types of its operations, as its two kinds of processes see it.

use std::pin::Pin;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, LazyLock};

use stormglass_core::history::History;
use stormglass_core::verdict::Verdict;

use super::error::Result;
use super::platform::EventCheck;

/// This variable names the closure that a process runs: `host NAME`, `client INDEX` or `script`.
pub(super) const CLOSURE: &str = "STORMGLASS_CLOSURE";
/// This one counts the simulations of the test that come before that of the closure.
pub(super) const EARLIER_RUNS: &str = "STORMGLASS_EARLIER_RUNS";
/// A process exits with this status if its closure has panicked, after it has reported that.
pub(super) const PANICKED: u8 = 86;

pub(super) type Body = Box<dyn FnOnce() -> Pin<Box<dyn Future<Output = Result>>>>;

/// Its processes run these.
#[derive(Default)]
pub(super) struct Closures {
    pub(super) nodes: Vec<(String, Node)>,
    /// Each with the number of the clients that run it.
    pub(super) clients: Vec<(usize, Body)>,
    pub(super) script: Option<Body>,
}

pub(super) enum Node {
    Closure(Body),
    /// The keys of its table in a scenario.
    Program(toml::Table),
}

/// These run outside of the simulation. Events, operations and results reach them as JSON.
#[derive(Default)]
pub(super) struct Checks {
    /// Each with whether any run has called it.
    pub(super) monitors: Vec<(EventCheck, Arc<AtomicBool>)>,
    pub(super) judges: Vec<(&'static str, Judge)>,
}

pub(super) type Judge = Arc<dyn Fn(&History<String, String>) -> Verdict + Send + Sync>;

impl Node {
    /// How many hosts it stands for.
    pub(super) fn count(&self) -> usize {
        match self {
            Node::Program(keys) => keys
                .get("nodes")
                .and_then(toml::Value::as_integer)
                .map_or(1, |count| count.clamp(0, 1 << 16) as usize),
            Node::Closure(_) => 1,
        }
    }
}

impl Closures {
    pub(super) fn client_count(&self) -> usize {
        self.clients.iter().map(|(count, _)| count).sum()
    }
}

/// Whether this process is in a simulation.
pub(super) fn is_inside() -> bool {
    static IS_INSIDE: LazyLock<bool> = LazyLock::new(|| std::env::var_os(CLOSURE).is_some());
    *IS_INSIDE
}
