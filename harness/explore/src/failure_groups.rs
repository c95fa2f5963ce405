//! The failures of a sweep, grouped by what was violated: a hundred seeds that fail because of one bug are one group.
//!
//! Faults are not part of a group's signature: before minimization, storms contain many faults that do not matter.
//!
//! The number of groups is limited. Those with the alphabetically first signatures are kept, not those that came first: then the
//! counts of the kept groups are complete, and parts of a sweep can be merged into the groups of the whole.

use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Seed;

use crate::explain::shrink::Signature;
use crate::report::Report;

/// At most this many groups are kept.
pub const MAX_GROUPS: usize = 1000;
/// How many seeds of a group are kept after the first.
pub const MORE_SEEDS: usize = 3;

/// Failures that violated the same check in the same way.
#[derive(Clone, Debug)]
pub struct FailureGroup {
    /// What the failures have in common.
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
}

impl FailureGroups {
    /// Adds the report to its group if it is a failure. Reports must come in order of seed.
    pub fn add(&mut self, report: &Report) {
        let Some(violation) = report.verdict.violation() else { return };
        let signature = Signature::of(violation);
        if let Some(group) = self.groups.iter_mut().find(|group| group.signature == signature) {
            group.seeds += 1;
            if group.more.len() < MORE_SEEDS {
                group.more.push(report.seed);
            }
            return;
        }
        self.groups.push(FailureGroup { signature, first: report.clone(), seeds: 1, more: Vec::new() });
        if self.groups.len() > MAX_GROUPS {
            let signatures = self.groups.iter().map(|group| &group.signature).enumerate();
            let last = signatures.max_by_key(|&(_, signature)| signature).map(|(index, _)| index);
            last.map(|index| self.groups.remove(index));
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
        FailureGroups { groups }
    }
}
