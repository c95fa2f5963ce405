//! What people read about a run or a sweep: the story and the HTML page of a failure, and the tally of many seeds. The feature `command`
//! adds comparisons, overviews and the formats of other tools.
//!
//! All functions convert values to text and print nothing. They do not depend on real time, paths or the terminal.
//!
//! # Design
//!
//! **A timeline is chosen by causes.** Every record of a trace names its cause. The timeline of a failure (`explore/timeline`) begins with the operations or events that the violation is
//! about and walks back: to the messages that led there, and to the writes whose values were read. Other events are shown if there is room.
//! Repeated events are folded first. Then the most frequent kinds of events are left out, so `became leader` stays longer than `committed`. The selection
//! depends only on how rare an event is, and on the names in the summary of the violation, so it works for every system.
//!
//! **Events and messages are shortened from their `Debug` text.** `Voted { term: 1, candidate: n2, digest: 80688479 }` reads `voted term 1, candidate n2`. Systems need no second form; the trace keeps the first.
//!
//! **The HTML page is data and the scripts that draw it.** Rust writes a run as columns, so a hundred thousand events take a few megabytes. Plain scripts in `page/` draw them, without a build
//! step. The timeline and the evidence are text. A content policy in the page forbids every network request.
//!
//! **A recording is the same run, executed twice.** The first time it is judged. The second time it is executed step by step, while the states of the nodes are read. Other runs have no such cost.
//!
//! **A long run is recorded in excerpts.** Its second execution has no trace, and finds the milestones. A third one traces only the times around them. So the recording needs no memory that
//! grows with the number of messages, and any other time can be recorded later from the seed.
//!
//! *Rejected*: keeping one message in a hundred, which breaks every chain of causes.
//!
//! **Charts and metrics of clients come from the measures.** Both are computed after the run from the requests that the measures count. Counters inside clients would miss the requests that wait behind a blocked
//! one, and every system would have to implement them.

pub mod failure;
pub mod blame;
pub mod page;
pub mod result;
pub mod claims;
pub mod findings;
pub mod coverage;
pub mod reach;
pub mod figures;
pub mod totals;
#[doc(hidden)]
pub mod code;
pub mod availability;
#[doc(hidden)]
pub mod distributions;
#[doc(hidden)]
pub mod table;
#[doc(hidden)]
pub mod command_line;
mod kind_name;
pub mod needs;

#[doc(hidden)]
pub use kind_name::kind_name;

pub use availability::availability_page;
pub use blame::blame_page;
pub use failure::{Failure, failure_page};
pub use page::{Page, html_page, incident_page};
pub use result::{Outcome, Tally};
pub use table::columns;

#[cfg(feature = "command")]
pub mod comparison;
#[cfg(feature = "command")]
mod figures_json;
#[cfg(feature = "command")]
#[allow(missing_docs, reason = "its items are internal")]
pub mod resilience;
#[cfg(feature = "command")]
pub mod results;
#[cfg(feature = "command")]
pub mod snapshot;
#[cfg(feature = "command")]
pub mod summary;
#[cfg(feature = "command")]
pub mod sweeps;
#[cfg(feature = "command")]
pub mod traces;
#[cfg(feature = "html")]
pub mod overview;

#[cfg(feature = "command")]
pub use {
    results::results_table,
    snapshot::{snapshot_line, snapshot_page},
    summary::Summary,
};
