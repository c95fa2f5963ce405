//! The decisions of controllers, checked against the answers that observers have really received, in true time.

use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_core::tolerance::Impact;
use stormglass_cross_region::Region;

use super::{Invariant, Step};
use crate::event::Event;
use crate::layout::majority;
use crate::message::Answer;

/// When each observer received answers of one kind from each region.
#[derive(Clone, Default)]
struct Answers(SortedMap<(NodeId, Region), Vec<Time>>);

impl Answers {
    fn add(&mut self, region: Region, step: &Step<'_>) {
        self.0.entry((step.node, region)).or_default().push(step.at);
    }

    /// The times without an answer, in order.
    fn gaps(&self, observer: NodeId, region: Region, now: Time) -> impl Iterator<Item = (Time, Time)> {
        let times = || self.0.get(&(observer, region)).into_iter().flatten().copied();
        std::iter::once(Time::ZERO).chain(times()).zip(times().chain([now]))
    }

    /// Whether a majority has recently had no answer for `span`.
    fn were_missing(&self, region: Region, span: Duration, step: &Step<'_>) -> bool {
        let recent = step.layout.settings().detection;
        majority(&step.layout.controllers, &|observer| {
            self.gaps(observer, region, step.at)
                .any(|(from, to)| to.since(from) >= nearly(span) && step.at.since(to) <= recent)
        })
    }

    /// Whether a majority has recently had answers without a long gap for `span`.
    fn were_steady(&self, region: Region, span: Duration, step: &Step<'_>) -> bool {
        let detection = step.layout.settings().detection;
        majority(&step.layout.controllers, &|observer| {
            let mut since = Time::ZERO;
            self.gaps(observer, region, step.at).any(|(from, to)| {
                if nearly(to.since(from)) >= detection {
                    since = to;
                }
                to.since(since) >= nearly(span) && step.at.since(to) <= detection * 2
            })
        })
    }
}

/// Allows for clocks that drift.
fn nearly(span: Duration) -> Duration {
    span * 19 / 20
}

/// A controller whose clock has stopped takes old answers and reports for new ones.
fn a_clock_stopped(within: Duration, step: &Step<'_>) -> bool {
    let is_controller = |node| step.layout.controllers.contains(node);
    let faults = step.faults_within(within);
    faults.iter().any(|it| it.does(Harm::StopsClock) && it.fault.nodes.iter().any(is_controller))
}

#[derive(Clone, Default)]
pub(super) struct FailoverJustified(Answers);

impl Invariant for FailoverJustified {
    const NAME: &'static str = "failover-justified";
    const CASES: &'static str = "failovers";
    const ABOUT: &'static str = "a region loses its traffic only if a majority of observers could not write through it for the detection time";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let detection = step.layout.settings().detection;
        match event {
            &Event::Probed(region, Answer::Done(_)) => self.0.add(region, step),
            Event::FailingOver(from) => {
                let is_justified = self.0.were_missing(from.index, detection, step);
                let is_excused = !is_justified && a_clock_stopped(detection, step);
                if step.cases.count(!is_excused) && !is_justified {
                    return Err(format!(
                        "{} fails over from {from}, although the probes of most observers have written there within the last {detection}",
                        step.node
                    ));
                }
            }
            _ => {}
        }
        Ok(())
    }
}

#[derive(Clone, Default)]
pub(super) struct NoFlapping {
    written: Answers,
    good: Answers,
    appointments: Vec<(NodeId, Time)>,
}

impl NoFlapping {
    /// Whether this controller has reached the limit since it started. A restart makes it forget.
    fn is_at_limit(&self, step: &Step<'_>) -> bool {
        let settings = step.layout.settings();
        let started = step
            .world
            .node(step.node)
            .and_then(|node| node.controller.as_ref())
            .map_or(0, |it| it.announcements);
        let own =
            self.appointments.iter().rev().filter(|&&(node, _)| node == step.node).take(started as usize);
        own.filter(|&&(_, at)| step.at.since(at) < nearly(settings.flap_window)).count()
            >= settings.flap_limit as usize
    }
}

impl Invariant for NoFlapping {
    const NAME: &'static str = "no-flapping";
    const CASES: &'static str = "decisions";
    const ABOUT: &'static str = "traffic returns only to a stable region; beyond the flap limit failbacks wait, and detection takes twice as long";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let crate::settings::Settings { detection, failback_after, flap_limit, flap_window, .. } =
            *step.layout.settings();
        let limit = || format!("after {flap_limit} appointments within {flap_window}");
        let mistake = match event {
            &Event::Probed(region, answer @ (Answer::Done(_) | Answer::Standby)) => {
                self.good.add(region, step);
                if answer != Answer::Standby {
                    self.written.add(region, step);
                }
                return Ok(());
            }
            Event::Appointed(..) => {
                self.appointments.push((step.node, step.at));
                return Ok(());
            }
            Event::FailingBack(to) if self.is_at_limit(step) => format!("fails back to {to} {}", limit()),
            Event::FailingBack(to) if !self.good.were_steady(to.index, failback_after, step) => {
                format!("fails back to {to}, which has not passed its probes for {failback_after} yet")
            }
            Event::FailingOver(from)
                if self.is_at_limit(step) && !self.written.were_missing(from.index, detection * 2, step) =>
            {
                format!("fails over from {from} as fast as before, {}", limit())
            }
            Event::FailingBack(_) | Event::FailingOver(_) => {
                step.cases.count(true);
                return Ok(());
            }
            _ => return Ok(()),
        };
        let is_excused = a_clock_stopped(failback_after + detection * 2, step);
        if step.cases.count(!is_excused) { Err(format!("{} {mistake}", step.node)) } else { Ok(()) }
    }
}

