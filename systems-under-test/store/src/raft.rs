//! Raft, after Ongaro's dissertation *Consensus: Bridging Theory and Practice*. This file has the terms, elections and followers.
//!
//! The caller must make the records of an [`Output`] durable before it sends any call, response or answer.

mod leader;
mod messages;

use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};
use std::time::{Duration, Instant};

use tokio::sync::oneshot;

use crate::options::{Bug, Options};
use crate::wal::{Record, Saved};
use leader::Leader;
pub(crate) use messages::{Answer, Append, Call, Entry, Operation, Put, Request, Response, Vote};

/// A follower waits between once and twice this time for its leader.
const ELECTION_TIMEOUT: Duration = Duration::from_millis(400);

type Client = oneshot::Sender<Answer>;

/// What a node must write and send.
#[derive(Default)]
pub(crate) struct Output {
    pub(crate) records: Vec<Record>,
    pub(crate) calls: Vec<Call>,
    pub(crate) answers: Vec<(Client, Answer)>,
}

pub(crate) struct Raft {
    replica: Replica,
    role: Role,
    /// When this node has last heard from a leader, or has started.
    heard_at: Instant,
    election_at: Instant,
}

enum Role {
    Follower { leader: Option<usize> },
    Candidate { asked: Vote, votes: HashSet<usize> },
    Leader(Leader),
}

/// The state that a node has in every role.
struct Replica {
    id: usize,
    nodes: usize,
    bug: Option<Bug>,
    saved: Saved,
    /// The number of committed entries. `values` reflects all of them.
    committed: usize,
    values: HashMap<String, String>,
    output: Output,
}

impl Raft {
    pub(crate) fn new(options: &Options, saved: Saved) -> Raft {
        let (id, nodes, bug) = (options.id, options.nodes.len(), options.bug);
        Raft {
            replica: Replica {
                id,
                nodes,
                bug,
                saved,
                committed: 0,
                values: HashMap::new(),
                output: Output::default(),
            },
            role: Role::Follower { leader: None },
            heard_at: Instant::now(),
            election_at: next_election(),
        }
    }

    pub(crate) fn on_operation(&mut self, operation: Operation, client: Client) {
        let leader = match &mut self.role {
            Role::Leader(leader) => return leader.on_operation(operation, client, &mut self.replica),
            Role::Follower { leader } => *leader,
            Role::Candidate { .. } => None,
        };
        self.replica.output.answers.push((client, Answer::NotLeader(leader)));
    }

    pub(crate) fn on_request(&mut self, request: Request) -> Response {
        match request {
            Request::Vote(asked) => {
                let granted = self.vote(asked);
                Response { term: self.replica.saved.term, accepted: granted, matching: 0 }
            }
            Request::Append(append) if append.term < self.replica.saved.term => {
                Response { term: self.replica.saved.term, accepted: false, matching: 0 }
            }
            Request::Append(append) => {
                self.follow(append.term, Some(append.leader));
                (self.heard_at, self.election_at) = (Instant::now(), next_election());
                self.replica.accept(append)
            }
        }
    }

    pub(crate) fn on_response(&mut self, call: &Call, response: Option<Response>) {
        if let Some(response) = response.filter(|response| response.term > self.replica.saved.term) {
            self.follow(response.term, None);
        }
        match (&mut self.role, &call.request) {
            (Role::Candidate { asked, votes }, Request::Vote(answered))
                if asked == answered && response.is_some_and(|response| response.accepted) =>
            {
                votes.insert(call.to);
            }
            (Role::Leader(leader), Request::Append(append)) if append.term == self.replica.saved.term => {
                leader.on_response(call.to, response);
            }
            _ => {}
        }
    }

    /// Does what is due after a batch of events, and returns the output since the last tick.
    pub(crate) fn tick(&mut self) -> Output {
        match &self.role {
            Role::Leader(leader) if leader.has_lost_quorum(&self.replica) => {
                self.follow(self.replica.saved.term, None);
            }
            Role::Leader(_) => {}
            _ if Instant::now() >= self.election_at => self.campaign(true),
            _ => {}
        }
        while let Role::Candidate { asked, votes } = &self.role
            && votes.len() >= self.replica.quorum()
        {
            if asked.is_trial {
                self.campaign(false);
            } else {
                crate::log(&format!("became leader in term {}", asked.term));
                self.role = Role::Leader(Leader::new(&mut self.replica));
            }
        }
        if let Role::Leader(leader) = &mut self.role {
            leader.tick(&mut self.replica);
        }
        std::mem::take(&mut self.replica.output)
    }

    /// When the next tick is due if no event arrives.
    pub(crate) fn next_tick(&self) -> Instant {
        if let Role::Leader(leader) = &self.role { leader.heartbeat_at } else { self.election_at }
    }

