//! The map of a stack, from the calls of its calm runs.

use std::collections::BTreeMap;

use stormglass_core::time::Time;
use stormglass_explore::resilience::{Edge, USERS};

use super::observed::Observed;

const MOST_NAMES: usize = 4;

/// For each class of calls, their number and what to call them.
type Classes = BTreeMap<String, (usize, String)>;

pub(super) fn edges(runs: &[&Observed], since: Time) -> Vec<Edge> {
    let mut all = BTreeMap::<_, Classes>::new();
    for Observed { member, state, .. } in runs {
        let rehearsed = member.settings.stack.as_ref().and_then(|stack| stack.rehearsed.as_ref());
        for call in state.wiretap.calls_since(since).into_iter().filter(|call| call.executed.is_some()) {
            let (is_of_users, to) = (call.caller == member.address, member.service_of(call.callee));
            let mut hidden = rehearsed.iter().flat_map(|it| &it.databases).filter(|it| !it.is_public);
            if !(is_of_users && hidden.any(|it| it.service == to && it.port == call.port)) {
                let from = if is_of_users { USERS } else { member.service_of(call.caller) };
                let (count, name) = all
                    .entry((from, to, call.port))
                    .or_default()
                    .entry(call.class())
                    .or_insert_with(|| (0, call.name.clone()));
                // A class hides what varies, but nothing may vary.
                (*count, *name) =
                    (*count + 1, if *name == call.name { call.name.clone() } else { call.class() });
            }
        }
    }
    let edge = |((from, to, port), names): ((&str, &str, u16), Classes)| {
        let calls = names.values().map(|(count, _)| count).sum();
        let mut names = Vec::from_iter(names.into_values().filter(|(_, name)| !name.is_empty()));
        names.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
        let requests = names.into_iter().take(MOST_NAMES).map(|(_, name)| name).collect();
        Edge { from: from.to_owned(), to: to.to_owned(), port, calls, requests }
    };
    all.into_iter().map(edge).collect()
}
