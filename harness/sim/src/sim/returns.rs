//! Notices a node whose function has returned. It ignores all messages until its next crash, which other nodes may hide.

use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedSet;

/// The nodes whose functions have returned in any run. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Returns(Arc<Mutex<SortedSet<NodeId>>>);

impl Returns {
    pub(super) fn add(&self, node: NodeId) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(node);
    }

    pub(super) fn warning(&self) -> Option<String> {
        let nodes = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let nodes: Vec<String> = nodes.iter().map(NodeId::to_string).collect();
        (!nodes.is_empty()).then(|| {
            format!(
                "the function of {} returned, and such a node ignores all messages until it crashes: panic there to see the run, or \
                 end with `std::future::pending::<()>().await` if that is intended",
                nodes.join(", ")
            )
        })
    }
}
