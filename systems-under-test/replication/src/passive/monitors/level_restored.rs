//! During faults a primary may rely on fewer backups. Afterwards it must wait for as many as before.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::monitors::Degradation;
use stormglass_kit::{GroupView, PartMonitor, Protocol, StateMachine};

use crate::passive::types::Level;
use crate::passive::{Event, Mode, Passive};

const NAME: &str = "level-restored";

/// Samples the in-sync set, or the level of replies.
#[derive(Clone, Debug)]
pub(super) struct LevelRestored {
    mode: Mode,
    last_reply: Option<(Time, NodeId, Level)>,
    degradation: Degradation,
}

impl LevelRestored {
    pub(super) const fn new(mode: Mode, within: Duration) -> LevelRestored {
        LevelRestored { mode, last_reply: None, degradation: Degradation::at_most(within) }
    }
}

impl<M: StateMachine> PartMonitor<Passive<M>> for LevelRestored {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "after faults have ended, all replicas rejoin the in-sync set, and semi-synchronous replies are no longer degraded"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<Passive<M>>,
    ) -> Verdict {
        match (self.mode, event) {
            (Mode::Synchronous { .. }, _) if self.degradation.is_due(at) => {
                self.degradation.sample(at, out_of_sync(group).is_some());
            }
            (Mode::SemiSynchronous { .. }, &Event::Acknowledged { level, .. }) => {
                self.last_reply = Some((at, node, level));
                self.degradation.sample(at, level == Level::Primary);
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<Passive<M>>) -> Verdict {
        let (at, degraded) = match (self.mode, self.last_reply) {
            (Mode::Synchronous { .. }, _) => (at, out_of_sync(group)),
            // The arbiter and the primary are no backups.
            (Mode::SemiSynchronous { backups, .. }, Some((at, node, level)))
                if usize::from(backups) + 2 <= group.nodes().len() =>
            {
                (at, (level == Level::Primary).then(|| format!("{node} still replies without its backups")))
            }
            _ => return Verdict::Ok,
        };
        self.degradation.end(NAME, at, intact_since(group), degraded)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.degradation.coverage())
    }
}

fn out_of_sync<M: StateMachine>(group: &dyn GroupView<Passive<M>>) -> Option<String> {
    let (&arbiter, replicas) = group.nodes().split_first()?;
    let in_sync = group.part(arbiter)?.arbiter()?.stored.current().in_sync;
    let rank = (0..replicas.len()).find(|&rank| !in_sync.has(rank))?;
    Some(format!("{} is not in the in-sync set", replicas[rank]))
}

/// When the last fault ended, unless a node has stopped for good.
fn intact_since<M: StateMachine>(group: &dyn GroupView<Passive<M>>) -> Option<Time> {
    let runs = |&id: &NodeId| group.part(id).is_some_and(|node| node.role() != Role::STOPPED);
    group.calm_since().filter(|_| group.nodes().iter().all(runs))
}
