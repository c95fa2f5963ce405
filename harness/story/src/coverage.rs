//! What each check has judged and excused, in one run or in a sweep, and which written faults never happened.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use stormglass_core::coverage::{Counted, Coverage};
use stormglass_core::figure::{Figure, Key};
use stormglass_explore::report::{AFTER_LOSS, KNOWN, WARNED};
use stormglass_explore::report::{TARGETS, WITHIN_BOUNDS};

use crate::claims::Claims;
use crate::figures::Figures;
use crate::table::filled_columns;

#[doc(hidden)]
pub const HEADINGS: [&str; 5] = ["check", "cases", "judged", "excused", ""];

/// The cases of all checks. Runs carry them as figures, so that sweeps add them up.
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
    /// The warnings of the system, by their texts.
    #[serde(skip)]
    pub(crate) warned: BTreeMap<String, Counts>,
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

/// Whether a figure is a measurement, and not a count of the cases of a check or of what a run has reached.
#[must_use]
pub fn is_measurement(name: &str) -> bool {
    matches!(Key::of(name), Key::Measurement(_))
}

impl Checked {
    /// A sentence for each written fault that missed all of its targets, or some because of the budget, and the warnings of the system.
    #[must_use]
    pub fn warnings(&self) -> Vec<String> {
        Claims::of_checked(self, None).warnings()
    }

    /// What a sweep that passed says nothing about, with the reason: the checks that excused everything, the faults that never happened,
    /// and the known failures that did.
    #[must_use]
    pub fn omissions(&self) -> Vec<(&str, &'static str)> {
        let checks = self
            .all_excused()
            .into_iter()
            .map(|check| (check, "was NOT CHECKED: it excused all of its cases"));
        checks
            .chain(
                self.not_injected()
                    .into_iter()
                    .map(|fault| (fault, "was NOT INJECTED: it never had a target")),
            )
            .chain(
                self.known_shown()
                    .into_iter()
                    .map(|name| (name, "has OCCURRED: its check judged nothing after it")),
            )
            .collect()
    }

    /// The cases of one run.
    #[must_use]
    pub fn in_run(figures: &[Figure]) -> Checked {
        Checked::of(&mut figures.iter().map(|figure| (&figure.name[..], figure.value)))
    }

    /// The cases of all runs of a sweep.
    #[must_use]
    pub fn in_sweep(figures: &Figures) -> Checked {
        let mut checked = Checked::of(&mut figures.0.iter().map(|(name, one)| (&name[..], one.total())));
        let mut runs: BTreeMap<&str, [u64; 2]> = BTreeMap::new();
        for (name, statistics) in &figures.0 {
            if let Key::Cases { check, of, counted: Counted::Judged } = Key::of(name) {
                let most = &mut runs.entry(check).or_default()[usize::from(of == AFTER_LOSS)];
                *most = statistics.samples.max(*most);
            }
        }
        let partly = runs.into_iter().filter(|(_, [all, lost])| (1..*all).contains(lost));
        checked.partly_lost = partly.map(|(check, _)| check.to_owned()).collect();
        checked
    }

    fn of(figures: &mut dyn Iterator<Item = (&str, f64)>) -> Checked {
        let mut checked = Checked::default();
        for (name, value) in figures {
            let Key::Cases { check, of, counted } = Key::of(name) else { continue };
            let counts = match of {
                TARGETS => checked.faults.entry(check.to_owned()).or_default(),
                KNOWN => checked.known.entry(check.to_owned()).or_default(),
                WARNED => checked.warned.entry(check.to_owned()).or_default(),
                Coverage::ROLE_CHANGES if check == Coverage::NEMESIS => {
                    checked.role_changes.get_or_insert_default()
                }
                _ => checked.checks.entry(check.to_owned()).or_default().entry(of.to_owned()).or_default(),
            };
            match counted {
                Counted::Judged => counts.judged += value.round() as u64,
                Counted::Excused => counts.excused += value.round() as u64,
            }
        }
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
            let mut sweep = Figures::default();
            for &has_loss in losses {
                let mut run = Vec::new();
                Coverage::new("entries", 10, 0).add_to("log-kept", &mut run);
                if has_loss {
                    Coverage::new(AFTER_LOSS, 0, 1).add_to("log-kept", &mut run);
                }
                sweep.add(&run);
            }
            let checked = Checked::in_sweep(&sweep);
            assert_eq!(checked.table().contains("NOT CHECKED"), !checked.all_excused().is_empty());
            checked.all_excused() == ["log-kept"]
        };
        assert!(unchecked(&[true]) && unchecked(&[true, true]));
        assert!(!unchecked(&[false]) && !unchecked(&[true, false]));
    }
}
