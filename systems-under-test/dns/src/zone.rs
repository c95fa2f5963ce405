//! The zone: a state machine with numbered plans for each name, of which one is active.
//!
//! A plan has all records of a name, so they change together. The zone itself refuses old plans. A check by the sender is not enough,
//! because any time can pass between that check and the arrival of the command.

use serde::{Deserialize, Serialize};
use stormglass_core::random::mix;
use stormglass_kit::{DigestMap, StateMachine};

use crate::{DnsBug, Records};

stormglass_kit::numbers! {
    /// A name in the zone.
    pub struct Name;
    /// The number of a plan, from 1. A newer plan has a greater one.
    pub struct Version;
}

stormglass_kit::commands! {
    /// A command for the zone. Each returns the version that is active afterwards, or 0.
    pub enum ZoneCommand {
        /// Stores the first plan of a name, unless it has one.
        2 => Create {
            /// The name.
            name: Name,
            /// All records.
            records: Records,
        } "create name {name} with {records:?}",
        /// Stores a new plan: the latest one with these changes. Does nothing if the name has no plan.
        3 => Edit {
            /// The name.
            name: Name,
            /// The records that change.
            changes: Records,
        } "edit name {name}: {changes:?}",
        /// Stores a plan and makes it active, unless the active one is at least as new.
        4 => Publish {
            /// The name.
            name: Name,
            /// The number of the plan.
            version: Version,
            /// All records.
            records: Records,
        } "publish plan {version} of name {name}",
        /// Deletes old plans, except the active one.
        5 => CleanUp {
            /// The name.
            name: Name,
            /// The oldest plan to keep.
            before: Version,
        } "delete plans before {before} of name {name}",
    }
}

/// The plans of all names.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Zone {
    plans: DigestMap<(Name, Version), Records>,
    active: DigestMap<Name, Version>,
    /// Planted bugs.
    applies_stale_plans: bool,
    deletes_active_plans: bool,
}

impl Zone {
    /// An empty zone with a planted bug.
    #[must_use]
    pub fn with_bug(bug: Option<DnsBug>) -> Zone {
        Zone {
            applies_stale_plans: matches!(bug, Some(DnsBug::StalePlanApplied | DnsBug::EnactorRace)),
            deletes_active_plans: matches!(bug, Some(DnsBug::ActivePlanDeleted | DnsBug::EnactorRace)),
            ..Zone::default()
        }
    }

    /// The plan from which name servers answer.
    #[must_use]
    pub fn active(&self, name: Name) -> Option<(Version, Records)> {
        let version = self.active_version(name)?;
        Some((version, self.plans.get((name, version))?))
    }

    /// The number of the active plan.
    #[must_use]
    pub fn active_version(&self, name: Name) -> Option<Version> {
        self.active.get(name)
    }

    /// The newest plan.
    #[must_use]
    pub fn latest(&self, name: Name) -> Option<(Version, Records)> {
        let latest = self.plans.range((name, Version(0))..(name, Version(u64::MAX))).next_back();
        latest.map(|((_, version), records)| (version, records))
    }

    /// The number of the active plan of each name.
    pub(crate) fn active_versions(&self) -> impl Iterator<Item = (Name, Version)> {
        self.active.iter()
    }

    /// Whether the zone has no plans, like a replica that has not applied its log yet.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.plans.iter().next().is_none()
    }

    fn edit(&mut self, name: Name, changes: Records) {
        let Some((version, records)) = self.latest(name) else { return };
        let records =
            changes.iter().fold(records, |records, (endpoint, record)| records.with(endpoint, record));
        self.plans.insert((name, Version(version.0 + 1)), records);
    }

    fn publish(&mut self, name: Name, version: Version, records: Records) {
        if Some(version) > self.active_version(name) || self.applies_stale_plans {
            self.plans.insert((name, version), records);
            self.active.insert(name, version);
        }
    }

    fn clean_up(&mut self, name: Name, before: Version) {
        let old: Vec<_> = self.plans.range((name, Version(0))..(name, before)).collect();
        for ((_, version), _) in old {
            if Some(version) != self.active_version(name) || self.deletes_active_plans {
                self.plans.remove((name, version));
            }
        }
    }
}

impl StateMachine for Zone {
    const NAME: &'static str = "zone";
    type Command = ZoneCommand;
    type Answer = Version;

    fn apply(&mut self, command: ZoneCommand) -> Version {
        use ZoneCommand::{CleanUp, Create, Edit, Publish};
        let (Create { name, .. } | Edit { name, .. } | Publish { name, .. } | CleanUp { name, .. }) = command;
        match command {
            Create { .. } if self.latest(name).is_some() => {}
            Create { records, .. } => self.plans.insert((name, Version(1)), records),
            Edit { changes, .. } => self.edit(name, changes),
            Publish { version, records, .. } => self.publish(name, version, records),
            CleanUp { before, .. } => self.clean_up(name, before),
        }
        self.active_version(name).unwrap_or_default()
    }

    fn read(&self, _command: ZoneCommand) -> Option<Version> {
        None
    }

    fn digest(&self) -> u64 {
        mix(self.plans.digest(), self.active.digest())
    }
}
