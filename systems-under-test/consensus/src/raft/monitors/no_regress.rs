//! A server never goes back. Its term and its vote survive restarts, because they are on stable storage before the server responds
//! (Figure 2). Its commit index and its last applied index never decrease until it restarts.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::raft::types::{Index, Term};
use crate::raft::{Event, Raft};

const NAME: &str = "no-regress";

/// The latest state that each server has reported.
#[derive(Clone, Debug, Default)]
pub(super) struct NoRegress {
    servers: SortedMap<NodeId, ServerRecord>,
    judged: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct ServerRecord {
    term: Term,
    vote: Option<(Term, NodeId)>,
    commit: Index,
    applied: Index,
}

impl ServerRecord {
    /// Records an event. Returns a message if it contradicts an earlier one.
    #[inline]
    fn check_event(&mut self, node: NodeId, event: &Event) -> Result<(), String> {
        match *event {
            Event::Started { term, vote, .. } => {
                (self.commit, self.applied) = (Index::ZERO, Index::ZERO);
                self.keeps_term(node, term, "came back in")?;
                self.remembers_vote(node, term, vote)
            }
            Event::EnteredTerm { term } => {
                self.keeps_term(node, term, "entered")?;
                self.term = term;
                Ok(())
            }
            Event::Voted { term, candidate } => {
                self.keeps_term(node, term, "voted in")?;
                self.votes_once(node, term, candidate)?;
                self.term = term;
                self.vote = Some((term, candidate));
                Ok(())
            }
            Event::Committed { index, .. } if index <= self.commit => {
                Err(format!("{node} reported index {index} as committed after index {}", self.commit))
            }
            Event::Committed { index, .. } => {
                self.commit = index;
                Ok(())
            }
            Event::Applied { index, .. } if index <= self.applied => {
                Err(format!("{node} applied index {index} after index {}", self.applied))
            }
            Event::Applied { index, .. } => {
                self.applied = index;
                Ok(())
            }
            Event::Installed { index, .. } if index <= self.commit.max(self.applied) => {
                let known = self.commit.max(self.applied);
                Err(format!("{node} installed a snapshot up to index {index} after index {known}"))
            }
            Event::Installed { index, .. } => {
                (self.commit, self.applied) = (index, index);
                Ok(())
            }
            Event::Truncated { from } if from <= self.commit.max(self.applied) => {
                let known = self.commit.max(self.applied);
                Err(format!("{node} removed index {from} from its log, although index {known} is committed"))
            }
            _ => Ok(()),
        }
    }

    fn keeps_term(&self, node: NodeId, term: Term, what: &str) -> Result<(), String> {
        if term >= self.term {
            return Ok(());
        }
        Err(format!("{node} {what} term {term} after it had acted in term {}", self.term))
    }

    fn remembers_vote(&self, node: NodeId, term: Term, vote: Option<NodeId>) -> Result<(), String> {
        match self.vote {
            Some((voted_in, candidate)) if voted_in == term && vote != Some(candidate) => {
                let now = vote.map_or("no vote".to_owned(), |other| format!("a vote for {other}"));
                Err(format!("{node} voted for {candidate} in term {term}, but has {now} after a restart"))
            }
            _ => Ok(()),
        }
    }

    fn votes_once(&self, node: NodeId, term: Term, candidate: NodeId) -> Result<(), String> {
        match self.vote {
            Some((voted_in, before)) if voted_in == term && before != candidate => {
                Err(format!("{node} voted for {before} and for {candidate} in term {term}"))
            }
            _ => Ok(()),
        }
    }
}

impl<M: StateMachine> PartMonitor<Raft<M>> for NoRegress {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "terms and votes survive restarts; the commit index never decreases while a server is up"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Appended { .. } | Event::LeaseRead { .. })
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        _group: &dyn GroupView<Raft<M>>,
    ) -> Verdict {
        self.judged += u64::from(matches!(
            event,
            Event::Started { .. }
                | Event::EnteredTerm { .. }
                | Event::Voted { .. }
                | Event::Committed { .. }
                | Event::Applied { .. }
                | Event::Installed { .. }
                | Event::Truncated { .. }
        ));
        match self.servers.entry(node).or_default().check_event(node, event) {
            Ok(()) => Verdict::Ok,
            Err(summary) => violated(NAME, at, node.to_string(), summary, Vec::new()),
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("state changes", self.judged, 0))
    }
}
