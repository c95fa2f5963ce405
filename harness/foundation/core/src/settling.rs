//! Checks at the end of a run that need the system to have recovered.

use crate::monitor::KnownFault;
use crate::time::{Duration, Time};
use crate::verdict::{Verdict, Violation};

impl Verdict {
    /// This verdict of a check at the time `at`, for a system that may take the time `needed` to recover from `faults`.
    ///
    /// If a fault has ended more recently, the system may still be recovering. A violation then becomes `unknown`, which does not pass.
    pub fn after_settling(self, at: Time, needed: Duration, faults: &[KnownFault]) -> Verdict {
        let calm = faults.iter().map(|fault| at.since(fault.until.unwrap_or(at))).min();
        match (self, calm) {
            (Verdict::Violated(Violation { check, summary, .. }), Some(calm)) if calm < needed => {
                let (calm, needed) = (calm.rounded(), needed.rounded());
                let reason = format!(
                    "{summary}; the run ends {calm} after the last fault, and must settle for {needed}"
                );
                Verdict::unknown(&check, reason)
            }
            (verdict, _) => verdict,
        }
    }
}
