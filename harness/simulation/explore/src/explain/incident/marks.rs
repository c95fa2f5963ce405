//! Collects the milestones of a run, without repetitions.

use stormglass_core::id::Address;
use stormglass_core::milestone::{Milestone, MilestoneKind, StateOf};
use stormglass_core::numbered::sort_by_key;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

/// Further marks of a kind are only counted.
const MAX_OF_A_KIND: usize = 300;

/// A milestone in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Mark {
    /// When it was first reported.
    pub at: Time,
    /// The nodes and clients that reported it, in order. Empty if it comes from outside the system.
    pub hosts: Vec<Address>,
    /// What happened.
    pub milestone: Milestone,
}

/// The marks of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Marks {
    by_kind: SortedMap<MilestoneKind, Vec<Mark>>,
    left_out: SortedMap<MilestoneKind, u64>,
    /// The latest state of each kind: of a host, or of the system.
    states: SortedMap<(MilestoneKind, Option<Address>), String>,
}

impl Marks {
    /// Adds a milestone that no node or client has reported, such as an alert of Prometheus.
    pub fn add(&mut self, at: Time, milestone: Milestone) {
        self.push(Mark { at, hosts: Vec::new(), milestone });
    }

    /// All marks, in order of time and then of kind.
    #[must_use]
    pub fn in_order(&self) -> Vec<&Mark> {
        let mut marks: Vec<&Mark> = self.by_kind.values().flatten().collect();
        sort_by_key(&mut marks, |mark| mark.at);
        marks
    }

    /// The kinds that have too many marks, each with the number of those that are missing.
    pub fn left_out(&self) -> impl Iterator<Item = (MilestoneKind, u64)> {
        self.left_out.iter().map(|(&kind, &count)| (kind, count))
    }

    /// A host joins the latest mark of the kind if that says the same, and no fault has begun since.
    pub(crate) fn report(&mut self, at: Time, host: Address, milestone: Milestone, last_fault: Time) {
        let (kind, text) = (milestone.kind(), milestone.text());
        if let Some(owner) = milestone.state() {
            let key = (kind, (owner == StateOf::Host).then_some(host));
            if self.states.insert(key, text.to_owned()).is_some_and(|previous| previous == text) {
                return;
            }
        }
        match self.by_kind.get_mut(&kind).and_then(|marks| marks.last_mut()) {
            Some(last)
                if last.milestone == milestone && last.at >= last_fault && !last.hosts.contains(&host) =>
            {
                last.hosts.push(host);
            }
            _ => self.push(Mark { at, hosts: vec![host], milestone }),
        }
    }

    fn push(&mut self, mark: Mark) {
        let kind = mark.milestone.kind();
        let marks = self.by_kind.entry(kind).or_default();
        match marks.len() < MAX_OF_A_KIND {
            true => marks.push(mark),
            false => *self.left_out.entry(kind).or_default() += 1,
        }
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::NodeId;

    use super::*;

    /// The nodes report one text each nanosecond, and a fault begins at 4. Returns the time and the number of hosts of each mark.
    fn marked(owner: Option<StateOf>, reports: &[(u32, &str)]) -> Vec<(u64, usize)> {
        let mut marks = Marks::default();
        for (at, &(node, text)) in (0..).zip(reports) {
            let milestone =
                owner.into_iter().fold(Milestone::new(MilestoneKind::Dns, text), Milestone::state_of);
            marks.report(Time::from_nanos(at), NodeId(node).into(), milestone, Time::from_nanos(at / 4 * 4));
        }
        marks.in_order().iter().map(|mark| (mark.at.as_nanos(), mark.hosts.len())).collect()
    }

    #[test]
    fn steps_are_marked_each_time_and_states_when_they_change() {
        let reports = [(1, "a"), (2, "a"), (1, "a"), (1, "b"), (2, "b"), (1, "a")];
        assert_eq!(marked(None, &reports), [(0, 2), (2, 1), (3, 1), (4, 1), (5, 1)]);
        assert_eq!(marked(Some(StateOf::Host), &reports), [(0, 2), (3, 1), (4, 1), (5, 1)]);
        assert_eq!(marked(Some(StateOf::System), &reports), [(0, 1), (3, 1), (5, 1)]);
    }

    #[test]
    fn a_frequent_kind_is_counted_and_displaces_no_other() {
        let mut marks = Marks::default();
        for kind in [MilestoneKind::Alert; 1_000].into_iter().chain([MilestoneKind::Failback]) {
            marks.add(Time::ZERO, Milestone::new(kind, ""));
        }
        assert_eq!(marks.in_order().len(), 301);
        assert_eq!(marks.left_out().collect::<Vec<_>>(), [(MilestoneKind::Alert, 700)]);
    }
}
