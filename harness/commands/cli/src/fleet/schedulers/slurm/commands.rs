//! Calls `squeue`, `sbatch` and `scontrol`.

use std::collections::BTreeSet;
use std::collections::hash_map::DefaultHasher;
use std::env;
use std::hash::{Hash, Hasher};
use std::io::{ErrorKind, Write};
use std::path::Path;
use std::process::{Command, Stdio};

use crate::fleet::schedulers::path_text;
use crate::fleet::supervisor::MACHINE;
use crate::fleet::{FleetError, Folder};

/// The beginning of the names of a folder's jobs.
pub(crate) fn job_prefix(folder: &Folder) -> String {
    let mut hash = DefaultHasher::new();
    folder.path().hash(&mut hash);
    format!("stormglass-{:08x}-", hash.finish() as u32)
}

/// The waiting and running jobs whose name is this prefix and a number. Returns the number, and the index in the array.
pub(crate) fn queued(prefix: &str) -> Result<BTreeSet<(u64, u64)>, FleetError> {
    let mut squeue = on_clusters("squeue");
    // The user's filters would hide jobs, or add those that have ended.
    for (name, _) in env::vars_os().filter(|(name, _)| name.as_encoded_bytes().starts_with(b"SQUEUE_")) {
        squeue.env_remove(name);
    }
    let listed = call(squeue.args(["--noheader", "--array", "--all", "--me", "--format=%j %K"]), "")?;
    Ok(parse_queue(&listed, prefix))
}

/// Submits an array job whose elements each run the shell command `work` on a whole node. Slurm accepts all of them or none.
pub(crate) fn submit_array(
    folder: &Folder,
    name: &str,
    indexes: &[u64],
    options: &[&str],
    work: &str,
) -> Result<(), FleetError> {
    let logs = folder.create_subfolder(Path::new("logs"))?;
    let indexes: Vec<String> = indexes.iter().map(u64::to_string).collect();
    let mut sbatch = Command::new("sbatch");
    sbatch.args(["--nodes=1", "--exclusive", "--requeue", "--open-mode=append"]).args(options);
    sbatch.arg(format!("--job-name={name}")).arg(format!("--array={}", indexes.join(",")));
    sbatch.arg("--output").arg(log_pattern(path_text(&logs)?));
    call(&mut sbatch, &format!("#!/bin/sh\nexport {MACHINE}=\"$SLURMD_NODENAME\"\nexec {work}\n")).map(drop)
}

/// The largest array that a sweep should submit. It leaves half of the cluster's jobs to others. `None` if Slurm does not tell
/// its limits; `sbatch` still enforces them.
pub(super) fn largest_array() -> Option<u64> {
    let config = call(on_clusters("scontrol").args(["show", "config"]), "").ok()?;
    let limit = |line: &str| {
        let (key, value) = line.split_once('=')?;
        let value: u64 = value.trim().parse().ok()?;
        match key.trim() {
            "MaxArraySize" => Some(value),
            "MaxJobCount" => Some(value.div_ceil(2)),
            _ => None,
        }
    };
    config.lines().filter_map(limit).min()
}

/// Ends a running job and returns it to the queue.
///
/// # Errors
/// If Slurm cannot be reached, or refuses.
pub fn requeue(job: &str) -> Result<(), FleetError> {
    // The job is on the cluster of this node.
    call(Command::new("scontrol").env_remove("SLURM_CLUSTERS").args(["requeue", job]), "").map(drop)
}

/// A command for the clusters to which `sbatch` submits.
fn on_clusters(program: &str) -> Command {
    let mut command = Command::new(program);
    let clusters = env::var("SBATCH_CLUSTERS").ok().filter(|clusters| !clusters.is_empty());
    command.args(clusters.map(|clusters| format!("--clusters={clusters}")));
    command
}

fn parse_queue(listed: &str, prefix: &str) -> BTreeSet<(u64, u64)> {
    let job = |line: &str| {
        let (number, index) = line.trim().strip_prefix(prefix)?.split_once(' ')?;
        Some((number.parse().ok()?, index.parse().ok()?))
    };
    listed.lines().filter_map(job).collect()
}

/// The value of `--output` for logs in this folder. A backslash turns off every `%` of a pattern, so all workers then append to
/// one file.
fn log_pattern(logs: &str) -> String {
    if logs.contains('\\') {
        format!("{}/workers.log", logs.replace('\\', r"\\"))
    } else {
        format!("{}/%A_%a.log", logs.replace('%', "%%"))
    }
}

/// Runs a command of Slurm with this input, and returns what it prints.
fn call(command: &mut Command, input: &str) -> Result<String, FleetError> {
    let program = command.get_program().to_string_lossy().into_owned();
    let started = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut process = started.map_err(|error| match error.kind() {
        ErrorKind::NotFound => FleetError::new(format!(
            "`{program}` was not found: run this on a machine with Slurm's commands, or use --on local"
        )),
        _ => FleetError::new(format!("`{program}` cannot be started: {error}")),
    })?;
    // A command that ends without reading its input reports why.
    let _ = process.stdin.take().map(|mut stdin| stdin.write_all(input.as_bytes()));
    let output = process.wait_with_output();
    let output = output.map_err(|error| FleetError::new(format!("`{program}` cannot be read: {error}")))?;
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_owned();
    match output.status.success() {
        true => Ok(text(&output.stdout)),
        false => Err(FleetError::new(format!("`{program}` failed: {}", text(&output.stderr)))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Jobs of others, and of other folders, are not ours.
    #[test]
    fn jobs_are_recognized_in_the_queue() {
        let listed = "CLUSTER: east\nstormglass-12ab-0 3\n stormglass-12ab-2 17\nstormglass-99ff-0 4\nmake N/A\nstormglass-12ab-0 N/A";
        assert_eq!(parse_queue(listed, "stormglass-12ab-"), BTreeSet::from([(0, 3), (2, 17)]));
    }
}
