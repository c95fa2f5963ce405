//! The files in `/proc/net`.

use std::fmt::Write;
use std::net::{IpAddr, SocketAddr};

use crate::descriptors::Object;
use crate::net::{self, Interface};
use crate::os::Os;

pub(super) const FILES: [&str; 13] = [
    "arp",
    "dev",
    "if_inet6",
    "ipv6_route",
    "netstat",
    "raw",
    "route",
    "snmp",
    "tcp",
    "tcp6",
    "udp",
    "udp6",
    "unix",
];

pub(super) fn text(os: &Os, file: &str) -> String {
    match file {
        "tcp" | "tcp6" => sockets(os, libc::IPPROTO_TCP, file == "tcp6"),
        "udp" | "udp6" => sockets(os, libc::IPPROTO_UDP, file == "udp6"),
        "raw" => sockets(os, libc::IPPROTO_RAW, false),
        "unix" => "Num       RefCount Protocol Flags    Type St Inode Path\n".to_owned(),
        "arp" => {
            "IP address       HW type     Flags       HW address            Mask     Device\n".to_owned()
        }
        "dev" => {
            let lines = Interface::ALL.map(|it| format!("{:>6}:{}\n", it.name(), " 0".repeat(16))).concat();
            let (received, sent) =
                ("errs drop fifo frame compressed multicast", "errs drop fifo colls carrier compressed");
            format!(
                "Inter-|   Receive   |  Transmit\n face |bytes    packets {received}|bytes    packets {sent}\n{lines}"
            )
        }
        "route" => {
            let mut text =
                "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"
                    .to_owned();
            for (network, mask) in [(0, 0), (os.config.address.octets()[0], 0xff)] {
                _ = writeln!(text, "eth0\t{network:08X}\t00000000\t0001\t0\t0\t0\t{mask:08X}\t0\t0\t0");
            }
            text
        }
        "if_inet6" => {
            let line = |own: &net::InterfaceAddress| {
                let IpAddr::V6(ip) = own.ip else { return None };
                let (index, scope) = (own.interface as u8, if ip.is_loopback() { 0x10 } else { 0 });
                Some(format!(
                    "{:032x} {index:02x} {:02x} {scope:02x} 80 {:>8}\n",
                    ip.to_bits(),
                    own.prefix,
                    own.label
                ))
            };
            os.network.addresses().iter().filter_map(line).collect()
        }
        _ => String::new(),
    }
}

fn sockets(os: &Os, protocol: i32, is_ipv6: bool) -> String {
    let mut text =
        "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
            .to_owned();
    let listed = os.network.list().filter(|it| (it.protocol, it.is_ipv6) == (protocol, is_ipv6));
    for (index, net::Listed { socket, ends: (local, peer), state, .. }) in listed.enumerate() {
        let file = os.files.iter().find(|(_, file)| matches!(file.object, Object::Inet(it) if it == socket));
        let (inode, (readable, unsent)) = (file.map_or(0, |(id, _)| id.0 + 1), os.network.queued(socket));
        let [local, peer] = [local, peer.unwrap_or(net::unbound(is_ipv6))].map(|it| digits(it, is_ipv6));
        let (queues, user) = (format!("{unsent:08X}:{readable:08X}"), os.config.host.user.id);
        _ = writeln!(
            text,
            "{index:4}: {local} {peer} {state:02X} {queues} 00:00000000 00000000 {user:5}        0 {inode} 1 0"
        );
    }
    text
}

/// `0100007F:1F90`.
fn digits(address: SocketAddr, is_ipv6: bool) -> String {
    let bytes = match address.ip() {
        IpAddr::V4(ip) if is_ipv6 => ip.to_ipv6_mapped().octets().to_vec(),
        IpAddr::V4(ip) => ip.octets().to_vec(),
        IpAddr::V6(ip) => ip.octets().to_vec(),
    };
    let words: String =
        bytes.as_chunks().0.iter().map(|&word| format!("{:08X}", u32::from_ne_bytes(word))).collect();
    format!("{words}:{:04X}", address.port())
}
