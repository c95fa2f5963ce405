//! Tests whether what a script waits for has happened, and says what it has seen instead.

use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::CausalId;
use stormglass_core::system::Role;
use stormglass_core::time::{Duration, Time};
use stormglass_kernel::{Director, Held};

use super::names::Names;
use super::step::{Goal, Lines};
use crate::system::host::cluster_state::ClusterState;
use crate::system::host::context::HostSystem;
use crate::system::host::event::{Failure, Message};
use crate::system::host::journal::{Entry, Journal};
use crate::system::nodes::ProgramNode;
use crate::system::output::text::excerpt;

#[derive(Clone)]
pub(super) struct Wait {
    /// The question that it answers; `None` for the wait before the start of the script.
    pub(super) question: Option<u64>,
    pub(super) goal: Goal,
    pub(super) place: Option<String>,
    /// Where it continues in the journal.
    pub(super) position: usize,
    /// Earlier health checks do not count.
    pub(super) changed: Time,
    pub(super) began: Time,
    pub(super) deadline: Time,
}

/// The end of a wait.
pub(super) struct Found {
    pub(super) answer: String,
    /// A line for the story.
    pub(super) story: Option<String>,
}

/// The held messages that the script has seen, in the order of their numbers, each with whether `next` has returned it.
#[derive(Clone, Default)]
pub(super) struct Messages(Vec<(CausalId, bool)>);

pub(super) fn journal<'d>(world: &'d mut Director<'_, impl HostSystem>) -> &'d mut Journal {
    &mut world.commons().state::<ClusterState>().journal
}

impl Wait {
    pub(super) fn poll(
        &mut self,
        messages: &mut Messages,
        names: Names<'_>,
        world: &mut Director<'_, impl HostSystem<Node = ProgramNode>>,
    ) -> Option<Found> {
        let (answer, story) = match &self.goal {
            Goal::Role(role, among) => {
                let node = world.steps().holder(role, among.as_deref())?;
                (names.of(node.into()), Some(format!("sees that {node} is {role}")))
            }
            Goal::Line(_) | Goal::Event(_) => {
                match journal(world)
                    .find(&mut self.position, |host, entry| self.goal.fits(host, entry))?
                    .take()?
                {
                    (host, Entry::Line(line)) => {
                        let story = format!("sees that {host} has logged `{}`", excerpt(&line));
                        (line, Some(story))
                    }
                    (host, Entry::Event { json, text, .. }) => (
                        format!("{} {json}", names.of(host)),
                        Some(format!("sees {} of {host}", excerpt(text))),
                    ),
                }
            }
            Goal::Ready(nodes) => {
                let is_ready = nodes.iter().all(|&node| self.hindrance(world.node(node)).is_none());
                let names = || Vec::from_iter(nodes.iter().map(NodeId::to_string)).join(", ");
                return is_ready.then(|| Found {
                    answer: String::new(),
                    story: Some(format!("sees ready: {}", names())),
                });
            }
            Goal::Point(watch, text) => {
                let node = world.steps().reached(*watch)?;
                (names.of(node.into()), Some(format!("continues {text}, on {node}")))
            }
            Goal::Message(fault) => {
                (listed(world, *fault).find_map(|held| messages.line(&held, names, true))?, None)
            }
            Goal::StormEnd(storm) => {
                return world.steps().has_ended(*storm).then(|| Found { answer: String::new(), story: None });
            }
        };
        Some(Found { answer: answer + "\n", story })
    }

    /// Why a node is not ready, if it is not. `None` stands for one that is down.
    fn hindrance(&self, node: Option<&ProgramNode>) -> Option<String> {
        let Some(node) = node else { return Some("is down".to_owned()) };
        match node.awaits() {
            _ if self.question.is_some() && node.is_silent_closure() => Some("listens on no port".to_owned()),
            Some(awaited) => Some(format!("waits for {}", awaited.what)),
            None if node.role() == Role::STOPPED => Some("has stopped".to_owned()),
            None => node
                .last_probe()
                .filter(|&probe| probe < self.changed)
                .map(|_| "waits for its next health check".to_owned()),
        }
    }

