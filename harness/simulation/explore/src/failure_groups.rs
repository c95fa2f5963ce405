//! The failures of a sweep, grouped by what was violated: a hundred seeds that fail because of one bug are one group.
//!
//! Faults are not part of a group's identity: before minimization, storms contain many faults that do not matter.
//!
//! The number of groups is limited. Those with the alphabetically first identities are kept, not those that came first: then the
//! counts of the kept groups are complete, and parts of a sweep can be merged into the groups of the whole.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Seed;

use crate::identity::{Identity, Signature};
use crate::report::Report;
use crate::survey::is_experiment;

/// At most this many groups are kept.
pub const MAX_GROUPS: usize = 1000;
/// How many seeds of a group are kept after the first.
pub const MORE_SEEDS: usize = 3;

/// Failures that violated the same check in the same way.
#[derive(Clone, Debug)]
pub struct FailureGroup {
    /// The form of the first failure.
    pub signature: Signature,
    /// The report of the smallest failing seed.
    pub first: Report,
    /// The number of failing seeds.
    pub seeds: u64,
    /// The next few seeds after the first.
    pub more: Vec<Seed>,
}

/// All groups, ordered by their smallest seed.
#[derive(Clone, Debug, Default)]
pub struct FailureGroups {
    groups: Vec<FailureGroup>,
    /// What the failures of each group have in common.
    identities: Vec<Option<Identity>>,
}

impl FailureGroups {
    /// Adds the report to its group if it is a failure. Reports must come in order of seed.
    pub fn add(&mut self, report: &Report) {
        let Some(violation) = report.verdict.violation() else { return };
        let identity = Identity::of_report(report);
        if let Some(index) = self.identities.iter().position(|known| *known == identity) {
            let group = &mut self.groups[index];
            group.seeds += 1;
            // One entry of `known` then names each service whose experiment shows this failure.
            let finding = |it: &Report| it.verdict.violation().and_then(|it| it.details.finding.clone());
            if is_experiment(report.seed) && finding(&group.first) == finding(report) {
                let new =
                    Vec::from_iter(report.hit.iter().filter(|it| !group.first.hit.contains(it)).cloned());
                group.first.hit.extend(new);
            }
            if group.more.len() < MORE_SEEDS {
                group.more.push(report.seed);
            }
            return;
        }
        let signature = Signature::of(violation);
        self.identities.push(identity);
        self.groups.push(FailureGroup { signature, first: report.clone(), seeds: 1, more: Vec::new() });
        if self.groups.len() > MAX_GROUPS
            && let Some(last) =
                (0..self.groups.len()).max_by_key(|&it| self.identities[it].as_ref().map(Identity::stored))
        {
            self.groups.remove(last);
            self.identities.remove(last);
        }
    }

    /// The groups, ordered by their smallest seed.
    #[must_use]
    pub fn groups(&self) -> &[FailureGroup] {
        &self.groups
    }
}

impl FromIterator<FailureGroup> for FailureGroups {
    fn from_iter<I: IntoIterator<Item = FailureGroup>>(groups: I) -> FailureGroups {
        let mut groups: Vec<FailureGroup> = groups.into_iter().collect();
        sort_by_key(&mut groups, |group| group.first.seed);
        FailureGroups {
            identities: groups.iter().map(|group| Identity::of_report(&group.first)).collect(),
            groups,
        }
    }
}
