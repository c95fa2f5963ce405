//! The call `futex`.

use nix::errno::Errno;

use super::call::{Call, OnSignal};
use super::{Abort, Arguments, Outcome, Wait, constants};
use crate::clock::{Base, Deadline};
use crate::tasks::futex::{self, ANY_BITS, HAS_WAITERS, Key, OWNER_DIED};

pub(super) fn sys_futex(call: &mut Call<'_>, _: Arguments) -> Outcome {
    operate(call)
}

pub(super) fn sys_set_robust_list(call: &mut Call<'_>, [head, len, ..]: Arguments) -> Outcome {
    if len != 24 {
        return Err(Errno::EINVAL.into());
    }
    call.own_thread().robust_list = head;
    Ok(0)
}

pub(super) fn sys_get_robust_list(call: &mut Call<'_>, [tid, head_at, len_at, ..]: Arguments) -> Outcome {
    let id = if tid as i32 == 0 { call.thread } else { tid as i32 };
    call.memory.write_words(head_at, [call.os.tasks.threads.get(&id).ok_or(Errno::ESRCH)?.robust_list])?;
    call.write_optional(len_at, [24])
}

pub(super) fn sys_rseq(call: &mut Call<'_>, [addr, _, flags, ..]: Arguments) -> Outcome {
    // A flag ends the registration.
    if flags == 0 && call.own_thread().sequences != 0 {
        return Err(Errno::EBUSY.into());
    }
    call.memory.write_words(addr, [if flags == 0 { 0 } else { u64::MAX << 32 }])?;
    call.own_thread().sequences = if flags == 0 { addr } else { 0 };
    Ok(0)
}

pub(super) fn sys_set_tid_address(call: &mut Call<'_>, [addr, ..]: Arguments) -> Outcome {
    call.own_thread().id_address = addr;
    Ok(call.thread as u64)
}

fn operate(call: &mut Call<'_>) -> Outcome {
    let [address, operation, value, fourth, other_address, last] = call.arguments;
    let (flags, bits) = (operation as i32, last as u32);
    let key = |address: u64| match address % 4 {
        0 => Ok(futex::key(&call.os.tasks, call.process, address, flags & libc::FUTEX_PRIVATE_FLAG != 0)),
        _ => Err(Errno::EINVAL),
    };
    let (key, other) = (key(address)?, key(other_address));
    let wake = |call: &mut Call<'_>, key: Key, bits: u32, most: u64| {
        futex::wake(&mut call.os.tasks, key, bits, (most as i32).max(1) as usize, None) as u64
    };
    match flags & libc::FUTEX_CMD_MASK {
        libc::FUTEX_WAIT_BITSET | libc::FUTEX_WAKE_BITSET if bits == 0 => Err(Errno::EINVAL.into()),
        libc::FUTEX_WAKE => Ok(wake(call, key, ANY_BITS, value)),
        libc::FUTEX_WAKE_BITSET => Ok(wake(call, key, bits, value)),
        libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if call.progress.done > 0 => Ok(0),
        libc::FUTEX_WAIT => wait(call, key, ANY_BITS, None),
        libc::FUTEX_WAIT_BITSET if flags & libc::FUTEX_CLOCK_REALTIME != 0 => {
            wait(call, key, bits, Some(Base::Wall))
        }
        libc::FUTEX_WAIT_BITSET => wait(call, key, bits, Some(Base::Monotonic)),
        libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE if (value as i32) < 0 || (fourth as i32) < 0 => {
            Err(Errno::EINVAL.into())
        }
        libc::FUTEX_CMP_REQUEUE if call.read_int(address)? != last as i32 => Err(Errno::EAGAIN.into()),
        libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => {
            let (other, tasks) = (other?, &mut call.os.tasks);
            let woken = futex::wake(tasks, key, ANY_BITS, value as u32 as usize, None);
            Ok((woken + futex::wake(tasks, key, ANY_BITS, fourth as u32 as usize, Some(other))) as u64)
        }
        libc::FUTEX_WAKE_OP => {
            let (other, wakes_other) = (other?, change_word(call, other_address, bits)?);
            Ok(wake(call, key, ANY_BITS, value)
                + if wakes_other { wake(call, other, ANY_BITS, fourth) } else { 0 })
        }
        libc::FUTEX_LOCK_PI => lock(call, key, Some(Base::Wall)),
        libc::FUTEX_LOCK_PI2 if flags & libc::FUTEX_CLOCK_REALTIME != 0 => lock(call, key, Some(Base::Wall)),
        libc::FUTEX_LOCK_PI2 => lock(call, key, Some(Base::Monotonic)),
        libc::FUTEX_TRYLOCK_PI => lock(call, key, None),
        libc::FUTEX_UNLOCK_PI
            if call.read_int(address)? as u32 & !(HAS_WAITERS | OWNER_DIED) != call.thread as u32 =>
        {
            Err(Errno::EPERM.into())
        }
        libc::FUTEX_UNLOCK_PI => {
            call.write_int(address, 0)?;
            futex::wake(&mut call.os.tasks, key, ANY_BITS, usize::MAX, None);
            Ok(0)
        }
        command => call.refuse(format!("futex {}", constants::futex_operation(command)), Errno::ENOSYS),
    }
}

