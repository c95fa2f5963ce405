//! Chooses the thread that runs, lets it run to its next call, and ends waits.
//!
//! A thread alternates between two kinds of turns: it computes until it makes a call, and the call is executed. After each turn the
//! seed may choose another thread. Computing takes no virtual time, and calls take a little. A fault can add [further turns](preemption),
//! and a [busy wait](busy_waits) is interrupted.

pub(crate) mod busy_waits;
pub(crate) mod endless_turns;
pub(crate) mod jitter;
mod polling;
pub(crate) mod preemption;
pub(crate) mod work;

use stormglass_core::time::Duration;
use stormglass_tracer::{Round, Spin, Stop, TICK_NANOS};

pub(crate) use polling::{Polling, Turn, note_turn};

use endless_turns::{Evidence, TurnId};

use crate::calls::{self, Pending, Wait};
use crate::clock::{Base, MICROSECOND, MILLISECOND, Nanos};
use crate::descriptors::{self, Object};
use crate::interface::Failure;
use crate::os::Os;
use crate::tasks::stacks::Loop;
use crate::tasks::{Id, State, Thread, signals};
use crate::{closures, coverage, debugger};

/// The longest step.
const SLICE: Nanos = 200 * MICROSECOND;
/// After one turn in this many, the seed chooses among all threads that can run.
const SWITCH: u64 = 16;

const CALL: Nanos = MICROSECOND;

/// A thread that has computed for this many ticks without a call may spin. The test is repeated whenever that time has doubled.
const FIRST_SUSPICION: u64 = 2;
/// For each tick, the test looks for rounds of this many instructions, up to a limit.
const STEPS_PER_TICK: u64 = 150;
const MOST_STEPS: u64 = 10_000;
/// A host may compute for this many times the limit of a thread without ever being idle.
const BUSY: u64 = 12;
/// A parked thread looks again after a quarter of the time that it has spun, within these bounds.
const PARKED: (Nanos, Nanos) = (100 * MICROSECOND, 50 * MILLISECOND);

#[derive(Clone, Debug, Default)]
pub(crate) struct Scheduler {
    current: Id,
    /// The threads that can run. It is kept for its allocation.
    ready: Vec<Id>,
    /// The ticks since all threads have last waited.
    busy: u64,
}

impl Scheduler {
    /// Runs one step. Returns when a thread can run again without any input.
    pub(crate) fn run(&mut self, os: &mut Os) -> Result<Option<Nanos>, Failure> {
        let end = os.clock.now + SLICE;
        os.fs.events.disk_changed = false;
        os.activity += 1;
        if let Some(races) = &mut os.closure.races {
            races.begin_step(os.draws.next());
        }
        loop {
            let has_effect = os.network.has_packets() || os.fs.events.disk_changed;
            let is_over = has_effect || os.clock.now >= end;
            let continues = can_continue(os, self.current);
            if is_over && continues {
                return Ok(Some(os.clock.now));
            }
            if !continues || os.draws.below(SWITCH) == 0 {
                let next_timer = self.find_ready(os);
                let Some(&chosen) = os.draws.pick(&self.ready) else {
                    self.busy = 0;
                    os.closure.set_up.wait(os.clock.now, next_timer);
                    return Ok(next_timer.map(|span| os.clock.now + span));
                };
                if is_over {
                    return Ok(Some(os.clock.now));
                }
                self.current = chosen;
            }
            self.take_turn(os, self.current)?;
        }
    }

    /// Fires timers, and lists the threads that can run. Returns the time until the next timer or deadline.
    fn find_ready(&mut self, os: &mut Os) -> Option<Nanos> {
        let timers = [signals::fire_timers(os), descriptors::fire_timers(os)];
        let mut next = timers.into_iter().flatten().min();
        self.ready.clear();
        for (&id, thread) in &os.tasks.threads {
            let process = os.tasks.process(thread.process);
            if process.is_stopped {
                continue;
            }
            let is_interrupted =
                signals::any_pending(thread, process) && signals::is_interrupted(&os.tasks, id);
            let (deadline, is_over) = match &thread.state {
                State::Calling(Pending { wait: Some(wait), progress, .. }) => {
                    let has_ended = progress.checked.get() != os.activity && has_ended(os, id, wait);
                    if !has_ended {
                        progress.checked.set(os.activity);
                    }
                    (progress.deadline, has_ended || is_interrupted && wait.is_interruptible())
                }
                State::Parked { until, .. } | State::Resting(until) => (Some(*until), is_interrupted),
                State::Held(until) => (Some(*until), false),
                State::Ready | State::Calling(_) => (None, true),
            };
            match deadline.map(|deadline| os.clock.until(deadline)) {
                _ if is_over => self.ready.push(id),
                Some(..=0) => self.ready.push(id),
                Some(left) => next = Some(next.map_or(left, |next| next.min(left))),
                None => {}
            }
        }
        next
    }

