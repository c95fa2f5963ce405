//! Checks of what the libraries report as decided.

use stormglass::core::sorted::SortedMap;
use stormglass::prelude::*;

use crate::entry::Entry;
use crate::system::{ConsensusLibrary, Event, RECOVERY};

type World<'a> = &'a dyn View<ConsensusLibrary>;

pub(crate) fn all() -> Vec<Box<dyn Monitor<ConsensusLibrary>>> {
    vec![Box::new(Agreement::default()), Box::new(StaysDecided), Box::new(CatchesUp::default())]
}

/// Not for omnipaxos, where two nodes may have ballots with the same number.
pub(crate) fn one_leader() -> Box<dyn Monitor<ConsensusLibrary>> {
    Box::new(OneLeader::default())
}

/// Each entry with the node that decided it first.
#[derive(Clone, Default)]
struct Agreement(Vec<(NodeId, Entry)>);

impl Monitor<ConsensusLibrary> for Agreement {
    fn name(&self) -> &'static str {
        "agreement"
    }

    fn about(&self) -> &'static str {
        "all nodes read the same decided entries, without gaps"
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        let Event::Decided { to, after, entries, .. } = event else { return Verdict::Ok };
        for (index, &entry) in (*after..).zip(entries) {
            match self.0.get(index) {
                None => self.0.push((node, entry)),
                Some(&(first, other)) if other != entry => {
                    let summary = format!(
                        "entry {} is `{entry:?}` on {node}, but {first} decided `{other:?}`",
                        index + 1
                    );
                    return Violation::new(self.name(), summary).into();
                }
                Some(_) => {}
            }
        }
        let read = after + entries.len();
        if read < *to {
            return Violation::new(
                self.name(),
                format!("{node} has decided {to} entries, but holds only {read}"),
            )
            .into();
        }
        Verdict::Ok
    }
}

/// The leader of each term.
#[derive(Clone, Default)]
struct OneLeader(SortedMap<u64, NodeId>);

impl Monitor<ConsensusLibrary> for OneLeader {
    fn name(&self) -> &'static str {
        "one-leader"
    }

    fn about(&self) -> &'static str {
        "at most one node leads in each term"
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        let Event::Leads { term } = *event else { return Verdict::Ok };
        match self.0.insert(term, node).filter(|&other| other != node) {
            Some(other) => {
                Violation::new(self.name(), format!("{other} and {node} both lead in term {term}")).into()
            }
            None => Verdict::Ok,
        }
    }
}

#[derive(Clone)]
struct StaysDecided;

impl Monitor<ConsensusLibrary> for StaysDecided {
    fn name(&self) -> &'static str {
        "stays-decided"
    }

    fn about(&self) -> &'static str {
        "the decided index of a running node never decreases"
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        match event {
            Event::Decided { from, to, .. } if to < from => {
                Violation::new(self.name(), format!("the decided index of {node} fell from {from} to {to}"))
                    .into()
            }
            _ => Verdict::Ok,
        }
    }
}

#[derive(Clone, Default)]
struct CatchesUp {
    /// When each entry was first decided.
    decided: Vec<Time>,
    /// The members of each configuration by the index of its entry, with a bit for each node.
    members: SortedMap<usize, u64>,
}

impl CatchesUp {
    /// The nodes that need not have the entry `due`, because a change after `recovered` has removed them.
    fn removed(&self, due: usize, recovered: Time) -> u64 {
        let in_force = self.members.keys().copied().filter(|&index| index <= due).max().unwrap_or(0);
        let late =
            self.members.iter().filter(|&(&index, _)| index >= in_force && self.decided[index] >= recovered);
        late.fold(0, |removed, (_, members)| removed | !members)
    }
}

impl Monitor<ConsensusLibrary> for CatchesUp {
    fn name(&self) -> &'static str {
        "catches-up"
    }

    fn about(&self) -> &'static str {
        "after recovery, a new entry reaches every member within a second"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        if let Event::Decided { to, after, entries, .. } = event {
            self.decided.resize(self.decided.len().max(*to), at);
            for (index, entry) in (*after..*to).zip(entries) {
                if let Entry::Voters { voters, next, learners } = entry {
                    self.members.insert(index, voters | next | learners);
                }
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, end: Time, world: World<'_>) -> Verdict {
        let Some(calm) = world.calm_since() else { return Verdict::Ok };
        let is_due = |&at: &Time| at >= calm + RECOVERY && end.since(at) >= Duration::from_secs(1);
        let Some(due) = self.decided.iter().rposition(is_due) else { return Verdict::Ok };
        let removed = self.removed(due, calm + RECOVERY);
        for (bit, &id) in world.cluster().nodes().iter().enumerate() {
            if let Some(node) = world.node(id).filter(|node| node.applied() <= due && removed >> bit & 1 == 0)
            {
                let summary = format!(
                    "{id} has {} entries, but entry {} was decided at {}",
                    node.applied(),
                    due + 1,
                    self.decided[due]
                );
                return Violation::new(self.name(), summary).into();
            }
        }
        Verdict::Ok
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_node_that_is_removed_after_recovery_may_lack_an_entry() {
        // Entry `i` is decided at time `i`. The third node is not a member from entry 2 to entry 5.
        let decided = (0..9).map(Time::from_nanos).collect();
        let monitor = CatchesUp { decided, members: [(2, 0b011), (5, 0b111)].into() };
        for (due, recovered, excused) in [(1, 0, 0b100), (4, 2, 0b100), (4, 3, 0), (5, 0, 0), (8, 0, 0)] {
            assert_eq!(
                monitor.removed(due, Time::from_nanos(recovered)) & 0b111,
                excused,
                "{due} {recovered}"
            );
        }
    }
}
