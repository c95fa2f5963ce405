//! A server sends nothing in a term before the term and the vote are on its disk: "Persistent state on all servers (updated on stable
//! storage before responding to RPCs)" (Figure 2).
//!
//! A vote that is not on disk does harm only if the server crashes at that moment and votes again. This monitor needs no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{GroupView, PartMonitor, StateMachine};

use super::violated;
use crate::raft::term_and_vote::TermAndVote;
use crate::raft::{Event, Raft};

const NAME: &str = "votes-on-disk";

/// Compares the events of a server with its disk.
#[derive(Clone, Debug, Default)]
pub(super) struct VotesOnDisk {
    judged: u64,
}

impl<M: StateMachine> PartMonitor<Raft<M>> for VotesOnDisk {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "terms and votes are on disk before a server uses them"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::EnteredTerm { .. } | Event::Voted { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        let (term, candidate) = match *event {
            Event::EnteredTerm { term } => (term, None),
            Event::Voted { term, candidate } => (term, Some(candidate)),
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        let held = TermAndVote::on_disk(group.folder(), group.disk(node));
        // After a crash in the same step, the disk can have a later term that was being written.
        let kept = held.is_some_and(|(on_disk, vote)| {
            on_disk > term || on_disk == term && (candidate.is_none() || vote == candidate)
        });
        if kept {
            return Verdict::Ok;
        }
        let did = match candidate {
            Some(candidate) => format!("voted for {candidate} in term {term}"),
            None => format!("acted in term {term}"),
        };
        let disk = match held {
            Some((on_disk, Some(vote))) => format!("term {on_disk} and a vote for {vote}"),
            Some((on_disk, None)) => format!("term {on_disk} and no vote"),
            None => "neither a term nor a vote".to_owned(),
        };
        let summary = format!("{node} {did}, but its disk has {disk}");
        violated(NAME, at, node.to_string(), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("terms and votes", self.judged, 0))
    }
}
