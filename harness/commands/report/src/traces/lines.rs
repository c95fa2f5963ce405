//! JSON lines, one object for each event: for scripts.

use std::io::{self, Write};

use serde::Serialize;
use stormglass_core::id::Address;
use stormglass_core::trace::{Record, Trace};

/// Writes one line for each event.
///
/// # Errors
/// If writing to `out` fails.
pub fn json_lines(trace: &Trace, out: &mut dyn Write) -> io::Result<()> {
    for record in &trace.records {
        serde_json::to_writer(&mut *out, &Line { record, whom: record.address })?;
        out.write_all(b"\n")?;
    }
    Ok(())
}

#[derive(Serialize)]
struct Line<'t> {
    #[serde(flatten)]
    record: &'t Record,
    /// The same as `address`, for older scripts.
    whom: Option<Address>,
}
