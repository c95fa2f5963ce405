//! The checks of what programs do: exits, forbidden lines, unreadable answers, and limits.
//!
//! | check | what must hold |
//! |---|---|
//! | `linearizable`, `recovers` | The history is linearizable, and the service resumes after the faults. Other workloads have other checks in place of `linearizable`. |
//! | `every-kind-recovers` | After the faults, operations of each kind succeed again, and are not only refused without a reason. If one kind never succeeds, the run is undecided, and the report shows its most frequent error. |
//! | `final-reads` | A read succeeds in the last phase, and at most two fail after the last one that does. With a bound on losses, the last read of some client must succeed. Otherwise lost writes would go unnoticed, and the run is undecided. |
//! | `keeps-running` | A program exits only in reaction to a disk error, on a disk that a fault has damaged, or as `may-exit` or `restart` allows. It is then started again. After three quick exits on a damaged disk, the node stays stopped. The check also covers a child process that aborts or crashes. No disk error explains a signal such as `SIGSEGV`, or an uncaught programming error, such as a null pointer or an index out of bounds. |
//! | `keeps-working` | No uncaught error ends a thread that the program needs, and no program without a health check has closed all its ports at the end. |
//! | `no-forbidden-lines` | No line matches `never`, except after such a fault of the disk. |
//! | `becomes-ready` | The pattern `ready` matches, and a node that was ready becomes ready again after faults, exits and restarts. Otherwise the run is undecided, and the report shows the end of its log. Without a pattern, a node that never listens makes the sweep undecided, if clients wait for it or others of its group listen. |
//! | `service-recovers` | A container, or a program with a health check or `restart`, works again after the faults, and does not keep exiting. |
//! | `stops-gracefully` | After its stop signal, a container answers the HTTP requests that it has read. |
//! | `faults-meet-clients` | Faults that begin while the clients still wait for the nodes are counted as excused. If all do, the sweep is undecided: lengthen `phases.warm-up`. |
//! | `changes-happen` | Each change begins, and its command exits with status 0 or its program starts again. Otherwise the run is undecided. A change is counted as excused if a fault can have hindered it, or if it has not ended and was due in the last 3 seconds. |
//! | `assertions`, `commands-succeed`, `commands-end` | The assertions of programs hold, and their test commands succeed and end. |
//! | `works-without-faults`,  `stack-recovers`, `writes-kept`, `requests-end`, `executed-once`, `suite-results`, `suite-recovers`, `objectives` | The users and the tests of a stack judge it, as "The resilience report" describes. |
//! | `roles` | The number of nodes with a role stays within `params.roles`. A run in which no node ever has the role is undecided. |
//! | `faults-follow-set-up` | Containers have started when the first fault begins. If their set-up outlasts the chaos phase, the run is undecided. |
//! | `readable-answers` | Answers follow their protocol, and reads return numbers. |
//! | `limits` | Programs can start: a server that exits before it was ever ready ends the run at once. Also, clients follow their format, and all stay within their limits. Otherwise the run is undecided, and its report names the node, the time and the setting. |

use std::sync::Arc;

use stormglass_core::counts::Counts;
use stormglass_core::coverage::Coverage;
use stormglass_core::figure::Figure;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation, ViolationDetails};
use stormglass_subject::log_lines;

use super::changes::ChangesHappen;
use super::excuses::Excuses;
use super::last_words::LastWords;
use super::notes::Notes;
use super::progress::FaultsMeetClients;
use super::readiness::BecomesReady;
use super::roles::RolesAreBounded;
use super::script::ScriptEnds;
use super::services::Services;
use super::system::CheckedSystem;
use super::working;
use super::{assertions, closures, stack, stops};
use crate::system::host::event::Event;
use crate::system::nodes::port;
use crate::system::settings::group::Group;
use crate::system::settings::system::SystemSettings;
use crate::system::workloads::kind::WorkloadKind;

/// An undecided verdict of this check stops the run.
pub(crate) const LIMITS: &str = "limits";

const KEEPS_RUNNING: &str = "keeps-running";
pub(super) const NO_FORBIDDEN_LINES: &str = "no-forbidden-lines";
pub(super) const COMMANDS_SUCCEED: &str = "commands-succeed";
const READABLE_ANSWERS: &str = "readable-answers";
/// The checks whose monitors stop at their first verdict. All others judge each event alone, also those of a test.
pub(crate) const STOPPING: &[&str] =
    &[LIMITS, "becomes-ready", "service-recovers", "changes-happen", "roles", "script"];

