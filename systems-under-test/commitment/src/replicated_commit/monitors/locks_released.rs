//! AC5: no transaction stays in doubt. Clients notice one only if they need its accounts.

use stormglass_consensus::raft::Raft;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::Embeds;
use stormglass_kit::monitors::{intact_since, violation};
use stormglass_state_machines::Transaction;

use super::{Decisions, Event, ReplicatedCommit, Settings, Shard, ShardCommand, Status};

/// Looks for old transactions in the shards at the end of a run.
#[derive(Clone, Debug)]
pub(super) struct LocksReleased {
    within: Duration,
    /// When each server first executed a `Prepare` of each transaction.
    prepared: SortedMap<(Transaction, NodeId), Time>,
    cases: Coverage,
}

impl LocksReleased {
    pub(super) fn new(settings: &Settings) -> LocksReleased {
        LocksReleased {
            within: settings.recovery(),
            prepared: SortedMap::new(),
            cases: Coverage::new("prepared copies", 0, 0),
        }
    }

    /// The violation if this node of the coordinator still has an old transaction.
    fn remembered(&self, node: NodeId, at: Time, world: &dyn View<ReplicatedCommit>) -> Option<Verdict> {
        let raft = <ReplicatedCommit as Embeds<Raft<Decisions>>>::part_of(world.node(node)?)?;
        let (oldest, _) = raft.machine()?.transactions().next()?;
        let (_, &since) = self.prepared.iter().find(|((txn, _), _)| *txn == oldest)?;
        let summary =
            format!("all faults are over, but {node} still keeps the transaction, which began at {since}");
        (at.since(since) > self.within)
            .then(|| violation(self.name(), at, format!("transaction {oldest}"), summary))
    }
}

impl Monitor<ReplicatedCommit> for LocksReleased {
    fn name(&self) -> &'static str {
        "locks-released"
    }

    fn about(&self) -> &'static str {
        "at the end of a run, long after the last fault, no shard holds the locks of an old transaction, and the coordinator has forgotten it"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        _world: &dyn View<ReplicatedCommit>,
    ) -> Verdict {
        if let Event::ShardExecuted(ShardCommand::Prepare { txn, .. }) = *event {
            self.prepared.entry((txn, node)).or_insert(at);
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<ReplicatedCommit>) -> Verdict {
        let had_time = intact_since(world).is_some_and(|calm| at.since(calm) > self.within);
        let status = |node, txn| {
            <ReplicatedCommit as Embeds<Raft<Shard>>>::part_of(world.node(node)?)?.machine()?.status(txn)
        };
        for (&(txn, node), &since) in &self.prepared {
            let is_open = status(node, txn) == Some(Status::Open);
            if self.cases.count(!is_open || had_time && at.since(since) > self.within) && is_open {
                let summary =
                    format!("all faults are over, but {node} still holds the locks that it took at {since}");
                return violation(self.name(), at, format!("transaction {txn}"), summary);
            }
        }
        let nodes = world.cluster().nodes().iter().filter(|_| had_time);
        nodes.filter_map(|&node| self.remembered(node, at, world)).fold(Verdict::Ok, Verdict::and)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
