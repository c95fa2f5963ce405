//! The shared memory of System V. A segment is a file in memory without a name, and outlives the processes that use it.

use nix::errno::Errno;

use super::call::Call;
use super::{Arguments, Outcome, constants};
use crate::fs::Ino;
use crate::tasks::Id;
use crate::tasks::futex::SharedMapping;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Segment {
    id: i32,
    key: i32,
    pub(crate) file: Ino,
    creator: Id,
    /// Whether it ends with its last mapping.
    is_removed: bool,
}

pub(super) fn sys_shmget(call: &mut Call<'_>, [key, size, flags, ..]: Arguments) -> Outcome {
    get(call, key as i32, size, flags as i32)
}

pub(super) fn sys_shmat(call: &mut Call<'_>, [id, address, flags, ..]: Arguments) -> Outcome {
    attach(call, id as i32, address, flags as i32)
}

pub(super) fn sys_shmdt(call: &mut Call<'_>, [address, ..]: Arguments) -> Outcome {
    detach(call, address)
}

pub(super) fn sys_shmctl(call: &mut Call<'_>, [id, command, buf, ..]: Arguments) -> Outcome {
    control(call, id as i32, command as i32, buf)
}

/// The number of mappings of a segment in all processes.
fn mappings(call: &Call<'_>, segment: &Segment) -> usize {
    let all = call.os.tasks.processes.values().flat_map(|process| &process.program.shared);
    all.filter(|mapping| mapping.object == segment.file).count()
}

/// Drops the segments that have ended, and returns the index of the one with this id.
fn find(call: &mut Call<'_>, id: i32) -> Result<usize, Errno> {
    for segment in std::mem::take(&mut call.os.files.segments) {
        match segment.is_removed && mappings(call, &segment) == 0 {
            true => call.os.fs.release(segment.file),
            false => call.os.files.segments.push(segment),
        }
    }
    call.os.files.segments.iter().position(|segment| segment.id == id).ok_or(Errno::EINVAL)
}

fn get(call: &mut Call<'_>, key: i32, size: u64, flags: i32) -> Outcome {
    let has = |wanted: i32| flags & wanted == wanted;
    match call.os.files.segments.iter().find(|segment| segment.key == key && key != libc::IPC_PRIVATE) {
        Some(_) if has(libc::IPC_CREAT | libc::IPC_EXCL) => return Err(Errno::EEXIST.into()),
        Some(segment) if size > call.os.fs.len(segment.file) => return Err(Errno::EINVAL.into()),
        Some(segment) => return Ok(segment.id as u64),
        None if key != libc::IPC_PRIVATE && !has(libc::IPC_CREAT) => return Err(Errno::ENOENT.into()),
        None if size == 0 || size > crate::proc::MEMORY => return Err(Errno::EINVAL.into()),
        None if has(libc::SHM_HUGETLB) => return Err(Errno::ENOMEM.into()),
        None => {}
    }
    let (fs, permissions) = (&mut call.os.fs, flags as u32 & 0o777);
    let file = fs.add_memory_file(permissions);
    fs.hold(file);
    fs.set_len(file, size)?;
    let id = call.os.tasks.new_id();
    call.os.files.segments.push(Segment { id, key, file, creator: call.process, is_removed: false });
    Ok(id as u64)
}

fn attach(call: &mut Call<'_>, id: i32, address: u64, flags: i32) -> Outcome {
    if flags & !libc::SHM_RDONLY != 0 {
        return call.refuse(format!("shmat with the flags {flags:#x}"), Errno::EINVAL);
    }
    let index = find(call, id)?;
    let (os, is_writable) = (&mut *call.os, flags == 0);
    let file = os.files.segments[index].file;
    let (real, len) = (os.fs.mappable(file)?, os.fs.len(file));
    let access = libc::PROT_READ | if is_writable { libc::PROT_WRITE } else { 0 };
    let placing = libc::MAP_SHARED | if address == 0 { 0 } else { libc::MAP_FIXED_NOREPLACE };
    let arguments = [address, len, access as u64, placing as u64, 0, 0];
    let mapped =
        os.tasks.thread_mut(call.thread).real.map(arguments, Some(&real), is_writable, &os.tracer)?;
    let address = mapped.map_err(|_| Errno::EINVAL)?;
    call.own_process().program.shared.push(SharedMapping {
        addresses: address..address + len,
        object: file,
        offset: 0,
    });
    Ok(address)
}

fn detach(call: &mut Call<'_>, address: u64) -> Outcome {
    let files: Vec<Ino> = call.os.files.segments.iter().map(|segment| segment.file).collect();
    let shared = &mut call.own_process().program.shared;
    let index = shared.iter().position(|it| it.addresses.start == address && files.contains(&it.object));
    let mapping = shared.remove(index.ok_or(Errno::EINVAL)?);
    call.own_thread().real.unmap(&mapping.addresses)?;
    Ok(0)
}

fn control(call: &mut Call<'_>, id: i32, command: i32, address: u64) -> Outcome {
    let index = find(call, id)?;
    let segment = call.os.files.segments[index];
    match command {
        libc::IPC_RMID => {
            call.os.files.segments[index] = Segment { key: libc::IPC_PRIVATE, is_removed: true, ..segment }
        }
        libc::IPC_STAT => {
            let (attributes, mut words) = (&call.os.fs.inode(segment.file).attributes, [0; 14]);
            let [user, group] = [attributes.owners.user, attributes.owners.group].map(u64::from);
            let mode = u64::from(attributes.permissions) | u64::from(segment.is_removed) << 9;
            words[..3].copy_from_slice(&[
                u64::from(segment.key as u32) | user << 32,
                group | user << 32,
                group | mode << 32,
            ]);
            [words[6], words[10]] = [call.os.fs.len(segment.file), segment.creator as u64];
            words[11] = mappings(call, &segment) as u64;
            call.memory.write_words(address, words)?;
        }
        libc::IPC_SET => {
            let [user, group, mode] =
                [4, 8, 20].map(|offset| call.read_int(address + offset).map(|it| it as u32));
            let attributes = &mut call.os.fs.inode_mut(segment.file).attributes;
            (attributes.owners.user, attributes.owners.group, attributes.permissions) =
                (user?, group?, mode? & 0o777);
        }
        libc::SHM_LOCK | libc::SHM_UNLOCK => {}
        _ => return call.refuse(format!("shmctl {}", constants::ipc_command(command)), Errno::EINVAL),
    }
    Ok(0)
}
