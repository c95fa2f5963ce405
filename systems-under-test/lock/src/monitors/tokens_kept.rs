//! A forgotten token does harm only if an earlier holder is the first to use the restarted resource. This monitor needs no such client.

use stormglass_core::coverage::Coverage;
use stormglass_core::durable_counters::DurableCounters;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{Restarts, violation};
use stormglass_state_machines::Token;

use crate::Lock;
use crate::event::Event;
use crate::node::LockNode;

/// Tracks the greatest token that each resource has accepted for each lock.
#[derive(Clone, Debug, Default)]
pub(super) struct TokensKept {
    accepted: SortedMap<NodeId, SortedMap<u64, Token>>,
    restarts: Restarts,
    judged: u64,
}

impl Monitor<Lock> for TokensKept {
    fn name(&self) -> &'static str {
        "tokens-kept"
    }

    fn about(&self) -> &'static str {
        "a token is on the disk of the resource before it is accepted, and a restart keeps it"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Lock>) -> Verdict {
        if let Event::Accepted { lock, token, .. } = *event {
            let greatest = self.accepted.entry(node).or_default().entry(lock).or_default();
            if *greatest < token {
                *greatest = token;
                self.judged += 1;
                let stored = Token(DurableCounters::on_disk(world.disk(node), lock));
                if stored < token {
                    let summary = format!("{node} accepted token {token}, but its disk has token {stored}");
                    return violation(self.name(), at, format!("lock {lock}"), summary);
                }
            }
        }
        let recovered = |id| match world.node(id)? {
            LockNode::Resource(resource) if resource.is_running() => Some(resource),
            _ => None,
        };
        self.restarts.check(self.name(), at, recovered, |id, resource| {
            let (lock, token) =
                self.accepted.get(&id)?.iter().find(|&(&lock, &token)| resource.greatest(lock) < token)?;
            Some(format!("token {token}, which it had accepted for lock {lock}"))
        })
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<Lock>) -> Verdict {
        if self.accepted.contains_key(&node) {
            self.restarts.on_crash(node);
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("tokens and restarts", self.judged, 0).plus(self.restarts.coverage()))
    }
}