/// The monitors that have something to judge with these settings; all of them without settings.
pub(crate) fn of<S: CheckedSystem>(settings: &Arc<SystemSettings>) -> Vec<Box<dyn Monitor<S>>> {
    let mut monitors: Vec<Box<dyn Monitor<S>>> = vec![
        Box::new(KeepsRunning(Excuses::new(), LastWords::default())),
        Box::new(BecomesReady::new(settings)),
        Box::new(Limits {
            notes: Notes::new(settings),
            services: Services::new(settings),
            stack: stack::StackCounts::default(),
            messages: None,
        }),
    ];
    monitors.push(Box::new(working::KeepsWorking::default()));
    let is_listed = settings.groups.is_empty();
    if is_listed || settings.groups.iter().any(|group| !group.never.is_empty()) {
        monitors.push(Box::new(NoForbiddenLines(Excuses::new())));
    }
    if is_listed || settings.client.is_some() {
        monitors.push(Box::new(ReadableAnswers));
        monitors.push(Box::new(FaultsMeetClients::new()));
    }
    if is_listed || settings.groups.iter().any(Group::is_like_container) {
        monitors.push(Box::new(BecomesReady::of_failures()));
    }
    if is_listed || settings.groups.iter().any(|group| group.launch().container.image.is_some()) {
        monitors.push(Box::new(stops::StopsGracefully::default()));
    }
    if is_listed || !settings.changes.is_empty() {
        monitors.push(Box::new(ChangesHappen::new(settings)));
    }
    let mut launches = settings
        .groups
        .iter()
        .map(Group::launch)
        .chain(settings.client.as_ref().and_then(|it| it.launch()))
        .chain(&settings.script);
    if is_listed || settings.script.is_some() {
        monitors.push(Box::new(ScriptEnds::default()));
    }
    if is_listed || launches.any(|launch| launch.has_assertions) {
        monitors.push(Box::new(assertions::AssertionsHold::default()));
    }
    if is_listed || settings.promises.workload == WorkloadKind::Commands {
        monitors.push(Box::new(CommandsSucceed(Excuses::new(), LastWords::default())));
    }
    if is_listed || !settings.roles.is_empty() {
        monitors.push(Box::new(RolesAreBounded::new(settings)));
    }
    monitors.extend(stack::monitors(settings));
    monitors.extend(settings.test.iter().flat_map(|test| closures::monitors(test)));
    monitors
}

fn violation(
    check: &str,
    at: Time,
    summary: String,
    evidence: Vec<String>,
    details: &ViolationDetails,
) -> Verdict {
    details.attach(Violation { at: Some(at), evidence, ..Violation::new(check, summary) }).into()
}

#[derive(Clone)]
struct KeepsRunning(Excuses, LastWords);

impl<S: CheckedSystem> Monitor<S> for KeepsRunning {
    fn name(&self) -> &'static str {
        KEEPS_RUNNING
    }

    fn about(&self) -> &'static str {
        "a program exits only after a fault of its disk, or as `may-exit` allows"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        let offence = if let Event::Exited { facts, .. } = event { Some(*facts) } else { None };
        match (self.0.judge((at, node, event), offence, world), event, self.1.observe(at, node, event)) {
            (true, Event::Exited { what, evidence, facts }, Some(details)) => violation(
                KEEPS_RUNNING,
                at,
                match facts.restart.is_some() && !facts.has_restarts_left {
                    _ if facts.is_out_of_memory => format!("on {node}, {what}"),
                    true => format!("on {node}, {what}, and stays down because it has no restarts left"),
                    false => format!("on {node}, {what}, and no fault explains it"),
                },
                evidence.quoted(),
                &details,
            ),
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.0.coverage)
    }
}

#[derive(Clone)]
struct CommandsSucceed(Excuses, LastWords);

impl<S: CheckedSystem> Monitor<S> for CommandsSucceed {
    fn name(&self) -> &'static str {
        COMMANDS_SUCCEED
    }

    fn about(&self) -> &'static str {
        "a test command exits with status 0, unless a fault of its disk explains another one"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        let offence = if let Event::CommandFailed { facts, .. } = event { Some(*facts) } else { None };
        match (self.0.judge((at, node, event), offence, world), event, self.1.observe(at, node, event)) {
            (true, Event::CommandFailed { what, evidence, .. }, Some(details)) => {
                violation(COMMANDS_SUCCEED, at, format!("on {node}, {what}"), evidence.quoted(), &details)
            }
            _ => Verdict::Ok,
        }
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.0.coverage)
    }
}

