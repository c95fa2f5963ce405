//! The network decides the fate of each message: these two functions, `fate` and `apply_faults`, and the active faults.
//!
//! The fate is decided when the message is sent. All random draws depend only on the id of the message, so messages do not
//! influence each other. Hosts are identified by their index in the cluster: nodes first, then clients.

use fixedbitset::FixedBitSet;
use stormglass_core::cluster::Cluster;
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::effect::Effect;
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Link, Network as Settings};
use stormglass_plan::topology::{Place, Topology};

pub(crate) use filter::{Filter, Traffic};
pub(crate) use held::{HeldMessage, HeldMessages};
pub(crate) use meter::Meter;
pub use reset::Reset;

mod filter;
mod held;
mod meter;
mod reset;

/// What happens to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fate {
    Arrives(Duration),
    /// The copy arrives later, or at the same time.
    ArrivesTwice(Duration, Duration),
    /// It arrives with flipped bits.
    Corrupted(Duration, Corruption),
    /// The fault with this index in the plan holds it.
    Held(usize),
    Lost(Loss),
}

/// How a message is corrupted: by which fault, and how many bits flip.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Corruption {
    pub(crate) fault: usize,
    pub(crate) bits: u32,
}

/// Why a message is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Loss {
    Chance,
    Cut,
    /// The sender is told.
    Refused,
    /// The queue of the link is full.
    Overflow,
}

#[derive(Clone, Debug)]
pub(crate) struct Network {
    /// The shortest delay and the number of possible delays, in nanoseconds. `None` unless all links have the same uniform delay
    /// and no other behaviour. The fate is then a single draw, which is faster.
    uniform: Option<(u64, u64)>,
    link: Link,
    /// Links with their own settings, ordered by sender and receiver.
    links: Vec<((u32, u32), Link)>,
    regions: Option<RegionMap>,
    faults: Vec<ActiveLinkFault>,
    /// The number of active faults that limit the bandwidth. The size of messages matters only if there are any.
    meters: u32,
    /// Where messages are encoded to find their size.
    pub(crate) buffer: Vec<u8>,
    /// The filters of active faults, by their indexes in the plan.
    filters: Vec<(usize, Filter)>,
    /// What the next message is. It is set only while there are filters.
    pub(crate) traffic: Traffic,
    /// What filters have chosen with the last message.
    pub(crate) choices: Vec<String>,
    /// The connections whose packets vanish, each with the index of its fault in the plan.
    forgotten: SortedMap<u64, usize>,
    pub(crate) connections: crate::connections::Connections,
}

/// The delays between regions.
#[derive(Clone, Debug)]
struct RegionMap {
    /// By host.
    places: Vec<Place>,
    regions: usize,
    /// The delay in one direction, for each pair of regions.
    between: Vec<Duration>,
    within_zone: Duration,
    jitter: Ratio,
}

impl RegionMap {
    fn new(topology: &Topology) -> RegionMap {
        let regions = topology.regions.len();
        let pair = |index: usize| topology.between(index / regions, index % regions);
        RegionMap {
            places: topology.places(),
            regions,
            between: (0..regions * regions)
                .map(|index| pair(index).expect("a valid plan has a delay for each pair of regions"))
                .collect(),
            within_zone: topology.within_zone,
            jitter: topology.jitter,
        }
    }

    fn delay(&self, from: u32, to: u32, draws: &mut Draws) -> Duration {
        let (from, to) = (self.places[from as usize], self.places[to as usize]);
        let least =
            if from == to { self.within_zone } else { self.between[from.region * self.regions + to.region] };
        least + Duration::from_nanos(draws.below(self.jitter.of(least.as_nanos()) + 1))
    }
}

/// An active fault of links.
#[derive(Clone, Debug)]
pub(crate) struct ActiveLinkFault {
    /// The index of the fault in the plan.
    fault: usize,
    /// The id of the fault in the plan. Its random draws depend on it.
    id: u64,
    from: FixedBitSet,
    to: FixedBitSet,
    kind: LinkFaultKind,
    /// The number of messages that it has lost.
    dropped: u64,
    /// The number of messages that it has delayed, duplicated, held or corrupted.
    changed: u64,
    /// The longest time for which a limit of the bandwidth has queued a message.
    queued: Duration,
}

