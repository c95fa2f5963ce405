//! Operators hear of every outage, and only once.

use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::monitor::KnownFault;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_core::tolerance::Impact;

use super::audit::Audit;
use super::{Invariant, Step};
use crate::control::Alert;
use crate::event::Event;
use crate::layout::majority;
use crate::message::Answer;

#[derive(Clone, Default)]
pub(super) struct IncidentsPaged {
    audit: Audit,
    sent: Vec<u64>,
    /// When each region last passed a probe. It can fail them although its nodes are up.
    passed: SortedMap<usize, Time>,
}

impl Invariant for IncidentsPaged {
    const NAME: &'static str = "incidents-paged";
    const CASES: &'static str = "rounds";
    const ABOUT: &'static str = "each node that stays down has an open page for itself, its zone or its region; pages resolve when all nodes are up and probes pass";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        match *event {
            Event::Paged(page, ..) => self.sent.push(page),
            Event::Probed(region, Answer::Done(_) | Answer::Standby) => {
                self.passed.insert(region, step.at);
            }
            _ => {}
        }
        self.audit.run(step, &|step, directory| {
            let open = || {
                directory.alerts.iter().filter(|(page, _)| self.sent.contains(page)).map(|&(_, alert)| alert)
            };
            let mut down = step.layout.cluster.nodes().iter().filter(|&&node| !step.is_up(node)).peekable();
            if down.peek().is_none() {
                let stale = open().find(|alert| match alert {
                    Alert::Region(region) => self
                        .passed
                        .get(region)
                        .is_none_or(|&at| step.at.since(at) < step.layout.settings().detection),
                    other => *other != Alert::Capacity,
                })?;
                return Some(format!(
                    "all nodes are up, but the page \"{}\" stays open",
                    stale.text(step.layout)
                ));
            }
            let hidden =
                down.find(|&&node| !open().any(|alert| Alert::about(node, step.layout).contains(&alert)))?;
            Some(format!("{hidden} is down without a page"))
        })
    }
}

/// The number and text of the first page for each outage, by its beginning and its nodes.
#[derive(Clone, Default)]
pub(super) struct OnePagePerIncident(SortedMap<(Time, Vec<NodeId>), (u64, String)>);

impl Invariant for OnePagePerIncident {
    const NAME: &'static str = "one-page-per-incident";
    const CASES: &'static str = "pages about outages";
    const ABOUT: &'static str = "the outage of a zone or a region causes only one page about its nodes, unless another fault hits them or a controller";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let Event::Paged(page, alert, text) = event else { return Ok(()) };
        let (layout, rto) = (step.layout, step.layout.settings().rto);
        let is_about = |fault: &KnownFault| alert.nodes(layout).any(|node| fault.nodes.contains(&node));
        let is_outage = |it: &Disturbance| {
            it.impact == Impact::Down && (it.does(Harm::TakesZone) || it.does(Harm::TakesRegion))
        };
        let outage = step.faults_within(rto).into_iter().rfind(|it| is_outage(it) && is_about(&it.fault));
        let Some(Disturbance { fault, .. }) = outage else {
            return Ok(());
        };
        let in_region =
            |node: &NodeId| fault.nodes.iter().any(|&own| layout.region_of(own) == layout.region_of(*node));
        // A region that is back cannot write while most others fail, which is an incident of its own.
        let is_back = fault.nodes.iter().all(|&node| step.is_up(node));
        let takes_quorum = |other: &KnownFault| {
            let hit = layout.stacks.iter().filter(|stack| {
                stack.replicas.iter().filter(|node| other.nodes.contains(node)).count() * 2
                    >= stack.replicas.len()
            });
            hit.count() * 2 >= layout.stacks.len()
        };
        // The loss of a zone leaves a majority of replicas, unless another fault hits one of them.
        let fails_region = |other: &KnownFault| {
            let Alert::Region(region) = *alert else { return false };
            let replicas = layout.stacks.get(region).map_or(&[][..], |stack| &stack.replicas);
            majority(replicas, &|node| !fault.nodes.contains(&node))
                && !majority(replicas, &|node| !fault.nodes.contains(&node) && !other.nodes.contains(&node))
        };
        // A node whose disk fails still tells the controllers that it is up.
        let interferes = |Disturbance { fault: other, impact, .. }: &Disturbance| {
            let matters =
                |node| layout.controllers.contains(node) || in_region(node) && *impact != Impact::DiskFails;
            *other != fault
                && (other.nodes.iter().any(matters) || fails_region(other) || is_back && takes_quorum(other))
        };
        // The pages of an earlier fault may still be open, or on their way.
        let is_alone = !step.faults_within(step.at.since(fault.at) + rto).iter().any(interferes);
        if !step.cases.count(is_alone) {
            return Ok(());
        }
        match self.0.entry((fault.at, fault.nodes.clone())).or_insert_with(|| (*page, text.clone())) {
            (first, _) if first == page => Ok(()),
            (.., first) => Err(format!(
                "the {} at {} causes two pages: \"{first}\" and \"{text}\"",
                fault.kind, fault.at
            )),
        }
    }
}
