//! Tests that need a shell or the permissions of Unix. Slurm is a mock here; `slurm.sh` runs the real one.

use std::fs;
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};

use crate::{FOLDER, Place, SCENARIO, Test};

pub(crate) const TESTS: &[Test] = &[
    ("nothing_is_lost_when_the_disk_is_full", full_disk),
    ("results_have_the_permissions_of_the_shared_folder", permissions),
    ("a_missing_or_unreachable_slurm_is_an_error", no_slurm),
    ("slurm_gets_no_more_jobs_than_it_allows", small_slurm),
    ("the_cluster_and_the_time_limit_of_the_user_apply", variables),
    ("a_worker_that_finishes_nothing_in_its_time_is_not_requeued", no_progress),
];

/// A shell that limits the size of files to nothing is as good as a full disk.
fn full_disk() {
    let place = Place::new(SCENARIO);
    let run = "fleet run shop/mine --seeds 100 --task-seeds 50 --out sweep";
    assert_eq!(place.call(run).1, Some(0));
    fs::remove_file(place.path().join("sweep/results/shop/mine/50-100.json")).unwrap();
    let command = place.command(run);
    let words: Vec<_> = std::iter::once(command.get_program()).chain(command.get_args()).collect();
    let full = Command::new("sh")
        .args(["-c", "trap '' XFSZ; ulimit -f 0; exec \"$@\"", "sh"])
        .args(words)
        .current_dir(place.path())
        .env(FOLDER, place.path())
        .output()
        .unwrap();
    let error = String::from_utf8(full.stderr).unwrap();
    assert!(full.status.code() == Some(2) && error.contains("50-100.json` cannot be written: "), "{error}");
    let (status, code) = place.call(run);
    assert!(code == Some(0) && status.contains("shop/mine  100         0 "), "{status}");
}

fn permissions() {
    let place = Place::new(SCENARIO);
    let sweep = place.path().join("sweep");
    fs::create_dir(&sweep).unwrap();
    fs::set_permissions(&sweep, PermissionsExt::from_mode(0o770)).unwrap();
    assert_eq!(place.call("fleet run shop/mine --seeds 2 --out sweep").1, Some(0));
    for folder in ["results", "results/shop", "results/shop/mine"] {
        assert_eq!(fs::metadata(sweep.join(folder)).unwrap().permissions().mode() & 0o777, 0o770, "{folder}");
    }
}

fn no_slurm() {
    let place = Place::new(SCENARIO);
    let error = place.submit(&[]).unwrap_err();
    assert!(error.contains("`squeue` was not found: run this on a machine with Slurm"), "{error}");
    place.mock("squeue", "echo 'Unable to contact slurm controller' >&2; exit 1");
    let error = place.submit(&[]).unwrap_err();
    assert!(error.contains("`squeue` failed: Unable to contact slurm controller"), "{error}");
}

fn small_slurm() {
    let place = Place::new(SCENARIO);
    place.mock("squeue", "");
    place.mock("sbatch", "");
    for (config, array) in [("MaxArraySize = 3", "--array=0,1,2 "), ("MaxJobCount  = 4", "--array=0,1 ")] {
        place.mock("scontrol", &format!("echo '{config}'"));
        assert_eq!(place.submit(&[]).unwrap(), "600 tasks submitted; 0 were waiting or running already\n");
        assert!(place.arguments("sbatch").contains(array), "{config}");
    }
    place.mock("sbatch", "echo AssocMaxSubmitJobLimit >&2; exit 1");
    let error = place.submit(&[]).unwrap_err();
    assert!(error.contains("AssocMaxSubmitJobLimit") && error.contains("--workers"), "{error}");
}

fn variables() {
    let place = Place::new(SCENARIO);
    place.mock("squeue", "");
    place.mock("sbatch", "");
    place.submit(&[]).unwrap();
    assert!(place.arguments("sbatch").contains("--time="));
    place.submit(&[("SBATCH_TIMELIMIT", "20"), ("SBATCH_CLUSTERS", "east,west")]).unwrap();
    assert!(!place.arguments("sbatch").contains("--time"));
    assert!(place.arguments("squeue").contains("--clusters=east,west"));
}

/// It would return to the queue forever.
fn no_progress() {
    let place = Place::new(SCENARIO);
    place.mock("scontrol", "");
    let run = "fleet run shop/mine --seeds 1000000000 --task-seeds 1000000000 --out sweep --on command";
    assert_eq!(place.call(run).1, Some(0));
    let mut command = place.command("fleet work sweep 0 --workers 1 --slurm-job 7_0");
    let mut worker = command.env("PATH", place.path()).stderr(Stdio::piped()).spawn().unwrap();
    let mut log = BufReader::new(worker.stderr.take().unwrap()).lines().map(Result::unwrap);
    assert!(log.any(|line| line.starts_with("task 0: ")));
    Command::new("sh").args(["-c", &format!("kill -USR1 {}", worker.id())]).status().unwrap();
    assert!(log.any(|line| line.contains("raise SBATCH_TIMELIMIT")));
    assert_eq!(worker.wait().unwrap().code(), Some(2));
    assert!(!place.path().join("scontrol.arguments").exists());
}

impl Place {
    /// Writes a command that records its arguments, and then runs this script.
    fn mock(&self, name: &str, script: &str) {
        let script = format!("#!/bin/sh\necho \"$@\" >{name}.arguments\n{script}\n");
        // A shell writes it. If this process did, a child of another test could inherit the open file, and it would not start.
        let write = ["-c", r#"printf %s "$1" >"$0" && chmod +x "$0""#, name, &script];
        assert!(Command::new("sh").args(write).current_dir(self.path()).status().unwrap().success());
    }

    fn arguments(&self, mock: &str) -> String {
        fs::read_to_string(self.path().join(format!("{mock}.arguments"))).unwrap()
    }

    /// Submits 600 tasks to the mocks, and returns the output or the error.
    fn submit(&self, variables: &[(&str, &str)]) -> Result<String, String> {
        let mut command =
            self.command("fleet run shop/mine --seeds 600 --task-seeds 1 --out sweep --on slurm");
        command.env("PATH", self.path()).env_remove("SBATCH_TIMELIMIT").envs(variables.iter().copied());
        let output = command.stderr(Stdio::piped()).output().unwrap();
        match output.status.code() {
            Some(0) => Ok(String::from_utf8(output.stdout).unwrap()),
            Some(2) => Err(String::from_utf8(output.stderr).unwrap()),
            _ => panic!("{output:?}"),
        }
    }
}
