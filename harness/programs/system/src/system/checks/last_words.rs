//! Tells exits apart by what their nodes have logged just before them.

use std::collections::{BTreeMap, VecDeque};

use stormglass_core::id::NodeId;
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::ViolationDetails;
use stormglass_linux::Exit;
use stormglass_subject::log_lines;

use crate::system::host::event::Event;
use crate::system::output::evidence::Evidence;

/// An older line, such as that of a handled exception, says nothing about an exit.
const RECENT: Duration = Duration::from_secs(1);
const MOST_LINES: usize = 1_000;

#[derive(Clone, Default)]
pub(super) struct LastWords(BTreeMap<NodeId, VecDeque<(Time, String)>>);

impl LastWords {
    /// Takes each event of a node. Returns the details that the violation would have if it is an exit.
    pub(super) fn observe(&mut self, at: Time, node: NodeId, event: &Event) -> Option<ViolationDetails> {
        let lines = self.0.entry(node).or_default();
        while lines.len() > MOST_LINES || lines.front().is_some_and(|(logged, _)| at.since(*logged) > RECENT)
        {
            lines.pop_front();
        }
        match event {
            Event::Output(line) => lines.push_back((at, line.clone())),
            Event::Exited { what, facts, evidence } | Event::CommandFailed { what, facts, evidence } => {
                let lines = std::mem::take(lines);
                let lines: Vec<&str> = lines.iter().map(|(_, line)| &line[..]).collect();
                return Some(details(node, what, facts.exit, &lines, evidence));
            }
            _ => {}
        }
        None
    }
}

fn details(
    node: NodeId,
    what: &str,
    exit: Option<Exit>,
    lines: &[&str],
    evidence: &Evidence,
) -> ViolationDetails {
    if let Some(function) = evidence.crashed_function().filter(|_| exit.is_some_and(Exit::is_fault)) {
        return ViolationDetails { place: Some(format!("in {function}")), ..evidence.details(what, node) };
    }
    let crash =
        log_lines::crash(lines, if let Some(Exit::Status(status)) = exit { Some(status) } else { None });
    let rule = match (crash.message, crash.place) {
        (Some(message), _) => format!("{what} ({})", log_lines::stable_words(message)),
        (None, Some(_)) => what.to_owned(),
        (None, None) => return evidence.details(what, node),
    };
    let place = crash.place.map(|(file, line)| format!("at {file}:{line}"));
    ViolationDetails { place, ..ViolationDetails::of_rule(rule, &[node]) }
}
