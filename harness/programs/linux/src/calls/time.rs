//! Reads clocks, and sleeps. Most readings need no call: see the vDSO of the tracer.

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::{Call, OnSignal, words_of};
use super::{Abort, Outcome, Wait};
use crate::clock::{Base, Deadline, MICROSECOND, MILLISECOND, Nanos, SECOND};

/// A thread that yields waits for this time. It doubles with each yield in a row, six times at most.
const FIRST_YIELD: Nanos = 16 * MICROSECOND;
/// The unit of `times`.
const TICK: Nanos = 10 * MILLISECOND;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    let [first, second, third, fourth, ..] = call.arguments;
    match number {
        Sysno::nanosleep => sleep(call, None, first, second),
        Sysno::clock_nanosleep => {
            let base = base_of(first)?;
            sleep(call, (second as i32 & libc::TIMER_ABSTIME != 0).then_some(base), third, fourth)
        }
        Sysno::sched_yield if call.progress.is_repeated => Ok(0),
        Sysno::sched_yield => {
            let yields = call.own_thread().yields;
            call.own_thread().yields = (yields + 1).min(6);
            call.progress.deadline = Some(call.os.clock.after(FIRST_YIELD << yields));
            Err(Abort::Blocked(Wait::Time))
        }
        Sysno::clock_gettime => {
            Ok(call.memory.write_words(second, words_of(read(call, first)?, 1)).map(|()| 0)?)
        }
        Sysno::clock_getres => {
            read(call, first).map_err(Abort::from).and_then(|_| call.write_optional(second, [0, 1]))
        }
        Sysno::gettimeofday => {
            call.write_optional(first, words_of(call.os.clock.read(Base::Wall), MICROSECOND))?;
            call.write_optional(second, [0])
        }
        Sysno::time => {
            let seconds = (call.os.clock.read(Base::Wall) / SECOND) as u64;
            call.write_optional(first, [seconds]).map(|_| seconds)
        }
        Sysno::clock_settime | Sysno::settimeofday => call.refuse(number.to_string(), Errno::EPERM),
        // The clock is synchronized, and cannot be tuned.
        Sysno::adjtimex | Sysno::clock_adjtime => {
            let address = if number == Sysno::adjtimex { first } else { second };
            if call.read_int(address)? != 0 {
                return call.refuse(format!("{number} with changes"), Errno::EPERM);
            }
            let mut words = [0; 26];
            words[9..11].copy_from_slice(&words_of(call.os.clock.read(Base::Wall), MICROSECOND));
            words[11] = (TICK / MICROSECOND) as u64;
            call.write_optional(address, words)
        }
        Sysno::times => {
            let ticks = (call.own_process().time / TICK) as u64;
            let of_children = (call.own_process().children_time / TICK) as u64;
            call.write_optional(first, [ticks, 0, of_children, 0])
                .map(|_| (call.os.clock.read(Base::Monotonic) / TICK) as u64)
        }
        Sysno::getrusage => {
            let time = match first as i32 {
                libc::RUSAGE_SELF => call.own_process().time,
                libc::RUSAGE_THREAD => call.own_thread().time,
                libc::RUSAGE_CHILDREN => call.own_process().children_time,
                _ => return Err(Errno::EINVAL.into()),
            };
            let mut usage = [0; 18];
            usage[..2].copy_from_slice(&words_of(time, MICROSECOND));
            Ok(call.memory.write_words(second, usage).map(|()| 0)?)
        }
        _ => Err(Abort::Unknown),
    }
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
