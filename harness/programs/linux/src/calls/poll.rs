//! Waits for several files: `poll`, `select` and epoll.

use libc::{POLLERR, POLLHUP, POLLIN, POLLOUT, POLLPRI};
use nix::errno::Errno;
use stormglass_tracer::arch::{EPOLL_EVENT_SIZE, decode_epoll_event, encode_epoll_event};
use syscalls::Sysno;

use super::call::{Call, OnSignal, only, words_of};
use super::{Abort, Outcome, Wait};
use crate::clock::{MICROSECOND, MILLISECOND, Nanos};
use crate::descriptors::{self, Object, epoll};

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, fourth, fifth, sixth] = call.arguments;
    let milliseconds =
        |timeout: u64| (timeout as i32 >= 0).then(|| Nanos::from(timeout as i32) * MILLISECOND);
    let (timeout, (mask, mask_size)) = match number {
        Sysno::epoll_wait => (milliseconds(fourth), (0, 0)),
        Sysno::epoll_pwait => (milliseconds(fourth), (fifth, sixth)),
        Sysno::epoll_pwait2 => (call.span(fourth, 1)?, (fifth, sixth)),
        Sysno::poll => (milliseconds(third), (0, 0)),
        Sysno::ppoll => (call.span(third, 1)?, (fourth, fifth)),
        Sysno::select => (call.span(fifth, MICROSECOND)?, (0, 0)),
        Sysno::pselect6 => {
            (call.span(fifth, 1)?, if sixth == 0 { (0, 0) } else { call.memory.words(sixth)?.into() })
        }
        Sysno::epoll_ctl => return control(call, first, second as i32, third, fourth),
        Sysno::epoll_create if first as i32 <= 0 => return Err(Errno::EINVAL.into()),
        Sysno::epoll_create => return call.install_object(Object::Epoll(epoll::Epoll::default()), 0),
        Sysno::epoll_create1 => {
            return call
                .install_object(Object::Epoll(epoll::Epoll::default()), only(first, libc::O_CLOEXEC)?);
        }
        _ => return Err(Abort::Unknown),
    };
    call.set_timeout(timeout);
    call.replace_mask(mask, mask_size)?;
    descriptors::fire_timers(call.os);
    let (outcome, remaining) = match number {
        Sysno::poll => (poll(call, first, second), (0, 1)),
        Sysno::ppoll => (poll(call, first, second), (third, 1)),
        Sysno::select => (select(call, first as i32, [second, third, fourth]), (fifth, MICROSECOND)),
        Sysno::pselect6 => (select(call, first as i32, [second, third, fourth]), (fifth, 1)),
        _ => (take_events(call, first, second, third as i32), (0, 1)),
    };
    if let (Some(left), false) = (call.time_left().min(timeout), matches!(outcome, Err(Abort::Blocked(_)))) {
        _ = call.write_optional(remaining.0, words_of(left, remaining.1));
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
