//! Leader Completeness: "if a log entry is committed in a given term, then that entry will be present in the
//! logs of the leaders for all higher-numbered terms" (Figure 3).
//!
//! This applies only to *higher-numbered* terms: a server may win the election of an old term after a newer term has committed more.
//!
//! Few runs go on to elect a server that lacks an entry, so the first commit of each term also asks whether one could win.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::{describe_entry, log_of, violated};
use crate::raft::types::{Index, Term};
use crate::raft::{Event, Raft};

const NAME: &str = "leader-completeness";

/// The last committed entry of each term.
#[derive(Clone, Debug, Default)]
pub(super) struct LeaderCompleteness {
    committed: SortedMap<Term, Committed>,
    furthest: Index,
    judged: u64,
    excused: u64,
}

#[derive(Clone, Copy, Debug)]
struct Committed {
    index: Index,
    digest: u64,
    by: NodeId,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for LeaderCompleteness {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a new leader has all entries that were committed in earlier terms"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Committed { .. } | Event::BecameLeader { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        let term = match *event {
            Event::Committed { index, term, digest } => {
                if index > self.furthest {
                    self.furthest = index;
                    let committed = Committed { index, digest, by: node };
                    if self.committed.insert(term, committed).is_none() && !M::ADMINISTERED {
                        return no_rival(at, committed, group);
                    }
                }
                return Verdict::Ok;
            }
            Event::BecameLeader { term } => term,
            _ => return Verdict::Ok,
        };
        let Some((&earlier, &Committed { index, digest, by })) = self.committed.range(..term).next_back()
        else {
            return Verdict::Ok;
        };
        let Some(log) = log_of(group, node) else {
            self.excused += 1;
            return Verdict::Ok;
        };
        self.judged += 1;
        if log.digest(index) == Some(digest) {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} became leader of term {term}, but lacks the log up to index {index}, which {by} committed in term {earlier}"
        );
        let evidence = [node, by].map(|id| describe_entry(group, id, index)).to_vec();
        violated(NAME, at, format!("term {term}"), summary, evidence)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("elections", self.judged, self.excused))
    }
}

/// No running server that lacks the entry has a log that is as up-to-date as those of a majority (§5.4.1).
#[cold]
fn no_rival<M: StateMachine>(at: Time, committed: Committed, group: &dyn GroupView<Raft<M>>) -> Verdict {
    let Committed { index, digest, by } = committed;
    let logs = || group.nodes().iter().filter_map(|&id| Some((id, log_of(group, id)?)));
    let rival = logs().find(|(_, log)| {
        let votes = logs().filter(|(_, voter)| voter.last() <= log.last()).count();
        log.digest(index) != Some(digest) && votes * 2 > group.nodes().len()
    });
    let Some((rival, _)) = rival else { return Verdict::Ok };
    let summary =
        format!("{by} committed index {index}, but {rival} lacks it and could still win an election");
    let evidence = [rival, by].map(|id| describe_entry(group, id, index)).to_vec();
    violated(NAME, at, format!("index {index}"), summary, evidence)
}
