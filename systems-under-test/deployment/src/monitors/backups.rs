//! Backups are recent, and in another region.

use stormglass_backup::Event as BackupEvent;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::Region;

use super::audit::Audit;
use super::{Invariant, Step};
use crate::event::Event;
use crate::layout::majority;
use crate::node::DeploymentNode;

#[derive(Clone, Default)]
pub(super) struct BackedUpElsewhere {
    audit: Audit,
    /// When each region last completed a backup elsewhere.
    saved: SortedMap<Region, Time>,
}

impl Invariant for BackedUpElsewhere {
    const NAME: &'static str = "backed-up-elsewhere";
    const CASES: &'static str = "rounds";
    const ABOUT: &'static str = "each region has a recent backup in another one, if there is one";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let (layout, region) = (step.layout, step.layout.region_of(step.node));
        if let Event::Backup(event) = event
            && let BackupEvent::Saved { store, .. } = **event
            && (layout.region_of(store) != region || layout.cluster.first_of_each_region().len() == 1)
        {
            self.saved.insert(region, step.at);
        }
        let longest = layout.settings().backup_interval * 2;
        // A new leader of the store begins a new schedule.
        self.audit.grace = layout.settings().backup_interval;
        if self.audit.needed.is_empty() {
            self.audit.needed = layout
                .stacks
                .iter()
                .flat_map(|stack| stack.replicas.iter().chain([&stack.archive]))
                .copied()
                .collect();
        }
        self.audit.run(step, &|step, _| {
            let able = |&region: &Region| {
                layout.region_works(region, &|node| step.world.node(node).is_some_and(DeploymentNode::is_on))
                    && step.is_up(layout.stacks[region].archive)
                    && !waits_for_its_data(region, step)
            };
            let age = |region| step.at.since(self.saved.get(&region).copied().unwrap_or(Time::ZERO));
            let late = layout.regions().filter(able).find(|&region| age(region) > longest)?;
            Some(format!("{} has no backup of the last {longest} in another region", layout.name(late)))
        })
    }
}

/// A wiped region gets its data only when all others answer. Until then, it must not replace its backups with an empty one.
fn waits_for_its_data(region: Region, step: &Step<'_>) -> bool {
    let replicas = |region: Region| &step.layout.stacks[region].replicas;
    let position = |node| Some(step.world.node(node)?.store.as_ref()?.state()?.position());
    replicas(region).iter().all(|&node| position(node).unwrap_or(0) == 0 && step.world.is_damaged(node))
        && step.layout.regions().any(|other| !majority(replicas(other), &|node| step.is_up(node)))
}
