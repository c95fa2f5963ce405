//! No promotion loses an operation that was acknowledged above [`Level::Primary`]: the primary of the latest epoch has it in its log.
//!
//! Operations at [`Level::Primary`] can be lost. A judge counts them in the client history.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::{log_of, violated};
use crate::passive::types::{Epoch, Level, Lsn};
use crate::passive::{Event, Passive};

const NAME: &str = "acknowledged-survive";

/// The latest primary, and the last acknowledged entry. The log up to this entry contains all other acknowledged ones.
#[derive(Clone, Debug, Default)]
pub(super) struct AcknowledgedSurvive {
    latest: Option<(Epoch, NodeId)>,
    furthest: Option<Promise>,
    judged: u64,
    excused: u64,
}

#[derive(Clone, Copy, Debug)]
struct Promise {
    lsn: Lsn,
    digest: u64,
    level: Level,
    by: NodeId,
    epoch: Epoch,
    at: Time,
}

impl AcknowledgedSurvive {
    fn check_promise<M: StateMachine>(
        &mut self,
        at: Time,
        promise: Option<Promise>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        let (Some((latest, primary)), Some(promise)) = (self.latest, promise) else {
            return Verdict::Ok;
        };
        let Some(log) = log_of(group, primary) else {
            self.excused += 1;
            return Verdict::Ok;
        };
        self.judged += 1;
        let Promise { lsn, digest, level, by, epoch, at: when } = promise;
        let instead = match log.digest(lsn) {
            Some(held) if held == digest => return Verdict::Ok,
            Some(_) => "has a different log up to this entry".to_owned(),
            None => format!("has a log that ends at {}", log.last_index()),
        };
        let summary = format!(
            "entry {lsn}, which {by} acknowledged in epoch {epoch} at {when} as {level}, is lost: {primary}, the primary \
             of epoch {latest}, {instead}"
        );
        violated(NAME, at, format!("lsn {lsn}"), summary, Vec::new())
    }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for AcknowledgedSurvive {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "every new primary has all operations that earlier primaries acknowledged together with backups"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        match *event {
            Event::BecamePrimary { epoch } if self.latest.is_none_or(|(latest, _)| epoch > latest) => {
                self.latest = Some((epoch, node));
                self.check_promise(at, self.furthest, group)
            }
            Event::Acknowledged { epoch, lsn, digest, level, .. } if level > Level::Primary => {
                let promise = Promise { lsn, digest, level, by: node, epoch, at };
                if self.furthest.is_none_or(|furthest| lsn > furthest.lsn) {
                    self.furthest = Some(promise);
                }
                self.check_promise(at, Some(promise), group)
            }
            Event::Rewound { .. } | Event::Started { .. } => self.check_promise(at, self.furthest, group),
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<Passive<M>>) -> Verdict {
        self.check_promise(at, self.furthest, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("acknowledgements", self.judged, self.excused))
    }
}
