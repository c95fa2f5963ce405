//! The control messages that go with the bytes of a socket.

use std::net::IpAddr;

use libc::{IPPROTO_IP, IPPROTO_IPV6, SOL_SOCKET};
use nix::errno::Errno;

use super::addresses::{Address, bytes_of, ip_of};
use super::call::{Call, words_of};
use super::message::Envelope;
use super::{Abort, constants};
use crate::clock::MICROSECOND;
use crate::credentials::Capability;
use crate::net::as_ipv6;
use crate::net::{Datagram, Key, Socket};

/// The size of `struct cmsghdr`.
pub(super) const HEADER: usize = 16;
/// `optmem_max`.
const LONGEST: u64 = 20_480;
/// The most descriptors of one message.
const MOST_FILES: usize = 253;

/// The level and the type of a message, and its bytes.
pub(super) type Control = (Key, Vec<u8>);

/// Adds the messages at an address to an envelope.
pub(super) fn read(
    call: &mut Call<'_>,
    address: u64,
    len: u64,
    envelope: &mut Envelope,
) -> Result<(), Abort> {
    let mut all = vec![0; Some(len).filter(|&len| len <= LONGEST).ok_or(Errno::ENOBUFS)? as usize];
    call.memory.read(address, &mut all)?;
    let mut rest = &all[..];
    while let Some(header) = rest.first_chunk::<HEADER>() {
        let header = u128::from_le_bytes(*header);
        let (len, key) = (header as u64 as usize, ((header >> 64) as i32, (header >> 96) as i32));
        let bytes = rest.get(HEADER..len).ok_or(Errno::EINVAL)?;
        let numbers: Vec<i32> = bytes.as_chunks().0.iter().map(|&word| i32::from_ne_bytes(word)).collect();
        let mark = || {
            numbers
                .first()
                .copied()
                .or(bytes.first().map(|&it| it.into()))
                .filter(|it| (-1..=255).contains(it))
        };
        let mark = || mark().map(|number| u8::try_from(number).ok()).ok_or(Errno::EINVAL);
        match key {
            (SOL_SOCKET, libc::SCM_RIGHTS) if envelope.files.len() + numbers.len() > MOST_FILES => {
                return Err(Errno::EINVAL.into());
            }
            (SOL_SOCKET, libc::SCM_RIGHTS) => numbers
                .iter()
                .try_for_each(|&it| call.any_file(it as u64).map(|it| envelope.files.push(it)))?,
            (SOL_SOCKET, libc::SCM_CREDENTIALS) => {
                let author = <[i32; 3]>::try_from(numbers).map_err(|_| Errno::EINVAL)?;
                if author != call.identity() {
                    call.need(Capability::SetUser)?;
                }
                envelope.author = Some(author);
            }
            (IPPROTO_IP, libc::IP_PKTINFO) => {
                envelope.sending.from = ip_of(bytes.get(4..8).ok_or(Errno::EINVAL)?);
            }
            (IPPROTO_IPV6, libc::IPV6_PKTINFO) => {
                envelope.sending.from =
                    ip_of(bytes.get(..16).ok_or(Errno::EINVAL)?).map(|ip| ip.to_canonical());
            }
            (IPPROTO_IP, libc::IP_TTL) | (IPPROTO_IPV6, libc::IPV6_HOPLIMIT) => {
                envelope.sending.marks[0] = mark()?;
            }
            (IPPROTO_IP, libc::IP_TOS) | (IPPROTO_IPV6, libc::IPV6_TCLASS) => {
                envelope.sending.marks[1] = mark()?;
            }
            _ => {
                return call
                    .refuse(format!("the control message {}", constants::socket_option(key)), Errno::EINVAL)
                    .map(drop);
            }
        }
        rest = rest.get(len.next_multiple_of(8)..).unwrap_or_default();
    }
    Ok(())
}

