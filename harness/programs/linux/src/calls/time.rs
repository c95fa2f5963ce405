//! Reads clocks, and sleeps. Most readings need no call: see the vDSO of the tracer.

use nix::errno::Errno;

use super::call::{Call, OnSignal, words_of};
use super::{Abort, Arguments, Outcome, Wait, done};
use crate::clock::{Base, Deadline, MICROSECOND, MILLISECOND, Nanos, SECOND};

/// A thread that yields waits for this time. It doubles with each yield in a row, six times at most.
const FIRST_YIELD: Nanos = 16 * MICROSECOND;
/// The unit of `times`.
const TICK: Nanos = 10 * MILLISECOND;

pub(super) fn sys_nanosleep(call: &mut Call<'_>, [request, remaining, ..]: Arguments) -> Outcome {
    sleep(call, None, request, remaining)
}

pub(super) fn sys_clock_nanosleep(
    call: &mut Call<'_>,
    [clock, flags, request, remaining, ..]: Arguments,
) -> Outcome {
    let base = base_of(clock)?;
    sleep(call, (flags as i32 & libc::TIMER_ABSTIME != 0).then_some(base), request, remaining)
}

pub(super) fn sys_sched_yield(call: &mut Call<'_>, _: Arguments) -> Outcome {
    if call.progress.is_repeated {
        return Ok(0);
    }
    let yields = call.own_thread().yields;
    call.own_thread().yields = (yields + 1).min(6);
    call.progress.deadline = Some(call.os.clock.after(FIRST_YIELD << yields));
    Err(Abort::Blocked(Wait::Time))
}

pub(super) fn sys_clock_gettime(call: &mut Call<'_>, [clock, time, ..]: Arguments) -> Outcome {
    done(call.memory.write_words(time, words_of(read(call, clock)?, 1)))
}

pub(super) fn sys_clock_getres(call: &mut Call<'_>, [clock, time, ..]: Arguments) -> Outcome {
    read(call, clock).map_err(Abort::from).and_then(|_| call.write_optional(time, [0, 1]))
}

pub(super) fn sys_gettimeofday(call: &mut Call<'_>, [time_at, zone_at, ..]: Arguments) -> Outcome {
    call.write_optional(time_at, words_of(call.os.clock.read(Base::Wall), MICROSECOND))?;
    call.write_optional(zone_at, [0])
}

pub(super) fn sys_time(call: &mut Call<'_>, [time_at, ..]: Arguments) -> Outcome {
    let seconds = (call.os.clock.read(Base::Wall) / SECOND) as u64;
    call.write_optional(time_at, [seconds]).map(|_| seconds)
}

pub(super) fn sys_adjtimex(call: &mut Call<'_>, [buf, ..]: Arguments) -> Outcome {
    read_tuning(call, "adjtimex", buf)
}

pub(super) fn sys_clock_adjtime(call: &mut Call<'_>, [_, buf, ..]: Arguments) -> Outcome {
    read_tuning(call, "clock_adjtime", buf)
}

pub(super) fn sys_times(call: &mut Call<'_>, [buf, ..]: Arguments) -> Outcome {
    let ticks = (call.own_process().time / TICK) as u64;
    let of_children = (call.own_process().children_time / TICK) as u64;
    call.write_optional(buf, [ticks, 0, of_children, 0])
        .map(|_| (call.os.clock.read(Base::Monotonic) / TICK) as u64)
}

pub(super) fn sys_getrusage(call: &mut Call<'_>, [who, usage_at, ..]: Arguments) -> Outcome {
    let time = match who as i32 {
        libc::RUSAGE_SELF => call.own_process().time,
        libc::RUSAGE_THREAD => call.own_thread().time,
        libc::RUSAGE_CHILDREN => call.own_process().children_time,
        _ => return Err(Errno::EINVAL.into()),
    };
    let mut usage = [0; 18];
    usage[..2].copy_from_slice(&words_of(time, MICROSECOND));
    done(call.memory.write_words(usage_at, usage))
}

/// The clock is synchronized, and cannot be tuned.
fn read_tuning(call: &mut Call<'_>, name: &str, address: u64) -> Outcome {
    if call.read_int(address)? != 0 {
        return call.refuse(format!("{name} with changes"), Errno::EPERM);
    }
    let mut words = [0; 26];
    words[9..11].copy_from_slice(&words_of(call.os.clock.read(Base::Wall), MICROSECOND));
    words[11] = (TICK / MICROSECOND) as u64;
    call.write_optional(address, words)
}

/// The clock with an id, unless it counts processor time.
pub(super) fn base_of(clock: u64) -> Result<Base, Errno> {
    match clock as i32 {
        libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE | libc::CLOCK_TAI => Ok(Base::Wall),
        libc::CLOCK_MONOTONIC
        | libc::CLOCK_MONOTONIC_RAW
        | libc::CLOCK_MONOTONIC_COARSE
        | libc::CLOCK_BOOTTIME => Ok(Base::Monotonic),
        _ => Err(Errno::EINVAL),
    }
}

fn read(call: &Call<'_>, clock: u64) -> Result<Nanos, Errno> {
    let tasks = &call.os.tasks;
    // A negative id has the id of a thread or process, and a bit that tells which.
    let (id, is_thread) = match clock as i32 {
        libc::CLOCK_PROCESS_CPUTIME_ID => (0, false),
        libc::CLOCK_THREAD_CPUTIME_ID => (0, true),
        encoded @ ..0 => (!(encoded >> 3), encoded & 4 != 0),
        _ => return base_of(clock).map(|base| call.os.clock.read(base)),
    };
    let time = match is_thread {
        true => tasks.threads.get(if id == 0 { &call.thread } else { &id }).map(|thread| thread.time),
        false => tasks.processes.get(if id == 0 { &call.process } else { &id }).map(|process| process.time),
    };
    time.ok_or(Errno::EINVAL)
}

/// Sleeps until a moment on the clock `base`, or else for a span.
fn sleep(call: &mut Call<'_>, base: Option<Base>, request: u64, remaining: u64) -> Outcome {
    if !call.progress.is_repeated {
        let span = call.span(request, 1)?.ok_or(Errno::EFAULT)?;
        call.progress.done = span as u64;
        match base {
            Some(base) => call.set_deadline(Deadline(base, span)),
            None => call.set_timeout(Some(span)),
        }
    }
    if call.has_timed_out() {
        return Ok(0);
    }
    if call.is_interrupted() && base.is_none() {
        let span = call.progress.done as Nanos;
        call.write_optional(remaining, words_of(call.time_left().map_or(span, |left| left.min(span)), 1))?;
    }
    call.block(Wait::Time, OnSignal::Fails)
}
