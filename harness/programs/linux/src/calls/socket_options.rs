//! Reads and sets the options of sockets.

use libc::{IPPROTO_IP, IPPROTO_IPV6, IPPROTO_TCP, SOL_SOCKET};
use nix::errno::Errno;

use super::addresses::{Address, ip_of};
use super::call::{Call, span_of, words_of};
use super::socket::{Socket, socket_of};
use super::{Arguments, Outcome, constants, done};
use crate::clock::MICROSECOND;
use crate::credentials::Capability;
use crate::descriptors::FileId;
use crate::descriptors::unix::Purpose;
use crate::net::{Interface, Key, Options};

/// The bounds of buffers: `SOCK_MIN_SNDBUF` and twice `net.core.wmem_max`.
const BUFFER: (i64, i64) = (4608, 8 << 20);

/// The only instruction of the filter that drops every packet.
const DROP_ALL: u64 = libc::BPF_RET as u64;

pub(super) fn sys_setsockopt(call: &mut Call<'_>, [fd, level, name, address, len, _]: Arguments) -> Outcome {
    let key = (level as i32, name as i32);
    set(call, call.file(fd)?, key, address, len as i32)
}

pub(super) fn sys_getsockopt(
    call: &mut Call<'_>,
    [fd, level, name, address, len_at, _]: Arguments,
) -> Outcome {
    let key = (level as i32, name as i32);
    let Some(mut value) = get(call, call.file(fd)?, key)? else { return refuse(call, key) };
    value.truncate(usize::try_from(call.read_int(len_at)?).map_err(|_| Errno::EINVAL)?);
    call.memory.write(address, &value)?;
    done(call.write_int(len_at, value.len() as i32))
}

/// `None` if the file is no socket.
pub(super) fn of<'c>(call: &'c mut Call<'_>, id: FileId) -> Option<&'c mut Options> {
    Some(match socket_of(call, id).ok()? {
        Socket::Inet(socket) => call.os.network.options(socket),
        Socket::Unix(socket) => &mut call.os.files.unix.get(socket).options,
    })
}

fn refuse(call: &mut Call<'_>, key: Key) -> Outcome {
    call.refuse(format!("the socket option {}", constants::socket_option(key)), Errno::ENOPROTOOPT)
}

fn check_level(call: &mut Call<'_>, socket: Socket, level: i32) -> Result<(), Errno> {
    match socket {
        Socket::Unix(socket)
            if level != SOL_SOCKET && call.os.files.unix.get(socket).purpose == Purpose::Unix =>
        {
            Err(Errno::EOPNOTSUPP)
        }
        Socket::Inet(socket) if level == IPPROTO_TCP && call.os.network.has_datagrams(socket) => {
            Err(Errno::ENOPROTOOPT)
        }
        Socket::Inet(socket) if level == IPPROTO_IPV6 && !call.os.network.is_ipv6(socket) => {
            Err(Errno::ENOPROTOOPT)
        }
        _ => Ok(()),
    }
}

fn set(call: &mut Call<'_>, id: FileId, key: Key, address: u64, len: i32) -> Outcome {
    let socket = socket_of(call, id)?;
    check_level(call, socket, key.0)?;
    let key = match key {
        (SOL_SOCKET, libc::SO_RCVBUFFORCE) => {
            call.need(Capability::ConfigureNetwork).map(|()| (SOL_SOCKET, libc::SO_RCVBUF))?
        }
        (SOL_SOCKET, libc::SO_SNDBUFFORCE) => {
            call.need(Capability::ConfigureNetwork).map(|()| (SOL_SOCKET, libc::SO_SNDBUF))?
        }
        // There is no congestion control to choose.
        (IPPROTO_TCP, libc::TCP_CONGESTION) => return Ok(0),
        (SOL_SOCKET, libc::SO_ATTACH_FILTER) => match call.memory.words(address)? {
            [count, first] if count as u16 == 1 && call.memory.words(first)? == [DROP_ALL] => key,
            _ => return refuse(call, key),
        },
        _ if set_member(call, socket, key, address)? => return Ok(0),
        _ => key,
    };
    if of(call, id).and_then(|options| options.get(key)).is_none() {
        return refuse(call, key);
    }
    let value = read_value(call, socket, key, address, len)?;
    match socket {
        Socket::Inet(socket) => call.os.network.set_option(socket, key, value),
        Socket::Unix(socket) => call.os.files.unix.get(socket).options.set(key, value),
    }
    Ok(0)
}

