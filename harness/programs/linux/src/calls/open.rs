//! Opens files, lists folders, and changes the working directory.

use libc::{
    O_ACCMODE, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_NONBLOCK, O_PATH, O_RDONLY, O_TRUNC, O_WRONLY,
};
use nix::errno::Errno;
use syscalls::Sysno;

use super::call::{Call, HERE, OnSignal, only};
use super::{Abort, Outcome, Wait};
use crate::descriptors::{FileId, Object, Pipe};
use crate::fs::{Content, Ino, Inode, Kind, Place};
use crate::paths::Follow;
use crate::proc::{self, Destination};

/// The flags that only concern the call, and not the open file.
const OPENING: i32 = O_CREAT | O_EXCL | O_TRUNC | libc::O_NOCTTY | libc::O_CLOEXEC;
/// Linux sets this flag by itself, and libc defines it as 0.
const LARGE_FILE: i32 = 0o100_000;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, fourth, ..] = call.arguments;
    match number {
        Sysno::openat => open(call, first, second, third as i32, fourth as u32),
        Sysno::open => open(call, HERE, first, second as i32, third as u32),
        Sysno::creat => open(call, HERE, first, O_CREAT | O_WRONLY | O_TRUNC, second as u32),
        Sysno::memfd_create => {
            let flags = only(second, 0x1b)?;
            let mut inode =
                Inode::new(Kind::File(Content::Bytes(Vec::new())), Place::Memory, 0o777, call.os.fs.now);
            inode.name = [b"memfd:", &call.path(first)?[..]].concat();
            let inode = call.os.fs.add_anonymous(inode);
            let file = open_inode(call, Object::File { offset: 0 }, inode, libc::O_RDWR);
            call.install(file, if flags & libc::MFD_CLOEXEC as i32 == 0 { 0 } else { libc::O_CLOEXEC })
        }
        Sysno::getdents64 => list(call, call.file(first)?, second, third as u32 as usize),
        Sysno::chdir => {
            let inode = call.find(HERE, first, Follow::Yes)?.existing()?;
            change_folder(call, inode)
        }
        Sysno::fchdir => change_folder(call, call.open(call.any_file(first)?).inode.ok_or(Errno::ENOTDIR)?),
        Sysno::getcwd => {
            let folder = call.own_process().folder;
            let path = [call.os.fs.path_of(folder), vec![0]].concat();
            match call.os.fs.inode(folder).links {
                0 => Err(Errno::ENOENT.into()),
                _ if path.len() as u64 > second => Err(Errno::ERANGE.into()),
                _ => Ok(call.memory.write(first, &path).map(|()| path.len() as u64)?),
            }
        }
        Sysno::umask => Ok(std::mem::replace(&mut call.own_process().umask, first as u32 & 0o777).into()),
        _ => Err(Abort::Unknown),
    }
}

fn open(call: &mut Call<'_>, folder: u64, path: u64, flags: i32, mode: u32) -> Outcome {
    if let Some(fifo) = call.progress.file {
        return await_other_end(call, fifo, flags);
    }
    if flags & libc::O_TMPFILE == libc::O_TMPFILE {
        return call.refuse("open with O_TMPFILE", Errno::EOPNOTSUPP);
    }
    let flags = if flags & O_PATH == 0 {
        flags
    } else {
        flags & (O_PATH | O_DIRECTORY | O_NOFOLLOW | libc::O_CLOEXEC)
    };
    let is_exclusive = flags & (O_CREAT | O_EXCL) == O_CREAT | O_EXCL;
    let path = call.path(path)?;
    call.free_descriptor(0)?;
    if flags & O_CREAT != 0 && path.ends_with(b"/") {
        call.walk(folder, &path, Follow::Never)?;
        return Err(Errno::EISDIR.into());
    }
    let found = call.walk(
        folder,
        &path,
        if is_exclusive || flags & O_NOFOLLOW != 0 { Follow::No } else { Follow::Yes },
    )?;
    let file = match found.file {
        Some(_) if is_exclusive => return Err(Errno::EEXIST.into()),
        Some(inode) => open_existing(call, inode, flags)?,
        None if flags & O_CREAT == 0 => return Err(Errno::ENOENT.into()),
        None => {
            let permissions = mode & !call.own_process().umask;
            let inode =
                call.os.fs.create(found.free(false)?, Kind::File(Content::Bytes(Vec::new())), permissions)?;
            open_inode(call, Object::File { offset: 0 }, inode, flags)
        }
    };
    if matches!(call.open(file).object, Object::Pipe(_)) && call.open(file).inode.is_some() {
        call.progress.file = Some(file);
        return await_other_end(call, file, flags);
    }
    call.install(file, flags)
}

fn open_inode(call: &mut Call<'_>, object: Object, inode: Ino, flags: i32) -> FileId {
    call.os.fs.hold(inode);
    let large = if flags & O_PATH == 0 { LARGE_FILE } else { 0 };
    call.os.files.open(object, flags & !OPENING | large, Some(inode))
}

