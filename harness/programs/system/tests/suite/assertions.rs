//! Assertions through the library, the files and the shell, and the other judges that need no built-in workload.

use stormglass_core::random::Seed;
use stormglass_explore::Report;
use stormglass_plan::engine::Tracing;

use crate::support::{FIXED, case, log, prepare, run, shell, times_of, violated};

fn asserting(script: &str) -> Report {
    run(&(FIXED.to_owned() + &shell("app", &format!("{script}; exec sleep 99"), "assertions = true")))
}

fn conditions(report: &Report) -> Vec<(String, bool)> {
    report.counts.reached.iter().map(|(_, name, held)| (name.clone(), *held)).collect()
}

fn record(kind: &str, hit: bool, must_hit: bool, holds: bool) -> String {
    format!(
        r#"{{"antithesis_assert":{{"assert_type":"{kind}","message":"m","hit":{hit},"must_hit":{must_hit},"condition":{holds},"details":{{"left":7}},"location":{{"file":"src/a.go","begin_line":3}}}}}}"#
    )
}

#[test]
fn each_kind_of_assertion_is_a_check_or_a_condition() {
    for (kind, [hit, must_hit, holds], fails, condition) in [
        ("always", [true, true, true], false, Some(true)),
        ("always", [true, false, false], true, None),
        ("always", [false, true, false], false, Some(false)),
        ("sometimes", [true, true, false], false, Some(false)),
        ("sometimes", [true, true, true], false, Some(true)),
        ("reachability", [false, true, true], false, Some(false)),
        ("reachability", [true, true, true], false, Some(true)),
        ("reachability", [false, false, false], false, None),
        ("reachability", [true, false, false], true, None),
    ] {
        let line = record(kind, hit, must_hit, holds);
        let report = asserting(&format!("echo '{line}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl"));
        assert_eq!(
            (!report.verdict.is_ok(), conditions(&report).first().map(|it| it.1)),
            (fails, condition),
            "{line}"
        );
    }
}

#[test]
fn a_violation_has_its_place_and_details_however_it_is_written() {
    let line = record("always", true, true, false);
    let (start, end) = line.split_at(40);
    for script in [
        format!(
            "printf %s '{start}' > $ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 1; echo '{end}' >> $ANTITHESIS_SDK_LOCAL_OUTPUT"
        ),
        format!("echo 'no JSON' > /data/sdk.jsonl; echo '{}' >> /data/sdk.jsonl", line.replace(',', ",\n")),
        format!("echo '{}' > /data/sdk.jsonl", line.replace("\"hit\"", "\"x\":NaN,\"hit\"")),
    ] {
        let violation = asserting(&script).verdict.violation().cloned().unwrap();
        assert_eq!(violation.summary, "on n1, always \"m\" is false");
        assert_eq!(violation.evidence, ["at src/a.go:3", "details: {\"left\":7}"]);
    }
}

#[test]
fn an_assertion_that_cannot_be_judged_never_passes_in_silence() {
    for script in [
        "stormglass-assert always m no-such-command",
        "stormglass-assert alwais m true",
        "stormglass-assert always m",
        "echo '{\"antithesis_assert\":{}}' > sdk.jsonl",
        "echo '{\"antithesis_assert\":{' > sdk.jsonl",
    ] {
        assert!(asserting(script).verdict.to_string().starts_with("unknown"), "{script}");
    }
}

