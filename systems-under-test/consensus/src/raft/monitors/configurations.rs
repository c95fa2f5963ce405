//! The invariants of membership changes (dissertation §4.1). A violation leads to two disjoint majorities only after several more changes
//! and faults. These monitors detect it at once.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{Configuration, GroupView, PartMonitor, StateMachine, Votes};

use super::violated;
use crate::raft::membership::admin_op;
use crate::raft::types::{Index, Term};
use crate::raft::{Event, Raft};

const IN_LOG: &str = "configuration-in-log";
const ONE_CHANGE: &str = "one-change-at-a-time";
const ELECTED: &str = "elected-by-voters";

/// The latest configuration in the state machine and the log of a server, whichever one it uses; `None` if the server is down.
pub(super) fn logged_configuration<M: StateMachine>(
    group: &dyn GroupView<Raft<M>>,
    id: NodeId,
) -> Option<Configuration> {
    let replica = group.part(id)?.replica()?;
    let mut configuration = replica.machine.machine().configuration()?.clone();
    for op in replica.unapplied().filter_map(|(_, entry)| admin_op::<M>(entry)) {
        configuration.apply(op);
    }
    Some(configuration)
}

/// Compares the configuration of a server with its log, whenever the log changes.
#[derive(Clone, Debug, Default)]
pub(super) struct ConfigurationInLog {
    judged: u64,
    excused: u64,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for ConfigurationInLog {
    fn name(&self) -> &'static str {
        IN_LOG
    }

    fn about(&self) -> &'static str {
        "each server uses the latest configuration in its snapshot and log"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        // New entries follow every truncation.
        if !matches!(event, Event::Started { .. } | Event::Appended { .. } | Event::Installed { .. }) {
            return Verdict::Ok;
        }
        self.excused += u64::from(group.part(node).is_none());
        if let Some(logged) = logged_configuration(group, node)
            && let Some(replica) = group.part(node).and_then(Raft::replica)
        {
            self.judged += 1;
            if replica.members.configuration == logged {
                return Verdict::Ok;
            }
            let used = &replica.members.configuration;
            let summary = format!("{node} uses the configuration {used}, but its log has {logged}");
            return violated(IN_LOG, at, node.to_string(), summary, Vec::new());
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("configurations", self.judged, self.excused))
    }
}

/// For each leader: the index that it has committed in its term, and the index of its last change.
#[derive(Clone, Debug, Default)]
pub(super) struct OneChangeAtATime {
    leaders: SortedMap<NodeId, (Index, Index)>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for OneChangeAtATime {
    fn name(&self) -> &'static str {
        ONE_CHANGE
    }

    fn about(&self) -> &'static str {
        "a leader changes the configuration only after it has committed the last change and an entry of its own term"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        _group: &dyn GroupView<Raft<M>>,
    ) -> Verdict {
        match *event {
            Event::BecameLeader { .. } => *self.leaders.entry(node).or_default() = (Index::ZERO, Index::ZERO),
            Event::Committed { index, .. } => self.leaders.entry(node).or_default().0 = index,
            Event::ChangeProposed { index, op } => {
                self.judged += 1;

                let (committed, changed) = self.leaders.entry(node).or_default();
                let missing = match std::mem::replace(changed, index) {
                    _ if *committed == Index::ZERO => "an entry of its term".to_owned(),
                    last if last > *committed => format!("the change at index {last}"),
                    _ => return Verdict::Ok,
                };
                let summary =
                    format!("{node} appended `{op}` at index {index} before it committed {missing}");
                return violated(ONE_CHANGE, at, format!("index {index}"), summary, Vec::new());
            }
            _ => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("changes", self.judged, 0))
    }
}

/// The votes for each candidate in each term.
#[derive(Clone, Debug, Default)]
pub(super) struct ElectedByVoters {
    votes: SortedMap<(Term, NodeId), Votes>,
    judged: u64,
    excused: u64,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for ElectedByVoters {
    fn name(&self) -> &'static str {
        ELECTED
    }

    fn about(&self) -> &'static str {
        "a new leader has the votes of a majority of the voters in its log"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        if let Event::Voted { term, candidate } = *event {
            self.votes.entry((term, candidate)).or_default().add(node, false);
        } else if let Event::BecameLeader { term } = *event {
            let Some(configuration) = logged_configuration(group, node) else {
                self.excused += u64::from(group.part(node).is_none());
                return Verdict::Ok;
            };
            self.judged += 1;
            let votes = self.votes.entry((term, node)).or_default();
            let count = configuration.voters().filter(|&voter| votes.contains(voter)).count();
            if count < configuration.majority() {
                let summary = format!(
                    "{node} became leader of term {term} with {count} of the voters in {configuration}"
                );
                return violated(ELECTED, at, format!("term {term}"), summary, Vec::new());
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("elections", self.judged, self.excused))
    }
}
