//! Checks of the lists of members and of the traffic.

use stormglass::prelude::*;

use crate::agent::Agent;
use crate::member::Identity;
use crate::system::{Event, MembershipLibrary};

/// How long a cluster may take to settle after the last fault: 40 probe periods.
const SETTLING: Duration = Duration::from_secs(60);
/// A settled node sends about three packets in two seconds.
const MAX_PACKETS: usize = 40;

type World<'a> = &'a dyn View<MembershipLibrary>;

pub(crate) fn all() -> Vec<Box<dyn Monitor<MembershipLibrary>>> {
    let checks = [
        ("no-errors", "the library accepts all its own packets and timers", Rule::NoErrors),
        ("not-own-peer", "no node lists an earlier identity of itself", Rule::NotOwnPeer),
        (
            "down-before-rejoin",
            "a node gives up its identity only after a member has declared it down",
            Rule::DownBeforeRejoin(Vec::new()),
        ),
        (
            "no-flood",
            "a minute after the faults, no node sends more than 20 packets a second",
            Rule::Settled(flood),
        ),
        (
            "converges",
            "a minute after the faults, each node lists exactly the other nodes",
            Rule::Settled(wrong_list),
        ),
    ];
    checks.map(|(name, about, rule)| Box::new(Check { name, about, rule }) as _).into()
}

#[derive(Clone)]
struct Check {
    name: &'static str,
    about: &'static str,
    rule: Rule,
}

#[derive(Clone)]
enum Rule {
    NoErrors,
    NotOwnPeer,
    /// With the identities that have been declared down.
    DownBeforeRejoin(Vec<Identity>),
    /// Returns what is wrong with a node at the end.
    Settled(fn(NodeId, &Agent, World<'_>) -> Option<String>),
}

impl Monitor<MembershipLibrary> for Check {
    fn name(&self) -> &'static str {
        self.name
    }

    fn about(&self) -> &'static str {
        self.about
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        let summary = match (&mut self.rule, event) {
            (Rule::NoErrors, Event::Error(error)) => {
                format!("the library on {node} returns an error: {error}")
            }
            (Rule::NotOwnPeer, Event::Up(member)) if member.node == node.0 => {
                format!("{node} lists its own earlier identity {member:?} as alive")
            }
            (Rule::DownBeforeRejoin(down), Event::Down(member)) => {
                down.push(*member);
                return Verdict::Ok;
            }
            (Rule::DownBeforeRejoin(down), Event::Rejoined { old, .. }) if !down.contains(old) => {
                format!("{node} gives up its identity {old:?}, which no member has declared down")
            }
            _ => return Verdict::Ok,
        };
        Violation::new(self.name, summary).into()
    }

    fn on_end(&mut self, at: Time, world: World<'_>) -> Verdict {
        let Rule::Settled(judge) = self.rule else { return Verdict::Ok };
        if world.calm_since().is_none_or(|calm| at.since(calm) < SETTLING) {
            return Verdict::unknown(
                self.name,
                format!("the run ends less than {SETTLING} after its faults: raise `phases.settle`"),
            );
        }
        let wrong = world.cluster().nodes().iter().find_map(|&id| judge(id, world.node(id)?, world));
        wrong.map_or(Verdict::Ok, |summary| Violation::new(self.name, summary).into())
    }
}

fn flood(id: NodeId, agent: &Agent, _world: World<'_>) -> Option<String> {
    (agent.sent[0] > MAX_PACKETS)
        .then(|| format!("{id} still sends {} packets in two seconds", agent.sent[0]))
}

fn wrong_list(id: NodeId, agent: &Agent, world: World<'_>) -> Option<String> {
    let alive: Vec<Identity> =
        world.cluster().peers(id).filter_map(|peer| world.node(peer)?.identity()).collect();
    let listed = &agent.members;
    let same = listed.len() == alive.len() && alive.iter().all(|member| listed.contains(member));
    (!same).then(|| format!("{id} lists {listed:?}, but the others are {alive:?}"))
}
