//! Exact shares of operations and of time, and error budgets.

use std::fmt;

use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Skew};

/// A part of a whole, as an exact fraction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share {
    part: u64,
    whole: u64,
}

const MILLION: u128 = 1_000_000;

impl Share {
    /// The share `part` of `whole`; `None` if `whole` is zero.
    ///
    /// # Panics
    /// If the part is greater than the whole.
    #[must_use]
    pub fn of(part: u64, whole: u64) -> Option<Share> {
        assert!(part <= whole, "{part} is more than the whole, {whole}");
        (whole > 0).then_some(Share { part, whole })
    }

    /// Whether the share is at least `ratio`, without rounding.
    #[must_use]
    pub fn reaches(self, ratio: Ratio) -> bool {
        u128::from(self.part) * MILLION >= u128::from(self.whole) * u128::from(ratio.ppm())
    }

    /// The share in millionths, rounded down.
    #[must_use]
    pub fn ratio(self) -> Ratio {
        let ppm = u128::from(self.part) * MILLION / u128::from(self.whole);
        Ratio::from_ppm(u32::try_from(ppm).expect("a part is at most the whole"))
    }
}

/// In percent, rounded down: `99.9312%`.
impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.ratio().fmt(f)
    }
}

/// The error budget of an objective and how much of it was used, by time and by operations.
///
/// The budget is one minus the objective (B. Beyer and others, *The Site Reliability Workbook*, chapter 2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ErrorBudget {
    /// The required share of success.
    pub objective: Ratio,
    /// The allowed downtime, rounded down.
    pub downtime_allowed: Duration,
    /// The measured downtime.
    pub downtime: Duration,
    /// The allowed number of unsuccessful operations, rounded down.
    pub unserved_allowed: u64,
    /// The measured number of unsuccessful operations.
    pub unserved: u64,
}

impl ErrorBudget {
    /// The budget of an objective and its use.
    pub(super) fn new(
        objective: Ratio,
        (downtime, measured): (Duration, Duration),
        (unserved, invoked): (u64, u64),
    ) -> ErrorBudget {
        let allowed = |whole: u64| {
            let allowed = u128::from(whole) * (MILLION - u128::from(objective.ppm())) / MILLION;
            u64::try_from(allowed).expect("a share is at most the whole")
        };
        ErrorBudget {
            objective,
            downtime_allowed: Duration::from_nanos(allowed(measured.as_nanos())),
            downtime,
            unserved_allowed: allowed(invoked),
            unserved,
        }
    }

    /// The remaining downtime; negative if the budget is exceeded.
    #[must_use]
    pub fn downtime_left(&self) -> Skew {
        match self.downtime <= self.downtime_allowed {
            true => Skew::ahead(self.downtime_allowed - self.downtime),
            false => Skew::behind(self.downtime - self.downtime_allowed),
        }
    }

    /// The remaining number of unsuccessful operations; negative if the budget is exceeded.
    #[must_use]
    pub fn unserved_left(&self) -> i128 {
        i128::from(self.unserved_allowed) - i128::from(self.unserved)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 999 of 1000 reach 99.9 %, but not one millionth more.
    #[test]
    fn a_share_is_compared_exactly() {
        let share = Share::of(999, 1_000).unwrap();
        assert!(share.reaches(Ratio::from_ppm(999_000)) && !share.reaches(Ratio::from_ppm(999_001)));
        assert!(!Share::of(u64::MAX - 1, u64::MAX).unwrap().reaches(Ratio::ONE));
        assert_eq!(Share::of(2, 3).unwrap().to_string(), "66.6666%");
        assert_eq!(Share::of(0, 0), None);
    }

    /// 99 % of 100 s allow 1 s of downtime. After 400 ms, 600 ms are left; after 1.5 s, the budget is exceeded by 500
    /// ms.
    #[test]
    fn a_budget_can_be_exceeded() {
        let (ms, s) = (Duration::from_millis, Duration::from_secs);
        let budget =
            |spent, unserved| ErrorBudget::new(Ratio::from_percent(99), (spent, s(100)), (unserved, 250));
        assert_eq!(budget(ms(400), 1).downtime_left().to_string(), "+600ms");
        assert_eq!(budget(ms(1_500), 1).downtime_left().to_string(), "-500ms");
        assert_eq!((budget(ms(0), 1).unserved_left(), budget(ms(0), 5).unserved_left()), (1, -3));
    }
}
