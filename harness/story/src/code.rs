//! How much of the code of real programs a sweep has reached, and whether that still grows.
//!
//! The chance that another run reaches something new is estimated from what only one run has reached (Good and Turing; Böhme, *STADS*, 2018).
//! That number does not depend on the order of the runs, so the parts of a sweep can be merged.

use serde::{Deserialize, Serialize};
use stormglass_core::figure::{Figure, Key};
use stormglass_core::reach::Indexes;

use crate::figures::Figures;
use crate::table::filled_columns;

/// A table has this many rows.
const ROWS: usize = 6;
/// Coverage grows slowly if something new takes more runs than this.
const RUNS_PER_FIND: u64 = 10;

/// What at least one run has reached, and what at least two have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(into = "[String; 2]", try_from = "[String; 2]")]
pub(crate) struct Visits([Indexes; 2]);

impl Visits {
    /// `None` if the figure is about something else.
    pub(crate) fn of(figure: &Figure) -> Option<Visits> {
        let is_code = !figure.about.is_empty() && matches!(figure.key(), Key::Code { .. });
        is_code.then(|| Some(Visits([figure.about.parse().ok()?, Indexes::default()])))?
    }

    pub(crate) fn merge(&mut self, Visits([once, twice]): &Visits) {
        let both = self.0[0].common(once);
        self.0[0].add_all(once);
        self.0[1].add_all(twice);
        self.0[1].add_all(&both);
    }
}

impl From<Visits> for [String; 2] {
    fn from(visits: Visits) -> [String; 2] {
        visits.0.map(|indexes| indexes.to_string())
    }
}

impl TryFrom<[String; 2]> for Visits {
    type Error = std::num::ParseIntError;

    fn try_from([once, twice]: [String; 2]) -> Result<Visits, Self::Error> {
        Ok(Visits([once.parse()?, twice.parse()?]))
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

impl Figures {
    /// The coverage of each program, the largest first.
    #[doc(hidden)]
    #[must_use]
    pub fn code(&self) -> Vec<Code> {
        let mut all = Vec::new();
        for (name, statistics) in &self.0 {
            if let (Key::Code { of, total }, Some(Visits([once, twice]))) =
                (Key::of(name), &statistics.visits)
            {
                let (reached, runs) = (once.count(), statistics.samples);
                all.push(Code {
                    of: of.to_owned(),
                    total,
                    reached,
                    by_one_run: reached - twice.count(),
                    runs,
                });
            }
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

    fn sweep(runs: &[&[usize]]) -> Figures {
        let mut figures = Figures::default();
        for run in runs {
            let mut reached = Indexes::default();
            run.iter().for_each(|&index| _ = reached.insert(index));
            let key = Key::Code { of: "functions of a", total: 200 };
            figures.add(&[Figure::keyed(key, run.len() as f64).about(reached.to_string())]);
        }
        figures
    }

    #[test]
    fn parts_of_a_sweep_reach_together_what_the_whole_does() {
        let runs: [&[usize]; 4] = [&[0, 1, 199], &[0, 70], &[0, 1], &[0, 130]];
        let json = serde_json::to_string(&sweep(&runs[2..])).expect("it is valid JSON");
        let mut merged: Figures = serde_json::from_str(&json).expect("it was written above");
        merged.merge(&sweep(&runs[..2]));
        assert_eq!(merged, sweep(&runs));
        let of = "functions of a".to_owned();
        assert_eq!(merged.code(), [Code { of, total: 200, reached: 5, by_one_run: 3, runs: 4 }]);
    }
}
