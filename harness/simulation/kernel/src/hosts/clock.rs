//! The clocks of a host, with the faults that change them.

use stormglass_core::clock::{LocalClock, STOPPED_PPM};
use stormglass_core::time::{Duration, Skew, Time};
use stormglass_plan::fault::{Clock, ClockDrift, ClockFreeze, ClockJump, ClockOffset, Fault};

#[derive(Clone, Debug)]
pub(crate) struct HostClock {
    local: LocalClock,
    /// Faults that change the pace: the fault, the change in parts per million, and the affected clock. They add up.
    drifts: Vec<(usize, i32, Clock)>,
    /// Faults that freeze the wall clock.
    frozen_by: Vec<usize>,
}

impl HostClock {
    pub(super) const fn new(local: LocalClock) -> HostClock {
        HostClock { local, drifts: Vec::new(), frozen_by: Vec::new() }
    }

    #[inline(always)]
    pub(crate) const fn local(&self) -> &LocalClock {
        &self.local
    }

    /// The true time at which the monotonic clock will have advanced by `span`.
    #[cold]
    pub(super) fn after(&self, span: Duration, now: Time) -> Time {
        self.local.when(self.local.elapsed(now) + span)
    }

    /// Begins a fault. `index` is its index in the plan. Returns whether the pace has changed.
    pub(crate) fn begin_fault(&mut self, index: usize, fault: &Fault, now: Time) -> bool {
        match fault {
            Fault::ClockJump(ClockJump { by, .. }) | Fault::ClockOffset(ClockOffset { by, .. }) => {
                self.local.jump(*by);
                return false;
            }
            Fault::ClockDrift(ClockDrift { ppm, clock, .. }) => self.drifts.push((index, *ppm, *clock)),
            Fault::ClockFreeze(ClockFreeze { clock, .. }) => {
                if matches!(clock, Clock::Both | Clock::Wall) {
                    // A clock that is already frozen continues to show the same time.
                    if self.frozen_by.is_empty() {
                        self.local.freeze_wall(true, now);
                    }
                    self.frozen_by.push(index);
                }
                if matches!(clock, Clock::Wall) {
                    return false;
                }
                self.drifts.push((index, STOPPED_PPM, Clock::Monotonic));
            }
            other => unreachable!("{} is not a clock fault", other.name()),
        }
        self.update_pace(now);
        true
    }

    /// Ends a fault. Returns whether the pace has changed.
    pub(crate) fn end_fault(&mut self, index: usize, fault: &Fault, now: Time) -> bool {
        if let Fault::ClockOffset(ClockOffset { by, .. }) = fault {
            self.local.jump(opposite(*by));
            return false;
        }
        self.frozen_by.retain(|&other| other != index);
        if self.frozen_by.is_empty() {
            self.local.freeze_wall(false, now);
        }
        let before = self.drifts.len();
        self.drifts.retain(|&(other, ..)| other != index);
        let changed = self.drifts.len() < before;
        if changed {
            self.update_pace(now);
        }
        changed
    }

    /// Sets the pace of both clocks to the sum of the active drifts. A stopped clock does not drift.
    fn update_pace(&mut self, now: Time) {
        let pace = |other_clock: Clock| {
            let drifts = self.drifts.iter().filter(|&&(_, _, clock)| clock != other_clock);
            drifts.fold(0i32, |sum, &(_, ppm, _)| match STOPPED_PPM {
                stopped if sum == stopped || ppm == stopped => stopped,
                _ => sum.saturating_add(ppm),
            })
        };
        let (monotonic, wall) = (pace(Clock::Wall), pace(Clock::Monotonic));
        self.local.set_paces(monotonic, wall, now);
    }
}

fn opposite(by: Skew) -> Skew {
    let length = Duration::from_nanos(by.as_nanos().unsigned_abs());
    if by.as_nanos() < 0 { Skew::ahead(length) } else { Skew::behind(length) }
}
