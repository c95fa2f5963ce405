//! Finds the log lines after which faults began.

use stormglass_core::id::Address;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::Record;
use stormglass_plan::trigger::{NodeEvent, Trigger};

use super::TracedRun;
use super::involved::AFTERMATH;
use crate::prepare::known::compile;

/// The lines of this many faults are shown, the last ones.
const FAULTS: usize = 3;
const TRIGGERS: &str = "   ← triggers a fault";

/// The indexes in `output` of these lines, and of their next repetitions, each with its mark. `shown` has the times of the faults in the story.
///
/// Minimizing can replace a trigger with a time, so a line that the scenario watches for also counts shortly before any other fault.
pub(super) fn lines(
    output: &[(&Record, &str)],
    shown: &[Time],
    run: &TracedRun<'_>,
) -> Vec<(usize, &'static str)> {
    let watched = run.vocabulary.watched.iter().filter_map(|it| Some((it, compile(&it.pattern, "").ok()?)));
    let watched = Vec::from_iter(watched);
    let holds = |index: usize, name: Option<&String>| {
        let (node, line) = (output[index].0.address.and_then(Address::node), output[index].1);
        let mut named = watched.iter().filter(|(it, _)| name.is_none_or(|name| *name == it.condition));
        named.any(|(it, matches)| node.is_some_and(|node| it.nodes.contains(&node)) && matches(line))
            || name.is_some_and(|assertion| line.starts_with(assertion))
    };
    let faults = run.injected_faults.iter().rev().filter(|it| shown.contains(&it.at));
    let triggers = faults.filter_map(|fault| {
        let before = |most: Duration, least: Duration| {
            output.partition_point(|(it, _)| it.at + most < fault.at)
                ..output.partition_point(|(it, _)| it.at + least <= fault.at)
        };
        match &run.plan.faults[fault.fault].after {
            Some(Trigger::Event { kind: NodeEvent::Condition, name, delay, .. }) => {
                Some((before(*delay, *delay).find(|&it| holds(it, name.as_ref()))?, TRIGGERS))
            }
            Some(Trigger::Event { kind: NodeEvent::UnusualLine, delay, .. }) => {
                Some((before(*delay, *delay).next()?, TRIGGERS))
            }
            _ => Some((before(AFTERMATH, Duration::ZERO).rfind(|&it| holds(it, None))?, "")),
        }
    });
    let mut lines = Vec::from_iter(triggers.take(FAULTS));
    for (index, _) in lines.clone() {
        let same = |other: usize| (output[other].0.address, output[other].1);
        lines.extend(
            (index + 1..output.len()).find(|&later| same(later) == same(index)).map(|later| (later, "")),
        );
    }
    lines
}
