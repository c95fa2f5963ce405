//! The part of netlink with which programs list the network interfaces and routes, and add and remove addresses.
//!
//! Such a socket is a Unix socket for datagrams that answers itself.

use std::net::{IpAddr, Ipv4Addr};

use libc::{AF_INET, AF_INET6, AF_UNSPEC, RTM_DELADDR, RTM_GETADDR, RTM_GETLINK, RTM_GETROUTE, RTM_NEWADDR};
use nix::errno::Errno;

use super::addresses::{Address, bytes_of, ip_of};
use super::call::Call;
use super::constants;
use crate::credentials::Capability;
use crate::descriptors::unix::SocketId;
use crate::net::{Interface, InterfaceAddress};

const HEADER: usize = 16;
/// The port of the kernel, which sends all answers.
pub(super) const KERNEL: u32 = 0;
/// `RTM_GETNEXTHOP`.
const GET_NEXT_HOPS: u16 = 106;

/// The kind and the body of a message.
type Message = (u16, Vec<u8>);

/// The bytes of `struct sockaddr_nl`.
pub(super) fn address(port: u32, groups: u32) -> Address {
    Address([libc::AF_NETLINK as u32, port, groups].map(u32::to_ne_bytes).concat())
}

/// Queues the answers to a request, and returns its length.
pub(super) fn answer(call: &mut Call<'_>, socket: SocketId, request: &[u8]) -> Result<usize, Errno> {
    let (header, body) = request.split_first_chunk::<HEADER>().ok_or(Errno::EINVAL)?;
    let [kind, flags] = [4, 6].map(|at| u16::from_ne_bytes([header[at], header[at + 1]]));
    let (flags, port) = (i32::from(flags), call.process);
    let is_dump = flags & libc::NLM_F_DUMP != 0 && kind % 4 == 2;
    let encode = |(kind, body): &Message, flags: i32| {
        let len = ((HEADER + body.len()) as u32).to_ne_bytes();
        [
            &len[..],
            &kind.to_ne_bytes(),
            &(flags as u16).to_ne_bytes(),
            &header[8..12],
            &port.to_ne_bytes(),
            body,
        ]
        .concat()
    };
    let result = match kind {
        _ if is_dump => dump(call, kind, body.first().map_or(AF_UNSPEC, |&family| family.into())),
        RTM_NEWADDR | RTM_DELADDR => change_address(call, kind, flags, body).map(|(groups, message)| {
            for member in call.os.files.unix.members(groups) {
                _ = call.os.files.unix.send(member, Some(member), &encode(&message, 0), (&[], [0; 3]));
            }
            Vec::new()
        }),
        RTM_GETLINK => find_link(body).map(|interface| vec![link(call, interface)]),
        RTM_GETROUTE => find_route(call, body).map(|route| vec![route]),
        _ => Err(Errno::EOPNOTSUPP),
    };
    if result == Err(Errno::EOPNOTSUPP) {
        call.os.report.refuse(format!("the netlink request {}", constants::netlink_request(kind)));
    }
    let part = if is_dump { libc::NLM_F_MULTI } else { 0 };
    let mut answers =
        vec![result.iter().flatten().flat_map(|message| encode(message, part)).collect::<Vec<u8>>()];
    let status = result.err().map_or(0, |errno| -(errno as i32)).to_ne_bytes();
    if is_dump && status == [0; 4] {
        answers.push(encode(&(libc::NLMSG_DONE as u16, status.into()), part));
    } else if status != [0; 4] || flags & libc::NLM_F_ACK != 0 {
        answers.push(encode(&(libc::NLMSG_ERROR as u16, [&status[..], header].concat()), libc::NLM_F_CAPPED));
    }

    for answer in answers.iter().filter(|answer| !answer.is_empty()) {
        call.os.files.unix.send(socket, Some(socket), answer, (&[], [0; 3]))?;
    }
    Ok(request.len())
}

fn dump(call: &Call<'_>, kind: u16, family: i32) -> Result<Vec<Message>, Errno> {
    let own =
        call.os.network.addresses().iter().filter(|own| [AF_UNSPEC, family_of(own.ip)].contains(&family));
    Ok(match kind {
        RTM_GETLINK => Interface::ALL.map(|interface| link(call, interface)).into(),
        RTM_GETADDR => own.map(|own| (RTM_NEWADDR, describe(own))).collect(),
        // The hosts are neighbours, so no route has a gateway.
        RTM_GETROUTE if family == AF_INET6 => Vec::new(),
        RTM_GETROUTE => {
            let own = call.os.network.own_address();
            let subnet = (Ipv4Addr::new(own.octets()[0], 0, 0, 0), 8);
            [(Ipv4Addr::UNSPECIFIED, 0), subnet]
                .map(|(to, prefix)| route(to.into(), prefix, own.into()))
                .into()
        }
        libc::RTM_GETNEIGH | libc::RTM_GETRULE | libc::RTM_GETQDISC | GET_NEXT_HOPS => Vec::new(),
        _ => return Err(Errno::EOPNOTSUPP),
    })
}

