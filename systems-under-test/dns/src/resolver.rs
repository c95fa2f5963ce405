//! A resolver that caches records, absent names and failures.
//!
//! All clients that wait for a name share one query to a name server. The resolver has no timers: it notices a timeout when the next
//! query of a client arrives, and then asks the next name server.

use std::mem;

use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::{Answer, DnsBug, Lifetimes, Name, Packet, Query, Reply};

/// The lifetime that some planted bugs use.
const HOUR: Duration = Duration::from_secs(3_600);

/// A caching resolver. Its methods take the time of the monotonic clock, and return the packets to send.
#[derive(Clone, Debug)]
pub struct Resolver {
    config: Config,
    names: SortedMap<Name, Entry>,
}

#[derive(Clone, Debug)]
struct Config {
    lifetimes: Lifetimes,
    name_servers: Vec<NodeId>,
    bug: Option<DnsBug>,
}

/// The state of one name.
#[derive(Clone, Debug, Default)]
struct Entry {
    /// The reply to the latest query that was answered.
    cached: Option<Reply>,
    /// When the open query was sent.
    asked: Option<Time>,
    /// The index of the name server to ask.
    upstream: usize,
    /// How many name servers have failed in a row.
    failures: usize,
    /// When the failure of all name servers is no longer cached.
    failed_until: Time,
    waiting: SortedMap<Address, Query>,
}

impl Resolver {
    /// A resolver with an empty cache. It tries the name servers in this order, and stays with one that answers.
    ///
    /// # Panics
    /// If there is no name server.
    #[must_use]
    pub fn new(lifetimes: Lifetimes, name_servers: Vec<NodeId>) -> Resolver {
        assert!(!name_servers.is_empty(), "a resolver needs a name server");
        Resolver { config: Config { lifetimes, name_servers, bug: None }, names: SortedMap::new() }
    }

    /// Plants a bug.
    #[must_use]
    pub const fn with_bug(mut self, bug: Option<DnsBug>) -> Resolver {
        self.config.bug = bug;
        self
    }

    /// Handles the query of a client.
    #[must_use]
    pub fn on_query(&mut self, from: Address, query: Query, now: Time) -> Vec<(Address, Packet)> {
        let (entry, config) = (self.names.entry(query.name).or_default(), &self.config);
        entry.waiting.insert(from, query);
        if let Some((answer, ttl)) = entry.fresh(config, now) {
            return entry.reply(answer, ttl);
        }
        match entry.asked {
            None if now < entry.failed_until => entry.reply_after_failure(config, now),
            None => entry.ask(config, query.name, now),
            Some(asked) if now.since(asked) < config.lifetimes.query_timeout => Vec::new(),
            Some(_) => entry.on_failure(config, query.name, now),
        }
    }

    /// Handles the reply of a name server.
    #[must_use]
    pub fn on_reply(&mut self, mut reply: Reply, now: Time) -> Vec<(Address, Packet)> {
        let (Query { name, sent }, config) = (reply.query, &self.config);
        let Some(entry) = self.names.get_mut(&name) else { return Vec::new() };
        match reply.answer {
            Answer::ServerFailure if entry.asked == Some(sent) => return entry.on_failure(config, name, now),
            Answer::ServerFailure => return Vec::new(),
            Answer::NoSuchName if config.has(DnsBug::NegativeTtlIgnored) => reply.ttl = HOUR,
            Answer::NoSuchName | Answer::Records(..) => {}
        }
        let too_late = now.since(sent) >= reply.ttl.max(config.lifetimes.query_timeout);
        if too_late || entry.cached.is_some_and(|cached| cached.query.sent >= sent) {
            return Vec::new();
        }
        (entry.cached, entry.asked, entry.failures) = (Some(reply), None, 0);
        entry.reply(reply.answer, (sent + reply.ttl).since(now))
    }
}

impl Config {
    fn has(&self, bug: DnsBug) -> bool {
        self.bug == Some(bug)
    }
}

impl Entry {
    /// The cached answer and the rest of its TTL, unless it has expired.
    fn fresh(&mut self, config: &Config, now: Time) -> Option<(Answer, Duration)> {
        let cached = self.cached.as_mut()?;
        let rest = (cached.query.sent + cached.ttl).since(now);
        let forever = config.has(DnsBug::CachedForever) && cached.answer != Answer::NoSuchName;
        if rest.is_zero() && !forever {
            return None;
        }
        if config.has(DnsBug::HitRenewsTtl) {
            cached.query.sent = now;
        }
        Some((cached.answer, if config.has(DnsBug::TtlNotCountedDown) { cached.ttl } else { rest }))
    }

    fn ask(&mut self, config: &Config, name: Name, now: Time) -> Vec<(Address, Packet)> {
        self.asked = Some(now);
        vec![(config.name_servers[self.upstream].into(), Packet::Forwarded(Query { name, sent: now }))]
    }

    /// A name server has failed, or has not replied in time.
    fn on_failure(&mut self, config: &Config, name: Name, now: Time) -> Vec<(Address, Packet)> {
        if !config.has(DnsBug::UpstreamStuck) {
            self.upstream = (self.upstream + 1) % config.name_servers.len();
        }
        self.failures += 1;
        if self.failures < config.name_servers.len() {
            return self.ask(config, name, now);
        }
        let ttl = if config.has(DnsBug::FailureCachedLong) { HOUR } else { config.lifetimes.failure_ttl };
        (self.asked, self.failures, self.failed_until) = (None, 0, now + ttl);
        self.reply_after_failure(config, now)
    }

    /// Expired records are better than none, for a limited time (RFC 8767).
    fn reply_after_failure(&mut self, config: &Config, now: Time) -> Vec<(Address, Packet)> {
        let stale = self.cached.filter(|cached| {
            let recent = now < cached.query.sent + cached.ttl + config.lifetimes.serve_stale;
            cached.answer != Answer::NoSuchName && (recent || config.has(DnsBug::StaleWithoutLimit))
        });
        self.reply(stale.map_or(Answer::ServerFailure, |stale| stale.answer), Duration::ZERO)
    }

    fn reply(&mut self, answer: Answer, ttl: Duration) -> Vec<(Address, Packet)> {
        let waiting = mem::take(&mut self.waiting).into_iter();
        waiting.map(|(client, query)| (client, Packet::Reply(Reply { query, answer, ttl }))).collect()
    }
}
