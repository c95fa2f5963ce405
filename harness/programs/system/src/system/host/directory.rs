//! Which containers run, and which addresses they have.

use std::net::Ipv4Addr;
use std::sync::Arc;

use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_linux::net::{ContainerId, Running};

use super::member::Member;
use crate::system::settings::layout::ip_of;

/// The second numbers of the addresses to which containers move. The last two numbers stay, so that readers recognise the host.
const BLOCKS: std::ops::RangeInclusive<u8> = 201..=254;

#[derive(Clone)]
pub(crate) struct Directory {
    running: Running,
    /// The latest address of each container that has moved, by the first address of its host.
    moved: SortedMap<Ipv4Addr, Ipv4Addr>,
    /// How often the container of each host has been replaced.
    replacements: SortedMap<Ipv4Addr, u64>,
    /// The fixed addresses, and all that containers have moved to.
    known: SortedSet<Ipv4Addr>,
}

impl Directory {
    /// Compose connects the containers that wait for no other one before any of their programs is far enough to look up a name.
    pub(super) fn new(member: &Member) -> Directory {
        let groups = member.settings.groups.iter().enumerate();
        let first = groups.filter(|(_, group)| group.depends_on.is_empty());
        let hosts =
            first.flat_map(|(index, _)| member.layout.nodes_of(index)).map(|&node| ip_of(node.into()));
        Directory {
            running: Arc::new(hosts.map(|host| (host, (host, ContainerId::new(host, 0)))).collect()),
            replacements: SortedMap::new(),
            moved: SortedMap::new(),
            known: member.settings.groups.iter().flat_map(|group| group.addresses.iter().copied()).collect(),
        }
    }

    pub(crate) const fn running(&self) -> &Running {
        &self.running
    }

    /// Whether a container has this address, or has had it.
    pub(super) fn knows(&self, address: Ipv4Addr) -> bool {
        self.known.contains(&address)
    }

    pub(super) fn host_that_left(&self, address: Ipv4Addr) -> Option<Ipv4Addr> {
        let is_former = |host: Ipv4Addr| {
            address == host || self.knows(address) && address.octets()[2..] == host.octets()[2..]
        };
        self.moved
            .iter()
            .find(|&(&host, &present)| present != address && is_former(host))
            .map(|(&host, _)| host)
    }

    /// The container of this host starts. Returns its address.
    pub(crate) fn add(&mut self, host: Ipv4Addr) -> Ipv4Addr {
        let address = *self.moved.get(&host).unwrap_or(&host);
        let id = self.id_of(host);
        Arc::make_mut(&mut self.running).insert(host, (address, id));
        address
    }

    pub(crate) fn id_of(&self, host: Ipv4Addr) -> ContainerId {
        ContainerId::new(host, self.replacements.get(&host).copied().unwrap_or(0))
    }

    pub(crate) fn is_replaced(&self, host: Ipv4Addr) -> bool {
        self.replacements.contains_key(&host)
    }

    /// The next container of this host is a new one.
    pub(crate) fn replace(&mut self, host: Ipv4Addr) {
        *self.replacements.entry(host).or_default() += 1;
    }

    pub(crate) fn remove(&mut self, host: Ipv4Addr) {
        if self.running.contains_key(&host) {
            Arc::make_mut(&mut self.running).remove(&host);
        }
    }

    /// Gives the container of this host another address for its next start.
    pub(crate) fn give_address(&mut self, host: Ipv4Addr, member: &Member) {
        let ([_, _, third, last], block) =
            (host.octets(), self.moved.get(&host).map_or(0, |it| it.octets()[1]));
        let is_free =
            |ip: &Ipv4Addr| member.settings.groups.iter().all(|group| !group.addresses.contains(ip));
        let later = BLOCKS.filter(|&it| it > block).chain(BLOCKS);
        let next = later.map(|block| Ipv4Addr::new(10, block, third, last)).find(is_free);
        self.moved.extend(next.map(|address| (host, address)));
        self.known.extend(next);
    }
}
