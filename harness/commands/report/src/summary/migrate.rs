//! The summaries in fleets and hunts up to b1654621. They have all their counts among the figures, under names of fixed forms.

use crate::code::Visits;
use crate::totals::Seen;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use stormglass_core::evidence::{Evidence, Finding};
use stormglass_core::finding::Sign;
use stormglass_core::reach::Reachable;
use stormglass_plan::effect::Effect;
use stormglass_plan::kind::Kind;

use super::Summary;
use crate::figures::Statistics;
use crate::totals::{BeyondGroup, Findings};

/// Seeds were stored as floating-point numbers, which are exact below this.
const EXACT: f64 = (1_u64 << f64::MANTISSA_DIGITS) as f64;

const WARNED: &str = "runs with this warning";

impl Summary {
    /// Whether it was read from the file of such a release.
    #[must_use]
    pub fn needs_migration(&self) -> bool {
        self.totals.is_empty() && !self.figures.is_empty()
    }

    /// Moves the counts among its figures to their fields. `stored` is the JSON from which it was read.
    pub fn migrate(&mut self, stored: &Value) {
        let mut figures = std::mem::take(&mut self.figures);
        figures
            .0
            .retain(|name, statistics| self.take_count(name, statistics, &stored["figures"][name]).is_none());
        self.figures = figures;

        // Their warnings have no kinds, and the release that has counted them has let them pass.
        for ((text, _), cases) in Vec::from_iter(self.totals.cases.extract_if(.., |(_, of), _| of == WARNED))
        {
            let seen = Seen { cases: cases.excused, is_refuted: cases.judged > 0, first_seed: None };
            self.totals.add_note(Sign::EarlierRelease.note("", text), seen);
        }
    }

    /// `None` if the figure is a measurement.
    fn take_count(&mut self, name: &str, statistics: &Statistics, stored: &Value) -> Option<()> {
        let (totals, runs, total) = (&mut self.totals, statistics.samples, statistics.total().round() as u64);
        let between = |prefix: &str, suffix: &str| name.strip_prefix(prefix)?.strip_suffix(suffix);
        let cases = |suffix: &str| {
            between("", suffix)?.rsplit_once(": ").map(|(check, of)| (check.to_owned(), of.to_owned()))
        };
        if let Some(rest) = between("evidence|", "") {
            let [topic, finding, cases, claim] = Vec::from_iter(rest.splitn(4, '|')).try_into().ok()?;
            let evidence = json!({ "topic": topic, "finding": finding, "cases": cases, "claim": claim });
            let evidence = Evidence::deserialize(evidence).ok()?;
            let findings = match evidence.finding {
                Finding::Violated | Finding::Undecided => Findings {
                    runs,
                    cases: 0,
                    first_seed: (statistics.min < EXACT).then_some(statistics.min as u64),
                },
                _ => Findings { runs, cases: total, first_seed: None },
            };
            totals.evidence.insert(evidence, findings);
        } else if let Some((count, of)) = between("code reached of ", "").and_then(|it| it.split_once(' ')) {
            let [once, twice] = Deserialize::deserialize(&stored["visits"]).unwrap_or_default();
            totals.code.insert((of.to_owned(), count.parse().ok()?), Visits { runs, once, twice });
        } else if let Some(kind) = between("beyond the promise: ", "") {
            let first = Deserialize::deserialize(&stored["first-beyond"]).ok()?;
            totals.beyond_promise.insert(kind.to_owned(), BeyondGroup { first, seeds: runs });
        } else if let Some(counter) = between("count of the search: ", "") {
            self.take_search_count(counter, total)?;
        } else if let Some(key) = cases(" judged") {
            let own = totals.cases.entry(key).or_default();
            (own.judged, own.runs) = (total, runs);
        } else if let Some(key) = cases(" excused") {
            totals.cases.entry(key).or_default().excused = total;
        } else if let Some(condition) = between("sometimes: ", " reached") {
            totals.reached.insert((Reachable::Condition, condition.to_owned()), total);
        } else if let Some(point) = between("buggify: ", " fired") {
            totals.reached.insert((Reachable::Point, point.to_owned()), total);
        } else if let Some(point) = between("buggify: ", " unlisted") {
            totals.reached.insert((Reachable::UnlistedPoint, point.to_owned()), total);
        } else if let Some((kind, counter)) =
            between("effect of faults: ", "").and_then(|it| it.split_once(' '))
        {
            self.take_effect(kind, counter, total)?;
        } else {
            // Only the run that has measured a wait uses it.
            between("wait of programs for ", "")?;
        }
        Some(())
    }

    fn take_search_count(&mut self, counter: &str, total: u64) -> Option<()> {
        let search = &mut self.totals.search;
        match counter.split_once(' ').unwrap_or((counter, "")) {
            ("blocks", "") => self.totals.has_block = true,
            ("rounds", "") => search.rounds = total,
            ("repeats", "") => search.repeats = total,
            ("points", "left out") => search.points_left_out = total,
            (level, counter) => {
                let level = if level == "first" { &mut search.one_fault } else { &mut search.two_faults };
                match counter {
                    "classes" => level.classes = total,
                    "classes tried" => level.classes_tried = total,
                    "tries" => level.tries = total,
                    "tries run" => level.tries_run = total,
                    _ => return None,
                }
            }
        }
        Some(())
    }

    /// The counters have the names of the fields of an effect. Durations are in nanoseconds.
    fn take_effect(&mut self, kind: &str, counter: &str, total: u64) -> Option<()> {
        let (faults, sum) = self.effects.entry(Kind::deserialize(json!(kind)).ok()?).or_default();
        let nanos = stormglass_core::time::Duration::from_nanos(total);
        match counter {
            "faults" => *faults += total,
            "down" => sum.down += nanos,
            "delay" => sum.delay += nanos,
            _ => {
                *sum +=
                    Effect::deserialize(Value::Object(Map::from_iter([(counter.to_owned(), total.into())])))
                        .ok()?;
            }
        }
        Some(())
    }
}
