// Executes the actions of a `raft::Node`. The library does not hold commands, so they are stored and sent next to its entries.

use std::collections::BTreeSet;
use std::sync::Arc;

use stormglass::core::sorted::SortedMap;
use stormglass::prelude::{Draws, NodeId, Time};

use crate::entry::{Command, Entry};
use crate::replica::{Packet, Payload, Replica, Round, Setup};
use crate::store::{List, Register};

/// The mean number of ticks between two changes of the voters.
const CHANGE_TICKS: u64 = 15;

struct Adapter {
    node: raft::Node,
    setup: Setup,
    /// By term and index.
    commands: SortedMap<(u64, u64), Command>,
    ticks_left: u64,
}

struct Envelope {
    message: raft::Message,
    entries: Vec<Entry>,
}

pub(super) fn start(setup: Setup) -> Box<dyn Replica> {
    let (mut log, mut commands) = (raft::LogEntries::new(raft::LogPosition::ZERO), SortedMap::new());
    for &entry in setup.store.borrow().list(List::Log) {
        log.push(match entry {
            Entry::Command(_) => raft::LogEntry::Command,
            Entry::Term(term) => raft::LogEntry::Term(raft::Term::new(term)),
            Entry::Voters { voters, next, learners } => {
                raft::LogEntry::ClusterConfig(config(&setup, [voters, next, learners]))
            }
        });
        if let Entry::Command(command) = entry {
            commands.insert(key(log.last_position()), command);
        }
    }
    let [term, vote, ..] = setup.store.borrow().get(Register::Promise).unwrap_or_default();
    let vote = (vote != 0).then_some(raft::NodeId::new(vote));
    let mut node =
        restart(&setup, raft::Term::new(term), vote, raft::Log::new(raft::ClusterConfig::new(), log));
    if term == 0 && setup.id == setup.nodes[0] {
        node.create_cluster(&setup.nodes.iter().copied().map(raft_id).collect::<Vec<_>>());
    }
    Box::new(Adapter { node, setup, commands, ticks_left: 0 })
}

impl Replica for Adapter {
    fn tick(&mut self, now: Time, rng: &mut Draws) {
        if self.ticks_left == 1 {
            self.node.handle_election_timeout();
        }
        self.ticks_left = self.ticks_left.saturating_sub(1);
        if self.node.role().is_leader() {
            self.administer(now, rng);
        }
    }

    fn receive(&mut self, packet: &Packet) {
        let envelope: &Envelope = packet.open();
        if let raft::Message::AppendEntriesCall { entries, .. } = &envelope.message {
            let (mut term, previous) = key(entries.prev_position());
            for (index, &entry) in (previous + 1..).zip(&envelope.entries) {
                match entry {
                    Entry::Command(command) => _ = self.commands.insert((term, index), command),
                    Entry::Term(next) => term = next,
                    Entry::Voters { .. } => {}
                }
            }
        }
        DELIVER(&mut self.node, &envelope.message);
    }

    fn propose(&mut self, command: Command) {
        let (term, last) = key(self.node.log().last_position());
        self.commands.insert((term, last + 1), command);
        self.node.propose_command();
    }

    fn finish_round(&mut self, rng: &mut Draws) -> Round {
        let mut packets = Vec::new();
        while let Some(action) = self.node.actions_mut().next() {
            let mut store = self.setup.store.borrow_mut();
            match action {
                raft::Action::SetElectionTimeout => {
                    self.ticks_left = match self.node.role() {
                        raft::Role::Leader => 2,
                        raft::Role::Candidate if self.setup.settings.eager_candidates => rng.between(2, 4),
                        _ => rng.between(5, 10),
                    };
                }
                raft::Action::SaveCurrentTerm | raft::Action::SaveVotedFor => {
                    let vote = self.node.voted_for().map_or(0, raft::NodeId::get);
                    store.set(Register::Promise, &[self.node.current_term().get(), vote]);
                }
                raft::Action::AppendLogEntries(entries) => {
                    store.keep(List::Log, 0, entries.prev_position().index.get());
                    for entry in self.entries(&entries, 0, u64::MAX) {
                        store.push(List::Log, entry);
                    }
                }
                raft::Action::BroadcastMessage(message) => {
                    let packet = self.packet(message);
                    for peer in self.node.peers() {
                        packets.push((NodeId(peer.get() as u32), packet.clone()));
                    }
                }
                raft::Action::SendMessage(to, message) => {
                    packets.push((NodeId(to.get() as u32), self.packet(message)));
                }
                raft::Action::InstallSnapshot(_) => unreachable!("logs are never compacted"),
            }
        }
        Round { packets, ..Round::default() }
    }

