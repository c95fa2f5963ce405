//! The counts of many runs together. They do not depend on the order of the runs, so the parts of a sweep can be merged.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::counts::Counts;
use stormglass_core::evidence::{Evidence, Finding};
use stormglass_core::finding::{Note, Showing};
use stormglass_core::reach::Reachable;
use stormglass_explore::Report;
use stormglass_explore::report::SearchCounts;
use stormglass_plan::diagnosis::BeyondPromise;
use stormglass_plan::secrets;

use crate::code::Visits;

/// What the runs of a sweep have counted beside their measurements.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Totals {
    /// By check, and by what its cases are.
    #[serde(with = "pairs")]
    pub cases: BTreeMap<(String, String), Cases>,
    /// What the runs have shown about the claims of the scenario.
    #[serde(with = "pairs")]
    pub evidence: BTreeMap<Evidence, Findings>,
    /// What they have found beside the verdicts of checks.
    #[serde(with = "pairs", default)]
    pub notes: BTreeMap<Note, Seen>,
    /// How many have tested alerting rules.
    #[serde(default)]
    pub alerts_checked: u64,
    /// For each condition and point, the number of runs that have reached it.
    #[serde(with = "pairs")]
    pub reached: BTreeMap<(Reachable, String), u64>,
    /// The code of real programs, by what is counted and how much there is of it.
    #[serde(with = "pairs")]
    pub code: BTreeMap<(String, u32), Visits>,
    /// The failures beyond the promise, by their kinds.
    pub beyond_promise: BTreeMap<String, BeyondGroup>,
    /// How much of the systematic search has run.
    pub search: SearchCounts,
    /// Whether a script has asked for each fault in a block.
    pub has_block: bool,
}

/// The cases of one kind of one check.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cases {
    /// Those in which the check would have found a violation.
    pub judged: u64,
    /// Those that it let pass.
    pub excused: u64,
    /// How many runs have counted any.
    pub runs: u64,
}

/// How often runs have found one kind of evidence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Findings {
    /// The number of runs.
    pub runs: u64,
    /// The number of cases.
    pub cases: u64,
    /// For a violation or a doubt, the smallest seed.
    pub first_seed: Option<u64>,
}

/// What the runs say about one note.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Seen {
    /// How often they have recorded it.
    pub cases: u64,
    /// Whether one of them has what the note misses.
    pub is_refuted: bool,
    /// The smallest seed in which it has happened.
    pub first_seed: Option<u64>,
}

/// The seeds of a sweep that fail in one way beyond the promise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeyondGroup {
    /// The failure with the smallest seed.
    #[serde(flatten)]
    pub first: BeyondPromise,
    /// The number of all of them.
    pub seeds: u64,
}

impl Totals {
    /// The totals of one run.
    #[must_use]
    pub fn of(report: &Report) -> Totals {
        let group = |(kind, first): (String, BeyondPromise)| (kind, BeyondGroup { first, seeds: 1 });
        let beyond_promise = report.beyond_promise.iter().cloned().map(group).collect();
        let (search, alerts_checked) = (report.search, report.alerts_checked.into());
        let mut totals =
            Totals { beyond_promise, search, alerts_checked, ..Totals::of_counts(&report.counts) };
        for (note, showing) in &report.counts.notes {
            let first_seed =
                if let Showing::Seen(seed) = showing { seed.or(Some(report.seed.0)) } else { None };
            totals.add_note(
                note.clone(),
                Seen { cases: 1, is_refuted: *showing == Showing::Refuted, first_seed },
            );
        }
        totals
    }

    /// Adds what some runs say about a note.
    pub fn add_note(&mut self, note: Note, seen: Seen) {
        let own = self.notes.entry(note).or_default();
        own.cases += seen.cases;
        own.is_refuted |= seen.is_refuted;
        own.first_seed = own.first_seed.into_iter().chain(seen.first_seed).min();
    }

