//! The result of a sweep as data, without the reports of its runs.
//!
//! `run --format json` prints it, and machines that share a sweep exchange it. It contains only sums, smallest seeds and sorted lists,
//! so summaries of different seeds can be merged in any order.

mod migrate;

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use stormglass_core::numbered::sort_by;
use stormglass_core::random::Seed;
use stormglass_core::verdict::Violation;
use stormglass_explore::Report;
use stormglass_explore::failure_groups::{FailureGroup, FailureGroups, MAX_GROUPS, MORE_SEEDS};
use stormglass_explore::identity::Identity;
use stormglass_explore::shrink::Signature;
use stormglass_explore::sweep::ABORT;
use stormglass_plan::effect::Effect;
use stormglass_plan::kind::Kind;
use stormglass_plan::secrets;

use crate::figures::Figures;
use crate::result::Tally;
use crate::totals::Totals;

/// The combined results of one scenario over many seeds.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Summary {
    /// The number of seeds that were run.
    pub seeds: u64,
    /// The number of seeds that were not run, because the sweep was interrupted or had found its planted bug.
    pub skipped: u64,
    /// Runs in which all checks passed.
    pub ok: u64,
    /// Runs with a violation.
    pub violated: u64,
    /// Runs without a violation in which a check could not decide.
    pub unknown: u64,
    /// Runs with an expected loss of data.
    pub expected_losses: u64,
    /// The number of operations.
    pub operations: u64,
    /// The number of events.
    pub events: u64,
    /// The number of faults that had a target.
    pub faults: u64,
    /// The virtual time of all runs.
    pub virtual_time: Duration,
    /// For each kind of fault, how often it was injected and its total effect.
    pub effects: BTreeMap<Kind, (u64, Effect)>,
    /// The figures of all runs.
    #[serde(default, skip_serializing_if = "Figures::is_empty")]
    pub figures: Figures,
    /// What they have counted beside their measurements.
    #[serde(default, skip_serializing_if = "Totals::is_empty")]
    pub totals: Totals,
    /// The violations by kind, ordered by signature.
    pub kinds: Vec<FailureKind>,
    /// The first violation of a check that the scenario expects.
    pub found: Option<Found>,
    /// The first seed in which a check could not decide.
    pub first_unknown: Option<Seed>,
    /// The first seed with an expected loss, and its description.
    pub first_loss: Option<(Seed, String)>,
}

/// Failures that violated the same check in the same way.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureKind {
    /// The check, and the summary of the violation without names and numbers.
    #[serde(flatten)]
    pub signature: Signature,
    /// The number of failing seeds.
    pub seeds: u64,
    /// The first few of them, in order. There is at least one.
    pub first: Vec<Seed>,
}

/// A planted bug that was found.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Found {
    /// The first seed that found it.
    pub seed: Seed,
    /// The check that it violated.
    pub check: String,
}

impl Summary {
    /// The summary of a tally.
    #[must_use]
    pub fn of(tally: &Tally) -> Summary {
        let kinds = tally.failure_groups.groups().iter().map(|group| FailureKind {
            signature: stored_signature(group),
            seeds: group.seeds,
            first: std::iter::once(group.first.seed).chain(group.more.iter().copied()).collect(),
        });
        let mut kinds: Vec<FailureKind> = kinds.collect();
        sort_by(&mut kinds, |one, other| one.signature.cmp(&other.signature));
        let found = |report: &Report| Found { seed: report.seed, check: report.verdict.check().to_owned() };
        Summary {
            seeds: tally.runs,
            skipped: tally.skipped,
            ok: tally.ok,
            violated: tally.violated,
            unknown: tally.unknown,
            expected_losses: tally.expected_losses,
            operations: tally.operations,
            events: tally.events,
            faults: tally.faults,
            virtual_time: tally.virtual_time,
            effects: tally.effects.clone(),
            figures: tally.figures.clone(),
            totals: tally.totals.clone(),
            kinds,
            found: tally.found.as_ref().map(found),
            first_unknown: tally.first_unknown.as_ref().map(|report| report.seed),
            first_loss: tally.first_loss.clone(),
        }
    }

