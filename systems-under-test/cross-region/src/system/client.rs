//! A client starts at a random node of the nearest region, and stays with a node while it answers. It tries the nodes of a region
//! in turn, so that it soon finds their leader. After a timeout it asks all nodes of a region at once, because more of them may be gone.
//! After a whole operation has failed, it asks all regions: a round through the silent ones could take the rest of the RTO.

use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_kit::Sequence;

use super::{CrossRegion, Settings, Timer, regions};
use crate::{Mode, Refusal, Region, Regions, Request, StoreMessage};

/// A client of the system.
#[derive(Clone, Debug)]
pub struct RegionClient {
    settings: Settings,
    id: ClientId,
    regions: Regions,
    region: Region,
    /// `None` if the next attempt chooses a node of the region.
    node: Option<NodeId>,
    /// For each region that the client has tried: the index of the last node.
    tried: Vec<Option<usize>>,
    /// Whether an attempt has timed out since the last success.
    is_searching: bool,
    /// Whether an operation has timed out since then, and the next one may go to any region.
    asks_everywhere: bool,
    sequence: Sequence,
    pending: Option<KvOp>,
}

impl RegionClient {
    pub(super) fn new(settings: Settings, id: ClientId, cluster: &Cluster) -> RegionClient {
        let (regions, home) = (regions(cluster), cluster.place_of(id.into()).region);
        let distance = |&region: &Region| {
            cluster.latency(home, cluster.place_of(regions.nodes(region)[0].into()).region)
        };
        let region = (0..regions.count()).min_by_key(distance).unwrap_or(0);
        let tried = vec![None; regions.count()];
        RegionClient {
            settings,
            id,
            regions,
            region,
            node: None,
            tried,
            is_searching: false,
            asks_everywhere: false,
            sequence: Sequence(0),
            pending: None,
        }
    }

    fn attempt(&mut self, op: KvOp, cx: &mut Context<'_, CrossRegion>) {
        let nodes = self.regions.nodes(self.region);
        let node = *self.node.get_or_insert_with(|| {
            let tried = &mut self.tried[self.region];
            let next = tried.map_or_else(|| cx.rng().below(nodes.len() as u64) as usize, |last| last + 1);
            nodes[*tried.insert(next % nodes.len())]
        });
        let elsewhere = self.regions.others(self.region).filter(|_| self.asks_everywhere);
        let here = nodes.iter().filter(|&&other| other == node || self.is_searching);
        for &node in here.chain(elsewhere.flat_map(|region| self.regions.nodes(region))) {
            cx.send(node, StoreMessage::Request(Request { client: self.id, sequence: self.sequence, op }));
        }
        cx.set_timer(Timer::Attempt, self.settings.attempt_timeout);
    }

    /// The next region may know a new primary. Active regions share no sessions, so there an operation stays in one.
    fn on_failure(&mut self) {
        self.node = None;
        if self.settings.store.mode != Mode::ActiveActive {
            self.leave_region();
        }
    }

    /// An operation that stays in one region must leave time to try all others within the RTO.
    fn deadline(&self) -> Duration {
        let Settings { deadline, rto, attempt_timeout, .. } = self.settings;
        match self.settings.store.mode {
            Mode::ActiveActive => {
                deadline.min((rto / (self.regions.count() as u64 + 1)).max(attempt_timeout))
            }
            _ => deadline,
        }
    }

    fn leave_region(&mut self) {
        (self.region, self.node) = ((self.region + 1) % self.regions.count(), None);
    }

    fn complete(&mut self, outcome: Outcome<KvRet>, cx: &mut Context<'_, CrossRegion>) {
        self.pending = None;
        cx.cancel_timer(Timer::Attempt);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }
}

impl Client<CrossRegion> for RegionClient {
    /// A restarted client continues with numbers that are greater than all it has used.
    fn on_start(&mut self, cx: &mut Context<'_, CrossRegion>) {
        self.sequence = Sequence(cx.elapsed().as_nanos());
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Context<'_, CrossRegion>) {
        (self.sequence, self.pending) = (self.sequence.next(), Some(op));
        cx.set_timer(Timer::Deadline, self.deadline());
        self.attempt(op, cx);
    }

    fn on_message(&mut self, from: Address, message: StoreMessage, cx: &mut Context<'_, CrossRegion>) {
        let StoreMessage::Reply { sequence, result, .. } = message else { return };
        match result {
            _ if self.pending.is_none() || sequence != self.sequence => {}
            Ok(ret) => {
                if std::mem::take(&mut self.is_searching) | std::mem::take(&mut self.asks_everywhere)
                    && let Some(node) = from.node()
                {
                    (self.region, self.node) = (self.regions.of(node).unwrap_or(self.region), Some(node));
                }
                self.complete(Outcome::Ok(ret), cx);
            }
            Err(_) if from.node() != self.node => {}
            Err(refusal) => {
                match refusal {
                    Refusal::NotPrimary(primary) => (self.region, self.node) = (primary, None),
                    Refusal::NotLeader(_) | Refusal::Unavailable => self.on_failure(),
                }
                cx.set_timer(Timer::Attempt, self.settings.attempt_timeout / 10);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, CrossRegion>) {
        let Some(op) = self.pending else { return };
        if timer == Timer::Deadline {
            self.leave_region();
            self.asks_everywhere = self.settings.store.mode != Mode::ActiveActive;
            let why = "no answer in time".into();
            return self.complete(
                if matches!(op, KvOp::Read { .. }) { Outcome::Fail(why) } else { Outcome::Info(why) },
                cx,
            );
        }
        if self.node.is_some() {
            self.is_searching = true;
            self.on_failure();
        }
        self.attempt(op, cx);
    }
}
