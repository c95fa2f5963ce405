//! Operators hear of every outage, and only once.

use stormglass_core::time::Duration;

use super::audit::Audit;
use super::{Invariant, Step};
use crate::Event;
use crate::control::Alert;

#[derive(Clone, Default)]
pub(super) struct IncidentsPaged {
    audit: Audit,
    sent: Vec<u64>,
}

impl Invariant for IncidentsPaged {
    const NAME: &'static str = "incidents-paged";
    const ABOUT: &'static str = "each node that stays down has an open page for itself, its zone or its region; pages resolve when all nodes are up";

    fn check(&mut self, event: &Event, step: &Step<'_>) -> Result<(), String> {
        if let &Event::Paged(page, ..) = event {
            self.sent.push(page);
        }
        self.audit.run(step, &|directory| {
            let open = || {
                directory.alerts.iter().filter(|(page, _)| self.sent.contains(page)).map(|&(_, alert)| alert)
            };
            let mut down = step.layout.cluster.nodes().iter().filter(|&&node| !step.is_up(node)).peekable();
            if down.peek().is_none() {
                let stale = open().find(|&alert| alert != Alert::Capacity)?;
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

/// The first page for the first fault.
#[derive(Clone, Default)]
pub(super) struct OnePagePerIncident(Option<(u64, String)>);

impl Invariant for OnePagePerIncident {
    const NAME: &'static str = "one-page-per-incident";
    const ABOUT: &'static str = "the outage of a zone or a region causes only one page about its nodes, if it is the only fault so far";

    fn check(&mut self, event: &Event, step: &Step<'_>) -> Result<(), String> {
        let Event::Paged(page, alert, text) = event else { return Ok(()) };
        let [fault] = &step.faults_within(Duration::MAX)[..] else { return Ok(()) };
        if !fault.kind.ends_with("-outage")
            || !alert.nodes(step.layout).any(|node| fault.nodes.contains(&node))
        {
            return Ok(());
        }
        match self.0.get_or_insert_with(|| (*page, text.clone())) {
            (first, _) if first == page => Ok(()),
            (_, first) => Err(format!(
                "the {} at {} causes two pages: \"{first}\" and \"{text}\"",
                fault.kind, fault.at
            )),
        }
    }
}
