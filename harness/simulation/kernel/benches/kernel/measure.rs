//! Measures processor time, memory and instructions, and compares rates.

use std::process::Command;

use cpu_time::ProcessTime;
use stormglass_core::time::Duration;

/// The result of `work`, and the processor time of this process in seconds, which depends little on other processes.
pub fn timed<T>(work: impl FnOnce() -> T) -> (T, f64) {
    let start = ProcessTime::now();
    let done = work();
    (done, start.elapsed().as_secs_f64())
}

/// The speed of one side, for each round.
#[derive(Default)]
pub struct Rates {
    /// Nanoseconds per event.
    nanos: Vec<f64>,
    virtual_rates: Vec<f64>,
}

impl Rates {
    /// Measures a round that covers `span` of virtual time. `work` returns its number of events.
    pub fn add(&mut self, span: Duration, work: impl FnOnce() -> u64) {
        let (events, seconds) = timed(work);
        self.nanos.push(seconds * 1e9 / events as f64);
        self.virtual_rates.push(span.as_secs_f64() / seconds);
    }

    /// The median of the nanoseconds per event.
    pub fn nanos(&self) -> f64 {
        median(self.nanos.clone())
    }

    pub fn best_nanos(&self) -> f64 {
        self.nanos.iter().copied().fold(f64::INFINITY, f64::min)
    }

    /// The median of the virtual seconds per second of processor time.
    pub fn virtual_rate(&self) -> f64 {
        median(self.virtual_rates.clone())
    }

    /// How many times longer an event takes than on the other side: the median of all rounds.
    pub fn times_slower_than(&self, other: &Rates) -> f64 {
        median(self.nanos.iter().zip(&other.nanos).map(|(ours, theirs)| ours / theirs).collect())
    }
}

#[derive(Default)]
pub struct Comparison {
    pub kernel: Rates,
    pub bare: Rates,
}

impl Comparison {
    pub fn print(&self, name: &str, more: &str) {
        println!(
            "{name}   kernel {:5.1} M events/s   bare loop {:5.1}   ratio {:.2} (best rounds {:.2}){more}",
            1e3 / self.kernel.nanos(),
            1e3 / self.bare.nanos(),
            self.bare.times_slower_than(&self.kernel),
            self.bare.best_nanos() / self.kernel.best_nanos(),
        );
    }
}

fn median(mut samples: Vec<f64>) -> f64 {
    samples.sort_by(f64::total_cmp);
    samples[samples.len() / 2]
}

/// The peak memory of this process. Zero if the operating system does not report it.
pub fn peak_mebibytes() -> f64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kibibytes = peak.and_then(|line| line.trim().trim_end_matches(" kB").parse::<f64>().ok());
    kibibytes.unwrap_or(0.0) / 1024.0
}

/// Runs a case of this benchmark once in a new process, optionally with a tool. Returns its output.
pub fn run_in_own_process(tool: &[&str], case: &str) -> Option<String> {
    let output = run(tool, case)?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

/// The instructions per event of a case. `None` if valgrind is not installed.
pub fn instructions(case: &str) -> Option<f64> {
    let output = run(&["valgrind", "--tool=callgrind", "--callgrind-out-file=/dev/null"], case)?;
    let report = String::from_utf8_lossy(&output.stderr);
    let counted = report.lines().find_map(|line| line.split("Collected : ").nth(1))?;
    let events = String::from_utf8_lossy(&output.stdout);
    Some(counted.trim().parse::<f64>().ok()? / events.split(' ').next()?.parse::<f64>().ok()?)
}

fn run(tool: &[&str], case: &str) -> Option<std::process::Output> {
    let me = std::env::current_exe().ok()?;
    let mut words = tool.iter().map(|word| (*word).into()).chain([me.into_os_string()]);
    let output = Command::new(words.next()?).args(words).args(["--once", case]).output().ok()?;
    output.status.success().then_some(output)
}
