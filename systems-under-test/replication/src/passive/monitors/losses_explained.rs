//! A promotion loses operations at [`Level::Primary`] only if the old primary did not take part in it.
//!
//! It also reports the lost writes, for the measures of a run.

use stormglass_core::coverage::Coverage;
use stormglass_core::history::{Answer, Retractions};
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::{log_of, violated};
use crate::common::{Members, ReplicaSet};
use crate::passive::types::{Epoch, Level, Lsn};
use crate::passive::{Event, Passive};

const NAME: &str = "losses-explained";

/// The operations that were acknowledged at [`Level::Primary`] and are not lost, and the last promotion.
#[derive(Clone, Debug, Default)]
pub(super) struct LossesExplained {
    kept: Vec<Promise>,
    latest: Option<(Epoch, ReplicaSet)>,
    primary: Option<NodeId>,
    /// For the epoch of each promotion, the writes that it has lost.
    lost: SortedMap<Epoch, Vec<Answer>>,
    acknowledged: u64,
    /// How many of these were not checked.
    excused: u64,
}

#[derive(Clone, Debug)]
struct Promise {
    lsn: Lsn,
    digest: u64,
    by: NodeId,
    epoch: Epoch,
    /// The answer, if the operation is a write.
    write: Option<Answer>,
    /// Whether it is checked.
    is_known: bool,
}

fn unexplained(at: Time, promise: &Promise, promotion: Epoch) -> Verdict {
    let Promise { lsn, by, epoch, .. } = promise;
    let summary = format!(
        "entry {lsn}, which {by} acknowledged in epoch {epoch}, is lost in epoch {promotion}, although {by} \
         took part in that promotion"
    );
    violated(NAME, at, format!("lsn {lsn}"), summary, Vec::new())
}

impl LossesExplained {
    /// Handles a promotion: entries that are not in the log of the new primary are lost.
    fn promoted<M: StateMachine>(
        &mut self,
        at: Time,
        (epoch, primary, answered): (Epoch, NodeId, ReplicaSet),
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        // If the arbiter crashes right after an appointment, it reports no event for it. Operations from before such an epoch may have
        // been lost legally, so they are not checked.
        let missed_promotion = self.latest.is_none_or(|(latest, _)| latest.0 + 1 < epoch.0);
        for promise in
            self.kept.iter_mut().filter(|it| missed_promotion && it.is_known && it.epoch.0 + 1 < epoch.0)
        {
            (promise.is_known, self.excused) = (false, self.excused + 1);
        }
        (self.latest, self.primary) = (Some((epoch, answered)), Some(primary));
        let writes = self.lost.entry(epoch).or_default();
        let Some(log) = log_of(group, primary) else { return Verdict::Ok };
        let members = Members::new(primary, group.nodes());
        let took_part = |id| members.only(id).without(answered) == ReplicaSet::default();
        let lost = |promise: &Promise| log.digest(promise.lsn) != Some(promise.digest);
        let lost: Vec<Promise> = self.kept.extract_if(.., |promise| lost(promise)).collect();
        let wrong = lost.iter().find(|promise| promise.is_known && took_part(promise.by));
        let verdict = wrong.map_or(Verdict::Ok, |promise| unexplained(at, promise, epoch));
        writes.extend(lost.into_iter().filter_map(|promise| promise.write));
        verdict
    }

    /// Adds a write of a replaced primary to the loss of the promotion that replaced it.
    fn lose(&mut self, promise: &Promise) {
        if let Some((_, writes)) = self.lost.iter_mut().find(|(epoch, _)| **epoch > promise.epoch) {
            writes.extend(promise.write.clone());
        }
    }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for LossesExplained {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a promotion loses operations only if their primary acknowledged them alone and did not take part"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        match *event {
            Event::Appointed { epoch, primary, answered } => {
                self.promoted(at, (epoch, primary, answered), group)
            }
            Event::Acknowledged { epoch, lsn, digest, level: Level::Primary, op } => {
                let is_read = M::default().read(op).is_some();
                let write = (!is_read).then(|| Answer::of(&op, at));
                let promise = Promise { lsn, digest, by: node, epoch, write, is_known: true };
                self.acknowledged += 1;
                match self.latest {
                    // A replaced primary still acknowledges operations. They are lost at once.
                    Some((latest, answered)) if latest > epoch => {
                        if log_of(group, self.primary.unwrap_or(node))
                            .is_none_or(|log| log.digest(lsn) != Some(digest))
                        {
                            self.lose(&promise);
                        }
                        let own = Members::new(node, group.nodes()).only(node);
                        match own.without(answered) == ReplicaSet::default() {
                            true => unexplained(at, &promise, latest),
                            false => Verdict::Ok,
                        }
                    }
                    _ => {
                        self.kept.push(promise);
                        Verdict::Ok
                    }
                }
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("operations", self.acknowledged - self.excused, self.excused))
    }

    fn retractions(&self) -> Option<Retractions> {
        let mut retractions = Retractions::default();
        self.lost.values().for_each(|writes| retractions.add_loss(writes.clone()));
        Some(retractions)
    }
}
