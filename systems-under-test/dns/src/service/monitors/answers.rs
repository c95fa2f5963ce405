//! Answers are recent: those of name servers by their health checks, those of resolvers by the TTL.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{violated, violation};

use super::with_drift;
use crate::service::Dns;
use crate::service::message::{DnsEvent, Event};
use crate::service::settings::Settings;
use crate::{Answer, Endpoints, Lifetimes};

#[derive(Clone)]
pub(super) struct DeadEndpointsLeave {
    settings: Settings,
    /// The latest crash of each node.
    crashed: SortedMap<NodeId, Time>,
    cases: Coverage,
}

impl DeadEndpointsLeave {
    pub(super) const fn new(settings: &Settings) -> DeadEndpointsLeave {
        DeadEndpointsLeave {
            settings: *settings,
            crashed: SortedMap::new(),
            cases: Coverage::new("answers", 0, 0),
        }
    }
}

impl Monitor<Dns> for DeadEndpointsLeave {
    fn name(&self) -> &'static str {
        "dead-endpoints-leave"
    }

    fn about(&self) -> &'static str {
        "a name server that knows a healthy endpoint names none that has been down for longer than `check-timeout`"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, world: &dyn View<Dns>) -> Verdict {
        let DnsEvent::Public(Event::Answered { reply, healthy, .. }) = event else { return Verdict::Ok };
        let servers = self.settings.jobs(world.cluster()).endpoints;
        // A node that answers was up in this step, even if it has crashed later in it.
        let down_since = |server: NodeId| {
            self.crashed.get(&server).copied().filter(|_| server != node && world.node(server).is_none())
        };
        let must_have_left = |crashed: Time| {
            *healthy != Endpoints::NONE && at.since(crashed) > with_drift(self.settings.check_timeout)
        };
        if let Some(earliest) = servers.iter().copied().filter_map(down_since).min() {
            self.cases.count(must_have_left(earliest));
        }
        for (endpoint, _) in reply.answer.records().iter() {
            let server = servers[usize::from(endpoint.0)];
            let Some(crashed) = down_since(server) else { continue };
            if must_have_left(crashed) {
                let summary = format!(
                    "{node} answered with {endpoint:?}, which is {server} and has been down since {crashed}"
                );
                let evidence = vec![format!("these endpoints pass its health checks: {healthy:?}")];
                return violated(self.name(), at, server.to_string(), summary, evidence);
            }
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, at: Time, node: NodeId, _world: &dyn View<Dns>) -> Verdict {
        self.crashed.insert(node, at);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}

#[derive(Clone)]
pub(super) struct TtlRespected {
    lifetimes: Lifetimes,
    /// When a name server last sent each answer to each resolver, and with which TTL.
    sent: SortedMap<(Answer, Address), (Time, Duration)>,
    judged: u64,
}

impl TtlRespected {
    pub(super) const fn new(lifetimes: Lifetimes) -> TtlRespected {
        TtlRespected { lifetimes, sent: SortedMap::new(), judged: 0 }
    }
}

impl Monitor<Dns> for TtlRespected {
    fn name(&self) -> &'static str {
        "ttl-respected"
    }

    fn about(&self) -> &'static str {
        "a resolver never extends the life of an answer, except for stale records during `serve-stale`, whose TTL is not zero"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, _world: &dyn View<Dns>) -> Verdict {
        if let DnsEvent::Public(Event::Answered { to, reply, .. }) = *event {
            self.sent.insert((reply.answer, to), (at, reply.ttl));
        }
        let DnsEvent::Clocked(Event::Resolved { to, reply, stale, .. }, _) = *event else {
            return Verdict::Ok;
        };
        let extension = match reply.answer {
            Answer::ServerFailure => return Verdict::Ok,
            Answer::Records(..)
                if stale && !reply.ttl.is_zero() && reply.ttl <= self.lifetimes.stale_ttl() =>
            {
                self.lifetimes.serve_stale
            }
            Answer::Records(..) | Answer::NoSuchName => Duration::ZERO,
        };
        self.judged += 1;
        // The clients that wait for a reply get it even if its TTL is shorter than its journey.
        let life = |ttl: Duration| with_drift((ttl + extension).max(self.lifetimes.query_timeout));
        let source = match self.sent.get(&(reply.answer, node.into())) {
            Some(&(sent, ttl)) if at + reply.ttl <= sent + life(ttl) => return Verdict::Ok,
            Some(&(sent, ttl)) => {
                format!("a name server sent this {} earlier, with a TTL of {ttl}", at.since(sent).rounded())
            }
            None => "no name server sent this".to_owned(),
        };
        violation(self.name(), at, node, format!("{node} answered {to} with {reply:?}, but {source}"))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("answers", self.judged, 0))
    }
}