fn open_existing(call: &mut Call<'_>, mut ino: Ino, flags: i32) -> Result<FileId, Errno> {
    let (reads, writes) =
        (flags & O_ACCMODE != O_WRONLY, flags & O_ACCMODE != O_RDONLY || flags & O_TRUNC != 0);
    let inode = call.os.fs.inode(ino);
    let allowed = inode.allows(if reads { libc::R_OK } else { 0 } | if writes { libc::W_OK } else { 0 });
    let object = match &inode.kind {
        _ if flags & O_DIRECTORY != 0 && !inode.is_folder() => return Err(Errno::ENOTDIR),
        _ if flags & O_PATH != 0 => Object::Path,
        _ if flags & O_NOFOLLOW != 0 && inode.file_type() == libc::S_IFLNK => return Err(Errno::ELOOP),
        Kind::Folder(_) if writes || flags & O_CREAT != 0 => return Err(Errno::EISDIR),
        Kind::Folder(_) => allowed.map(|()| Object::Folder { offset: 0, entries: Vec::new() })?,
        Kind::Device(device) => Object::Device(*device),
        Kind::Link(_) | Kind::Socket => return Err(Errno::ENXIO),
        Kind::Fifo => allowed.and_then(|()| fifo(call, ino, flags))?,
        Kind::File(_) => {
            allowed.and_then(|()| call.os.fs.open(ino))?;
            if flags & O_TRUNC != 0 {
                call.os.fs.set_len(ino, 0)?;
            }
            Object::File { offset: 0 }
        }
        &Kind::Proc(entry) => {
            allowed?;
            if let Some(Destination::Open(file)) = entry.destination(call.os, call.process) {
                return reopen(call, file, flags);
            }
            let text = Kind::File(Content::Bytes(entry.text(call.os).ok_or(Errno::ENOENT)?));
            ino = call.os.fs.add_anonymous(Inode::new(text, Place::ReadOnly, 0o444, call.os.fs.now));
            Object::File { offset: 0 }
        }
    };
    Ok(open_inode(call, object, ino, flags))
}

/// Opens `/proc/self/fd/N` for a file that is not in the tree.
fn reopen(call: &mut Call<'_>, file: FileId, flags: i32) -> Result<FileId, Errno> {
    let object = match call.open(file).object {
        Object::Output(job, stream) => Object::Output(job, stream),
        Object::Pipe(pipe) => Object::Pipe(pipe),
        Object::Device(device) => Object::Device(device),
        _ => return Err(Errno::ENXIO),
    };
    Ok(call.os.files.open(object, flags & !OPENING, None))
}

fn fifo(call: &mut Call<'_>, inode: Ino, flags: i32) -> Result<Object, Errno> {
    let files = &mut call.os.files;
    let pipe = files.fifos.get(&inode).copied();
    if flags & (O_ACCMODE | O_NONBLOCK) == O_WRONLY | O_NONBLOCK
        && pipe.is_none_or(|pipe| files.pipes[pipe].readers == 0)
    {
        return Err(Errno::ENXIO);
    }
    let pipe = pipe.unwrap_or_else(|| files.pipes.insert(Pipe::default()));
    files.fifos.insert(inode, pipe);
    files.changes += 1;
    Ok(Object::Pipe(pipe))
}

/// The call holds one end of a FIFO. It returns when the other end is open, or has been since the call began.
fn await_other_end(call: &mut Call<'_>, file: FileId, flags: i32) -> Outcome {
    let pipe = call.os.files.pipe_of(file);
    let (open, opened) = match flags & O_ACCMODE {
        O_RDONLY => (pipe.writers, pipe.opened[1]),
        _ => (pipe.readers, pipe.opened[0]),
    };
    if open == 0 && flags & O_NONBLOCK == 0 && (!call.progress.is_repeated || opened == call.progress.done) {
        call.progress.done = opened;
        return call.block(Wait::Change(call.os.files.changes), OnSignal::Restarts);
    }
    let file = call.os.files.hold(file);
    call.install(file, flags)
}

fn list(call: &mut Call<'_>, id: FileId, address: u64, size: usize) -> Outcome {
    let (&Object::Folder { offset, .. }, Some(ino)) = (&call.open(id).object, call.open(id).inode) else {
        return Err(Errno::ENOTDIR.into());
    };
    if call.os.fs.inode(ino).links == 0 {
        return Err(Errno::ENOENT.into());
    }
    if offset == 0 {
        proc::refresh(call.os, ino);
        let fs = &mut call.os.fs;
        let entries =
            [(b".".to_vec(), ino), (b"..".to_vec(), fs.inode(ino).parent)].into_iter().chain(fs.list(ino));
        let entries = entries.map(|(name, child)| (name, child, fs.inode(child).file_type())).collect();
        call.os.files.get_mut(id).object = Object::Folder { offset, entries };
    }
    let Object::Folder { offset, entries } = &mut call.os.files.get_mut(id).object else { return Ok(0) };
    let mut bytes = Vec::new();
    for (name, child, file_type) in entries.iter().skip(*offset as usize) {
        let (start, len) = (bytes.len(), (20 + name.len()).next_multiple_of(8));
        match start + len > size {
            true if start == 0 => return Err(Errno::EINVAL.into()),
            true => break,
            false => *offset += 1,
        }
        bytes.extend([*child, *offset].map(u64::to_ne_bytes).as_flattened());
        bytes.extend(
            (len as u16)
                .to_ne_bytes()
                .into_iter()
                .chain([(file_type >> 12) as u8])
                .chain(name.iter().copied()),
        );
        bytes.resize(start + len, 0);
    }
    Ok(call.memory.write(address, &bytes).map(|()| bytes.len() as u64)?)
}

fn change_folder(call: &mut Call<'_>, inode: Ino) -> Outcome {
    if !call.os.fs.inode(inode).is_folder() {
        return Err(Errno::ENOTDIR.into());
    }
    call.os.fs.inode(inode).allows(libc::X_OK)?;
    call.os.fs.hold(inode);
    let old = std::mem::replace(&mut call.own_process().folder, inode);
    call.os.fs.release(old);
    Ok(0)
}
