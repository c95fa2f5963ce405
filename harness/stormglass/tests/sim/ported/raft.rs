//! A small Raft that replicates one register. Its file is text, so that a test can forge it. It survives kills, but no torn writes.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use stormglass::core::disk::FileId;
use stormglass::prelude::{Address, Role, Time};
use stormglass::sim::Sender;

use super::Message::Raft;
use super::{Context, Sim, ms, random_span, with_seeds};

pub(super) const FILE: &str = "raft";

/// The value 0 leaves the register as it is.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Entry {
    pub(super) term: u64,
    pub(super) value: u64,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Message {
    Vote { term: u64, last: (u64, usize) },
    Voted { term: u64 },
    Append { term: u64, at: usize, term_before: u64, entries: Vec<Entry>, commit: usize },
    Appended { term: u64, fits: bool, len: usize },
    // A leader answers at once, with the index of the entry.
    Propose(u64),
    Proposed(usize),
    // A leader answers after the commit, with the value of the register.
    Execute(u64),
    Executed(u64),
    NotLeader,
}

#[derive(Debug)]
struct Elected(u64);

#[derive(Debug)]
struct Committed(usize, Entry);

/// Its monitors check that a term has one leader, and an index one entry.
pub(super) fn cluster(nodes: usize, seeds: u64) -> Sim {
    let mut sim = with_seeds(seeds);
    sim.nodes(nodes, async |cx| Node::open(cx).await.run().await);
    let (mut leaders, mut log) = (BTreeMap::new(), BTreeMap::new());
    sim.monitor("one-leader", move |node, &Elected(term)| {
        assert_eq!(*leaders.entry(term).or_insert(node), node);
    });
    sim.monitor("one-log", move |_, &Committed(index, entry)| {
        assert_eq!(*log.entry(index).or_insert(entry), entry);
    });
    sim
}

/// The line of the file that sets the term, and says whether the node has voted in it.
pub(super) fn term_line(term: u64, has_voted: bool) -> String {
    format!("{term} {}\n", u8::from(has_voted))
}

/// The line that replaces the log from this index on.
pub(super) fn entry_line(index: usize, Entry { term, value }: Entry) -> String {
    format!("{index} {term} {value}\n")
}

struct Node {
    cx: Context,
    file: FileId,
    term: u64,
    has_voted: bool,
    log: Vec<Entry>,
    committed: Rc<RefCell<Vec<Entry>>>,
    role: Role,
    due: Time,
    votes: BTreeSet<Address>,
    /// For each peer, the next index to send, and how many entries it is known to have.
    progress: BTreeMap<Address, (usize, usize)>,
    waiting: BTreeMap<usize, Sender>,
}

impl Node {
    async fn open(cx: Context) -> Node {
        let file = cx.disk(|disk| disk.open(FILE)).unwrap();
        cx.sync_directory().await.unwrap();
        let bytes = cx.disk(|disk| disk.read(file).map(<[u8]>::to_vec)).unwrap();
        let (mut term, mut has_voted, mut log) = (0, false, Vec::new());
        for line in String::from_utf8(bytes).unwrap().lines() {
            match Vec::from_iter(line.split(' ').map(|word| word.parse::<u64>().unwrap()))[..] {
                [number, voted] => (term, has_voted) = (number, voted == 1),
                [index, term, value] => _ = log.splice(index as usize.., [Entry { term, value }]),
                _ => panic!("`{line}` is no line of the file"),
            }
        }
        let (committed, role, due) = (cx.shown("committed", Vec::new()), Role::FOLLOWER, Time::ZERO);
        let (votes, progress, waiting) = Default::default();
        Node { cx, file, term, has_voted, log, committed, role, due, votes, progress, waiting }
    }

    async fn run(mut self) {
        self.delay_election();
        loop {
            self.cx.set_role(self.role);
            match self.cx.timeout(self.due.since(self.cx.elapsed()), self.cx.recv()).await {
                Ok((from, Raft(message))) => self.handle(from, message).await,
                Ok((_, other)) => panic!("{other:?} is no message of Raft"),
                Err(_) if self.role == Role::LEADER => self.replicate(),
                Err(_) => self.campaign().await,
            }
        }
    }

