//! The invariants of nodes and disks. They hold in every mode.

mod versions_kept;

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::latest_first;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;

use crate::message::{Cell, Event, Source};
use crate::ring::Ring;
use crate::storage::{Change, JOURNAL};
use crate::{Mode, Quorum, Settings};

pub(crate) fn all(settings: Settings) -> Vec<Box<dyn Monitor<Quorum>>> {
    vec![
        Box::new(AcknowledgedOnDisk::default()),
        Box::new(NoRegress { settings, promised: SortedMap::new(), judged: 0 }),
        Box::new(Convergence { settings, cases: Coverage::new("keys", 0, 0), ..Convergence::default() }),
        Box::new(versions_kept::VersionsKept::new(settings)),
    ]
}

#[derive(Clone, Default)]
struct AcknowledgedOnDisk {
    judged: u64,
}

impl Monitor<Quorum> for AcknowledgedOnDisk {
    fn name(&self) -> &'static str {
        "acknowledged-on-disk"
    }

    fn about(&self) -> &'static str {
        "a node acknowledges a version only if it, or a later one, would survive a power failure"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Quorum>) -> Verdict {
        let Event::Acknowledged { key, cell } = *event else { return Verdict::Ok };
        let journal = world.disk(node).durable(JOURNAL).unwrap_or_default();
        let covers = |change| matches!(change, Change::Put(other, held) if other == key && held.version >= cell.version);
        self.judged += 1;
        if latest_first(journal).filter_map(Change::decode).any(covers) {
            return Verdict::Ok;
        }
        violation(
            self.name(),
            at,
            format!("key {key}"),
            format!("{node} acknowledged {cell:?}, which is not on its disk"),
        )
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("acknowledgements", self.judged, 0))
    }
}

#[derive(Clone)]
struct NoRegress {
    settings: Settings,
    /// The greatest cell of each key that a node has acknowledged or purged.
    promised: SortedMap<(NodeId, u64), Cell>,
    judged: u64,
}

impl Monitor<Quorum> for NoRegress {
    fn name(&self) -> &'static str {
        "no-resurrection"
    }

    fn about(&self) -> &'static str {
        "a replica never returns to a version that was overwritten or deleted there"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Quorum>) -> Verdict {
        match *event {
            Event::Acknowledged { key, cell } | Event::Purged { key, cell } => {
                let promised = self.promised.entry((node, key)).or_insert(cell);
                *promised = cell.max(*promised);
            }
            Event::Stored { key, cell, .. } => {
                let promised = self.promised.get(&(node, key));
                self.judged += u64::from(promised.is_some());
                if let Some(later) = promised.filter(|&&later| cell < later)
                    && Ring::new(&self.settings, world.cluster()).is_replica(node, key)
                {
                    return violation(
                        self.name(),
                        at,
                        format!("key {key}"),
                        format!("{node} stored {cell:?}, after it had {later:?}"),
                    );
                }
            }
            Event::Unreadable => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("stored versions", self.judged, 0))
    }
}

#[derive(Clone, Default)]
struct Convergence {
    settings: Settings,
    keys: SortedMap<u64, Greatest>,
    last_write: Time,
    /// The stored cells, by [`Source`].
    stored: [u32; 4],
    purged: u32,
    compared: usize,
    cases: Coverage,
}

/// The greatest cells of one key on any node.
#[derive(Clone, Copy, Default)]
struct Greatest {
    acknowledged: Option<Cell>,
    tombstone: Option<Cell>,
}

/// A node, a key, and its cell before the write that ends a quiet time.
type Undo = Option<(NodeId, u64, Option<Cell>)>;

