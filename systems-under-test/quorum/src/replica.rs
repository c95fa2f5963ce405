//! A running node: it keeps the greatest cell of each key, hands off hints (Dynamo, §4.6), and compares its cells with others (§4.7).

use stormglass_core::prelude::*;
use stormglass_core::random::mix;
use stormglass_core::sorted::SortedMap;

use crate::horizon::{Horizon, Marks};
use crate::message::{Cell, Event, Message, Source, Timer};
use crate::ring::Ring;
use crate::storage::{Change, Output, Storage};
use crate::{Mode, Quorum, QuorumBug, conditions};

#[derive(Clone, Debug)]
pub(crate) struct Replica {
    system: Quorum,
    me: NodeId,
    ring: Ring,
    pub(crate) storage: Storage,
    horizon: Horizon,
    /// The clock at the start of the current grace period.
    next_seal: u64,
    /// For each hint, the replicas that have acknowledged it. It stays until all have.
    handed_off: SortedMap<u64, Vec<NodeId>>,
}

impl Replica {
    pub(crate) fn start(
        system: Quorum,
        me: NodeId,
        cluster: &Cluster,
        storage: Storage,
        cx: &mut Context<'_, Quorum>,
    ) -> Replica {
        let settings = system.settings;
        let first_round = Duration::from_nanos(cx.rng().below(settings.anti_entropy.as_nanos()));
        cx.set_timer(Timer::AntiEntropy, first_round);
        let first_seal = cx.first_period(settings.tombstone_grace);
        if settings.mode != Mode::Abd {
            cx.set_timer(Timer::Seal, first_seal);
        }
        let (ring, horizon) = (Ring::new(&settings, cluster), Horizon::new(cluster.peers(me)));
        // A version is sealed only after a whole period of grace.
        let Marks { clock, sealed, .. } = storage.table.marks;
        let next_seal = if first_seal < settings.tombstone_grace { sealed } else { clock };
        Replica { system, me, ring, storage, horizon, next_seal, handed_off: SortedMap::new() }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Quorum>) {
        match (message, from.node()) {
            (Message::Get { id, key }, _) => {
                let (cell, clock) = (self.storage.get(key), self.storage.table.marks.clock);
                self.storage.send(from, Message::Got { id, cell, clock });
            }
            (Message::Put { key, cell, by }, _) => self.on_put(from, key, cell, by, cx),
            (Message::Ack { key, cell }, Some(peer)) => self.on_handed_off(peer, key, cell),
            (Message::Digest { digest, marks }, Some(peer)) if digest == self.digest(peer) => {
                self.horizon.merged(peer, marks);
            }
            (Message::Digest { .. }, Some(peer)) => {
                self.storage.send(
                    peer,
                    Message::Cells { cells: self.shared(peer).collect(), marks: self.announced() },
                );
            }
            (Message::Cells { cells, marks }, Some(peer)) => {
                cells.into_iter().for_each(|(key, cell)| self.merge(key, cell, Source::AntiEntropy, cx));
                self.horizon.merged(peer, marks);
            }
            _ => {}
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Quorum>) {
        let marks = self.storage.table.marks;
        match timer {
            Timer::AntiEntropy => {
                cx.set_timer(timer, self.system.settings.anti_entropy);
                self.set_marks(self.horizon.advance(marks));
                self.purge();
                self.hand_off();
                let marks = self.announced();
                for peer in self.horizon.peers() {
                    self.storage.send(peer, Message::Digest { digest: self.digest(peer), marks });
                }
            }
            Timer::Seal => {
                cx.set_timer(timer, self.system.settings.tombstone_grace);
                self.set_marks(Marks { sealed: self.next_seal, ..marks });
                self.next_seal = marks.clock;
            }
            Timer::Disk | Timer::Attempt(_) | Timer::Deadline => {}
        }
    }

    fn on_put(&mut self, from: Address, key: u64, cell: Cell, by: Source, cx: &mut Context<'_, Quorum>) {
        let is_sealed = by == Source::Write && cell.version <= self.storage.table.marks.sealed;
        if is_sealed && self.storage.get(key) < Some(cell) {
            cx.sometimes(conditions::SEALED_WRITE_REFUSED, true);
            return;
        }
        self.merge(key, cell, by, cx);
        let ack = Output::Send(from, Message::Ack { key, cell });
        if self.system.has(QuorumBug::AckBeforeSync) {
            return ack.release(cx);
        }
        self.storage.when_durable(ack);
    }

    fn merge(&mut self, key: u64, cell: Cell, by: Source, cx: &mut Context<'_, Quorum>) {
        let is_late =
            cell.version <= self.storage.table.marks.settled && !self.system.has(QuorumBug::LateCopyAccepted);
        let held = self.storage.get(key);
        if let Some(held) = held {
            if held.version == cell.version && held != cell {
                cx.sometimes(conditions::VERSIONS_TIE, true);
            } else if held.version > cell.version && by == Source::Write {
                cx.sometimes(conditions::WRITE_OVERTAKEN, true);
            }
        }
        let wins = held.is_none_or(|held| match self.system.bug {
            Some(QuorumBug::TieUnbroken) => cell.version > held.version,
            Some(QuorumBug::HintOverwrites) if by == Source::HandOff => true,
            _ => cell > held,
        });
        if wins && !is_late {
            cx.work(cost::COMMAND);
            cx.emit(Event::Stored { key, cell, by, replaced: held });
            match by {
                Source::ReadRepair if self.system.settings.mode != Mode::Abd => {
                    cx.sometimes(conditions::REPAIRED_AFTER_READ, true);
                }
                Source::HandOff => cx.sometimes(conditions::REPAIRED_BY_HINT, true),
                Source::AntiEntropy => cx.sometimes(conditions::REPAIRED_BY_ANTI_ENTROPY, true),
                Source::Write | Source::ReadRepair => {}
            }
            self.storage.change(Change::Put(key, cell));
            if self.handed_off.remove(&key).is_some() {
                cx.sometimes(conditions::HINT_REPLACED, true);
            }
        } else if wins {
            cx.sometimes(conditions::LATE_COPY_IGNORED, true);
        }
    }

    fn cells(&self) -> impl Iterator<Item = (u64, Cell)> {
        self.storage.table.cells.iter().map(|(&key, &cell)| (key, cell))
    }

    fn hints(&self) -> impl Iterator<Item = (u64, Cell)> {
        self.cells().filter(|&(key, _)| !self.ring.is_replica(self.me, key))
    }

    fn hand_off(&mut self) {
        for (key, cell) in self.hints().collect::<Vec<_>>() {
            let done = self.handed_off.entry(key).or_default();
            for &replica in self.ring.replicas(key).iter().filter(|replica| !done.contains(replica)) {
                self.storage.send(replica, Message::Put { key, cell, by: Source::HandOff });
            }
            if self.system.has(QuorumBug::HintDroppedOnSend) {
                self.storage.change(Change::Remove(key));
            }
        }
    }

    fn on_handed_off(&mut self, replica: NodeId, key: u64, cell: Cell) {
        let Some(done) = self.handed_off.get_mut(&key).filter(|_| self.storage.get(key) == Some(cell)) else {
            return;
        };
        done.push(replica);
        if self.ring.replicas(key).iter().all(|replica| done.contains(replica)) {
            self.handed_off.remove(&key);
            self.storage.change(Change::Remove(key));
        }
    }

    /// The cells of which this node and `peer` are both replicas.
    fn shared(&self, peer: NodeId) -> impl Iterator<Item = (u64, Cell)> {
        self.cells().filter(move |&(key, cell)| {
            let skipped = self.system.has(QuorumBug::TombstonesNotCompared) && cell.content.is_tombstone();
            !skipped && self.ring.is_replica(peer, key) && self.ring.is_replica(self.me, key)
        })
    }

    fn digest(&self, peer: NodeId) -> u64 {
        self.shared(peer).fold(1, |digest, (key, cell)| match self.system.has(QuorumBug::DigestOfKeys) {
            true => mix(digest, key),
            false => mix(mix(mix(digest, key), cell.version), cell.content.number()),
        })
    }

    /// The marks for other nodes. They must not settle the version of a hint before they have it.
    fn announced(&self) -> Marks {
        let marks = self.storage.table.marks;
        Marks {
            sealed: self.hints().fold(marks.sealed, |sealed, (_, hint)| sealed.min(hint.version - 1)),
            ..marks
        }
    }

    fn set_marks(&mut self, marks: Marks) {
        if marks != self.storage.table.marks {
            self.storage.change(Change::Marks(marks));
        }
    }

    fn purge(&mut self) {
        let marks = self.storage.table.marks;
        let up_to = if self.system.has(QuorumBug::TombstonePurgedByAge) {
            marks.sealed
        } else {
            self.horizon.settled_by_all(marks)
        };
        let is_due = |&(key, cell): &(u64, Cell)| {
            cell.content.is_tombstone() && cell.version <= up_to && self.ring.is_replica(self.me, key)
        };
        for (key, cell) in self.cells().filter(is_due).collect::<Vec<_>>() {
            self.storage.change(Change::Remove(key));
            self.storage.when_durable(Output::Emit(Event::Purged { key, cell }));
        }
    }
}
