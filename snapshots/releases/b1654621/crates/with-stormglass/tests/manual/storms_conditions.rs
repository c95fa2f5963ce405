// From docs/concepts/storms.md.

use stormglass::prelude::*;

fn on_vote_request<S: System>(voted_for: Option<NodeId>, candidate: NodeId, cx: &mut Context<'_, S>) {
    let refuses = voted_for.is_some_and(|other| other != candidate);
    cx.sometimes("a server refuses a second vote", refuses);
}
