//! Creates, binds, connects and shuts down sockets. None of them is real.

use libc::{
    AF_INET, AF_INET6, AF_UNIX, O_CLOEXEC, O_NONBLOCK, POLLIN, POLLOUT, SOCK_DGRAM, SOCK_RAW, SOCK_SEQPACKET,
    SOCK_STREAM,
};
use nix::errno::Errno;

use super::addresses::Address;
use super::call::{Call, HERE, OnSignal, only};
use super::{Abort, Arguments, Outcome, Wait, constants, done, io, netlink};
use crate::credentials::Capability;
use crate::descriptors::unix::{Binding, Purpose, SocketId};
use crate::descriptors::{FileId, Object};
use crate::fs::Kind;
use crate::interface::{Notice, Obstacle};
use crate::net;
use crate::paths::{self, Follow};

#[derive(Clone, Copy)]
pub(super) enum Socket {
    Inet(net::Socket),
    Unix(SocketId),
}

pub(super) fn socket_of(call: &Call<'_>, id: FileId) -> Result<Socket, Errno> {
    match call.open(id).object {
        Object::Inet(socket) => Ok(Socket::Inet(socket)),
        Object::Unix(socket) => Ok(Socket::Unix(socket)),
        _ => Err(Errno::ENOTSOCK),
    }
}

pub(super) fn sys_socket(call: &mut Call<'_>, [family, kind, protocol, ..]: Arguments) -> Outcome {
    create(call, family as i32, kind, protocol as i32)
}

pub(super) fn sys_socketpair(call: &mut Call<'_>, [family, kind, protocol, fds, ..]: Arguments) -> Outcome {
    create_pair(call, (family as i32, protocol as i32), kind, fds)
}

pub(super) fn sys_connect(call: &mut Call<'_>, [fd, addr, len, ..]: Arguments) -> Outcome {
    connect(call, call.file(fd)?, &Address::read(call, addr, len)?)
}

pub(super) fn sys_accept(call: &mut Call<'_>, [fd, addr, len_at, ..]: Arguments) -> Outcome {
    accept(call, call.file(fd)?, addr, len_at, 0)
}

pub(super) fn sys_accept4(call: &mut Call<'_>, [fd, addr, len_at, flags, ..]: Arguments) -> Outcome {
    accept(call, call.file(fd)?, addr, len_at, only(flags, O_CLOEXEC | O_NONBLOCK)?)
}

pub(super) fn sys_bind(call: &mut Call<'_>, [fd, addr, len, ..]: Arguments) -> Outcome {
    done(bind(call, socket_of(call, call.file(fd)?)?, &Address::read(call, addr, len)?))
}

pub(super) fn sys_listen(call: &mut Call<'_>, [fd, backlog, ..]: Arguments) -> Outcome {
    done(listen(call, socket_of(call, call.file(fd)?)?, backlog as u32 as usize))
}

pub(super) fn sys_shutdown(call: &mut Call<'_>, [fd, how, ..]: Arguments) -> Outcome {
    done(shut_down(call, socket_of(call, call.file(fd)?)?, how as i32))
}

pub(super) fn sys_getsockname(call: &mut Call<'_>, [fd, addr, len_at, ..]: Arguments) -> Outcome {
    done(
        match socket_of(call, call.file(fd)?)? {
            Socket::Inet(socket) => {
                Address::of_inet(call.os.network.local_address(socket), call.os.network.is_ipv6(socket))
            }
            Socket::Unix(socket) => match call.os.files.unix.get(socket).purpose {
                Purpose::Netlink(groups) => netlink::address(call.process as u32, groups),
                _ => Address::of_unix(&call.os.files.unix.get(socket).name),
            },
        }
        .write(call, addr, len_at),
    )
}

pub(super) fn sys_getpeername(call: &mut Call<'_>, [fd, addr, len_at, ..]: Arguments) -> Outcome {
    done(peer(call, socket_of(call, call.file(fd)?)?).ok_or(Errno::ENOTCONN)?.write(call, addr, len_at))
}

