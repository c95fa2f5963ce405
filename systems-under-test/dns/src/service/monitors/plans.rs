//! Plans become active in order and in time, and the name keeps its records.

use std::collections::VecDeque;

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violated;
use stormglass_kit::{GroupView, Index, PartMonitor};

use crate::service::SERVICE;
use crate::service::message::Event;
use crate::service::settings::Settings;
use crate::{Answer, Name, Records, Version, Zone, ZoneCommand};

/// How many commands a violation shows.
const SHOWN: usize = 5;

#[derive(Clone, Default)]
pub(super) struct PlansMoveForward {
    active: SortedMap<(NodeId, Name), Version>,
    commands: LatestCommands,
    judged: u64,
}

impl PartMonitor<Zone> for PlansMoveForward {
    fn name(&self) -> &'static str {
        "plans-move-forward"
    }

    fn about(&self) -> &'static str {
        "an older plan never replaces a newer one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, servers: &dyn GroupView<Zone>) -> Verdict {
        match *event {
            Event::Executed { index, command } => self.commands.add(at, index, command),
            Event::Answered { .. } => {}
            _ => return Verdict::Ok,
        }
        for (name, active) in servers.part(node).into_iter().flat_map(Zone::active_versions) {
            let before = self.active.insert((node, name), active);
            self.judged += u64::from(before.is_some_and(|before| before != active));
            if let Some(newer) = before.filter(|&before| before > active) {
                let summary = format!("{node} replaced plan {newer} by the older plan {active}");
                return violated(self.name(), at, format!("plan {active}"), summary, self.commands.lines());
            }
        }
        Verdict::Ok
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _servers: &dyn GroupView<Zone>) -> Verdict {
        self.active.retain(|&(server, _), _| server != node);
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

impl PartMonitor<Zone> for PlansTakeEffect {
    fn name(&self) -> &'static str {
        "plans-take-effect"
    }

    fn about(&self) -> &'static str {
        "without faults, name servers soon answer from a new plan or from a later one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, servers: &dyn GroupView<Zone>) -> Verdict {
        let Event::Answered { .. } = event else { return Verdict::Ok };
        let Some(zone) = servers.part(node) else { return Verdict::Ok };
        let Some((latest, _)) = zone.latest(SERVICE) else { return Verdict::Ok };
        let (plan, since) = *self.waiting.entry(node).or_insert((latest, at));
        if zone.active_version(SERVICE) >= Some(plan) {
            self.judged += 1;
            self.waiting.insert(node, (latest, at));
            return Verdict::Ok;
        }
        if servers.calm_since().is_none_or(|calm| at.since(calm.max(since)) <= self.within) {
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

impl PartMonitor<Zone> for NameResolves {
    fn name(&self) -> &'static str {
        "name-resolves"
    }

    fn about(&self) -> &'static str {
        "no answer is empty, and a name server denies a name only if its zone shows that it was never published"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, servers: &dyn GroupView<Zone>) -> Verdict {
        if let Event::Executed { index, command } = *event {
            self.commands.add(at, index, command);
        }
        let Event::Answered { to, reply, .. } = event else { return Verdict::Ok };
        let Some(zone) = servers.part(node) else { return Verdict::Ok };
        self.judged += 1;
        let told = format!("{node} told {to} that the name");
        let summary = match (reply.answer, zone.active_version(reply.query.name)) {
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
