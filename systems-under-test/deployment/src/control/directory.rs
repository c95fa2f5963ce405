//! What the controllers agree on: the primary, the drained regions, the zone of DNS, and the open alerts.

use serde::{Deserialize, Serialize};
use stormglass_cross_region::{Appointment, Epoch, Region, Takeover};
use stormglass_dns::{Name, Records, Version, Zone, ZoneCommand};
use stormglass_kit::{StateMachine, digest_encoded};

use super::Alert;
use crate::layout::Layout;

/// The replicated state of the controllers.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Directory {
    pub(crate) appointment: Appointment,
    /// The latest epoch whose primary has passed its probes.
    pub(crate) verified: Epoch,
    /// The active regions that get no traffic.
    pub(crate) drained: Vec<Region>,
    pub(crate) zone: Zone,
    /// The open alerts, with the numbers of their pages.
    pub(crate) alerts: Vec<(u64, Alert)>,
    pages: u64,
    /// The region that is primary whenever it is healthy.
    pub(crate) home: Region,
    /// The drained regions that only an operator restores.
    pub(crate) held: Vec<Region>,
    /// Whether the machines of standby regions should run.
    pub(crate) standby_started: bool,
}

stormglass_kit::commands! {
    /// A change of the directory. Repeating it has no effect.
    pub enum Change {
        /// Begins the epoch after `after`, if that is the latest one.
        2 => Appoint {
            /// The epoch that the controller knows.
            after: Epoch,
            /// The new primary region.
            primary: u64,
            /// How it takes over.
            takeover: Takeover,
        } "{takeover} to region {primary} after epoch {after}",
        /// Records that a primary has passed its probes.
        3 => Verify {
            /// Its epoch.
            epoch: Epoch,
        } "verify epoch {epoch}",
        /// Takes traffic away from an active region.
        4 => Drain {
            /// The region.
            region: u64,
        } "drain region {region}",
        /// Returns traffic to a drained region.
        5 => Restore {
            /// The region.
            region: u64,
        } "restore region {region}",
        /// Replaces the records of a name, unless it has this version or a later one.
        6 => Publish {
            /// The name.
            name: Name,
            /// The version.
            version: Version,
            /// The records.
            records: Records,
        } "publish {records:?} as plan {version} of name {name}",
        /// Opens an alert.
        7 => Open {
            /// The alert.
            alert: Alert,
        } "open {alert:?}",
        /// Closes an alert.
        8 => Close {
            /// The number of its page.
            page: u64,
        } "close page {page}",
        /// Makes a region the one that is primary whenever it is healthy.
        9 => Prefer {
            /// The region.
            region: u64,
        } "prefer region {region}",
        /// Drains an active region until it is released, unless it is the last one.
        10 => Hold {
            /// The region.
            region: u64,
            /// The number of regions.
            regions: u64,
        } "hold region {region}",
        /// Lets controllers restore a region that was held.
        11 => Release {
            /// The region.
            region: u64,
        } "release region {region}",
        /// Starts the machines of the standby regions.
        12 => StartStandby {
            /// The epoch that the controller knows.
            epoch: Epoch,
        } "start the standby in epoch {epoch}",
    }
}

impl Directory {
    pub(crate) fn new(zone: Zone) -> Directory {
        Directory { zone, ..Directory::default() }
    }

    /// The regions that should get the traffic.
    pub(crate) fn active(&self, layout: &Layout) -> Vec<Region> {
        match layout.settings().is_active_active() {
            true => layout.regions().filter(|region| !self.drained.contains(region)).collect(),
            false => vec![self.appointment.primary],
        }
    }

    /// The regions to which DNS sends the clients of a region, with their weights.
    pub(crate) fn routes(&self, clients: Region) -> impl Iterator<Item = (Region, u64)> {
        let records = self.zone.active(Name(clients as u64)).map_or(Records::NONE, |(_, records)| records);
        let primaries = records.iter().filter(|(_, record)| !record.is_backup());
        primaries.map(|(endpoint, record)| (usize::from(endpoint.0), record.weight()))
    }

    /// The regions to which DNS sends any clients.
    pub(crate) fn routed(&self, layout: &Layout) -> Vec<Region> {
        let routes = || (0..layout.cluster.region_count()).flat_map(|clients| self.routes(clients));
        layout.regions().filter(|&region| routes().any(|(to, _)| to == region)).collect()
    }

    pub(crate) fn is_verified(&self) -> bool {
        self.verified == self.appointment.epoch
    }
}

impl StateMachine for Directory {
    const NAME: &'static str = "region-directory";
    type Command = Change;
    /// The latest epoch.
    type Answer = u64;

    fn apply(&mut self, change: Change) -> u64 {
        match change {
            Change::Appoint { after, primary, takeover } if after == self.appointment.epoch => {
                self.appointment =
                    Appointment { epoch: Epoch(after.0 + 1), primary: primary as Region, takeover };
            }
            Change::Verify { epoch } => self.verified = self.verified.max(epoch),
            Change::Drain { region } if !self.drained.contains(&(region as Region)) => {
                self.drained.push(region as Region);
            }
            Change::Restore { region } if !self.held.contains(&(region as Region)) => {
                self.drained.retain(|&other| other != region as Region);
            }
            Change::Publish { name, version, records } => {
                self.zone.apply(ZoneCommand::Publish { name, version, records });
                self.zone.apply(ZoneCommand::CleanUp { name, before: version });
            }
            Change::Open { alert } if self.alerts.iter().all(|&(_, open)| open != alert) => {
                self.pages += 1;
                self.alerts.push((self.pages, alert));
            }
            Change::Close { page } => self.alerts.retain(|&(other, _)| other != page),
            Change::Prefer { region } => self.home = region as Region,
            Change::Hold { region, regions }
                if (0..regions)
                    .any(|other| other != region && !self.drained.contains(&(other as Region))) =>
            {
                self.held.push(region as Region);
                self.apply(Change::Drain { region });
            }
            Change::Release { region } => self.held.retain(|&other| other != region as Region),
            Change::StartStandby { .. } => self.standby_started = true,
            Change::Hold { .. }
            | Change::Restore { .. }
            | Change::Appoint { .. }
            | Change::Drain { .. }
            | Change::Open { .. } => {}
        }
        self.appointment.epoch.0
    }

    fn read(&self, _change: Change) -> Option<u64> {
        None
    }

    /// The first plan of each name is not replicated. Each controller derives it from its own settings, until a leader publishes another one.
    fn digest(&self) -> u64 {
        let plans = (0..).map(Name).map_while(|name| self.zone.active(name));
        let published: Vec<_> = plans.map(|plan| (plan.0 > Version(1)).then_some(plan)).collect();
        let Directory { appointment, verified, drained, zone: _, alerts, pages, home, held, standby_started } =
            self;
        digest_encoded(&(
            appointment,
            verified,
            drained,
            published,
            alerts,
            pages,
            home,
            held,
            standby_started,
        ))
    }
}