impl Convergence {
    /// Checks all keys if there has been no fault and no write for long enough.
    fn compare(&mut self, at: Time, undo: Undo, world: &dyn View<Quorum>) -> Verdict {
        // Hints, clocks, sealed and settled versions take two rounds each.
        let bound = self.settings.anti_entropy * 8 + self.settings.tombstone_grace * 2;
        if world.calm_since().is_none_or(|calm| at < calm.max(self.last_write) + bound) {
            // Writes follow each other closely in every run, so only the end of the run counts.
            if undo.is_none() {
                self.cases.excused += self.keys.len() as u64;
            }
            return Verdict::Ok;
        }
        self.compared += self.keys.len();
        let ring = Ring::new(&self.settings, world.cluster());
        let is_running = |&node: &NodeId| world.node(node).is_some_and(|node| node.boot.running().is_some());
        for &key in self.keys.keys() {
            self.cases.count(ring.preference_list(key).iter().all(is_running));
        }
        let mut mistakes = self
            .keys
            .iter()
            .filter_map(|(&key, &greatest)| Some((key, self.mistake(key, greatest, &ring, undo, world)?)));
        mistakes
            .next()
            .map_or(Verdict::Ok, |(key, summary)| violation(self.name(), at, format!("key {key}"), summary))
    }

    /// What is wrong with a key after a quiet time.
    fn mistake(
        &self,
        key: u64,
        greatest: Greatest,
        ring: &Ring,
        undo: Undo,
        world: &dyn View<Quorum>,
    ) -> Option<String> {
        let held = |node| match undo {
            Some((writer, written, before)) if (writer, written) == (node, key) => Some(before),
            _ => Some(world.node(node)?.boot.running()?.storage.get(key)),
        };
        let text = |cell: Option<Cell>| cell.map_or("nothing".to_owned(), |cell| format!("{cell:?}"));
        let first = ring.replicas(key)[0];
        let cell = held(first)?;
        for &node in ring.preference_list(key) {
            match (ring.is_replica(node, key), held(node)?) {
                (true, other) if other != cell => {
                    return Some(format!("{first} has {}, but {node} has {}", text(cell), text(other)));
                }
                (false, Some(hint)) => return Some(format!("{node} has not handed off {hint:?}")),
                _ => {}
            }
        }
        if cell.or(greatest.tombstone) < greatest.acknowledged {
            return Some(format!(
                "a node acknowledged {}, but all replicas have {}",
                text(greatest.acknowledged),
                text(cell)
            ));
        }
        let left = cell.filter(|cell| cell.content.is_tombstone() && self.settings.mode != Mode::Abd);
        left.map(|tombstone| format!("{tombstone:?} was not purged"))
    }
}

impl Monitor<Quorum> for Convergence {
    fn name(&self) -> &'static str {
        "replicas-converge"
    }

    fn about(&self) -> &'static str {
        "after faults and writes have ended, all replicas have the greatest version, and hints and tombstones are gone"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Quorum>) -> Verdict {
        let mut verdict = Verdict::Ok;
        match *event {
            Event::Stored { key, cell, by, replaced } => {
                self.stored[by as usize] += 1;
                if by == Source::Write {
                    verdict = self.compare(at, Some((node, key, replaced)), world);
                    self.last_write = at;
                }
                let tombstone = &mut self.keys.entry(key).or_default().tombstone;
                *tombstone = cell.content.is_tombstone().then_some(cell).max(*tombstone);
            }
            Event::Acknowledged { key, cell } => {
                let acknowledged = &mut self.keys.entry(key).or_default().acknowledged;
                *acknowledged = Some(cell).max(*acknowledged);
            }
            Event::Purged { .. } => self.purged += 1,
            Event::Unreadable => {}
        }
        verdict
    }

    fn on_end(&mut self, at: Time, world: &dyn View<Quorum>) -> Verdict {
        self.compare(at, None, world)
    }

    fn figures(&self) -> Vec<Figure> {
        let stored = |by: Source| f64::from(self.stored[by as usize]);
        vec![
            Figure::count("repaired by reads", stored(Source::ReadRepair)),
            Figure::count("repaired by hints", stored(Source::HandOff)),
            Figure::count("repaired by anti-entropy", stored(Source::AntiEntropy)),
            Figure::count("tombstones purged", f64::from(self.purged)),
            Figure::count("keys checked for convergence", self.compared as f64),
        ]
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }
}
