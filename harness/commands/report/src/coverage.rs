//! What each check has judged and excused, in one run or in a sweep, and which written faults never happened.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use stormglass_core::coverage::Coverage;
use stormglass_explore::Report;
use stormglass_explore::report::{AFTER_LOSS, KNOWN};
use stormglass_explore::report::{TARGETS, WITHIN_BOUNDS};

use crate::table::filled_columns;
use crate::totals::Totals;

#[doc(hidden)]
pub const HEADINGS: [&str; 5] = ["check", "cases", "judged", "excused", ""];

/// The cases of all checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct Checked {
    /// By check, then by the kind of its cases.
    pub(crate) checks: BTreeMap<String, BTreeMap<String, Counts>>,
    /// For each written fault, the members that it hit, and as excused those that the budget spared.
    #[serde(skip)]
    pub(crate) faults: BTreeMap<String, Counts>,
    /// How often a node took a new role after the first fault; `None` if the roles of the system are fixed.
    #[serde(skip)]
    pub(crate) role_changes: Option<Counts>,

    /// For each known failure, the runs without it, and as excused those with it.
    #[serde(skip)]
    known: BTreeMap<String, Counts>,
    /// The checks that a loss of data has excused in some runs of a sweep, but not in all.
    #[serde(skip)]
    partly_lost: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct Counts {
    pub(crate) judged: u64,
    pub(crate) excused: u64,
}

impl Checked {
    /// The cases of one run.
    #[must_use]
    pub fn in_run(report: &Report) -> Checked {
        Checked::of(&Totals::of_counts(&report.counts))
    }

    /// The cases of all runs of a sweep.
    #[must_use]
    pub fn of(totals: &Totals) -> Checked {
        let mut checked = Checked::default();
        let mut runs: BTreeMap<&str, [u64; 2]> = BTreeMap::new();
        for ((check, of), cases) in &totals.cases {
            let counts = Counts { judged: cases.judged, excused: cases.excused };
            match &of[..] {
                TARGETS => checked.faults.insert(check.clone(), counts),
                KNOWN => checked.known.insert(check.clone(), counts),

                Coverage::ROLE_CHANGES if check == Coverage::NEMESIS => checked.role_changes.replace(counts),
                _ => checked.checks.entry(check.clone()).or_default().insert(of.clone(), counts),
            };
            let most = &mut runs.entry(check).or_default()[usize::from(of == AFTER_LOSS)];
            *most = cases.runs.max(*most);
        }
        let partly = runs.into_iter().filter(|(_, [all, lost])| (1..*all).contains(lost));
        checked.partly_lost = partly.map(|(check, _)| check.to_owned()).collect();
        checked
    }

    /// Whether there are no checks. A calculation has none, and neither has a run that panicked.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.checks.is_empty()
    }

    /// The checks that judged nothing.
    #[must_use]
    pub fn idle(&self) -> Vec<&str> {
        self.idle_where(&|_, _| true)
    }

    /// The checks that had cases of some kind, and excused all of them.
    #[must_use]
    pub fn all_excused(&self) -> Vec<&str> {
        self.checks
            .iter()
            .filter(|(check, kinds)| kinds.iter().any(|(of, counts)| self.is_all_excused(check, of, *counts)))
            .map(|(check, _)| &check[..])
            .collect()
    }

    /// Each known failure of the scenario, with the number of runs that have shown it and of all runs.
    #[doc(hidden)]
    pub fn known(&self) -> impl Iterator<Item = (&str, u64, u64)> {
        self.known.iter().map(|(name, runs)| (&name[..], runs.excused, runs.judged + runs.excused))
    }

    /// The known failures that have occurred.
    #[doc(hidden)]
    #[must_use]
    pub fn known_shown(&self) -> Vec<&str> {
        self.known().filter(|(_, runs, _)| *runs > 0).map(|(name, ..)| name).collect()
    }

    /// The number of runs that passed although a figure was beyond its bound.
    #[doc(hidden)]
    pub fn beyond_bounds(&self) -> u64 {
        self.checks.get(WITHIN_BOUNDS).into_iter().flat_map(BTreeMap::values).map(|runs| runs.excused).sum()
    }

    /// The written faults that never hit anything.
    #[must_use]
    pub fn not_injected(&self) -> Vec<&str> {
        self.faults.iter().filter(|(_, targets)| targets.judged == 0).map(|(fault, _)| &fault[..]).collect()
    }

    /// A table with a row for each check and kind of cases.
    #[must_use]
    pub fn table(&self) -> String {
        filled_columns(&HEADINGS, &self.rows())
    }

    /// The cells of this table.
    #[doc(hidden)]
    pub fn rows(&self) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for (check, kinds) in &self.checks {
            for (of, &counts @ Counts { judged, excused }) in kinds {
                let note = match (judged == 0, excused) {
                    (true, 0) => "judged nothing".to_owned(),
                    _ if self.is_all_excused(check, of, counts) => {
                        "NOT CHECKED: everything was excused".to_owned()
                    }
                    (true, _) | (false, 0) => String::new(),
                    (false, _) => {
                        format!("{} % judged", u128::from(judged) * 100 / u128::from(judged + excused))
                    }
                };
                rows.push(vec![check.clone(), of.clone(), judged.to_string(), excused.to_string(), note]);
            }
        }
        rows
    }

    fn is_all_excused(&self, check: &str, of: &str, counts: Counts) -> bool {
        counts.judged == 0 && counts.excused > 0 && !(of == AFTER_LOSS && self.partly_lost.contains(check))
    }

    pub(crate) fn idle_where(&self, holds: &dyn Fn(&str, (&String, &Counts)) -> bool) -> Vec<&str> {
        let idle = self.checks.iter().filter(|(check, kinds)| {
            kinds.values().all(|counts| counts.judged == 0) && kinds.iter().any(|kind| holds(check, kind))
        });
        idle.map(|(check, _)| &check[..]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_loss_leaves_a_check_unchecked_only_if_every_run_has_one() {
        let unchecked = |losses: &[bool]| {
            let mut sweep = Totals::default();
            for &has_loss in losses {
                let mut run = stormglass_core::counts::Counts::default();
                Coverage::new("entries", 10, 0).add_to("log-kept", &mut run);
                if has_loss {
                    Coverage::new(AFTER_LOSS, 0, 1).add_to("log-kept", &mut run);
                }
                sweep.merge(Totals::of_counts(&run));
            }
            let checked = Checked::of(&sweep);
            assert_eq!(checked.table().contains("NOT CHECKED"), !checked.all_excused().is_empty());
            checked.all_excused() == ["log-kept"]
        };
        assert!(unchecked(&[true]) && unchecked(&[true, true]));
        assert!(!unchecked(&[false]) && !unchecked(&[true, false]));
    }
}
