//! The semaphores of System V.

use nix::errno::Errno;
use stormglass_core::sorted::SortedMap;

use super::call::{Call, OnSignal};
use super::{Arguments, Outcome, Wait, constants};
use crate::os::Os;
use crate::tasks::Id;

/// The limits of a value, of the semaphores of a set, and of the operations of a call.
const LARGEST: i32 = 32_767;
const MOST_SEMAPHORES: u64 = 32_000;
const MOST_OPERATIONS: u64 = 500;

/// The sets, by their ids.
#[derive(Clone, Debug, Default)]
pub(crate) struct Semaphores(SortedMap<i32, Set>);

#[derive(Clone, Debug)]
struct Set {
    key: i32,
    mode: u32,
    /// Each value, with the process that has last changed it.
    values: Vec<(i32, Id)>,
    /// What the end of each process adds to each value.
    undo: SortedMap<(Id, usize), i32>,
    /// The second of its last operation.
    operated: u64,
}

pub(super) fn sys_semget(call: &mut Call<'_>, [key, count, flags, ..]: Arguments) -> Outcome {
    get(call, key as i32, (count as u32).into(), flags as i32)
}

pub(super) fn sys_semop(call: &mut Call<'_>, [id, operations, count, ..]: Arguments) -> Outcome {
    operate(call, id as i32, operations, count, 0)
}

pub(super) fn sys_semtimedop(
    call: &mut Call<'_>,
    [id, operations, count, timeout, ..]: Arguments,
) -> Outcome {
    operate(call, id as i32, operations, count, timeout)
}

pub(super) fn sys_semctl(call: &mut Call<'_>, [id, index, command, argument, ..]: Arguments) -> Outcome {
    control(call, id as i32, index as u32 as usize, command as i32, argument)
}

fn get(call: &mut Call<'_>, key: i32, count: u64, flags: i32) -> Outcome {
    let has = |wanted: i32| flags & wanted == wanted;
    match call.os.files.semaphores.0.iter().find(|(_, set)| set.key == key && key != libc::IPC_PRIVATE) {
        Some(_) if has(libc::IPC_CREAT | libc::IPC_EXCL) => Err(Errno::EEXIST.into()),
        Some((&id, set)) if count <= set.values.len() as u64 => Ok(id as u64),
        None if key != libc::IPC_PRIVATE && !has(libc::IPC_CREAT) => Err(Errno::ENOENT.into()),
        None if (1..=MOST_SEMAPHORES).contains(&count) => {
            let (id, values) = (call.os.tasks.new_id(), vec![(0, 0); count as usize]);
            let set = Set { key, mode: flags as u32 & 0o777, values, undo: SortedMap::new(), operated: 0 };
            call.os.files.semaphores.0.insert(id, set);
            Ok(id as u64)
        }
        _ => Err(Errno::EINVAL.into()),
    }
}

/// Executes all operations, or none.
fn operate(call: &mut Call<'_>, id: i32, address: u64, count: u64, timeout: u64) -> Outcome {
    if !(1..=MOST_OPERATIONS).contains(&count) {
        return Err(if count == 0 { Errno::EINVAL } else { Errno::E2BIG }.into());
    }
    let mut operations = vec![[[0; 2]; 3]; count as usize];
    call.memory.read(address, operations.as_flattened_mut().as_flattened_mut())?;
    call.set_timeout(call.span(timeout, 1)?);
    let (gone, is_late) =
        (if call.progress.is_repeated { Errno::EIDRM } else { Errno::EINVAL }, call.has_timed_out());
    let set = call.os.files.semaphores.0.get_mut(&id).ok_or(gone)?;
    let (mut values, mut undo) = (set.values.clone(), set.undo.clone());
    for [index, change, flags] in
        operations.into_iter().map(|it| it.map(|it| i32::from(i16::from_ne_bytes(it))))
    {
        let (value, process) = values.get_mut(index as usize).ok_or(Errno::EFBIG)?;
        match *value + change {
            new if new > LARGEST => return Err(Errno::ERANGE.into()),
            new if new >= 0 && (change != 0 || new == 0) => (*value, *process) = (new, call.process),
            _ if is_late || flags & libc::IPC_NOWAIT != 0 => return Err(Errno::EAGAIN.into()),
            _ => return call.block(Wait::Change(call.os.files.changes), OnSignal::Fails),
        }
        if flags & libc::SEM_UNDO != 0 {
            *undo.entry((call.process, index as usize)).or_default() -= change;
        }
    }
    (set.values, set.undo, set.operated) = (values, undo, (call.os.fs.now / crate::clock::SECOND) as u64);
    call.os.files.changes += 1;
    Ok(0)
}

fn control(call: &mut Call<'_>, id: i32, index: usize, command: i32, argument: u64) -> Outcome {
    let (owners, files) = (call.credentials().owners(), &mut call.os.files);
    let set = files.semaphores.0.get_mut(&id).ok_or(Errno::EINVAL)?;
    files.changes += 1;
    match command {
        libc::IPC_RMID => drop(files.semaphores.0.remove(&id)),
        libc::IPC_SET => set.mode = u32::from_ne_bytes(call.memory.array(argument + 20)?) & 0o777,
        libc::IPC_STAT => {
            let (mut words, [user, group]) = ([0; 13], [owners.user, owners.group].map(u64::from));
            words[..3].copy_from_slice(&[
                u64::from(set.key as u32) | user << 32,
                group | user << 32,
                group | u64::from(set.mode) << 32,
            ]);
            [words[6], words[10]] = [set.operated, set.values.len() as u64];
            call.memory.write_words(argument, words)?;
        }
        libc::GETVAL => return Ok(set.values.get(index).ok_or(Errno::EINVAL)?.0 as u64),
        libc::GETPID => return Ok(set.values.get(index).ok_or(Errno::EINVAL)?.1 as u64),
        libc::GETALL => call.memory.write(
            argument,
            &set.values.iter().flat_map(|it| (it.0 as u16).to_ne_bytes()).collect::<Vec<_>>(),
        )?,
        libc::SETVAL if !(0..=LARGEST).contains(&(argument as i32)) => return Err(Errno::ERANGE.into()),
        libc::SETVAL => {
            *set.values.get_mut(index).ok_or(Errno::EINVAL)? = (argument as i32, call.process);
            set.undo.retain(|key, _| key.1 != index);
        }
        libc::SETALL => {
            let mut values = vec![[0; 2]; set.values.len()];
            call.memory.read(argument, values.as_flattened_mut())?;
            set.values = values
                .into_iter()
                .map(|it| (i32::from(u16::from_ne_bytes(it)).min(LARGEST), call.process))
                .collect();
            set.undo.clear();
        }
        _ => return call.refuse(format!("semctl {}", constants::ipc_command(command)), Errno::EINVAL),
    }
    Ok(0)
}

/// A process has ended.
pub(super) fn undo(os: &mut Os, process: Id) {
    for set in os.files.semaphores.0.values_mut() {
        for ((_, index), change) in set.undo.take_if(|key, _| key.0 == process) {
            set.values[index].0 = (set.values[index].0 + change).clamp(0, LARGEST);
            os.files.changes += 1;
        }
    }
}
