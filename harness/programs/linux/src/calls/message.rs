//! Sends and receives on sockets, with addresses, flags and descriptors.

use libc::{MSG_PEEK, MSG_TRUNC, POLLIN};
use nix::errno::Errno;
use syscalls::Sysno;

use super::addresses::Address;
use super::buffers::Buffers;
use super::call::Call;
use super::socket::{Socket, socket_of};
use super::{Abort, Outcome, io, netlink};
use crate::descriptors::{self, FileId};

/// The size of `struct cmsghdr`, and its level and type for descriptors.
const CONTROL_HEADER: usize = 16;
const RIGHTS: u64 = libc::SOL_SOCKET as u64 | (libc::SCM_RIGHTS as u64) << 32;
/// The size of `struct mmsghdr`, and the offset of its length.
const BATCH_ENTRY: (u64, u64) = (64, 56);

/// What goes with the bytes of a message.
#[derive(Default)]
pub(super) struct Envelope {
    address: Option<Address>,
    files: Vec<FileId>,
}

#[derive(Default)]
pub(super) struct Received {
    /// The result of the call.
    pub(super) len: u64,
    is_truncated: bool,
    sender: Address,
    /// The caller holds them.
    files: Vec<FileId>,
}

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [descriptor, address, third, fourth, fifth, sixth] = call.arguments;
    match number {
        Sysno::sendto => {
            let to = (fifth != 0).then(|| Address::read(call, fifth, sixth)).transpose()?;
            send(
                call,
                call.file(descriptor)?,
                &Buffers::one(address, third),
                fourth as i32,
                &Envelope { address: to, files: Vec::new() },
            )
        }
        Sysno::recvfrom => {
            let received =
                receive(call, call.file(descriptor)?, &Buffers::one(address, third), fourth as i32)?;
            Ok(received.sender.write(call, fifth, sixth).map(|()| received.len)?)
        }
        Sysno::sendmsg => send_message(call, call.file(descriptor)?, address, third as i32),
        Sysno::recvmsg => receive_message(call, call.file(descriptor)?, address, third as i32),
        Sysno::sendmmsg => batch(call, send_message),
        Sysno::recvmmsg => batch(call, receive_message),
        _ => Err(Abort::Unknown),
    }
}

/// Transfers several messages. Only the first one can block.
fn batch(call: &mut Call<'_>, transfer: fn(&mut Call<'_>, FileId, u64, i32) -> Outcome) -> Outcome {
    let [descriptor, address, count, flags, ..] = call.arguments;
    let (id, count) = (call.file(descriptor)?, u64::from(count as u32).min(1024));
    for index in 0..count {
        let (header, waits_not) =
            (address + index * BATCH_ENTRY.0, if index > 0 { libc::MSG_DONTWAIT } else { 0 });
        match transfer(call, id, header, flags as i32 | waits_not) {
            Ok(len) => call.write_int(header + BATCH_ENTRY.1, len as i32)?,
            Err(Abort::Error(_)) if index > 0 => return Ok(index),
            other => return other,
        }
        call.progress.done = 0;
    }
    Ok(count)
}

fn send_message(call: &mut Call<'_>, id: FileId, header: u64, flags: i32) -> Outcome {
    let [name, name_len, vector, count, control, control_len] = call.memory.words(header)?;
    let address =
        (name != 0 && name_len as u32 != 0).then(|| Address::read(call, name, name_len)).transpose()?;
    let (mut files, mut at) = (Vec::new(), 0);
    while at + CONTROL_HEADER as u64 <= control_len {
        let [len, kind] = call.memory.words(control + at)?;
        if len < CONTROL_HEADER as u64 || len > control_len - at {
            return Err(Errno::EINVAL.into());
        }
        if kind != RIGHTS {
            return call.refuse(format!("control messages of the kind {kind:#x}"), Errno::EINVAL);
        }
        for offset in (CONTROL_HEADER as u64..len - 3).step_by(4) {
            files.push(call.any_file(call.read_int(control + at + offset)? as u64)?);
        }
        at += len.next_multiple_of(8);
    }
    send(call, id, &Buffers::vector(call.memory, vector, count)?, flags, &Envelope { address, files })
}

