//! When the changes of a scenario are due on one node.

use stormglass_core::time::Time;

use crate::system::host::member::Member;
use crate::system::settings::changes::{Change, Step, Target};
use crate::system::settings::group::DEFAULT_VERSION;

/// The changes of a node with their times and indexes, in order.
pub(crate) fn schedule(member: &Member) -> Vec<(Time, usize)> {
    let changes = member.settings.changes.iter().enumerate();
    let mut all: Vec<_> =
        changes.filter_map(|(index, change)| Some((time_on(change, member)?, index))).collect();
    all.sort_unstable();
    all
}

/// The version in which a node starts at this time. It does not matter whether the node was running when the version changed.
pub(super) fn version_at(now: Time, member: &Member) -> &str {
    let past = schedule(member).into_iter().rev().filter(|&(at, _)| at <= now);
    let mut versions = past.filter_map(|(_, index)| match &member.settings.changes[index].step {
        Step::Restart(version) => Some(&version[..]),
        Step::Run(_) => None,
    });
    versions.next().unwrap_or(DEFAULT_VERSION)
}

/// When a change begins on a node, if it can concern that node.
fn time_on(change: &Change, member: &Member) -> Option<Time> {
    let node = member.address.node()?;
    let (group, position) = member.layout.position(node);
    let is_concerned = match change.on {
        Target::Node(own) => own == node,
        Target::Group(own) => own == group,
        Target::Role(_) => true,
    };
    is_concerned.then(|| change.at + change.every * position as u64)
}
