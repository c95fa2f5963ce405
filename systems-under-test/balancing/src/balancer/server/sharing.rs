//! Load sharing: queued requests move to servers that have a free worker.
//!
//! ```text
//!  busy server ◀────Load────▶ idle server      neighbours exchange load reports
//!              ◀─AskForWork──                  only if the receiver initiates
//!              ───Transfer──▶     ──Served──▶ balancer
//! ```
//!
//! **Promise.** A request moves at most once, leaves the first queue, and keeps its deadline. A draining server does not
//! ask for work. **Assumption.** A lost transfer is a lost attempt, which the balancer retries.
//!
//! **Source.** Eager, Lazowska, Zahorjan: *A Comparison of Receiver-Initiated and Sender-Initiated Adaptive Load
//! Sharing*, Performance Evaluation 1986. They probe other servers; here servers report.

use stormglass_core::context::Context;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;

use super::{Job, Server};
use crate::balancer::{Balancing, BalancingBug, Event, Message, Sharing};

/// A server has this many peers on each side, in the cyclic order of ids.
const NEIGHBOURS: usize = 2;

/// The servers that this one shares load with.
pub(super) fn peers(sharing: Sharing, id: NodeId, servers: &[NodeId]) -> Vec<NodeId> {
    if sharing == Sharing::Off {
        return Vec::new();
    }
    let own = servers.binary_search(&id).unwrap_or_default();
    let is_near = |index: &usize| {
        let distance = index.abs_diff(own);
        (1..=NEIGHBOURS).contains(&distance.min(servers.len() - distance))
    };
    (0..servers.len()).filter(is_near).map(|index| servers[index]).collect()
}

impl Server {
    /// Repeats the latest load report to the peers. A draining server is silent, so that they stop sending it work.
    pub(super) fn report_to_peers(&self, cx: &mut Context<'_, Balancing>) {
        if self.reporter.draining {
            return;
        }
        let (boot, sequence) = self.reporter.reported();
        for &peer in self.peers.all().keys() {
            cx.send(peer, Message::Load { boot, sequence, waiting: self.queue.waiting() as u64 });
        }
    }

    /// Sender-initiated: moves a request to the least loaded peer, if that has a free worker.
    pub(super) fn push_work(&mut self, cx: &mut Context<'_, Balancing>) {
        let settings = self.system.settings();
        if !matches!(settings.sharing, Sharing::Sender | Sharing::Both) {
            return;
        }
        let least = self.peer_loads(cx.elapsed()).min();
        if let Some((_, peer)) = least.filter(|&(waiting, _)| waiting < settings.workers.into()) {
            self.transfer(peer, cx);
        }
    }

    /// Receiver-initiated: if a worker is free, asks the most loaded peer for a request.
    pub(super) fn pull_work(&self, cx: &mut Context<'_, Balancing>) {
        let settings = self.system.settings();
        if matches!(settings.sharing, Sharing::Receiver | Sharing::Both)
            && self.queue.free_worker().is_some()
            && (!self.reporter.draining || self.system.has(BalancingBug::DrainingPullsWork))
            && let Some((waiting, peer)) = self.peer_loads(cx.elapsed()).max()
            && waiting > settings.workers.into()
        {
            cx.send(peer, Message::AskForWork);
            cx.emit(Event::AskedForWork { peer });
        }
    }

    /// Gives a peer the newest queued request that has not moved before and has not expired.
    pub(super) fn transfer(&mut self, to: NodeId, cx: &mut Context<'_, Balancing>) {
        let (system, now, queue) = (&self.system, cx.elapsed(), &mut self.queue.queued);
        let movable = queue.iter().rposition(|queued| {
            (!queued.job.moved || system.has(BalancingBug::PingPong))
                && now.since(queued.arrived) < queued.job.patience
        });
        let Some(index) = movable else { return };
        let Job { number, balancer, attempt, request, work, mut patience, .. } = queue[index].job;
        let waited = now.since(queue[index].arrived);
        if !system.has(BalancingBug::TransferKeepsCopy) {
            queue.remove(index);
        }
        if !system.has(BalancingBug::TransferRestartsDeadline) {
            patience = patience.saturating_sub(waited);
        }
        self.peers.add_to_report(to);
        cx.send(to, Message::Transfer { balancer, attempt, request, work, patience });
        cx.emit(Event::Moved { job: number, to, balancer, attempt, waited, patience });
    }

    /// The load of each peer that has reported recently.
    fn peer_loads(&self, now: Time) -> impl Iterator<Item = (u64, NodeId)> {
        self.peers.all().keys().filter_map(move |&peer| Some((self.peers.waiting(peer, now)?, peer)))
    }
}
