//! One check for all groups of a system that run the same protocol.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::history::Retractions;
use stormglass_core::prelude::*;

/// Merges monitors with equal names, so that a system with several groups lists and reports each check once.
#[must_use]
pub fn merge_monitors<S: System>(monitors: Vec<Box<dyn Monitor<S>>>) -> Vec<Box<dyn Monitor<S>>> {
    let mut merged: Vec<Merged<S>> = Vec::new();
    for monitor in monitors {
        match merged.iter_mut().find(|other| other.name() == monitor.name()) {
            Some(other) => other.0.push(monitor),
            None => merged.push(Merged(vec![monitor])),
        }
    }
    let boxed = |mut same: Merged<S>| if same.0.len() == 1 { same.0.remove(0) } else { Box::new(same) };
    merged.into_iter().map(boxed).collect()
}

/// One or more monitors with the same name.
#[derive(Clone)]
struct Merged<S: System>(Vec<Box<dyn Monitor<S>>>);

impl<S: System> Merged<S> {
    /// The first verdict that is not ok.
    #[inline]
    fn check(&mut self, call: impl Fn(&mut dyn Monitor<S>) -> Verdict) -> Verdict {
        for monitor in &mut self.0 {
            let verdict = call(&mut **monitor);
            if !verdict.is_ok() {
                return verdict;
            }
            // It owns nothing, and dropping it would be a call.
            std::mem::forget(verdict);
        }
        Verdict::Ok
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> Monitor<S> for Merged<S> {
    fn name(&self) -> &'static str {
        self.0[0].name()
    }

    fn about(&self) -> &'static str {
        self.0[0].about()
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &S::Event, world: &dyn View<S>) -> Verdict {
        self.check(|monitor| monitor.on_event(at, node, event, world))
    }

    fn reads(&self, event: &S::Event) -> bool {
        self.0.iter().any(|monitor| monitor.reads(event))
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &S::Event,
        world: &dyn View<S>,
    ) -> Verdict {
        self.check(|monitor| monitor.on_client_event(at, client, event, world))
    }

    fn on_crash(&mut self, at: Time, node: NodeId, world: &dyn View<S>) -> Verdict {
        self.check(|monitor| monitor.on_crash(at, node, world))
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        self.check(|monitor| monitor.on_end(at, world))
    }

    fn add_counts(&self, counts: &mut Counts) {
        self.0.iter().for_each(|monitor| monitor.add_counts(counts));
    }

    fn figures(&self) -> Vec<Figure> {
        self.0.iter().flat_map(|monitor| monitor.figures()).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        self.0.iter().filter_map(|monitor| monitor.coverage()).reduce(Coverage::plus)
    }

    fn retractions(&self) -> Option<Retractions> {
        self.0.iter().filter_map(|monitor| monitor.retractions()).reduce(Retractions::and)
    }
}
