//! Waits for several files: `poll`, `select` and epoll.

use libc::{POLLERR, POLLHUP, POLLIN, POLLOUT, POLLPRI};
use nix::errno::Errno;
use stormglass_tracer::arch::{EPOLL_EVENT_SIZE, decode_epoll_event, encode_epoll_event};

use super::call::{Call, OnSignal, only, words_of};
use super::{Abort, Arguments, Outcome, Wait};
use crate::clock::{MICROSECOND, MILLISECOND, Nanos};
use crate::descriptors::{self, Object, epoll};

/// The address and the size of a mask, for a call that leaves the signals as they are.
const NO_MASK: [u64; 2] = [0; 2];

pub(super) fn sys_epoll_wait(call: &mut Call<'_>, [epfd, events, count, timeout, ..]: Arguments) -> Outcome {
    wait(call, milliseconds(timeout), NO_MASK, None, |call| take_events(call, epfd, events, count as i32))
}

pub(super) fn sys_epoll_pwait(
    call: &mut Call<'_>,
    [epfd, events, count, timeout, mask, size]: Arguments,
) -> Outcome {
    wait(call, milliseconds(timeout), [mask, size], None, |call| {
        take_events(call, epfd, events, count as i32)
    })
}

pub(super) fn sys_epoll_pwait2(
    call: &mut Call<'_>,
    [epfd, events, count, timeout, mask, size]: Arguments,
) -> Outcome {
    wait(call, call.span(timeout, 1)?, [mask, size], None, |call| {
        take_events(call, epfd, events, count as i32)
    })
}

pub(super) fn sys_poll(call: &mut Call<'_>, [fds, count, timeout, ..]: Arguments) -> Outcome {
    wait(call, milliseconds(timeout), NO_MASK, None, |call| poll(call, fds, count))
}

pub(super) fn sys_ppoll(call: &mut Call<'_>, [fds, count, timeout, mask, size, _]: Arguments) -> Outcome {
    wait(call, call.span(timeout, 1)?, [mask, size], Some((timeout, 1)), |call| poll(call, fds, count))
}

pub(super) fn sys_select(
    call: &mut Call<'_>,
    [count, read, write, except, timeout, _]: Arguments,
) -> Outcome {
    wait(call, call.span(timeout, MICROSECOND)?, NO_MASK, Some((timeout, MICROSECOND)), |call| {
        select(call, count as i32, [read, write, except])
    })
}

pub(super) fn sys_pselect6(
    call: &mut Call<'_>,
    [count, read, write, except, timeout, mask_at]: Arguments,
) -> Outcome {
    let span = call.span(timeout, 1)?;
    let mask = if mask_at == 0 { NO_MASK } else { call.memory.words(mask_at)? };
    wait(call, span, mask, Some((timeout, 1)), |call| select(call, count as i32, [read, write, except]))
}

pub(super) fn sys_epoll_ctl(call: &mut Call<'_>, [epfd, op, fd, event, ..]: Arguments) -> Outcome {
    control(call, epfd, op as i32, fd, event)
}

pub(super) fn sys_epoll_create(call: &mut Call<'_>, [size, ..]: Arguments) -> Outcome {
    if size as i32 <= 0 {
        return Err(Errno::EINVAL.into());
    }
    call.install_object(Object::Epoll(epoll::Epoll::default()), 0)
}

pub(super) fn sys_epoll_create1(call: &mut Call<'_>, [flags, ..]: Arguments) -> Outcome {
    call.install_object(Object::Epoll(epoll::Epoll::default()), only(flags, libc::O_CLOEXEC)?)
}

fn milliseconds(timeout: u64) -> Option<Nanos> {
    (timeout as i32 >= 0).then(|| Nanos::from(timeout as i32) * MILLISECOND)
}

