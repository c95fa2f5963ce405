//! What a platform does to the container on a machine.

use nix::sys::signal::Signal;

use super::Machine;
use crate::interface::{Exit, Host, Job};
use crate::requests::Unanswered;
use crate::tasks::{self, INIT};
use crate::{proc, resources};

/// Kills all processes, and gives the next command new process numbers, empty memory folders and no objects of System V.
pub fn begin(machine: &mut Machine, has_supervisor: bool, host: &mut Host<'_>) {
    machine.on(host, |Machine { os, .. }| {
        tasks::kill_job(os, None);
        os.tasks.begin_namespace(has_supervisor);
        os.tasks.zombie_names.clear();
        proc::forget_all(os);
        if has_supervisor {
            proc::add_supervisor(os);
        }
        for segment in std::mem::take(&mut os.files.segments) {
            os.fs.release(segment.file);
        }
        os.files.semaphores = Default::default();
        os.fs.empty_memory_folders(os.config.address, &|host| os.network.is_running(host));
        os.resources.exhausted.clear();
        (os.requests.are_watched, os.requests.stop) = (true, None);
    });
}

/// Whether zombies pile up under process 1. If the container has a health check, one zombie from a command that has entered it is enough,
/// because each check leaves another one.
#[must_use]
pub fn collects_zombies(machine: &Machine, has_health_check: bool) -> bool {
    const MANY: usize = 5;
    let tasks = &machine.os.tasks;
    let jobs = || tasks.zombies.values().filter(|(it, _)| it.parent == INIT).map(|(it, _)| it.job);
    let is_from_outside = |job| tasks.processes.get(&INIT).is_some_and(|first| first.family.job != job);
    jobs().count() >= MANY || has_health_check && jobs().any(is_from_outside)
}

/// The number of a signal that is written as `SIGQUIT`, `quit`, `SIGRTMIN+3` or `3`.
#[must_use]
pub fn signal_named(written: &str) -> Option<i32> {
    let name = written.to_ascii_uppercase();
    let name = name.strip_prefix("SIG").unwrap_or(&name);
    let offset = |rest: &str| if rest.is_empty() { Some(0) } else { rest.parse::<i8>().ok().map(i32::from) };
    let number = match (name.strip_prefix("RTMIN"), name.strip_prefix("RTMAX")) {
        (Some(rest), _) => 34 + offset(rest)?,
        (_, Some(rest)) => 64 + offset(rest)?,
        _ => written.parse().or_else(|_| format!("SIG{name}").parse::<Signal>().map(|it| it as i32)).ok()?,
    };
    (1..=64).contains(&number).then_some(number)
}

/// The name of a signal, or its number.
#[must_use]
pub fn signal_name(number: i32) -> String {
    Signal::try_from(number).map_or_else(|_| number.to_string(), |signal| signal.to_string())
}

/// Sends a job its stop signal.
pub fn stop(machine: &mut Machine, job: Job, signal: i32, host: &mut Host<'_>) {
    machine.on(host, |Machine { os, .. }| {
        os.requests.stop.get_or_insert((os.clock.now, Vec::new()));
        tasks::signal_job(os, job, signal);
    });
}

/// Whether the first process of a job takes this signal, with a handler or by waiting for it.
#[must_use]
pub fn takes_signal(machine: &Machine, job: Job, signal: i32) -> bool {
    tasks::signals::is_expected(&machine.os.tasks, job.0, signal)
}

/// The requests that were dropped since the stop signal.
pub fn take_dropped_requests(machine: &mut Machine) -> Vec<Unanswered> {
    machine.os.requests.stop.take().unwrap_or_default().1
}

/// Kills the process of a job that has filled most memory. Returns its name, and whether it was the first one.
pub fn kill_largest(machine: &mut Machine, job: Job, host: &mut Host<'_>) -> Option<(String, bool)> {
    machine.on(host, |Machine { os, .. }| {
        let id = resources::largest(os, Some(job))?;
        let name = os.tasks.process(id).program.name();
        tasks::end_process(os, id, Exit::Signal(libc::SIGKILL as u8));
        Some((name, Job(id) == job))
    })
}

/// How many files, sockets and pipes its processes have open.
#[must_use]
pub fn open_files(machine: &Machine) -> usize {
    machine.os.files.count()
}

/// From now on, the processes of this job that have sockets get no new descriptors, and all others do.
pub fn exhaust_descriptors(machine: &mut Machine, job: Option<Job>) {
    machine.os.resources.exhausted =
        job.map(|job| resources::networked(&machine.os, job)).unwrap_or_default();
}

/// After the next boot, only volumes have what programs have written. No process may run, and the disk must be synced.
pub fn forget_writable_layer(machine: &mut Machine, host: &mut Host<'_>) {
    machine.on(host, |machine| machine.os.fs.forget_writable_layer());
}
