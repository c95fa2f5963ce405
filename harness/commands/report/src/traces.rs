//! Writes traces in the formats of other tools.
//!
//! All writers stream their output, so that a large trace is not copied in memory.

mod lines;
mod perfetto;
mod shiviz;

use crate::kind_name as word;

pub use lines::json_lines;
pub use perfetto::perfetto;
pub use shiviz::shiviz;