/// Joins or leaves a group. Returns whether that is what the option does.
fn set_member(call: &mut Call<'_>, socket: Socket, key: Key, address: u64) -> Result<bool, Errno> {
    let joins = [libc::IP_ADD_MEMBERSHIP, libc::IPV6_ADD_MEMBERSHIP, libc::MCAST_JOIN_GROUP].contains(&key.1);
    let (socket, group) = match (socket, key) {
        (Socket::Inet(socket), (IPPROTO_IP, libc::IP_ADD_MEMBERSHIP | libc::IP_DROP_MEMBERSHIP)) => {
            (socket, ip_of(&call.memory.array::<4>(address)?))
        }
        (Socket::Inet(socket), (IPPROTO_IPV6, libc::IPV6_ADD_MEMBERSHIP | libc::IPV6_DROP_MEMBERSHIP)) => {
            (socket, ip_of(&call.memory.array::<16>(address)?))
        }
        (
            Socket::Inet(socket),
            (IPPROTO_IP | IPPROTO_IPV6, libc::MCAST_JOIN_GROUP | libc::MCAST_LEAVE_GROUP),
        ) => (socket, Some(Address::read(call, address + 8, 28)?.inet(true)?.ip())),
        (
            Socket::Unix(socket),
            (libc::SOL_NETLINK, libc::NETLINK_ADD_MEMBERSHIP | libc::NETLINK_DROP_MEMBERSHIP),
        ) => {
            let bit = 1_u32.unbounded_shl((call.read_int(address)? as u32).wrapping_sub(1));
            if let Purpose::Netlink(groups) = &mut call.os.files.unix.get(socket).purpose {
                *groups = if key.1 == libc::NETLINK_ADD_MEMBERSHIP { *groups | bit } else { *groups & !bit };
            }
            return Ok(true);
        }
        _ => return Ok(false),
    };
    call.os.network.set_member(socket, group.ok_or(Errno::EINVAL)?, joins).map(|()| true)
}

fn read_value(call: &Call<'_>, socket: Socket, key: Key, address: u64, len: i32) -> Result<i64, Errno> {
    if key == (SOL_SOCKET, libc::SO_BINDTODEVICE) {
        let mut name = vec![0; len.clamp(0, 15) as usize];
        call.memory.read(address, &mut name)?;
        let name = name.split(|&byte| byte == 0).next().unwrap_or_default();
        let index = Interface::ALL.into_iter().find(|it| it.name().as_bytes() == name).map(|it| it as i64);
        return index.or(name.is_empty().then_some(0)).ok_or(Errno::ENODEV);
    }
    let needs = |size: i32| if len < size { Err(Errno::EINVAL) } else { Ok(address) };
    let number = match (key.0, len) {
        (IPPROTO_IP, 1..4) => i64::from(call.memory.array::<1>(address)?[0]),
        _ => i64::from(call.read_int(needs(4)?)?),
    };
    let is_bound =
        matches!(socket, Socket::Inet(socket) if call.os.network.local_address(socket).port() != 0);
    Ok(match key {
        (IPPROTO_IPV6, libc::IPV6_V6ONLY) if is_bound => return Err(Errno::EINVAL),
        (IPPROTO_IP, libc::IP_TTL) if number == 0 => return Err(Errno::EINVAL),
        (IPPROTO_IP, libc::IP_TTL | libc::IP_MULTICAST_TTL)
        | (IPPROTO_IPV6, libc::IPV6_UNICAST_HOPS | libc::IPV6_MULTICAST_HOPS | libc::IPV6_TCLASS) => {
            match number {
                -1 => Options::default().get(key).unwrap_or(0),
                0..=255 => number,
                _ => return Err(Errno::EINVAL),
            }
        }
        (SOL_SOCKET, libc::SO_RCVTIMEO | libc::SO_SNDTIMEO) => {
            span_of(call.memory.words(needs(16)?)?, MICROSECOND).map_err(|_| Errno::EDOM)?
        }
        (SOL_SOCKET, libc::SO_LINGER) if number == 0 => needs(8).map(|_| -1)?,
        (SOL_SOCKET, libc::SO_LINGER) => (call.read_int(needs(8)? + 4)? as u32).into(),
        (SOL_SOCKET, libc::SO_SNDBUF | libc::SO_RCVBUF) => (2 * number).clamp(BUFFER.0, BUFFER.1),
        (SOL_SOCKET, libc::SO_PRIORITY | libc::SO_MARK | libc::SO_INCOMING_CPU) => number,
        (SOL_SOCKET, libc::SO_RCVLOWAT) => number.max(1),
        (SOL_SOCKET, _)
        | (IPPROTO_IPV6, libc::IPV6_V6ONLY)
        | (IPPROTO_TCP, libc::TCP_NODELAY | libc::TCP_CORK | libc::TCP_QUICKACK) => (number != 0).into(),
        (IPPROTO_TCP, libc::TCP_KEEPIDLE | libc::TCP_KEEPINTVL) if !(1..=32_767).contains(&number) => {
            return Err(Errno::EINVAL);
        }
        (IPPROTO_TCP, libc::TCP_KEEPCNT | libc::TCP_SYNCNT) if !(1..=127).contains(&number) => {
            return Err(Errno::EINVAL);
        }
        (IPPROTO_TCP, libc::TCP_USER_TIMEOUT) if number < 0 => return Err(Errno::EINVAL),
        _ => number,
    })
}

