//! Starts and stops the passes of the suite, and finds their calls.

use stormglass_core::time::Time;

use crate::system::host::calls::Call;
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::Cx;
use crate::system::host::member::Member;
use crate::system::host::stack_state::StackState;
use crate::system::host::suite::{Pass, Wanted};

/// Tells the node of the suite what to do.
pub(crate) fn command_suite(wanted: Wanted, member: &Member, cx: &mut Cx<'_>) {
    let Some(group) = member.settings.stack.as_ref().and_then(|stack| stack.suite) else { return };
    ClusterState::stack(cx).suite.wanted = wanted;
    let node = member.layout.nodes_of(group)[0].into();
    cx.commons().woken.retain(|&other| other != node);
    cx.commons().woken.push(node);
}

/// Whether the test that was running at this time and all earlier ones have passed. That is unknown if tests run in parallel.
pub(crate) fn has_got_past(time: Time, state: &StackState, member: &Member) -> bool {
    let Some(pass) = state.suite.passes.last().filter(|it| it.ended.is_none()) else { return false };
    let (reported, time) =
        (&pass.printed.reported, state.suite.held.as_ref().map_or(time, |it| it.end.max(time)));
    let is_after = |calls: &[&Call]| calls[0].ended.is_some_and(|ended| ended <= calls[1].began);
    reported.last().is_some_and(|&(at, _)| at > time)
        && reported.iter().all(|&(_, has_failed)| !has_failed)
        && calls_of(pass, state, member).windows(2).all(is_after)
}

/// The calls of the suite in a pass that have got an error.
pub(crate) fn errors_of<'s>(pass: &Pass, state: &'s StackState, member: &Member) -> Vec<&'s Call> {
    let mut calls = calls_of(pass, state, member);
    calls.retain(|call| call.error().is_some());
    calls
}

pub(crate) fn calls_of<'s>(pass: &Pass, state: &'s StackState, member: &Member) -> Vec<&'s Call> {
    let mut calls = state.wiretap.calls_since(pass.began);
    calls.retain(|call| member.is_suite(call.caller) && pass.ended.is_none_or(|ended| call.began <= ended));
    calls
}
