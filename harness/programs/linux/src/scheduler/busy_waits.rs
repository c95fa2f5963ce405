//! Interrupts busy waits whose state never repeats, so that other threads, signals and timers can end them.
//!
//! An [endless turn](super::endless_turns) gets a breakpoint in its loop. The thread then computes in slices of a fixed number of visits,
//! and rests in between, until it makes a call. The breakpoint stays for later waits in the same loop. These are only suspected, because
//! ordinary work may use the same code. So their rests are short, and the breakpoint lasts only for a while.

use stormglass_core::sorted::SortedMap;
use stormglass_tracer::{Stop, Survey};

use super::endless_turns::{Evidence, TurnId};
use crate::clock::{MICROSECOND, MILLISECOND, Nanos};
use crate::interface::Failure;
use crate::os::Os;
use crate::tasks::stacks::Loop;
use crate::tasks::{Id, State};

/// A loop without a proof is followed for one single step for each of these nanoseconds of the limit on computing, up to a number.
const NANOS_PER_STEP: u64 = 25_000;
const SURVEYED_STEPS: (u64, u64) = (2_000, 200_000);
/// Each loop without a proof costs the whole limit in real time. A process may have so many, and a thread so many between two calls.
const MOST_SURVEYS: u32 = 4;
const MOST_SURVEYS_IN_A_ROW: u32 = 2;
/// The slices in a loop without a proof double up to this many visits, because the breakpoint may be in an inner loop.
const LONGEST_SLICE: u32 = 256;
/// A slice ends up to this many instructions after the breakpoint, so that the thread does not always hold the same locks.
const MOST_FURTHER_STEPS: u64 = 64;
/// The rest after a suspected visit grows by the first time with each visit since the last call, up to the second.
const SUSPECTED_REST: (Nanos, Nanos) = (8 * MICROSECOND, MILLISECOND);
/// A breakpoint lasts for this many suspected visits. Without a proof it may be in an interpreter, so its rests are limited too: to
/// this time for the first loop of a process, and to four times more for each further one.
const MOST_VISITS: u32 = 16_384;
const FIRST_RESTS: Nanos = 125 * MILLISECOND;

/// The busy waits of the processes of a host.
#[derive(Clone, Debug, Default)]
pub(crate) struct BusyWaits(SortedMap<Id, Found>);

#[derive(Clone, Debug, Default)]
struct Found {
    surveys: u32,
    /// The suspected visits since the last endless turn, and the sum of their rests.
    visits: u32,
    rested: Nanos,
}

/// The state of a thread from an endless turn to its next call.
#[derive(Clone, Copy, Debug)]
pub(super) struct Waiting {
    since: Nanos,
    surveys: u32,
    /// The visits that a slice has, and those that the present one has had.
    slice: u32,
    visits: u32,
}

/// A thread begins a turn. If that is endless, it gets its breakpoint. Returns a stop that comes on the way there.
pub(super) fn prepare(os: &mut Os, id: Id) -> Result<Option<Stop>, Failure> {
    let Some(evidence) = TurnId::of(os, id).evidence() else { return Ok(None) };
    let (thread, surveys) = (os.tasks.thread_mut(id), u32::from(evidence == Evidence::Limit));
    let found = os.busy_waits.0.entry(thread.process).or_default();
    *found = Found { surveys: found.surveys + surveys, ..Found::default() };
    let fresh = Waiting { since: os.clock.now, surveys: 0, slice: 1, visits: 0 };
    thread.polling.waiting.get_or_insert(fresh).surveys += surveys;
    let address = match evidence {
        Evidence::Proof(address) => Some(address),
        Evidence::Limit => {
            let steps = os.config.limits.computing.as_nanos() / NANOS_PER_STEP;
            let (steps, mut survey) = (steps.clamp(SURVEYED_STEPS.0, SURVEYED_STEPS.1), Survey::default());
            if let Some(stop) = survey.follow(&mut thread.real, steps as usize, &os.tracer)? {
                return Ok(Some(stop));
            }
            survey.outermost()
        }
    };
    address.map_or(Ok(()), |address| thread.real.mark_busy_wait(address, true))?;
    Ok(None)
}

/// Whether an endless turn would be interrupted in another attempt of the run.
pub(super) fn can_interrupt(os: &Os, id: Id) -> bool {
    TurnId::of(os, id).can_be_added()
}

/// The turn of a thread has reached the limit on computing. Asks for another attempt if anything could end its loop.
pub(super) fn note_limit(os: &Os, id: Id) {
    let (thread, turn) = (os.tasks.thread(id), TurnId::of(os, id));
    let has_tried = thread.polling.waiting.is_some_and(|it| it.surveys >= MOST_SURVEYS_IN_A_ROW)
        || os.busy_waits.0.get(&thread.process).is_some_and(|it| it.surveys >= MOST_SURVEYS);
    let signals = &os.tasks.process_of(id).signals;
    let is_alone = os.tasks.threads.len() == 1
        && signals.processor_timers.is_empty()
        && signals.timers.values().all(|timer| timer.alarm.next.is_none());
    if !has_tried && !is_alone && can_interrupt(os, id) {
        turn.add(Evidence::Limit);
    }
}

/// A thread has stopped. Returns whether that is a visit within its slice.
pub(super) fn continues(os: &mut Os, id: Id) -> bool {
    let thread = os.tasks.thread_mut(id);
    let waiting = thread.polling.waiting.as_mut().filter(|_| thread.real.busy_wait().is_some());
    waiting.is_some_and(|waiting| {
        waiting.visits += 1;
        waiting.visits < waiting.slice
    })
}

/// The turn of a thread has ended at the breakpoint with this address.
pub(super) fn stopped(os: &mut Os, id: Id, address: u64) -> Result<(), Failure> {
    let thread = os.tasks.thread_mut(id);
    thread.polling.ticks = 0;
    let Some(waiting) = &mut thread.polling.waiting else { return suspect(os, id, address) };
    let longest = if waiting.surveys > 0 { LONGEST_SLICE } else { 1 };
    (waiting.slice, waiting.visits) = ((waiting.slice * 2).min(longest), 0);
    let spun = os.clock.now - waiting.since;
    if spun as u64 > os.config.limits.computing.as_nanos() {
        let mut endless = Loop::default();
        endless.sample(os, id);
        return Err(super::too_long(os, id, endless));
    }
    thread.real.step_on(os.draws.below(MOST_FURTHER_STEPS) as usize)?;
    rest(os, id, super::rest_after(spun));
    Ok(())
}

/// A thread has come to a breakpoint outside of an endless turn.
fn suspect(os: &mut Os, id: Id, address: u64) -> Result<(), Failure> {
    let thread = os.tasks.thread_mut(id);
    thread.polling.suspected += 1;
    let span = (thread.polling.suspected * SUSPECTED_REST.0).min(SUSPECTED_REST.1);
    let found = os.busy_waits.0.entry(thread.process).or_default();
    (found.visits, found.rested) = (found.visits + 1, found.rested + span);
    if found.visits > MOST_VISITS
        || found.surveys > 0 && found.rested > FIRST_RESTS << (2 * (found.surveys - 1))
    {
        thread.real.mark_busy_wait(address, false)?;
    }
    rest(os, id, span);
    Ok(())
}

fn rest(os: &mut Os, id: Id, span: Nanos) {
    let thread = os.tasks.thread_mut(id);
    super::abort_sequence(thread);
    thread.state = State::Resting(os.clock.after(span));
    super::charge(os, id, span);
}