    /// The failure at its deadline.
    pub(super) fn failure(&self, world: &mut Director<'_, impl HostSystem<Node = ProgramNode>>) -> Failure {
        let mut seen = Vec::new();
        let what = match &self.goal {
            Goal::Role(role, _) => format!("a node with the role `{}`", excerpt(role)),
            Goal::Line(Lines { hosts, text, .. }) => {
                for &host in hosts {
                    let last =
                        journal(world).last(|other, entry| other == host && matches!(entry, Entry::Line(_)));
                    seen.extend(last.map(|(_, line)| format!("{host} logged `{}`", excerpt(line.text()))));
                }
                format!("the moment when {text}")
            }
            Goal::Event(kind) => format!("an event of the type `{kind}`"),
            Goal::Ready(nodes) => {
                let why = |&node: &NodeId| Some(format!("{node} {}", self.hindrance(world.node(node))?));
                seen.extend(nodes.iter().filter_map(why));
                "its nodes to be ready".to_owned()
            }
            Goal::Point(_, text) => format!("the moment {text}"),
            Goal::Message(_) => "a held message".to_owned(),
            Goal::StormEnd(_) => "the end of its storm".to_owned(),
        };
        let early = journal(world).last(|host, entry| self.goal.fits(host, entry));
        seen.extend(
            early.map(|(host, it)| {
                format!("`{}` of {host}, before a fault began or ended", excerpt(it.text()))
            }),
        );
        let text = format!("the script has waited {} for {what}", self.deadline.since(self.began));
        given_up(Failure { evidence: seen, ..Failure::new(&text, self.place.as_deref()) }, world)
    }
}

/// Completes the failure of a wait, whose evidence is what it has last seen.
pub(super) fn given_up(mut failure: Failure, world: &mut Director<'_, impl HostSystem>) -> Failure {
    let seen = failure.evidence.drain(..).chain([world.steps().describe_roles()]);
    let help = "if it only takes longer, raise the patience of the script".to_owned();
    failure.evidence = seen.map(|it| format!("last seen: {it}")).chain([help]).collect();
    failure
}

impl Goal {
    fn fits(&self, host: Address, entry: &Entry) -> bool {
        match (self, entry) {
            (Goal::Line(lines), _) => lines.fits(host, entry),
            (Goal::Event(wanted), Entry::Event { kind, .. }) => wanted == kind,
            _ => false,
        }
    }

    /// How much longer than the patience it may take. A health check can have a long interval.
    pub(super) fn allowance(&self, names: Names<'_>) -> Duration {
        let Goal::Ready(nodes) = self else { return Duration::ZERO };
        let groups = nodes.iter().map(|&node| &names.0.settings.groups[names.0.layout.position(node).0]);
        groups
            .filter_map(|it| it.launch().health.as_ref())
            .map(|check| check.interval)
            .max()
            .unwrap_or_default()
    }
}

impl Lines {
    pub(super) fn fits(&self, host: Address, entry: &Entry) -> bool {
        matches!(entry, Entry::Line(line) if self.hosts.contains(&host) && self.pattern.matches(line))
    }
}

/// The messages of a hold, without mere acknowledgements.
fn listed<'d>(
    world: &'d mut Director<'_, impl HostSystem>,
    fault: usize,
) -> impl Iterator<Item = Held<&'d Message>> {
    world.held(fault).filter(|it| !matches!(it.message.details(), stormglass_core::trace::Details::Routine))
}

impl Messages {
    pub(super) fn id(&self, number: usize) -> Result<CausalId, String> {
        self.0
            .get(number)
            .map(|&(id, _)| id)
            .ok_or_else(|| format!("the script has seen no message {number}"))
    }

    /// A line for each message that this fault holds.
    pub(super) fn lines(
        &mut self,
        fault: usize,
        names: Names<'_>,
        world: &mut Director<'_, impl HostSystem>,
    ) -> String {
        listed(world, fault).filter_map(|held| Some(self.line(&held, names, false)? + "\n")).collect()
    }

    /// Its number, sender, receiver and content. `None` if it `is_next` for the second time.
    fn line(&mut self, held: &Held<&Message>, names: Names<'_>, is_next: bool) -> Option<String> {
        let number = self.0.iter().rposition(|&(id, _)| id == held.id).unwrap_or_else(|| {
            self.0.push((held.id, false));
            self.0.len() - 1
        });
        let is_repeated = is_next && std::mem::replace(&mut self.0[number].1, true);
        (!is_repeated)
            .then(|| format!("{number} {} {} {:?}", names.of(held.from), names.of(held.to), held.message))
    }
}
