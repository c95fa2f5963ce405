//! A client keeps a connection that works, and avoids an endpoint that has failed.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;

use crate::service::Dns;
use crate::service::message::DnsEvent;
use crate::{Endpoint, Endpoints, Lifetimes, Reply};

/// All times are those of the client's clock.
#[derive(Clone)]
pub(super) struct ConnectionsKept {
    age: Duration,
    clients: SortedMap<ClientId, Known>,
    judged: u64,
}

#[derive(Clone, Default)]
struct Known {
    latest: Option<Reply>,
    /// When the first connection was opened. Those within one `connection-age` of it may end early.
    first: Option<Time>,
    connection: Option<(Endpoint, Time)>,
    failed_since_reply: Endpoints,
    failed_ever: Endpoints,
}

impl Known {
    /// Records a new connection, and says what is wrong with it.
    fn connect(&mut self, endpoint: Endpoint, clock: Time, age: Duration) -> Option<String> {
        let first = *self.first.get_or_insert(clock);
        if let Some((_, opened)) = self.connection.replace((endpoint, clock)) {
            // A second request at the same moment reports its connection again.
            if opened == clock {
                return None;
            }
            if opened >= first + age && clock < opened + age {
                let used = clock.since(opened).rounded();
                return Some(format!(
                    "replaced a working connection after {used}; `connection-age` is {age}"
                ));
            }
        }
        let records = self.latest?.answer.records();
        let (untried, _) = records.iter().find(|&(other, _)| !self.failed_ever.contains(other))?;
        let has_failed = self.failed_since_reply.contains(endpoint);
        has_failed
            .then(|| format!("connected to {endpoint:?}, which has just failed, and not to {untried:?}"))
    }
}

impl ConnectionsKept {
    pub(super) const fn new(lifetimes: Lifetimes) -> ConnectionsKept {
        ConnectionsKept { age: lifetimes.connection_age, clients: SortedMap::new(), judged: 0 }
    }
}

impl Monitor<Dns> for ConnectionsKept {
    fn name(&self) -> &'static str {
        "connections-kept"
    }

    fn about(&self) -> &'static str {
        "a client keeps a working connection for `connection-age`, and prefers another endpoint after a failure"
    }

    fn on_event(&mut self, _at: Time, _node: NodeId, _event: &DnsEvent, _world: &dyn View<Dns>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(
        &mut self,
        at: Time,
        client: ClientId,
        event: &DnsEvent,
        _: &dyn View<Dns>,
    ) -> Verdict {
        let known = self.clients.entry(client).or_default();
        match *event {
            DnsEvent::Started => *known = Known::default(),
            DnsEvent::Received(reply) if known.latest.is_none_or(|it| it.query.sent < reply.query.sent) => {
                (known.latest, known.failed_since_reply) = (Some(reply), Endpoints::NONE);
            }
            DnsEvent::ConnectionFailed if let Some((endpoint, _)) = known.connection => {
                known.connection = None;
                known.failed_since_reply = known.failed_since_reply.with(endpoint);
                known.failed_ever = known.failed_ever.with(endpoint);
            }
            DnsEvent::Connected { endpoint, clock } => {
                self.judged += 1;
                if let Some(mistake) = known.connect(endpoint, clock, self.age) {
                    return violation(self.name(), at, client, format!("{client} {mistake}"));
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("connections", self.judged, 0))
    }
}
