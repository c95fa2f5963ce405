// Drives a `RawNode`. It may refuse any input: clients, peers and the operator try again.

use raft::prelude::{ConfChangeTransition::*, ConfChangeType::*, Entry as RaftEntry, MessageType::*, *};
use raft::{GetEntriesContext as Fetch, ReadOnlyOption::*, Result, StateRole, StorageError};
use raft_proto::{ConfChangeI, new_conf_change_single as single};
use stormglass::prelude::{Draws, Time};

use crate::entry::{Command, Entry};
use crate::operator::Order;
use crate::replica::{Packet, Replica, Round, Setup};
use crate::store::{List, Register};

/// The change that gives a node each `Standing`.
const CHANGES: [ConfChangeType; 3] = [AddNode, AddLearnerNode, RemoveNode];

struct Adapter {
    node: RawNode<Disk>,
    setup: Setup,
}

pub(super) fn start(setup: Setup) -> Box<dyn Replica> {
    let (disk, features) = (Disk(setup.store.clone(), None.into()), setup.settings.features);
    if setup.store.borrow().applied() == 0 {
        disk.save(CONF_STATE, &ConfState::from((setup.ids(), [])));
    }
    let config = Config {
        election_tick: 5,
        min_election_tick: if features.late_elections { 6 } else { 5 },
        max_election_tick: if features.late_elections { 9 } else { 10 },
        heartbeat_tick: 1,
        applied: setup.store.borrow().applied(),
        pre_vote: features.pre_vote,
        check_quorum: features.check_quorum || features.lease_reads,
        read_only_option: if features.lease_reads { LeaseBased } else { Safe },
        batch_append: features.batch_append,
        skip_bcast_commit: features.lazy_commit,
        priority: if features.priorities { (setup.id.0 % 3).into() } else { 0 },
        max_size_per_msg: features.message_bytes.min(features.uncommitted_bytes),
        max_inflight_msgs: features.in_flight.get(),
        max_uncommitted_size: features.uncommitted_bytes,
        max_committed_size_per_ready: features.apply_bytes,
        ..Config::new(setup.id.0.into())
    };
    let node = RawNode::new(&config, disk, &slog::Logger::root(slog::Discard, slog::o!()));
    Box::new(Adapter { node: node.expect("the configuration is valid"), setup })
}

impl Replica for Adapter {
    fn tick(&mut self, _now: Time, rng: &mut Draws) {
        // The transport reports on each snapshot within a tick. It cannot know whether it has arrived.
        let status = [SnapshotStatus::Finish, SnapshotStatus::Failure][rng.below(2) as usize];
        self.setup.ids().for_each(|peer| self.node.report_snapshot(peer, status));
        self.node.store().1.take().into_iter().flatten().for_each(|it| self.node.on_entries_fetched(it));
        self.node.tick();
    }

    fn receive(&mut self, packet: &Packet) {
        self.node.step(packet.open::<Message>().clone()).ok();
    }

    fn propose(&mut self, command: Command) {
        self.node.propose(Vec::new(), Entry::pack(&[Entry::Command(command)])).ok();
    }

    fn execute(&mut self, order: Order) {
        match order {
            Order::ReadIndex(token) => self.node.read_index(token),
            Order::Persisted(round) => self.node.on_persist_ready(round),
            Order::Transfer(to) => self.node.transfer_leader(to.0.into()),
            Order::Unreachable(peer) => self.node.report_unreachable(peer.0.into()),
            Order::RequestSnapshot => _ = self.node.request_snapshot(),
            Order::GroupCommit(is_on) => self.node.raft.enable_group_commit(is_on),
            Order::Group(node, group) => self.node.raft.assign_commit_groups(&[(node.0.into(), group)]),
            Order::InFlight(peer, limit) => self.node.raft.adjust_max_inflight_msgs(peer.0.into(), limit),
            Order::EmptyCache => _ = self.node.store().1.borrow_mut().get_or_insert_default(),
            Order::Campaign => _ = self.node.campaign(),
            Order::Ping => self.node.ping(),
            Order::Priority(priority) => self.node.set_priority(priority),
            Order::LazyCommit(is_on) => self.node.skip_bcast_commit(is_on),
            Order::BatchAppend(is_on) => self.node.set_batch_append(is_on),
            Order::CheckQuorum(is_on) => self.node.raft.set_check_quorum(is_on),
            Order::ApplyBytes(limit) => self.node.raft.set_max_committed_size_per_ready(limit),
            Order::FreeBuffers => self.node.raft.maybe_free_inflight_buffers(),
            Order::LegacyChange(node, standing) => {
                let (node_id, change_type) = (node.0.into(), CHANGES[standing as usize]);
                let change = ConfChange { node_id, change_type, ..ConfChange::new() };
                self.node.propose_conf_change(format!("{node} {standing:?}").into(), change).ok();
            }
            Order::Change { steps, stay_joint } => {
                let changes = steps.iter().map(|&(node, to)| single(node.0.into(), CHANGES[to as usize]));
                let transition = if stay_joint { Explicit } else { Auto };
                let change = ConfChangeV2 { changes: changes.collect(), transition, ..ConfChangeV2::new() };
                self.node.propose_conf_change(format!("{steps:?}").into(), change).ok();
            }
        }
    }