    /// The same for counts alone, without their notes.
    #[must_use]
    pub fn of_counts(counts: &Counts) -> Totals {
        let mut totals = Totals { has_block: counts.has_block, ..Totals::default() };
        for (check, it) in &counts.cases {
            let cases = totals.cases.entry((check.clone(), it.of.to_owned())).or_default();
            cases.merge(Cases { judged: it.judged, excused: it.excused, runs: 1 });
        }
        for (evidence, number) in &counts.evidence {
            let findings = match evidence.finding {
                Finding::Violated | Finding::Undecided => {
                    Findings { runs: 1, cases: 0, first_seed: Some(*number) }
                }
                _ => Findings { runs: 1, cases: *number, first_seed: None },
            };
            totals.evidence.entry(evidence.clone()).or_default().merge(findings);
        }
        for (subject, name, is_reached) in &counts.reached {
            *totals.reached.entry((*subject, name.clone())).or_default() |= u64::from(*is_reached);
        }
        totals
            .code
            .extend(counts.inside.code.iter().map(|(name, reached)| (name.clone(), Visits::of_run(reached))));
        totals
    }

    /// Whether no run has counted anything.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Totals::default()
    }

    /// Adds the totals of other runs.
    pub fn merge(&mut self, other: Totals) {
        let Totals {
            cases,
            evidence,
            notes,
            alerts_checked,
            reached,
            code,
            beyond_promise,
            search,
            has_block,
        } = other;
        cases.into_iter().for_each(|(key, it)| self.cases.entry(key).or_default().merge(it));
        evidence.into_iter().for_each(|(key, it)| self.evidence.entry(key).or_default().merge(it));
        reached.into_iter().for_each(|(key, runs)| *self.reached.entry(key).or_default() += runs);
        code.into_iter().for_each(|(key, it)| self.code.entry(key).or_default().merge(&it));
        beyond_promise.into_iter().for_each(|(kind, group)| self.add_beyond(kind, group));
        notes.into_iter().for_each(|(note, seen)| self.add_note(note, seen));
        self.alerts_checked += alerts_checked;
        self.search.add(search);
        self.has_block |= has_block;
    }

    /// Names each kind of failure beyond the promise by its checksum, because a kind can quote a real program.
    pub fn withhold_kinds(&mut self) {
        for (kind, group) in
            Vec::from_iter(self.beyond_promise.extract_if(.., |kind, _| !secrets::is_checksum(kind)))
        {
            self.add_beyond(secrets::checksum(&secrets::masked(&kind)), group);
        }
    }

    /// Removes their messages and the quotes of notes, for the same reason.
    pub fn withhold_messages(&mut self) {
        for (note, seen) in std::mem::take(&mut self.notes) {
            let quote = if note.quote.is_empty() { "" } else { "a replay shows it" };
            self.add_note(note.quoting(quote), seen);
        }
        for group in self.beyond_promise.values_mut() {
            "a replay shows the failure".clone_into(&mut group.first.message);
        }
    }

    fn add_beyond(&mut self, kind: String, BeyondGroup { first, seeds }: BeyondGroup) {
        let own =
            self.beyond_promise.entry(kind).or_insert_with(|| BeyondGroup { first: first.clone(), seeds: 0 });
        own.seeds += seeds;
        if first.seed < own.first.seed {
            own.first = first;
        }
    }
}

impl Cases {
    const fn merge(&mut self, other: Cases) {
        self.judged += other.judged;
        self.excused += other.excused;
        self.runs += other.runs;
    }
}

impl Findings {
    fn merge(&mut self, other: Findings) {
        self.runs += other.runs;
        self.cases += other.cases;
        self.first_seed = self.first_seed.into_iter().chain(other.first_seed).min();
    }
}

/// A map as a list of pairs, because the keys of JSON are only text.
mod pairs {
    use super::*;

    pub(super) fn serialize<K: Serialize, V: Serialize, S: serde::Serializer>(
        map: &BTreeMap<K, V>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(map)
    }

    pub(super) fn deserialize<
        'de,
        K: Deserialize<'de> + Ord,
        V: Deserialize<'de>,
        D: serde::Deserializer<'de>,
    >(
        deserializer: D,
    ) -> Result<BTreeMap<K, V>, D::Error> {
        Vec::deserialize(deserializer).map(BTreeMap::from_iter)
    }
}
