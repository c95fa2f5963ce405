//! Slows down threads that poll. A loop without any wait would otherwise make a million calls in each virtual second.
//!
//! Only a call that finds nothing counts, and any progress starts the count again. So work takes the same time however much there is of
//! it. The thread rests after such a call, while other threads run.

use crate::clock::{MICROSECOND, MILLISECOND, Nanos};
use crate::os::Os;
use crate::tasks::{Id, State};

/// So many turns in vain cost nothing. The rest then grows by a microsecond for each of these numbers of them.
const PATIENCE: Nanos = 256;
const TURNS_PER_MICROSECOND: Nanos = 32;
const LONGEST_REST: Nanos = MILLISECOND;
/// A long loop of `pause` instructions surely waits, and costs much more real time than a call.
const PAUSED_WEIGHT: Nanos = 512;
/// After this many calls without any progress, each further one counts.
const MOST_CALLS: u32 = 1_000_000;

/// What a thread has done since its last progress.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Polling {
    in_vain: Nanos,
    calls: u32,
    /// The ticks since it last made a call, or clearly waited for another thread. Readings of the clock do not count as calls.
    pub(super) ticks: u64,
    /// How often it has come to the breakpoint of a busy wait since its last call, outside of an endless turn.
    pub(super) suspected: Nanos,
    pub(super) waiting: Option<super::busy_waits::Waiting>,
}

impl Polling {
    /// Whether the thread is new, or its last call was progress.
    pub(super) const fn is_fresh(&self) -> bool {
        self.calls == 0
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Turn {
    /// It has transferred bytes, or has waited.
    Progress,
    /// It has found nothing to do, or has only read the clock.
    InVain,
    Paused,
    Other,
}

/// Counts a turn of a thread that can compute again.
pub(crate) fn note_turn(os: &mut Os, id: Id, turn: Turn) {
    let Some(thread) = os.tasks.threads.get_mut(&id) else { return };
    let polling = &mut thread.polling;
    polling.calls = polling.calls.saturating_add(1);
    match turn {
        Turn::Progress => return *polling = Polling::default(),
        Turn::Other if polling.calls < MOST_CALLS => return,
        Turn::Other | Turn::InVain => polling.in_vain += 1,
        Turn::Paused => (polling.in_vain, polling.ticks) = (polling.in_vain + PAUSED_WEIGHT, 0),
    }
    let rest = ((polling.in_vain - PATIENCE) / TURNS_PER_MICROSECOND * MICROSECOND).min(LONGEST_REST);
    if rest > 0 {
        thread.state = State::Resting(os.clock.after(rest));
        super::charge(os, id, rest);
    }
}
