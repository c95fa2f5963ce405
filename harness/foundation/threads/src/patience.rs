//! A limit on real time that the load of the machine does not use up.
//!
//! CPU time would never end a deadlock. So this counts real time, without the share in which this process and its descendants were ready
//! to run and got no core. Only Linux tells that share; elsewhere all time counts.

use std::fs;
use std::time::Duration;

/// The scheduler is asked this often within the limit. The first part counts in full, so that a short wait reads no file.
const PARTS: u32 = 8;

/// How much longer to wait for code that may never return.
#[derive(Clone, Debug)]
pub struct Patience {
    left: Duration,
    part: Duration,
    /// The time since `threads` was read.
    uncounted: Duration,
    threads: Vec<ThreadTimes>,
}

/// For how many nanoseconds a thread has run, and has waited for a core.
#[derive(Clone, Copy, Debug, Default)]
struct ThreadTimes {
    id: u64,
    ran: u64,
    queued: u64,
}

impl Patience {
    /// Patience for this long on an idle machine.
    #[must_use]
    pub fn new(limit: Duration) -> Patience {
        Patience { left: limit, part: limit / PARTS, uncounted: Duration::ZERO, threads: Vec::new() }
    }

    /// The longest useful wait between two calls of [`Patience::ends_after`].
    #[must_use]
    pub const fn interval(&self) -> Duration {
        self.part
    }

    /// Counts the real time since the last call, and returns whether the limit is reached.
    pub fn ends_after(&mut self, waited: Duration) -> bool {
        self.uncounted += waited;
        if self.uncounted >= self.part {
            let mut threads = Vec::new();
            read_threads("self", &mut threads);
            self.count(threads);
        }
        self.left <= self.part / 2
    }

    fn count(&mut self, threads: Vec<ThreadTimes>) {
        let (passed, mut ran, mut queued) = (std::mem::take(&mut self.uncounted), 0, 0);
        for now in threads.iter().filter(|_| !self.threads.is_empty()) {
            let before = self.threads.iter().find(|it| it.id == now.id).copied().unwrap_or_default();
            ran += now.ran.saturating_sub(before.ran);
            queued += now.queued.saturating_sub(before.queued);
        }
        // Threads that mostly sleep have lost no more than the time for which they were queued.
        let lost =
            passed.mul_f64(queued as f64 / (ran + queued).max(1) as f64).min(Duration::from_nanos(queued));
        self.left = self.left.saturating_sub(passed.saturating_sub(lost));
        self.threads = threads;
    }
}

/// Adds the threads of a process and of its descendants. Any of them can end meanwhile.
fn read_threads(process: &str, threads: &mut Vec<ThreadTimes>) {
    let Ok(tasks) = fs::read_dir(format!("/proc/{process}/task")) else { return };
    for task in tasks.flatten() {
        let read = |name: &str| fs::read_to_string(task.path().join(name)).unwrap_or_default();
        let line = format!("{} {}", task.file_name().display(), read("schedstat"));
        let mut numbers = line.split_whitespace().map_while(|word| word.parse().ok());
        if let (Some(id), Some(ran), Some(queued)) = (numbers.next(), numbers.next(), numbers.next()) {
            threads.push(ThreadTimes { id, ran, queued });
        }
        for child in read("children").split_whitespace() {
            read_threads(child, threads);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many milliseconds of the next second count, if each thread runs and is queued for these in every second.
    fn counted(threads: u64, ran: u64, queued: u64) -> u128 {
        let mut patience = Patience::new(Duration::from_secs(8));
        for millis in [5_000_000, 6_000_000] {
            patience.uncounted = Duration::from_secs(1);
            patience.count(
                (0..threads)
                    .map(|id| ThreadTimes { id, ran: ran * millis, queued: queued * millis })
                    .collect(),
            );
        }
        7_000 - patience.left.as_millis()
    }

    #[test]
    fn only_the_wait_for_a_core_does_not_count() {
        assert_eq!(counted(1, 1_000, 0), 1_000, "a loop on an idle machine");
        assert_eq!(counted(1, 125, 875), 125, "a loop on a busy machine");
        assert_eq!(counted(8, 250, 750), 250, "eight jobs on two cores");
        assert_eq!(counted(1, 0, 3), 997, "a deadlock on a busy machine");
        assert_eq!(counted(0, 0, 0), 1_000, "another operating system");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn the_threads_of_children_are_read_where_linux_lists_them() {
        let mut child =
            std::process::Command::new("cat").stdin(std::process::Stdio::piped()).spawn().unwrap();
        let mut threads = Vec::new();
        read_threads("self", &mut threads);
        child.wait().unwrap();
        let is_listed = ["children", "schedstat"]
            .iter()
            .all(|name| fs::read(format!("/proc/thread-self/{name}")).is_ok());
        assert_eq!(threads.iter().any(|it| it.id == u64::from(child.id())), is_listed);
    }
}
