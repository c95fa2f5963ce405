//! The checks of a test in Rust: no closure panics, and the assertions of its monitors hold.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_explore::catch_located;

use super::script::violation;
use super::system::CheckedSystem;
use crate::system::host::event::{Event, Failure};
use crate::system::settings::test::{EventCheck, TestCode};

pub(super) const NO_PANICS: &str = "no-panics";

pub(crate) fn monitors<S: CheckedSystem>(test: &TestCode) -> Vec<Box<dyn Monitor<S>>> {
    let own = test.monitors.iter().map(|check| Box::new(Asserting(check.clone(), 0)) as _);
    [Box::new(NoPanics) as _].into_iter().chain(own).collect()
}

#[derive(Clone)]
struct NoPanics;

impl NoPanics {
    fn judge(at: Time, host: Address, event: &Event) -> Verdict {
        let Event::Panicked(failure) = event else { return Verdict::Ok };
        violation(
            NO_PANICS,
            at,
            &Failure { message: format!("{host} panics: {}", failure.message), ..failure.clone() },
        )
    }
}

impl<S: CheckedSystem> Monitor<S> for NoPanics {
    fn name(&self) -> &'static str {
        NO_PANICS
    }

    fn about(&self) -> &'static str {
        "no host or client panics, in any of its tasks or threads"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _: &dyn View<S>) -> Verdict {
        NoPanics::judge(at, node.into(), event)
    }

    fn on_client_event(&mut self, at: Time, client: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        NoPanics::judge(at, client.into(), event)
    }
}

/// With the number of the events that it has judged.
#[derive(Clone)]
struct Asserting(EventCheck, u64);

impl Asserting {
    fn judge(&mut self, at: Time, event: &Event) -> Verdict {
        match event {
            Event::Emitted { host, kind, json, .. } if kind == self.0.kind => {
                self.1 += 1;
                let Err((message, place)) = catch_located(|| (self.0.assertion)(host, json)) else {
                    return Verdict::Ok;
                };
                let place = place.as_deref().map(|it| it.trim_start_matches("at "));
                violation(self.0.name, at, &Failure::new(&message, place))
            }
            _ => Verdict::Ok,
        }
    }
}

impl<S: CheckedSystem> Monitor<S> for Asserting {
    fn name(&self) -> &'static str {
        self.0.name
    }

    fn on_event(&mut self, at: Time, _: NodeId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.judge(at, event)
    }

    fn on_client_event(&mut self, at: Time, _: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.judge(at, event)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new(Coverage::EVENTS, self.1, 0))
    }
}
