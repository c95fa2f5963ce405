//! The part of a client in a test command: it invokes the command, and waits for its end.

use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::event::Event;
use crate::system::host::member::Member;
use crate::system::workloads::commands::Kind;
use crate::system::workloads::operation::{Operation, Returned};

/// A client invokes a command. It only waits, while a node runs it.
pub(crate) fn invoke(op: &Operation, member: &Member, cx: &mut Cx<'_>) {
    let (Operation::Command { name, on, replica }, Some(client)) = (op, member.address.client()) else {
        return;
    };
    let nodes = member
        .settings
        .groups
        .iter()
        .position(|group| group.name == on)
        .map(|group| member.layout.nodes_of(group));
    let node = nodes.map(|nodes| nodes[*replica as usize % nodes.len()]);
    match Kind::of(name).filter(|_| node.is_some() == name.contains('/')) {
        Some(kind) => {
            ClusterState::change(member, cx, |state| state.starts.add(client, node, name, kind));
        }
        None => {
            cx.emit(Event::Error(format!("`{name}` on `{on}` is no test command of a group")));
        }
    }
}

/// Completes the operation of a client if its command has ended.
pub(crate) fn complete(member: &Member, cx: &mut Cx<'_>) {
    if let Some(outcome) =
        member.address.client().and_then(|client| ClusterState::of(cx).starts.take_outcome(client))
    {
        cx.complete(outcome.map(|()| Returned::Done.into()));
    }
}
