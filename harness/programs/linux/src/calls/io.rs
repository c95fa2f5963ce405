//! Reads and writes of every kind of open file.

use libc::{POLLIN, POLLOUT, POLLRDHUP};
use nix::errno::Errno;

use super::buffers::Buffers;
use super::call::{Call, OnSignal};
use super::{Abort, Arguments, Outcome, Wait, file, message, socket_options};
use crate::descriptors::{self, FileId, Object};
use crate::fs::Device;
use crate::interface::Notice;
use crate::tasks::signals::{self, Info, Target};

/// The supervisor copies at most this many bytes at once.
pub(super) const CHUNK: usize = 256 << 10;
/// The supported flags of `preadv2` and `pwritev2`.
const TRANSFER_FLAGS: i32 =
    libc::RWF_HIPRI | libc::RWF_NOWAIT | libc::RWF_DSYNC | libc::RWF_SYNC | libc::RWF_APPEND;

pub(super) fn sys_read(call: &mut Call<'_>, [fd, buf, count, ..]: Arguments) -> Outcome {
    read(call, fd, &Buffers::one(buf, count), None)
}

pub(super) fn sys_write(call: &mut Call<'_>, [fd, buf, count, ..]: Arguments) -> Outcome {
    write(call, fd, &Buffers::one(buf, count), None, 0)
}

pub(super) fn sys_readv(call: &mut Call<'_>, [fd, iov, count, ..]: Arguments) -> Outcome {
    read(call, fd, &Buffers::vector(call.memory, iov, count)?, None)
}

pub(super) fn sys_writev(call: &mut Call<'_>, [fd, iov, count, ..]: Arguments) -> Outcome {
    write(call, fd, &Buffers::vector(call.memory, iov, count)?, None, 0)
}

pub(super) fn sys_pread64(call: &mut Call<'_>, [fd, buf, count, offset, ..]: Arguments) -> Outcome {
    read(call, fd, &Buffers::one(buf, count), Some(offset))
}

pub(super) fn sys_pwrite64(call: &mut Call<'_>, [fd, buf, count, offset, ..]: Arguments) -> Outcome {
    write(call, fd, &Buffers::one(buf, count), Some(offset), 0)
}

pub(super) fn sys_preadv(call: &mut Call<'_>, [fd, iov, count, offset, ..]: Arguments) -> Outcome {
    read(call, fd, &Buffers::vector(call.memory, iov, count)?, Some(offset))
}

pub(super) fn sys_pwritev(call: &mut Call<'_>, [fd, iov, count, offset, ..]: Arguments) -> Outcome {
    write(call, fd, &Buffers::vector(call.memory, iov, count)?, Some(offset), 0)
}

pub(super) fn sys_preadv2(call: &mut Call<'_>, [fd, iov, count, offset, _, flags]: Arguments) -> Outcome {
    check_flags(call, "preadv2", flags)?;
    read(call, fd, &Buffers::vector(call.memory, iov, count)?, (offset as i64 != -1).then_some(offset))
}

pub(super) fn sys_pwritev2(call: &mut Call<'_>, [fd, iov, count, offset, _, flags]: Arguments) -> Outcome {
    check_flags(call, "pwritev2", flags)?;
    write(
        call,
        fd,
        &Buffers::vector(call.memory, iov, count)?,
        (offset as i64 != -1).then_some(offset),
        flags as i32,
    )
}

fn check_flags(call: &mut Call<'_>, name: &str, flags: u64) -> Outcome {
    match flags as i32 & !TRANSFER_FLAGS {
        0 => Ok(0),
        _ => call.refuse(format!("{name} with the flags {flags:#x}"), Errno::EOPNOTSUPP),
    }
}

/// The file of a read or write. With an offset, it must have one.
fn file_at(call: &Call<'_>, descriptor: u64, offset: Option<u64>) -> Result<FileId, Errno> {
    if offset.is_some_and(|offset| (offset as i64) < 0) {
        return Err(Errno::EINVAL);
    }
    let id = call.file(descriptor)?;
    let seeks =
        matches!(call.open(id).object, Object::File { .. } | Object::Folder { .. } | Object::Device(_));
    if offset.is_some() && !seeks { Err(Errno::ESPIPE) } else { Ok(id) }
}