    /// The summary of one seed that ended its process, and how.
    #[must_use]
    pub fn of_abort(seed: Seed, how: &str) -> Summary {
        let signature =
            Signature { check: ABORT.to_owned(), shape: format!("the run ended its process: {how}") };
        let kinds = vec![FailureKind { signature, seeds: 1, first: vec![seed] }];
        Summary { seeds: 1, violated: 1, kinds, ..Summary::default() }
    }

    /// Adds the results of other seeds.
    pub fn merge(&mut self, other: Summary) {
        self.seeds += other.seeds;
        self.skipped += other.skipped;
        self.ok += other.ok;
        self.violated += other.violated;
        self.unknown += other.unknown;
        self.expected_losses += other.expected_losses;
        self.operations += other.operations;
        self.events += other.events;
        self.faults += other.faults;
        self.virtual_time += other.virtual_time;
        for (kind, (count, effect)) in other.effects {
            let (sum, all) = self.effects.entry(kind).or_default();
            *sum += count;
            *all += effect;
        }
        self.figures.merge(&other.figures);
        self.totals.merge(other.totals);
        for kind in other.kinds {
            match self.kinds.binary_search_by(|own| own.signature.cmp(&kind.signature)) {
                Ok(place) => self.kinds[place].merge(&kind),
                Err(place) => self.kinds.insert(place, kind),
            }
        }
        self.kinds.truncate(MAX_GROUPS);
        self.found = first(self.found.take(), other.found);
        self.first_unknown = first(self.first_unknown, other.first_unknown);
        self.first_loss = first(self.first_loss.take(), other.first_loss);
    }

    /// The tally of the same seeds. `replay` runs those again whose reports it contains: the first failure of each kind.
    ///
    /// # Errors
    /// If `replay` fails.
    pub fn tally<E>(self, mut replay: impl FnMut(Seed) -> Result<Report, E>) -> Result<Tally, E> {
        let groups = self.kinds.into_iter().map(|kind| kind.group(&mut replay));
        Ok(Tally {
            runs: self.seeds,
            skipped: self.skipped,
            ok: self.ok,
            violated: self.violated,
            unknown: self.unknown,
            expected_losses: self.expected_losses,
            first_loss: self.first_loss,
            events: self.events,
            operations: self.operations,
            faults: self.faults,
            effects: self.effects,
            figures: self.figures,
            alerts_checked: self.totals.alerts_checked,
            totals: self.totals,
            common_figures: Figures::default(),
            availability: None,
            virtual_time: self.virtual_time,
            failure_groups: groups.collect::<Result<FailureGroups, E>>()?,
            first_unknown: self.first_unknown.map(&mut replay).transpose()?,
            found: self.found.map(|found| replay(found.seed)).transpose()?,
        })
    }
}

impl FailureKind {
    fn merge(&mut self, other: &FailureKind) {
        self.seeds += other.seeds;
        self.first.extend(&other.first);
        sort_by(&mut self.first, Ord::cmp);
        self.first.truncate(1 + MORE_SEEDS);
    }

    /// The same failures with the report of the first one.
    fn group<E>(self, replay: impl FnOnce(Seed) -> Result<Report, E>) -> Result<FailureGroup, E> {
        let FailureKind { signature, seeds, mut first } = self;
        let seed = first.remove(0);
        let check = &signature.check;
        let report = if check == ABORT {
            // Repeated here, the run would end this process.
            Report::without_result(seed, Violation::new(check, &signature.shape))
        } else {
            let mut report = replay(seed)?;
            let is_stored = |report: &Report| {
                let own = Identity::of_report(report).map(|it| it.stored());
                own.is_some_and(|it| it.check == *check && secrets::stands_for(&signature.shape, &it.shape))
            };
            // A sweep that expects its violations, or one of an older release, has stored no needs.
            if !is_stored(&report) {
                report.diagnosis = None;
            }
            match report.verdict.violation() {
                Some(violation) if is_stored(&report) => {
                    return Ok(FailureGroup {
                        signature: Signature::of(violation),
                        first: report,
                        seeds,
                        more: first,
                    });
                }
                // The checksum is of masked text, and this process can know more secrets than the one that has stored it.
                Some(violation) if violation.check == *check && secrets::is_checksum(&signature.shape) => {
                    report
                }
                // Older summaries have only the form of the message.
                Some(violation) if Signature::of(violation) == signature => report,
                _ => {
                    let summary =
                        format!("the seed violated {check} before, but ends differently when it is repeated");
                    Report { verdict: Violation::new("determinism", summary).into(), ..report }
                }
            }
        };
        Ok(FailureGroup { signature, first: report, seeds, more: first })
    }
}