impl ActiveLinkFault {
    /// A fault of the links from some hosts to some hosts. `fault` is its index in the plan, and `id` its id.
    pub(crate) fn new(
        (fault, id): (usize, u64),
        from: FixedBitSet,
        to: FixedBitSet,
        kind: LinkFaultKind,
    ) -> ActiveLinkFault {
        ActiveLinkFault { fault, id, from, to, kind, dropped: 0, changed: 0, queued: Duration::ZERO }
    }

    fn affects(&self, from: u32, to: u32) -> bool {
        self.from.contains(from as usize) && self.to.contains(to as usize)
    }
}

#[derive(Clone, Debug)]
pub(crate) enum LinkFaultKind {
    Cut,
    Refuse,
    Loss(Ratio),
    Duplicate(Ratio),
    Delay(Ratio, Latency),
    /// Multiplies the delay.
    Slow(u32),
    /// Holds this share of the messages until the fault releases them.
    Hold(Ratio),
    /// Flips this number of bits in this share of the messages.
    Corrupt(Ratio, u32),
    Bandwidth(Meter),
}

/// What the active faults do to one message.
#[derive(Default)]
struct MessageFaults {
    delay: Duration,
    copies: u32,
    held: Option<usize>,
    corruption: Option<Corruption>,
}

impl Network {
    pub(crate) fn new(settings: &Settings, topology: Option<&Topology>, cluster: &Cluster) -> Network {
        let mut network = Network {
            uniform: None,
            link: settings.link.clone(),
            links: Vec::new(),
            regions: topology.map(RegionMap::new),
            faults: Vec::new(),
            meters: 0,
            buffer: Vec::new(),
            filters: Vec::new(),
            traffic: Traffic::Unknown,
            choices: Vec::new(),
            forgotten: SortedMap::new(),
            connections: Default::default(),
        };
        network.set_links(settings, cluster);
        network
    }

    /// Replaces how links treat messages without faults.
    pub(crate) fn set_links(&mut self, settings: &Settings, cluster: &Cluster) {
        let host = |address| {
            let index =
                cluster.index_of(address).expect("the links of a plan connect members of its cluster");
            u32::try_from(index).expect("fewer than four billion hosts")
        };
        let links = settings.links.iter().map(|it| ((host(it.from), host(it.to)), it.link.clone()));
        (self.link, self.links) = (settings.link.clone(), links.collect());
        self.links.sort_by_key(|(ends, _)| *ends);
        self.uniform = self.uniform_delay();
    }

    /// The index of the region of a host.
    pub(crate) fn region(&self, host: usize) -> Option<usize> {
        Some(self.regions.as_ref()?.places.get(host)?.region)
    }

    /// Whether [`Network::fate`] needs the size of messages.
    #[inline]
    pub(crate) const fn needs_size(&self) -> bool {
        self.meters > 0
    }

    /// Whether [`Network::fate`] needs [`Network::traffic`].
    #[inline]
    pub(crate) const fn has_filters(&self) -> bool {
        !self.filters.is_empty()
    }

    /// Limits the fault with this index in the plan, or removes its filter.
    pub(crate) fn set_filter(&mut self, fault: usize, filter: Option<Filter>) {
        self.filters.retain(|(own, _)| *own != fault);
        self.filters.extend(filter.map(|filter| (fault, filter)));
    }

    /// Decides the fate of the message `id` from one host to another. `size` is its number of bytes.
    #[inline(always)]
    pub(crate) fn fate(&mut self, from: u32, to: u32, id: CausalId, size: u64, now: Time) -> Fate {
        match self.uniform_fate(id) {
            Some(delay) => Fate::Arrives(delay),
            None => self.general_fate(from, to, id, size, now),
        }
    }

    /// The delay of the message `id`, if all links have the same uniform delay and no faults.
    #[inline(always)]
    pub(crate) fn uniform_fate(&self, id: CausalId) -> Option<Duration> {
        let (shortest, delays) = self.uniform?;
        Some(Duration::from_nanos(shortest + Draws::new(id, Purpose::Network).below(delays)))
    }

