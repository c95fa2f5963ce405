//! The check that a container answers the requests that it has read before it stops.

use stormglass_core::counts::Counts;
use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::finding::Sign;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::ViolationDetails;
use stormglass_core::verdict::{Verdict, Violation};

use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::nodes::ProgramNode;
use crate::system::output::text::without_numbers;

pub(super) const CHECK: &str = "stops-gracefully";

#[derive(Clone, Default)]
pub(super) struct StopsGracefully {
    notes: Counts,
}

impl<S: CheckedSystem> Monitor<S> for StopsGracefully {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "after its stop signal, a container answers the requests of HTTP that it has read"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        let Some(name) = matches!(event, Event::Dropped { .. } | Event::Overdue(..))
            .then(|| world.node(node))
            .flatten()
            .map(ProgramNode::group_name)
        else {
            return Verdict::Ok;
        };
        // Another fault may have kept the program waiting, and so may the stop of another service.
        let was_hindered = |span: Duration| {
            let is_peer = |&other: &NodeId| world.node(other).is_some_and(|it| it.group_name() == name);
            let is_own_stop = |it: &Disturbance| {
                it.does_to(Harm::StopsGracefully, node) && it.fault.nodes.iter().all(is_peer)
            };
            world.disturbances().iter().any(|it| it.hinders() && it.is_recent(at, span) && !is_own_stop(it))
        };
        let (request, age, is_usual) = match event {
            Event::Dropped { request, age, is_usual, is_abandoned }
                if *is_abandoned || !was_hindered(*age) =>
            {
                (request, age, is_usual)
            }
            Event::Overdue(grace, text) => {
                let holds_up = |it: &Disturbance| it.does_to(Harm::HoldsUp, node) && it.is_recent(at, *grace);
                if !world.disturbances().iter().any(holds_up) {
                    Sign::UncleanStop.note(name, text).add_to(&mut self.notes);
                }
                return Verdict::Ok;
            }
            _ => return Verdict::Ok,
        };
        if !is_usual {
            let text = format!(
                "when it stopped, `{name}` dropped `{}`; that is harmless only if this request waits for an event",
                without_numbers(request)
            );
            Sign::UncleanStop.note(name, text).add_to(&mut self.notes);
            return Verdict::Ok;
        }
        let summary =
            format!("{node} stops without answering `{request}`, which it has read {} earlier", age.rough());
        let help = "a server must handle its stop signal: close its port, finish its requests, and then exit";
        let violation =
            Violation { at: Some(at), evidence: vec![help.to_owned()], ..Violation::new(CHECK, summary) };
        ViolationDetails::of_rule(format!("`{name}` drops a request when it stops"), &[node])
            .attach(violation)
            .into()
    }

    fn add_counts(&self, counts: &mut Counts) {
        counts.add(&self.notes);
    }
}
