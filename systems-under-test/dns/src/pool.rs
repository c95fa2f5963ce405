//! The connection pool of a client.
//!
//! A client resolves a name only to open a connection. While that connection works, it keeps the old answer in use, also after the TTL.
//! A client sends one request at a time, so its pool has at most one connection.

use stormglass_core::id::NodeId;
use stormglass_core::random::Draws;
use stormglass_core::time::{Duration, Time};

use crate::{Answer, DnsBug, Endpoint, Endpoints, Lifetimes, Name, Query, Records, Reply};

/// What a client does next to send a request.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Route {
    /// Send the request to this endpoint.
    Use(Endpoint),
    /// Send the query to this resolver. Try again after its reply, or after the timeout of queries.
    Ask(NodeId, Query),
    /// The name has no records, or a query is still open. Try again after a reply, or after the timeout of queries.
    Unresolved,
}

/// A client's connection to one name, and its cached answer.
#[derive(Clone, Debug)]
pub struct Pool {
    lifetimes: Lifetimes,
    name: Name,
    /// The first one is asked.
    resolvers: Vec<NodeId>,
    /// When the open query was sent.
    asked: Option<Time>,
    cached: Option<Reply>,
    /// The endpoint of the connection, and when it was opened.
    connection: Option<(Endpoint, Time)>,
    /// How old the first connection is when it is opened.
    first_age: Duration,
    /// When the first connection expires. So do those that replace it before this time.
    first_expiry: Option<Time>,
    /// The endpoints that have failed since the last answer, or in a row.
    failed: Endpoints,
    /// Whether the latest connection has ended with a failure.
    is_retrying: bool,
    bug: Option<DnsBug>,
}

impl Pool {
    /// An empty pool. It tries the resolvers in this order, and stays with one that answers.
    ///
    /// # Panics
    /// If there is no resolver.
    #[must_use]
    pub fn new(lifetimes: Lifetimes, name: Name, resolvers: Vec<NodeId>) -> Pool {
        assert!(!resolvers.is_empty(), "a pool needs a resolver");
        Pool {
            lifetimes,
            name,
            resolvers,
            asked: None,
            cached: None,
            connection: None,
            first_age: Duration::ZERO,
            first_expiry: None,
            failed: Endpoints::NONE,
            is_retrying: false,
            bug: None,
        }
    }

    /// Plants a bug.
    #[must_use]
    pub fn with_bug(self, bug: Option<DnsBug>) -> Pool {
        Pool { bug, ..self }
    }

    /// Lets connections expire as if the client had opened one `age` before its first, and had renewed it regularly since.
    ///
    /// Draw the age at the start. Otherwise, connections expire at the same times in every seed.
    pub fn set_age(&mut self, age: Duration) {
        let rest = age.as_nanos().checked_rem(self.lifetimes.connection_age.as_nanos());
        self.first_age = Duration::from_nanos(rest.unwrap_or(0));
    }

    /// Finds the endpoint for one attempt. `now` is the time of the monotonic clock.
    pub fn route(&mut self, now: Time, draws: &mut Draws) -> Route {
        let Lifetimes { connection_age, query_timeout, .. } = self.lifetimes;
        if let Some((endpoint, opened)) = self.connection
            && (now < self.expiry(opened) || self.bug == Some(DnsBug::ConnectionNeverExpires))
        {
            return Route::Use(endpoint);
        }
        self.is_retrying &= self.connection.take().is_none();
        // An answer with a TTL of zero is still good for the request that waited for it.
        if let Some(reply) =
            self.cached.filter(|reply| now.since(reply.query.sent) < reply.ttl.max(query_timeout))
        {
            let Some(endpoint) = self.choose(reply.answer.records(), draws) else { return Route::Unresolved };
            self.connection = Some((endpoint, now));
            self.first_expiry.get_or_insert(now + (connection_age - self.first_age));
            return Route::Use(endpoint);
        }
        match self.asked {
            Some(asked) if now.since(asked) < query_timeout => return Route::Unresolved,
            Some(_) => self.resolvers.rotate_left(1),
            None => {}
        }
        self.asked = Some(now);
        Route::Ask(self.resolvers[0], Query { name: self.name, sent: now })
    }

    /// Handles the reply of a resolver.
    pub fn on_reply(&mut self, reply: Reply) {
        if reply.query.name != self.name
            || self.cached.is_some_and(|cached| cached.query.sent >= reply.query.sent)
        {
            return;
        }
        if reply.answer == Answer::ServerFailure {
            self.resolvers.rotate_left(1);
        }
        self.asked = self.asked.filter(|&asked| asked != reply.query.sent);
        // With a short TTL, a client that forgot its failures with each answer would never get to the last endpoint.
        let records = reply.answer.records();
        let continues = self.is_retrying
            && self.cached.is_some_and(|cached| cached.answer.records() == records)
            && records.iter().any(|(endpoint, _)| !self.failed.contains(endpoint));
        if !continues {
            self.failed = Endpoints::NONE;
        }
        self.cached = Some(reply);
    }

    /// Closes the connection after a failed attempt. The next one goes to another endpoint, if the answer has one.
    pub fn failed(&mut self) {
        if self.bug == Some(DnsBug::BrokenConnectionKept) {
            return;
        }
        if let Some((endpoint, _)) = self.connection.take() {
            (self.failed, self.is_retrying) = (self.failed.with(endpoint), true);
        }
    }

    /// When the connection was opened, if there is one.
    #[must_use]
    pub fn connected_at(&self) -> Option<Time> {
        self.connection.map(|(_, opened)| opened)
    }

    /// When a connection expires that was opened at this time.
    fn expiry(&self, opened: Time) -> Time {
        self.first_expiry.filter(|&first| opened < first).unwrap_or(opened + self.lifetimes.connection_age)
    }

    fn choose(&self, records: Records, draws: &mut Draws) -> Option<Endpoint> {
        let untried = records.only(&|endpoint, _| !self.failed.contains(endpoint)).unwrap_or(records);
        if self.bug == Some(DnsBug::FirstRecord) {
            return untried.iter().next().map(|(endpoint, _)| endpoint);
        }
        untried.draw(draws)
    }
}