#[test]
fn a_false_assertion_counts_whatever_its_details_are() {
    for details in
        ["NaN".to_owned(), r#""\udc80""#.to_owned(), "9".repeat(400), "[".repeat(150) + &"]".repeat(150)]
    {
        let fields = r#""hit":true,"must_hit":true,"assert_type":"always","condition":false,"message":"m""#;
        let record = format!(r#"{{"antithesis_assert":{{"details":{{"it":{details}}},{fields}}}}}"#);
        let verdict = asserting(&format!("echo '{record}' > sdk.jsonl")).verdict.to_string();
        assert!(verdict.contains("always \"m\" is false"), "{details}: {verdict}");
    }
}

#[test]
fn a_script_asserts_with_one_line() {
    let report = asserting(
        "stormglass-assert sometimes big test 1 -gt 2; stormglass-assert reachable here; stormglass-assert always 'it \"holds\"' true",
    );
    assert!(report.verdict.is_ok());
    assert_eq!(
        conditions(&report),
        [("sometimes \"big\"".to_owned(), false), ("reachable \"here\"".to_owned(), true)]
    );
    assert_eq!(violated(&asserting("stormglass-assert always small test 3 -lt 2")), ["assertions"]);
    assert_eq!(violated(&asserting("stormglass-assert unreachable there")), ["assertions"]);
}

#[test]
fn the_library_takes_assertions_and_its_random_numbers_follow_the_seed() {
    let script = format!(
        "import ctypes, time\nl = ctypes.CDLL('/usr/lib/libvoidstar.so'); l.fuzz_get_random.restype = ctypes.c_uint64\n\
         time.sleep(1); time.sleep(1); print(l.fuzz_get_random(), l.fuzz_get_random(), l.init_coverage_module(9, b''), flush=True)\n\
         text = b'{}'; l.fuzz_json_data(text, len(text)); l.fuzz_flush(); time.sleep(99)",
        record("always", true, true, false)
    );
    let case = case(&format!(
        "{FIXED}nemesis.profile = 'calm'\nprogram.app = {{ nodes = 1, assertions = true, command = ['/usr/bin/python3', '-BSc', '''{script}'''] }}"
    ));
    let [one, again, other] = [1, 1, 2].map(|seed| case.run(Seed(seed), Tracing::On).unwrap());
    assert_eq!(violated(&one), ["assertions"]);
    let words = |report: &Report| Vec::from_iter(log(report)[0].split(' ').map(str::to_owned));
    assert!(words(&one) == words(&again) && words(&one) != words(&other) && words(&one)[1] != words(&one)[2]);
}

#[test]
fn a_quiet_time_ends_faults_and_drops_those_that_are_due() {
    let faults = "phases = { chaos = '9s' }\nfault = [{ at = '1s', lasts = '5s', inject.pause.target = 'n1' }, { at = '3s', inject.crash.target = 'n1' }, { at = '6.5s', inject.pause.target = 'n1' }]\n";
    let report = run(&format!(
        "{faults}{}{}",
        shell("a", "while sleep 1; do echo tick; done", ""),
        shell("b", "sleep 2; $ANTITHESIS_STOP_FAULTS 2; exec sleep 99", "assertions = true")
    ));
    let ticks = times_of(&report, "tick");
    assert_eq!(Vec::from_iter(ticks.iter().map(|&at| at as u32).take(6)), [2, 3, 4, 5, 6, 12], "{ticks:?}");
}

#[test]
fn roles_alone_give_a_verdict() {
    let verdict = |scripts: [&str; 2], bounds: &str, fault: &str| {
        let group = |name, script| {
            shell(
                name,
                &format!("{script}; exec sleep 99"),
                "roles = { leader = 'lead', follower = 'follow' }",
            )
        };
        run(&format!(
            "params.roles.leader = {{ {bounds} }}\n{fault}\n{}{}",
            group("a", scripts[0]),
            group("b", scripts[1])
        ))
        .verdict
        .to_string()
    };
    let (overlap, pause) = (
        ["echo lead; sleep 2.5; echo follow", "sleep 2; echo lead"],
        "fault = [{ at = '1.5s', lasts = '1.5s', inject.KIND.target = 'n1' }]",
    );
    assert!(verdict(overlap, "most = 1", "").contains("n1, n2 have the role `leader` together"));
    assert!(verdict(overlap, "most = 1, overlap = '400ms'", "").contains("for more than 400ms"));
    assert_eq!(verdict(overlap, "most = 1, least = 1, overlap = '600ms'", ""), "ok");
    assert_eq!(verdict(overlap, "most = 1, overlap = '50ms'", &pause.replace("KIND", "pause")), "ok");
    assert_eq!(
        verdict(overlap, "most = 1, only-without-faults = true", &pause.replace("KIND", "isolate")),
        "ok"
    );
    assert!(
        verdict(["echo lead; sleep 0.1; echo follow", "true"], "least = 1", "")
            .contains("0 nodes have the role")
    );
    assert!(verdict(["true", "true"], "most = 1", "").starts_with("unknown"));
    assert!(prepare(&format!("params.roles.boss.most = 1\n{}", shell("a", "true", ""))).is_err());
}

#[test]
fn a_checker_of_the_user_reads_the_history() {
    let verdict = |script: &str| {
        let client = "client = { wait = '0s', command = ['sh', '-c', 'i=0; while read l; do i=$((i+1)); echo \"{\\\"id\\\":$i,\\\"type\\\":\\\"ok\\\",\\\"value\\\":$$$i}\"; done'] }";
        run(&format!("cluster.clients = 1\nworkload.unique-ids.rate = 3\nparams.checker.command = ['sh', '-c', '''{script}''']\n{client}\n{}", shell("a", "sleep 99", ""))).verdict
    };
    let violation = verdict("echo wrong; head -2; exit 1").violation().cloned().unwrap();
    let lines: Vec<serde_json::Value> =
        violation.evidence.iter().map(|line| serde_json::from_str(line).unwrap()).collect();
    assert_eq!([&violation.check, &violation.summary], ["checker", "wrong"]);
    assert!(
        lines[0]["type"] == "invoke"
            && lines[1]["type"] == "ok"
            && lines[1]["f"] == "generate"
            && lines[1]["value"].is_u64()
    );
    assert!(verdict("grep -q generate").is_ok());
    assert!(verdict("echo broken >&2; exit 1").to_string().contains("without a verdict"));
}

#[test]
fn records_that_are_moved_into_place_are_a_doubt() {
    let report = asserting("echo '{}' > new; mv new sdk.jsonl");
    assert!(report.counts.notes.iter().any(|(note, _)| note.text.contains("assertions do not see")));
}