    #[inline(never)]
    fn general_fate(&mut self, from: u32, to: u32, id: CausalId, size: u64, now: Time) -> Fate {
        let mut draws = Draws::new(id, Purpose::Network);
        let link = self.link(from, to);
        if !link.loss.is_zero() && draws.chance(link.loss) {
            return Fate::Lost(Loss::Chance);
        }
        let mut delay = self.normal_delay(from, to, &mut draws);
        if !link.reorder.is_zero() && draws.chance(link.reorder) {
            let longest = (link.latency.longest() * 10).as_nanos();
            delay += Duration::from_nanos(draws.below(longest + 1));
        }
        let copies = u32::from(!link.duplicate.is_zero() && draws.chance(link.duplicate));
        let mut faults = MessageFaults { delay, copies, ..MessageFaults::default() };
        if !self.faults.is_empty()
            && let Some(loss) = self.apply_faults((from, to), id, size, now, &mut faults)
        {
            return Fate::Lost(loss);
        }
        match faults {
            MessageFaults { held: Some(fault), .. } => Fate::Held(fault),
            MessageFaults { corruption: Some(corruption), delay, .. } => Fate::Corrupted(delay, corruption),
            MessageFaults { delay, copies: 0, .. } => Fate::Arrives(delay),
            MessageFaults { delay, .. } => {
                Fate::ArrivesTwice(delay, delay + self.normal_delay(from, to, &mut draws))
            }
        }
    }

    /// Applies the active faults to a message. Returns why it is lost, if it is. The draws of each fault depend on its id, so if a
    /// fault is removed, the others have the same effect as before.
    fn apply_faults(
        &mut self,
        link: (u32, u32),
        id: CausalId,
        size: u64,
        now: Time,
        message: &mut MessageFaults,
    ) -> Option<Loss> {
        for fault in self.faults.iter_mut().filter(|fault| fault.affects(link.0, link.1)) {
            let filter = self.filters.iter_mut().find(|(own, _)| *own == fault.fault);
            if filter.is_some_and(|(_, filter)| !filter.matches(&self.traffic, &mut self.choices)) {
                continue;
            }
            let mut draws = Draws::new(id.child(fault.id), Purpose::Network);
            let mut lost = None;
            let changed = match &mut fault.kind {
                LinkFaultKind::Cut => {
                    lost = Some(Loss::Cut);
                    false
                }
                LinkFaultKind::Refuse => {
                    lost = Some(Loss::Refused);
                    false
                }
                LinkFaultKind::Loss(rate) => {
                    lost = draws.chance(*rate).then_some(Loss::Chance);
                    false
                }
                LinkFaultKind::Duplicate(rate) => {
                    let duplicated = draws.chance(*rate);
                    message.copies += u32::from(duplicated);
                    duplicated
                }
                LinkFaultKind::Delay(rate, add) => {
                    let delayed = draws.chance(*rate);
                    if delayed {
                        message.delay += add.sample(&mut draws);
                    }
                    delayed
                }
                LinkFaultKind::Slow(factor) => {
                    message.delay = message.delay * u64::from(*factor);
                    true
                }
                LinkFaultKind::Hold(rate) => {
                    let held = message.held.is_none() && draws.chance(*rate);
                    if held {
                        message.held = Some(fault.fault);
                    }
                    held
                }
                LinkFaultKind::Corrupt(rate, bits) => {
                    let corrupted = message.corruption.is_none() && draws.chance(*rate);
                    if corrupted {
                        message.corruption = Some(Corruption { fault: fault.fault, bits: *bits });
                    }
                    corrupted
                }
                LinkFaultKind::Bandwidth(meter) => match meter.transmit(link, size, now) {
                    Some(delay) => {
                        message.delay += delay;
                        fault.queued = fault.queued.max(delay);
                        true
                    }
                    None => {
                        lost = Some(Loss::Overflow);
                        false
                    }
                },
            };
            fault.changed += u64::from(changed);
            fault.dropped += u64::from(lost.is_some());
            if lost.is_some() {
                return lost;
            }
        }
        None
    }

    /// Whether a fault blocks all messages from one host to another.
    pub(crate) fn is_cut(&self, from: u32, to: u32) -> bool {
        let blocks = |fault: &&ActiveLinkFault| {
            matches!(fault.kind, LinkFaultKind::Cut | LinkFaultKind::Refuse) && fault.affects(from, to)
        };
        self.faults.iter().filter(blocks).any(|fault| self.filters.iter().all(|(own, _)| *own != fault.fault))
    }

    /// The delay of a message that was held and is now released.
    pub(crate) fn delay(&self, from: u32, to: u32, id: CausalId) -> Duration {
        self.normal_delay(from, to, &mut Draws::new(id, Purpose::Network))
    }

    /// The delay without faults. The link's own settings come first, then the regions, then the settings of all links.
    #[inline(always)]
    fn normal_delay(&self, from: u32, to: u32, draws: &mut Draws) -> Duration {
        match &self.regions {
            Some(regions) if !self.has_own_settings(from, to) => regions.delay(from, to, draws),
            _ => self.link(from, to).latency.sample(draws),
        }
    }

