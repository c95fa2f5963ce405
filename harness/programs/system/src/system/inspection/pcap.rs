//! The packets of a run as a file of the format pcapng.
//!
//! Each packet has the time at which it was sent. One that never arrived has the reason as its comment.

use std::collections::BTreeMap;
use std::io::Write;
use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};
use stormglass_linux::net::{self, Packet};

use super::Run;
use crate::system::host::event::Message;
use crate::system::settings::layout::ip_of;

const SECTION: u32 = 0x0a0d_0d0a;
const INTERFACE: u32 = 1;
const NAMES: u32 = 4;
const PACKET: u32 = 6;
const ETHERNET: u32 = 1;
const COMMENT: u16 = 1;
const IPV4_NAMES: u16 = 1;
const IPV6_NAMES: u16 = 2;
/// The option of an interface that has the power of ten of its unit of time.
const RESOLUTION: u16 = 9;

struct Captured {
    at: Time,
    ends: [Address; 2],
    packet: Packet,
    loss: Option<String>,
}

#[derive(Default)]
struct Capture {
    packets: Vec<Captured>,
    /// Their indexes, by the id with which they were sent.
    sent: BTreeMap<CausalId, usize>,
}

impl Capture {
    /// The refusal of a firewall is delivered, although no host has sent it.
    fn add(&mut self, record: &Record, packet: &Packet) {
        let Some((own, peer)) = record.address.zip(record.peer) else { return };
        let ends = if record.kind == Kind::Send { [own, peer] } else { [peer, own] };
        if record.kind == Kind::Send || self.find(record, ends).is_none() {
            self.sent.insert(record.id, self.packets.len());
            self.packets.push(Captured { at: record.at, ends, packet: packet.clone(), loss: None });
        }
    }

    fn note_loss(&mut self, record: &Record) {
        let ends = record.address.zip(record.peer).filter(|_| record.kind == Kind::Drop);
        if let Some(index) = ends.and_then(|(from, to)| self.find(record, [from, to])) {
            let prefix = if record.text.starts_with("lost") { "" } else { "lost: " };
            self.packets[index].loss = Some(format!("{prefix}{}", record.text));
        }
    }

    fn find(&self, record: &Record, ends: [Address; 2]) -> Option<usize> {
        let sent = [record.cause, record.id].into_iter().filter_map(|id| self.sent.get(&id).copied());
        sent.into_iter().find(|&index| self.packets[index].ends == ends)
    }
}

pub(super) fn write(mut run: Run, out: &mut dyn Write) -> Result<usize, String> {
    let capture = Arc::new(Mutex::new(Capture::default()));
    let (shared, locked) = (capture.clone(), || capture.lock().unwrap_or_else(PoisonError::into_inner));
    run.world().tap_messages(Arc::new(move |record, message| {
        if let Some(Message::Packet(packet)) = message.downcast_ref() {
            shared.lock().unwrap_or_else(PoisonError::into_inner).add(record, packet);
        }
    }));
    let names = names(&run);
    while run.step() {
        run.simulation.take_records().iter().for_each(|record| locked().note_loss(record));
    }
    let mut block = |kind: u32, parts: &[&[u8]]| {
        let body = parts.concat();
        let len = (body.len() as u32 + 12).to_le_bytes();
        out.write_all(&[&kind.to_le_bytes()[..], &len, &body, &len].concat())
            .map_err(|error| error.to_string())
    };
    let words = |words: &[u32]| words.iter().flat_map(|word| word.to_le_bytes()).collect::<Vec<u8>>();
    block(SECTION, &[&words(&[0x1a2b_3c4d, 1, u32::MAX, u32::MAX])])?;
    block(INTERFACE, &[&words(&[ETHERNET, 0]), &field(RESOLUTION, &[9]), &[0; 4]])?;
    let name = |(ip, name): &(Ipv4Addr, String)| {
        let record = |kind, address: &[u8]| field(kind, &[address, name.as_bytes(), &[0]].concat());
        [record(IPV4_NAMES, &ip.octets()), record(IPV6_NAMES, &net::ipv6_of(*ip).octets())].concat()
    };
    block(NAMES, &[&names.iter().flat_map(name).collect::<Vec<u8>>(), &[0; 4]])?;
    let (mut count, mut sent) = (0, BTreeMap::new());
    for Captured { at, ends: [from, to], packet, loss } in &locked().packets {
        let comment = loss
            .iter()
            .flat_map(|it| [field(COMMENT, it.as_bytes()), vec![0; 4]].concat())
            .collect::<Vec<u8>>();
        for frame in packet.frames(ip_of(*from), ip_of(*to), &mut sent) {
            let (nanos, len) = (at.as_nanos(), frame.len() as u32);
            block(
                PACKET,
                &[&words(&[0, (nanos >> 32) as u32, nanos as u32, len, len]), &padded(&frame), &comment],
            )?;
            count += 1;
        }
    }
    Ok(count)
}

/// The names that reports use.
fn names(run: &Run) -> Vec<(Ipv4Addr, String)> {
    let cluster = &run.plan.cluster;
    (0..cluster.len())
        .map(|index| cluster.address_at(index))
        .map(|host| (ip_of(host), host.to_string()))
        .collect()
}

/// An option, or a record of names.
fn field(kind: u16, value: &[u8]) -> Vec<u8> {
    [&kind.to_le_bytes()[..], &(value.len() as u16).to_le_bytes(), &padded(value)].concat()
}

fn padded(bytes: &[u8]) -> Vec<u8> {
    [bytes, &[0; 3][..bytes.len().next_multiple_of(4) - bytes.len()]].concat()
}
