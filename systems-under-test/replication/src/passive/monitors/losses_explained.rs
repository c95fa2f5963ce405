//! A promotion loses operations at [`Level::Primary`] only if the old primary did not take part in it.
//!
//! A judge measures the number of lost writes in the client history.

use stormglass_core::id::NodeId;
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
}

#[derive(Clone, Copy, Debug)]
struct Promise {
    lsn: Lsn,
    digest: u64,
    by: NodeId,
    epoch: Epoch,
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
        self.kept.retain(|promise| !missed_promotion || promise.epoch.0 + 1 >= epoch.0);
        self.latest = Some((epoch, answered));
        let Some(log) = log_of(group, primary) else { return Verdict::Ok };
        let members = Members::new(primary, group.nodes());
        let took_part = |id| members.only(id).without(answered) == ReplicaSet::default();
        let lost = |promise: &Promise| log.digest(promise.lsn) != Some(promise.digest);
        let wrong = self.kept.iter().find(|promise| lost(promise) && took_part(promise.by)).copied();
        self.kept.retain(|promise| !lost(promise));
        wrong.map_or(Verdict::Ok, |promise| unexplained(at, &promise, epoch))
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
            Event::Acknowledged { epoch, lsn, digest, level: Level::Primary, .. } => {
                let promise = Promise { lsn, digest, by: node, epoch };
                match self.latest {
                    // A replaced primary still acknowledges operations. They are lost at once.
                    Some((latest, answered)) if latest > epoch => {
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
}
