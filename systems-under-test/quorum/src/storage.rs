//! The durable state of a node. Messages leave only when all earlier changes are on the disk.

use std::collections::VecDeque;

use stormglass_core::journal::{Journal, Position};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{DISK_RETRY, RecoveryError};

use crate::horizon::Marks;
use crate::message::{Cell, Event, Message, Timer};
use crate::{Content, Quorum};

pub(crate) const JOURNAL: &str = "cells";

/// A record of the journal.
#[derive(Clone, Copy)]
pub(crate) enum Change {
    Put(u64, Cell),
    Remove(u64),
    Marks(Marks),
}

impl Change {
    fn encode(self) -> [u64; 4] {
        match self {
            Change::Put(key, Cell { version, content }) => {
                [1 + u64::from(content.is_tombstone()), key, version, content.number()]
            }
            Change::Remove(key) => [3, key, 0, 0],
            Change::Marks(Marks { clock, sealed, settled }) => [4, clock, sealed, settled],
        }
    }

    pub(crate) const fn decode(words: [u64; 4]) -> Option<Change> {
        Some(match words {
            [1, key, version, number] => Change::Put(key, Cell { version, content: Content::Value(number) }),
            [2, key, version, number] => {
                Change::Put(key, Cell { version, content: Content::Tombstone(number) })
            }
            [3, key, ..] => Change::Remove(key),
            [4, clock, sealed, settled] => Change::Marks(Marks { clock, sealed, settled }),
            _ => return None,
        })
    }
}

/// The result of all changes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Table {
    /// The cell of a key that this node does not replicate is a hint.
    pub(crate) cells: SortedMap<u64, Cell>,
    pub(crate) marks: Marks,
}

impl Table {
    fn apply(&mut self, change: Change) {
        match change {
            Change::Put(key, cell) => {
                self.cells.insert(key, cell);
                self.marks.clock = self.marks.clock.max(cell.version);
            }
            Change::Remove(key) => _ = self.cells.remove(&key),
            Change::Marks(marks) => self.marks = marks,
        }
    }
}

/// What waits for the disk.
#[derive(Clone, Debug)]
pub(crate) enum Output {
    Send(Address, Message),
    Emit(Event),
}

impl Output {
    pub(crate) fn release(self, cx: &mut Context<'_, Quorum>) {
        match self {
            Output::Send(to, message) => {
                if let Message::Ack { key, cell } = message {
                    cx.point("before-ack");
                    cx.emit(Event::Acknowledged { key, cell });
                }
                cx.send(to, message);
            }
            Output::Emit(event) => cx.emit(event),
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Storage {
    pub(crate) table: Table,
    journal: Journal<4>,
    waiting: VecDeque<(Position, Output)>,
}

impl Storage {
    pub(crate) fn open(cx: &mut Context<'_, Quorum>) -> Result<Storage, RecoveryError> {
        let mut table = Table::default();
        let journal =
            Journal::open(JOURNAL, cx, |&words| Change::decode(words).map(|change| table.apply(change)))?;
        Ok(Storage { table, journal, waiting: VecDeque::new() })
    }

    pub(crate) fn get(&self, key: u64) -> Option<Cell> {
        self.table.cells.get(&key).copied()
    }

    pub(crate) fn change(&mut self, change: Change) {
        self.table.apply(change);
        self.journal.append(&change.encode());
    }

    pub(crate) fn when_durable(&mut self, output: Output) {
        self.waiting.push_back((self.journal.end(), output));
    }

    pub(crate) fn send(&mut self, to: impl Into<Address>, message: Message) {
        self.when_durable(Output::Send(to.into(), message));
    }

    /// Runs after every input.
    pub(crate) fn flush(&mut self, cx: &mut Context<'_, Quorum>) {
        if self.journal.flush(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
        while let Some((_, output)) =
            self.waiting.pop_front_if(|(position, _)| *position <= self.journal.durable())
        {
            output.release(cx);
        }
    }

    pub(crate) fn on_synced(&mut self, sync: SyncId, result: &Result<(), DiskError>) {
        self.journal.on_synced(sync, result);
    }
}
