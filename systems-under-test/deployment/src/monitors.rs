//! The monitors of the deployment. Those of its parts run too: see `parts`.

mod decisions;
mod audit;
mod traffic;
mod fails_back;
mod pages;
mod backups;
mod restores;
mod restore_targets;
mod restored_data;
mod recent_copy;
mod late_data;
mod timers;
mod parts;
mod story;

use stormglass_consensus::raft::Raft;
use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Disturbance;
use stormglass_core::prelude::*;
use stormglass_core::tolerance::Impact;

use crate::control::Directory;
use crate::event::Event;
use crate::layout::Layout;
use crate::system::Deployment;
use story::Story;

pub(crate) fn all(&system: &Deployment) -> Vec<Box<dyn Monitor<Deployment>>> {
    let mut monitors = vec![
        with_layout::<decisions::FailoverJustified>(system),
        with_layout::<decisions::NoFlapping>(system),
        with_layout::<decisions::ZoneLossAbsorbed>(system),
        with_layout::<decisions::EpochsCommitted>(system),
        with_layout::<traffic::TrafficFollows>(system),
        with_layout::<traffic::WithinCapacity>(system),
        with_layout::<pages::IncidentsPaged>(system),
        with_layout::<pages::OnePagePerIncident>(system),
        with_layout::<backups::BackedUpElsewhere>(system),
        Box::new(restores::Restores::new(system)),
        Box::new(recent_copy::RecentCopy::new(system)),
        Box::new(late_data::LateData::new(system)),
    ];
    monitors.extend(parts::monitors(system));
    monitors.push(Box::new(fails_back::FailsBack::new(system)));
    monitors.push(Box::new(restored_data::RestoredData::new(system)));
    monitors.push(Box::new(restore_targets::RestoreTargets::new(system)));
    monitors.push(with_layout::<timers::Timers>(system));
    monitors
}

/// A monitor of the deployment's own events. An error is the summary of a violation.
trait Invariant: Clone + Default + 'static {
    const NAME: &'static str;
    const ABOUT: &'static str;
    /// What it counts as a case.
    const CASES: &'static str;

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String>;
}

/// When and where an event was reported.
struct Step<'a> {
    at: Time,
    node: NodeId,
    layout: &'a Layout,
    world: &'a dyn View<Deployment>,
    cases: &'a mut Coverage,
}

impl Step<'_> {
    fn is_up(&self, node: NodeId) -> bool {
        self.world.node(node).is_some()
    }

    fn raft(&self, node: NodeId) -> Option<&Raft<Directory>> {
        Some(&self.world.node(node)?.controller.as_ref()?.directory)
    }

    /// The faults that were active during the last `span`, without the harmless ones and the degradation that the deployment tolerates.
    fn faults_within(&self, span: Duration) -> Vec<Disturbance> {
        let mut faults = self.world.disturbances();
        faults.retain(|it| it.impact != Impact::Harmless && it.is_recent(self.at, span));
        let is_tolerated = |node: &NodeId| {
            let own = faults.iter().filter(|it| it.fault.nodes.contains(node));
            self.layout.settings().tolerance().covers(&own.map(|it| it.impact).collect::<Vec<_>>())
        };
        let is_mild = |it: &&Disturbance| {
            matches!(it.impact, Impact::Degraded(..)) && it.fault.nodes.iter().all(is_tolerated)
        };
        faults.iter().filter(|fault| !is_mild(fault)).cloned().collect()
    }
}

fn with_layout<I: Invariant>(system: Deployment) -> Box<dyn Monitor<Deployment>> {
    let cases = Coverage::new(I::CASES, 0, 0);
    Box::new(WithLayout { invariant: I::default(), system, layout: None, story: Story::default(), cases })
}

/// The layout is known only when the run has begun.
#[derive(Clone)]
struct WithLayout<I> {
    invariant: I,
    system: Deployment,
    layout: Option<Layout>,
    story: Story,
    cases: Coverage,
}

impl<I: Invariant> Monitor<Deployment> for WithLayout<I> {
    fn name(&self) -> &'static str {
        I::NAME
    }

    fn about(&self) -> &'static str {
        I::ABOUT
    }

    fn reads(&self, event: &Event) -> bool {
        !matches!(event, Event::Store(_) | Event::Balancing(_))
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.cases)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Deployment>) -> Verdict {
        self.story.record(at, node, event);
        if matches!(event, Event::Store(_) | Event::Directory(_) | Event::Balancing(_)) {
            return Verdict::Ok;
        }
        let layout = self.layout.get_or_insert_with(|| Layout::new(&self.system, world.cluster()));
        match self.invariant.check(event, &mut Step { at, node, layout, world, cases: &mut self.cases }) {
            Ok(()) => Verdict::Ok,
            Err(summary) => {
                Violation { at: Some(at), evidence: self.story.lines(), ..Violation::new(I::NAME, summary) }
                    .into()
            }
        }
    }
}
