//! Runs a task: starts a worker process for what is missing of it, and publishes the results.
//!
//! If a range ends its worker, each half is tried in another process, until the seed is known. That seed is then a failure like any
//! other. Nothing is published of a range that is interrupted.

use std::io::{self, BufRead, BufReader};
use std::ops::Range;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use stormglass_core::random::Seed;
use stormglass_report::Summary;
use stormglass_threads::Patience;

use crate::fleet::build::program;
use crate::fleet::folder::{RangeOutcome, RangeResult};
use crate::fleet::ranges::halves;
use crate::fleet::worker::Message;
use crate::fleet::{FleetError, Folder, Task};

/// How long a worker may take for one seed. A loop that waits for virtual time never ends.
const PATIENCE: Duration = Duration::from_secs(600);
/// How often the supervisor looks whether it should stop.
const INTERVAL: Duration = Duration::from_millis(100);
/// How often a single seed must end its worker before the seed is blamed: workers are also killed for other reasons.
const ATTEMPTS: u32 = 3;
/// The variable by which a scheduler names the machine.
pub(crate) const MACHINE: &str = "STORMGLASS_MACHINE";

/// Runs what is missing of a task. Returns `false` if `stop` was set before it was finished.
///
/// # Errors
/// If the seeds cannot be run, or a result cannot be published.
#[expect(clippy::disallowed_methods, reason = "the result says when it was finished, and how long it took")]
pub fn run(folder: &Folder, task: &Task, stop: &AtomicBool) -> Result<bool, FleetError> {
    let mut missing = folder.missing(task)?;
    missing.reverse();
    let mut deaths = 0;
    while let Some(seeds) = missing.pop() {
        let start = Instant::now();
        let outcome = match Worker::start(folder, task, &seeds)?.wait(stop)? {
            Ended::Finished(outcome) => *outcome,
            Ended::Stopped => return Ok(false),
            Ended::Died(how) => match halves(&seeds) {
                Some([left, right]) => {
                    missing.extend([right, left]);
                    continue;
                }
                None if deaths + 1 < ATTEMPTS => {
                    deaths += 1;
                    missing.push(seeds);
                    continue;
                }
                None => RangeOutcome {
                    summary: Summary::of_abort(Seed(seeds.start), &how),
                    digest: String::new(),
                },
            },
        };
        deaths = 0;
        let result = RangeResult {
            outcome,
            machine: std::env::var(MACHINE)
                .unwrap_or_else(|_| gethostname::gethostname().to_string_lossy().into()),
            millis: start.elapsed().as_millis() as u64,
            finished: SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs()),
        };
        folder.publish(task.sweep, &seeds, &result)?;
    }
    Ok(true)
}

/// How a worker ended.
enum Ended {
    Finished(Box<RangeOutcome>),
    /// The process ended, or had to be ended, without an outcome. The text says how.
    Died(String),
    Stopped,
}

/// A worker process, which is killed when this is dropped.
struct Worker {
    process: Child,
    messages: Receiver<Message>,
}

impl Worker {
    fn start(folder: &Folder, task: &Task, seeds: &Range<u64>) -> Result<Worker, FleetError> {
        let failed =
            |error: io::Error| FleetError::new(format!("a worker process cannot be started: {error}"));
        let mut process = Command::new(program().map_err(failed)?)
            .args(["fleet", "work"])
            .arg(folder.path())
            .arg(task.index.to_string())
            .args(["--seeds", &format!("{}..{}", seeds.start, seeds.end)])
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .map_err(failed)?;
        let output = BufReader::new(process.stdout.take().expect("the output is piped"));
        let (sender, messages) = mpsc::channel();
        thread::spawn(move || {
            // Other lines are output of the system under test, and need not be UTF-8.
            let messages = output
                .split(b'\n')
                .map_while(Result::ok)
                .filter_map(|line| serde_json::from_slice(&line).ok());
            for message in messages {
                if sender.send(message).is_err() {
                    break;
                }
            }
        });
        Ok(Worker { process, messages })
    }

    /// Waits for the outcome.
    ///
    /// # Errors
    /// If the worker reports that the range cannot be run, or ends before it has found the canary: then the machine is at fault.
    fn wait(mut self, stop: &AtomicBool) -> Result<Ended, FleetError> {
        let (mut ready, mut patience) = (false, Patience::new(PATIENCE));
        let how = loop {
            match self.messages.recv_timeout(INTERVAL) {
                Ok(Message::Finished(outcome)) => return Ok(Ended::Finished(outcome)),
                Ok(Message::Failed(error)) => return Err(FleetError::new(error)),
                Ok(Message::Ready | Message::Running) => (ready, patience) = (true, Patience::new(PATIENCE)),
                Err(_) if stop.load(Ordering::Relaxed) => return Ok(Ended::Stopped),
                Err(RecvTimeoutError::Timeout) if !patience.ends_after(INTERVAL) => {}
                Err(RecvTimeoutError::Timeout) => {
                    break format!("no end after {} minutes", PATIENCE.as_secs() / 60);
                }
                Err(RecvTimeoutError::Disconnected) => {
                    break self
                        .process
                        .wait()
                        .map_or_else(|error| error.to_string(), |status| status.to_string());
                }
            }
        };
        if ready {
            Ok(Ended::Died(how))
        } else {
            Err(FleetError::new(format!("the worker ended before its first seed: {how}")))
        }
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // Both fail only if the process has ended.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
