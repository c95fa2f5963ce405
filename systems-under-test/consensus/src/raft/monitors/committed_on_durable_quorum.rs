//! Committed entries are on the disks of a majority, and stay there. This includes the disks of crashed servers, but not unsynced
//! writes. If the members change, it is a majority of the voters in the leader's log at the time of the commit.
//!
//! A client notices a lost write late, and only if certain servers fail. This monitor detects the danger at once.

use stormglass_core::coverage::Coverage;
use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;
use stormglass_kit::{Configuration, DurableLog, GroupView, LOG_FILE, PartMonitor, StateMachine};

use super::configurations::logged_configuration;
use super::{log_of, violated};
use crate::raft::types::{Index, Term};
use crate::raft::{Event, Raft};

const NAME: &str = "committed-on-durable-quorum";

/// The last committed entry, and the log on each disk.
#[derive(Clone, Debug, Default)]
pub(super) struct CommittedOnDurableQuorum {
    committed: Option<Committed>,
    disks: SortedMap<NodeId, DurableLog>,
    /// If the members change: the configuration of each leader, and the voters that committed the last entry.
    configurations: SortedMap<NodeId, Configuration>,
    voters: Vec<NodeId>,
    judged: u64,
}

#[derive(Clone, Copy, Debug)]
struct Committed {
    index: Index,
    digest: u64,
    term: Term,
    by: NodeId,
}

impl CommittedOnDurableQuorum {
    fn furthest(&self) -> Index {
        self.committed.map_or(Index::ZERO, |committed| committed.index)
    }

    /// Follows the configurations of leaders by their events, because one step can commit a change and append the next.
    fn track_voters<M: StateMachine>(&mut self, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) {
        match *event {
            Event::BecameLeader { .. } => {
                self.configurations.insert(node, logged_configuration(group, node).unwrap_or_default());
            }
            Event::ChangeProposed { op, .. } => {
                self.configurations.entry(node).or_default().apply(op);
            }
            Event::Committed { index, .. } if index > self.furthest() => {
                self.voters = self.configurations.entry(node).or_default().voters().collect();
            }
            _ => {}
        }
    }

    /// Counts the disks with the committed entry. A running server that has removed the entry from its log in memory does not count:
    /// its disk will follow.
    fn check_disks<M: StateMachine>(&mut self, at: Time, group: &dyn GroupView<Raft<M>>) -> Verdict {
        let Some(Committed { index, digest, term, by }) = self.committed else {
            return Verdict::Ok;
        };
        let voters = if M::ADMINISTERED { &self.voters } else { group.nodes() };
        let majority = voters.len() / 2 + 1;
        let mut holders = 0;
        for &id in voters {
            let log_file = || DurableLog::in_file(format!("{}{LOG_FILE}", group.folder()));
            let disk = self.disks.entry(id).or_insert_with(log_file);
            disk.update(group.disk(id));
            let removed = log_of(group, id).is_some_and(|log| log.digest(index) != Some(digest));
            holders += usize::from(disk.digest(index) == Some(digest) && !removed);
            if holders >= majority {
                return Verdict::Ok;
            }
        }
        let summary = format!(
            "index {index}, which {by} reported as committed in term {term}, is on {holders} of {} disks; it takes {majority}",
            voters.len()
        );
        let evidence = self.disks.iter().filter(|(id, _)| voters.contains(id)).map(|(id, disk)| {
            let last = disk.last_index();
            match disk.digest(index) {
                Some(held) if held == digest => format!("the disk of {id} has this entry"),
                Some(_) => format!("the disk of {id} has a different log up to index {index}"),
                None => format!("the disk of {id} ends at index {last}"),
            }
        });
        violated(NAME, at, format!("index {index}"), summary, evidence.collect())
    }
}

impl<M: StateMachine> PartMonitor<Raft<M>> for CommittedOnDurableQuorum {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "committed entries are on the disks of a majority, and stay there"
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Appended { .. } | Event::Applied { .. } | Event::LeaseRead { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, group: &dyn GroupView<Raft<M>>) -> Verdict {
        if M::ADMINISTERED {
            self.track_voters(node, event, group);
        }
        match *event {
            Event::Committed { index, digest, term } if index > self.furthest() => {
                self.judged += 1;
                self.committed = Some(Committed { index, digest, term, by: node });
                self.check_disks(at, group)
            }
            Event::Truncated { from } if from <= self.furthest() => self.check_disks(at, group),
            Event::Started { .. } | Event::Installed { .. } => self.check_disks(at, group),
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, group: &dyn GroupView<Raft<M>>) -> Verdict {
        self.check_disks(at, group)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("commits", self.judged, 0))
    }
}
