//! What an operator does during a run.

use stormglass_explore::Report;

use crate::support::{log, run, violated};

/// Two nodes that log their version, and end cleanly after `SIGTERM`.
const GROUP: &str = "[program.db]\nnodes = 2\nroles = { leader = 'starts 0', spare = 'never' }\nfiles.'/etc/version' = 'old'\nversions.new.files.'/etc/version' = 'new'\n\
    command = ['sh', '-c', 'trap \"echo bye >>/data/last; exit\" TERM; echo starts {index} $(cat /etc/version /data/last 2>&-); sleep 99 & wait']\n";

/// A run without clients ends with its last event. This node keeps it going.
const TICKS: &str = "[program.ticks]\nnodes = 1\ncommand = ['sh', '-c', 'while sleep 0.5; do :; done']\n";

fn with(changes: &str) -> Report {
    run(&format!("{changes}\n{GROUP}"))
}

fn lines(report: &Report, part: &str) -> Vec<String> {
    let mut lines: Vec<String> = log(report).into_iter().filter(|line| line.contains(part)).collect();
    lines.sort();
    lines
}

/// Why this check is undecided.
fn undecided(report: &Report, check: &str) -> Option<String> {
    report.verdicts.iter().find(|verdict| verdict.check() == check).map(ToString::to_string)
}

#[test]
fn a_command_runs_at_its_time_on_its_nodes() {
    let seconds = |on: &str| {
        let report = with(&format!(
            "change = [{{ at = '1.5s', {on}, run = ['sh', '-c', 'echo ran $(($(date +%s) % 100))'] }}]"
        ));
        lines(&report, "ran ")
    };
    assert_eq!(seconds("on = 'n2'"), ["n2 ran 1"]);
    assert_eq!(seconds("on = 'leader'"), ["n1 ran 1"]);
    assert_eq!(seconds("on = 'db'"), ["n1 ran 1", "n2 ran 1"]);
    assert_eq!(seconds("on = 'db', every = '2s'"), ["n1 ran 1", "n2 ran 3"]);
}

#[test]
fn a_command_that_fails_leaves_the_run_undecided() {
    let report = with("change = [{ at = '1s', on = 'n1', run = ['sh', '-c', 'echo no way; exit 3'] }]");
    let verdict = undecided(&report, "changes-happen").unwrap();
    assert!(verdict.contains("change[0] exits with status 3") && verdict.contains("no way"), "{verdict}");
}

#[test]
fn only_a_fault_that_can_hinder_a_command_excuses_it() {
    for (fault, is_excused) in [("duplicate.rate = 0.01", false), ("isolate.target = 'n1'", true)] {
        let report = with(&format!(
            "fault = [{{ at = '1s', lasts = '1s', inject.{fault} }}]\nchange = [{{ at = '1.5s', on = 'n1', run = ['false'] }}]"
        ));
        assert_eq!(undecided(&report, "changes-happen").is_none(), is_excused, "{fault}");
    }
}

#[test]
fn a_change_that_succeeds_does_not_hide_one_that_does_not_happen() {
    let good = "{ at = '1s', on = 'n1', run = ['true'] }";
    for (bad, expected) in [
        ("{ at = '1s', on = 'spare', run = ['true'] }", "no node has begun change[1]"),
        ("{ at = '1s', on = 'n2', run = ['sleep', '99'] }", "change[1] has begun on n2"),
    ] {
        let verdict =
            undecided(&with(&format!("change = [{good}, {bad}]\n{TICKS}")), "changes-happen").unwrap();
        assert!(verdict.contains(expected), "{verdict}");
    }
    assert_eq!(undecided(&with(&format!("change = [{good}]\n{TICKS}")), "changes-happen"), None);
}

#[test]
fn a_restart_ends_when_the_program_has_started_again() {
    let report = run("change = [{ at = '1s', on = 'db', restart = 'default' }]\n\
        program.db = { nodes = 1, command = ['sh', '-c', 'trap \"\" TERM; while sleep 0.5; do :; done'] }");
    assert!(undecided(&report, "changes-happen").unwrap().contains("has not ended"));
}

#[test]
fn a_new_version_must_become_ready() {
    let upgrade = |line: &str| {
        let report = run(&format!(
            "change = [{{ at = '1s', on = 'db', restart = 'new' }}]\n[program.db]\nnodes = 1\nready = '^up'\n\
            command = ['sh', '-c', 'echo up; exec sleep 99']\nversions.new.command = ['sh', '-c', 'echo {line}; exec sleep 99']\n{TICKS}"
        ));
        undecided(&report, "becomes-ready")
    };
    assert_eq!(upgrade("up"), None);
    let verdict = upgrade("unknown format").unwrap();
    assert!(verdict.contains("after its restart") && verdict.contains("unknown format"), "{verdict}");
}

#[test]
fn a_node_that_is_down_misses_a_command_but_starts_in_the_new_version() {
    let report = with(
        "fault = [{ at = '1s', lasts = '1s', inject.crash = { target = 'n1', unsynced = 'everything' } }]\n\
         change = [{ at = '1.5s', on = 'n1', run = ['echo', 'ran'] }, { at = '1.5s', on = 'n1', restart = 'new' }]",
    );
    assert_eq!(lines(&report, "n1 "), ["n1 starts 0 new", "n1 starts 0 old"]);
    assert!(report.counts.cases_of("changes-happen").any(|it| it.excused > 0), "{:?}", report.counts);
}

#[test]
fn a_restart_stops_the_program_cleanly_and_keeps_its_disk() {
    let report = with(
        "change = [{ at = '1s', on = 'db', restart = 'new' }, { at = '2s', on = 'n2', restart = 'default' }]",
    );
    assert_eq!(lines(&report, "n1 "), ["n1 starts 0 newbye", "n1 starts 0 old"]);
    assert_eq!(lines(&report, "n2 "), ["n2 starts 1 newbye", "n2 starts 1 old", "n2 starts 1 oldbye bye"]);
    assert!(violated(&report).is_empty());
}

#[test]
fn a_program_that_ignores_the_signal_is_killed() {
    let report = run(
        "phases = { chaos = '12s' }\nchange = [{ at = '1s', on = 'db', restart = 'default' }]\n\
        program.db = { nodes = 1, command = ['sh', '-c', 'trap \"\" TERM; echo starts $(($(date +%s) % 100)); sleep 99'] }",
    );
    assert_eq!(lines(&report, "starts"), ["n1 starts 0", "n1 starts 11"]);
    assert!(violated(&report).is_empty());
}
