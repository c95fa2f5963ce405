//! A primary stops serving without backups in the vault. Clients notice nothing if the local backups or the drills stop.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;

use crate::archive::RestoreError;
use crate::service::system::Layout;
use crate::service::{Backup, ServiceEvent, Settings};
use crate::{Event, Job};

/// Tracks the last backup and the last drill of each location.
#[derive(Clone, Debug)]
pub(super) struct BackupsResume {
    settings: Settings,
    /// The primary that began to serve last, and when it did so or applied a write. Each is a reason for a backup.
    primary: Option<NodeId>,
    changes: Vec<Time>,
    saved: SortedMap<NodeId, Time>,
    drilled: SortedMap<NodeId, Time>,
    cases: Coverage,
}

impl BackupsResume {
    pub(super) const fn new(settings: &Settings) -> BackupsResume {
        BackupsResume {
            settings: *settings,
            primary: None,
            changes: Vec::new(),
            saved: SortedMap::new(),
            drilled: SortedMap::new(),
            cases: Coverage::new("locations", 0, 0),
        }
    }

    /// Whether a drill must fail: nothing has been saved in its location yet, or a fault has destroyed the latest backup.
    fn has_no_backup(&self, store: NodeId, world: &dyn View<Backup>) -> bool {
        let saved = self.saved.get(&store);
        saved.is_none_or(|&saved| world.disturbances().iter().any(|it| it.explains_loss(store, saved)))
    }

    /// What a location has been waiting for in vain, if faults ended at `calm`.
    fn overdue(&self, store: NodeId, calm: Time, at: Time) -> Option<String> {
        let is_late = |since: Time, period| at.since(since.max(calm)) > self.settings.recovery() + period;
        let [saved, drilled] =
            [&self.saved, &self.drilled].map(|last| last.get(&store).copied().unwrap_or(Time::ZERO));
        if let Some(&change) = self.changes.iter().find(|&&change| change > saved)
            && is_late(change, self.settings.interval)
        {
            return Some(format!("a backup since {change}"));
        }
        is_late(drilled, self.settings.drill_interval).then(|| format!("a restore drill since {drilled}"))
    }
}

impl Monitor<Backup> for BackupsResume {
    fn name(&self) -> &'static str {
        "backups-resume"
    }

    fn about(&self) -> &'static str {
        "after faults have ended, both locations get new backups and successful restore drills again"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &ServiceEvent,
        world: &dyn View<Backup>,
    ) -> Verdict {
        match *event {
            ServiceEvent::Serving(_) => (self.primary, self.changes) = (Some(node), vec![at]),
            ServiceEvent::Applied { .. } if self.primary == Some(node) => self.changes.push(at),
            ServiceEvent::Part(Event::Saved { store, .. }) => _ = self.saved.insert(store, at),
            ServiceEvent::Part(Event::RestoreFailed { store, job: Job::Drill, ref error })
                if *error != RestoreError::Expired && !self.has_no_backup(store, world) => {}
            ServiceEvent::Part(
                Event::Restored { store, job: Job::Drill, .. }
                | Event::RestoreFailed { store, job: Job::Drill, .. },
            ) => _ = self.drilled.insert(store, at),
            _ => {}
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Backup>) -> Verdict {
        let layout = Layout::of(world.cluster());
        let runs = |id| world.node(id).is_some_and(|node| node.role() != Role::STOPPED);
        let calm = world.calm_since().unwrap_or(at);
        let had_time = at.since(calm) > self.settings.recovery() + self.settings.interval;
        for store in layout.local.into_iter().chain([layout.vault]) {
            let has_resumed = self.saved.get(&store).is_some_and(|&saved| saved > calm);
            if self.cases.count((had_time || has_resumed) && runs(store) && runs(layout.vault))
                && let Some(what) = self.overdue(store, calm, at)
            {
                return violation(
                    self.name(),
                    at,
                    store,
                    format!("all faults are over, but {store} has waited for {what}"),
                );
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
