//! The clocks of a machine, and moments on them.

/// A time or a span in nanoseconds.
pub(crate) type Nanos = i64;

pub(crate) const MICROSECOND: Nanos = 1_000;
pub(crate) const MILLISECOND: Nanos = 1_000_000;
pub(crate) const SECOND: Nanos = 1_000_000_000;

/// Longer spans are as good as endless. Sums of a few of them do not overflow.
pub(crate) const LONGEST: Nanos = 1 << 61;

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Clock {
    /// The monotonic clock of the host, plus the time that programs have computed in this step.
    pub(crate) now: Nanos,
    /// How far the wall clock is ahead of that.
    pub(crate) wall_offset: Nanos,
    /// How far the monotonic clock of programs is ahead of it.
    pub(crate) uptime_offset: Nanos,
}

/// The clock that a program has named.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Base {
    Monotonic,
    Wall,
}

/// The moment at which a clock shows a value. On the wall clock, it moves when that clock jumps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Deadline(pub(crate) Base, pub(crate) Nanos);

impl Clock {
    /// What programs read.
    pub(crate) const fn read(&self, base: Base) -> Nanos {
        match base {
            Base::Monotonic => self.now + self.uptime_offset,
            Base::Wall => self.now + self.wall_offset,
        }
    }

    pub(crate) const fn after(&self, span: Nanos) -> Deadline {
        Deadline(Base::Monotonic, self.read(Base::Monotonic) + span)
    }

    /// The time until a deadline. It is negative afterwards.
    pub(crate) const fn until(&self, Deadline(base, at): Deadline) -> Nanos {
        at - self.read(base)
    }
}

/// A timer that expires once or periodically.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Alarm {
    pub(crate) next: Option<Deadline>,
    /// 0 if it expires only once.
    pub(crate) interval: Nanos,
}

impl Alarm {
    /// Returns how often it has expired since the last call.
    pub(crate) fn expire(&mut self, clock: &Clock) -> u64 {
        let Some(next) = self.next.filter(|&next| clock.until(next) <= 0) else { return 0 };
        let times = (-clock.until(next)).checked_div(self.interval).map_or(1, |missed| missed + 1);
        self.next = (self.interval > 0).then_some(Deadline(next.0, next.1 + times * self.interval));
        times as u64
    }

    /// The time until it expires; 0 if it is off.
    pub(crate) fn remaining(&self, clock: &Clock) -> Nanos {
        self.next.map_or(0, |next| clock.until(next).max(1))
    }
}
