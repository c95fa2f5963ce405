//! Lag: the true time from the commit of a record in one region to its commit in another. Without faults it must be bounded.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::PartMonitor;

use super::{CopyAge, Nodes, regions_of, state_of, violation};
use crate::{Epoch, RecordId, Region, Store, StoreEvent, StoreSettings};

#[derive(Clone)]
pub(super) struct Convergence {
    /// How long a record may take without faults: elections, the search for the new leaders, and a backlog.
    bound: Duration,
    /// When each record was added, by its region in active–active mode, and by its epoch otherwise.
    added: SortedMap<(Epoch, Region), Vec<(u64, Time)>>,
    /// How many of these each region has received.
    received: SortedMap<(Region, (Epoch, Region)), usize>,
    copies: u64,
    total: Duration,
    longest: Duration,
    copy_age: CopyAge,
    coverage: Coverage,
}

impl Convergence {
    pub(super) fn new(settings: &StoreSettings) -> Convergence {
        Convergence {
            bound: settings.raft.election_timeout_max * 5 + settings.link_timeout * 4,
            added: SortedMap::new(),
            received: SortedMap::new(),
            copies: 0,
            total: Duration::ZERO,
            longest: Duration::ZERO,
            copy_age: CopyAge::new(settings),
            coverage: Coverage::new("runs", 0, 0),
        }
    }

    /// A node reports fewer records of its own region than were added. Those that a wipe destroyed before they were copied are due nowhere.
    fn forget_wiped(&mut self, source: (Epoch, Region), has: u64, node: NodeId, nodes: Nodes<'_>) {
        let Some(added) = self.added.get_mut(&source) else { return };
        let received = self.received.iter().filter(|((_, of), _)| *of == source);
        let copied = received.map(|(_, &count)| count).max().unwrap_or(0);
        let is_wiped =
            |at| nodes.disturbances().iter().any(|it| it.does(Harm::Wipes) && it.explains_loss(node, at));
        while added.len() > copied
            && added.pop_if(|&mut (position, at)| position > has && is_wiped(at)).is_some()
        {}
    }

    /// The record that each stream should have brought to all regions. Records of earlier epochs precede it, or are lost.
    fn due(&self, at: Time) -> impl Iterator<Item = (Region, RecordId, Time)> {
        let latest = self.added.last_key_value().map(|(&(epoch, _), _)| epoch);
        self.added.iter().filter_map(move |(&(epoch, origin), added)| {
            let &(position, time) = added.iter().rfind(|&&(_, time)| time + self.bound <= at)?;
            (Some(epoch) == latest).then_some((origin, RecordId { epoch, position }, time))
        })
    }
}

impl PartMonitor<Store> for Convergence {
    fn name(&self) -> &'static str {
        "regions-converge"
    }

    fn about(&self) -> &'static str {
        "when faults have ended, every region receives all records"
    }

    fn reads(&self, event: &StoreEvent) -> bool {
        !matches!(event, StoreEvent::Raft(_))
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &StoreEvent, nodes: Nodes<'_>) -> Verdict {
        self.copy_age.observe(at, event);
        let StoreEvent::Stored { region, epoch, origin, last } = *event else { return Verdict::Ok };
        let source = (last.epoch, origin);
        if region == origin && [epoch, Epoch(0)].contains(&last.epoch) {
            self.forget_wiped(source, last.position, node, nodes);
        }
        if region == origin && last.position > 0 && [epoch, Epoch(0)].contains(&last.epoch) {
            let added = self.added.entry(source).or_default();
            let first = added.last().map_or(last.position, |&(position, _)| position + 1);
            added.extend((first..=last.position).map(|position| (position, at)));
        } else if let Some(added) = self.added.get(&source).filter(|_| region != origin) {
            let received = self.received.entry((region, source)).or_default();
            while let Some(&(_, time)) =
                added.get(*received).filter(|&&(position, _)| position <= last.position)
            {
                *received += 1;
                self.copies += 1;
                self.total += at.since(time);
                self.longest = self.longest.max(at.since(time));
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, nodes: Nodes<'_>) -> Verdict {
        let calm = nodes
            .disturbances()
            .iter()
            .all(|it| !it.hinders() || it.fault.until.is_some_and(|until| until + self.bound <= at));
        let Some(regions) = regions_of(nodes).filter(|_| self.coverage.count(calm)) else {
            return Verdict::Ok;
        };
        for (origin, record, added) in self.due(at) {
            // The machines of a standby region may not have been started.
            let runs =
                |&region: &Region| regions.nodes(region).iter().any(|&node| nodes.part(node).is_some());
            for region in (0..regions.count()).filter(runs) {
                let mut states = regions.nodes(region).iter().filter_map(|&node| state_of(node, nodes));
                if !states.any(|state| state.streams[state.stream_of(origin)].lineage.contains(record)) {
                    let summary = format!(
                        "region {region} still lacks {record:?}, which region {origin} added at {added}"
                    );
                    return violation(self.name(), at, format!("region {region}"), summary);
                }
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.coverage)
    }

    fn figures(&self) -> Vec<Figure> {
        let mut figures = self.copy_age.figures();
        if self.copies > 0 {
            figures.extend([
                Figure::time("lag", self.total / self.copies),
                Figure::time("longest lag", self.longest),
            ]);
        }
        figures
    }
}
