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
    /// How old the first records of each name are when they arrive.
    first_age: Duration,
    bug: Option<DnsBug>,
}

/// The state of one name.
#[derive(Clone, Debug, Default)]
struct Entry {
    /// The reply to the latest query that was answered.
    cached: Option<Reply>,
    /// Whether records have ever been cached.
    had_records: bool,
    /// When the open query was sent.
    asked: Option<Time>,
    /// The index of the name server to ask.
    upstream: usize,
    /// How many name servers have failed in a row.
    failures: usize,
    /// When the failure of all name servers is no longer cached. `None` if one has answered since.
    failed_until: Option<Time>,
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
        Resolver {
            config: Config { lifetimes, name_servers, first_age: Duration::ZERO, bug: None },
            names: SortedMap::new(),
        }
    }

    /// Plants a bug.
    #[must_use]
    pub const fn with_bug(mut self, bug: Option<DnsBug>) -> Resolver {
        self.config.bug = bug;
        self
    }

    /// Lets the first records of each name expire as if they had already been in the cache for `age`.
    ///
    /// Draw the age at the start. Otherwise, records expire at the same times in every seed.
    pub const fn set_age(&mut self, age: Duration) {
        self.config.first_age = age;
    }

    /// Whether all name servers have failed since the last answer for this name.
    pub(crate) fn has_failed(&self, name: Name) -> bool {
        self.names.get(&name).is_some_and(|entry| entry.failed_until.is_some())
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
            None if Some(now) < entry.failed_until => entry.reply_after_failure(config, now),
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
        if entry.cached.is_some_and(|cached| cached.query.sent >= sent) {
            return Vec::new();
        }
        // An answer that has expired on its way still replaces the older one, which must not be served as stale (RFC 8767, section 4).
        if now.since(sent) >= reply.ttl.max(config.lifetimes.query_timeout) {
            entry.cached = Some(reply);
            return Vec::new();
        }
        if reply.answer != Answer::NoSuchName && !mem::replace(&mut entry.had_records, true) {
            // Only a name server can forbid caching, with a TTL of zero.
            reply.ttl =
                reply.ttl.saturating_sub(config.first_age).max(Duration::from_nanos(1)).min(reply.ttl);
        }
        (entry.cached, entry.asked, entry.failures, entry.failed_until) = (Some(reply), None, 0, None);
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
        (self.asked, self.failures, self.failed_until) = (None, 0, Some(now + ttl));
        self.reply_after_failure(config, now)
    }

    /// Expired records are better than none, for a limited time. Records with a TTL of zero were never cached (RFC 8767, section 7).
    fn reply_after_failure(&mut self, config: &Config, now: Time) -> Vec<(Address, Packet)> {
        let stale = self.cached.filter(|cached| cached.answer != Answer::NoSuchName && !cached.ttl.is_zero());
        let limit = if config.has(DnsBug::StaleWithoutLimit) { HOUR } else { config.lifetimes.serve_stale };
        match stale.map(|stale| (stale.answer, (stale.query.sent + stale.ttl + limit).since(now))) {
            Some((answer, rest)) if !rest.is_zero() => {
                self.reply(answer, rest.min(config.lifetimes.stale_ttl()))
            }
            _ => self.reply(Answer::ServerFailure, Duration::ZERO),
        }
    }

    fn reply(&mut self, answer: Answer, ttl: Duration) -> Vec<(Address, Packet)> {
        let waiting = mem::take(&mut self.waiting).into_iter();
        waiting.map(|(client, query)| (client, Packet::Reply(Reply { query, answer, ttl }))).collect()
    }
}
