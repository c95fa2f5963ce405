//! Finds the reports of threads and tasks that an uncaught exception has ended, while their program went on.

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::system::host::event::Event;
use crate::system::host::thread_log::ThreadLog;
use crate::system::output::text::excerpt;
use crate::system::output::text::without_numbers;

/// If the program exits within this time, the report of that exit tells the story.
const BEFORE_EXIT: Duration = Duration::from_secs(1);
/// A run reports this many different messages of a node.
const MOST_MESSAGES: usize = 4;

/// The server of Go reports the panic of a handler with these words.
const OF_REQUEST: &str = "http: panic serving ";

/// Where a report has its message.
#[derive(Clone, Copy)]
enum Message {
    InFirstLine,
    InNextLine,
    AfterTraceback,
    AfterFrames,
}

#[derive(Clone, Default)]
pub(super) struct DeadThreads {
    /// The reports whose messages are still to come.
    open: SortedMap<NodeId, (Time, Message)>,

    messages: SortedMap<NodeId, SortedMap<String, Report>>,
}

/// The first report with one message.
#[derive(Clone, Copy)]
pub(super) struct Report {
    pub(super) at: Time,
    /// The same by the clock of its host.
    pub(super) on_host: Time,
    /// Whether all programs had started, and nothing had happened that could cause an error.
    pub(super) is_undisturbed: bool,
    /// Whether its runtime says that the thread has served one request.
    pub(super) is_of_request: bool,
    /// If its thread was seen to end: whether that was older than the first connection of its host.
    pub(super) was_early: Option<bool>,
    /// Whether a thread was seen to begin later.
    pub(super) has_successor: bool,
    /// Whether a fault has since ended its program.
    pub(super) is_interrupted: bool,
}

impl Report {
    /// Whether a fault has ended its program before anything showed what kind of thread it has lost.
    pub(super) fn is_unjudged(&self) -> bool {
        let is_told = self.is_undisturbed
            || self.is_of_request
            || self.was_early.is_some_and(|it| it || self.has_successor);
        self.is_interrupted && !is_told
    }
}

/// Returns the fields `on_host` and `is_undisturbed` of a report that ends now.
type Circumstances<'c> = &'c dyn Fn() -> (Time, bool);

impl DeadThreads {
    pub(super) fn observe(
        &mut self,
        at: Time,
        node: NodeId,
        event: &Event,
        circumstances: Circumstances<'_>,
    ) {
        match event {
            Event::Output(line) => self.read(at, node, line, circumstances),
            Event::Exited { .. } | Event::CommandFailed { .. } => {
                self.messages.entry(node).or_default().retain(|_, first| at.since(first.at) > BEFORE_EXIT);
            }
            _ => {}
        }
    }

    /// Notes what has become of the threads, for `threads` knows nothing of them after a crash.
    pub(super) fn follow<'t>(&mut self, threads: impl Fn(NodeId) -> Option<&'t ThreadLog>) {
        for (&node, messages) in self.messages.iter_mut() {
            for report in messages.values_mut().filter(|it| !it.is_interrupted) {
                let Some(threads) = threads(node) else { continue };
                report.was_early = report.was_early.max(threads.ended_at(report.on_host));
                report.has_successor = threads.last_begin > report.on_host;
            }
        }
    }

    pub(super) fn interrupt(&mut self, node: NodeId) {
        self.messages.entry(node).or_default().values_mut().for_each(|it| it.is_interrupted = true);
    }

    pub(super) fn of(&self, node: NodeId) -> impl Iterator<Item = (&String, &Report)> {
        self.messages.get(&node).into_iter().flat_map(SortedMap::iter)
    }

    fn read(&mut self, at: Time, node: NodeId, line: &str, circumstances: Circumstances<'_>) {
        let open = self.open.remove(&node).filter(|&(began, _)| at.since(began) <= BEFORE_EXIT);
        let next = match (report_at(line), open) {
            (Some(Message::InFirstLine), _) => None,
            (Some(message), _) => Some((at, message)),
            (None, None) => return,
            (None, Some((began, Message::AfterTraceback))) if line.ends_with("(most recent call last):") => {
                Some((began, Message::AfterFrames))
            }
            (None, Some((_, Message::AfterTraceback))) => open,
            (None, Some((_, Message::AfterFrames))) if line.starts_with(' ') => open,
            (None, Some(_)) => None,
        };
        self.open.extend(next.map(|it| (node, it)));
        let messages = self.messages.entry(node).or_default();
        if next.is_none() && messages.len() < MOST_MESSAGES {
            let ((on_host, is_undisturbed), is_of_request) = (circumstances(), line.contains(OF_REQUEST));
            let report = Report {
                at,
                on_host,
                is_undisturbed,
                is_of_request,
                was_early: None,
                has_successor: false,
                is_interrupted: false,
            };
            let first = messages.entry(excerpt(without_numbers(line))).or_insert(report);
            if first.is_unjudged() {
                *first = report;
            }
        }
    }
}

/// Whether Java, Go, Python, Rust or Ruby begins such a report with this line.
fn report_at(line: &str) -> Option<Message> {
    let thread = line.strip_prefix("Exception in thread ");
    let panic = line.strip_prefix("thread '").filter(|rest| rest.contains(" panicked at "));
    if thread.is_some_and(|rest| rest.starts_with('"'))
        || line.contains(OF_REQUEST)
        || panic.is_some_and(|rest| !rest.ends_with(':'))
    {
        Some(Message::InFirstLine)
    } else if thread.is_some()
        || line.starts_with("Exception ignored in thread started by")
        || line.ends_with("Task exception was never retrieved")
    {
        Some(Message::AfterTraceback)
    } else {
        let is_ruby = line.starts_with("#<Thread:") && line.contains("> terminated with exception");
        (is_ruby || panic.is_some()).then_some(Message::InNextLine)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn messages(log: &str) -> Vec<String> {
        let mut threads = DeadThreads::default();
        log.lines().for_each(|line| threads.read(Time::ZERO, NodeId(1), line, &|| (Time::ZERO, false)));
        threads.messages.into_values().flatten().map(|(message, _)| message).collect()
    }

    #[test]
    fn each_runtime_has_its_message() {
        let traceback = "Traceback (most recent call last):\n  File \"a.py\", line 3, in run\n";
        for (head, message) in [
            (&format!("Exception in thread Thread-1 (run):\n{traceback}")[..], "KeyError: 'x'"),
            (&format!("Task exception was never retrieved\nfuture: <Task>\n{traceback}"), "KeyError: 'x'"),
            ("", "Exception in thread \"sender\" java.lang.NullPointerException"),
            ("thread 'worker' (7) panicked at src/a.rs:3:5:\n", "no entry found for key"),
            ("", "thread 'worker' panicked at 'no leader', src/a.rs:3:5"),
            (
                "#<Thread:0x1 a.rb:1 run> terminated with exception (report_on_exception is true):\n",
                "a.rb:1: no (KeyError)",
            ),
        ] {
            assert_eq!(messages(&format!("starts\n{head}{message}\ngoes on")), [message]);
        }
        assert!(
            messages(&format!("retrying after\n{traceback}KeyError: 'x'\nException in thread pool\ndone"))
                .is_empty()
        );
    }
}
