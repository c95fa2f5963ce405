//! Health checks, dependencies, restarts, and the steps that run once.

use stormglass_core::random::Seed;
use stormglass_plan::plan::Plan;

use crate::support::{FIXED, log, prepare, run, shell, times_of, violated};

const HEALTH: &str = "health = { command = ['test', '-e', '/tmp/well'], interval = '500ms', retries = 2 }";

#[test]
fn a_node_waits_until_others_have_started_are_ready_or_have_finished() {
    let waiting = |name, what| {
        shell(name, &format!("echo {name}; exec sleep 99"), &format!("depends-on = {{ {what} }}"))
    };
    let groups = [
        shell("db", "sleep 0.7; touch /tmp/well; exec sleep 99", HEALTH),
        shell("job", "sleep 0.6; echo migrated", "restart = 'no'\ndepends-on.db = 'ready'"),
        waiting("early", "db = 'started'"),
        waiting("late", "job = 'finished'"),
    ];
    let report = run(&format!(
        "fault = [{{ at = '2s', lasts = '100ms', inject.crash.target = 'n3' }}]\n{}",
        groups.concat()
    ));
    assert_eq!(
        ["early", "migrated", "late"]
            .map(|text| Vec::from_iter(times_of(&report, text).iter().map(|at| (at * 10.0) as u32))),
        [[0], [16], [16]]
    );
    assert!(violated(&report).is_empty());
}

#[test]
fn a_health_check_that_fails_at_the_end_leaves_the_run_undecided() {
    let verdict = |script: &str, keys: &str| {
        run(&(FIXED.to_owned() + &shell("db", &format!("touch /tmp/well; {script}; exec sleep 99"), keys)))
            .verdict
            .to_string()
    };
    assert_eq!(verdict("sleep 1; rm /tmp/well; sleep 2; touch /tmp/well", HEALTH), "ok");
    assert!(
        verdict("sleep 5.2; rm /tmp/well", HEALTH)
            .contains("its health check to pass, but `test` exits with status 1")
    );
    assert!(
        verdict("true", "health = { command = ['sleep', '9'], interval = '1s', timeout = '1s' }")
            .contains("`sleep` takes more than 1s")
    );
}

#[test]
fn a_service_that_stays_unhealthy_after_a_crash_fails() {
    let crash = "fault = [{ at = '2s', lasts = '100ms', inject.crash.target = 'n1' }]";
    for (again, expected) in [("sleep 8", &[][..]), ("sleep 99", &["service-recovers"])] {
        let script = format!("[ -e used ] && {again}; touch used /tmp/well; sync; exec sleep 99");
        let report = run(&format!("phases.settle = '12s'\n{crash}\n{}", shell("db", &script, HEALTH)));
        assert_eq!(violated(&report), expected, "{}", report.verdict);
    }
}

#[test]
fn a_quiet_service_that_never_listens_again_fails() {
    let crash = "fault = [{ at = '2s', lasts = '100ms', inject.crash.target = 'n1' }]";
    let server = shell(
        "db",
        "[ -e used ] || echo up; touch used; sync; exec sleep 99",
        "ready = 'up'\nrestart = 'no'",
    );
    assert_eq!(violated(&run(&format!("phases.settle = '12s'\n{crash}\n{server}"))), ["service-recovers"]);
}

#[test]
fn a_policy_allows_exits_after_a_fault_but_no_crashes() {
    let fault =
        "phases.warm-up = '520ms'\nfault = [{ at = '550ms', lasts = '10ms', inject.pause.target = 'n1' }]\n";
    let once = |end: &str| {
        format!(
            "if [ -e again ]; then touch /tmp/well; exec sleep 99; fi; touch again /tmp/well; sleep 1; {end}"
        )
    };
    for (end, keys, expected) in [
        ("exit 3", "restart = 'on-failure'", &[][..]),
        ("exit 0", "restart = 'always'", &[]),
        ("exit 3", "restart = 'no'", &["keeps-running"]),
        ("exit 0", "restart = 'on-failure'", &["keeps-running"]),
        ("exit 3", "restart = 'always'\nmax-restarts = 0", &["keeps-running"]),
        ("kill -SEGV $$", "restart = 'always'", &["keeps-running"]),
        ("echo 'panic: oh'; exit 2", "restart = 'always'", &["keeps-running"]),
    ] {
        let report = run(&(fault.to_owned() + &shell("db", &once(end), &format!("{keys}\n{HEALTH}"))));
        assert_eq!(violated(&report), expected, "{end} {keys}");
        assert_eq!(
            report
                .counts
                .notes
                .iter()
                .any(|(note, _)| note.text.contains("only `restart` has brought it back")),
            expected.is_empty(),
            "{end} {keys}"
        );
    }
    let always = format!("restart = 'always'\n{HEALTH}");
    assert_eq!(violated(&run(&shell("db", &once("exit 3"), &always))), ["keeps-running"]);
    let looping = run(&(fault.to_owned() + &shell("db", "touch /tmp/well; sleep 0.6; exit 1", &always)));
    assert!(looping.verdict.to_string().contains("n1 (db) keeps exiting"), "{}", looping.verdict);
}

