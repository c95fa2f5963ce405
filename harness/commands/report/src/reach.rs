//! Which conditions the runs of a sweep have reached, and which `buggify` points have fired.

use std::collections::BTreeMap;

use serde::Serialize;
use stormglass_core::reach::Reachable;
use stormglass_explore::sweep::ABORT;
use stormglass_plan::scenario::Scenario;

use crate::result::Tally;
use crate::table::filled_columns;

#[doc(hidden)]
pub const HEADINGS: [&str; 3] = ["condition", "runs", ""];

/// For each condition and point, the number of runs that reached it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Reached {
    conditions: BTreeMap<String, u64>,
    points: BTreeMap<String, u64>,
    unlisted_points: Vec<String>,
    /// The number of runs that panicked or aborted, and so have no counts.
    uncounted_runs: u64,
}

impl Reached {
    /// The counts of a sweep. Only a nemesis turns points on, so a scenario without one has none.
    #[must_use]
    pub fn of(scenario: &Scenario, tally: &Tally) -> Reached {
        let groups = tally.failure_groups.groups().iter();
        let without_result = groups.filter(|group| ["panic", ABORT].contains(&&group.signature.check[..]));
        let uncounted_runs = without_result.map(|group| group.seeds).sum();
        let mut reached = Reached { uncounted_runs, ..Reached::default() };
        for ((subject, name), &runs) in &tally.totals.reached {
            match subject {
                Reachable::Condition => _ = reached.conditions.insert(name.clone(), runs),
                _ if scenario.nemesis.is_none() => {}
                Reachable::Point => _ = reached.points.insert(name.clone(), runs),
                Reachable::UnlistedPoint => reached.unlisted_points.push(name.clone()),
            }
        }
        reached
    }

    /// Whether the system has neither conditions nor points.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.counts().next().is_none()
    }

    /// The conditions that no run has reached, and the points that never fired.
    #[must_use]
    pub fn never(&self) -> Vec<String> {
        self.counts().filter(|&(_, runs)| runs == 0).map(|(name, _)| name).collect()
    }

    /// A sentence for each point that cannot fire, and one about runs that are not counted.
    #[must_use]
    pub fn advice(&self) -> Vec<String> {
        let unlisted =
            |point| format!("the point `{point}` never fires, because `buggify_points` does not list it");
        let uncounted = (self.uncounted_runs > 0 && !self.is_empty()).then(|| {
            format!(
                "conditions and points are not counted in the runs that panicked or aborted: {}",
                self.uncounted_runs
            )
        });
        self.unlisted_points.iter().map(unlisted).chain(uncounted).collect()
    }

    /// A table with a row for each condition and point, the rarest first.
    #[must_use]
    pub fn table(&self) -> String {
        filled_columns(&HEADINGS, &self.rows())
    }

    /// The same table with one line for all that was not reached, which a drill is not meant to reach.
    #[doc(hidden)]
    #[must_use]
    pub fn table_of_drill(&self) -> String {
        let (mut rows, never) = (self.rows(), self.never().len());
        rows.drain(..never);
        let table = (!rows.is_empty()).then(|| filled_columns(&HEADINGS, &rows));
        let rest = (never > 0)
            .then(|| format!(" not reached, as is usual without a storm: {never} of {}", never + rows.len()));
        table.into_iter().chain(rest).collect::<Vec<_>>().join("\n")
    }

    /// The cells of this table.
    #[doc(hidden)]
    pub fn rows(&self) -> Vec<Vec<String>> {
        let mut counts: Vec<(String, u64)> = self.counts().collect();
        stormglass_core::numbered::sort_by_number(&mut counts, |&(_, runs)| runs);
        let note = |runs| if runs == 0 { "NEVER reached" } else { "" };
        counts.into_iter().map(|(name, runs)| vec![name, runs.to_string(), note(runs).to_owned()]).collect()
    }

    /// Each condition and point, with the number of runs that reached it.
    #[doc(hidden)]
    pub fn counts(&self) -> impl Iterator<Item = (String, u64)> {
        let conditions = self.conditions.iter().map(|(name, &runs)| (name.clone(), runs));
        let points = self.points.iter().map(|(name, &runs)| (name, runs));
        let points = points.chain(self.unlisted_points.iter().map(|name| (name, 0)));
        conditions.chain(points.map(|(name, runs)| (format!("the point {name} fires"), runs)))
    }
}
