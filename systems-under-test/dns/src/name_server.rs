//! An authoritative name server. It answers from its own replica of the zone and its own health checks, and so needs no quorum.

use stormglass_core::time::Duration;

use crate::{Answer, DnsBug, Endpoints, Lifetimes, Query, Records, Reply, Zone};

/// The rules by which a name server answers.
#[derive(Clone, Copy, Debug)]
pub struct NameServer {
    lifetimes: Lifetimes,
    bug: Option<DnsBug>,
}

impl NameServer {
    /// A name server that gives its answers these lifetimes.
    #[must_use]
    pub const fn new(lifetimes: Lifetimes) -> NameServer {
        NameServer { lifetimes, bug: None }
    }

    /// Plants a bug.
    #[must_use]
    pub const fn with_bug(self, bug: Option<DnsBug>) -> NameServer {
        NameServer { bug, ..self }
    }

    /// Answers a query. A server whose zone is missing or empty reports a failure, so that the resolver asks another one.
    #[must_use]
    pub fn reply(&self, zone: Option<&Zone>, query: Query, healthy: Endpoints) -> Reply {
        let loaded = zone.filter(|zone| !zone.is_empty() || self.bug == Some(DnsBug::AnswersBeforeLoading));
        let (answer, ttl) = match loaded.map(|zone| zone.active(query.name)) {
            Some(Some((version, plan))) => {
                (Answer::Records(version, self.select(plan, healthy)), self.lifetimes.ttl)
            }
            Some(None) => (Answer::NoSuchName, self.lifetimes.negative_ttl),
            None => (Answer::ServerFailure, Duration::ZERO),
        };
        Reply { query, answer, ttl }
    }

    /// The healthy primaries, or else the healthy backups. If all checks fail, the fault is probably in the checks: then all records.
    fn select(&self, plan: Records, healthy: Endpoints) -> Records {
        let unchecked_backups = self.bug == Some(DnsBug::BackupsUnchecked);
        match plan
            .only(&|endpoint, record| healthy.contains(endpoint) || unchecked_backups && record.is_backup())
        {
            Some(healthy) => healthy.only(&|_, record| !record.is_backup()).unwrap_or(healthy),
            None if self.bug == Some(DnsBug::FailsClosed) => Records::NONE,
            None => plan,
        }
    }
}