/// Returns the groups that hear of the change, and their message.
fn change_address(call: &mut Call<'_>, kind: u16, flags: i32, body: &[u8]) -> Result<(u32, Message), Errno> {
    call.need(Capability::ConfigureNetwork)?;
    let (&[_, prefix, _, _, index @ ..], attributes) = body.split_first_chunk::<8>().ok_or(Errno::EINVAL)?;
    let interface = Interface::with_index(u32::from_ne_bytes(index)).ok_or(Errno::ENODEV)?;
    let ip =
        find(attributes, libc::IFA_LOCAL).or_else(|| find(attributes, libc::IFA_ADDRESS)).and_then(ip_of);
    let ip = ip.filter(|&ip| usize::from(prefix) <= 8 * bytes_of(ip).len()).ok_or(Errno::EINVAL)?;
    let mut new = InterfaceAddress::new(interface, ip, prefix);
    new.label = find(attributes, libc::IFA_LABEL).map_or(new.label, text_of);
    let all = call.os.network.addresses_mut();
    match (kind, all.iter().position(|own| (own.ip, own.interface) == (ip, interface))) {
        (RTM_NEWADDR, None) => all.push(new.clone()),
        (RTM_NEWADDR, Some(index)) if flags & libc::NLM_F_REPLACE != 0 => all[index] = new.clone(),
        (RTM_NEWADDR, Some(_)) => return Err(Errno::EEXIST),
        (_, Some(index)) => new = all.remove(index),
        (_, None) => return Err(Errno::EADDRNOTAVAIL),
    }
    let groups = if ip.is_ipv4() { libc::RTMGRP_IPV4_IFADDR } else { libc::RTMGRP_IPV6_IFADDR };
    Ok((groups as u32, (kind, describe(&new))))
}

fn find_link(body: &[u8]) -> Result<Interface, Errno> {
    let (head, attributes) = body.split_first_chunk::<16>().ok_or(Errno::EINVAL)?;
    let name = find(attributes, libc::IFLA_IFNAME).map(text_of);
    let is_meant =
        |it: &Interface| (*it as u32).to_ne_bytes() == head[4..8] || name.as_deref() == Some(it.name());
    Interface::ALL.into_iter().find(is_meant).ok_or(Errno::ENODEV)
}

fn find_route(call: &Call<'_>, body: &[u8]) -> Result<Message, Errno> {
    let to = find(body.get(12..).unwrap_or_default(), libc::RTA_DST).and_then(ip_of).ok_or(Errno::EINVAL)?;
    let from = call.os.network.source_for(to).unwrap_or_else(|_| call.os.network.own_address().into());
    Ok(route(to, 8 * bytes_of(to).len() as u8, from))
}

/// `struct ifinfomsg` and its attributes.
fn link(call: &Call<'_>, interface: Interface) -> Message {
    /// `IF_OPER_UP`.
    const UP: u8 = 6;
    let (kind, hardware) = interface.hardware(call.os.config.address);
    let parts = [
        [u32::from(kind) << 16, interface as u32, interface.flags(), 0].map(u32::to_ne_bytes).concat(),
        attribute(libc::IFLA_IFNAME, format!("{}\0", interface.name()).as_bytes()),
        attribute(libc::IFLA_MTU, &interface.largest_packet().to_ne_bytes()),
        attribute(libc::IFLA_TXQLEN, &1_000_u32.to_ne_bytes()),
        attribute(libc::IFLA_OPERSTATE, &[UP]),
        attribute(libc::IFLA_ADDRESS, &hardware),
        attribute(libc::IFLA_BROADCAST, &[if interface == Interface::Loopback { 0 } else { 0xff }; 6]),
    ];
    (libc::RTM_NEWLINK, parts.concat())
}

/// `struct ifaddrmsg` and its attributes.
fn describe(own: &InterfaceAddress) -> Vec<u8> {
    let scope = if own.ip.is_loopback() { libc::RT_SCOPE_HOST } else { libc::RT_SCOPE_UNIVERSE };
    let head = [
        [family_of(own.ip) as u8, own.prefix, libc::IFA_F_PERMANENT as u8, scope],
        (own.interface as u32).to_ne_bytes(),
    ];
    let mut parts = vec![head.concat(), attribute(libc::IFA_ADDRESS, &bytes_of(own.ip))];
    if let Some((_, broadcast)) = own.subnet() {
        parts.push(attribute(libc::IFA_LOCAL, &bytes_of(own.ip)));
        let has_broadcast = own.interface == Interface::Ethernet && own.prefix < 31;
        parts.extend(has_broadcast.then(|| attribute(libc::IFA_BROADCAST, &broadcast.octets())));
        parts.push(attribute(libc::IFA_LABEL, format!("{}\0", own.label).as_bytes()));
    }
    parts.concat()
}

/// `struct rtmsg` and its attributes.
fn route(to: IpAddr, prefix: u8, from: IpAddr) -> Message {
    let interface = if to.is_loopback() { Interface::Loopback } else { Interface::Ethernet };
    let kinds = [libc::RT_TABLE_MAIN, libc::RTPROT_KERNEL, libc::RT_SCOPE_LINK, libc::RTN_UNICAST];
    let parts = [
        [[family_of(to) as u8, prefix, 0, 0], kinds, [0; 4]].concat(),
        if prefix == 0 { Vec::new() } else { attribute(libc::RTA_DST, &bytes_of(to)) },
        attribute(libc::RTA_OIF, &(interface as u32).to_ne_bytes()),
        attribute(libc::RTA_PREFSRC, &bytes_of(from)),
    ];
    (libc::RTM_NEWROUTE, parts.concat())
}

const fn family_of(ip: IpAddr) -> i32 {
    if ip.is_ipv4() { AF_INET } else { AF_INET6 }
}

fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    let mut bytes = [&(4 + value.len() as u16).to_ne_bytes(), &kind.to_ne_bytes(), value].concat();
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}

/// The value of an attribute.
fn find(mut attributes: &[u8], wanted: u16) -> Option<&[u8]> {
    loop {
        let [a, b, c, d] = *attributes.first_chunk()?;
        let len = usize::from(u16::from_ne_bytes([a, b]));
        let value = attributes.get(4..len)?;
        if u16::from_ne_bytes([c, d]) == wanted {
            return Some(value);
        }
        attributes = attributes.get(len.next_multiple_of(4)..)?;
    }
}

fn text_of(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).trim_end_matches('\0').to_owned()
}
