//! Events of any type, and the closures that assert something about them.

use std::any::{Any, type_name};
use std::fmt::{self, Debug};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use serde::{Serialize, Serializer};
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::verdict::ViolationDetails;
use stormglass_explore::catch_located;

use super::standstill::Standstill;

trait AnyEvent: Any + Debug + Send + Sync {}

impl<E: Any + Debug + Send + Sync> AnyEvent for E {}

#[derive(Clone)]
pub struct Event(Arc<dyn AnyEvent>);

impl Event {
    pub(super) fn new(event: impl Any + Debug + Send + Sync) -> Event {
        Event(Arc::new(event))
    }

    pub(super) fn downcast<E: Any>(&self) -> Option<&E> {
        (&*self.0 as &dyn Any).downcast_ref()
    }
}

impl Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Serialize for Event {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&format!("{self:?}"))
    }
}

/// A closure that returns whether an event has its type.
trait Assertion: FnMut(Address, &dyn Any) -> bool + Send + Sync {
    fn boxed_clone(&self) -> Box<dyn Assertion>;
}

impl<F: FnMut(Address, &dyn Any) -> bool + Clone + Send + Sync + 'static> Assertion for F {
    fn boxed_clone(&self) -> Box<dyn Assertion> {
        Box::new(self.clone())
    }
}

/// A monitor whose panic is its violation.
pub(super) struct AssertingMonitor {
    pub(super) name: &'static str,
    event_type: &'static str,
    assertion: Box<dyn Assertion>,
    judged: u64,
    /// Shared by all runs.
    was_called: Arc<AtomicBool>,
    pub(super) standstill: Standstill,
}

impl AssertingMonitor {
    pub(super) fn new<E: 'static>(
        name: &'static str,
        mut assert: impl FnMut(Address, &E) + Clone + Send + Sync + 'static,
    ) -> AssertingMonitor {
        let assertion = Box::new(move |from, event: &dyn Any| {
            let boxed = || {
                event
                    .downcast_ref::<Box<E>>()
                    .map(Box::as_ref)
                    .or_else(|| event.downcast_ref::<Arc<E>>().map(Arc::as_ref))
            };
            event.downcast_ref().or_else(boxed).map(|event| assert(from, event)).is_some()
        });
        AssertingMonitor {
            name,
            event_type: type_name::<E>(),
            assertion,
            judged: 0,
            was_called: Arc::default(),
            standstill: Standstill::default(),
        }
    }

    /// The error if no run has had an event for it.
    pub(super) fn idleness(&self) -> Option<String> {
        let AssertingMonitor { name, event_type, .. } = self;
        let is_idle = !self.was_called.load(Ordering::Relaxed);
        is_idle.then(|| {
            format!(
                "the monitor `{name}` checked nothing: no run emitted an event of the type `{event_type}`"
            )
        })
    }

    fn check(&mut self, at: Time, from: Address, event: &Event) -> Verdict {
        let result = catch_located(|| (self.assertion)(from, &*event.0 as &dyn Any));
        if result != Ok(false) {
            self.judged += 1;
            self.standstill.on_event(at);
            self.was_called.store(true, Ordering::Relaxed);
        }
        result.map_or_else(
            |(message, place)| {
                let violation = Violation {
                    at: Some(at),
                    evidence: Vec::from_iter(place.clone()),
                    ..Violation::new(self.name, message)
                };
                ViolationDetails::of_panic(place).attach(violation).into()
            },
            |_| Verdict::Ok,
        )
    }
}

impl Clone for AssertingMonitor {
    fn clone(&self) -> AssertingMonitor {
        AssertingMonitor {
            assertion: (*self.assertion).boxed_clone(),
            was_called: self.was_called.clone(),
            standstill: self.standstill.clone(),
            ..*self
        }
    }
}

impl<S: System<Event = Event>> Monitor<S> for AssertingMonitor {
    fn name(&self) -> &'static str {
        self.name
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.check(at, node.into(), event)
    }

    fn on_client_event(&mut self, at: Time, client: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.check(at, client.into(), event)
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.standstill.on_end(at, world.calm_since());
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new(Coverage::EVENTS, self.judged, 0))
    }
}