/// Appends a message, as far as it fits into `room` bytes. Returns whether it is whole.
pub(super) fn append(all: &mut Vec<u8>, room: usize, ((level, kind), bytes): &Control) -> bool {
    let Some(free) = room.checked_sub(all.len() + HEADER) else { return false };
    let kept = &bytes[..bytes.len().min(free)];
    all.extend(
        [&(HEADER + kept.len()).to_ne_bytes()[..], &level.to_ne_bytes(), &kind.to_ne_bytes(), kept].concat(),
    );
    all.resize(all.len().next_multiple_of(8).min(room), 0);
    kept.len() == bytes.len()
}

/// What the options of a socket ask to know of a datagram.
pub(super) fn describe(call: &mut Call<'_>, socket: Socket, datagram: &Datagram) -> Vec<Control> {
    let (Datagram { route, interface, .. }, is_ipv6) = (datagram, call.os.network.is_ipv6(socket));
    let (to, index, [hops, class]) = (route.to.ip(), (*interface as u32).to_ne_bytes(), route.marks);
    let own = if to.is_multicast() { call.os.network.own_address().into() } else { to };
    let number = |value: u8| i32::from(value).to_ne_bytes().to_vec();
    let time =
        |unit| words_of(datagram.arrived + call.os.clock.wall_offset, unit).map(u64::to_ne_bytes).concat();
    let mut all = vec![
        (SOL_SOCKET, libc::SO_TIMESTAMP, libc::SO_TIMESTAMP, time(MICROSECOND)),
        (SOL_SOCKET, libc::SO_TIMESTAMPNS, libc::SO_TIMESTAMPNS, time(1)),
    ];
    if is_ipv6 {
        all.push((
            IPPROTO_IPV6,
            libc::IPV6_RECVPKTINFO,
            libc::IPV6_PKTINFO,
            [&as_ipv6(to).octets()[..], &index].concat(),
        ));
    }
    match to {
        IpAddr::V4(_) => all.extend([
            (
                IPPROTO_IP,
                libc::IP_PKTINFO,
                libc::IP_PKTINFO,
                [index.into(), bytes_of(own), bytes_of(to)].concat(),
            ),
            (IPPROTO_IP, libc::IP_RECVTTL, libc::IP_TTL, number(hops)),
            (IPPROTO_IP, libc::IP_RECVTOS, libc::IP_TOS, vec![class]),
            (IPPROTO_IP, libc::IP_RECVORIGDSTADDR, libc::IP_ORIGDSTADDR, Address::of_inet(route.to, false).0),
        ]),
        IpAddr::V6(_) => all.extend([
            (IPPROTO_IPV6, libc::IPV6_RECVHOPLIMIT, libc::IPV6_HOPLIMIT, number(hops)),
            (IPPROTO_IPV6, libc::IPV6_RECVTCLASS, libc::IPV6_TCLASS, number(class)),
        ]),
    }
    let options = call.os.network.options(socket);
    all.retain(|&(level, option, ..)| options.is_on((level, option)));
    all.into_iter().map(|(level, _, kind, bytes)| ((level, kind), bytes)).collect()
}

/// `struct sock_extended_err` for a closed port, and the address of its host.
pub(super) fn refusal(datagram: &Datagram, is_ipv6: bool) -> Control {
    let host = datagram.route.from.ip();
    let icmp =
        if host.is_ipv6() { [libc::SO_EE_ORIGIN_ICMP6, 1, 4, 0] } else { [libc::SO_EE_ORIGIN_ICMP, 3, 3, 0] };
    let error = [libc::ECONNREFUSED.to_ne_bytes(), icmp, [0; 4], [0; 4]].concat();
    let key = if is_ipv6 { (IPPROTO_IPV6, libc::IPV6_RECVERR) } else { (IPPROTO_IP, libc::IP_RECVERR) };
    (key, [error, Address::of_inet((host, 0).into(), is_ipv6).0].concat())
}
