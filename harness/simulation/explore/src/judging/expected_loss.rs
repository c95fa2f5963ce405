//! The excuse for faults that destroy more data than the system promises to survive.
//!
//! It covers a violation only if the loss of data explains it: it came later, the system does not promise the check after such a loss, and the
//! same plan keeps the check when no data is destroyed.

use std::cell::LazyCell;

use stormglass_core::disk::CrashLoss;
use stormglass_core::verdict::Verdict;
use stormglass_plan::engine::BudgetExceeded;
use stormglass_plan::fault::{Crash, Fault};
use stormglass_plan::plan::Plan;
use stormglass_subject::judge::AVAILABILITY;

use crate::names::OUTSIDE;

/// Removes the violations that the loss of data explains, and returns them. `is_promised` says which checks hold after the loss, and
/// `when_intact` returns the verdicts of the run without it.
pub(crate) fn remove(
    beyond: &BudgetExceeded,
    verdicts: &mut Vec<Verdict>,
    is_promised: &dyn Fn(&str) -> bool,
    when_intact: &dyn Fn() -> Vec<Verdict>,
) -> Vec<Verdict> {
    let intact = LazyCell::new(when_intact);
    let is_explained = |verdict: &mut Verdict| {
        let Verdict::Violated(violation) = verdict else { return false };
        let check = &violation.check[..];
        if violation.at.is_some_and(|at| at < beyond.at)
            || ["limits", AVAILABILITY.name, OUTSIDE].contains(&check)
            || is_promised(check)
        {
            return false;
        }
        let also = intact.iter().filter_map(Verdict::violation).find(|other| other.check == check);
        let Some(also) = also else { return true };
        violation
            .evidence
            .push(format!("the loss of data does not explain this; without it, {}", also.summary));
        false
    };
    verdicts.extract_if(.., is_explained).collect()
}

/// The same plan without a loss of data. A wiped node is down for the same time.
pub(crate) fn intact(plan: &Plan) -> Plan {
    let mut intact = plan.clone();
    for fault in &mut intact.faults {
        if let Fault::Wipe(wipe) = &fault.inject {
            fault.inject =
                Crash { target: wipe.target.clone(), after_effects: None, unsynced: CrashLoss::Everything }
                    .into();
        }
    }
    intact.faults.retain(|fault| !fault.inject.kind().destroys());
    intact
}

#[cfg(test)]
mod tests {
    use stormglass_core::time::{Duration, Time};
    use stormglass_core::verdict::Violation;

    use super::*;

    fn violation(check: &str, at: u64) -> Verdict {
        let at = Some(Time::ZERO + Duration::from_secs(at));
        Violation { at, ..Violation::new(check, "it broke") }.into()
    }

    #[test]
    fn only_violations_that_the_loss_of_data_explains_are_removed() {
        let beyond =
            BudgetExceeded { at: Time::ZERO + Duration::from_secs(5), why: "two copies are gone".to_owned() };
        let all = [("earlier", 4), ("explained", 5), ("availability", 6), ("promised", 6), ("anyway", 6)];
        let mut verdicts = all.map(|(check, at)| violation(check, at)).to_vec();
        let removed =
            remove(&beyond, &mut verdicts, &|check| check == "promised", &|| vec![violation("anyway", 9)]);
        assert_eq!(removed, [violation("explained", 5)]);
        let kept: Vec<&str> = verdicts.iter().map(Verdict::check).collect();
        assert_eq!(kept, ["earlier", "availability", "promised", "anyway"]);
    }
}
