//! How much of the code of real programs a sweep has reached, and whether that still grows.
//!
//! The chance that another run reaches something new is estimated from what only one run has reached (Good and Turing; Böhme, *STADS*, 2018).
//! That number does not depend on the order of the runs, so the parts of a sweep can be merged.

use serde::{Deserialize, Serialize};

use stormglass_core::reach::Indexes;

use crate::table::filled_columns;
use crate::totals::Totals;

/// A table has this many rows.
const ROWS: usize = 6;
/// Coverage grows slowly if something new takes more runs than this.
const RUNS_PER_FIND: u64 = 10;

/// The pieces of the code of one program that runs have reached.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Visits {
    /// The number of runs.
    pub runs: u64,
    /// What at least one of them has reached.
    pub once: Indexes,
    /// What at least two have reached.
    pub twice: Indexes,
}

impl Visits {
    pub(crate) fn of_run(reached: &Indexes) -> Visits {
        Visits { runs: 1, once: reached.clone(), twice: Indexes::default() }
    }

    pub(crate) fn merge(&mut self, other: &Visits) {
        let both = self.once.common(&other.once);
        self.runs += other.runs;
        self.once.add_all(&other.once);
        self.twice.add_all(&other.twice);
        self.twice.add_all(&both);
    }
}

/// The coverage of one program.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Code {
    /// `functions of etcd`.
    of: String,
    total: u32,
    reached: u32,
    by_one_run: u32,
    runs: u64,
}

impl Totals {
    /// The coverage of each program, the largest first.
    #[doc(hidden)]
    #[must_use]
    pub fn code(&self) -> Vec<Code> {
        let mut all = Vec::new();
        for ((of, total), Visits { runs, once, twice }) in &self.code {
            let reached = once.count();
            all.push(Code {
                of: of.clone(),
                total: *total,
                reached,
                by_one_run: reached - twice.count(),
                runs: *runs,
            });
        }
        stormglass_core::numbered::sort_by_number(&mut all, |code| (u32::MAX - code.reached).into());
        all
    }

    /// A table of the largest ones; `None` if no program was counted.
    #[doc(hidden)]
    #[must_use]
    pub fn code_table(&self) -> Option<String> {
        let row = |Code { of, total, reached, by_one_run, runs }: Code| {
            let growth = match u64::from(by_one_run) {
                _ if runs < 2 => "",
                0 if runs < RUNS_PER_FIND => "",
                0 => "no longer grows",
                new if new * RUNS_PER_FIND < runs => "grows slowly",
                _ => "still grows",
            };
            let share = format!("{} %", u64::from(reached) * 100 / u64::from(total.max(1)));
            vec![of, format!("{reached} of {total}"), share, by_one_run.to_string(), growth.to_owned()]
        };
        let rows: Vec<_> = self.code().into_iter().take(ROWS).map(row).collect();
        (!rows.is_empty()).then(|| filled_columns(&["code", "reached", "", "by one run only", ""], &rows))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sweep(runs: &[&[usize]]) -> Totals {
        let mut totals = Totals::default();
        for run in runs {
            let mut reached = Indexes::default();
            run.iter().for_each(|&index| _ = reached.insert(index));
            let mut counts = stormglass_core::counts::Counts::default();
            counts.inside.code.insert(("functions of a".to_owned(), 200), reached);
            totals.merge(Totals::of_counts(&counts));
        }
        totals
    }

    #[test]
    fn parts_of_a_sweep_reach_together_what_the_whole_does() {
        let runs: [&[usize]; 4] = [&[0, 1, 199], &[0, 70], &[0, 1], &[0, 130]];
        let json = serde_json::to_string(&sweep(&runs[2..])).expect("it is valid JSON");
        let mut merged: Totals = serde_json::from_str(&json).expect("it was written above");
        merged.merge(sweep(&runs[..2]));
        assert_eq!(merged, sweep(&runs));
        let of = "functions of a".to_owned();
        assert_eq!(merged.code(), [Code { of, total: 200, reached: 5, by_one_run: 3, runs: 4 }]);
    }
}
