//! What an acceptor promises is on its disk.
//!
//! A promise that is not on disk does harm only if the server crashes at that moment. This monitor needs no crash.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, Index, PartMonitor, StateMachine};

use super::{Disks, violation};
use crate::Ballot;
use crate::multi_paxos::acceptor::Memory;
use crate::multi_paxos::{Event, MultiPaxos};

const NAME: &str = "promises-on-disk";

/// Compares the events of acceptors with their disks.
#[derive(Clone, Debug)]
pub(super) struct PromisesOnDisk<C> {
    disks: Disks<C>,
    /// The highest ballot that each acceptor has promised.
    promised: SortedMap<NodeId, Ballot>,
    judged: u64,
}

impl<C> Default for PromisesOnDisk<C> {
    fn default() -> PromisesOnDisk<C> {
        PromisesOnDisk { disks: Disks::default(), promised: SortedMap::new(), judged: 0 }
    }
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for PromisesOnDisk<M::Command> {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "promises and accepted proposals are on the acceptor's disk before it sends them, and a restart keeps them"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        match *event {
            Event::Started { promised, .. } => {
                if let Some(replica) = group.part(node).and_then(MultiPaxos::replica)
                    && let Some((index, lost)) =
                        forgotten::<M>(self.disks.memory(node, group), &replica.acceptor.memory)
                {
                    return violation(
                        NAME,
                        at,
                        format!("index {index}"),
                        format!("{node} restarted without {lost}"),
                    );
                }
                let Some(&ballot) = self.promised.get(&node) else { return Verdict::Ok };
                self.judged += 1;
                if ballot <= promised {
                    return Verdict::Ok;
                }
                let summary = format!(
                    "{node} promised ballot {ballot}, but restarted with a promise for ballot {promised}"
                );
                violation(NAME, at, format!("index {}", Index::ZERO), summary)
            }
            Event::Promised { ballot } => {
                self.judged += 1;
                self.promised.insert(node, ballot);
                let promised = self.disks.memory(node, group).promised;
                if promised >= ballot {
                    return Verdict::Ok;
                }
                let summary = format!(
                    "{node} promised ballot {ballot}, but its disk has a promise for ballot {promised}"
                );
                violation(NAME, at, format!("index {}", Index::ZERO), summary)
            }
            Event::Accepted { ballot, first, last } => {
                self.judged += 1;
                let memory = self.disks.memory(node, group);
                let on_disk = |index: &Index| {
                    *index <= memory.trimmed
                        || memory.accepted.get(index).is_some_and(|proposal| proposal.ballot >= ballot)
                };
                let Some(index) = (first.0..=last.0).map(Index).find(|index| !on_disk(index)) else {
                    return Verdict::Ok;
                };
                let summary = format!(
                    "{node} reported that it had accepted index {index} with ballot {ballot}, but this is not on its disk"
                );
                violation(NAME, at, format!("index {index}"), summary)
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("promises", self.judged, 0))
    }
}

/// A promise or a proposal that is on the disk of a restarted acceptor, but not in its memory.
fn forgotten<M: StateMachine>(
    stored: &Memory<M::Command>,
    known: &Memory<M::Command>,
) -> Option<(Index, String)> {
    if known.promised < stored.promised {
        return Some((Index::ZERO, format!("its promise of ballot {}", stored.promised)));
    }
    let (&index, lost) = stored.accepted.range(known.trimmed.next()..).find(|&(index, stored)| {
        known.accepted.get(index).is_none_or(|known| known != stored && known.ballot <= stored.ballot)
    })?;
    Some((index, format!("the proposal of ballot {} that it had accepted at index {index}", lost.ballot)))
}
