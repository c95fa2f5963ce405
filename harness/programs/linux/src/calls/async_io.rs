//! The asynchronous I/O of Linux. A request reads or writes at once, and completes when the syncs that it needs have ended.

use std::collections::VecDeque;

use nix::errno::Errno;
use stormglass_core::disk::SyncId;
use stormglass_core::sorted::SortedMap;

use super::buffers::Buffers;
use super::call::{Call, OnSignal};
use super::{Abort, Arguments, Outcome, Wait, file};
use crate::descriptors::{self, FileId, Object};
use crate::fs::{PAGE, Scope};
use crate::os::Os;
use crate::tasks::Id;

/// `aio-max-nr`.
const MOST_REQUESTS: u64 = 65_536;
// The operations, and the flag of a request that has an eventfd.
const READ: u16 = 0;
const WRITE: u16 = 1;
const SYNC: u16 = 2;
const SYNC_DATA: u16 = 3;
const READ_VECTOR: u16 = 7;
const WRITE_VECTOR: u16 = 8;
const HAS_COUNTER: u64 = 1;

/// The contexts, by their processes and ids.
#[derive(Clone, Debug, Default)]
pub(crate) struct AsyncIo(SortedMap<(Id, u64), Context>);

#[derive(Clone, Debug, Default)]
struct Context {
    capacity: usize,
    running: Vec<Request>,
    /// Each is a `struct io_event`.
    completed: VecDeque<[u64; 4]>,
}

/// It holds its files.
#[derive(Clone, Debug)]
struct Request {
    event: [u64; 4],
    file: FileId,
    counter: Option<FileId>,
    syncs: Vec<SyncId>,
}

pub(super) fn sys_io_setup(call: &mut Call<'_>, [capacity, id_at, ..]: Arguments) -> Outcome {
    set_up(call, (capacity as u32).into(), id_at)
}

pub(super) fn sys_io_submit(call: &mut Call<'_>, [id, count, requests, ..]: Arguments) -> Outcome {
    context(call, id)?;
    for index in 0..u64::try_from(count as i64).map_err(|_| Errno::EINVAL)? {
        match submit(call, id, requests + 8 * index) {
            Err(Abort::Error(_)) if index > 0 => return Ok(index),
            other => other?,
        }
    }
    Ok(count)
}

pub(super) fn sys_io_getevents(
    call: &mut Call<'_>,
    [id, least, most, events, timeout, _]: Arguments,
) -> Outcome {
    take_events(call, id, (least as i64, most as i64), events, timeout)
}

pub(super) fn sys_io_cancel(_: &mut Call<'_>, _: Arguments) -> Outcome {
    // Linux cancels no request for a file either.
    Err(Errno::EINVAL.into())
}

pub(super) fn sys_io_destroy(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    let syncs: Vec<SyncId> = context(call, id)?.running.iter().flat_map(|it| it.syncs.clone()).collect();
    if !syncs.is_empty() {
        return Err(Abort::Blocked(Wait::Syncs(syncs)));
    }
    call.os.files.async_io.0.remove(&(call.process, id));
    call.os.files.changes += 1;
    Ok(call.own_thread().real.unmap(&(id..id + PAGE)).map(|()| 0)?)
}

fn context<'c>(call: &'c mut Call<'_>, id: u64) -> Result<&'c mut Context, Errno> {
    call.os.files.async_io.0.get_mut(&(call.process, id)).ok_or(Errno::EINVAL)
}

/// The id is the address of a page. Libraries look there for a ring of events, and make a call when they find none.
fn set_up(call: &mut Call<'_>, capacity: u64, id_at: u64) -> Outcome {
    match call.memory.words(id_at)? {
        [0] if capacity > MOST_REQUESTS => return Err(Errno::EAGAIN.into()),
        [0] if capacity > 0 => {}
        _ => return Err(Errno::EINVAL.into()),
    }
    let (rights, flags) = (libc::PROT_READ | libc::PROT_WRITE, libc::MAP_PRIVATE | libc::MAP_ANONYMOUS);
    let (os, arguments) = (&mut *call.os, [0, PAGE, rights as u64, flags as u64, 0, 0]);
    let id = os.tasks.thread_mut(call.thread).real.map(arguments, None, false, &os.tracer)??;
    os.files
        .async_io
        .0
        .insert((call.process, id), Context { capacity: 2 * capacity as usize + 128, ..Context::default() });
    Ok(call.memory.write_words(id_at, [id]).map(|()| 0)?)
}

