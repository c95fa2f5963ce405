//! Backups are recent, in another region, and contain what the store had.

use stormglass_backup::Event as BackupEvent;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::Region;
use stormglass_kit::StateMachine;

use super::audit::Audit;
use super::{Invariant, Step};
use crate::Event;
use crate::backups::values_of;

#[derive(Clone, Default)]
pub(super) struct BackedUpElsewhere {
    audit: Audit,
    /// When each region last completed a backup elsewhere.
    saved: SortedMap<Region, Time>,
    /// The object store and the digest of each copy. The digest is unknown if the node crashed in that step.
    copies: Vec<(NodeId, Option<u64>)>,
}

impl Invariant for BackedUpElsewhere {
    const NAME: &'static str = "backed-up-elsewhere";
    const CASES: &'static str = "rounds";
    const ABOUT: &'static str = "each region has a recent backup in another one, if there is one, and drills restore a state that its store had";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let (layout, region) = (step.layout, step.layout.region_of(step.node));
        match event {
            Event::BackingUp => {
                let state = step.world.node(step.node).and_then(|node| node.store.as_ref()?.state());
                self.copies
                    .push((layout.stacks[region].archive, state.map(|state| values_of(state).digest())));
            }
            Event::Backup(event) => match **event {
                BackupEvent::Saved { store, .. }
                    if layout.region_of(store) != region
                        || layout.cluster.first_of_each_region().len() == 1 =>
                {
                    self.saved.insert(region, step.at);
                }
                BackupEvent::Restored { store, digest, .. }
                    if ![Some(digest), None].iter().any(|&it| self.copies.contains(&(store, it))) =>
                {
                    return Err(format!("a drill has restored values from {store} that the store never had"));
                }
                _ => {}
            },
            _ => {}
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
                layout.region_works(region, &|node| step.is_up(node))
                    && step.is_up(layout.stacks[region].archive)
            };
            let age = |region| step.at.since(self.saved.get(&region).copied().unwrap_or(Time::ZERO));
            let late = layout.regions().filter(able).find(|&region| age(region) > longest)?;
            Some(format!("{} has no backup of the last {longest} in another region", layout.name(late)))
        })
    }
}