fn read(call: &mut Call<'_>, descriptor: u64, buffers: &Buffers, offset: Option<u64>) -> Outcome {
    let id = file_at(call, descriptor, offset)?;
    match call.open(id).object {
        _ if !call.open(id).can_read() => Err(Errno::EBADF.into()),
        Object::File { .. } => file::read(call, id, buffers, offset),
        Object::Inet(_) | Object::Unix(_) if buffers.len() == 0 => Ok(0),
        Object::Inet(_) | Object::Unix(_) => {
            message::receive(call, id, buffers, 0).map(|received| received.len)
        }
        _ => match take(call, id, buffers.len()) {
            Ok(bytes) => {
                call.show_data(&bytes);
                Ok(buffers.write(call.memory, 0, &bytes).map(|()| bytes.len() as u64)?)
            }
            Err(Errno::EAGAIN) => {
                call.want_bytes(id);
                wait(call, id, POLLIN, 0)
            }
            Err(errno) => Err(errno.into()),
        },
    }
}

/// Takes at most `most` bytes from a file that is neither regular nor a socket.
fn take(call: &mut Call<'_>, id: FileId, most: usize) -> Result<Vec<u8>, Errno> {
    let os = &mut *call.os;
    descriptors::fire_timers(os);
    match &mut os.files.get_mut(id).object {
        &mut Object::Pipe(pipe) => os.files.pipes[pipe].read(most),
        Object::Device(Device::Null) => Ok(Vec::new()),
        Object::Device(Device::Zero | Device::Full) => Ok(vec![0; most.min(1 << 25)]),
        Object::Device(Device::Random) => Ok(os.random_bytes(most.min(1 << 25))),
        Object::Folder { .. } => Err(Errno::EISDIR),
        &mut Object::Terminal(index, side) => os.files.terminals[index].read(side, most),
        &mut Object::Watcher(instance) => os.fs.watches.read(instance, most),
        _ if most < 8 => Err(Errno::EINVAL),
        Object::Timer { watches_clock: Some(has_jumped @ true), expirations, .. } => {
            (*has_jumped, *expirations) = (false, 0);
            Err(Errno::ECANCELED)
        }
        Object::Counter { value: 0, .. } | Object::Timer { expirations: 0, .. } => Err(Errno::EAGAIN),
        Object::Counter { value, is_semaphore, edges } => {
            let taken = if *is_semaphore { 1 } else { *value };
            *value -= taken;
            edges.writable();
            Ok(taken.to_ne_bytes().into())
        }
        Object::Timer { expirations, .. } => Ok(std::mem::take(expirations).to_ne_bytes().into()),
        &mut Object::Signals(set) if most >= 128 => {
            let taken =
                std::iter::from_fn(|| signals::take(&mut os.tasks, call.thread, set)).take(most / 128);
            let bytes: Vec<u8> = taken.flat_map(signal_record).collect();
            if bytes.is_empty() { Err(Errno::EAGAIN) } else { Ok(bytes) }
        }
        _ => Err(Errno::EINVAL),
    }
}

/// `struct signalfd_siginfo`.
fn signal_record(info: Info) -> Vec<u8> {
    let mut fields = [0; 32];
    [fields[0], fields[2]] = [info.signal as u32, info.code as u32];
    [fields[3], fields[4]] = [info.origin as u32, (info.origin >> 32) as u32];
    match info.signal {
        libc::SIGCHLD if info.code > 0 => fields[10] = info.value as u32,
        _ => {
            [fields[11], fields[12], fields[13]] =
                [info.value as u32, info.value as u32, (info.value >> 32) as u32];
        }
    }
    fields.into_iter().flat_map(u32::to_ne_bytes).collect()
}

/// `flags` are those of `pwritev2`.
fn write(
    call: &mut Call<'_>,
    descriptor: u64,
    buffers: &Buffers,
    offset: Option<u64>,
    flags: i32,
) -> Outcome {
    let id = file_at(call, descriptor, offset)?;
    match call.open(id).object {
        _ if !call.open(id).can_write() => Err(Errno::EBADF.into()),
        Object::File { .. } => file::write(call, id, buffers, offset, flags),
        Object::Inet(_) | Object::Unix(_) => {
            message::send(call, id, buffers, 0, &message::Envelope::default())
        }
        _ => write_stream(call, id, buffers, 0, &mut |call, bytes| give(call, id, bytes)),
    }
}

/// Takes as many bytes as fit into a file, and returns their number.
type Give<'a> = dyn FnMut(&mut Call<'_>, &[u8]) -> Result<usize, Errno> + 'a;

/// Writes all bytes with `give`. `flags` are those of `send`.
pub(super) fn write_stream(
    call: &mut Call<'_>,
    id: FileId,
    buffers: &Buffers,
    flags: i32,
    give: &mut Give<'_>,
) -> Outcome {
    loop {
        let done = call.progress.done as usize;
        let given = buffers.read(call.memory, done, CHUNK.min(buffers.len() - done)).and_then(|bytes| {
            let len = give(call, &bytes)?;
            call.os.report.digest_bytes(&bytes[..len]);
            call.show_data(&bytes[..len]);
            Ok(len)
        });
        match given {
            Ok(len) => call.progress.done += len as u64,
            Err(Errno::EAGAIN) => return wait(call, id, POLLOUT, flags),
            Err(errno) if done > 0 => return Ok(end_early(call, id, errno)),
            Err(errno) => return Err(failed_write(call, errno, flags)),
        }
        if call.progress.done as usize == buffers.len()
            || matches!(call.open(id).object, Object::Counter { .. })
        {
            return Ok(call.progress.done);
        }
        call.os.check_limits().map_err(Abort::Failed)?;
    }
}

