//! Checks of what clients cannot see.

use std::collections::BTreeMap;

use stormglass::prelude::*;

use crate::{Event, Shop};

/// Remembers the last revision of each node.
#[derive(Clone, Default)]
pub struct RevisionGrows(BTreeMap<NodeId, u64>);

impl Monitor<Shop> for RevisionGrows {
    fn name(&self) -> &'static str {
        "revision-grows"
    }

    fn about(&self) -> &'static str {
        "the revision of a node never decreases"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, _: &dyn View<Shop>) -> Verdict {
        let &Event::Stored { revision } = event;
        let before = self.0.insert(node, revision).unwrap_or(0);
        if revision >= before {
            return Verdict::Ok;
        }
        let summary = format!("{node} went back from revision {before} to {revision}");
        Violation { at: Some(at), ..Violation::new(self.name(), summary) }.into()
    }
}
