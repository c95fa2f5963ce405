//! Timers that send signals, and timers that are files.

use nix::errno::Errno;

use super::call::{Call, only, span_of, words_of};
use super::time::base_of;
use super::{Arguments, Outcome};
use crate::clock::{Alarm, Base, Deadline, MICROSECOND, Nanos, SECOND};
use crate::descriptors::{self, Object};
use crate::readiness::Edges;
use crate::tasks::signals::{ALARM, Info, Target, Timer};

pub(super) fn sys_alarm(call: &mut Call<'_>, [seconds, ..]: Arguments) -> Outcome {
    let clock = call.os.clock;
    let next = (seconds as u32 > 0).then(|| clock.after(Nanos::from(seconds as u32) * SECOND));
    let left = std::mem::replace(&mut alarm_timer(call).alarm, Alarm { next, interval: 0 }).remaining(&clock);
    Ok(((left + SECOND / 2) / SECOND).max(left.min(1)) as u64)
}

pub(super) fn sys_setitimer(call: &mut Call<'_>, [which, new_at, old_at, ..]: Arguments) -> Outcome {
    if which as i32 != libc::ITIMER_REAL {
        return processor_timer(call, which as i32, Some(new_at), old_at);
    }
    let new = if new_at == 0 { Alarm::default() } else { read_alarm(call, new_at, MICROSECOND, None)? };
    let old = std::mem::replace(&mut alarm_timer(call).alarm, new);
    write_alarm(call, &old, old_at, MICROSECOND)
}

pub(super) fn sys_getitimer(call: &mut Call<'_>, [which, value_at, ..]: Arguments) -> Outcome {
    if which as i32 != libc::ITIMER_REAL {
        return processor_timer(call, which as i32, None, value_at);
    }
    let alarm = alarm_timer(call).alarm;
    write_alarm(call, &alarm, value_at, MICROSECOND)
}

pub(super) fn sys_timer_create(call: &mut Call<'_>, [clock, event, id_at, ..]: Arguments) -> Outcome {
    if matches!(clock as i32, ..0 | libc::CLOCK_PROCESS_CPUTIME_ID | libc::CLOCK_THREAD_CPUTIME_ID) {
        return call.refuse("timer_create for processor time", Errno::EINVAL);
    }
    create(call, base_of(clock)?, event, id_at)
}

pub(super) fn sys_timer_settime(call: &mut Call<'_>, [id, flags, new_at, old_at, ..]: Arguments) -> Outcome {
    let is_absolute = flags as i32 & libc::TIMER_ABSTIME != 0;
    let base = timer(call, id)?.base;
    let new = read_alarm(call, new_at, 1, is_absolute.then_some(base))?;
    let old = std::mem::replace(&mut timer(call, id)?.alarm, new);
    write_alarm(call, &old, old_at, 1)
}

pub(super) fn sys_timer_gettime(call: &mut Call<'_>, [id, value_at, ..]: Arguments) -> Outcome {
    let alarm = timer(call, id)?.alarm;
    write_alarm(call, &alarm, value_at, 1)
}

pub(super) fn sys_timer_getoverrun(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    Ok(timer(call, id)?.overruns)
}

pub(super) fn sys_timer_delete(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    timer(call, id)?;
    call.own_process().signals.timers.remove(&(id as i32));
    Ok(0)
}

pub(super) fn sys_timerfd_create(call: &mut Call<'_>, [clock, flags, ..]: Arguments) -> Outcome {
    let timer = Object::Timer {
        base: base_of(clock)?,
        alarm: Alarm::default(),
        expirations: 0,
        watches_clock: None,
        edges: Edges::default(),
    };
    call.install_object(timer, only(flags, libc::O_CLOEXEC | libc::O_NONBLOCK)?)
}

pub(super) fn sys_timerfd_settime(
    call: &mut Call<'_>,
    [fd, flags, new_at, old_at, ..]: Arguments,
) -> Outcome {
    let is_absolute = flags as i32 & libc::TIMER_ABSTIME != 0;
    only(flags, libc::TFD_TIMER_ABSTIME | libc::TFD_TIMER_CANCEL_ON_SET)?;
    let base = timer_file(call, fd)?.0;
    let new = read_alarm(call, new_at, 1, is_absolute.then_some(base))?;
    let file = call.file(fd)?;
    if let Object::Timer { watches_clock, .. } = &mut call.os.files.get_mut(file).object {
        let watches = is_absolute && base == Base::Wall && flags as i32 & libc::TFD_TIMER_CANCEL_ON_SET != 0;
        *watches_clock = watches.then_some(false);
    }
    let (_, alarm, expirations) = timer_file(call, fd)?;
    *expirations = 0;
    let old = std::mem::replace(alarm, new);
    write_alarm(call, &old, old_at, 1)
}

