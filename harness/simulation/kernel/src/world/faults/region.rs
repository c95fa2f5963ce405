//! Faults of regions and zones.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{CausalId, Draws};
use stormglass_plan::fault::{Fault, RegionOutage, Target, ZoneOutage};

use crate::world::control::Control;

impl dyn Control + '_ {
    pub(super) fn begin_region_fault(
        &mut self,
        index: usize,
        id: CausalId,
        fault: &Fault,
        draws: &mut Draws,
    ) {
        let region = |name: &Option<String>| name.clone().map_or(Target::OneRegion, Target::Region);
        match fault {
            Fault::RegionOutage(RegionOutage { region: name, unsynced }) => {
                self.outage(index, id, &region(name), *unsynced, draws);
            }
            Fault::ZoneOutage(ZoneOutage { zone, unsynced }) => {
                let target = zone.clone().map_or(Target::OneZone, Target::Zone);
                self.outage(index, id, &target, *unsynced, draws);
            }
            _ => self.begin_link_fault(index, id, fault, draws),
        }
    }

    pub(super) fn end_region_fault(&mut self, index: usize, id: CausalId, fault: &Fault, on: &[usize]) {
        match fault {
            Fault::RegionOutage(_) | Fault::ZoneOutage(_) => {
                for &host in on {
                    self.end_downtime(index, host as u32, self.child_for(id, host));
                }
            }
            _ => self.restore_links(index),
        }
    }

    fn outage(
        &mut self,
        index: usize,
        id: CausalId,
        target: &Target,
        unsynced: CrashLoss,
        draws: &mut Draws,
    ) {
        let on = self.resolve(target, draws);
        self.record_begin(index, id, &on);
        for &host in &on {
            self.crash_node(index, host as u32, unsynced, self.child_for(id, host));
        }
    }
}
