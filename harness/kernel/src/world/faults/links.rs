//! Faults of links: cuts, and changes to messages.

use fixedbitset::FixedBitSet;
use stormglass_core::random::{CausalId, Draws};
use stormglass_core::system::System;
use stormglass_core::time::Duration;
use stormglass_plan::fault::{
    Bandwidth, Clients, Corrupt, Delay, Direction, Duplicate, Fault, Flap, Hold, Isolate, Loss, Partition,
    Reset, Ring, Sever, SlowLink, Target,
};

use crate::network::{self, ActiveLinkFault, LinkFaultKind, Meter};
use crate::queue::FOLLOW_UP;
use crate::schedule::ControlEvent;
use crate::world::{Observation, World};

impl<S: System> World<S> {
    pub(super) fn begin_link_fault(&mut self, index: usize, id: CausalId, fault: &Fault, draws: &mut Draws) {
        let (from, to, kind) = match fault {
            Fault::Loss(Loss { rate, from, to }) => (from, to, LinkFaultKind::Loss(*rate)),
            Fault::Duplicate(Duplicate { rate, from, to }) => (from, to, LinkFaultKind::Duplicate(*rate)),
            Fault::Delay(Delay { add, rate, from, to }) => {
                (from, to, LinkFaultKind::Delay(*rate, add.clone()))
            }
            Fault::SlowLink(SlowLink { factor, from, to }) => (from, to, LinkFaultKind::Slow(*factor)),
            Fault::Hold(Hold { rate, from, to, .. }) => (from, to, LinkFaultKind::Hold(*rate)),
            Fault::Corrupt(Corrupt { rate, bits, from, to }) => {
                (from, to, LinkFaultKind::Corrupt(*rate, *bits))
            }
            Fault::Bandwidth(Bandwidth { bytes_per_second, queue_bytes, from, to }) => {
                (from, to, LinkFaultKind::Bandwidth(Meter::new(*bytes_per_second, *queue_bytes)))
            }
            Fault::Partition(Partition { side, direction, clients }) => {
                let side = self.resolve(side, draws);
                self.record_begin(index, id, side.clone());
                return self.isolate(index, &side, *direction, *clients);
            }
            Fault::Isolate(Isolate { target, direction, clients }) => {
                let on = self.resolve(target, draws);
                self.record_begin(index, id, on.clone());
                return on.into_iter().for_each(|host| self.isolate(index, &[host], *direction, *clients));
            }
            Fault::Sever(Sever { from, to, direction }) => {
                let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
                self.record_begin(index, id, self.nodes_in(&from));
                return self.cut(index, from, to, *direction);
            }
            Fault::Ring(Ring {}) => {
                self.record_begin(index, id, (0..self.hosts.nodes().len()).collect());
                return self.cut_to_ring(index);
            }
            Fault::Flap(Flap { target, .. }) => {
                let on = self.resolve(target, draws);
                self.record_begin(index, id, on);
                return self.flap(index, 0);
            }
            Fault::Reset(Reset { from, to }) => {
                let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
                self.record_begin(index, id, self.nodes_in(&from));
                return self.reset(network::Reset::new(index, from, to));
            }
            other => unreachable!("{} is not a fault of links", other.name()),
        };
        let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
        self.record_begin(index, id, self.nodes_in(&from));
        self.change_links(index, from, to, kind);
    }

    pub(super) fn end_link_fault(&mut self, index: usize, fault: &Fault) {
        self.restore_links(index);
        if let Fault::Hold(_) = fault {
            self.release(&|fault, _| fault == index);
        }
    }

    /// Ends the effect of a fault on links, and records what it has done.
    pub(super) fn restore_links(&mut self, index: usize) {
        let (dropped, changed) = self.network.end_fault(index);
        let effect = self.faults.effect(index);
        effect.dropped += dropped;
        effect.disturbed += changed;
    }

