//! What the hosts of a stack report to its users: their calls, their logs, whether they are well, and how the test suite has ended.

use super::printed_results::{marks_a_failed_test, sums_up_a_failure};
use stormglass_core::id::Address;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Time;
use stormglass_files::programs::rehearsed;
use stormglass_linux::Exit;
use stormglass_plan::secrets::checksum;

use super::event::Event;
use super::open_files::OpenFiles;
use super::wiretap::Wiretap;

/// Later lines of logs are not kept for stories.
const MOST_HAPPENINGS: usize = 20_000;
/// This many of the last lines of a suite are kept.
const LAST_LINES: usize = 400;
/// A runner prints its summary within this many lines of its end.
const SUMMARY_LINES: usize = 8;

#[derive(Clone, Default)]
pub(crate) struct StackState {
    pub(crate) wiretap: Wiretap,
    /// The node whose step this is.
    pub(crate) current: Option<Address>,
    pub(crate) happenings: Vec<Happening>,
    pub(crate) last_lines: SortedMap<Address, String>,
    /// When the nodes have synced a file.
    pub(crate) syncs: Vec<(Time, Address)>,
    /// The nodes that wait for something, such as their next health check, and those that have done so since the set-up.
    pub(crate) unsteady: SortedSet<Address>,
    pub(crate) were_unsteady: SortedSet<Address>,
    /// When a caller has last tried an address that a container has left, with both of them.
    pub(crate) old_address: Option<(Time, Address, Address)>,
    /// What services have lacked in the rehearsal, while users or tests waited for them.
    pub(crate) lacks: SortedSet<(Address, Lack)>,
    pub(crate) suite: Suite,
    pub(crate) open_files: SortedMap<Address, OpenFiles>,
    /// When the health check of each ready node was last judged, and when each node has exited the last two times.
    pub(crate) probed: SortedMap<Address, Time>,
    exits: SortedMap<Address, [Time; 2]>,
}

/// What the simulation does not have.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lack {
    /// A name or an address outside of the project.
    Host(String),
    /// A system call, or a special file.
    Call(String),
    /// A volume for the folder in which a program has synced a file.
    Volume(String),
}

/// Something that a node has logged or undergone.
#[derive(Clone)]
pub(crate) struct Happening {
    pub(crate) at: Time,
    pub(crate) host: Address,
    pub(crate) text: String,
    pub(crate) is_log: bool,
}

#[derive(Clone, Default)]
pub(crate) struct Suite {
    /// The users set this, and the node of the suite follows it.
    pub(crate) wanted: Wanted,
    /// The last one may still run.
    pub(crate) passes: Vec<Pass>,
    /// Whether all services refuse its connections.
    pub(crate) is_refused: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Wanted {
    #[default]
    Stopped,
    Running,
    Held,
}

/// One run of the test suite.
#[derive(Clone, Default)]
pub(crate) struct Pass {
    pub(crate) began: Time,
    pub(crate) ended: Option<Time>,
    /// `None` if it was killed.
    pub(crate) exit: Option<Exit>,
    /// Each test of its JUnit files, with its message if it has failed.
    pub(crate) tests: Vec<(String, Option<String>)>,
    pub(crate) skipped: Vec<String>,
    pub(crate) output: Vec<String>,
}

impl StackState {
    /// Whether all nodes are ready, have had a health check since `calm`, and have not just been exiting again and again.
    pub(crate) fn is_steady(&self, calm: Time, now: Time) -> bool {
        let may_loop =
            |&[before, last]: &[Time; 2]| before > calm && now.since(last) <= last.since(before) * 2;
        self.unsteady.is_empty()
            && self.probed.values().all(|&at| at >= calm)
            && !self.exits.values().any(may_loop)
    }

    /// Whether a request of users or tests may be waiting for this host.
    pub(crate) fn serves_users(&self, host: Address, is_user: &dyn Fn(Address) -> bool) -> bool {
        let (open, mut waiting) = (Vec::from_iter(self.wiretap.open()), vec![host]);
        while let Some(call) =
            open.iter().find(|it| waiting.contains(&it.callee) && !waiting.contains(&it.caller))
        {
            waiting.push(call.caller);
        }
        waiting.into_iter().any(is_user)
    }

    /// The current node reports an event.
    pub(crate) fn note(&mut self, event: &Event, at: Time) {
        let Some(host) = self.current.filter(|_| self.wiretap.is_recording) else { return };
        if matches!(event, Event::Exited { .. }) {
            let exits = self.exits.entry(host).or_insert([Time::ZERO; 2]);
            *exits = [exits[1], at];
        }
        match event {
            Event::Output(line) => {
                self.last_lines.insert(host, line.clone());
                if self.happenings.len() < MOST_HAPPENINGS {
                    self.happenings.push(Happening { at, host, text: line.clone(), is_log: true });
                }
            }
            Event::Ready
            | Event::Exited { .. }
            | Event::Unhealthy(_)
            | Event::Platform(_)
            | Event::Down(_)
            | Event::Dropped { .. }
            | Event::Overdue(..)
            | Event::Stopped => {
                self.happenings.push(Happening { at, host, text: format!("{event:?}"), is_log: false });
            }
            _ => {}
        }
    }
}

impl Suite {
    pub(crate) fn running(&mut self) -> Option<&mut Pass> {
        self.passes.last_mut().filter(|pass| pass.ended.is_none())
    }

