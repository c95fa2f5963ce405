//! The check that the changes of a scenario have happened.

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::evidence::Topic;
use stormglass_core::excuse::Harm;
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{KnownFault, Monitor, View};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Verdict;

use super::readiness::TIME_TO_START;
use super::system::CheckedSystem;
use crate::system::host::event::{Event, Progress};
use crate::system::settings::changes::Step;
use crate::system::settings::system::SystemSettings;

pub(super) const CHECK: &str = "changes-happen";

/// A run in which a change fails, or does not happen, has not tested what its scenario describes.
#[derive(Clone)]
pub(crate) struct ChangesHappen {
    /// The times of the changes that no node has begun, by their indexes.
    missed: SortedMap<usize, Time>,
    /// When each unfinished change began on a node.
    unfinished: SortedMap<(usize, NodeId), Time>,
    /// How many nodes have finished each change.
    done: Vec<usize>,
    /// Whether each change is a command, which may act at any time from its beginning. A restart acts when it ends.
    is_command: Vec<bool>,
    /// When the changes have acted.
    moments: Vec<(usize, Time)>,
}

impl ChangesHappen {
    pub(crate) fn new(settings: &SystemSettings) -> ChangesHappen {
        let missed = settings.changes.iter().map(|change| change.at).enumerate().collect();
        let is_command =
            Vec::from_iter(settings.changes.iter().map(|change| matches!(change.step, Step::Run(_))));
        ChangesHappen {
            missed,
            unfinished: SortedMap::new(),
            done: vec![0; is_command.len()],
            is_command,
            moments: Vec::new(),
        }
    }
}

impl<S: CheckedSystem> Monitor<S> for ChangesHappen {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "each `[[change]]` begins and succeeds, or the run is undecided; those that faults or the end of the run prevent are excused"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        let &Event::Change(index, ref progress) = event else { return Verdict::Ok };
        match progress {
            Progress::Began(_) => {
                self.missed.remove(&index);
                self.moments.extend(self.is_command[index].then_some((index, at)));
                self.unfinished.insert((index, node), at);
            }
            Progress::Done => {
                self.unfinished.remove(&(index, node));
                self.done[index] += 1;
                self.moments.push((index, at));
            }
            Progress::Failed { what, evidence } => {
                let began = self.unfinished.get(&(index, node)).copied().unwrap_or(at);
                if !is_explained(node, began, world) {
                    let log = evidence.text();
                    return Verdict::unknown(
                        CHECK,
                        format!("on {node} at {at}, the command of change[{index}] {what}\n{log}"),
                    );
                }
            }
        }
        Verdict::Ok
    }

    fn on_end(&mut self, end: Time, world: &dyn View<S>) -> Verdict {
        let had_time = |at: Time| at + TIME_TO_START <= end;
        // A fault of any node can change who has a role.
        let is_disturbed = |at: Time| harmful(world).any(|fault| fault.at <= at + TIME_TO_START);
        let missed = self.missed.iter().filter(|&(_, &at)| had_time(at) && !is_disturbed(at)).map(|(index, at)| {
            format!("no node has begun change[{index}] at {at}, although no fault prevented it; does one have its role at that time?")
        });
        let stuck = self
            .unfinished
            .iter()
            .filter(|&(&(_, node), &at)| had_time(at) && !is_explained(node, at, world));
        let stuck = stuck.map(|((index, node), at)| {
            format!("change[{index}] has begun on {node} at {at}, but has not ended; if it is only slow, lengthen `phases.settle`")
        });
        missed.chain(stuck).next().map_or(Verdict::Ok, |why| Verdict::unknown(CHECK, why))
    }

    fn add_counts(&self, counts: &mut Counts) {
        for (index, &done) in self.done.iter().enumerate() {
            let name = format!("change[{index}]");
            Topic::Fault.claim(&name, counts).judged_or(
                done,
                "steps",
                "runs in which a fault or the end of the run prevented it",
            );
            for (_, at) in self.moments.iter().filter(|it| it.0 == index) {
                counts.steps.push((name.clone(), *at));
            }
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new(
            "changes",
            self.done.iter().sum::<usize>() as u64,
            (self.missed.len() + self.unfinished.len()) as u64,
        ))
    }
}

/// Whether a fault of the node can have hindered a change that began at this time.
fn is_explained(node: NodeId, began: Time, world: &dyn View<impl CheckedSystem>) -> bool {
    harmful(world).any(|fault| fault.nodes.contains(&node) && fault.until.is_none_or(|end| end >= began))
}

fn harmful(world: &dyn View<impl CheckedSystem>) -> impl Iterator<Item = KnownFault> {
    world.disturbances().into_iter().filter(|it| !it.does(Harm::Unnoticed)).map(|it| it.fault)
}
