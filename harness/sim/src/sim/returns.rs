//! Fails a run in which the function of a node returns. That node ignores all messages until its next crash, which other nodes may hide.

use std::fmt;

use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::system::System;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation, ViolationDetails};

use super::events::Event;

pub(super) const CHECK: &str = "keeps-running";

/// The last event of a node.
pub(super) struct Returned;

impl fmt::Debug for Returned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("returns")
    }
}

#[derive(Clone)]
pub(super) struct KeepsRunning;

impl<S: System<Event = Event>> Monitor<S> for KeepsRunning {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "the function of a node does not return"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _: &dyn View<S>) -> Verdict {
        let Some(Returned) = event.downcast() else { return Verdict::Ok };
        let summary =
            format!("the function of {node} returns, so that node ignores all messages until it crashes");
        let help = "if its work is done, end it with `std::future::pending::<()>().await`".to_owned();
        let violation = Violation { at: Some(at), evidence: vec![help], ..Violation::new(CHECK, summary) };
        ViolationDetails::of_rule("the function of a node returns", &[node]).attach(violation).into()
    }
}
