//! The packets of a run as a file of the format pcapng.
//!
//! Each packet has the time at which it was sent. One that never arrived has the reason as its comment.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::io::Write;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use pcap_file::DataLink;
use pcap_file::pcapng::blocks::enhanced_packet::{EnhancedPacketBlock, EnhancedPacketOption};
use pcap_file::pcapng::blocks::interface_description::{
    InterfaceDescriptionBlock, InterfaceDescriptionOption, InterfaceTsResolution,
};
use pcap_file::pcapng::blocks::name_resolution::{self, Ipv4Record, Ipv6Record, NameResolutionBlock};
use pcap_file::pcapng::blocks::opt_common::CommonOption;
use pcap_file::pcapng::{PcapNgWriteError, PcapNgWriter};
use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Record};
use stormglass_linux::net::{self, Packet};

use super::Run;
use crate::system::host::event::Message;
use crate::system::settings::layout::ip_of;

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
            self.packets[index].loss = Some(record.describe_drop());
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
    let mut names = names(&run);
    while run.step() {
        run.simulation.take_records().iter().for_each(|record| locked().note_loss(record));
    }
    if run.rewinding().start_again_if_failed() {
        return write(run, out);
    }
    names.records.extend(further_names(&locked().packets));
    write_blocks(names, &locked().packets, out).map_err(|error| error.source().unwrap_or(&error).to_string())
}

/// Returns the number of frames.
fn write_blocks(
    names: NameResolutionBlock<'_>,
    packets: &[Captured],
    out: &mut dyn Write,
) -> Result<usize, PcapNgWriteError> {
    let mut writer = PcapNgWriter::new(out)?;
    let options = vec![InterfaceDescriptionOption::IfTsResol(InterfaceTsResolution::NANO)];
    writer.write_pcapng_block(InterfaceDescriptionBlock {
        linktype: DataLink::ETHERNET,
        snaplen: 0,
        options,
    })?;
    writer.write_pcapng_block(names)?;
    let (mut count, mut sent) = (0, BTreeMap::new());
    for Captured { at, ends: [from, to], packet, loss } in packets {
        for frame in packet.frames(ip_of(*from), ip_of(*to), &mut sent) {
            let comment =
                loss.iter().map(|why| EnhancedPacketOption::Common(CommonOption::Comment(why.into())));
            writer.write_pcapng_block(EnhancedPacketBlock {
                interface_id: 0,
                timestamp: Duration::from_nanos(at.as_nanos()),
                original_len: frame.len() as u32,
                data: frame.into(),
                options: comment.collect(),
            })?;
            count += 1;
        }
    }
    Ok(count)
}

/// The names that reports use.
fn names(run: &Run) -> NameResolutionBlock<'static> {
    let cluster = &run.plan.cluster;
    let records = (0..cluster.len()).map(|index| cluster.address_at(index)).flat_map(|host| {
        let (ip, names) = (ip_of(host), vec![host.to_string().into()]);
        [
            name_resolution::Record::Ipv4(Ipv4Record { ip_addr: ip, names: names.clone() }),
            name_resolution::Record::Ipv6(Ipv6Record { ip_addr: net::ipv6_of(ip), names }),
        ]
    });
    NameResolutionBlock { records: records.collect(), options: Vec::new() }
}

/// The other addresses from which hosts have sent, such as that of a container that has moved.
fn further_names(packets: &[Captured]) -> Vec<name_resolution::Record<'static>> {
    let all = packets.iter().filter_map(|it| Some((it.packet.source()?, it.ends[0])));
    let record = |(ip_addr, host): (_, Address)| {
        name_resolution::Record::Ipv4(Ipv4Record { ip_addr, names: vec![host.to_string().into()] })
    };
    BTreeSet::from_iter(all.filter(|&(ip, host)| ip != ip_of(host))).into_iter().map(record).collect()
}
