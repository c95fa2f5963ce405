//! Repair soon hides what a node has lost in a restart. Until then, its quorums are too small.

use stormglass_core::coverage::Coverage;
use stormglass_core::journal::Replay;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::Restarts;

use crate::horizon::Marks;
use crate::message::{Cell, Event};
use crate::ring::Ring;
use crate::storage::{Change, JOURNAL, Table};
use crate::{Quorum, Settings};

/// Compares a restarted node with what it has told others.
#[derive(Clone, Debug)]
pub(super) struct VersionsKept {
    settings: Settings,
    nodes: SortedMap<NodeId, Promises>,
    restarts: Restarts,
}

#[derive(Clone, Debug, Default)]
struct Promises {
    /// The greatest acknowledged cell of each key.
    acknowledged: SortedMap<u64, Cell>,
    /// The greatest stored tombstone of each key.
    deleted: SortedMap<u64, Cell>,
    /// The durable marks at the last crash.
    marks: Marks,
    journal: Replay<4>,
}

impl VersionsKept {
    pub(super) fn new(settings: Settings) -> VersionsKept {
        VersionsKept { settings, nodes: SortedMap::new(), restarts: Restarts::default() }
    }
}

impl Monitor<Quorum> for VersionsKept {
    fn name(&self) -> &'static str {
        "versions-kept"
    }

    fn about(&self) -> &'static str {
        "a restarted node has its marks, and the versions and hints that it acknowledged, unless it has purged them or handed them off"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Quorum>) -> Verdict {
        match *event {
            Event::Acknowledged { key, cell } => {
                raise(&mut self.nodes.entry(node).or_default().acknowledged, key, cell);
            }
            Event::Stored { key, cell, .. } if cell.content.is_tombstone() => {
                raise(&mut self.nodes.entry(node).or_default().deleted, key, cell);
            }
            _ => {}
        }
        let recovered = |id| Some(&world.node(id)?.boot.running()?.storage.table);
        self.restarts.check(self.name(), at, recovered, |id, table| {
            forgotten(id, table, &self.nodes, &Ring::new(&self.settings, world.cluster()))
        })
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, world: &dyn View<Quorum>) -> Verdict {
        let (own, file) =
            (self.nodes.entry(node).or_default(), world.disk(node).durable(JOURNAL).unwrap_or_default());
        while let Some(words) = own.journal.next(file) {
            if let Some(Change::Marks(marks)) = Change::decode(words) {
                own.marks = marks;
            }
        }
        self.restarts.on_crash(node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.restarts.coverage())
    }
}

fn raise(cells: &mut SortedMap<u64, Cell>, key: u64, cell: Cell) {
    let greatest = cells.entry(key).or_insert(cell);
    *greatest = cell.max(*greatest);
}

fn forgotten(
    node: NodeId,
    table: &Table,
    nodes: &SortedMap<NodeId, Promises>,
    ring: &Ring,
) -> Option<String> {
    let (own, marks) = (nodes.get(&node)?, table.marks);
    if marks.clock < own.marks.clock || marks.sealed < own.marks.sealed || marks.settled < own.marks.settled {
        return Some(format!("its {:?}: it has {marks:?}", own.marks));
    }
    let (key, cell) = own.acknowledged.iter().find(|&(&key, cell)| {
        let covers = |cells: &SortedMap<u64, Cell>| cells.get(&key) >= Some(cell);
        let may_be_gone = match ring.is_replica(node, key) {
            true => covers(&own.deleted) && cell.version <= marks.settled && !table.cells.contains_key(&key),
            false => ring
                .replicas(key)
                .iter()
                .all(|id| nodes.get(id).is_some_and(|other| covers(&other.acknowledged))),
        };
        !covers(&table.cells) && !may_be_gone
    })?;
    Some(format!("{cell:?} of key {key}, which it had acknowledged"))
}
