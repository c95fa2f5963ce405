//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod boot_progress;
pub mod incidents;
pub mod log_lines;
pub mod vocabulary;

use stormglass_core::internal::event::{Details, Event};

pub use crate::measuring::{CUT_OFF, cut_off_figure};
pub use crate::missing_writes::count_reads;
pub use crate::recovers::streams::{EVERY_KIND, Streams};
use crate::{AnySystem, Detail, FinishedRun};

/// What `service NAME` counts for the nodes of a server, whatever `checks` says. Those that are not ready at the end are counted as excused.
pub const SERVICE_MEMBERS: &str = "members running at the end";
/// The same for the nodes of a job.
pub const SERVICE_JOBS: &str = "jobs finished";
/// The checks that can fail because of such a node. The first one is that of its exit.
pub const SERVICE_CHECKS: [&str; 3] = ["keeps-running", "becomes-ready", "service-recovers"];

/// Empties the trace of a run that a released interface has returned, and restores the details of its records.
pub fn take_events(run: &mut FinishedRun) -> Vec<Event> {
    run.trace.iter_mut().flat_map(|trace| trace.records.drain(..)).map(Event::restored).collect()
}

/// How timelines and pages show an event. A system that has stated no details of it is asked about its record.
#[must_use]
pub fn detail<'e>(system: &dyn AnySystem, event: &'e Event) -> Detail<'e> {
    match &event.details {
        Details::Routine => Detail::Routine,
        Details::Output(line) => Detail::Output(line),
        Details::Notable | Details::Preemption => Detail::Usual,
        Details::None | Details::Note(_) => system.detail(event),
    }
}
