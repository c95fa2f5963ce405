//! What people read about a run or a sweep: the story and the HTML page of a failure, and the tally of many seeds.
//!
//! Use it through `stormglass-report`, which adds comparisons and the formats of other tools. All functions convert values to text and print nothing.

pub mod failure;
pub mod blame;
pub mod page;
pub mod result;
pub mod coverage;
pub mod reach;
pub mod figures;
pub mod availability;
#[doc(hidden)]
pub mod distributions;
#[doc(hidden)]
pub mod table;
#[doc(hidden)]
pub mod command_line;
mod kind_name;

#[doc(hidden)]
pub use kind_name::kind_name;
