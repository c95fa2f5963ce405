//! The resolver that every host has at 127.0.0.11, as in Docker. It answers questions of DNS for the names of the scenario.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use super::Neighbourhood;
use super::packet::Body;
use super::wire::Wire;
use crate::clock::{MILLISECOND, Nanos};

pub(crate) const RESOLVER: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(127, 0, 0, 11)), 53);

/// How long the resolver waits for the hosts that it asks.
const PATIENCE: Nanos = 500 * MILLISECOND;
/// The seconds for which an answer holds.
const TIME_TO_LIVE: u32 = 600;
const HEADER: usize = 12;
/// So many addresses fit into an answer of 512 bytes, whatever the name.
const MOST_ANSWERS: usize = 15;
// The types of records, and the code for a name that does not exist.
const ADDRESS: u16 = 1;
const POINTER: u16 = 12;
const NO_SUCH_NAME: u16 = 3;

#[derive(Clone, Debug)]
pub(super) struct Resolver {
    names: Arc<[(String, Ipv4Addr, Ipv4Addr)]>,
    asks_hosts: bool,
    open: Vec<Lookup>,
    pub(super) unknown: Vec<String>,
}

#[derive(Clone, Debug)]
struct Lookup {
    asker: SocketAddr,
    /// The query up to the end of its question.
    query: Vec<u8>,
    kind: u16,
    /// The hosts with the name, each with its address, and with whether it has answered.
    hosts: Vec<(Ipv4Addr, Ipv4Addr, bool)>,
    deadline: Nanos,
}

impl Resolver {
    pub(super) fn new(neighbourhood: &Neighbourhood) -> Resolver {
        let (names, asks_hosts) = (neighbourhood.names.clone(), neighbourhood.asks_hosts);
        Resolver { names, asks_hosts, open: Vec::new(), unknown: Vec::new() }
    }

    pub(super) fn ask(&mut self, asker: SocketAddr, mut query: Vec<u8>, wire: &mut Wire) {
        let Some((name, kind, end)) = question(&query) else { return };
        query.truncate(end);
        if let Some(reversed) = name.strip_suffix(".in-addr.arpa").and_then(|it| it.parse::<Ipv4Addr>().ok())
        {
            let known = self.names.iter().find(|(.., ip)| ip.to_bits().swap_bytes() == reversed.to_bits());
            let records =
                known.map(|(name, ..)| (kind == POINTER).then(|| encode(name)).into_iter().collect());
            return wire.send(RESOLVER, asker, answer(query, kind, records));
        }
        let is_sure = |host| !self.asks_hosts || host == wire.address;
        let named = self.names.iter().filter(|(known, ..)| *known == name);
        let hosts: Vec<_> = named.map(|&(_, host, ip)| (host, ip, is_sure(host))).collect();
        if hosts.is_empty() && !name.ends_with(".arpa") {
            self.unknown.push(name);
        }
        for &(host, ..) in hosts.iter().filter(|it| !it.2) {
            wire.send_frame(host, Body::WhoHas(host.into()));
        }
        self.open.push(Lookup { asker, query, kind, hosts, deadline: wire.now + PATIENCE });
        self.answer_due(wire);
    }

    /// The host with this address has answered.
    pub(super) fn hear(&mut self, ip: IpAddr, wire: &mut Wire) {
        self.open.iter_mut().flat_map(|lookup| &mut lookup.hosts).for_each(|it| it.2 |= it.0 == ip);
        self.answer_due(wire);
    }

    pub(super) fn answer_due(&mut self, wire: &mut Wire) {
        let now = wire.now;
        let is_due = |lookup: &mut Lookup| lookup.deadline <= now || lookup.hosts.iter().all(|it| it.2);
        for Lookup { asker, query, kind, mut hosts, .. } in self.open.extract_if(.., is_due) {
            hosts.retain(|it| it.2);
            let addresses = hosts.iter().filter(|_| kind == ADDRESS).map(|it| it.1.octets().to_vec());
            wire.send(RESOLVER, asker, answer(query, kind, (!hosts.is_empty()).then(|| addresses.collect())));
        }
    }

    pub(super) fn next_timer(&self) -> Option<Nanos> {
        self.open.first().map(|lookup| lookup.deadline)
    }
}

/// The name and the type of the first question, and its end.
fn question(query: &[u8]) -> Option<(String, u16, usize)> {
    let (mut labels, mut at) = (Vec::new(), HEADER);
    while let len @ 1.. = usize::from(*query.get(at).filter(|&&len| len < 64)?) {
        labels.push(query.get(at + 1..=at + len)?.to_ascii_lowercase().escape_ascii().to_string());
        at += len + 1;
    }
    let [high, low, _, _] = *query.get(at + 1..)?.first_chunk()?;
    Some((labels.join("."), u16::from_be_bytes([high, low]), at + 5))
}

fn encode(name: &str) -> Vec<u8> {
    name.split('.')
        .chain([""])
        .flat_map(|label| [label.len() as u8].into_iter().chain(label.bytes()))
        .collect()
}

/// The answer with the data of these records; `None` if the name does not exist.
fn answer(mut message: Vec<u8>, kind: u16, records: Option<Vec<Vec<u8>>>) -> Body {
    /// It is an answer with authority, and recursion is available.
    const FLAGS: u16 = 0x8480;
    /// Points to the name of the question.
    const SAME_NAME: u16 = 0xc000 | HEADER as u16;
    let flags = FLAGS | u16::from(message[2] & 1) << 8 | if records.is_none() { NO_SUCH_NAME } else { 0 };
    let mut records = records.unwrap_or_default();
    records.truncate(MOST_ANSWERS);
    message[2..HEADER]
        .copy_from_slice([flags, 1, records.len() as u16, 0, 0].map(u16::to_be_bytes).as_flattened());
    for data in records {
        message.extend([SAME_NAME, kind, 1].map(u16::to_be_bytes).as_flattened());
        message.extend(
            TIME_TO_LIVE.to_be_bytes().into_iter().chain((data.len() as u16).to_be_bytes()).chain(data),
        );
    }
    Body::Datagram(message)
}