    fn take_turn(&mut self, os: &mut Os, id: Id) -> Result<(), Failure> {
        match std::mem::replace(&mut os.tasks.thread_mut(id).state, State::Ready) {
            State::Ready if jitter::stalls(os, id) || closures::races::holds(os, id) => Ok(()),
            State::Calling(pending) => {
                calls::execute(os, id, pending)?;
                os.check_limits()
            }
            State::Parked { since, round, .. } if !signals::is_interrupted(&os.tasks, id) => {
                match os.tasks.thread_mut(id).real.repeats(&round)? {
                    true => park(os, id, since, round),
                    false => Ok(()),
                }
            }
            State::Ready | State::Resting(_) | State::Held(_) | State::Parked { .. } => self.compute(os, id),
        }
    }

    /// Lets a thread run to its next call.
    fn compute(&mut self, os: &mut Os, id: Id) -> Result<(), Failure> {
        if !signals::deliver(os, id) {
            return Ok(());
        }
        coverage::prepare(os, id)?;
        preemption::prepare(os, id)?;
        closures::prepare(os, id)?;
        let usual = (os.clock.read(Base::Monotonic), os.clock.wall_offset - os.clock.uptime_offset);
        let (monotonic, wall_offset) = closures::set_up::clocks(os).unwrap_or(usual);
        os.tasks.thread(id).real.set_clock(&os.tracer, monotonic, wall_offset);

        let stop = run_to_stop(os, id, &mut self.busy)?;
        let cost = os.tracer.clock().spent() + CALL;
        os.clock.now += cost;
        os.closure.set_up.spend(cost - CALL);
        coverage::collect(os, id);
        closures::collect(os, id);
        match stop {
            Ok(Stop::Call(number, arguments)) => {
                let thread = os.tasks.thread_mut(id);
                (thread.state, thread.polling.ticks) = (State::Calling(Pending::new(number, arguments)), 0);
                (thread.polling.waiting, thread.polling.suspected) = (None, 0);
                work::count_call(os, id);
            }
            Ok(Stop::Fault(fault)) => signals::raise_fault(os, id, fault),
            Ok(Stop::Yield) if let Some(address) = os.tasks.thread(id).real.busy_wait() => {
                self.current = 0;
                busy_waits::stopped(os, id, address)?;
            }
            Ok(Stop::Yield) if let Some(address) = os.tasks.thread(id).real.preempted_at => {
                self.current = 0;
                abort_sequence(os.tasks.thread_mut(id));
                if !closures::races::stopped(os, id, address) {
                    self.find_ready(os);
                    preemption::stopped(os, id, address, self.ready.len() > 1)?;
                }
            }
            Ok(Stop::Yield | Stop::Tick) => {
                self.current = 0;
                note_turn(os, id, if os.tracer.clock().has_paused() { Turn::Paused } else { Turn::InVain });
            }
            Err(round) => park(os, id, os.clock.now, round)?,
        }
        charge(os, id, cost);
        Ok(())
    }
}

/// Adds to the processor time of a thread, which may fire timers.
fn charge(os: &mut Os, id: Id, time: Nanos) {
    let Some(thread) = os.tasks.threads.get_mut(&id) else { return };
    thread.time += time;
    let id = thread.process;
    let (process, mut due) = (os.tasks.process_mut(id), Vec::new());
    process.time += time;
    process.signals.processor_timers.retain(|&signal, (at, interval)| {
        if *at <= process.time {
            due.push(signal);
            *at = process.time + *interval;
        }
        *at > process.time
    });
    for signal in due {
        let info = signals::Info { signal, code: libc::SI_KERNEL, ..Default::default() };
        signals::send(os, signals::Target::Process(id), info);
    }
}

/// Whether a thread exists and waits for nothing.
fn can_continue(os: &Os, id: Id) -> bool {
    os.tasks.threads.get(&id).is_some_and(|thread| {
        matches!(thread.state, State::Ready | State::Calling(Pending { wait: None, .. }))
            && !os.tasks.process(thread.process).is_stopped
    })
}

/// The inner error is the round in which the thread spins.
fn run_to_stop(os: &mut Os, id: Id, busy: &mut u64) -> Result<Result<Stop, Round>, Failure> {
    let (mut ticks, mut endless) = (0, Loop::default());
    let mut early = busy_waits::prepare(os, id)?;
    loop {
        match early.take().map_or_else(|| debugger::resume(os, id), Ok)? {
            Stop::Yield if busy_waits::continues(os, id) => continue,
            Stop::Tick => (ticks, *busy) = (ticks + 1, *busy + 1),
            Stop::Call(number, arguments)
                if let Some(result) = coverage::execute(os, id, number, arguments) =>
            {
                os.tasks.thread_mut(id).real.registers_mut().set_result(result);
                continue;
            }

            stop => return Ok(Ok(stop)),
        }
        if ticks >= FIRST_SUSPICION
            && ticks.is_power_of_two()
            && let Some(round) = inspect(os, id, (ticks * STEPS_PER_TICK).min(MOST_STEPS))?
        {
            return Ok(Err(round));
        }
        os.check_memory()?;
        let (most, polling) = (os.config.limits.computing, &mut os.tasks.thread_mut(id).polling);
        polling.ticks += 1;
        let computed = polling.ticks * TICK_NANOS;
        if computed > most.as_nanos() / 2 {
            endless.sample(os, id);
        }
        if computed > most.as_nanos() {
            // Readings of the clock end a turn, so many short ones can reach the limit too.
            if ticks * TICK_NANOS > most.as_nanos() / 2 && busy_waits::can_interrupt(os, id) {
                // Whether an earlier look came after the start of the loop depends on real time.
                if let Some(round) = inspect(os, id, MOST_STEPS)? {
                    return Ok(Err(round));
                }
                busy_waits::note_limit(os, id);
            }
            return Err(too_long(os, id, endless));
        }
        if *busy * TICK_NANOS / BUSY > most.as_nanos() {
            let (thread, most) = (os.tasks.describe(id), Duration::from_nanos(most.as_nanos() * BUSY));
            let what = format!(
                "programs have computed for {most} without a pause, perhaps in an endless loop of {thread}"
            );
            endless.sample(os, id);
            return Err(Failure::beyond("computing", endless.added_to(what)));
        }
    }
}