    pub(crate) fn is_busy(&self) -> bool {
        self.wanted != Wanted::Stopped || self.passes.last().is_some_and(|pass| pass.ended.is_none())
    }
}

impl Pass {
    pub(crate) fn add_line(&mut self, line: &str) {
        if self.output.len() >= 2 * LAST_LINES {
            self.output.drain(..LAST_LINES);
        }
        self.output.extend(Some(line.to_owned()).filter(|it| !it.trim().is_empty()));
    }

    /// A test that has passed in the rehearsal fails if it no longer runs.
    pub(crate) fn fail_missing_tests(
        &mut self,
        mut skipped: Vec<String>,
        (suite, rehearsed): (&str, Option<&rehearsed::Suite>),
    ) {
        self.skipped.clone_from(&skipped);
        let Some(rehearsed::Suite { passing, skips, .. }) = rehearsed else { return };
        if let Some((now, usual)) = self.printed_skips().zip(*skips).filter(|(now, usual)| now > usual)
            && self.has_passed()
        {
            let why = format!("it skips {now} of its tests, and {usual} without faults");
            self.tests.push((suite.to_owned(), Some(why)));
        }
        skipped.retain(|name| {
            passing.contains(&checksum(name)) && self.tests.iter().all(|(own, _)| own != name)
        });
        let why = "it passes without faults, and is now skipped";
        self.tests.extend(skipped.into_iter().map(|name| (name, Some(why.to_owned()))));
        if self.has_passed() && self.tests.len() < passing.len() {
            let why = format!("it has {} tests, and {} without faults", self.tests.len(), passing.len());
            self.tests.push(("the JUnit report".to_owned(), Some(why)));
        }
    }

    /// Some runners exit with 0 whatever their tests do.
    pub(crate) fn has_passed(&self) -> bool {
        self.exit == Some(Exit::Status(0)) && self.failed_tests().next().is_none() && !self.prints_failure()
    }

    /// Without a JUnit file: whether its output reports a failure, or that no test has run. A pipe such as `| tee` hides the status of a runner.
    fn prints_failure(&self) -> bool {
        let is_summary = self.output.iter().rev().take(SUMMARY_LINES).any(|it| sums_up_a_failure(it));
        self.tests.is_empty() && (is_summary || self.output.iter().any(|it| marks_a_failed_test(it)))
    }

    /// Without a JUnit file: how many tests it has skipped or expected to fail, by its last lines.
    pub(crate) fn printed_skips(&self) -> Option<u32> {
        let skips = |part: &str| {
            let part = part.to_lowercase();
            match Vec::from_iter(part.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()))[..]
            {
                [.., count, "skipped" | "skips" | "pending" | "xfailed" | "todo"]
                | ["skipped" | "skip" | "todo", count]
                | ["ok", "skipped", count]
                | [.., "expected", "failures", count]
                | [count, "skipped" | "xfailed", "in", ..]
                | [count, "skipped", _] => count.parse::<u32>().ok(),
                _ => None,
            }
        };
        let of_line =
            |line: &String| line.split([',', '|', 'ℹ']).filter_map(skips).fold(0, u32::saturating_add);
        let counts = self.output.iter().rev().take(SUMMARY_LINES).map(of_line);
        (self.tests.is_empty() && self.skipped.is_empty()).then(|| counts.max().unwrap_or(0))
    }

    pub(crate) fn failed_tests(&self) -> impl Iterator<Item = (&str, &str)> {
        self.tests.iter().filter_map(|(name, failure)| Some((&name[..], failure.as_deref()?)))
    }

    /// The lines that say best what has failed.
    pub(crate) fn complaints(&self) -> Vec<String> {
        let named = Vec::from_iter(self.failed_tests().take(3).map(|(name, why)| format!("{name}: {why}")));
        let marks = ["FAIL", "ERROR ", "not ok", "--- FAIL", "E  ", "✕", "✖", "AssertionError"];
        let marked = self.output.iter().filter(|line| {
            marks_a_failed_test(line) || marks.iter().any(|it| line.trim_start().starts_with(it))
        });
        let last = |lines: Vec<&String>, most: usize| {
            Vec::from_iter(lines[lines.len().saturating_sub(most)..].iter().map(|&it| it.clone()))
        };
        let mut marked = Vec::from_iter(marked);
        // The first line of an error has its message, and a summary follows at the end.
        marked.drain(marked.len().min(2)..marked.len().saturating_sub(2).max(marked.len().min(2)));
        [named, last(marked, 4), last(self.output.iter().collect(), 6)]
            .into_iter()
            .find(|lines| !lines.is_empty())
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_summaries_of_runners_say_how_many_tests_they_have_skipped() {
        for (line, skips) in [
            ("OK (skipped=2)", 2),
            ("===== 3 passed, 2 skipped in 0.12s =====", 2),
            ("3 passed, 2 skipped, 1 warning in 0.12s", 2),
            ("Tests:       2 skipped, 3 passed, 5 total", 2),
            ("      Tests  3 passed | 2 skipped (5)", 2),
            ("1 passed, 1 skipped, 2 xfailed in 0.12s", 3),
            ("OK (expected failures=1)", 1),
            ("ℹ skipped 2", 2),
            ("  2 pending", 2),
            ("5 runs, 7 assertions, 0 failures, 0 errors, 2 skips", 2),
            ("[INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 2", 2),
            ("3 passed in 0.12s", 0),
            ("the import has skipped 2 rows, and 2 pending orders remain", 0),
        ] {
            let pass = Pass { output: vec![line.to_owned()], ..Pass::default() };
            assert_eq!(pass.printed_skips(), Some(skips), "{line}");
        }
    }
}
