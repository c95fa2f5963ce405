//! The age of the newest copy in another region, which is a replica or a backup.

use stormglass_backup::Event as BackupEvent;
use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_cross_region::{CopyAge, StoreEvent};
use stormglass_kit::monitors::violation;

use crate::event::Event;
use crate::system::Deployment;

#[derive(Clone)]
pub(super) struct RecentCopy {
    bound: Option<Duration>,
    age: CopyAge,
    /// The first write whose copy was too old. The run goes on, so that the figure has the greatest age.
    verdict: Verdict,
    writes: u64,
}

impl RecentCopy {
    pub(super) fn new(system: Deployment) -> RecentCopy {
        let settings = system.settings;
        RecentCopy {
            bound: settings.copy_age,
            age: CopyAge::new(&settings.store()),
            verdict: Verdict::Ok,
            writes: 0,
        }
    }

    /// A node has completed a backup in `store`.
    fn on_saved(
        &mut self,
        at: Time,
        node: NodeId,
        store: NodeId,
        world: &dyn View<Deployment>,
    ) -> Option<()> {
        let region_of = |node: NodeId| world.cluster().place_of(node.into()).region;
        let own = world.node(node).filter(|_| region_of(node) != region_of(store))?;
        let age = world.clock(node)?.elapsed(at).since(own.backups.writer()?.saved()?.cut);
        let cut = Time::ZERO + at.since(Time::ZERO).saturating_sub(age);
        self.age.backed_up(at, own.region(), cut);
        Some(())
    }
}

impl Monitor<Deployment> for RecentCopy {
    fn name(&self) -> &'static str {
        "recent-copy"
    }

    fn about(&self) -> &'static str {
        "if the scenario sets `copy-age`, another region has a replica or a backup that is no older"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Store(StoreEvent::Raft(_)) | Event::Balancing(_) | Event::Probed(..))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        match event {
            Event::Store(event) => {
                let age = self.age.observe(at, event);
                let Some(bound) = self.bound else { return Verdict::Ok };
                self.writes += u64::from(matches!(event, StoreEvent::Acknowledged(ack) if ack.is_write()));
                if age > bound && self.verdict.is_ok() {
                    let summary = format!(
                        "no other region has the writes of the last {bound}, which `copy-age` demands"
                    );
                    self.verdict = violation(self.name(), at, node, summary);
                }
            }
            Event::Backup(event) => {
                if let BackupEvent::Saved { store, .. } = **event {
                    self.on_saved(at, node, store, world);
                }
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, _at: Time, _world: &dyn View<Deployment>) -> Verdict {
        self.verdict.clone()
    }

    fn figures(&self) -> Vec<Figure> {
        let at_most = self.bound.map(Duration::as_secs_f64);
        self.age.figures().into_iter().map(|figure| Figure { at_most, ..figure }).collect()
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("writes", self.writes, 0))
    }
}