    async fn handle(&mut self, from: Sender, message: Message) {
        use Message::*;
        if let Vote { term, .. } | Append { term, .. } | Appended { term, .. } = message
            && term > self.term
        {
            self.role = Role::FOLLOWER;
            self.waiting.clear();
            self.save_term(term, false).await;
        }
        match message {
            Vote { term, last } if term == self.term && !self.has_voted && last >= self.last() => {
                self.save_term(term, true).await;
                self.cx.reply(from, Raft(Voted { term }));
                self.delay_election();
            }
            Voted { term } if term == self.term && self.role == Role::CANDIDATE => {
                self.count_vote(from).await;
            }
            Append { term, at, term_before, entries, commit } => {
                let fits = term == self.term && at <= self.log.len() && self.term_before(at) == term_before;
                let len = if fits { at + entries.len() } else { self.committed.borrow().len() };
                if fits && !self.log[at..].starts_with(&entries) {
                    self.save_entries(at, &entries).await;
                }
                if term == self.term {
                    self.role = Role::FOLLOWER;
                    self.delay_election();
                    self.commit(commit.min(len));
                }
                self.cx.reply(from, Raft(Appended { term: self.term, fits, len }));
            }
            Appended { term, fits, len } if term == self.term && self.role == Role::LEADER => {
                let (next, known) = self.progress.get_mut(&from.address()).unwrap();
                (*next, *known) = (len, if fits { len.max(*known) } else { *known });
                let copies = 1 + self.progress.values().filter(|(_, known)| *known >= len).count();
                if self.is_majority(copies) && self.term_before(len) == term {
                    self.commit(len);
                }
            }
            Propose(_) | Execute(_) if self.role != Role::LEADER => self.cx.reply(from, Raft(NotLeader)),
            Propose(value) => {
                let index = self.append(value).await;
                self.cx.reply(from, Raft(Proposed(index)));
            }
            Execute(value) if self.waiting.values().all(|other| *other != from) => {
                let index = self.append(value).await;
                self.waiting.insert(index, from);
            }
            _ => {}
        }
    }

    async fn campaign(&mut self) {
        (self.role, self.votes) = (Role::CANDIDATE, [self.cx.me()].into());
        self.save_term(self.term + 1, true).await;
        let vote = Message::Vote { term: self.term, last: self.last() };
        self.cx.peers().for_each(|peer| self.cx.send(peer, Raft(vote.clone())));
        self.delay_election();
    }

    async fn count_vote(&mut self, from: Sender) {
        self.votes.insert(from.address());
        if self.is_majority(self.votes.len()) {
            self.role = Role::LEADER;
            self.progress = self.cx.peers().map(|peer| (peer.into(), (self.log.len(), 0))).collect();
            self.cx.emit(Elected(self.term));
            self.append(0).await;
        }
    }

    async fn append(&mut self, value: u64) -> usize {
        let index = self.log.len();
        self.save_entries(index, &[Entry { term: self.term, value }]).await;
        self.replicate();
        index
    }

    fn replicate(&mut self) {
        let (term, commit) = (self.term, self.committed.borrow().len());
        for (&peer, &(at, _)) in &self.progress {
            let (term_before, entries) = (self.term_before(at), self.log[at..].to_vec());
            self.cx.send(peer, Raft(Message::Append { term, at, term_before, entries, commit }));
        }
        self.due = self.cx.elapsed() + ms(100);
    }

    fn commit(&mut self, len: usize) {
        let committed = &mut *self.committed.borrow_mut();
        for index in committed.len()..len {
            committed.push(self.log[index]);
            self.cx.emit(Committed(index, self.log[index]));
            if let Some(client) = self.waiting.remove(&index) {
                let value = committed.iter().rfind(|entry| entry.value != 0).map_or(0, |entry| entry.value);
                self.cx.reply(client, Raft(Message::Executed(value)));
            }
        }
    }

    async fn save_term(&mut self, term: u64, has_voted: bool) {
        (self.term, self.has_voted) = (term, has_voted);
        self.save(term_line(term, has_voted)).await;
    }

    async fn save_entries(&mut self, at: usize, entries: &[Entry]) {
        self.log.splice(at.., entries.iter().copied());
        self.save((at..).zip(entries).map(|(index, &entry)| entry_line(index, entry)).collect()).await;
    }

    async fn save(&self, lines: String) {
        self.cx.disk(|disk| disk.append(self.file, lines.as_bytes())).unwrap();
        self.cx.sync(self.file).await.unwrap();
    }

    fn delay_election(&mut self) {
        self.due = self.cx.elapsed() + ms(250) + random_span(&self.cx, ms(250));
    }

    fn is_majority(&self, count: usize) -> bool {
        count > self.cx.nodes().len() / 2
    }

    fn term_before(&self, index: usize) -> u64 {
        self.log[..index].last().map_or(0, |entry| entry.term)
    }

    fn last(&self) -> (u64, usize) {
        (self.term_before(self.log.len()), self.log.len())
    }
}