#[test]
fn steps_run_once_in_order_when_all_nodes_are_ready() {
    let first = shell(
        "a",
        "echo up; exec sleep 99",
        "ready = 'up'\nonce-ready = [['sh', '-c', 'sleep 0.1; echo one'], ['echo', 'two']]",
    )
    .replace("nodes = 1", "nodes = 2");
    let report = run(&format!(
        "fault = [{{ at = '2s', lasts = '100ms', inject.crash.target = 'n1' }}]\n{first}{}",
        shell("b", "sleep 0.5; echo up; exec sleep 99", "ready = 'up'")
    ));
    assert_eq!(log(&report)[2..], ["n3 up", "n1 one", "n1 two", "n1 up"]);
    let failing = prepare(&shell("a", "echo up; exec sleep 99", "ready = 'up'\nonce-ready = [['false']]"))
        .err()
        .unwrap();
    assert!(failing.contains("the command `false` in `once-ready` exits with status 1"), "{failing}");
}

#[test]
fn faults_begin_when_the_nodes_have_started() {
    let slow = |script| {
        prepare(&format!(
            "phases.chaos = '2s'\nnemesis = {{}}\n{}",
            shell("db", script, &HEALTH.replace("500ms", "4s"))
        ))
    };
    let plan: Plan =
        Plan::clone(&slow("sleep 11; touch /tmp/well; exec sleep 999").unwrap().start(Seed(0)).unwrap().0);
    // The third check passes, after 12 s by the clock of its host.
    assert!(["17.000s", "18.000s"].contains(&&plan.timeline.warm_up.to_string()[..]));
    let never = slow("echo no licence; exec sleep 999").err().unwrap();
    assert!(never.contains("without any fault, n1 is not ready") && never.contains("no licence"), "{never}");
}

#[test]
fn groups_cannot_wait_for_each_other() {
    let error = prepare(
        &[shell("a", "true", "depends-on.b = 'ready'"), shell("b", "true", "depends-on.a = 'started'")]
            .concat(),
    )
    .err()
    .unwrap();
    assert!(error.contains("these groups wait for each other: a, b"), "{error}");
}

#[test]
fn a_job_that_fails_in_its_work_is_a_violation() {
    let waiting = shell("web", "exec sleep 99", "depends-on.job = 'finished'");
    for (script, others) in [("sleep 2; exit 1", ""), ("exit 1", &waiting)] {
        let report = run(&format!("{FIXED}{}{others}", shell("job", script, "restart = 'no'")));
        assert_eq!(violated(&report), ["keeps-running"], "{}", report.verdict);
    }
}

#[test]
fn a_server_that_ends_at_once_after_a_crash_has_not_finished() {
    let crash = "fault = [{ at = '2s', lasts = '100ms', inject.crash.target = 'n1' }]";
    let server = shell("db", "[ -e used ] && exit; touch used /tmp/well; sync; exec sleep 99", HEALTH);
    assert_eq!(violated(&run(&format!("{crash}\n{server}restart = 'no'"))), ["keeps-running"]);
}

#[test]
fn services_are_counted_whatever_the_checks_are() {
    let groups = [
        shell("db", "echo up; [ {index} = 0 ] && sleep 99", "ready = 'up'").replace("nodes = 1", "nodes = 2"),
        shell("job", "true", "restart = 'no'"),
    ];
    let report = run(&format!("{FIXED}checks = ['becomes-ready']\n{}", groups.concat()));
    let counts =
        report.counts.evidence.iter().filter(|(it, _)| it.topic == stormglass_core::evidence::Topic::Service);
    assert_eq!(
        Vec::from_iter(
            counts.map(|(it, count)| format!("{}: {count} {:?} {}", it.claim, it.finding, it.cases))
        ),
        [
            "service db: 1 Judged members running at the end",
            "service db: 1 Exempt members not ready at the end",
            "service job: 1 Judged jobs finished"
        ]
    );
}

#[test]
fn the_warm_up_of_a_storm_lasts_until_ready_matches() {
    for (start, expected) in [("0.1", "1.000s"), ("7.5", "12.000s")] {
        let group = shell("db", &format!("sleep {start}; echo up; exec sleep 999"), "ready = 'up'");
        let case = prepare(&format!("phases.chaos = '2s'\nnemesis = {{}}\n{group}")).unwrap();
        assert_eq!(case.start(Seed(0)).unwrap().0.timeline.warm_up.to_string(), expected);
    }
}