/// Takes a lock whose word has the id of its owner. Its timeout is a moment on the clock `base`; without one, it only tries.
fn lock(call: &mut Call<'_>, key: Key, base: Option<Base>) -> Outcome {
    let [address, _, _, timeout, ..] = call.arguments;
    let word = call.read_int(address)? as u32;
    let base = match (word & !(HAS_WAITERS | OWNER_DIED)) as i32 {
        0 => return Ok(call.write_int(address, word as i32 | call.thread).map(|()| 0)?),
        owner if owner == call.thread => return Err(Errno::EDEADLK.into()),
        _ => base.ok_or(Errno::EAGAIN)?,
    };
    if let Some(at) = call.span(timeout, 1)? {
        call.set_deadline(Deadline(base, at));
    }
    match call.has_timed_out() {
        true => return Err(Errno::ETIMEDOUT.into()),
        false if call.is_interrupted() => return Err(Abort::Restart),
        false => call.write_int(address, (word | HAS_WAITERS) as i32)?,
    }
    call.os.tasks.tickets += 1;
    Err(Abort::Blocked(Wait::Futex { key, bits: ANY_BITS, ticket: call.os.tasks.tickets }))
}

/// The timeout is a moment on the clock `base`, or else a span.
fn wait(call: &mut Call<'_>, key: Key, bits: u32, base: Option<Base>) -> Outcome {
    let [address, _, value, timeout, ..] = call.arguments;
    if !call.progress.is_repeated {
        match (call.span(timeout, 1)?, base) {
            (Some(at), Some(base)) => call.set_deadline(Deadline(base, at)),
            (span, _) => call.set_timeout(span),
        }
        if call.read_int(address)? != value as i32 {
            return Err(Errno::EAGAIN.into());
        }
    }
    if call.has_timed_out() {
        return Err(Errno::ETIMEDOUT.into());
    }
    call.os.tasks.tickets += 1;
    let ticket = call.os.tasks.tickets;
    call.block(
        Wait::Futex { key, bits, ticket },
        if timeout == 0 { OnSignal::Restarts } else { OnSignal::Fails },
    )
}

/// Executes the operation of `FUTEX_WAKE_OP`, and returns the result of its comparison.
fn change_word(call: &Call<'_>, address: u64, encoded: u32) -> Result<bool, Errno> {
    let (operand, compared) = ((encoded << 8) as i32 >> 20, (encoded << 20) as i32 >> 20);
    let operand = if encoded >> 31 == 0 { operand } else { 1 << (operand & 31) };
    let old = call.read_int(address)?;
    let new = [operand, old.wrapping_add(operand), old | operand, old & !operand, old ^ operand];
    call.write_int(address, *new.get(encoded as usize >> 28 & 7).ok_or(Errno::ENOSYS)?)?;
    let results =
        [old == compared, old != compared, old < compared, old <= compared, old > compared, old >= compared];
    results.get(encoded as usize >> 24 & 15).copied().ok_or(Errno::ENOSYS)
}
