//! All servers execute the same commands in the same order, and so have the same states (§3). A running server never returns to an
//! earlier state.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, Index, PartMonitor, StateMachine};

use super::violation;
use crate::multi_paxos::{Event, MultiPaxos};

const NAME: &str = "same-commands";

/// For each index: the digest of the first server that executed the command.
#[derive(Clone, Debug, Default)]
pub(super) struct SameCommands {
    applied: Vec<(u64, NodeId)>,
    /// The last index of each server since its start.
    last: SortedMap<NodeId, Index>,
    judged: u64,
}

impl<M: StateMachine> PartMonitor<MultiPaxos<M>> for SameCommands {
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "all servers execute the same commands in the same order, and have the same states"
    }

    fn on_event(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event<M::Command>,
        _group: &dyn GroupView<MultiPaxos<M>>,
    ) -> Verdict {
        if let Event::Started { .. } = event {
            self.last.remove(&node);
        }
        let (Event::Applied { index, digest } | Event::Installed { index, digest }) = *event else {
            return Verdict::Ok;
        };
        let last = self.last.insert(node, index);
        self.judged += u64::from(last.is_some() || index.0 <= self.applied.len() as u64);
        if let Some(last) = last.filter(|&last| last > index) {
            return violation(
                NAME,
                at,
                format!("index {index}"),
                format!("{node} went back from index {last} to index {index}"),
            );
        }
        match self.applied.get(index.previous().0 as usize) {
            None => self.applied.push((digest, node)),
            Some(&(first, by)) if first != digest => {
                let summary = format!(
                    "{by} and {node} executed different commands at index {index}, or have different states"
                );
                return violation(NAME, at, format!("index {index}"), summary);
            }
            Some(_) => {}
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("commands", self.judged, 0))
    }
}
