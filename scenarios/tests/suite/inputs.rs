//! Files and values as people have them. The files are in `snapshots/inputs`; each was once misjudged or refused.
#![cfg(unix)]

use std::process::Command;

/// Runs a line of the shell in the folder of the files, and asserts its exit code and a part of its output. `$SCRATCH` is an empty
/// folder.
#[track_caller]
fn assert_result(line: &str, code: i32, words: &str) {
    let scratch = tempfile::tempdir().unwrap();
    let ended = Command::new("sh")
        .args(["-c", &format!("stormglass() {{ \"$PROGRAM\" \"$@\"; }}; {line}")])
        .env("PROGRAM", env!("CARGO_BIN_EXE_stormglass"))
        .env("SCRATCH", scratch.path())
        .current_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs"))
        .output()
        .unwrap();
    let output = String::from_utf8_lossy(&[ended.stdout, ended.stderr].concat()).into_owned();
    assert_eq!(ended.status.code(), Some(code), "{line}\n{output}");
    assert!(output.contains(words), "{line}: no `{words}` in\n{output}");
}

fn assert_checks(cases: &[(&str, i32, &str)]) {
    for (arguments, code, words) in cases {
        assert_result(&format!("stormglass check {arguments}"), *code, words);
    }
}

const VALID: &str = "the history is valid";
const STALE: &str = "11 had been overwritten";

#[test]
fn invalid_and_unchecked_histories_do_not_pass() {
    assert_checks(&[
        ("stale-without-times.edn -m staleness --within 500ms", 2, "the history has no times"),
        (
            "stale-in-milliseconds.jsonl -m staleness --within 500ms",
            3,
            "nanoseconds, so the whole history takes 60.005us, which is shorter",
        ),
        (
            "stale-in-milliseconds.jsonl -m staleness --within 500ms --time-unit ms",
            1,
            "overwritten 59.975s before",
        ),
        ("stale-in-milliseconds.jsonl -m staleness --within 1m --time-unit ms", 0, VALID),
        ("client-after-client-stale.jsonl -m kv", 1, "the times count"),
        ("two-queues.edn -m queue", 1, "key :print"),
        ("same-id-twice.jsonl -m unique-ids", 1, "was returned 2 times"),
        ("cas-answers-false.edn -m kv", 1, "VIOLATED"),
        ("dirty-second-read.edn -m rw-register --level read-committed", 1, "G1a"),
        ("many-unknown.edn -m kv --steps 1000000", 1, "no order of these"),
    ]);
}

#[test]
fn valid_histories_raise_no_alarm() {
    assert_checks(&[
        ("cas-from-nil.edn -m kv", 0, VALID),
        ("fields-in-another-order.jsonl -m kv", 0, VALID),
        ("starts-at-zero.edn -m kv --initial 0", 0, VALID),
        ("starts-at-zero.edn -m kv", 1, "add --initial 0"),
        ("keys-in-values.edn -m kv", 0, "values have the form [key value]"),
        ("two-counters.edn -m counter", 0, "each of the 2 keys"),
        ("five-point-zero.jsonl -m kv", 0, VALID),
        ("completion-of-another-key.jsonl -m kv", 2, "the key of the invocation in line 1"),
        ("client-after-client-valid.jsonl -m kv", 0, "the times count"),
    ]);
}

#[test]
fn ordinary_histories_open() {
    assert_checks(&[
        ("history.txt -m kv", 1, STALE),
        ("jepsen.log -m kv", 1, STALE),
        ("console.log -m kv", 1, STALE),
        ("stack-trace.log -m kv", 1, "0 of unknown outcome; 3 lines without an event ignored"),
        ("read-of-two-words.edn -m list-append", 0, VALID),
        ("only-completions.edn -m rw-register --level serializable", 0, VALID),
        ("only-completions.edn -m rw-register", 2, "strict-serializable needs real time"),
        ("empty-set-as-nil.edn -m set-full", 0, VALID),
        ("broadcast.edn -m set-full", 0, VALID),
        ("write-of-nil.edn -m kv", 0, VALID),
    ]);
}

#[test]
fn histories_may_be_compressed_and_arrive_slowly() {
    for line in [
        "(echo; sleep 1; cat stale.jsonl) | stormglass check - -m kv",
        "gzip -c stale.jsonl | stormglass check - -m kv",
        "gzip -c jepsen.log > $SCRATCH/log.gz; stormglass check $SCRATCH/log.gz -m kv",
        "(head -n 2 history.txt | gzip; tail -n +3 history.txt | gzip) | stormglass check - -m kv",
    ] {
        assert_result(line, 1, STALE);
    }
    assert_result("gzip -c stale.jsonl | head -c 60 | stormglass check - -m kv", 2, "gzip data is damaged");
}

