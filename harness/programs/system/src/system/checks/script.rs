//! The check that the script runs to its end.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation, ViolationDetails};
use stormglass_plan::script::{ABOUT, CHECK};

use super::system::CheckedSystem;
use crate::system::host::event::{Event, Failure};

#[derive(Clone, Default)]
pub(super) struct ScriptEnds {
    has_ended: bool,
}

/// The verdict on failed code of the user. Its place identifies it.
pub(super) fn violation(check: &str, at: Time, failure: &Failure) -> Verdict {
    let place = failure.place.as_ref().map(|place| format!("at {place}"));
    let evidence = place.iter().chain(&failure.evidence).cloned().collect();
    let violation = Violation { at: Some(at), evidence, ..Violation::new(check, failure.message.clone()) };
    ViolationDetails::of_panic(place).attach(violation).into()
}

impl<S: CheckedSystem> Monitor<S> for ScriptEnds {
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
        let Event::ScriptEnded(failure) = event else { return Verdict::Ok };
        self.has_ended = true;
        failure.as_ref().map_or(Verdict::Ok, |failure| violation(CHECK, at, failure))
    }

    fn on_end(&mut self, _: Time, _: &dyn View<S>) -> Verdict {
        if self.has_ended { Verdict::Ok } else { Verdict::unknown(CHECK, "the run ended before its script") }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("runs", self.has_ended.into(), 0))
    }
}
