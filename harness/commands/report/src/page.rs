//! The HTML page of one run: a single file that works without a network.
//!
//! ```text
//! Recording ──events, causes, states──▶ Data (JSON) ──────┐
//! Failure ────────────────────────────▶ page.html ────────┴──▶ one HTML file
//! ```
//!
//! The page contains the run as compact JSON, and scripts (`page/*.js`) that draw it. The summary, the timeline, the evidence and
//! the commands are plain HTML and need no script. Text of the system is always escaped: by the type `Html`, and in the JSON
//! so that it cannot close the script element.

mod data;
mod incident;
mod outages;
mod html;
mod html_template;
mod states;
mod string_table;

use std::io::{self, Write};

use stormglass_explore::Recording;
use stormglass_explore::blame::Blame;
use stormglass_explore::incident::Incident;

use crate::failure::Failure;

/// The style sheet, which other pages extend.
#[doc(hidden)]
pub const STYLE: &str = include_str!("../page/page.css");

/// The content of an HTML page.
#[derive(Clone, Copy)]
pub struct Page<'p> {
    /// The same content as on the terminal.
    pub failure: Failure<'p>,
    /// The run to draw: the minimized run, if there is one.
    pub recording: &'p Recording,
    /// The result of `blame`, if it was computed.
    pub blame: Option<&'p Blame>,
}

/// Writes the HTML page with the diagram of messages alone.
///
/// # Errors
/// If writing to `out` fails.
pub fn html_page(page: &Page<'_>, out: &mut dyn Write) -> io::Result<()> {
    incident_page(page, &Incident::default(), out)
}

/// Writes the HTML page with an overview of the incident, which was recorded together with the run.
///
/// # Errors
/// If writing to `out` fails.
pub fn incident_page(page: &Page<'_>, incident: &Incident, out: &mut dyn Write) -> io::Result<()> {
    let data = data::Data::of(page, incident).json()?;
    out.write_all(html_template::filled(page, data).0.as_bytes())
}