/// A group whose first run could not be repeated keeps the signature with which it was stored.
fn stored_signature(FailureGroup { signature, first, .. }: &FailureGroup) -> Signature {
    let violation = first.verdict.violation().filter(|violation| Signature::of(violation) == *signature);
    violation.and(Identity::of_report(first)).map_or_else(|| signature.clone(), |identity| identity.stored())
}

/// The smaller of two values, if there are any.
fn first<T: Ord>(one: Option<T>, other: Option<T>) -> Option<T> {
    one.into_iter().chain(other).min()
}

#[cfg(test)]
mod tests {
    use stormglass_plan::scenario::Expect;

    use super::*;

    /// A report that violates one of more kinds than are kept, is unknown, or is ok.
    fn report(seed: u64) -> Report {
        // Names of different lengths, so that kinds differ although numbers do not count.
        let kind = "x".repeat((seed * 7919 % (MAX_GROUPS as u64 + 51)) as usize);
        let mut report =
            Report::without_result(Seed(seed), Violation::new("linearizable", format!("read {kind}")));
        match seed % 5 {
            0 => report.verdict = stormglass_core::verdict::Verdict::Ok,
            1 => report.verdict = stormglass_core::verdict::Verdict::unknown("vacuity", "nothing succeeded"),
            _ => {}
        }
        report.stats.events = seed;
        report.expected_loss = (seed % 11 == 3).then(|| format!("loss {seed}"));
        report
            .effects
            .insert(Kind::ALL[seed as usize % 3], (1, Effect { dropped: seed, ..Effect::default() }));
        report
    }

    fn tally(seeds: impl Iterator<Item = u64>) -> Tally {
        let mut tally = Tally::default();
        seeds.for_each(|seed| tally.add(report(seed), &Expect::Ok));
        tally
    }

    /// The parts of a sweep, merged in any order, are the whole: also if there are more kinds of failures than are kept.
    #[test]
    fn merged_parts_are_equal_to_the_whole() {
        let whole = Summary::of(&tally(0..4000));
        assert_eq!(whole.kinds.len(), MAX_GROUPS);
        let parts: Vec<Summary> =
            (0..8).map(|part| Summary::of(&tally(part * 500..part * 500 + 500))).collect();
        for order in [[0, 1, 2, 3, 4, 5, 6, 7], [7, 6, 5, 4, 3, 2, 1, 0], [3, 6, 0, 5, 2, 7, 4, 1]] {
            let mut merged = Summary::default();
            order.iter().for_each(|&part| merged.merge(parts[part as usize].clone()));
            assert_eq!(merged, whole, "{order:?}");
        }
    }

    /// A summary read from JSON gives the tally from which it was made.
    #[test]
    fn a_summary_gives_its_tally_back() {
        let whole = tally(0..4000);
        let json = serde_json::to_string(&Summary::of(&whole)).unwrap();
        let summary: Summary = serde_json::from_str(&json).unwrap();
        let again = summary.tally(|seed| Ok::<_, ()>(report(seed.0))).unwrap();
        assert_eq!(format!("{again:?}"), format!("{whole:?}"));
    }

    /// A seed that ended its process is not repeated, and one that ends differently is reported.
    #[test]
    fn failures_that_cannot_be_repeated_are_violations() {
        let mut summary = Summary::of_abort(Seed(7), "signal 6");
        summary.merge(Summary::of(&tally(2..3)));
        let tally = summary.tally(|seed| Ok::<_, ()>(report(seed.0 + 1))).unwrap();
        let violations: Vec<String> =
            tally.failure_groups.groups().iter().map(|group| group.first.verdict.to_string()).collect();
        assert!(violations[0].contains("ends differently"), "{violations:?}");
        assert!(violations[1].contains("the run ended its process: signal 6"), "{violations:?}");
    }
}
