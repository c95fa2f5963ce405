//! The records of DNS for the clients of each region.
//!
//! Clients go to the nearest active region that has room. If none has, they are spread by capacity, and servers shed what they cannot
//! serve. All other regions are backups, weighted by capacity, so a name server can fail over without a new plan.

use stormglass_cross_region::Region;
use stormglass_dns::{Endpoint, Name, Record, Records, Version};

use super::{Change, Directory};
use crate::DeploymentBug;
use crate::layout::Layout;

/// The changes that make the zone match the active regions.
pub(super) fn changes(directory: &Directory, layout: &Layout) -> Vec<Change> {
    let mut changes = Vec::new();
    for (name, clients) in (0..).map(Name).zip(assign(&directory.active(layout), layout)) {
        let (version, current) = directory.zone.active(name).unwrap_or((Version(0), Records::NONE));
        let records = records(&clients, layout);
        if records != current {
            changes.push(Change::Publish { name, version: Version(version.0 + 1), records });
        }
    }
    changes
}

/// How many clients of each region go to each region.
fn assign(active: &[Region], layout: &Layout) -> Vec<Vec<usize>> {
    let mut load = vec![0; layout.stacks.len()];
    let mut assigned = vec![load.clone(); layout.cluster.region_count()];
    let origins = layout.cluster.clients().map(|client| layout.region_of(client));
    // Clients in an active region get its room first.
    let (local, remote): (Vec<Region>, Vec<Region>) = origins.partition(|origin| active.contains(origin));
    for origin in local.into_iter().chain(remote) {
        let overload = |region: Region| match layout.has(DeploymentBug::CapacityBlind) {
            true => 0,
            false => ((load[region] + 1) * 1_000_000 / layout.capacity(region)).saturating_sub(1_000_000),
        };
        if let Some(&best) =
            active.iter().min_by_key(|&&region| (overload(region), layout.latency(origin, region)))
        {
            load[best] += 1;
            assigned[origin][best] += 1;
        }
    }
    assigned
}

fn records(clients: &[usize], layout: &Layout) -> Records {
    let capacities: Vec<usize> = layout.regions().map(|region| layout.capacity(region)).collect();
    layout.regions().fold(Records::NONE, |records, region| {
        let record = match clients[region] {
            0 => Record::backup(weight(&capacities, region)),
            _ => Record::primary(weight(clients, region)),
        };
        records.with(Endpoint(region as u8), record)
    })
}

/// One of several amounts, scaled down if the largest does not fit into a record.
fn weight(amounts: &[usize], index: usize) -> u8 {
    let limit = usize::from(Record::MAX_WEIGHT);
    (amounts[index] * limit).div_ceil(amounts.iter().copied().fold(limit, usize::max)) as u8
}