pub(super) fn send(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    flags: i32,
    envelope: &Envelope,
) -> Outcome {
    if flags & libc::MSG_OOB != 0 {
        return call.refuse("urgent data", Errno::EOPNOTSUPP);
    }
    let socket = socket_of(call, id)?;
    let is_stream = is_stream(call, socket);
    let mut is_short = false;
    let mut give = |call: &mut Call<'_>, bytes: &[u8]| match socket {
        // What was written so far is the result, also of a call that blocks.
        Socket::Inet(_) if is_short => Err(Errno::EINTR),
        Socket::Inet(socket) if is_stream => {
            let len = call.shortened_write(id, bytes.len());
            let written = call.os.network.write(socket, &bytes[..len])?;
            is_short = written == len && len < bytes.len();
            Ok(written)
        }
        Socket::Inet(socket) => {
            let to = envelope.address.as_ref().map(Address::inet).transpose()?;
            call.os.network.send_datagram(socket, to, bytes).map(|()| bytes.len())
        }
        Socket::Unix(socket) if call.os.files.unix.get(socket).is_netlink => {
            netlink::answer(call, socket, bytes)
        }
        Socket::Unix(_) if is_stream && envelope.address.is_some() => Err(Errno::EISCONN),
        Socket::Unix(socket) => {
            let to = envelope.address.as_ref().map(|address| address.find_unix(call)).transpose()?;
            let files = if call.progress.done == 0 { &envelope.files[..] } else { &[] };
            let len = call.os.files.unix.send(socket, to, bytes, files)?;
            for &file in files.iter().filter(|_| len > 0 || !is_stream) {
                call.os.files.hold(file);
            }
            Ok(len)
        }
    };
    let flags = if is_stream { flags } else { flags | libc::MSG_NOSIGNAL };
    // A datagram is smaller than one chunk, so it is given whole.
    match io::write_stream(call, id, buffers, flags, &mut give) {
        Err(Abort::Blocked(_)) if !is_stream => {
            Err(Abort::Blocked(super::Wait::Change(call.os.files.changes)))
        }
        other => other,
    }
}

fn is_stream(call: &mut Call<'_>, socket: Socket) -> bool {
    match socket {
        Socket::Inet(socket) => !call.os.network.is_udp(socket),
        Socket::Unix(socket) => call.os.files.unix.get(socket).kind == libc::SOCK_STREAM,
    }
}

fn receive_message(call: &mut Call<'_>, id: FileId, header: u64, flags: i32) -> Outcome {
    let [name, _, vector, count, control, room] = call.memory.words(header)?;
    let mut received = receive_with_files(call, id, &Buffers::vector(call.memory, vector, count)?, flags)?;
    let mut returned = flags & libc::MSG_CMSG_CLOEXEC | if received.is_truncated { MSG_TRUNC } else { 0 };
    let (fitting, mut numbers) = ((room as usize).saturating_sub(CONTROL_HEADER) / 4, Vec::new());
    for file in received.files.drain(..) {
        if numbers.len() / 4 == fitting {
            descriptors::release(call.os, file);
            returned |= libc::MSG_CTRUNC;
            continue;
        }
        match call.install(file, if flags & libc::MSG_CMSG_CLOEXEC == 0 { 0 } else { libc::O_CLOEXEC }) {
            Ok(number) => numbers.extend((number as i32).to_ne_bytes()),
            Err(_) => returned |= libc::MSG_CTRUNC,
        }
    }
    let len = if numbers.is_empty() { 0 } else { (CONTROL_HEADER + numbers.len()) as u64 };
    if len > 0 {
        call.memory
            .write(control, &[[len, RIGHTS].map(u64::to_ne_bytes).as_flattened(), &numbers].concat())?;
    }
    received.sender.write(call, name, header + 8)?;
    call.memory.write_words(header + 40, [len.next_multiple_of(8).min(room)])?;
    Ok(call.write_int(header + 48, returned).map(|()| received.len)?)
}

