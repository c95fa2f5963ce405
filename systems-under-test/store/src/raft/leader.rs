//! The leader: replication (§3.5, §3.6.2), and reads that a quorum confirms (§6.4).

use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant, SystemTime};

use super::{Answer, Append, Call, Client, Entry, Operation, Output, Replica, Request, Response};
use crate::options::Bug;

const HEARTBEAT: Duration = Duration::from_millis(100);
/// A leader resigns when no quorum has answered for this long, so that its clients look elsewhere (§6.2).
const QUORUM_TIMEOUT: Duration = Duration::from_secs(2);
/// The lease of [`Bug::WallClockLease`]. It is shorter than the election timeout, so it is safe while the clocks are right.
const LEASE: Duration = Duration::from_millis(300);
/// The most entries in one request.
const BATCH: usize = 100;

pub(super) struct Leader {
    followers: HashMap<usize, Follower>,
    /// The clients that wait for entries, by index.
    writes: HashMap<usize, Client>,
    /// The reads that wait for a quorum, each with its number and key.
    reads: VecDeque<(u64, String, Client)>,
    /// The number of the latest read.
    latest_read: u64,
    pub(super) heartbeat_at: Instant,
}

/// What the leader knows about a follower.
struct Follower {
    /// The number of entries that it is believed to have.
    assumed: usize,
    /// The number of entries that it has acknowledged.
    matching: usize,
    /// When the request in progress was made. There is at most one.
    pending: Option<Moment>,
    /// When the latest request that it has answered was made.
    confirmed: Moment,
    /// Whether the latest request has failed. The next one then waits for a heartbeat.
    is_unreachable: bool,
}

#[derive(Clone, Copy)]
struct Moment {
    latest_read: u64,
    monotonic: Instant,
    wall: SystemTime,
}

impl Leader {
    pub(super) fn new(replica: &mut Replica) -> Leader {
        let assumed = replica.saved.entries.len();
        // Entries of earlier terms are committed only together with one of this term.
        replica.set_entry(assumed + 1, Entry { term: replica.saved.term, put: None });
        let now = Instant::now();
        let confirmed = Moment { latest_read: 0, monotonic: now, wall: SystemTime::UNIX_EPOCH };
        let follower =
            |id| (id, Follower { assumed, matching: 0, pending: None, confirmed, is_unreachable: false });
        let followers = replica.others().map(follower).collect();
        Leader {
            followers,
            writes: HashMap::new(),
            reads: VecDeque::new(),
            latest_read: 0,
            heartbeat_at: now,
        }
    }

    pub(super) fn on_operation(&mut self, operation: Operation, client: Client, replica: &mut Replica) {
        match operation {
            Operation::Get(key) if knows_all_commits(replica) && self.trusts_itself(replica) => {
                replica.output.answers.push((client, Answer::Value(replica.values.get(&key).cloned())));
            }
            Operation::Get(key) => {
                self.latest_read += 1;
                self.reads.push_back((self.latest_read, key, client));
            }
            Operation::Put(put) => {
                let index = replica.saved.entries.len() + 1;
                replica.set_entry(index, Entry { term: replica.saved.term, put: Some(put) });
                self.writes.insert(index, client);
            }
        }
    }

    /// Handles the end of a request of this term.
    pub(super) fn on_response(&mut self, from: usize, response: Option<Response>) {
        let follower = self.followers.get_mut(&from).expect("requests go only to followers");
        let made = follower.pending.take().expect("each request ends once");
        follower.is_unreachable = response.is_none();
        if let Some(response) = response {
            (follower.confirmed, follower.assumed) = (made, response.matching);
            if response.accepted {
                follower.matching = response.matching;
            }
        }
    }

    pub(super) fn tick(&mut self, replica: &mut Replica) {
        self.commit(replica);
        self.answer_reads(replica);
        self.replicate(replica);
    }

    pub(super) fn has_lost_quorum(&self, replica: &Replica) -> bool {
        let now = Instant::now();
        self.of_quorum(replica, now, |follower| follower.confirmed.monotonic) + QUORUM_TIMEOUT < now
    }

    /// Answers all clients that still wait.
    pub(super) fn resign(self, output: &mut Output) {
        output.answers.extend(self.writes.into_values().map(|client| (client, Answer::Unknown)));
        output.answers.extend(self.reads.into_iter().map(|(_, _, client)| (client, Answer::NotLeader(None))));
    }

    /// Whether a read skips the confirmation by a quorum, which only the planted bugs do.
    fn trusts_itself(&self, replica: &Replica) -> bool {
        match replica.bug {
            Some(Bug::StaleRead) => true,
            Some(Bug::WallClockLease) => {
                let now = SystemTime::now();
                now < self.of_quorum(replica, now, |follower| follower.confirmed.wall) + LEASE
            }
            _ => false,
        }
    }

    fn commit(&mut self, replica: &mut Replica) {
        let replicated = self.of_quorum(replica, replica.saved.entries.len(), |follower| follower.matching);
        while replica.committed < replicated && replica.term_at(replicated) == Some(replica.saved.term) {
            let answer = replica.apply_next();
            replica
                .output
                .answers
                .extend(self.writes.remove(&replica.committed).map(|client| (client, answer)));
        }
    }

    /// Answers the reads after whose arrival a quorum has still followed this leader.
    fn answer_reads(&mut self, replica: &mut Replica) {
        let confirmed = self.of_quorum(replica, self.latest_read, |follower| follower.confirmed.latest_read);
        while knows_all_commits(replica)
            && let Some((_, key, client)) = self.reads.pop_front_if(|(number, ..)| *number <= confirmed)
        {
            replica.output.answers.push((client, Answer::Value(replica.values.get(&key).cloned())));
        }
    }

    fn replicate(&mut self, replica: &mut Replica) {
        let now =
            Moment { latest_read: self.latest_read, monotonic: Instant::now(), wall: SystemTime::now() };
        let is_heartbeat = now.monotonic >= self.heartbeat_at;
        if is_heartbeat {
            self.heartbeat_at = now.monotonic + HEARTBEAT;
        }
        for (&to, follower) in self.followers.iter_mut().filter(|(_, follower)| follower.pending.is_none()) {
            let missing = &replica.saved.entries[follower.assumed..];
            let is_behind = !missing.is_empty() || follower.confirmed.latest_read < now.latest_read;
            if is_heartbeat || (is_behind && !follower.is_unreachable) {
                let append = Append {
                    term: replica.saved.term,
                    leader: replica.id,
                    previous: (
                        replica.term_at(follower.assumed).expect("the leader has it"),
                        follower.assumed,
                    ),
                    entries: missing.iter().take(BATCH).cloned().collect(),
                    committed: replica.committed,
                };
                follower.pending = Some(now);
                replica.output.calls.push(Call { to, request: Request::Append(append) });
            }
        }
    }

    /// The greatest value that a quorum has reached, if the leader has reached `own`.
    fn of_quorum<T: Ord>(&self, replica: &Replica, own: T, value: impl Fn(&Follower) -> T) -> T {
        let mut values: Vec<T> = self.followers.values().map(value).chain([own]).collect();
        values.sort_unstable();
        values.swap_remove(replica.nodes - replica.quorum())
    }
}

/// Whether the leader has committed an entry of its term. Before that, it may not have applied all acknowledged writes.
fn knows_all_commits(replica: &Replica) -> bool {
    replica.term_at(replica.committed) == Some(replica.saved.term)
}
