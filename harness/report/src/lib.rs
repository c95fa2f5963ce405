//! Reports: failure pages, HTML pages, tables, and traces in the formats of other tools.
//!
//! All functions convert values to text and print nothing. The same values give the same text on every machine, because reports do
//! not depend on real time, paths or the terminal.

pub mod availability;
pub mod blame;
#[doc(hidden)]
pub mod command_line;
pub mod comparison;
pub mod failure;
pub mod coverage;
pub mod figures;
mod distributions;
pub mod snapshot;
#[cfg(feature = "html")]
pub mod page;
#[cfg(feature = "html")]
pub mod overview;
pub mod reach;
pub mod result;
pub mod summary;
pub mod sweeps;
pub mod table;
pub mod traces;
mod compat;

pub use availability::availability_page;
pub use blame::blame_page;
pub use compat::{look, root::*};
pub use failure::{Failure, failure_page};
#[cfg(feature = "html")]
pub use page::{Page, html_page, incident_page};
pub use result::{Outcome, Tally};
pub use snapshot::{snapshot_line, snapshot_page};
pub use summary::Summary;
pub use table::{columns, results_table};