/// Receives bytes. Descriptors that come with them are closed.
pub(super) fn receive(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    flags: i32,
) -> Result<Received, Abort> {
    let mut received = receive_with_files(call, id, buffers, flags)?;
    received.files.drain(..).for_each(|file| descriptors::release(call.os, file));
    Ok(received)
}

fn receive_with_files(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    flags: i32,
) -> Result<Received, Abort> {
    let socket = socket_of(call, id)?;
    match flags & (libc::MSG_OOB | libc::MSG_ERRQUEUE) {
        0 => {}
        libc::MSG_OOB => return Err(Errno::EINVAL.into()),
        _ => return Err(Errno::EAGAIN.into()),
    }
    let is_stream = is_stream(call, socket);
    let wants_all = is_stream && flags & libc::MSG_WAITALL != 0;
    loop {
        let done = call.progress.done as usize;
        let (room, only_len) = (buffers.len() - done, |len| Received { len, ..Received::default() });
        let (bytes, mut received) = match take(call, socket, room, flags & MSG_PEEK != 0) {
            Ok(taken) => taken,
            Err(Errno::EAGAIN) if io::would_wait_in_vain(call, id, flags) => return Ok(only_len(0)),
            Err(Errno::EAGAIN) => return io::wait(call, id, POLLIN, flags).map(only_len),
            Err(errno) if done > 0 => return Ok(only_len(io::end_early(call, id, errno))),
            Err(errno) => return Err(errno.into()),
        };
        let len = bytes.len().min(room);
        call.show_data(&bytes);
        if let Err(errno) = buffers.write(call.memory, done, &bytes[..len]) {
            received.files.drain(..).for_each(|file| descriptors::release(call.os, file));
            return Err(errno.into());
        }
        if wants_all && len > 0 && len < room && flags & MSG_PEEK == 0 && received.files.is_empty() {
            call.progress.done += len as u64;
            continue;
        }
        received.is_truncated = len < bytes.len();
        received.len = (done + if flags & MSG_TRUNC == 0 { len } else { bytes.len() }) as u64;
        return Ok(received);
    }
}

/// Takes a whole datagram, or at most `most` bytes of a stream.
fn take(call: &mut Call<'_>, socket: Socket, most: usize, keeps: bool) -> Result<(Vec<u8>, Received), Errno> {
    let (network, mut received) = (&mut call.os.network, Received::default());
    let bytes = match socket {
        Socket::Inet(socket) if network.is_udp(socket) => {
            let (sender, bytes) = network.next_datagram(socket, keeps)?;
            received.sender = Address::of_inet(sender);
            bytes
        }
        Socket::Inet(socket) if keeps => {
            network.replace_has_looked(socket, true);
            network.peek(socket, most)?
        }
        Socket::Inet(socket) => {
            let arrived =
                if network.replace_has_looked(socket, false) { 0 } else { network.queued(socket).0 };
            let short = call.shortened(arrived.min(most));
            if short.is_some() {
                call.os.network.edges_mut(socket).readable();
            }
            call.os.network.read(socket, short.unwrap_or(most))?
        }
        Socket::Unix(socket) => {
            let message = call.os.files.unix.receive(socket, most, keeps)?;
            call.os.files.changes += 1;
            if call.os.files.unix.get(socket).is_netlink {
                received.sender = netlink::address(netlink::KERNEL);
            } else if !message.sender.is_empty() {
                received.sender = Address::of_unix(&message.sender);
            }
            received.files = message.files;
            message.bytes
        }
    };
    Ok((bytes, received))
}