/// Looks at files with a timeout and a mask of signals. `remaining` has the address and the unit for the time that is left.
fn wait(
    call: &mut Call<'_>,
    timeout: Option<Nanos>,
    [mask, mask_size]: [u64; 2],
    remaining: Option<(u64, Nanos)>,
    look: impl FnOnce(&mut Call<'_>) -> Outcome,
) -> Outcome {
    call.set_timeout(timeout);
    call.replace_mask(mask, mask_size)?;
    descriptors::fire_timers(call.os);
    let outcome = look(call);
    if let Some((address, unit)) = remaining
        && let Some(left) = call.time_left().min(timeout)
        && !matches!(outcome, Err(Abort::Blocked(_)))
    {
        _ = call.write_optional(address, words_of(left, unit));
    }
    call.restore_mask(outcome)
}

fn poll(call: &mut Call<'_>, address: u64, count: u64) -> Outcome {
    if count > call.descriptor_limit() {
        return Err(Errno::EINVAL.into());
    }
    let mut entries = vec![[0; 8]; count as usize];
    call.memory.read(address, entries.as_flattened_mut())?;
    let (mut watched, mut ready) = (Vec::new(), 0);
    for [a, b, c, d, e, f, returned @ ..] in &mut entries {
        let (number, wanted) = (i32::from_ne_bytes([*a, *b, *c, *d]), i16::from_ne_bytes([*e, *f]));
        let events = match call.file(number as u64) {
            _ if number < 0 => 0,
            Ok(file) => {
                watched.push((file, wanted));
                if wanted & POLLIN != 0 {
                    call.want_bytes(file);
                }
                descriptors::readiness(call.os, call.thread, file).of(wanted)
            }
            Err(_) => libc::POLLNVAL,
        };
        (*returned, ready) = (events.to_ne_bytes(), ready + u64::from(events != 0));
    }
    if ready == 0 && (call.is_interrupted() || !call.has_timed_out()) {
        return call.block(Wait::Descriptors(watched), OnSignal::Fails);
    }
    Ok(call.memory.write(address, entries.as_flattened()).map(|()| ready)?)
}

fn select(call: &mut Call<'_>, count: i32, addresses: [u64; 3]) -> Outcome {
    /// The events that make a file readable, writable and exceptional.
    const EVENTS: [i16; 3] = [POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI];
    let count = u64::try_from(count).map_err(|_| Errno::EINVAL)?.min(call.descriptor_limit()) as usize;
    let (mut sets, mut watched, mut ready) = (Vec::new(), Vec::new(), 0);
    for (address, wanted) in addresses.into_iter().zip(EVENTS).filter(|&(address, _)| address != 0) {
        let (mut asked, mut answer) = (vec![0; count.div_ceil(64) * 8], vec![0; count.div_ceil(64) * 8]);
        call.memory.read(address, &mut asked)?;
        for number in (0..count).filter(|number| asked[number / 8] >> (number % 8) & 1 != 0) {
            let file = call.file(number as u64)?;
            let events = descriptors::readiness(call.os, call.thread, file).of(wanted);
            if wanted & POLLIN != 0 {
                call.want_bytes(file);
            }
            if events & wanted != 0 {
                answer[number / 8] |= 1 << (number % 8);
                ready += 1;
            }
            // A hang-up that this set does not report would end the wait again and again.
            watched.extend((events == 0).then_some((file, wanted)));
        }
        sets.push((address, answer));
    }
    if ready == 0 && (call.is_interrupted() || !call.has_timed_out()) {
        return call.block(Wait::Descriptors(watched), OnSignal::Fails);
    }
    sets.iter().try_for_each(|(address, answer)| call.memory.write(*address, answer))?;
    Ok(ready)
}

fn control(call: &mut Call<'_>, instance: u64, operation: i32, descriptor: u64, address: u64) -> Outcome {
    let event = if operation == libc::EPOLL_CTL_DEL {
        (0, 0)
    } else {
        decode_epoll_event(call.memory.array(address)?)
    };
    let (instance, file) = (call.file(instance)?, call.file(descriptor)?);
    if matches!(call.open(file).object, Object::File { .. } | Object::Folder { .. } | Object::Device(_)) {
        return Err(Errno::EPERM.into());
    }
    call.want_bytes(file);
    let is_cycle = operation == libc::EPOLL_CTL_ADD && epoll::reaches(call.os, file, instance);
    match &mut call.os.files.get_mut(instance).object {
        Object::Epoll(_) if is_cycle && file != instance => Err(Errno::ELOOP.into()),
        Object::Epoll(epoll) if file != instance => {
            Ok(epoll.control(operation, (file, descriptor as i32), event).map(|()| 0)?)
        }
        _ => Err(Errno::EINVAL.into()),
    }
}

fn take_events(call: &mut Call<'_>, instance: u64, address: u64, most: i32) -> Outcome {
    let most = usize::try_from(most).ok().filter(|&most| most > 0).ok_or(Errno::EINVAL)?;
    let instance = call.file(instance)?;
    let events = epoll::take_events(call.os, call.thread, instance, most)?;
    if events.is_empty() && !call.has_timed_out() {
        return call.block(Wait::File(instance, POLLIN), OnSignal::Fails);
    }
    let encoded: Vec<[u8; EPOLL_EVENT_SIZE]> =
        events.iter().map(|&(events, data)| encode_epoll_event(events, data)).collect();
    Ok(call.memory.write(address, encoded.as_flattened()).map(|()| events.len() as u64)?)
}