    /// The time that a node waits for its own disk says nothing about the others.
    pub(crate) fn postpone_election(&mut self, by: Duration) {
        self.election_at += by;
    }

    /// Asks for votes. A trial comes first, so that a node which only misses heartbeats cannot depose the leader (§9.6).
    fn campaign(&mut self, is_trial: bool) {
        let replica = &mut self.replica;
        let asked =
            Vote { term: replica.saved.term + 1, candidate: replica.id, last: replica.last(), is_trial };
        if !is_trial {
            crate::log(&format!("became candidate in term {}", asked.term));
            replica.set_term(asked.term, Some(replica.id));
        }
        let calls = replica.others().map(|to| Call { to, request: Request::Vote(asked) });
        replica.output.calls.extend(calls);
        self.role = Role::Candidate { asked, votes: HashSet::from([replica.id]) };
        self.election_at = next_election();
    }

    /// Returns whether this node votes for the candidate (§3.4, §3.6.1).
    fn vote(&mut self, Vote { term, candidate, last, is_trial }: Vote) -> bool {
        // A node that believes in a leader does not help to replace it (§4.2.3).
        if matches!(self.role, Role::Leader(_)) || self.heard_at.elapsed() < ELECTION_TIMEOUT {
            return false;
        }
        let is_up_to_date = last >= self.replica.last();
        if is_trial {
            return is_up_to_date && term > self.replica.saved.term;
        }
        if term > self.replica.saved.term {
            self.follow(term, None);
        }
        let saved = &self.replica.saved;
        let granted = is_up_to_date && term == saved.term && saved.vote.is_none_or(|vote| vote == candidate);
        if granted {
            self.replica.set_term(term, Some(candidate));
            self.election_at = next_election();
        }
        granted
    }

    fn follow(&mut self, term: u64, leader: Option<usize>) {
        if term > self.replica.saved.term {
            self.replica.set_term(term, None);
        }
        match std::mem::replace(&mut self.role, Role::Follower { leader }) {
            Role::Follower { leader: known } if known == leader => return,
            Role::Leader(deposed) => {
                deposed.resign(&mut self.replica.output);
                self.election_at = next_election();
            }
            _ => {}
        }
        crate::log(&format!("became follower in term {term}"));
    }
}

impl Replica {
    fn quorum(&self) -> usize {
        self.nodes / 2 + 1
    }

    fn others(&self) -> impl Iterator<Item = usize> + use<> {
        let id = self.id;
        (0..self.nodes).filter(move |&node| node != id)
    }

    /// The term of the entry with this index. Indexes begin at 1, and index 0 has term 0.
    fn term_at(&self, index: usize) -> Option<u64> {
        if index == 0 { Some(0) } else { self.saved.entries.get(index - 1).map(|entry| entry.term) }
    }

    /// The term and index of the last entry.
    fn last(&self) -> (u64, usize) {
        (self.saved.entries.last().map_or(0, |entry| entry.term), self.saved.entries.len())
    }

    fn set_term(&mut self, term: u64, vote: Option<usize>) {
        (self.saved.term, self.saved.vote) = (term, vote);
        self.output.records.push(Record::Term(term, vote));
    }

    /// Replaces the entries from `index` on.
    fn set_entry(&mut self, index: usize, entry: Entry) {
        assert!(index > self.committed, "entry {index} is committed and cannot change");
        self.saved.entries.truncate(index - 1);
        self.saved.entries.push(entry.clone());
        self.output.records.push(Record::Entry(index, entry));
    }

    /// Takes the entries of the current leader, if they continue this log (§3.5).
    fn accept(&mut self, append: Append) -> Response {
        let (previous_term, mut index) = append.previous;
        if self.term_at(index) != Some(previous_term) {
            // Skip all entries of the conflicting term at once.
            let conflicting = self.term_at(index).unwrap_or(u64::MAX);
            let matching = self.saved.entries.partition_point(|entry| entry.term < conflicting);
            return Response { term: append.term, accepted: false, matching };
        }
        for entry in append.entries {
            index += 1;
            if self.term_at(index) != Some(entry.term) {
                self.set_entry(index, entry);
            }
        }
        while self.committed < append.committed.min(index) {
            self.apply_next();
        }
        Response { term: append.term, accepted: true, matching: index }
    }

    /// Commits and applies one more entry.
    fn apply_next(&mut self) -> Answer {
        self.committed += 1;
        if let Some(Put { key, value, expect }) = &self.saved.entries[self.committed - 1].put {
            if expect.is_some() && self.values.get(key) != expect.as_ref() {
                return Answer::Mismatch;
            }
            self.values.insert(key.clone(), value.clone());
        }
        Answer::Written
    }
}

fn next_election() -> Instant {
    let random = RandomState::new().hash_one(()) % 1_000;
    Instant::now() + ELECTION_TIMEOUT + ELECTION_TIMEOUT * random as u32 / 1_000
}