fn submit(call: &mut Call<'_>, id: u64, pointer_at: u64) -> Result<(), Abort> {
    let [address] = call.memory.words(pointer_at)?;
    let [data, flags, head, buffer, len, offset, _, tail] = call.memory.words(address)?;
    let (operation, file, flags) = (head as u16, call.file(head >> 32)?, (flags >> 32) as i32);
    let counter = (tail & HAS_COUNTER != 0).then(|| call.file(tail >> 32)).transpose()?;
    let is_counter = |&file: &FileId| matches!(call.open(file).object, Object::Counter { .. });
    let is_stored = matches!(call.open(file).object, Object::File { .. } | Object::Folder { .. });
    if !is_stored || !matches!(operation, READ..=SYNC_DATA | READ_VECTOR | WRITE_VECTOR) {
        return call
            .refuse(format!("io_submit of the operation {operation} on this kind of file"), Errno::EINVAL)
            .map(drop);
    }
    if !counter.iter().all(is_counter) || (offset as i64) < 0 {
        return Err(Errno::EINVAL.into());
    }
    if context(call, id).is_ok_and(|it| it.running.len() + it.completed.len() >= it.capacity) {
        return Err(Errno::EAGAIN.into());
    }
    let (result, syncs) = match perform(call, file, operation, [buffer, len, offset], flags) {
        Err(Abort::Error(errno)) if ![Errno::EBADF, Errno::EFAULT].contains(&errno) => {
            (-(errno as i64) as u64, Vec::new())
        }
        other => other?,
    };
    let (file, counter) = (call.os.files.hold(file), counter.map(|counter| call.os.files.hold(counter)));
    context(call, id)?.running.push(Request { event: [data, address, result, 0], file, counter, syncs });
    complete(call.os);
    Ok(())
}

/// Returns the result, and the syncs that it waits for.
fn perform(
    call: &mut Call<'_>,
    id: FileId,
    operation: u16,
    [buffer, len, offset]: [u64; 3],
    flags: i32,
) -> Result<(u64, Vec<SyncId>), Abort> {
    let (open, is_vector) = (call.open(id), operation >= READ_VECTOR);
    let buffers =
        if is_vector { Buffers::vector(call.memory, buffer, len)? } else { Buffers::one(buffer, len) };
    let (result, scope) = match operation {
        SYNC => (0, Some(Scope::ALL)),
        SYNC_DATA => (0, Some(Scope::DATA)),
        _ if matches!(open.object, Object::Folder { .. }) => return Err(Errno::EISDIR.into()),
        READ | READ_VECTOR if open.can_read() => (file::read(call, id, &buffers, Some(offset))?, None),
        WRITE | WRITE_VECTOR if open.can_write() => {
            file::is_direct(call, id, &buffers, Some(offset))?;
            let written = file::write_buffers(call, id, &buffers, Some(offset), flags)?;
            (written.0, file::scope_of_write(call, id, written, flags))
        }
        _ => return Err(Errno::EBADF.into()),
    };
    let syncs = scope.zip(call.open(id).inode).map(|(scope, inode)| call.os.fs.begin_sync(inode, &scope));
    Ok((result, syncs.transpose()?.unwrap_or_default()))
}

/// Completes the requests whose syncs have ended.
pub(crate) fn complete(os: &mut Os) {
    for key in os.files.async_io.0.keys().copied().collect::<Vec<_>>() {
        let running = &mut os.files.async_io.0.entry(key).or_default().running;
        for Request { mut event, file, counter, syncs } in
            running.extract_if(.., |it| os.fs.have_ended(&it.syncs)).collect::<Vec<_>>()
        {
            let open = os.files.get_mut(file);
            let earlier = open
                .inode
                .filter(|_| !syncs.is_empty())
                .map(|it| os.fs.report_failures(it, &mut open.seen_failures));
            if let Err(errno) = os.fs.take_result(&syncs).and(earlier.unwrap_or(Ok(()))) {
                event[2] = -(errno as i64) as u64;
            }
            if let Some(Object::Counter { value, edges, .. }) =
                counter.map(|it| &mut os.files.get_mut(it).object)
            {
                *value = value.saturating_add(1);
                edges.readable();
            }
            os.files.async_io.0.entry(key).or_default().completed.push_back(event);
            os.files.changes += 1;
            counter.into_iter().chain([file]).for_each(|held| descriptors::release(os, held));
        }
    }
}

pub(super) fn forget(os: &mut Os, process: Id) {
    let contexts = os.files.async_io.0.take_if(|key, _| key.0 == process);
    for request in contexts.into_iter().flat_map(|(_, context)| context.running) {
        request.counter.into_iter().chain([request.file]).for_each(|held| descriptors::release(os, held));
    }
}

fn take_events(
    call: &mut Call<'_>,
    id: u64,
    (least, most): (i64, i64),
    address: u64,
    timeout: u64,
) -> Outcome {
    if !(0..=most).contains(&least) {
        return Err(Errno::EINVAL.into());
    }
    call.set_timeout(call.span(timeout, 1)?);
    let count = context(call, id)?.completed.len().min(most as usize);
    if (count as i64) < least && !call.has_timed_out() && (count == 0 || !call.is_interrupted()) {
        return call.block(Wait::Change(call.os.files.changes), OnSignal::Fails);
    }
    let bytes: Vec<u8> =
        context(call, id)?.completed.drain(..count).flatten().flat_map(u64::to_ne_bytes).collect();
    Ok(call.memory.write(address, &bytes).map(|()| count as u64)?)
}
