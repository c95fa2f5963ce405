//! How likely it is that the violation needs each operation and fault, and what to remove next.
//!
//! This is probabilistic delta debugging (Wang et al., ESEC/FSE 2021) with two changes. The first estimates come from the distance to the
//! witness. And a candidate with all needed elements still passes quite often, so one that passes raises the estimates only a little.

use stormglass_core::numbered::sort_by;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::plan::{PlannedFault, PlannedOperation};

use super::sketch::{Element, Selection, Sketch};

/// The assumed probability that a selection with all needed elements shows the violation in one of its runs.
const LUCK: f64 = 0.7;
/// An element that is needed with this probability stays.
const CERTAIN: f64 = 0.9;

/// What an element has to do with the violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Group {
    Witness,
    /// An operation that wrote what the witness returned, that reveals its loss, or whose thread one of a few preemptions has held.
    Source,
    /// An operation that may have chosen the server of a client of the witness.
    Connecting,
    /// A further conflicting operation, or any operation if there is no witness.
    Related,
    SameKey,
    OtherKey,
    Fault,
    /// A fault without an effect.
    IdleFault,
}

impl Group {
    /// The first estimate for the element of this group that has `rank` nearer ones. It falls a little faster than the inverse of the rank.
    fn estimate(self, rank: u32) -> f64 {
        let nearest = match self {
            Group::Witness => return 0.85,
            Group::IdleFault => return 0.001,
            Group::Source => 0.6,
            Group::Connecting => return 0.25,
            Group::Related => 0.4,
            Group::SameKey => 0.25,
            Group::OtherKey => 0.08,
            Group::Fault => 0.7,
        };
        let rank = f64::from(rank);
        nearest / ((1.0 + rank) * (1.0 + rank / 16.0))
    }
}

/// For each element of the best plan, the probability that the violation needs it.
pub(super) struct Suspects {
    needed: SortedMap<Element, f64>,
    witness: Selection,
    /// The size of the last selection that has passed, unless one has failed since.
    too_few: usize,
}

impl Suspects {
    pub(super) fn new(sketch: &Sketch) -> Suspects {
        let moments = sketch.moments();
        let in_witness =
            sketch.operations().iter().filter(|operation| sketch.witness().contains(&operation.id));
        let keys: Vec<Option<u64>> = in_witness.map(|operation| operation.op.key()).collect();
        let sources: Vec<u64> = sketch.sources().chain(sketch.revealing()).chain(sketch.held()).collect();
        let connecting = sketch.connecting();
        let mut groups: SortedMap<Group, Vec<(Duration, Element)>> = SortedMap::new();
        for PlannedFault { id, at, until, .. } in sketch.faults() {
            let group = if sketch.is_idle(*id) { Group::IdleFault } else { Group::Fault };
            groups.entry(group).or_default().push((distance(&moments, *at, *until), Element::Fault(*id)));
        }
        for PlannedOperation { id, at, op, .. } in sketch.operations() {
            let group = match () {
                () if sketch.witness().contains(id) => Group::Witness,
                () if sources.contains(id) => Group::Source,
                () if connecting.contains(&Element::Operation(*id)) => Group::Connecting,
                () if keys.is_empty() || sketch.is_conflicting(*id) => Group::Related,
                () if keys.contains(&op.key()) => Group::SameKey,
                () => Group::OtherKey,
            };
            groups.entry(group).or_default().push((distance(&moments, *at, *at), Element::Operation(*id)));
        }
        let mut suspects = Suspects { needed: SortedMap::new(), witness: Selection::new(), too_few: 0 };
        for (group, mut elements) in groups {
            sort_by(&mut elements, Ord::cmp);
            for (rank, (_, element)) in (0..).zip(elements) {
                suspects.needed.insert(element, group.estimate(rank));
                suspects.witness.extend(matches!(group, Group::Witness | Group::Source).then_some(element));
            }
        }
        suspects
    }

    /// The witness and its sources, with this number of the most suspicious faults.
    pub(super) fn witness_with(&self, faults: usize) -> Selection {
        let suspects = self.ascending().into_iter().rev().map(|(element, _)| element);
        let faults = suspects.filter(|element| matches!(element, Element::Fault(_))).take(faults);
        self.witness.iter().copied().chain(faults).collect()
    }

    /// Whether a selection leaves out anything.
    pub(super) fn is_smaller(&self, kept: &Selection) -> bool {
        kept.len() < self.needed.len()
    }

    /// The elements to keep in the next candidate, which has the greatest expected gain. `None` if all are needed.
    pub(super) fn next_selection(&self) -> Option<Selection> {
        let ascending = self.ascending();
        let (mut unneeded, mut gain, mut best) = (1.0, 0.0, (0.0, 0));
        for (index, (_, needed)) in ascending.iter().enumerate().filter(|(_, (_, needed))| *needed < CERTAIN)
        {
            unneeded *= 1.0 - needed;
            // Halving a plan is worth the same at every size.
            gain += 1.0 / (ascending.len() - index + 1) as f64;
            if unneeded * gain > best.0 {
                best = (unneeded * gain, index + 1);
            }
        }
        // Estimates rise slowly. If they are all too low, doubling the selection finds that out sooner.
        let removed = best.1.min(ascending.len().saturating_sub(2 * self.too_few).max(best.1.div_ceil(2)));
        (removed > 0).then(|| ascending[removed..].iter().map(|&(element, _)| element).collect())
    }

    /// A candidate with only these elements has not shown the violation. Applies Bayes' rule to the others.
    pub(super) fn failed(&mut self, kept: &Selection) {
        self.too_few = kept.len();
        let removed = |element: &Element| !kept.contains(element);
        let estimates = self.needed.iter().filter(|(element, _)| removed(element));
        let unneeded: f64 = estimates.map(|(_, needed)| 1.0 - needed).product();
        for (_, needed) in self.needed.iter_mut().filter(|(element, _)| removed(element)) {
            *needed /= 1.0 - LUCK * unneeded;
        }
    }

    /// There is a new best plan, perhaps with another witness. Its elements stay at least as suspicious as they were.
    pub(super) fn succeeded(&mut self, sketch: &Sketch) {
        let earlier = std::mem::replace(self, Suspects::new(sketch));
        for (element, needed) in &mut self.needed {
            let is_idle = matches!(element, Element::Fault(id) if sketch.is_idle(*id));
            if !is_idle && earlier.witness.contains(element) == self.witness.contains(element) {
                *needed = needed.max(earlier.needed.get(element).copied().unwrap_or(0.0));
            }
        }
    }

    /// The least suspicious first. Ties are in the order of the elements.
    fn ascending(&self) -> Vec<(Element, f64)> {
        let mut elements: Vec<(Element, f64)> =
            self.needed.iter().map(|(&element, &needed)| (element, needed)).collect();
        sort_by(&mut elements, |one, other| one.1.total_cmp(&other.1));
        elements
    }
}

/// How far something is from the moments of a violation, which are in order. It is near if it lasts into the time that they span, and
/// nearest if it also begins at one of them.
fn distance(moments: &[Time], from: Time, until: Time) -> Duration {
    let after = |one: Time, other: Time| one.max(other).since(other);
    let gap =
        moments.first().zip(moments.last()).map(|(&first, &last)| after(first, until) + after(from, last));
    let nearest = moments.iter().map(|&moment| after(moment, from) + after(from, moment)).min();
    gap.unwrap_or_default() * 4 + nearest.unwrap_or_default()
}