#[derive(Clone, Default)]
pub(super) struct ZoneLossAbsorbed {
    /// When the next round is counted.
    next: Time,
}

impl ZoneLossAbsorbed {
    /// The recent fault that took down nodes of only one zone of a redundant region, and whether it was the only one that mattered there.
    fn loss_in(region: Region, step: &Step<'_>) -> Option<(KnownFault, bool)> {
        let (layout, settings) = (step.layout, step.layout.settings());
        let zone = |&node: &NodeId| layout.cluster.place_of(node.into()).zone;
        let nodes = layout.cluster.nodes_in(region);
        let faults = step.faults_within(settings.rto);
        let is_down_in = |it: &Disturbance, lost| {
            it.impact == Impact::Down
                && it.fault.nodes.iter().all(|node| nodes.contains(node) && zone(node) == lost)
        };
        let (loss, lost) = faults.iter().find_map(|it| {
            let lost = zone(it.fault.nodes.first()?);
            is_down_in(it, lost).then_some((it, lost))
        })?;
        // A planted bug of the layout must not take the promise away, so equal zones promise it whatever the layout is.
        let zones = nodes.iter().map(|node| zone(node) as usize + 1).max().unwrap_or(1);
        let is_spread =
            nodes.len().is_multiple_of(zones) || layout.region_works(region, &|node| zone(&node) != lost);
        if zones < 3 || !is_spread || settings.replicas != 3 || settings.balancers < 2 {
            return None;
        }
        // A fault of the servers of another region changes nothing here.
        let is_needed = |node: &NodeId| {
            nodes.contains(node)
                || layout.controllers.contains(node)
                || layout.stacks.iter().any(|stack| stack.replicas.contains(node))
        };
        let is_alone = faults.iter().all(|other| other == loss || !other.fault.nodes.iter().any(is_needed));
        Some((loss.fault.clone(), is_alone))
    }

    /// Whether the region has absorbed the loss, and only the steady loss of the network has kept the answers from the observers.
    fn probes_were_lost(region: Region, step: &Step<'_>) -> bool {
        let serves = |node| step.world.node(node).is_some_and(|node| node.role() == Role::LEADER);
        step.world.loses_messages()
            && step.layout.region_works(region, &|node| step.is_up(node))
            && step.layout.stacks[region].replicas.iter().any(|&node| serves(node))
    }
}

impl Invariant for ZoneLossAbsorbed {
    const NAME: &'static str = "zone-loss-absorbed";
    const CASES: &'static str = "rounds after a zone loss";
    const ABOUT: &'static str = "a region with three zones, three replicas and two balancers keeps its traffic when only nodes of one zone go down";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        if step.at >= self.next {
            self.next = step.at + step.layout.settings().detection;
            for region in step.layout.regions() {
                if let Some((_, is_alone)) = Self::loss_in(region, step) {
                    step.cases.count(is_alone);
                }
            }
        }
        let Event::FailingOver(from) = event else { return Ok(()) };
        let Some((fault, true)) = Self::loss_in(from.index, step) else { return Ok(()) };
        if Self::probes_were_lost(from.index, step) {
            step.cases.count(false);
            return Ok(());
        }
        Err(format!(
            "{} fails over from {from}, although the {} at {} hit only one of its zones",
            step.node, fault.kind, fault.at
        ))
    }
}

#[derive(Clone, Default)]
pub(super) struct EpochsCommitted;

impl Invariant for EpochsCommitted {
    const NAME: &'static str = "epochs-committed";
    const CASES: &'static str = "appointments";
    const ABOUT: &'static str = "the directory has committed an appointment before a controller announces it";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let Event::Appointed(epoch, primary) = event else { return Ok(()) };
        step.cases.count(true);
        match step
            .raft(step.node)
            .and_then(|raft| raft.machine())
            .map(|directory| directory.appointment.epoch)
        {
            Some(committed) if committed < *epoch => Err(format!(
                "{} announces {primary} as primary of epoch {epoch}, but the directory is in epoch {committed}",
                step.node
            )),
            _ => Ok(()),
        }
    }
}
