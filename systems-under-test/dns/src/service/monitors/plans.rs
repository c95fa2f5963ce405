//! Plans become active in order and in time, and the name keeps its records.

use std::collections::VecDeque;

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violated;
use stormglass_kit::{Embeds, Index};

use crate::service::message::Event;
use crate::service::settings::Settings;
use crate::service::{Dns, SERVICE};
use crate::{Answer, Records, Version, Zone, ZoneCommand};

/// How many commands a violation shows.
const SHOWN: usize = 5;

#[derive(Clone, Default)]
pub(super) struct PlansMoveForward {
    active: SortedMap<NodeId, Version>,
    commands: LatestCommands,
    judged: u64,
}

impl Monitor<Dns> for PlansMoveForward {
    fn name(&self) -> &'static str {
        "plans-move-forward"
    }

    fn about(&self) -> &'static str {
        "an older plan never replaces a newer one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Dns>) -> Verdict {
        let Event::Executed { index, command } = *event else { return Verdict::Ok };
        self.commands.add(at, index, command);
        let Some(active) = zone(node, world).and_then(|zone| zone.active_version(SERVICE)) else {
            return Verdict::Ok;
        };
        let before = self.active.insert(node, active);
        self.judged += u64::from(before.is_some_and(|before| before != active));
        let Some(newer) = before.filter(|&before| before > active) else {
            return Verdict::Ok;
        };
        let summary = format!("{node} replaced plan {newer} by the older plan {active}");
        violated(self.name(), at, format!("plan {active}"), summary, self.commands.lines())
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _world: &dyn View<Dns>) -> Verdict {
        self.active.remove(&node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("plan changes", self.judged, 0))
    }
}

#[derive(Clone)]
pub(super) struct PlansTakeEffect {
    within: Duration,
    /// For each name server, a plan that is not active yet, and since when it is known.
    waiting: SortedMap<NodeId, (Version, Time)>,
    judged: u64,
    excused: u64,
}

impl PlansTakeEffect {
    /// The bound allows for elections, and for a few commands that the network loses even without faults.
    pub(super) fn new(settings: &Settings) -> PlansTakeEffect {
        let within = settings.raft.election_timeout_max * 5 + settings.enactor_cycle() * 3;
        PlansTakeEffect { within, waiting: SortedMap::new(), judged: 0, excused: 0 }
    }
}

impl Monitor<Dns> for PlansTakeEffect {
    fn name(&self) -> &'static str {
        "plans-take-effect"
    }

    fn about(&self) -> &'static str {
        "without faults, name servers soon answer from a new plan or from a later one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Dns>) -> Verdict {
        let Event::Answered { .. } = event else { return Verdict::Ok };
        let Some(zone) = zone(node, world) else { return Verdict::Ok };
        let Some((latest, _)) = zone.latest(SERVICE) else { return Verdict::Ok };
        let (plan, since) = *self.waiting.entry(node).or_insert((latest, at));
        if zone.active_version(SERVICE) >= Some(plan) {
            self.judged += 1;
            self.waiting.insert(node, (latest, at));
            return Verdict::Ok;
        }
        if world.calm_since().is_none_or(|calm| at.since(calm.max(since)) <= self.within) {
            // A short wait is normal, unless a fault has prolonged it.
            self.excused += u64::from(at.since(since) > self.within);
            return Verdict::Ok;
        }
        self.judged += 1;
        let summary = format!("plan {plan} is not active on {node} after {} without faults", self.within);
        violated(self.name(), at, format!("plan {plan}"), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("answers", self.judged, self.excused))
    }
}

#[derive(Clone, Default)]
pub(super) struct NameResolves {
    commands: LatestCommands,
    judged: u64,
}

impl Monitor<Dns> for NameResolves {
    fn name(&self) -> &'static str {
        "name-resolves"
    }

    fn about(&self) -> &'static str {
        "no answer is empty, and a name server denies a name only if its zone shows that it was never published"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<Dns>) -> Verdict {
        if let Event::Executed { index, command } = *event {
            self.commands.add(at, index, command);
        }
        let Event::Answered { to, reply, .. } = event else { return Verdict::Ok };
        let Some(zone) = zone(node, world) else { return Verdict::Ok };
        self.judged += 1;
        let told = format!("{node} told {to} that the name");
        let summary = match (reply.answer, zone.active_version(SERVICE)) {
            (Answer::NoSuchName, Some(plan)) => {
                let summary = format!("{told} does not exist: the active plan {plan} was deleted");
                return violated(self.name(), at, format!("plan {plan}"), summary, self.commands.lines());
            }
            (Answer::NoSuchName, None) if zone.is_empty() => {
                format!("{told} does not exist, before it had loaded the zone")
            }
            (Answer::Records(_, Records::NONE), _) => format!("{told} has no records"),
            _ => return Verdict::Ok,
        };
        violated(self.name(), at, node.to_string(), summary, Vec::new())
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("answers", self.judged, 0))
    }
}

/// The latest commands of enactors, with the time at which each was first executed.
#[derive(Clone, Default)]
struct LatestCommands {
    index: Index,
    commands: VecDeque<(Time, ZoneCommand)>,
}

impl LatestCommands {
    fn add(&mut self, at: Time, index: Index, command: ZoneCommand) {
        if index > self.index {
            self.index = index;
            self.commands.push_back((at, command));
        }
        if self.commands.len() > SHOWN {
            self.commands.pop_front();
        }
    }

    fn lines(&self) -> Vec<String> {
        self.commands.iter().map(|(at, command)| format!("at {at} the zone executed: {command}")).collect()
    }
}

fn zone(node: NodeId, world: &dyn View<Dns>) -> Option<&Zone> {
    Dns::part_of(world.node(node)?)?.machine()
}
