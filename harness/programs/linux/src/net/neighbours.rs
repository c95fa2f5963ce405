//! Finds the host that has an address other than its first one, with the timers of ARP in Linux.
//!
//! Such an address can move. A host keeps sending to the former owner until the new one announces itself, or until its entry is stale.

use std::net::{IpAddr, Ipv4Addr};
use stormglass_core::sorted::SortedMap;

use super::packet::{Body, Packet};
use super::wire::Wire;
use crate::clock::{Nanos, SECOND};

/// An entry is stale this long after its last confirmation (`base_reachable_time`).
const REACHABLE: Nanos = 30 * SECOND;
/// The time from the use of a stale entry to its first probe (`delay_first_probe_time`).
const DELAY: Nanos = 5 * SECOND;
/// The number of questions, and the time between them.
const PROBES: (u32, Nanos) = (3, SECOND);
const MOST_WAITING: usize = 100;

#[derive(Clone, Debug, Default)]
pub(super) struct Neighbours {
    entries: SortedMap<IpAddr, Entry>,
    /// When a packet last came from each host.
    heard: SortedMap<Ipv4Addr, Nanos>,
}

#[derive(Clone, Debug, Default)]
struct Entry {
    /// The host, and when that was last confirmed.
    known: Option<(Ipv4Addr, Nanos)>,
    /// The number of questions so far, and the time of the next one.
    asking: Option<(u32, Nanos)>,
    waiting: Vec<Packet>,
}

impl Neighbours {
    pub(super) fn hear(&mut self, host: Ipv4Addr, now: Nanos) {
        self.heard.insert(host, now);
    }

    /// Whether Linux would have asked for this host in vain by now.
    pub(super) fn is_silent(&self, host: Ipv4Addr, now: Nanos) -> bool {
        self.heard.get(&host).is_none_or(|heard| heard + REACHABLE + DELAY < now)
    }

    /// A packet from an address has come from a host. That does not replace another host.
    pub(super) fn confirm(&mut self, ip: IpAddr, host: Ipv4Addr, now: Nanos) {
        let entry = self.entries.entry(ip).or_default();
        if entry.waiting.is_empty() && entry.known.is_none_or(|(known, _)| known == host) {
            (entry.known, entry.asking) = (Some((host, now)), None);
        }
    }

    pub(super) fn host_of(&self, ip: IpAddr) -> Option<Ipv4Addr> {
        Some(self.entries.get(&ip)?.known?.0)
    }

    pub(super) fn next_timer(&self) -> Option<Nanos> {
        self.entries.values().filter_map(|entry| Some(entry.asking?.1)).min()
    }
}

impl Wire {
    pub(super) fn send_to_neighbour(&mut self, ip: IpAddr, packet: Packet) {
        let (now, entry) = (self.now, self.neighbours.entries.entry(ip).or_default());
        if let Some((host, confirmed)) = entry.known {
            entry.asking = entry.asking.or((confirmed + REACHABLE <= now).then_some((0, now + DELAY)));
            return self.outgoing.push((host, packet));
        }
        entry.waiting.extend((entry.waiting.len() < MOST_WAITING).then_some(packet));
        if entry.asking.is_none() {
            entry.asking = Some((1, now + PROBES.1));
            self.send_frame(Ipv4Addr::BROADCAST, Body::WhoHas(ip));
        }
    }

    /// A host says that it has an address.
    pub(super) fn learn(&mut self, ip: IpAddr, host: Ipv4Addr) {
        if let Some(entry) = self.neighbours.entries.get_mut(&ip) {
            (entry.known, entry.asking) = (Some((host, self.now)), None);
            self.outgoing.extend(entry.waiting.drain(..).map(|packet| (host, packet)));
        }
    }

    /// Asks the questions that are due. Returns the addresses that no host has answered for.
    pub(super) fn ask_again(&mut self) -> Vec<IpAddr> {
        let (mut questions, mut failed) = (Vec::new(), Vec::new());
        self.neighbours.entries.retain(|&ip, entry| {
            let Some((asked, _)) = entry.asking.filter(|&(_, at)| at <= self.now) else { return true };
            entry.asking = Some((asked + 1, self.now + PROBES.1));
            match entry.known {
                _ if asked < PROBES.0 => {
                    questions.push((entry.known.map_or(Ipv4Addr::BROADCAST, |it| it.0), ip));
                }
                None => failed.push(ip),
                // The next packet asks all hosts.
                Some(_) => {}
            }
            asked < PROBES.0
        });
        questions.into_iter().for_each(|(host, ip)| self.send_frame(host, Body::WhoHas(ip)));
        failed
    }
}