    fn has_own_settings(&self, from: u32, to: u32) -> bool {
        self.links.binary_search_by_key(&(from, to), |(ends, _)| *ends).is_ok()
    }

    pub(crate) fn begin_fault(&mut self, fault: ActiveLinkFault) {
        self.meters += u32::from(matches!(fault.kind, LinkFaultKind::Bandwidth(_)));
        self.faults.push(fault);
        self.uniform = None;
    }

    /// A fault forgets a connection for good. Returns whether it is the first one that does.
    pub(crate) fn forget(&mut self, flow: u64, fault: usize) -> bool {
        self.uniform = None;
        self.forgotten_by(flow).is_none() && self.forgotten.insert(flow, fault).is_none()
    }

    pub(crate) fn forgotten_by(&self, flow: u64) -> Option<usize> {
        self.forgotten.get(&flow).copied()
    }

    /// What the active fault with this index in the plan has done to messages so far.
    pub(crate) fn effect_of(&self, fault: usize) -> Effect {
        let mut effect = Effect::default();
        for active in self.faults.iter().filter(|active| active.fault == fault) {
            effect.dropped += active.dropped;
            effect.disturbed += active.changed;
            effect.delay = effect.delay.max(active.queued);
        }
        effect
    }

    /// Ends the fault with this index in the plan.
    pub(crate) fn end_fault(&mut self, fault: usize) {
        for ended in self.faults.extract_if(.., |active| active.fault == fault) {
            self.meters -= u32::from(matches!(ended.kind, LinkFaultKind::Bandwidth(_)));
        }
        self.uniform = self.uniform_delay();
    }

    /// From now on, only faults lose or reorder messages.
    pub(crate) fn become_quiet(&mut self) {
        for link in std::iter::once(&mut self.link).chain(self.links.iter_mut().map(|(_, link)| link)) {
            link.loss = Ratio::ZERO;
            link.reorder = Ratio::ZERO;
        }
    }

    fn uniform_delay(&self) -> Option<(u64, u64)> {
        let link = &self.link;
        let only_delays = link.loss.is_zero() && link.reorder.is_zero() && link.duplicate.is_zero();
        match link.latency {
            Latency::Uniform { min, max }
                if only_delays
                    && self.links.is_empty()
                    && self.faults.is_empty()
                    && self.forgotten.is_empty()
                    && self.regions.is_none() =>
            {
                let delays = max.as_nanos().checked_sub(min.as_nanos())?.checked_add(1)?;
                Some((min.as_nanos(), delays))
            }
            _ => None,
        }
    }

    #[inline]
    fn link(&self, from: u32, to: u32) -> &Link {
        if self.links.is_empty() {
            return &self.link;
        }
        match self.links.binary_search_by_key(&(from, to), |(ends, _)| *ends) {
            Ok(index) => &self.links[index].1,
            Err(_) => &self.link,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use stormglass_core::random::Seed;

    fn fault(index: usize, kind: LinkFaultKind) -> ActiveLinkFault {
        let mut all = FixedBitSet::with_capacity(3);
        all.insert_range(..);
        ActiveLinkFault::new((index, index as u64), all.clone(), all, kind)
    }

    fn fate(network: &mut Network, id: CausalId) -> Fate {
        network.fate(0, 1, id, 0, Time::ZERO)
    }

    /// The fast path and the general path give the same fates. Faults that have ended do not influence later messages.
    #[test]
    fn the_fast_path_gives_the_same_fates() {
        let mut network = Network::new(&Settings::default(), None, &Cluster::dense(3, 0));
        assert!(network.uniform.is_some());
        let root = CausalId::root(Seed(1), Purpose::Network);
        let fates =
            |network: &mut Network| (0..1_000).map(|n| fate(network, root.child(n))).collect::<Vec<_>>();
        let expected = fates(&mut network);
        for (n, &fate) in expected.iter().enumerate() {
            assert_eq!(network.general_fate(0, 1, root.child(n as u64), 0, Time::ZERO), fate);
        }
        network.begin_fault(fault(4, LinkFaultKind::Cut));
        assert_eq!(fate(&mut network, root), Fate::Lost(Loss::Cut));
        network.begin_fault(fault(5, LinkFaultKind::Loss(Ratio::ZERO)));
        network.end_fault(4);
        assert_eq!((network.uniform, fates(&mut network)), (None, expected.clone()));
        network.end_fault(5);
        assert!(network.uniform.is_some() && fates(&mut network) == expected);
    }
}
