//! Tries without faults what the users of a stack could do, at the end of its first start. Its results become a part of the plans.

mod databases;
mod requests;
mod stage;
mod suite;

use std::collections::BTreeSet;

use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::rehearsed::{Rehearsed, Untested, Visit};
use stormglass_plan::problem::Problem;

use crate::system::host::calls::Call;
use crate::system::nodes::ProgramNode;
pub(super) use stage::Stage;

/// A stack may take this much longer to recover than to start.
const PATIENCE: Duration = Duration::from_secs(60);
/// All kinds of requests are sent within this time, unless they would come faster than the shortest interval.
const ROUND: Duration = Duration::from_millis(1_250);
const INTERVALS: (Duration, Duration) = (Duration::from_millis(100), Duration::from_millis(250));

/// `start` is the time that the services take to start.
pub(super) fn rehearse(stage: &mut Stage<'_>, start: Duration) -> Result<Rehearsed, Problem> {
    check_objectives(stage)?;
    let mut rehearsed = Rehearsed::default();
    // The suite comes first, because the writes of users could confuse it.
    rehearsed.suite = suite::rehearse(stage, &mut rehearsed)?;
    rehearsed.untested.extend(early_suites(stage));
    let servers = databases::rehearse(stage, &mut rehearsed)?;
    let rounds = requests::rehearse(stage, &servers, &mut rehearsed)?;
    rehearsed.callers = steady_callers(stage, &rounds);
    if rehearsed.suite.is_none() {
        rehearsed.untested.extend(idle_requests(stage, &rehearsed, rounds[0]));
    }
    let entries = stage.entries();
    let is_published = |service: &str, port| entries.iter().any(|it| it.to == service && it.port == port);
    let (has_requests, has_published) = (
        !rehearsed.requests.is_empty(),
        rehearsed.databases.iter().any(|it| is_published(&it.service, it.port)),
    );
    for probe in &mut rehearsed.databases {
        probe.is_public = !has_requests && (!has_published || is_published(&probe.service, probe.port));
    }
    let written = &stage.stack().written;
    let fitting = (ROUND / rehearsed.requests.len().max(1) as u64).rounded().clamp(INTERVALS.0, INTERVALS.1);
    rehearsed.interval = written.interval.unwrap_or(if has_requests { fitting } else { INTERVALS.0 });
    rehearsed.patience =
        written.patience.unwrap_or(PATIENCE + Duration::from_secs(start.as_millis().div_ceil(1_000)));
    Ok(rehearsed)
}

/// Waits until the published ports answer, which can be long after their containers count as ready. Returns when they did.
pub(super) fn await_entries(stage: &mut Stage<'_>) -> Time {
    requests::await_entries(stage)
}

/// Only a service that keeps running has cells.
fn check_objectives(stage: &mut Stage<'_>) -> Result<(), Problem> {
    for (index, objective) in stage.stack().written.objectives.clone().into_iter().enumerate() {
        if let Some(service) =
            objective.service.filter(|it| stage.node(stage.nodes_of(it)[0]).is_none_or(|it| !it.is_running()))
        {
            let message = format!(
                "`{service}` does not keep running, so it gets no faults to which this objective could apply"
            );
            return Err(Problem::new(format!("params.stack.objectives[{index}].service"), message));
        }
    }
    Ok(())
}

/// A job that looks like a suite has ended with the set-up, so it meets no fault.
fn early_suites(stage: &mut Stage<'_>) -> Vec<Untested> {
    let (settings, is_named) = (stage.member.settings.clone(), stage.stack().suite.is_some());
    let names = settings.groups.iter().filter(|it| {
        !is_named
            && !it.is_spared
            && it.name.split(['-', '_']).any(|it| ["test", "tests", "e2e"].contains(&it))
    });
    let ended = names
        .map(|it| it.name)
        .filter(|name| stage.node(stage.nodes_of(name)[0]).is_some_and(|it| !it.is_running()));
    ended.map(|name| Untested::EarlySuite(name.to_owned())).collect()
}

/// Why the requests of the users, which began at this time, test nothing.
fn idle_requests(stage: &mut Stage<'_>, rehearsed: &Rehearsed, since: Time) -> Option<Untested> {
    let (member, requests) = (stage.member.clone(), &rehearsed.requests);
    let is_refused = |it: &Visit| !it.reads_back && it.usual.iter().any(|error| error.starts_with('4'));
    if !requests.is_empty() && requests.iter().all(is_refused) {
        return Some(Untested::AllRefused);
    }
    let groups = &member.settings.groups;
    let entries = groups.iter().filter(|group| requests.iter().any(|it| it.entry.to == group.name));
    let mut needed = entries.flat_map(|it| &it.depends_on).map(|&(group, _)| groups[group].name);
    let has_behind = needed.any(|name| {
        requests.iter().all(|it| it.entry.to != name)
            && stage.node(stage.nodes_of(name)[0]).is_some_and(ProgramNode::is_running)
    });
    let is_inner = |call: &&Call| {
        member.group_of(call.caller).is_some()
            && member.service_of(call.caller) != member.service_of(call.callee)
    };
    (has_behind && !stage.state().wiretap.calls_since(since).iter().any(is_inner))
        .then_some(Untested::OnlyEntries)
}

/// The services that have called a port in each round of requests.
fn steady_callers(stage: &mut Stage<'_>, rounds: &[Time]) -> Vec<(String, u16)> {
    let (member, state) = (stage.member.clone(), stage.state());
    let of_round = |round: &[Time]| {
        let calls = state.wiretap.calls_since(round[0]).into_iter().filter(|it| it.began < round[1]);
        let calls = calls.filter(|it| it.executed.is_some() && it.failure().is_none());
        let of_services = calls.filter_map(|it| {
            Some((member.group_of(it.caller).filter(|it| !it.is_spared)?.name.to_owned(), it.port))
        });
        BTreeSet::from_iter(of_services)
    };
    let common = rounds.windows(2).map(of_round).reduce(|one, other| &one & &other);
    common.into_iter().flatten().collect()
}
