//! Copies between two open files. Each call copies one chunk: as in Linux, the caller must expect fewer bytes than it has asked for.

use libc::{POLLIN, POLLOUT};
use nix::errno::Errno;
use syscalls::Sysno;

use super::call::Call;
use super::io::{self, CHUNK};
use super::{Arguments, Outcome, file};
use crate::descriptors::{FileId, Object};
use crate::fs::Device;

/// A file, with the address of its offset, or 0.
type End = (FileId, u64);

pub(super) fn sys_sendfile(call: &mut Call<'_>, [output, input, input_at, count, ..]: Arguments) -> Outcome {
    check_and_copy(call, Sysno::sendfile, [input, input_at, output, 0, count, 0])
}

pub(super) fn sys_splice(call: &mut Call<'_>, _: Arguments) -> Outcome {
    check_and_copy(call, Sysno::splice, call.arguments)
}

pub(super) fn sys_copy_file_range(call: &mut Call<'_>, _: Arguments) -> Outcome {
    check_and_copy(call, Sysno::copy_file_range, call.arguments)
}

fn check_and_copy(
    call: &mut Call<'_>,
    number: Sysno,
    [input, input_at, output, output_at, count, flags]: Arguments,
) -> Outcome {
    let flags = flags as u32;
    let (input, output) = (call.any_file(input)?, call.any_file(output)?);
    if !call.progress.syncs.is_empty() {
        return file::finish_write(call, output, 0, 0);
    }
    let (from, to) = (call.open(input), call.open(output));
    let appends = to.flags & libc::O_APPEND != 0;
    let [are_files, are_pipes] =
        [|it: &Object| matches!(it, Object::File { .. }), |it: &Object| matches!(it, Object::Pipe(_))]
            .map(|is| [is(&from.object), is(&to.object)]);
    let errno = match number {
        Sysno::copy_file_range if [from, to].iter().any(|it| matches!(it.object, Object::Folder { .. })) => {
            Errno::EISDIR
        }
        Sysno::copy_file_range if flags != 0 || are_files != [true; 2] => Errno::EINVAL,
        _ if !from.can_read() || !to.can_write() || appends && number == Sysno::copy_file_range => {
            Errno::EBADF
        }
        Sysno::splice if are_pipes[0] && input_at != 0 || are_pipes[1] && output_at != 0 => Errno::ESPIPE,
        Sysno::splice if are_pipes == [false; 2] => Errno::EINVAL,
        Sysno::sendfile if !are_files[0] && !matches!(from.object, Object::Device(_)) => Errno::EINVAL,
        _ if appends && are_files[1] => Errno::EINVAL,
        _ => {
            let waiting = if flags & libc::SPLICE_F_NONBLOCK == 0 { 0 } else { libc::MSG_DONTWAIT };
            return copy(
                call,
                (input, input_at),
                (output, output_at),
                (count as usize).min(4 * CHUNK),
                waiting,
            );
        }
    };
    Err(errno.into())
}

/// `waiting` can have `MSG_DONTWAIT`, which counts only for pipes.
fn copy(
    call: &mut Call<'_>,
    (input, input_at): End,
    (output, output_at): End,
    most: usize,
    waiting: i32,
) -> Outcome {
    let offset_at = |address: u64| match (address != 0).then(|| call.memory.words(address)).transpose()? {
        Some([offset]) if (offset as i64) < 0 => Err(Errno::EINVAL),
        offset => Ok(offset.map(|[offset]| offset)),
    };
    let (input_offset, output_offset) = (offset_at(input_at)?, offset_at(output_at)?);
    let wait = |call: &mut Call<'_>, id: FileId, events: i16| {
        if let Some(held) = call.progress.file.take() {
            crate::descriptors::release(call.os, held);
        }
        io::wait(call, id, events, if matches!(call.open(id).object, Object::Pipe(_)) { waiting } else { 0 })
    };
    let bytes = match peek(call, input, input_offset, most) {
        Err(Errno::EAGAIN) => return wait(call, input, POLLIN),
        Ok(bytes) if bytes.is_empty() => return Ok(0),
        other => other?,
    };
    if call.open(input).inode.is_some_and(|inode| Some(inode) == call.open(output).inode)
        && let (Object::File { offset: from }, Object::File { offset: to }) =
            (&call.open(input).object, &call.open(output).object)
        && input_offset.unwrap_or(*from).abs_diff(output_offset.unwrap_or(*to)) < bytes.len() as u64
    {
        return Err(Errno::EINVAL.into());
    }
    let is_file = matches!(call.open(output).object, Object::File { .. });
    let given = if is_file {
        file::write_bytes(call, output, &bytes, output_offset, 0)
    } else {
        let len = call.shortened_write(output, bytes.len());
        io::give(call, output, &bytes[..len]).map(|len| 0..len as u64)
    };
    let written = match given {
        Ok(written) => written,
        Err(Errno::EAGAIN) => return wait(call, output, POLLOUT),
        Err(errno) => return Err(io::failed_write(call, errno, 0)),
    };
    let len = written.end - written.start;
    match input_offset {
        Some(offset) => call.memory.write_words(input_at, [offset + len])?,
        None => consume(call, input, len as usize),
    }
    (call.has_transferred, call.progress.done, call.progress.is_repeated) = (true, len, false);
    call.write_optional(output_at, [written.end])?;
    if is_file { file::finish_write(call, output, written.end, 0) } else { Ok(len) }
}

/// The next bytes of a file, which stay in it.
fn peek(call: &mut Call<'_>, id: FileId, offset: Option<u64>, most: usize) -> Result<Vec<u8>, Errno> {
    match (&call.open(id).object, call.open(id).inode) {
        (&Object::File { offset: current }, Some(inode)) => {
            call.os.fs.read(inode, offset.unwrap_or(current), most)
        }
        (Object::Device(Device::Null), _) => Ok(Vec::new()),
        (Object::Device(Device::Zero), _) => Ok(vec![0; most]),
        (&Object::Pipe(pipe), _) => call.os.files.pipes[pipe].peek(most),
        (&Object::Inet(socket), _) if !call.os.network.has_datagrams(socket) => {
            call.os.network.peek(socket, most)
        }
        (&Object::Unix(socket), _) => {
            call.os.files.unix.receive(socket, most, true).map(|message| message.bytes)
        }
        _ => Err(Errno::EINVAL),
    }
}

fn consume(call: &mut Call<'_>, id: FileId, len: usize) {
    let os = &mut *call.os;
    match &mut os.files.get_mut(id).object {
        Object::File { offset } => *offset += len as u64,
        &mut Object::Pipe(pipe) => drop(os.files.pipes[pipe].read(len)),
        &mut Object::Inet(socket) => os.network.consume(socket, len),
        &mut Object::Unix(socket) => {
            let files = os.files.unix.receive(socket, len, false).map(|message| message.files);
            files.into_iter().flatten().for_each(|file| crate::descriptors::release(os, file));
        }
        _ => {}
    }
}