/// Looks for a loop of at most `steps` instructions that only others can end. Returns its round if the thread can be parked in it.
/// For any other such loop, this attempt of the run fails.
fn inspect(os: &mut Os, id: Id, steps: u64) -> Result<Option<Round>, Failure> {
    let (can_interrupt, choice) = (busy_waits::can_interrupt(os, id), os.report.digest);
    let real = &mut os.tasks.thread_mut(id).real;
    if !can_interrupt {
        return Ok(real.park_at(steps as usize, choice)?);
    }
    let address = match real.find_spin(steps as usize, choice)? {
        None => return Ok(None),
        Some(Spin::Parked(round)) => return Ok(Some(round)),
        Some(Spin::Endless(address)) => address,
    };
    // A state that repeats only after many rounds is parked too, so the result does not depend on which look comes first.
    if steps < MOST_STEPS
        && let Some(round) = real.park_at(MOST_STEPS as usize, choice)?
    {
        return Ok(Some(round));
    }
    TurnId::of(os, id).add(Evidence::Proof(address));
    let what = format!("{} waits in a loop without a system call", os.tasks.describe(id));
    Err(Failure::new(what + ", which cannot be interrupted while the run is inspected"))
}

fn too_long(os: &Os, id: Id, endless: Loop) -> Failure {
    let (thread, most) = (os.tasks.describe(id), os.config.limits.computing);
    let what = format!("{thread} has computed for {most} without a system call, perhaps in an endless loop");
    Failure::beyond("computing", endless.added_to(what))
}

/// How long a thread rests that has spun for this long.
fn rest_after(spun: Nanos) -> Nanos {
    (spun / 4).clamp(PARKED.0, PARKED.1)
}

fn park(os: &mut Os, id: Id, since: Nanos, round: Round) -> Result<(), Failure> {
    let (spun, most) = (os.clock.now - since, os.config.limits.computing);
    if spun as u64 > most.as_nanos() {
        let what =
            format!("{} has spun for {most} in an endless loop without a system call", os.tasks.describe(id));
        let mut endless = Loop::default();
        endless.sample(os, id);
        return Err(Failure::beyond("computing", endless.added_to(what)));
    }
    let until = os.clock.after(rest_after(spun));
    let thread = os.tasks.thread_mut(id);
    (thread.state, thread.polling.ticks) = (State::Parked { since, until, round }, 0);
    abort_sequence(thread);
    Ok(())
}

/// A thread that is interrupted inside a restartable sequence continues at the handler of that.
fn abort_sequence(thread: &mut Thread) {
    let (memory, at) = (thread.real.memory(), thread.real.registers().instruction_pointer());
    if thread.sequences != 0
        && let Ok([current]) = memory.words(thread.sequences + 8)
        && let Ok([_, start, len, handler]) = memory.words(current)
        && at.wrapping_sub(start) < len
    {
        thread.real.registers_mut().jump(handler);
    }
}

/// Whether the call of a thread would no longer block.
fn has_ended(os: &Os, id: Id, wait: &Wait) -> bool {
    let is_ready = |file, events| descriptors::readiness(os, id, file).of(events) != 0;
    match wait {
        Wait::Time | Wait::Futex { .. } | Wait::Vfork(_) => false,
        Wait::File(file, events) => match &os.files.get(*file).object {
            Object::Epoll(epoll) => epoll.has_fired(os, id),
            _ => is_ready(*file, *events),
        },
        Wait::Edge(file, seen) => descriptors::readiness(os, id, *file).edges != *seen,
        // Closing a descriptor wakes no thread that waits for it.
        Wait::Descriptors(watched) => watched.iter().any(|&(file, events)| is_ready(file, events)),
        Wait::Sent(socket) => os.network.lingers(*socket).is_none(),
        Wait::Change(seen) => os.files.changes != *seen,
        Wait::Children(seen) => os.tasks.changes != *seen,
        Wait::Signals(set) => signals::pending(&os.tasks, id) & set != 0,
        Wait::Lock(lock) => os.fs.locks.conflict(lock).is_none(),
        Wait::Syncs(syncs) => os.fs.have_ended(syncs),
    }
}