    fn finish_round(&mut self, _rng: &mut Draws) -> Round {
        let packet = |message: Message| Packet::to(message.to, message);
        let (conditions, mut ready) = (self.conditions(), self.node.ready());
        let mut round = Round { number: ready.number(), conditions, ..Round::default() };
        round.early.extend(ready.take_messages().into_iter().map(packet));
        round.packets.extend(ready.take_persisted_messages().into_iter().map(packet));
        round.reads.extend(ready.take_read_states().into_iter().map(|read| (read.request_ctx, read.index)));
        self.node.store().write(&ready);
        ready.committed_entries().iter().for_each(|entry| self.apply(entry));
        if self.setup.settings.features.async_writes {
            self.node.advance_append_async(ready);
        } else {
            // The server holds back the effects of this until the round is durable.
            let mut light = self.node.advance(ready);
            light.commit_index().inspect(|_| self.node.store().save(HARD_STATE, &self.node.status().hs));
            round.packets.extend(light.take_messages().into_iter().map(packet));
            light.committed_entries().iter().for_each(|entry| self.apply(entry));
        }
        self.node.advance_apply_to(self.node.raft.raft_log.persisted.min(self.decided() as u64));
        Round { has_more: self.node.has_ready(), ..round }
    }

    fn leads(&self) -> Option<u64> {
        (self.node.raft.state == StateRole::Leader).then_some(self.node.raft.term)
    }

    fn decided(&self) -> usize {
        self.setup.store.borrow().applied() as usize
    }

    fn read(&self, skipped: usize) -> Vec<Entry> {
        self.setup.store.borrow().list(List::Snapshot)[skipped..].to_vec()
    }
}

impl Adapter {
    fn apply(&mut self, entry: &RaftEntry) {
        let mut change = |change: ConfChangeV2| {
            let state = self.node.apply_conf_change(&change).expect("the operator keeps a voter");
            self.node.store().save(CONF_STATE, &state);
            Some(self.setup.members(&state.voters_outgoing, &state.voters, &state.learners))
        };
        let applied = match entry.entry_type {
            EntryType::EntryNormal => Entry::unpack(&entry.data).pop(),
            EntryType::EntryConfChange => change(decode::<ConfChange>(&entry.data).into_v2()),
            EntryType::EntryConfChangeV2 => change(decode(&entry.data)),
        };
        self.setup.store.borrow_mut().push(List::Snapshot, applied.unwrap_or(Entry::Term(entry.term)));
    }

    fn conditions(&self) -> Vec<(&'static str, bool)> {
        let (raft, features) = (&self.node.raft, self.setup.settings.features);
        let sends = |test: fn(&Message) -> bool| raft.msgs.iter().any(test);
        let due = raft.raft_log.committed.min(raft.raft_log.persisted).saturating_sub(raft.raft_log.applied);
        let with_one_more = (raft.uncommitted_size() + size_of::<crate::entry::Words>()) as u64;
        vec![
            ("a pre-vote is refused", sends(|m| m.msg_type == MsgRequestPreVoteResponse && m.reject)),
            ("a node with a priority campaigns", sends(|m| m.priority > 0)),
            ("a leader hands over", sends(|m| m.msg_type == MsgTimeoutNow)),
            ("a proposal is forwarded", sends(|m| m.msg_type == MsgPropose)),
            ("a snapshot is requested", sends(|m| m.request_snapshot > 0)),
            ("an append waits for a fetch", raft.store().1.borrow().iter().any(|all| !all.is_empty())),
            ("a snapshot is installed", raft.snap().is_some()),
            ("appends are batched", raft.max_msg_size < 8 && sends(|m| m.entries.len() > 1)),
            ("an append is cut short", sends(|m| m.entries.last().is_some_and(|last| last.index < m.commit))),
            ("a commit is not broadcast", self.leads().is_some() && due > 0 && !raft.should_bcast_commit()),
            ("the in-flight limit is hit", raft.prs().iter().any(|(_, peer)| peer.ins.full())),
            ("the uncommitted limit is hit", with_one_more > features.uncommitted_bytes),
            ("applying takes several rounds", due > 1 && features.apply_bytes < 8),
        ]
    }
}
