//! A resolver that forgets or gives up too early returns nothing wrong, but its clients lose what the cache is for.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;

use crate::Answer;
use crate::service::Dns;
use crate::service::message::{DnsEvent, Event};
use crate::service::settings::Settings;

/// All times are those of the resolver's clock.
#[derive(Clone)]
pub(super) struct AnswersKept {
    settings: Settings,
    resolvers: SortedMap<NodeId, Known>,
    judged: u64,
}

#[derive(Clone, Default)]
struct Known {
    /// The answer that the resolver has passed on, and when it expires.
    cached: Option<(Answer, Time)>,
    /// The name servers that it has asked since.
    asked: SortedMap<Address, ()>,
}

impl AnswersKept {
    pub(super) const fn new(settings: &Settings) -> AnswersKept {
        AnswersKept { settings: *settings, resolvers: SortedMap::new(), judged: 0 }
    }

    fn mistake(&mut self, node: NodeId, event: &DnsEvent, cluster: &Cluster) -> Option<String> {
        let known = self.resolvers.entry(node).or_default();
        match *event {
            DnsEvent::Received(reply) if reply.answer != Answer::ServerFailure => known.cached = None,
            DnsEvent::Clocked(Event::Resolved { reply, stale: false, .. }, clock) => {
                known.cached = (!reply.ttl.is_zero()).then_some((reply.answer, clock + reply.ttl));
                known.asked.clear();
            }
            DnsEvent::Clocked(Event::Resolved { reply, .. }, clock) => {
                self.judged += 1;
                let (asked, all) = (known.asked.len(), self.settings.jobs(cluster).name_servers.len());
                if asked < all {
                    return Some(format!("gave up after asking {asked} of {all} name servers"));
                }
                let (cached, expires) = known.cached?;
                if matches!((cached, reply.answer), (Answer::Records(..), Answer::ServerFailure))
                    && clock < expires + self.settings.lifetimes.serve_stale
                {
                    return Some("reported a failure although it could serve stale records".to_owned());
                }
            }
            DnsEvent::Asked { to, clock } => {
                self.judged += 1;
                known.asked.insert(to, ());
                let rest = known.cached?.1.since(clock);
                return (!rest.is_zero()).then(|| format!("asked {to} {rest} before its answer expired"));
            }
            _ => {}
        }
        None
    }
}

impl Monitor<Dns> for AnswersKept {
    fn name(&self) -> &'static str {
        "answers-kept"
    }

    fn about(&self) -> &'static str {
        "a resolver keeps an answer for its TTL, and fails only after all name servers have, and without stale records"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, world: &dyn View<Dns>) -> Verdict {
        let Some(mistake) = self.mistake(node, event, world.cluster()) else { return Verdict::Ok };
        violation(self.name(), at, node, format!("{node} {mistake}"))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<Dns>) -> Verdict {
        self.resolvers.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("queries and failures", self.judged, 0))
    }
}
