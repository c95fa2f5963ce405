//! The check that a program which keeps running has not lost a thread that it needs, or all of its ports.

use stormglass_core::counts::Counts;
use stormglass_core::finding::{Note, Sign};
use stormglass_core::id::NodeId;
use stormglass_core::monitor::{Monitor, View};
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation, ViolationDetails};
use stormglass_explore::log_lines::stable_words;

use super::dead_threads::{DeadThreads, Report};
use super::readiness::TIME_TO_START;
use super::system::CheckedSystem;
use crate::system::host::event::Event;
use crate::system::nodes::ProgramNode;

const CHECK: &str = "keeps-working";

#[derive(Clone, Default)]
pub(super) struct KeepsWorking {
    threads: DeadThreads,
    ready: SortedSet<NodeId>,
    /// Whether an operator has acted, or a program has exited.
    is_disturbed: bool,

    notes: Counts,
}

impl<S: CheckedSystem> Monitor<S> for KeepsWorking {
    fn name(&self) -> &'static str {
        CHECK
    }

    fn about(&self) -> &'static str {
        "a program that keeps running loses no thread to an uncaught error, and does not close all its ports"
    }

    fn on_event(&mut self, at: Time, id: NodeId, event: &Event, world: &dyn View<S>) -> Verdict {
        self.ready.extend(matches!(event, Event::Ready).then_some(id));
        self.is_disturbed |= matches!(event, Event::Change(..) | Event::Exited { .. });
        let circumstances = || {
            let is_calm = !self.is_disturbed && world.disturbances().is_empty() && !world.loses_messages();
            let has_started = world.cluster().nodes().iter().all(|it| self.ready.contains(it));
            (world.node(id).map_or(Time::ZERO, |it| it.host.threads.now), is_calm && has_started)
        };
        self.threads.observe(at, id, event, &circumstances);
        self.threads.follow(|id| Some(&world.node(id)?.host.threads));
        Verdict::Ok
    }

    fn on_crash(&mut self, _: Time, id: NodeId, _: &dyn View<S>) -> Verdict {
        self.threads.interrupt(id);
        Verdict::Ok
    }

    fn on_end(&mut self, at: Time, world: &dyn View<S>) -> Verdict {
        let mut verdict = Verdict::Ok;
        self.threads.follow(|id| Some(&world.node(id)?.host.threads));
        for &id in world.cluster().nodes() {
            // The tests of a suite may provoke errors on purpose.
            let Some(node) = world.node(id).filter(|it| !it.is_suite() && !world.is_damaged(id)) else {
                continue;
            };
            for (message, report) in self.threads.of(id) {
                verdict = verdict.and(judge_thread((id, node), message, report, &mut self.notes));
            }

            let is_calm = world.calm_since().is_some_and(|calm| calm + TIME_TO_START <= at);
            if is_calm
                && node.is_running()
                && !node.is_stopping()
                && !node.has_script()
                && node.has_closed_ports()
                && node.launch().health.is_none()
            {
                let (name, evidence) = (node.group_name(), node.evidence());
                let summary = format!("{id} still runs at the end, but has closed all its ports");
                let violation =
                    Violation { at: Some(at), evidence: evidence.quoted(), ..Violation::new(CHECK, summary) };
                verdict = verdict
                    .and(identified(format!("`{name}` closes all its ports"), id).attach(violation).into());
            }
        }
        verdict
    }

    fn add_counts(&self, counts: &mut Counts) {
        counts.add(&self.notes);
    }
}

/// A program that serves each request on a thread of its own starts further ones, and had none of them before its first connection.
fn judge_thread(
    (id, node): (NodeId, &ProgramNode),
    message: &str,
    report: &Report,
    notes: &mut Counts,
) -> Verdict {
    let (name, Report { was_early, has_successor, .. }) = (node.group_name(), *report);
    let is_open = report.is_unjudged();
    unjudged(name, message).add_unless(!is_open, notes);
    if is_open {
        return Verdict::Ok;
    }

    let what = match (was_early, has_successor) {
        _ if report.is_undisturbed => "without any fault, an uncaught error ends a thread or a task",
        (Some(true), false) if !report.is_of_request => {
            "an uncaught error ends a thread, and none takes its place"
        }
        _ if report.is_of_request || (was_early, has_successor) == (Some(false), true) => {
            let text =
                format!("in `{name}`, an uncaught error has ended the thread of a request under a fault");
            Sign::FailedRequestThread.note(name, text).quoting(message).add_to(notes);
            return Verdict::Ok;
        }
        _ => {
            let text = format!(
                "in `{name}`, an uncaught error has ended a thread or a task, and nothing shows that its work goes on; catch it"
            );
            Note { text, ..unjudged(name, message) }.add_to(notes);
            return Verdict::Ok;
        }
    };
    let violation = Violation {
        at: Some(report.at),
        evidence: vec![format!("  {message}")],
        ..Violation::new(CHECK, format!("on {id}, {what}"))
    };
    identified(format!("`{name}` loses a thread ({})", stable_words(message)), id).attach(violation).into()
}

/// The doubt that remains if no run judges this error.
fn unjudged(name: &str, message: &str) -> Note {
    let text = format!(
        "in `{name}`, an uncaught error has ended a thread or a task, and in each such run a fault has restarted it later; catch it, or run more seeds"
    );
    Sign::DeadThread.note(format!("{name} {}", checksum(message)), text).quoting(message)
}

fn identified(rule: String, node: NodeId) -> ViolationDetails {
    ViolationDetails { finding: Some(rule.clone()), ..ViolationDetails::of_rule(rule, &[node]) }
}

/// It tells errors apart in a note, which no quote may do.
fn checksum(message: &str) -> String {
    format!("{:04x}", crc32fast::hash(stable_words(message).as_bytes()) as u16)
}