    /// Cuts the nodes of a flapping fault off in even turns, and reconnects them in odd turns.
    pub(in crate::world) fn flap(&mut self, index: usize, turn: u32) {
        let Some(active) = self.faults.active(index) else { return };
        let (on, id) = (active.on.clone(), active.id.child(FOLLOW_UP - 1 - u64::from(turn)));
        let plan = self.plan.clone();
        let Fault::Flap(Flap { period, share, direction, clients, .. }) = &plan.faults[index].inject else {
            unreachable!("only the fault flap has turns")
        };
        let cut = Duration::from_nanos(share.of(period.as_nanos()));
        let length = if turn.is_multiple_of(2) {
            on.into_iter().for_each(|host| self.isolate(index, &[host], *direction, *clients));
            cut
        } else {
            self.restore_links(index);
            *period - cut
        };
        let next = ControlEvent::Flap { fault: index as u32, turn: turn + 1 };
        self.schedule.push_control(self.now() + length, id, next);
    }

    /// Leaves each node only the links to its two neighbours, by order of ids. The last node and the first are neighbours.
    fn cut_to_ring(&mut self, index: usize) {
        let count = self.hosts.nodes().len();
        for node in 0..count {
            let is_distant = |other: &usize| {
                let distance = other.abs_diff(node);
                distance > 1 && distance != count - 1
            };
            let (from, to) = (self.host_set([node]), self.host_set((0..count).filter(is_distant)));
            self.cut(index, from, to, Direction::Out);
        }
    }

    /// Loses all messages in flight between the two groups of hosts.
    fn reset(&mut self, reset: network::Reset) {
        let cluster = &self.plan.cluster;
        let is_lost =
            |from, to: u32| cluster.index_of(from).is_some_and(|from| reset.affects(from, to as usize));
        let dropped = self.schedule.remove_messages(is_lost);
        self.count_dropped(reset.fault, dropped);
        self.observations.push(Observation::Reset(reset));
    }

    /// The hosts at one end of the affected links: all hosts including clients, or the nodes that the target means.
    fn link_end(&self, target: &Target, draws: &mut Draws) -> FixedBitSet {
        match target {
            Target::All => self.host_set(0..self.hosts.len()),
            other => self.host_set(self.resolve(other, draws)),
        }
    }

    fn nodes_in(&self, hosts: &FixedBitSet) -> Vec<usize> {
        hosts.ones().filter(|&host| host < self.hosts.nodes().len()).collect()
    }

    /// Changes the links from some hosts to some hosts until the fault ends.
    pub(super) fn change_links(
        &mut self,
        index: usize,
        from: FixedBitSet,
        to: FixedBitSet,
        kind: LinkFaultKind,
    ) {
        let id = self.plan.faults[index].id;
        self.network.begin_fault(ActiveLinkFault::new((index, id), from, to, kind));
    }

    /// Cuts the links between two groups of hosts. `Direction::Out` means the links from the first group to the second.
    pub(super) fn cut(&mut self, index: usize, one: FixedBitSet, other: FixedBitSet, direction: Direction) {
        if matches!(direction, Direction::Both | Direction::Out) {
            self.change_links(index, one.clone(), other.clone(), LinkFaultKind::Cut);
        }
        if matches!(direction, Direction::Both | Direction::In) {
            self.change_links(index, other, one, LinkFaultKind::Cut);
        }
    }

    /// Cuts the links between some nodes and the other nodes, and depending on `clients` also those to clients.
    fn isolate(&mut self, index: usize, side: &[usize], direction: Direction, clients: Clients) {
        let others = match clients {
            Clients::Reach => self.hosts.nodes().len(),
            Clients::Cut => self.hosts.len(),
        };
        let inside = self.host_set(side.iter().copied());
        let outside = self.host_set((0..others).filter(|host| !side.contains(host)));
        self.cut(index, inside, outside, direction);
    }

    pub(super) fn host_set(&self, members: impl IntoIterator<Item = usize>) -> FixedBitSet {
        let mut set = FixedBitSet::with_capacity(self.hosts.len());
        set.extend(members);
        set
    }
}