/// Returns what a transfer has done before an error. A broken connection keeps that error for the next call.
pub(super) fn end_early(call: &mut Call<'_>, id: FileId, errno: Errno) -> u64 {
    if let (&Object::Inet(socket), Errno::ECONNRESET | Errno::ETIMEDOUT) = (&call.open(id).object, errno) {
        call.os.network.set_error(socket, errno);
    }
    call.progress.done
}

/// Sends `SIGPIPE` if the error calls for it.
pub(super) fn failed_write(call: &mut Call<'_>, errno: Errno, flags: i32) -> Abort {
    if errno == Errno::EPIPE && flags & libc::MSG_NOSIGNAL == 0 {
        signals::send(
            call.os,
            Target::Thread(call.thread),
            Info::from_process(libc::SIGPIPE, libc::SI_USER, call.process),
        );
    }
    errno.into()
}

/// Gives bytes to a file that is not regular, and returns how many it has taken.
pub(super) fn give(call: &mut Call<'_>, id: FileId, bytes: &[u8]) -> Result<usize, Errno> {
    let (author, os) = (call.identity(), &mut *call.os);
    match &mut os.files.get_mut(id).object {
        &mut Object::Pipe(pipe) => os.files.pipes[pipe].write(bytes),
        &mut Object::Terminal(index, side) => descriptors::terminal::write(os, index, side, bytes),
        &mut Object::Inet(socket) => {
            crate::requests::note_write(os, socket);
            os.network.write(socket, bytes)
        }
        &mut Object::Unix(socket) => os.files.unix.send(socket, None, bytes, (&[], author)),
        &mut Object::Output(job, stream) => {
            os.report.output += bytes.len() as u64;
            os.report.notices.push(Notice::Output(job, stream, bytes.to_vec()));
            Ok(bytes.len())
        }
        Object::Device(Device::Full) => Err(Errno::ENOSPC),
        Object::Device(_) => Ok(bytes.len()),
        Object::Counter { value, edges, .. } => {
            let added = bytes.first_chunk().map(|it| u64::from_ne_bytes(*it)).filter(|&it| it != u64::MAX);
            *value = value
                .checked_add(added.ok_or(Errno::EINVAL)?)
                .filter(|&it| it != u64::MAX)
                .ok_or(Errno::EAGAIN)?;
            edges.readable();
            Ok(8)
        }
        _ => Err(Errno::EINVAL),
    }
}

/// Whether a call would block on a socket that has shut down reading. Listeners and sockets for datagrams end only such calls.
pub(super) fn would_wait_in_vain(call: &Call<'_>, id: FileId, flags: i32) -> bool {
    let blocks = call.open(id).blocks() && flags & libc::MSG_DONTWAIT == 0;
    blocks && descriptors::readiness(call.os, call.thread, id).of(POLLRDHUP) & POLLRDHUP != 0
}

/// A transfer cannot continue now. It blocks, fails, or returns what it has done. `flags` are those of `send` and `recv`.
pub(super) fn wait(call: &mut Call<'_>, id: FileId, events: i16, flags: i32) -> Outcome {
    let option = if events == POLLIN { libc::SO_RCVTIMEO } else { libc::SO_SNDTIMEO };
    let timeout =
        socket_options::of(call, id).and_then(|it| it.get((libc::SOL_SOCKET, option))).filter(|&it| it > 0);
    call.set_timeout(timeout);
    let gives_up = !call.open(id).blocks() || flags & libc::MSG_DONTWAIT != 0 || call.has_timed_out();
    match call.progress.done {
        0 if gives_up => Err(Errno::EAGAIN.into()),
        done @ 1.. if gives_up || call.is_interrupted() => Ok(done),
        _ => {
            // The file can have the event although this transfer cannot continue, if that needs more bytes or space.
            let wait = match descriptors::readiness(call.os, call.thread, id) {
                readiness if readiness.of(events) != 0 => Wait::Edge(id, readiness.edges),
                _ => Wait::File(id, events),
            };
            call.hold(id);
            call.block(wait, if timeout.is_some() { OnSignal::Fails } else { OnSignal::Restarts })
        }
    }
}
