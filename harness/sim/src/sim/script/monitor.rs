//! Turns the end of a script into the verdict of the check `script`.

use std::fmt;
use std::panic::Location;

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::finding::Sign;
use stormglass_core::prelude::*;
use stormglass_core::verdict::{ViolationDetails, describe_location};
use stormglass_plan::script::{ABOUT, CHECK, TASKS_LEFT};

use crate::sim::events::Event;

/// A line of a script.
pub(super) type Place = &'static Location<'static>;

#[derive(Clone)]
pub(super) struct Failure {
    pub(super) message: String,
    pub(super) place: Option<String>,
    pub(super) evidence: Vec<String>,
}

impl Failure {
    pub(super) fn at(place: Place, message: String) -> Failure {
        Failure { message, place: Some(describe_location(place)), evidence: Vec::new() }
    }
}

/// The last event of a script.
pub(super) struct Ended {
    pub(super) failure: Option<Failure>,
    pub(super) leaves_tasks: bool,
}

impl fmt::Debug for Ended {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.failure {
            None => f.write_str("returns"),
            Some(Failure { place: Some(place), .. }) => write!(f, "fails {place}"),
            Some(_) => f.write_str("fails"),
        }
    }
}

#[derive(Clone, Default)]
pub(in crate::sim) struct ScriptMonitor {
    has_ended: bool,
    leaves_tasks: bool,
}

impl<S: System<Event = Event>> Monitor<S> for ScriptMonitor {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        ABOUT
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(&mut self, at: Time, _: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.judge(at, event)
    }

    fn on_end(&mut self, _: Time, _: &dyn View<S>) -> Verdict {
        if self.has_ended { Verdict::Ok } else { Verdict::unknown(CHECK, "the run ended before its script") }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("runs", self.has_ended.into(), 0))
    }

    fn add_counts(&self, counts: &mut Counts) {
        if self.leaves_tasks {
            Sign::OpenTask.note(CHECK, TASKS_LEFT).add_to(counts);
        }
    }
}

impl ScriptMonitor {
    fn judge(&mut self, at: Time, event: &Event) -> Verdict {
        let Some(Ended { failure, leaves_tasks }) = event.downcast() else { return Verdict::Ok };
        (self.has_ended, self.leaves_tasks) = (true, *leaves_tasks && failure.is_none());
        let Some(Failure { message, place, evidence }) = failure.clone() else { return Verdict::Ok };
        let evidence = place.iter().cloned().chain(evidence).collect();
        ViolationDetails::of_panic(place)
            .attach(Violation { at: Some(at), evidence, ..Violation::new(CHECK, message) })
            .into()
    }
}