#[test]
fn durations_and_shares_are_read_as_people_type_them() {
    for (typed, plain) in [
        ("two-m.toml", "two-m.toml --set phases.chaos=120s"),
        ("two-units.toml", "two-units.toml --set phases.chaos=90s"),
        ("two-m.toml --set phases.chaos=60_000ms", "two-m.toml --set phases.chaos=60s"),
        ("percent.toml", "percent.toml --set 'fault[0].inject.loss.rate=0.1'"),
        ("percent.toml --set network.link.loss=2.5%", "percent.toml --set network.link.loss=0.025"),
        ("passes.toml --set workload.kv.rate=1_0", "passes.toml"),
    ] {
        let save = |arguments: &str, file: &str| {
            format!("stormglass explain {arguments} --seed 0 --save $SCRATCH/{file}")
        };
        assert_result(
            &format!("{} && {} && cmp $SCRATCH/a $SCRATCH/b", save(typed, "a"), save(plain, "b")),
            0,
            "raft",
        );
    }
    assert_result("stormglass explain tiny-rate.toml --seed 0", 2, "at least 0.000001");
    assert_result(
        "stormglass explain percent.toml --seed 0 --set network.link.loss=101%",
        2,
        "between 0% and 100%",
    );
    assert_result(
        "stormglass explain percent.toml --seed 0 --set network.link.loss=0.00001%",
        2,
        "at least 0.0001%",
    );
    assert_result(
        "stormglass compare passes.toml --vary network.link.loss=1%,2% --vary phases.chaos=2s,0m3s",
        0,
        "2%, 0m3s",
    );
    assert_result("stormglass model availability --mtbf 4w2d --mttr 1h30m --confidence 95%", 0, "1.5h");
}

/// `--help` comes last, so each value is parsed and nothing runs.
#[test]
fn every_count_of_an_option_may_have_underscores() {
    assert_checks(&[("stale.jsonl -m kv --steps 1_000 --memory 1_024", 1, STALE)]);
    for line in [
        "check x -m bank --total -1_000 --versions 1_0",
        "run x --seeds 1_000 --jobs 1_0 --effort 1_0",
        "replay x --seed 1_000",
        "alerts x --seed 1_000",
        "bugs --limit 1_000 --searches 1_0",
        "blame x --forks 1_000",
        "model availability --regions 1_0 --spares 1_0 --simulate 1_000 --seed 1_000",
        "fleet run x --task-seeds 1_000 --workers 1_000 --cpus 1_0",
    ] {
        assert_result(&format!("stormglass {line} --help"), 0, "Usage");
        assert_result(&format!("stormglass {} --help", line.replace('_', "x")), 2, "invalid value");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn input_beyond_the_limits_is_refused_without_an_abort() {
    let list = |count: u32| {
        format!("{{ printf 'x = ['; yes 1, | head -n {count}; echo ']'; }} > $SCRATCH/long.toml")
    };
    for (line, words) in [
        ("stormglass run many-nodes.toml -j1".to_owned(), "a run with 5000 nodes needs about"),
        (
            "stormglass replay passes.toml --seed 0 --set workload.kv.rate=400_000".to_owned(),
            "operations needs about",
        ),
        (
            "stormglass fleet run passes.toml --seeds 1000000000 --task-seeds 1 --out $SCRATCH --on command"
                .to_owned(),
            "1000000000 tasks",
        ),
        (format!("{}; stormglass run $SCRATCH/long.toml", list(7_000_000)), "a scenario has at most 16 MiB"),
        (format!("{}; stormglass run $SCRATCH/long.toml", list(4_000_000)), "the file is too large"),
        ("stormglass check /dev/zero -m kv".to_owned(), "more than 16 MiB"),
    ] {
        assert_result(&format!("ulimit -v 1000000; {line}"), 2, words);
    }
    let most =
        "stormglass fleet run passes.toml --seeds 10_000_000 --task-seeds 1 --out $SCRATCH --on command";
    assert_result(&format!("ulimit -v 1000000; {most} | head -n 2"), 0, "fleet work");
}

/// The threads of the command reserve half of the first limit, before or after it has begun to read.
#[cfg(target_os = "linux")]
#[test]
fn an_endless_history_is_refused_whenever_the_threads_start() {
    refuse_endless_history(&[400_000]);
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "takes many runs: just long-test"]
fn long_an_endless_history_is_refused_whenever_the_threads_start() {
    refuse_endless_history(&[400_000, 400_000, 400_000, 360_000, 440_000]);
}

#[cfg(target_os = "linux")]
fn refuse_endless_history(limits: &[u32]) {
    let writes = "yes '{:type :invoke :f :write :value 1} {:type :ok}'";
    for kibibytes in limits {
        let limited = format!("ulimit -v {kibibytes}; {writes}");
        let words = format!("the history is too large for the {} MiB", kibibytes >> 10);
        assert_result(&format!("{limited} | stormglass check - -m kv"), 2, &words);
        assert_result(&format!("{limited} | head -n 2000 | stormglass check - -m kv"), 0, VALID);
    }
}

/// They are undecided, because they are of an older model and have no scenario.
#[test]
fn plans_with_former_names_open() {
    assert_result("stormglass replay older-check.toml", 3, "was replaced by `held-by-the-living`");
    assert_result("stormglass replay older-bug.toml", 3, "`token-volatile` was removed");
}

#[test]
fn a_history_without_the_reads_that_its_model_needs_is_unknown() {
    assert_checks(&[
        ("last-read-fails.jsonl -m set", 3, "1 acknowledged adds were never read"),
        ("one-balance.jsonl -m bank", 3, "add --total"),
        ("one-balance.jsonl -m bank --total 95", 0, VALID),
    ]);
}
