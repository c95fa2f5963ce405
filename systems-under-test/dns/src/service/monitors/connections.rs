//! Clients follow their answers: they leave old endpoints in time, and choose new ones by weight.

use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violated;

use crate::service::Dns;
use crate::service::message::{DnsEvent, Event};
use crate::{Endpoint, Lifetimes, Records};

/// All times are those of the client's clock, so delays in the network do not count.
#[derive(Clone)]
pub(super) struct ConnectionsExpire {
    lifetimes: Lifetimes,
    /// When the last answer expires that named an endpoint to a client.
    expires: SortedMap<(Address, Endpoint), Time>,
    longest: Duration,
    judged: u64,
}

impl ConnectionsExpire {
    pub(super) const fn new(lifetimes: Lifetimes) -> ConnectionsExpire {
        ConnectionsExpire { lifetimes, expires: SortedMap::new(), longest: Duration::ZERO, judged: 0 }
    }
}

impl Monitor<Dns> for ConnectionsExpire {
    fn name(&self) -> &'static str {
        "connections-expire"
    }

    fn about(&self) -> &'static str {
        "a client opens no connection after its answer has expired, and uses an open one for at most `connection-age` longer"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, _world: &dyn View<Dns>) -> Verdict {
        if let DnsEvent::Clocked(Event::Resolved { to, reply, .. }, _) = *event {
            for (endpoint, _) in reply.answer.records().iter() {
                let expires = self.expires.entry((to, endpoint)).or_default();
                *expires = (reply.query.sent + reply.ttl.max(self.lifetimes.query_timeout)).max(*expires);
            }
        }
        let DnsEvent::Public(Event::Requested { client, endpoint, sent, connects }) = *event else {
            return Verdict::Ok;
        };
        let late = sent.since(*self.expires.entry((client, endpoint)).or_default());
        self.longest = self.longest.max(late);
        let (action, limit) = match connects {
            true => ("connected", Duration::ZERO),
            false => ("sent a request", self.lifetimes.connection_age),
        };
        self.judged += 1;
        if late <= limit {
            return Verdict::Ok;
        }
        let summary = format!(
            "{client} {action} to {node} {} after its last answer with {endpoint:?} had expired; the limit is {limit}",
            late.rounded()
        );
        violated(self.name(), at, client.to_string(), summary, Vec::new())
    }

    fn figures(&self) -> Vec<Figure> {
        vec![Figure::time("longest use after the TTL", self.longest).at_most(self.lifetimes.connection_age)]
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("requests", self.judged, 0))
    }
}

/// By Hoeffding's inequality, the squared error of a count over `n` draws exceeds `n` times this with a probability below 10⁻¹².
const SQUARED_ERROR: f64 = 14.2;

/// Counts only the first connection after each answer, and none during faults, because clients avoid endpoints that have failed.
#[derive(Clone, Default)]
pub(super) struct ConnectionsByWeight {
    answers: SortedMap<Address, (Records, Time)>,
    connections: f64,
    expected: [f64; Endpoint::LIMIT as usize],
    counted: [f64; Endpoint::LIMIT as usize],
    excused: u64,
}

impl Monitor<Dns> for ConnectionsByWeight {
    fn name(&self) -> &'static str {
        "connections-by-weight"
    }

    fn about(&self) -> &'static str {
        "without faults, new connections are spread over the records of answers by weight"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &DnsEvent, world: &dyn View<Dns>) -> Verdict {
        if let DnsEvent::Clocked(Event::Resolved { to, reply, .. }, _) = *event {
            self.answers.insert(to, (reply.answer.records(), at));
        }
        let DnsEvent::Public(Event::Requested { client, endpoint, connects: true, .. }) = *event else {
            return Verdict::Ok;
        };
        let Some((records, answered)) = self.answers.remove(&client) else { return Verdict::Ok };
        if records.iter().count() < 2 {
            return Verdict::Ok;
        }
        if world.calm_since().is_none_or(|calm| calm > answered) {
            self.excused += 1;
            return Verdict::Ok;
        }
        for (endpoint, record) in records.iter() {
            self.expected[usize::from(endpoint.0)] += record.weight() as f64 / records.total_weight() as f64;
        }
        let place = usize::from(endpoint.0);
        self.connections += 1.0;
        self.counted[place] += 1.0;
        let (counted, expected, all) = (self.counted[place], self.expected[place], self.connections);
        if (counted - expected) * (counted - expected) <= all * SQUARED_ERROR {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} received {counted} of {all} connections; its weight gives it about {expected:.0}"
        );
        violated(self.name(), at, node.to_string(), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("connections", self.connections as u64, self.excused))
    }
}
