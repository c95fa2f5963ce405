//! At the end of a run, long after the last fault, all running replicas have the log of the primary, except for entries in flight.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::{log_of, violated};
use crate::passive::types::{Epoch, Lsn};
use crate::passive::{Event, Passive};

const NAME: &str = "replicas-equal";

/// The primary, and the growth of its log.
#[derive(Clone, Debug)]
pub(super) struct ReplicasEqual {
    /// Entries that are younger than this at the end may still be in flight.
    in_flight: Duration,
    /// That of the latest epoch. A paused replica may accept an earlier appointment later.
    primary: Option<NodeId>,
    epoch: Epoch,
    /// When it became primary. Until its first messages arrive, the others may have entries of its predecessor.
    promoted: Time,
    written: Vec<(Time, Lsn)>,
    judged: u64,
    excused: u64,
}

impl ReplicasEqual {
    pub(super) fn new(in_flight: Duration) -> ReplicasEqual {
        ReplicasEqual {
            in_flight,
            primary: None,
            epoch: Epoch(0),
            promoted: Time::ZERO,
            written: Vec::new(),
            judged: 0,
            excused: 0,
        }
    }

    /// The position that every log must have reached at the end.
    fn due(&self, end: Time) -> Lsn {
        let old = self.written.iter().rev().find(|&&(at, _)| at + self.in_flight <= end);
        old.map_or(Lsn::ZERO, |&(_, lsn)| lsn)
    }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for ReplicasEqual {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "at the end of a run, long after the last fault, all replicas have the log of the primary"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        match *event {
            Event::BecamePrimary { epoch } if epoch >= self.epoch => {
                (self.primary, self.epoch, self.promoted) = (Some(node), epoch, at);
                self.written.clear();
            }
            Event::Appended { last, .. } if self.primary == Some(node) => self.written.push((at, last.lsn)),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<Passive<M>>) -> Verdict {
        if let Some(primary) = self.primary {
            let can_judge = log_of(group, primary).is_some() && self.promoted + self.in_flight <= at;
            for &id in group.nodes().iter().filter(|&&id| id != primary) {
                let has_log = log_of(group, id).is_some();
                self.judged += u64::from(has_log && can_judge);
                self.excused += u64::from(has_log && !can_judge || group.part(id).is_none());
            }
        }
        let Some((primary, log)) = self.primary.and_then(|id| Some((id, log_of(group, id)?))) else {
            return Verdict::Ok;
        };
        let due = self.due(at);
        let differs = |&id: &NodeId| {
            let other = log_of(group, id)?;
            let last = other.last_index();
            match log.digest(last) {
                Some(digest) if other.digest(last) != Some(digest) => {
                    Some(format!("{id} has a different log up to {last}"))
                }
                Some(_) if last < due => Some(format!("{id} ends at {last}")),
                Some(_) => None,
                None => Some(format!("{id} ends at {last}, after the end of {primary}")),
            }
        };
        let evidence: Vec<String> = group.nodes().iter().filter_map(differs).collect();
        if evidence.is_empty() || at < self.promoted + self.in_flight {
            return Verdict::Ok;
        }
        let summary = format!(
            "{primary} is primary and had written entry {due} already {} before the end, but {} other replicas have different logs",
            self.in_flight,
            evidence.len()
        );
        violated(NAME, at, "logs".to_owned(), summary, evidence).after_settling(
            at,
            self.in_flight,
            &group.faults(),
        )
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("replicas", self.judged, self.excused))
    }
}
