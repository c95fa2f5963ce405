//! `hunt`. No test depends on how many seeds fit into a time: each continues its hunt until it has what it needs.

use std::fs;

use stormglass_cli::exit::ExitStatus;
use tempfile::{TempDir, tempdir};

use crate::support::stormglass;

fn hunt(folder: &TempDir, words: &str) -> Result<(String, ExitStatus), String> {
    hunt_for(100, folder, words)
}

fn hunt_for(millis: u64, folder: &TempDir, words: &str) -> Result<(String, ExitStatus), String> {
    let time = format!("{millis}ms");
    let options = ["hunt", "--for", &time, "--jobs", "1", "--output", folder.path().to_str().unwrap()];
    stormglass(&Vec::from_iter(options.into_iter().chain(words.split(' '))))
}

fn record(folder: &TempDir) -> serde_json::Value {
    serde_json::from_slice(&fs::read(folder.path().join("hunt.json")).unwrap()).unwrap()
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_continued_hunt_counts_like_one_sweep_and_minimizes_one_failure_of_a_cause() {
    let (folder, name) = (tempdir().unwrap(), "raft/bug-even-quorum --set expect='ok'");
    let is_done = |(text, _): &(String, _)| !text.contains("not minimized") && text.contains("seeds, first");
    let (text, status) =
        (0..15).map(|turn| hunt_for(200 << turn, &folder, name).unwrap()).find(is_done).unwrap();
    let record = record(&folder);
    let sweep = format!("run {name} --seeds {} --no-shrink --format json", record["next-seed"]);
    let (sweep, _) = stormglass(&Vec::from_iter(sweep.split(' '))).unwrap();
    let sweep: serde_json::Value = serde_json::from_str(&sweep).unwrap();
    let causes = record["causes"].as_array().unwrap();
    assert_eq!(record["summary"]["events"], sweep["events"]);
    assert_eq!(causes.iter().map(|cause| cause["seeds"].as_u64().unwrap()).sum::<u64>(), sweep["violated"]);
    assert!(status == ExitStatus::Violated && causes.len() <= 3 && text.contains(" shrunk "), "{text}");
    let plan = folder.path().join(format!("seed-{}.toml", causes[0]["first"]["seed"]));
    assert_eq!(stormglass(&["replay", plan.to_str().unwrap()]).unwrap().1, ExitStatus::Violated);
}

#[test]
fn a_hunt_begins_again_if_the_code_has_changed() {
    let folder = tempdir().unwrap();
    assert!(hunt(&folder, "raft/storm").unwrap().0.contains("nothing failed"));
    let mut changed = record(&folder);
    (changed["code"], changed["next-seed"]) = ("other".into(), 1_000_000_000.into());
    fs::write(folder.path().join("hunt.json"), changed.to_string()).unwrap();
    hunt(&folder, "raft/storm").unwrap();
    assert_eq!(record(&folder)["next-seed"], record(&folder)["summary"]["seeds"]);
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn a_hunt_notices_the_change_of_a_file_that_its_first_seed_does_not_read() {
    use crate::installed::run;
    let folder = tempdir().unwrap();
    let scenario = "name = 'late'\nabout = 'It restarts.'\nsystem = 'programs'\nfirst-seed = FIRST
        phases = { warm-up = '999ms', chaos = '1s', idle = '0s', settle = '1s' }
        modes.start = { once = {}, twice.fault = [{ at = '1s', lasts = '100ms', inject.crash.target = 'one' }] }
        [program.a]\nnodes = 1\nready = 'up'\nassertions = true
        command = ['sh', '-c', 'test -e old && . /project/recover.sh; touch old; sync; echo up; exec sleep 99']";
    let write = |name: &str, text: &str| fs::write(folder.path().join(name), text).unwrap();
    write("late.toml", &scenario.replace("FIRST", "0"));
    let crashes =
        |seed: u64| run(&folder, &format!("explain late.toml --seed {seed}"), 0).contains("crash one");
    let first = (0..40).find(|&seed| !crashes(seed) && crashes(seed + 1)).unwrap();
    write("late.toml", &scenario.replace("FIRST", &first.to_string()));
    write("recover.sh", "true");
    let begins_again = || run(&folder, "hunt late.toml --for 1ms -j1 --output h", 3).contains("begins again");
    assert!(!begins_again() && !begins_again());
    write("recover.sh", "echo");
    assert!(begins_again());
}

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn a_hunt_stops_at_a_file_that_changes_and_uses_up_no_seed() {
    let folder = tempdir().unwrap();
    let scenario = "name = 'edited'\nabout = 'It reads a script.'\nsystem = 'programs'
        phases = { warm-up = '999ms', chaos = '1s', idle = '0s', settle = '1s' }
        [program.a]\nnodes = 1\nready = 'up'\nassertions = true
        command = ['sh', '-c', '. /project/start.sh; echo up; exec sleep 99']";
    fs::write(folder.path().join("edited.toml"), scenario).unwrap();
    fs::write(folder.path().join("start.sh"), "true").unwrap();
    let script = fs::File::options().write(true).open(folder.path().join("start.sh")).unwrap();
    let text = std::thread::scope(|scope| {
        let hunt =
            scope.spawn(|| crate::installed::run(&folder, "hunt edited.toml --for 1h -j1 --output .", 3));
        for seconds in (0..).take_while(|_| !hunt.is_finished()) {
            script.set_modified(std::time::UNIX_EPOCH + std::time::Duration::from_secs(seconds)).unwrap();
        }
        hunt.join().unwrap()
    });
    assert!(text.contains("something has changed the file") && text.contains("stopped; "), "{text}");
    assert_eq!(record(&folder)["causes"], serde_json::json!([]));
}

#[test]
fn the_last_lines_of_a_hunt_say_that_a_fault_never_happened() {
    let fault = "fault=[{at='1s',after.event={kind='restart',nth=100000},inject.crash.target='one'}]";
    let (text, status) = hunt(&tempdir().unwrap(), &format!("raft/storm --set {fault}")).unwrap();
    assert!(
        status == ExitStatus::Undecided && text.contains("nothing failed, but the result is UNDECIDED"),
        "{text}"
    );
}

#[test]
fn a_hunt_without_its_expected_violation_is_undecided() {
    let (text, status) = hunt(&tempdir().unwrap(), "raft/storm --set expect='violated'").unwrap();
    assert!(status == ExitStatus::Undecided && text.contains("no run has shown the violation"), "{text}");
}

#[test]
fn a_record_that_does_not_fit_is_refused_and_kept() {
    let folder = tempdir().unwrap();
    hunt(&folder, "raft/storm").unwrap();
    let before = record(&folder);
    let error = hunt(&folder, "raft/storm --set cluster.nodes=5").unwrap_err();
    assert!(error.contains("belongs to another scenario") && record(&folder) == before, "{error}");
    fs::write(folder.path().join("hunt.json"), "{\n").unwrap();
    let error = hunt(&folder, "raft/storm").unwrap_err();
    assert!(error.contains("hunt.json` is no record of a hunt") && error.contains("line 2"), "{error}");
}
