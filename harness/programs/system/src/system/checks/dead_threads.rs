//! Finds the reports of threads and tasks that an uncaught exception has ended, while their program went on.

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use crate::system::host::event::Event;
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

    /// Removes the reports of a node that has lost its memory, and returns the messages of those that need its threads to be judged.
    pub(super) fn forget(&mut self, node: NodeId) -> Vec<String> {
        let messages = self.messages.entry(node).or_default();
        let is_open = |it: &Report| !it.is_undisturbed && !it.is_of_request;
        let open =
            Vec::from_iter(messages.iter().filter(|(_, it)| is_open(it)).map(|(message, _)| message.clone()));
        messages.retain(|_, it| !is_open(it));
        open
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
            messages.entry(excerpt(without_numbers(line))).or_insert(Report {
                at,
                on_host,
                is_undisturbed,
                is_of_request,
            });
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