fn create(call: &mut Call<'_>, family: i32, kind: u64, protocol: i32) -> Outcome {
    let (flags, kind) = (only(kind & !0xf, O_CLOEXEC | O_NONBLOCK)?, kind as i32 & 0xf);
    let (is_ipv6, owner) = (family == AF_INET6, call.identity());
    let local = |call: &mut Call<'_>, kind: i32, purpose: Purpose| {
        let socket = call.os.files.unix.open(kind, owner);
        call.os.files.unix.get(socket).purpose = purpose;
        Object::Unix(socket)
    };
    let object = match (family, kind, protocol) {
        (AF_INET | AF_INET6, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => {
            Object::Inet(call.os.network.open_tcp(is_ipv6))
        }
        (AF_INET | AF_INET6, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => {
            Object::Inet(call.os.network.open_datagrams(None, is_ipv6))
        }
        (AF_INET | AF_INET6, SOCK_STREAM, libc::IPPROTO_UDP)
        | (AF_INET | AF_INET6, SOCK_DGRAM, libc::IPPROTO_TCP) => {
            return Err(Errno::EPROTONOSUPPORT.into());
        }
        (AF_INET, SOCK_RAW, 1..=255) => {
            call.need(Capability::RawSockets)?;
            Object::Inet(call.os.network.open_datagrams(Some(protocol as u8), false))
        }
        (AF_UNIX, SOCK_STREAM | SOCK_DGRAM | SOCK_SEQPACKET, 0 | AF_UNIX) => local(call, kind, Purpose::Unix),
        (AF_UNIX, SOCK_STREAM | SOCK_DGRAM | SOCK_SEQPACKET, _) => return Err(Errno::EPROTONOSUPPORT.into()),
        (libc::AF_NETLINK, SOCK_DGRAM | SOCK_RAW, libc::NETLINK_ROUTE) => {
            local(call, SOCK_DGRAM, Purpose::Netlink(0))
        }
        (libc::AF_PACKET, SOCK_DGRAM | SOCK_RAW, _) => {
            call.need(Capability::RawSockets)?;
            local(call, SOCK_DGRAM, Purpose::Frames)
        }
        _ => return refuse(call, family, kind, protocol),
    };
    call.install_object(object, flags)
}

fn refuse(call: &mut Call<'_>, family: i32, kind: i32, protocol: i32) -> Outcome {
    let (name, kind_name) = (constants::family(family), constants::socket_type(kind));
    let (what, errno) = match (family, kind) {
        (libc::AF_NETLINK, _) => (constants::netlink_family(protocol), Errno::EPROTONOSUPPORT),
        (AF_INET | AF_INET6, SOCK_STREAM | SOCK_DGRAM | SOCK_RAW) => {
            (format!("{name}, {kind_name} and {}", constants::protocol(protocol)), Errno::EPROTONOSUPPORT)
        }
        (AF_INET | AF_INET6 | AF_UNIX, _) => (format!("{name} and {kind_name}"), Errno::ESOCKTNOSUPPORT),
        _ => (name, Errno::EAFNOSUPPORT),
    };
    call.refuse(format!("sockets of {what}"), errno)
}

fn create_pair(call: &mut Call<'_>, (family, protocol): (i32, i32), kind: u64, address: u64) -> Outcome {
    let (flags, kind, owner) =
        (only(kind & !0xf, O_CLOEXEC | O_NONBLOCK)?, kind as i32 & 0xf, call.identity());
    if family != AF_UNIX || ![SOCK_STREAM, SOCK_DGRAM, SOCK_SEQPACKET].contains(&kind) {
        return Err(Errno::EOPNOTSUPP.into());
    }
    if ![0, AF_UNIX].contains(&protocol) {
        return Err(Errno::EPROTONOSUPPORT.into());
    }
    let files = &mut call.os.files;
    let ends @ [one, other] = [(); 2].map(|()| files.unix.open(kind, owner));
    files.unix.point(one, other);
    files.unix.point(other, one);
    let ends = ends.map(|end| files.open(Object::Unix(end), libc::O_RDWR | flags & O_NONBLOCK, None));
    call.install_pair(ends, flags, address)
}

fn peer(call: &mut Call<'_>, socket: Socket) -> Option<Address> {
    match socket {
        Socket::Inet(socket) => call
            .os
            .network
            .peer_address(socket)
            .map(|it| Address::of_inet(it, call.os.network.is_ipv6(socket))),
        Socket::Unix(socket) => {
            call.os.files.unix.get(socket).peer.as_ref().map(|peer| Address::of_unix(&peer.name))
        }
    }
}

fn bind(call: &mut Call<'_>, socket: Socket, address: &Address) -> Result<(), Errno> {
    match socket {
        Socket::Unix(socket) => match &mut call.os.files.unix.get(socket).purpose {
            Purpose::Netlink(groups) => address
                .0
                .get(8..)
                .and_then(|it| it.first_chunk())
                .map(|it| *groups = u32::from_ne_bytes(*it))
                .ok_or(Errno::EINVAL),
            Purpose::Frames => Ok(()),
            Purpose::Unix | Purpose::Log => bind_unix(call, socket, address.unix()?),
        },
        Socket::Inet(socket) => {
            let is_ipv6 = call.os.network.is_ipv6(socket);
            let address = if is_ipv6 && address.family()? != AF_INET6 {
                Err(Errno::EINVAL)
            } else {
                address.inet(is_ipv6)
            }?;
            let is_free = allows_foreign_addresses(call, address.is_ipv6());
            call.os.network.bind(socket, address, is_free).inspect_err(|&errno| {
                if errno == Errno::EADDRNOTAVAIL {
                    call.os.report.hinder(Obstacle::ForeignAddress(address.ip().to_string()));
                }
            })?;
            if call.os.network.has_datagrams(socket) && address.port() != 0 {
                call.os.report.notices.push(Notice::Listening(address.port()));
            }
            Ok(())
        }
    }
}

fn allows_foreign_addresses(call: &mut Call<'_>, is_ipv6: bool) -> bool {
    let path = format!("/proc/sys/net/ipv{}/ip_nonlocal_bind", if is_ipv6 { 6 } else { 4 });
    let found =
        paths::walk(call.os, crate::tasks::namespace::OUTSIDE, crate::fs::ROOT, path.as_bytes(), Follow::Yes);
    found.and_then(|found| call.os.fs.read(found.existing()?, 0, 1)).is_ok_and(|first| first == b"1")
}

fn bind_unix(call: &mut Call<'_>, socket: SocketId, name: &[u8]) -> Result<(), Errno> {
    if !call.os.files.unix.get(socket).name.is_empty() {
        return Err(Errno::EINVAL);
    }
    let name = if name.is_empty() {
        format!("\0{:05x}", call.os.draws.below(1 << 20)).into()
    } else {
        name.to_vec()
    };
    call.last_path = if name[0] == 0 { Vec::new() } else { name.clone() };
    let binding = match name[0] {
        0 => Some(Binding::Abstract(name.clone())).filter(|it| !call.os.files.unix.bound.contains_key(it)),
        _ => match call.walk(HERE, &name, Follow::Never)? {
            found if found.file.is_some() => None,
            found => {
                let permissions = 0o777 & !call.own_process().umask;
                let inode = call.os.fs.create(found.free(false)?, Kind::Socket, permissions)?;
                call.os.fs.hold(inode);
                Some(Binding::File(inode))
            }
        },
    };
    call.os.files.unix.bound.insert(binding.ok_or(Errno::EADDRINUSE)?, socket);
    call.os.files.unix.get(socket).name = name;
    Ok(())
}

fn listen(call: &mut Call<'_>, socket: Socket, backlog: usize) -> Result<(), Errno> {
    match socket {
        Socket::Inet(socket) => {
            call.os.network.listen(socket, backlog)?;
            call.os.report.notices.push(Notice::Listening(call.os.network.local_address(socket).port()));
        }
        Socket::Unix(socket) => match (call.identity(), call.os.files.unix.get(socket)) {
            (_, socket) if socket.kind == SOCK_DGRAM => return Err(Errno::EOPNOTSUPP),
            (_, socket) if socket.name.is_empty() || socket.peer.is_some() => return Err(Errno::EINVAL),
            (owner, socket) => {
                (socket.owner, socket.listening.get_or_insert_default().1) = (owner, backlog);
                call.os
                    .report
                    .notices
                    .extend(call.os.config.host.image.is_some().then_some(Notice::ListeningAtPath));
            }
        },
    }
    Ok(())
}

fn connect(call: &mut Call<'_>, id: FileId, address: &Address) -> Outcome {
    let disconnects = address.family()? == libc::AF_UNSPEC;
    match socket_of(call, id)? {
        Socket::Inet(socket) if disconnects && call.os.network.has_datagrams(socket) => {
            Ok(call.os.network.connect_datagrams(socket, None).map(|()| 0)?)
        }
        Socket::Inet(socket) if disconnects => {
            call.os.network.dissolve(socket);
            Ok(0)
        }
        Socket::Inet(socket) => loop {
            match call.os.network.connect(socket, address.inet(call.os.network.is_ipv6(socket))?) {
                Err(Errno::EINPROGRESS) if call.open(id).blocks() => {}
                Err(Errno::EALREADY) if call.open(id).blocks() => {
                    return io::wait(call, id, POLLOUT, 0).map_err(|abort| match abort {
                        Abort::Error(Errno::EAGAIN) => Errno::EINPROGRESS.into(),
                        other => other,
                    });
                }
                result => return Ok(result.map(|()| 0)?),
            }
        },
        Socket::Unix(socket) if disconnects && call.os.files.unix.get(socket).kind == SOCK_DGRAM => {
            call.os.files.unix.get(socket).peer = None;
            Ok(0)
        }
        Socket::Unix(socket) if call.os.files.unix.get(socket).purpose != Purpose::Unix => Ok(0),
        Socket::Unix(socket) => {
            call.os.files.unix.get(socket).owner = call.identity();
            match address.find_unix(call).and_then(|to| call.os.files.unix.connect(socket, to)) {
                Err(Errno::EAGAIN) if call.open(id).blocks() => {
                    call.block(Wait::Change(call.os.files.changes), OnSignal::Restarts)
                }
                result => Ok(result.map(|()| 0)?),
            }
        }
    }
}

fn accept(call: &mut Call<'_>, id: FileId, address_at: u64, len_at: u64, flags: i32) -> Outcome {
    let listener = socket_of(call, id)?;
    call.free_descriptor(0)?;
    let accepted = match listener {
        Socket::Inet(socket) => call
            .os
            .network
            .accept(socket)
            .map(|(new, peer)| (Object::Inet(new), Address::of_inet(peer, call.os.network.is_ipv6(new)))),
        Socket::Unix(socket) => match call.os.files.unix.get(socket) {
            socket if socket.kind == SOCK_DGRAM => Err(Errno::EOPNOTSUPP),
            socket => socket.listening.as_mut().ok_or(Errno::EINVAL)?.0.pop_front().ok_or(Errno::EAGAIN),
        }
        .map(|new| (Object::Unix(new), peer(call, Socket::Unix(new)).unwrap_or_default())),
    };
    let (object, address) = match accepted {
        Err(Errno::EAGAIN) if io::would_wait_in_vain(call, id, 0) => return Err(Errno::EINVAL.into()),
        Err(Errno::EAGAIN) => return io::wait(call, id, POLLIN, 0),
        other => other?,
    };
    call.os.files.changes += 1;
    call.os.tasks.has_accepted = true;
    let descriptor = call.install_object(object, flags)?;
    Ok(address.write(call, address_at, len_at).map(|()| descriptor)?)
}

fn shut_down(call: &mut Call<'_>, socket: Socket, how: i32) -> Result<(), Errno> {
    let (reading, writing) = (how != libc::SHUT_WR, how != libc::SHUT_RD);
    match socket {
        _ if !(libc::SHUT_RD..=libc::SHUT_RDWR).contains(&how) => Err(Errno::EINVAL),
        Socket::Inet(socket) => call.os.network.shut_down(socket, reading, writing),
        Socket::Unix(socket) => {
            call.os.files.unix.shut_down(socket, reading, writing);
            Ok(())
        }
    }
}
