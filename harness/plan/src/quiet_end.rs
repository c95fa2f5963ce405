//! The quiet end of a run: a network that a seed has drawn stops losing messages when the faults end.
//!
//! No system can promise that every request succeeds in time while messages are still lost.

use toml::Value;

use crate::plan::Plan;
use crate::reserved;

const NETWORK: &str = "network";
const QUIET_END: &str = "quiet-end";

impl Plan {
    /// Whether the steady loss of the network ends with the faults. In files, this is `quiet-end = true`.
    #[must_use]
    pub fn has_quiet_end(&self) -> bool {
        reserved::table(&self.params, NETWORK).is_some_and(|network| network.contains_key(QUIET_END))
    }

    /// Sets [`Plan::has_quiet_end`].
    pub fn set_quiet_end(&mut self, is_quiet: bool) {
        reserved::change(&mut self.params, NETWORK, |network| match is_quiet {
            true => drop(network.insert(QUIET_END.to_owned(), Value::Boolean(true))),
            false => drop(network.remove(QUIET_END)),
        });
    }
}