pub(super) fn sys_timerfd_gettime(call: &mut Call<'_>, [fd, value_at, ..]: Arguments) -> Outcome {
    let alarm = *timer_file(call, fd)?.1;
    write_alarm(call, &alarm, value_at, 1)
}

/// Reads and sets a timer that counts the time of the process. `new` is the address of its new values.
fn processor_timer(call: &mut Call<'_>, which: i32, new: Option<u64>, old_at: u64) -> Outcome {
    let signal = match which {
        libc::ITIMER_VIRTUAL => libc::SIGVTALRM,
        libc::ITIMER_PROF => libc::SIGPROF,
        _ => return Err(Errno::EINVAL.into()),
    };
    let new = new.map(|at| if at == 0 { Ok([0; 4]) } else { call.memory.words(at) }).transpose()?;
    let process = call.own_process();
    let timers = &mut process.signals.processor_timers;
    let (left, interval) =
        timers.get(&signal).map_or((0, 0), |&(due, interval)| (due - process.time, interval));
    if let Some([a, b, c, d]) = new {
        match (span_of([c, d], MICROSECOND)?, span_of([a, b], MICROSECOND)?) {
            (0, _) => timers.remove(&signal),
            (first, interval) => timers.insert(signal, (process.time + first, interval)),
        };
    }
    let ([a, b], [c, d]) = (words_of(interval, MICROSECOND), words_of(left, MICROSECOND));
    call.write_optional(old_at, [a, b, c, d])
}

/// Reads an interval and a first expiration: a moment on the clock `base`, or else a span.
fn read_alarm(call: &mut Call<'_>, address: u64, unit: Nanos, base: Option<Base>) -> Result<Alarm, Errno> {
    let [a, b, c, d] = call.memory.words(address)?;
    let (interval, first) = (span_of([a, b], unit)?, span_of([c, d], unit)?);
    let next =
        (first > 0).then(|| base.map_or_else(|| call.os.clock.after(first), |base| Deadline(base, first)));
    next.into_iter().for_each(|next| call.os.seen.note_wait(call.os.clock.until(next)));
    Ok(Alarm { next, interval })
}

fn write_alarm(call: &Call<'_>, alarm: &Alarm, address: u64, unit: Nanos) -> Outcome {
    let ([a, b], [c, d]) = (words_of(alarm.interval, unit), words_of(alarm.remaining(&call.os.clock), unit));
    call.write_optional(address, [a, b, c, d])
}

fn alarm_timer<'c>(call: &'c mut Call<'_>) -> &'c mut Timer {
    let (target, info) = (
        Target::Process(call.process),
        Info { signal: libc::SIGALRM, code: libc::SI_KERNEL, ..Info::default() },
    );
    let timer = Timer { base: Base::Monotonic, alarm: Alarm::default(), target, info, overruns: 0 };
    call.own_process().signals.timers.entry(ALARM).or_insert(timer)
}

fn timer<'c>(call: &'c mut Call<'_>, id: u64) -> Result<&'c mut Timer, Errno> {
    call.own_process()
        .signals
        .timers
        .get_mut(&(id as i32))
        .filter(|_| id as i32 != ALARM)
        .ok_or(Errno::EINVAL)
}

fn timer_file<'c>(
    call: &'c mut Call<'_>,
    descriptor: u64,
) -> Result<(Base, &'c mut Alarm, &'c mut u64), Errno> {
    let file = call.file(descriptor)?;
    descriptors::fire_timers(call.os);
    match &mut call.os.files.get_mut(file).object {
        Object::Timer { base, alarm, expirations, .. } => Ok((*base, alarm, expirations)),
        _ => Err(Errno::EINVAL),
    }
}

fn create(call: &mut Call<'_>, base: Base, event: u64, id_at: u64) -> Outcome {
    let id = call.own_process().signals.timers.last_key_value().map_or(0, |(last, _)| last + 1);
    let [value, how, thread] =
        if event == 0 { [id as u64, libc::SIGALRM as u64, 0] } else { call.memory.words(event)? };
    let is_own =
        |thread: i32| call.os.tasks.threads.get(&thread).is_some_and(|it| it.process == call.process);
    let (signal, target) = match ((how >> 32) as i32, how as i32) {
        (libc::SIGEV_NONE, _) => (0, Target::Process(call.process)),
        (libc::SIGEV_SIGNAL, signal @ 1..=64) => (signal, Target::Process(call.process)),
        (libc::SIGEV_THREAD_ID, signal @ 1..=64) if is_own(thread as i32) => {
            (signal, Target::Thread(thread as i32))
        }
        _ => return Err(Errno::EINVAL.into()),
    };
    call.write_int(id_at, id)?;
    let info = Info { signal, code: libc::SI_TIMER, origin: id as u64, value };
    call.own_process()
        .signals
        .timers
        .insert(id, Timer { base, alarm: Alarm::default(), target, info, overruns: 0 });
    Ok(0)
}
