//! The monitors of chain replication: those of every replicated log, and three for the membership.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::{self, Claim, Monitored, violated};
use stormglass_kit::{Embeds, Group, GroupView, Index, PartMonitor, StateMachine};

use super::master::Master;
use super::{Chain, Event, Settings};
use crate::common::{Epoch, Log};

/// New monitors for one run.
pub(super) fn all<M: StateMachine, S: Embeds<Chain<M>>>(
    settings: &Settings,
    group: &Group,
) -> Vec<Box<dyn Monitor<S>>> {
    let lag = settings.lease * 4;
    let mut all = monitors::all(lag, group);
    all.push(LeasesHold::default().lift(group));
    all.push(ChainRestored { lag, chain: Vec::new(), since: Time::ZERO, judged: 0, excused: 0 }.lift(group));
    all.push(monitors::log_kept(durable_log::<M>, |_| false).lift(group));
    all.push(EpochsKept::default().lift(group));
    all
}

impl<M: StateMachine> Monitored for Chain<M> {
    fn claim(event: &Event) -> Option<Claim> {
        match *event {
            Event::Claimed(claim) => Some(claim),
            Event::Announced { epoch, .. } => Some(Claim::Promised(epoch.0)),
            _ => None,
        }
    }

    fn promise_on_disk(master: NodeId, group: &dyn GroupView<Self>) -> u64 {
        Master::epoch_on_disk(group.disk(master), group.folder())
    }

    fn promise_in_memory(&self) -> Option<u64> {
        Some(self.master()?.configuration.epoch.0)
    }

    fn applied(&self) -> Option<Index> {
        self.replica().map(|replica| replica.store.committed.applied)
    }
}

const LEASES_HOLD: &str = "leases-hold";

/// A replica that is out of date returns a wrong answer only if the read concerns a recent update. This monitor needs no such read.
#[derive(Clone, Debug, Default)]
struct LeasesHold {
    chain: Vec<NodeId>,
    committed: Index,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Chain<M>> for LeasesHold {
    fn name(&self) -> &'static str {
        LEASES_HOLD
    }

    fn about(&self) -> &'static str {
        "a replica that reads without the others is a member of the chain, and has all committed entries"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        _group: &dyn GroupView<Chain<M>>,
    ) -> Verdict {
        self.judged += u64::from(matches!(event, Event::UsedLease { .. }));
        let wrong = |summary| violated(LEASES_HOLD, at, node.to_string(), summary, Vec::new());
        match event {
            Event::Announced { chain, .. } => self.chain.clone_from(chain),
            Event::Claimed(Claim::Applied(state)) => self.committed = self.committed.max(state.index),
            Event::UsedLease { .. } if !self.chain.contains(&node) => {
                return wrong(format!("{node} served a read after the master had removed it"));
            }
            Event::UsedLease { up_to } if *up_to < self.committed => {
                return wrong(format!(
                    "{node} served a read at entry {up_to}, but entry {} is committed",
                    self.committed
                ));
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("reads", self.judged, 0))
    }
}

const CHAIN_RESTORED: &str = "chain-restored";

/// A short chain serves its clients well, until its last member fails.
#[derive(Clone, Debug)]
struct ChainRestored {
    /// A chain that is younger than this at the end may still grow.
    lag: Duration,
    chain: Vec<NodeId>,
    since: Time,
    judged: u64,
    excused: u64,
}

impl<M: StateMachine> PartMonitor<Chain<M>> for ChainRestored {
    fn name(&self) -> &'static str {
        CHAIN_RESTORED
    }

    fn about(&self) -> &'static str {
        "at the end of a run, long after the last fault, all replicas have rejoined the chain"
    }

    fn on_event(
        &mut self,
        at: Time,
        _node: NodeId,
        event: &Event,
        _group: &dyn GroupView<Chain<M>>,
    ) -> Verdict {
        if let Event::Announced { chain, .. } = event {
            self.chain.clone_from(chain);
            self.since = at;
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<Chain<M>>) -> Verdict {
        let running = |id| group.part(id).and_then(Chain::replica).is_some();
        let had_time = self.since + self.lag <= at;
        for &id in group.nodes() {
            self.judged += u64::from(running(id) && had_time);
            self.excused += u64::from(running(id) && !had_time || group.part(id).is_none());
        }
        match group.nodes().iter().find(|&&id| running(id) && !self.chain.contains(&id)) {
            Some(spare) if had_time => {
                let summary =
                    format!("{spare} is not in the chain, which has not changed since {}", self.since);
                violated(CHAIN_RESTORED, at, spare.to_string(), summary, Vec::new()).after_settling(
                    at,
                    self.lag,
                    &group.faults(),
                )
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("replicas", self.judged, self.excused))
    }
}

const EPOCHS_KEPT: &str = "epochs-kept";

/// A replica that forgets its epoch does harm only if an old configuration reaches it first. This monitor needs no such message.
#[derive(Clone, Debug, Default)]
struct EpochsKept {
    /// The latest epoch in which each replica could act.
    durable: SortedMap<NodeId, Epoch>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Chain<M>> for EpochsKept {
    fn name(&self) -> &'static str {
        EPOCHS_KEPT
    }

    fn about(&self) -> &'static str {
        "a replica never restarts in an earlier epoch than it has acted in"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        group: &dyn GroupView<Chain<M>>,
    ) -> Verdict {
        if let Event::Started { epoch, last } = *event
            && let Some(before) = self.durable.get(&node).map(|&durable| durable.max(last.epoch))
        {
            self.judged += 1;
            if epoch < before {
                let summary =
                    format!("{node} restarted in epoch {epoch} after it had acted in epoch {before}");
                return monitors::violation(EPOCHS_KEPT, at, node, summary);
            }
        }
        if let Some(replica) = group.part(node).and_then(Chain::replica)
            && replica.store.files.epoch_is_durable()
        {
            self.durable.insert(node, replica.epoch());
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("restarts", self.judged, 0))
    }
}

/// The log of a running replica, and the index up to which it must keep it. A replica that rejoins replaces uncommitted entries
/// without an event, so they do not count.
fn durable_log<M: StateMachine>(node: &Chain<M>) -> Option<(&Log<M::Command>, Index)> {
    let store = &node.replica()?.store;
    Some((store.log(), store.files.durable().min(store.committed.applied)))
}
