//! Sessions live as long as promised, and no longer.

use stormglass_consensus::raft::{self, Raft, Term};
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::intact_since;
use stormglass_kit::{Command, Embeds, Index};
use stormglass_state_machines::{LockCommand, LockTable};

use super::{Log, violation};
use crate::Lock;
use crate::event::Event;

fn server(world: &dyn View<Lock>, node: NodeId) -> Option<&Raft<LockTable>> {
    <Lock as Embeds<Raft<LockTable>>>::part_of(world.node(node)?)
}

/// Reads the lock table of the server that executed a command.
#[derive(Clone, Debug, Default)]
pub(super) struct HeldByTheLiving {
    judged: u64,
    excused: u64,
}

impl Monitor<Lock> for HeldByTheLiving {
    fn name(&self) -> &'static str {
        "held-by-the-living"
    }

    fn about(&self) -> &'static str {
        "a session that has ended holds no lock and waits for none"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Lock>) -> Verdict {
        let Event::Executed(_) = event else { return Verdict::Ok };
        let Some(table) = server(world, node).and_then(Raft::machine) else {
            self.excused += 1;
            return Verdict::Ok;
        };
        self.judged += u64::from(table.claims().next().is_some());
        let ended = table.claims().find(|(_, _, session)| table.sessions().all(|(open, _)| open != *session));
        let Some((lock, token, session)) = ended else { return Verdict::Ok };
        let summary = format!("session {session} has ended, but is still in the queue with number {token}");
        violation(self.name(), at, format!("lock {lock}"), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("lock tables", self.judged, self.excused))
    }
}

/// Tracks when the leader last heard from each client.
#[derive(Clone, Debug)]
pub(super) struct SessionsLive {
    log: Log,
    lease: Duration,
    /// The latest term in which a server became leader. Earlier leaders cannot commit anything any more.
    term: Term,
    heard: SortedMap<ClientId, Time>,
    judged: u64,
}

impl SessionsLive {
    pub(super) fn new(ttl: Duration) -> SessionsLive {
        // Clocks run at the same rate within 1 %.
        let lease = ttl / 100 * 99;
        SessionsLive { log: Log::default(), lease, term: Term::default(), heard: SortedMap::new(), judged: 0 }
    }

    /// Handles new entries in the log of the leader.
    fn on_appended(&mut self, at: Time, leader: &Raft<LockTable>, first: Index, last: Index) -> Verdict {
        for index in first.0..=last.0 {
            let Some(Command::Leader(LockCommand::End { session })) = leader.command(Index(index)) else {
                continue;
            };
            let client = self.log.sessions.get(&session);
            let Some((client, heard)) = client.and_then(|client| Some((client, *self.heard.get(client)?)))
            else {
                continue;
            };
            self.judged += 1;
            if at < heard + self.lease {
                let after = at.since(heard).rounded();
                let summary =
                    format!("the leader ends the session of {client} {after} after a message of this client");
                return violation(self.name(), at, format!("session {session}"), summary);
            }
        }
        Verdict::Ok
    }
}

impl Monitor<Lock> for SessionsLive {
    fn name(&self) -> &'static str {
        "sessions-live"
    }

    fn about(&self) -> &'static str {
        "no session is ended sooner than its time to live after the last message of its client to the leader"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Lock>) -> Verdict {
        self.log.next(event);
        if let Event::Table(raft::Event::BecameLeader { term }) = *event {
            self.term = self.term.max(term);
        }
        let leader = || server(world, node).filter(|server| server.leads() == Some(self.term));
        match *event {
            Event::Heard { client } if leader().is_some() => _ = self.heard.insert(client, at),
            Event::Table(raft::Event::Appended { first, last }) => {
                return leader().map_or(Verdict::Ok, |leader| self.on_appended(at, leader, first, last));
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("expiries", self.judged, 0))
    }
}

/// Tracks for how long the service has been available since it last heard from each client.
#[derive(Clone, Debug)]
pub(super) struct SessionsEnd {
    log: Log,
    ttl: Duration,
    /// When the last command was executed.
    last: Time,
    /// How long the service has been available. Long gaps between commands do not count.
    available: Duration,
    /// The value of `available` when a server last heard from each client with a session.
    renewed: SortedMap<ClientId, Duration>,
    /// The same in true time, and when the last leader was elected.
    heard: SortedMap<ClientId, Time>,
    elected: Time,
    judged: u64,
}

impl SessionsEnd {
    pub(super) fn new(ttl: Duration) -> SessionsEnd {
        let (last, available) = (Time::ZERO, Duration::ZERO);
        SessionsEnd {
            log: Log::default(),
            ttl,
            last,
            available,
            renewed: SortedMap::new(),
            heard: SortedMap::new(),
            elected: Time::ZERO,
            judged: 0,
        }
    }

    /// Without faults the service is available, even if no commands show it: clients may be idle, or wait for the lock of a dead one.
    fn check_calm_time(&mut self, at: Time, world: &dyn View<Lock>) -> Verdict {
        let leads = |&node: &NodeId| server(world, node).and_then(Raft::leads).is_some();
        let Some(calm) = intact_since(world).filter(|_| world.cluster().nodes().iter().any(leads)) else {
            return Verdict::Ok;
        };
        for (session, client) in &self.log.sessions {
            let since = self.heard.get(client).copied().unwrap_or(calm).max(calm).max(self.elected);
            self.judged += 1;
            if at.since(since) > self.ttl * 4 {
                let summary = format!(
                    "the session of {client} is still open, although it has been silent since {since}"
                );
                return violation(self.name(), at, format!("session {session}"), summary);
            }
        }
        Verdict::Ok
    }
}

impl Monitor<Lock> for SessionsEnd {
    fn name(&self) -> &'static str {
        "sessions-end"
    }

    fn about(&self) -> &'static str {
        "a session ends within four times its time to live after its client fell silent, unless the leader changes or the service is unavailable"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, world: &dyn View<Lock>) -> Verdict {
        if let Event::Heard { client } = event
            && self.heard.get(client).is_some_and(|&heard| at.since(heard) > self.ttl * 4)
            && let verdict @ Verdict::Violated(_) = self.check_calm_time(at, world)
        {
            return verdict;
        }
        match event {
            // A new leader gives all clients the full time to live.
            Event::Table(raft::Event::BecameLeader { .. }) => {
                self.renewed.values_mut().for_each(|renewed| *renewed = self.available);
                self.elected = at;
            }
            Event::Heard { client } => {
                self.renewed.insert(*client, self.available);
                self.heard.insert(*client, at);
            }
            _ => {}
        }
        if self.log.next(event).is_none() {
            return Verdict::Ok;
        }
        let gap = at.since(self.last);
        self.last = at;
        if gap < self.ttl / 2 {
            self.available += gap;
        }
        for (session, client) in &self.log.sessions {
            let silence =
                self.available.saturating_sub(self.renewed.get(client).copied().unwrap_or_default());
            self.judged += 1;
            if silence > self.ttl * 4 {
                let silence = silence.rounded();
                let summary = format!(
                    "the session of {client} is still open, although the client has been silent for {silence}"
                );
                return violation(self.name(), at, format!("session {session}"), summary);
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Lock>) -> Verdict {
        self.check_calm_time(at, world)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("silences", self.judged, 0))
    }
}