    fn leads(&self) -> Option<u64> {
        self.node.role().is_leader().then(|| self.node.current_term().get())
    }

    fn decided(&self) -> usize {
        self.node.commit_index().get() as usize
    }

    fn read(&self, skipped: usize) -> Vec<Entry> {
        self.entries(self.node.log().entries(), skipped as u64, self.node.commit_index().get())
    }
}

impl Adapter {
    /// Changes the voters at random. Removed nodes return as learners: otherwise they would start elections forever.
    fn administer(&mut self, now: Time, rng: &mut Draws) {
        let all = (1 << self.setup.nodes.len()) - 1;
        let (voters, learners) =
            (self.bits(&self.node.config().voters), self.bits(&self.node.config().non_voters));
        let changing = now.since(Time::ZERO) < self.setup.settings.change_voters_until;
        let next = if changing && rng.below(CHANGE_TICKS) == 0 { rng.between(1, all) } else { 0 };
        let idle = self.node.commit_index() == self.node.log().last_position().index;
        if next != 0 || (idle && voters | learners != all) {
            self.node.propose_config(config(&self.setup, [voters, next, all & !voters & !next]));
        }
    }

    /// The entries of `log` with an index above `after` and up to `last`, with their commands.
    fn entries(&self, log: &raft::LogEntries, after: u64, last: u64) -> Vec<Entry> {
        let mut entries = Vec::new();
        for index in
            after.max(log.prev_position().index.get()) + 1..=last.min(log.last_position().index.get())
        {
            let at = raft::LogIndex::new(index);
            let (term, entry) = log.get_term(at).zip(log.get_entry(at)).expect("the index is in the log");
            entries.push(match entry {
                raft::LogEntry::Command => Entry::Command(
                    *self.commands.get(&(term.get(), index)).expect("a leader has proposed it"),
                ),
                raft::LogEntry::Term(term) => Entry::Term(term.get()),
                raft::LogEntry::ClusterConfig(config) => Entry::Voters {
                    voters: self.bits(&config.voters),
                    next: self.bits(&config.new_voters),
                    learners: self.bits(&config.non_voters),
                },
            });
        }
        entries
    }

    fn packet(&self, message: raft::Message) -> Packet {
        let entries = match &message {
            raft::Message::AppendEntriesCall { entries, .. } => self.entries(entries, 0, u64::MAX),
            _ => Vec::new(),
        };
        Packet(Arc::new(Envelope { message, entries }))
    }

    fn bits(&self, set: &BTreeSet<raft::NodeId>) -> u64 {
        self.setup.nodes.iter().rfold(0, |bits, &id| bits << 1 | u64::from(set.contains(&raft_id(id))))
    }
}

impl Payload for Envelope {
    fn describe(&self) -> String {
        let at =
            |position: raft::LogPosition| format!("{} of term {}", position.index.get(), position.term.get());
        let term = self.message.term().get();
        match &self.message {
            raft::Message::RequestVoteCall { last_position, .. } => {
                format!("RequestVote term {term}, last entry {}", at(*last_position))
            }
            raft::Message::RequestVoteReply { vote_granted, .. } => {
                format!("Vote term {term}, granted: {vote_granted}")
            }
            raft::Message::AppendEntriesCall { entries, .. } => {
                format!("Append term {term}, after {}: {:?}", at(entries.prev_position()), self.entries)
            }
            raft::Message::AppendEntriesReply { last_position, .. } => {
                format!("AppendReply term {term}, last entry {}", at(*last_position))
            }
        }
    }
}

fn config(setup: &Setup, sets: [u64; 3]) -> raft::ClusterConfig {
    let [voters, new_voters, non_voters] = sets.map(|bits| {
        let mut set = BTreeSet::new();
        set.extend(
            setup
                .nodes
                .iter()
                .enumerate()
                .filter(|(bit, _)| bits >> bit & 1 == 1)
                .map(|(_, &id)| raft_id(id)),
        );
        set
    });
    raft::ClusterConfig { voters, new_voters, non_voters }
}

fn raft_id(id: NodeId) -> raft::NodeId {
    raft::NodeId::new(id.0.into())
}

fn key(position: raft::LogPosition) -> (u64, u64) {
    (position.term.get(), position.index.get())
}
