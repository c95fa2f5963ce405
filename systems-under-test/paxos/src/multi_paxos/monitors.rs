//! Monitors for the invariants. They read the events, the memory and the disks of all servers, including the disks of crashed servers.

mod promises_on_disk;
mod prepared_by_majority;
mod chosen_is_final;
mod chosen_on_majority;
mod same_commands;
mod servers_catch_up;

use stormglass_core::id::NodeId;
use stormglass_core::journal::Replay;
use stormglass_core::monitor::Monitor;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;
use stormglass_kit::{Embeds, Group, GroupView, Index, MachineCommand, PartMonitor, StateMachine};

use super::acceptor::{Memory, acceptor_file};
use super::event::Event;
use super::part::MultiPaxos;
use super::settings::Settings;

/// New monitors of one group, for one run.
pub(super) fn all<M: StateMachine, S: Embeds<MultiPaxos<M>>>(
    settings: &Settings,
    group: &Group,
) -> Vec<Box<dyn Monitor<S>>> {
    vec![
        promises_on_disk::PromisesOnDisk::<M::Command>::default().lift(group),
        prepared_by_majority::PreparedByMajority::new(settings).lift(group),
        chosen_is_final::ChosenIsFinal::<M::Command>::default().lift(group),
        chosen_on_majority::ChosenOnMajority::<M::Command>::new(settings).lift(group),
        same_commands::SameCommands::default().lift(group),
        servers_catch_up::ServersCatchUp::new(settings).lift(group),
    ]
}

/// The acceptors of all instances, according to the first server that executed each change.
#[derive(Clone, Debug)]
struct Acceptors {
    window: u64,
    spares: usize,
    changes: SortedMap<Index, Vec<NodeId>>,
}

impl Acceptors {
    fn new(settings: &Settings) -> Acceptors {
        Acceptors {
            window: settings.window.into(),
            spares: settings.spares as usize,
            changes: SortedMap::new(),
        }
    }

    fn observe<C>(&mut self, event: &Event<C>) {
        if let Event::Reconfigured { index, acceptors } = event {
            self.changes.entry(index.plus(self.window)).or_insert_with(|| acceptors.clone());
        }
    }

    fn at<'a>(&'a self, index: Index, servers: &'a [NodeId]) -> &'a [NodeId] {
        let initial = &servers[..servers.len().saturating_sub(self.spares).max(1)];
        self.changes.range(..=index).next_back().map_or(initial, |(_, acceptors)| acceptors)
    }
}

/// What each acceptor would remember after a power failure. Each record is read once.
#[derive(Clone, Debug)]
struct Disks<C>(SortedMap<NodeId, File<C>>);

#[derive(Clone, Debug)]
struct File<C> {
    name: String,
    /// The checksum and the index of the first record. A new file has others.
    start: Option<[u8; 16]>,
    replay: Replay<8>,
    memory: Memory<C>,
}

impl<C> Default for Disks<C> {
    fn default() -> Disks<C> {
        Disks(SortedMap::new())
    }
}

impl<C: MachineCommand> Disks<C> {
    fn memory<M: StateMachine<Command = C>>(
        &mut self,
        server: NodeId,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> &Memory<C> {
        let File { name, start, replay, memory } = self.0.entry(server).or_insert_with(|| {
            let name = acceptor_file(group.folder());
            File { name, start: None, replay: Replay::default(), memory: Memory::default() }
        });
        let file = group.disk(server).durable(name).unwrap_or_default();
        if start.as_ref() != file.first_chunk() {
            (*start, *replay, *memory) = (file.first_chunk().copied(), Replay::default(), Memory::default());
        }
        while let Some(record) = replay.next(file) {
            // The server itself reports an invalid record.
            let _ = memory.remember(&record);
        }
        memory
    }
}
