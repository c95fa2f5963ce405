//! Attributes each loss of acknowledged writes to a fault.

use std::collections::BTreeMap;

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::history::{Answer, Retractions};
use stormglass_core::monitor::KnownFault;
use stormglass_core::op::kv::KvOp;
use stormglass_core::prelude::*;
use stormglass_kit::{Command, Sequence};

use super::epochs::{Acknowledged, Epochs, Takeover, describe};
use crate::archive::verdict;
use crate::service::{Backup, BackupNode, ServiceEvent, Settings};

#[derive(Clone)]
pub(super) struct LossesExplained {
    settings: Settings,
    epochs: Epochs,
    faults: Vec<Disturbance>,
    /// The operation of each request. A client may have begun another one by the time of the answer, if it has given up or repeats a lost write.
    writes: BTreeMap<(ClientId, Sequence), KvOp>,
}

impl LossesExplained {
    pub(super) fn new(settings: &Settings) -> LossesExplained {
        LossesExplained {
            settings: *settings,
            epochs: Epochs::default(),
            faults: Vec::new(),
            writes: BTreeMap::new(),
        }
    }

    fn answer(&self, write: &Acknowledged) -> Answer {
        let (client, at) = (write.id.0, write.at);
        self.writes
            .get(&write.id)
            .map_or(Answer::to(client, at), |op| Answer::of(op, at).by(client).perhaps_repeated())
    }

    /// A primary that resumes by itself loses writes only with its disk. Otherwise a fault must have been active between the time in which
    /// the standby watched and its restore. Of several, the one is named that hit the primary nearest to its end.
    fn cause(&self, takeover: &Takeover<'_>) -> Option<&KnownFault> {
        let Takeover { old, restorer, lost, .. } = takeover;
        let earlier = &self.faults[..self.faults.partition_point(|it| it.fault.at <= restorer.recovered)];
        if restorer.node == old.node {
            return earlier.iter().rfind(|it| it.explains_loss(old.node, old.recovered)).map(|it| &it.fault);
        }
        // With a lease, the first lost write can be hours before the end of the primary.
        let end = if self.settings.has_lease() { old.last_seen } else { lost.first()?.at };
        let can_explain = |it: &&Disturbance| it.hinders() && it.is_recent(end, self.settings.detection);
        let possible =
            earlier.iter().filter(can_explain).map(|it| &it.fault).filter(|it| !it.nodes.is_empty());
        possible.min_by_key(|fault| {
            (!fault.nodes.contains(&old.node), fault.at.since(end).max(end.since(fault.at)))
        })
    }
}

impl Monitor<Backup> for LossesExplained {
    fn name(&self) -> &'static str {
        "losses-explained"
    }

    fn about(&self) -> &'static str {
        "acknowledged writes are lost only after a fault, and never by a primary that resumes with an intact disk"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &ServiceEvent,
        world: &dyn View<Backup>,
    ) -> Verdict {
        self.epochs.observe(at, node, event, world.cluster());
        if let ServiceEvent::Applied { .. } = event
            && let Some(Command::Client { client, sequence, op }) =
                world.node(node).and_then(BackupNode::last_command)
        {
            self.writes.insert((client, sequence), op);
        }
        if matches!(event, ServiceEvent::Serving(_)) { self.on_end(at, world) } else { Verdict::Ok }
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Backup>) -> Verdict {
        self.faults = world.disturbances();
        let takeovers = self.epochs.takeovers();
        let unexplained =
            takeovers.iter().find(|takeover| !takeover.lost.is_empty() && self.cause(takeover).is_none());
        let problem = unexplained.map(|Takeover { old, restorer, lost, .. }| {
            let why = if restorer.node == old.node {
                "its disk is intact"
            } else {
                "no fault explains the takeover"
            };
            format!("{} resumed without {}, but {why}", restorer.node, describe(lost, old.node))
        });
        verdict(self.name(), at, problem)
    }

    fn figures(&self) -> Vec<Figure> {
        let figure = |takeover: &Takeover<'_>| {
            let mut about = describe(takeover.lost, takeover.old.node);
            if let Some(fault) = self.cause(takeover).filter(|_| !takeover.lost.is_empty()) {
                let nodes: Vec<String> = fault.nodes.iter().map(NodeId::to_string).collect();
                about += &format!("; cause: {} of {} at {}", fault.kind, nodes.join(" "), fault.at);
            }
            Figure {
                at_most: self.settings.write_limit().map(f64::from),
                ..Figure::count("lost writes", takeover.lost.len() as f64).about(about)
            }
        };
        self.epochs
            .takeovers()
            .iter()
            .max_by_key(|takeover| takeover.lost.len())
            .map(figure)
            .into_iter()
            .collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("takeovers", self.epochs.takeovers().len() as u64, 0))
    }

    fn retractions(&self) -> Option<Retractions> {
        let mut retractions = Retractions::default();
        for takeover in self.epochs.takeovers() {
            retractions.add_loss(takeover.lost.iter().map(|write| self.answer(write)).collect());
        }
        Some(retractions)
    }
}
