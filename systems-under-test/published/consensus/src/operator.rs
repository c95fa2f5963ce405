//! Administers a node at random: compacts its log, moves the leadership, and changes the members.

use stormglass::prelude::*;

use crate::entry::Entry;
use crate::replica::Setup;
use crate::store::Register;
use crate::system::Cx;

/// The mean number of ticks between two orders of one kind.
const TICKS: u64 = 20;

/// An input that only a library with [features](crate::features) gets.
pub(crate) enum Order {
    /// Asks how many entries the read with this unique token must see.
    ReadIndex(Vec<u8>),
    /// The round with this number is durable.
    Persisted(u64),
    Transfer(NodeId),
    Unreachable(NodeId),
    RequestSnapshot,
    GroupCommit(bool),
    Group(NodeId, u64),
    InFlight(NodeId, usize),
    /// Stored entries cannot be sent until the next tick has fetched them.
    EmptyCache,
    Campaign,
    Ping,
    Priority(i64),
    LazyCommit(bool),
    BatchAppend(bool),
    CheckQuorum(bool),
    ApplyBytes(u64),
    FreeBuffers,
    LegacyChange(NodeId, Standing),
    /// Several steps need a joint configuration. A change without steps leaves it.
    Change {
        steps: Vec<(NodeId, Standing)>,
        stay_joint: bool,
    },
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Standing {
    Voter,
    Learner,
    Removed,
}

pub(crate) struct Operator {
    setup: Setup,
    /// As far as this node has applied the changes.
    members: Vec<(NodeId, Standing)>,
    is_joint: bool,
}

impl Operator {
    pub(crate) fn new(setup: Setup) -> Operator {
        let members = setup.nodes.iter().map(|&node| (node, Standing::Voter)).collect();
        Operator { setup, members, is_joint: false }
    }

    pub(crate) fn on_applied(&mut self, entry: Entry, cx: &mut Cx<'_>) {
        let Entry::Voters { voters, next, learners } = entry else { return };
        cx.sometimes("a simple change is applied", !self.is_joint && next == 0);
        cx.sometimes("a joint configuration is left", self.is_joint && next == 0);
        self.is_joint = next != 0;
        for (bit, (_, standing)) in self.members.iter_mut().enumerate() {
            let new = match ((voters | next) >> bit & 1, learners >> bit & 1) {
                (1, _) => Standing::Voter,
                (_, 1) => Standing::Learner,
                _ => Standing::Removed,
            };
            cx.sometimes("a learner is promoted", (*standing, new) == (Standing::Learner, Standing::Voter));
            cx.sometimes("a node is removed", new == Standing::Removed);
            *standing = new;
        }
    }

    pub(crate) fn tick(&self, leads: bool, cx: &mut Cx<'_>) -> Option<Order> {
        let features = self.setup.settings.features;
        let is_active = cx.elapsed().since(Time::ZERO) < features.operate_until;
        let rng = cx.rng();
        let node = *rng.pick(&self.setup.nodes)?;
        // Every node gives some of the orders, so each gives them less often.
        let is_chosen = node == self.setup.id;
        match is_active.then(|| rng.below(TICKS)) {
            Some(0) if features.compaction => {
                let mut store = self.setup.store.borrow_mut();
                let index = rng.between(store.number(Register::Compacted), store.applied());
                store.set(Register::Compacted, &[index]);
                None
            }
            Some(1) if features.snapshot_requests && is_chosen => Some(Order::RequestSnapshot),
            Some(2) if features.transfers && (leads || is_chosen) => Some(Order::Transfer(node)),
            Some(3) if features.unreachable_reports && !is_chosen => Some(Order::Unreachable(node)),
            Some(4) if features.simple_changes && leads => match self.change(1, false, rng)? {
                Order::Change { steps, .. } if features.legacy_changes => {
                    Some(Order::LegacyChange(steps[0].0, steps[0].1))
                }
                change => Some(change),
            },
            Some(5) if features.joint_changes && leads => {
                self.change(rng.between(2, self.members.len() as u64), rng.below(2) == 0, rng)
            }
            Some(6) if features.group_commit => Some(Order::GroupCommit(rng.below(4) > 0)),
            Some(7..=10) if features.group_commit => Some(Order::Group(node, rng.between(1, 2))),
            Some(11) if features.resizing => Some(Order::InFlight(node, 1 << rng.below(6))),
            Some(12) if features.async_fetches => Some(Order::EmptyCache),
            Some(13) if features.campaigns && leads => Some(Order::Ping),
            Some(13)
                if features.campaigns && is_chosen && self.members.contains(&(node, Standing::Voter)) =>
            {
                Some(Order::Campaign)
            }
            Some(14) if features.retuning => Some(self.retune(rng)),
            // A whole group may stay down.
            None if features.group_commit && rng.below(2) == 0 => Some(Order::GroupCommit(false)),
            Some(15..) | None if leads => self.repair(rng),
            _ => None,
        }
    }

    fn retune(&self, rng: &mut Draws) -> Order {
        let is_on = rng.below(2) == 0;
        match rng.below(6) {
            0 => Order::Priority(rng.below(3) as i64 - 1),
            1 => Order::LazyCommit(is_on),
            2 => Order::BatchAppend(is_on),
            // Leases require it.
            3 => Order::CheckQuorum(is_on || self.setup.settings.features.lease_reads),
            4 => Order::ApplyBytes(1 << rng.below(12)),
            _ => Order::FreeBuffers,
        }
    }

    /// Draws the standing of `count` nodes. Returns `None` if no voter would remain.
    fn change(&self, count: u64, stay_joint: bool, rng: &mut Draws) -> Option<Order> {
        let mut members = self.members.clone();
        rng.shuffle(&mut members);
        for (_, standing) in &mut members[..count as usize] {
            *standing =
                *rng.pick(&[Standing::Voter, Standing::Voter, Standing::Learner, Standing::Removed])?;
        }
        let is_valid = !self.is_joint && members.iter().any(|&(_, standing)| standing == Standing::Voter);
        is_valid.then(|| Order::Change { steps: members[..count as usize].to_vec(), stay_joint })
    }

    /// Leaves a joint configuration, replaces a leader that is not a voter, and lets removed nodes return as learners.
    fn repair(&self, rng: &mut Draws) -> Option<Order> {
        let with = |standing| self.members.iter().filter(move |it| it.1 == standing).map(|it| it.0);
        let voters: Vec<NodeId> = with(Standing::Voter).collect();
        if !voters.contains(&self.setup.id) {
            return rng.pick(&voters).copied().map(Order::Transfer);
        }
        let steps = if self.is_joint {
            Vec::new()
        } else {
            vec![(with(Standing::Removed).next()?, Standing::Learner)]
        };
        Some(Order::Change { steps, stay_joint: false })
    }
}
