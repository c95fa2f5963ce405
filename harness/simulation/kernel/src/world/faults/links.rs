//! Faults of links: cuts, and changes to messages. This code does not depend on the system, so it is compiled only once.

use fixedbitset::FixedBitSet;
use stormglass_core::random::Draws;
use stormglass_plan::fault::{
    Bandwidth, Clients, Corrupt, Delay, Direction, Duplicate, Fault, Flap, Forget, Hold, Isolate, Loss,
    Partition, Reject, Reset, Ring, Sever, SlowLink, StaleClient, Target, WanBrownOut, WanCut,
};
use stormglass_plan::plan::Plan;

use super::target::Targets;
use crate::network::{self, ActiveLinkFault, Filter, LinkFaultKind, Meter, Network};

/// The links, while one fault changes them.
pub(super) struct Links<'w> {
    pub(super) plan: &'w Plan,
    pub(super) network: &'w mut Network,
    pub(super) targets: &'w Targets,
    /// The index of the fault in the plan.
    pub(super) fault: usize,
    /// The links on which the fault resets or forgets connections.
    pub(super) reset: Option<network::Reset>,
}

impl Links<'_> {
    /// Begins the fault, and returns the hosts that it affects.
    pub(super) fn begin(&mut self, draws: &mut Draws) -> Vec<usize> {
        let fault = &self.plan.faults[self.fault].inject;
        if let Fault::Only(only) = fault {
            self.network.set_filter(self.fault, Some(Filter::of(only, draws.next())));
        }
        let fault = fault.unlimited();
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
            Fault::WanBrownOut(brown_out) => return self.brown_out(brown_out),
            cut => return self.begin_cut(cut, draws),
        };
        let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
        let on = self.senders(&from, &to);
        self.change_links(from, to, kind);
        on
    }

    fn begin_cut(&mut self, fault: &Fault, draws: &mut Draws) -> Vec<usize> {
        match fault {
            Fault::Partition(Partition { side, direction, clients }) => {
                let side = self.targets.resolve(side, draws);
                self.isolate(&side, *direction, *clients);
                side
            }
            Fault::Reject(Reject { side, clients, .. }) => {
                let side = self.targets.resolve(side, draws);
                let (inside, outside) = self.sides(&side, *clients);
                self.change_links(inside.clone(), outside.clone(), LinkFaultKind::Refuse);
                self.change_links(outside, inside, LinkFaultKind::Refuse);
                side
            }
            Fault::Isolate(Isolate { target, direction, clients }) => {
                let on = self.targets.resolve(target, draws);
                self.isolate_each(&on, *direction, *clients);
                on
            }
            Fault::Sever(Sever { from, to, direction }) => {
                let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
                let on = self.senders(&from, &to);
                self.cut(from, to, *direction);
                on
            }
            Fault::Ring(Ring {}) => {
                self.cut_to_ring();
                (0..self.plan.cluster.nodes().len()).collect()
            }
            Fault::Flap(Flap { target, .. }) => self.targets.resolve(target, draws),
            Fault::Reset(Reset { from, to }) | Fault::Forget(Forget { from, to, .. }) => {
                let (from, to) = (self.link_end(from, draws), self.link_end(to, draws));
                let on = self.senders(&from, &to);
                self.reset = Some(network::Reset::new(self.fault, from, to));
                on
            }
            Fault::Exchange(exchange) => {
                let (from, to) = (self.link_end(&exchange.from, draws), self.link_end(&exchange.to, draws));
                let on = self.senders(&from, &to);
                self.network.connections.await_request(self.fault, exchange, from, to);
                on
            }
            Fault::WanCut(cut) => self.cut_region(cut, draws),
            Fault::StaleClient(StaleClient { clients, node }) => {
                let mut on = self.targets.resolve(&Target::Clients(*clients), draws);
                let known = self.targets.resolve(node, draws);
                if known.is_empty() {
                    // There is no node that the clients could still use. The fault must not isolate them completely.
                    on.clear();
                }
                let others = (0..self.plan.cluster.nodes().len()).filter(|node| !known.contains(node));
                self.cut(self.host_set(on.iter().copied()), self.host_set(others), Direction::Both);
                on
            }
            other => unreachable!("{} is not a fault of links", other.name()),
        }
    }

    /// The nodes at the near end of links, or the clients if there are only those. A fault without a far end has no target.
    fn senders(&self, from: &FixedBitSet, to: &FixedBitSet) -> Vec<usize> {
        match self.nodes_in(from) {
            _ if to.is_clear() => Vec::new(),
            nodes if nodes.is_empty() => from.ones().collect(),
            nodes => nodes,
        }
    }

    fn cut_region(&mut self, cut: &WanCut, draws: &mut Draws) -> Vec<usize> {
        let on = self.targets.resolve(&cut.region.clone().map_or(Target::OneRegion, Target::Region), draws);
        // A named region may have clients but no nodes.
        let named = self.plan.topology.as_ref().and_then(|topology| {
            topology.regions.iter().position(|region| Some(&region.name) == cut.region.as_ref())
        });
        if let Some(region) = named.or_else(|| self.network.region(*on.first()?)) {
            let (inside, outside) = self.split_by_region(region);
            self.cut(inside, outside, cut.direction);
        }
        on
    }

    fn brown_out(&mut self, &WanBrownOut { factor, loss }: &WanBrownOut) -> Vec<usize> {
        for region in 0..self.plan.topology.as_ref().map_or(0, |topology| topology.regions.len()) {
            let (inside, outside) = self.split_by_region(region);
            self.change_links(inside.clone(), outside.clone(), LinkFaultKind::Slow(factor));
            if !loss.is_zero() {
                self.change_links(inside, outside, LinkFaultKind::Loss(loss));
            }
        }
        (0..self.plan.cluster.nodes().len()).collect()
    }

    /// The hosts in a region, and all other hosts.
    fn split_by_region(&self, region: usize) -> (FixedBitSet, FixedBitSet) {
        let (inside, outside): (Vec<usize>, Vec<usize>) =
            (0..self.plan.cluster.len()).partition(|&host| self.network.region(host) == Some(region));
        (self.host_set(inside), self.host_set(outside))
    }

    /// Cuts each of these nodes off from all others.
    pub(super) fn isolate_each(&mut self, nodes: &[usize], direction: Direction, clients: Clients) {
        nodes.iter().for_each(|&node| self.isolate(&[node], direction, clients));
    }

    /// Leaves each node only the links to its two neighbours, by order of ids. The last node and the first are neighbours.
    fn cut_to_ring(&mut self) {
        let count = self.plan.cluster.nodes().len();
        for node in 0..count {
            let is_distant = |other: &usize| {
                let distance = other.abs_diff(node);
                distance > 1 && distance != count - 1
            };
            let (from, to) = (self.host_set([node]), self.host_set((0..count).filter(is_distant)));
            self.cut(from, to, Direction::Out);
        }
    }

    /// The hosts at one end of the affected links: all hosts including clients, or the nodes that the target means.
    fn link_end(&self, target: &Target, draws: &mut Draws) -> FixedBitSet {
        match target {
            Target::All => self.host_set(0..self.plan.cluster.len()),
            other => self.host_set(self.targets.resolve(other, draws)),
        }
    }

    fn nodes_in(&self, hosts: &FixedBitSet) -> Vec<usize> {
        hosts.ones().filter(|&host| host < self.plan.cluster.nodes().len()).collect()
    }

    /// Changes the links from some hosts to some hosts until the fault ends.
    fn change_links(&mut self, from: FixedBitSet, to: FixedBitSet, kind: LinkFaultKind) {
        let id = self.plan.faults[self.fault].id;
        self.network.begin_fault(ActiveLinkFault::new((self.fault, id), from, to, kind));
    }

    /// Cuts the links between two groups of hosts. `Direction::Out` means the links from the first group to the second.
    fn cut(&mut self, one: FixedBitSet, other: FixedBitSet, direction: Direction) {
        if matches!(direction, Direction::Both | Direction::Out) {
            self.change_links(one.clone(), other.clone(), LinkFaultKind::Cut);
        }
        if matches!(direction, Direction::Both | Direction::In) {
            self.change_links(other, one, LinkFaultKind::Cut);
        }
    }

    /// Cuts the links between some nodes and the other nodes, and depending on `clients` also those to clients.
    fn isolate(&mut self, side: &[usize], direction: Direction, clients: Clients) {
        let (inside, outside) = self.sides(side, clients);
        self.cut(inside, outside, direction);
    }

    fn sides(&self, side: &[usize], clients: Clients) -> (FixedBitSet, FixedBitSet) {
        let others = match clients {
            Clients::Reach => self.plan.cluster.nodes().len(),
            Clients::Cut => self.plan.cluster.len(),
        };
        let inside = self.host_set(side.iter().copied());
        let outside = self.host_set((0..others).filter(|host| !side.contains(host)));
        (inside, outside)
    }

    fn host_set(&self, members: impl IntoIterator<Item = usize>) -> FixedBitSet {
        let mut set = FixedBitSet::with_capacity(self.plan.cluster.len());
        set.extend(members);
        set
    }
}