/// `None` if the option is not supported.
fn get(call: &mut Call<'_>, id: FileId, key: (i32, i32)) -> Result<Option<Vec<u8>>, Errno> {
    let socket = socket_of(call, id)?;
    check_level(call, socket, key.0)?;
    let integers = |values: &[i32]| values.iter().flat_map(|value| value.to_ne_bytes()).collect();
    let sysctls = *call.os.network.sysctls();
    let stored = of(call, id).and_then(|options| sysctls.option(options, key));
    let (network, unix) = (&mut call.os.network, &mut call.os.files.unix);
    let (family, kind, protocol, listens) = match socket {
        Socket::Inet(socket) => {
            let family = if network.is_ipv6(socket) { libc::AF_INET6 } else { libc::AF_INET };
            (family, network.kind(socket), network.protocol(socket), network.is_listening(socket))
        }
        Socket::Unix(socket) => match unix.get(socket).purpose {
            Purpose::Netlink(_) => (libc::AF_NETLINK, libc::SOCK_RAW, 0, false),
            Purpose::Frames => (libc::AF_PACKET, libc::SOCK_RAW, 0, false),
            _ => (libc::AF_UNIX, unix.get(socket).kind, 0, unix.get(socket).listening.is_some()),
        },
    };
    Ok(Some(match (key, socket, stored) {
        ((SOL_SOCKET, libc::SO_DOMAIN), ..) => integers(&[family]),
        ((SOL_SOCKET, libc::SO_TYPE), ..) => integers(&[kind]),
        ((SOL_SOCKET, libc::SO_PROTOCOL), ..) => integers(&[protocol]),
        ((SOL_SOCKET, libc::SO_ACCEPTCONN), ..) => integers(&[listens.into()]),
        // The queue of the network card that got the last packet. The simulated one has none.
        ((SOL_SOCKET, libc::SO_INCOMING_NAPI_ID), ..) => integers(&[0]),
        ((SOL_SOCKET, libc::SO_ERROR), Socket::Inet(socket), _) => {
            integers(&[network.take_error(socket).map_or(0, |it| it as i32)])
        }
        ((SOL_SOCKET, libc::SO_ERROR), Socket::Unix(socket), _) => {
            integers(&[unix.get(socket).error.take().map_or(0, |it| it as i32)])
        }
        ((SOL_SOCKET, libc::SO_PEERCRED), Socket::Unix(socket), _) => {
            integers(&unix.get(socket).peer.as_ref().map_or([0, -1, -1], |peer| peer.owner))
        }
        ((SOL_SOCKET, libc::SO_BINDTODEVICE), _, Some(index)) => {
            Interface::with_index(index as u32).map_or(Vec::new(), |it| format!("{}\0", it.name()).into())
        }
        ((SOL_SOCKET, libc::SO_SNDLOWAT), ..) => integers(&[1]),
        ((IPPROTO_IP, libc::IP_OPTIONS), ..) => Vec::new(),
        ((IPPROTO_IP, libc::IP_MTU) | (IPPROTO_IPV6, libc::IPV6_MTU), Socket::Inet(socket), _) => {
            let is_local = network.peer_address(socket).ok_or(Errno::ENOTCONN)?.ip().is_loopback();
            let interface = if is_local { Interface::Loopback } else { Interface::Ethernet };
            integers(&[interface.largest_packet().min(65_535) as i32])
        }
        ((IPPROTO_TCP, libc::TCP_CONGESTION), ..) => format!("{:\0<16}", "reno").into(),
        ((IPPROTO_TCP, libc::TCP_MAXSEG), Socket::Inet(socket), _)
            if network.peer_address(socket).is_some() =>
        {
            integers(&[network.tcp_info(socket)[4]])
        }
        ((IPPROTO_TCP, libc::TCP_INFO), Socket::Inet(socket), _) => integers(&network.tcp_info(socket)),
        ((SOL_SOCKET, libc::SO_LINGER), _, Some(seconds)) => {
            integers(&[(seconds >= 0).into(), seconds.max(0) as i32])
        }
        ((SOL_SOCKET, libc::SO_RCVTIMEO | libc::SO_SNDTIMEO), _, Some(span)) => {
            words_of(span, MICROSECOND).map(u64::to_ne_bytes).concat()
        }
        (_, _, Some(value)) => integers(&[value as i32]),
        _ => return Ok(None),
    }))
}
