//! Reports: failure pages, HTML pages, tables, and traces in the formats of other tools.
//!
//! All functions convert values to text and print nothing. The same values give the same text on every machine, because reports do
//! not depend on real time, paths or the terminal.

#[doc(hidden)]
pub use stormglass_story::command_line;
pub mod comparison;
mod figures_json;
#[doc(hidden)]
#[allow(missing_docs, reason = "its items are internal")]
pub mod resilience;
pub mod snapshot;
#[cfg(feature = "html")]
pub mod overview;
pub mod summary;
pub mod sweeps;
pub mod table;
pub mod traces;

use stormglass_story::distributions;
pub use stormglass_story::{
    availability, blame, claims, coverage, failure, figures, needs, page, reach, result, totals,
};

pub use availability::availability_page;
pub use blame::blame_page;
pub use failure::{Failure, failure_page};
pub use page::{Page, html_page, incident_page};
pub use result::{Outcome, Tally};
pub use snapshot::{snapshot_line, snapshot_page};
pub use summary::Summary;
pub use table::{columns, results_table};