#[derive(Clone)]
struct NoForbiddenLines(Excuses);

impl<S: CheckedSystem> Monitor<S> for NoForbiddenLines {
    fn name(&self) -> &'static str {
        NO_FORBIDDEN_LINES
    }

    fn about(&self) -> &'static str {
        "a program logs a line that matches `never` only after a fault of its disk"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        let offence = if let Event::Forbidden { facts, .. } = event { Some(*facts) } else { None };
        match (self.0.judge((at, node, event), offence, world), event) {
            (true, Event::Forbidden { line, pattern, .. }) => {
                let rule = format!("a line matches `{pattern}` ({})", log_lines::stable_words(line));
                let details = ViolationDetails {
                    log_line: Some(line.clone()),
                    ..ViolationDetails::of_rule(rule, &[node])
                };
                violation(
                    NO_FORBIDDEN_LINES,
                    at,
                    format!("{node} {event:?}"),
                    vec![format!("  {line}")],
                    &details,
                )
            }
            _ => Verdict::Ok,
        }
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let unfinished = |&node: &NodeId| Some((node, world.node(node)?.unfinished_forbidden_line()?));
        let lines = world.cluster().nodes().iter().filter_map(unfinished);
        lines.map(|(node, event)| self.on_event(at, node, &event, world)).fold(Verdict::Ok, Verdict::and)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.0.coverage)
    }
}

#[derive(Clone)]
struct ReadableAnswers;

impl<S: CheckedSystem> Monitor<S> for ReadableAnswers {
    fn name(&self) -> &'static str {
        READABLE_ANSWERS
    }

    fn about(&self) -> &'static str {
        "answers follow their protocol, and a read returns a number or nothing"
    }

    fn on_event(&mut self, _: Time, _: NodeId, _: &Event, _: &dyn View<S>) -> Verdict {
        Verdict::Ok
    }

    fn on_client_event(&mut self, at: Time, client: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        match event {
            Event::Unreadable { evidence, .. } => {
                // The reason can quote the answer, so it is no rule.
                let details =
                    ViolationDetails { log_line: Some(evidence.clone()), ..ViolationDetails::default() };
                violation(
                    READABLE_ANSWERS,
                    at,
                    format!("{client} {event:?}"),
                    vec![format!("  {evidence}")],
                    &details,
                )
            }
            _ => Verdict::Ok,
        }
    }
}

/// Ends a run that cannot continue, and collects the notes, the counts of services and the messages of Maelstrom.
#[derive(Clone)]
struct Limits {
    notes: Notes,
    services: Services,
    stack: stack::StackCounts,
    messages: Option<Figure>,
}

impl Limits {
    fn observe(&mut self, at: Time, host: Address, event: &Event) -> Verdict {
        self.notes.observe(at, host, event);
        if let Event::Error(error) = event {
            Verdict::unknown(LIMITS, format!("{host} at {at}: {error}"))
        } else {
            Verdict::Ok
        }
    }
}

impl<S: CheckedSystem> Monitor<S> for Limits {
    fn name(&self) -> &'static str {
        LIMITS
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        self.services.observe(at, node, event, world);
        self.observe(at, node.into(), event)
    }

    fn on_client_event(&mut self, at: Time, client: ClientId, event: &Event, _: &dyn View<S>) -> Verdict {
        self.services.observe_client(client, event);
        self.stack.observe(event);
        self.observe(at, client.into(), event)
    }

    fn on_end(&mut self, _: Time, world: &dyn View<S>) -> Verdict {
        let ports = world.cluster().nodes().iter().filter_map(|&node| world.node(node)?.port());
        self.notes.finish(world);
        self.services.finish(world);
        self.messages = port::figures(ports);
        Verdict::Ok
    }

    fn figures(&self) -> Vec<Figure> {
        self.notes.figures().into_iter().chain(self.messages.clone()).collect()
    }

    fn add_counts(&self, counts: &mut Counts) {
        self.notes.add_counts(counts);
        self.services.add_counts(counts);
        self.stack.add_counts(counts);
    }
}
