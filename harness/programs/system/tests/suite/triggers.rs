//! Faults that wait for what programs do, and the storms that draw them.

use stormglass_core::random::Seed;
use stormglass_core::trace::Kind;
use stormglass_explore::Report;

use crate::support::{case, prepare, run, shell, times_of};

/// It logs a usual line every 100 ms from 1 s on. Its deeds are at 1.5 s, 1.8 s and 2.1 s.
const SCRIPT: &str = "sleep 1; for i in $(seq 15); do echo tick $i; case $i in
    6) echo x > a; mv a b; echo moved $i;; 9) sync b; echo synced $i;; 12) echo sent a snapshot;; esac; sleep 0.1; done; exec sleep 99";

fn crash_after(event: &str, other_faults: &str) -> Report {
    let fault = format!(
        "{{ at = '1300ms', lasts = '1s', after.event = {{ {event} }}, inject.crash.target = 'one' }}"
    );
    let group = shell("a", SCRIPT, "sometimes = ['tick 5$', 'sent a snap']");
    run(&format!("disk.sync.constant = '20ms'\nfault = [{fault}, {other_faults}]\n{group}"))
}

fn crashed(report: &Report) -> Option<f64> {
    let crash = report.trace.as_ref().unwrap().records.iter().find(|record| record.kind == Kind::Crash);
    crash.map(|record| record.at.as_nanos() as f64 / 1e9)
}

#[test]
fn a_fault_begins_just_after_its_event() {
    let failing = "{ at = '1s', inject.fail-sync-once.target = 'all' }";
    for (event, other, line, after) in [
        ("kind = 'rename'", "", "tick 6", 0.0),
        ("kind = 'unusual-line'", "", "moved", 0.0),
        ("kind = 'unusual-line', nth = 3", "", "sent a snapshot", 0.0),
        ("kind = 'sync'", "", "tick 9", 0.02),
        ("kind = 'failed-sync', delay = '50ms'", failing, "tick 9", 0.07),
        ("kind = 'condition'", "", "tick 5", 0.0),
        ("kind = 'condition', name = 'a logs `sent a snap`'", "", "sent a snapshot", 0.0),
    ] {
        let report = crash_after(event, other);
        let gap = crashed(&report).expect(event) - times_of(&report, line)[0];
        assert!((after - 1e-9..after + 0.005).contains(&gap), "{event}: {gap}");
    }
}

#[test]
fn a_fault_whose_event_does_not_happen_in_time_has_no_target() {
    for event in
        ["kind = 'failed-sync'", "kind = 'condition', name = 'mistyped'", "kind = 'rename', delay = '2s'"]
    {
        let report = crash_after(event, "");
        let targets = report.counts.cases_of("fault[0]").next();
        assert_eq!((crashed(&report), targets.map(|it| it.judged)), (None, Some(0)), "{event}");
    }
}

#[test]
fn a_wrong_trigger_is_reported_with_its_place() {
    for (after, what) in [
        (
            "event = { kind = 'rename', name = 'a' }",
            "only `condition`, `role-change`, `acknowledged`, `request` and `answer` have a name",
        ),
        ("event = { kind = 'rename', nth = 0 }", "counted from 1"),
        ("event.kind = 'renamed'", "rename"),
    ] {
        let fault = format!("fault = [{{ at = '1s', after.{after}, inject.crash.target = 'one' }}]\n");
        let error = prepare(&(fault + &shell("a", "sleep 99", ""))).err().expect(after);
        assert!(error.contains(what) && error.contains("test.toml:5"), "{error}");
    }
}

/// The pages of the plans of many seeds.
fn pages(nemesis: &str, script: &str) -> Vec<String> {
    let phases = "phases = { warm-up = '1s', chaos = '20s' }";
    let case = case(&format!("{phases}\nnemesis = {{ {nemesis} }}\n{}", shell("a", script, "")));
    (0..200).map(|seed| case.page(Seed(seed)).unwrap()).collect()
}

#[test]
fn storms_of_programs_have_chains_and_every_event() {
    let pages = pages("", "exec sleep 99").concat();
    for words in [
        "sync fails",
        "sync ends",
        "renames a file",
        "unusual line",
        "node restarts",
        "condition holds",
        "ms after",
    ] {
        assert!(pages.contains(words), "{words}");
    }
    assert!(!pages.contains("unusual message"));
}

/// A long storm lasts eight times its timer.
#[test]
fn long_storms_follow_the_waits_of_the_program_unless_the_scenario_names_timers() {
    let lasts = |nemesis, script, end: &str| pages(nemesis, script).iter().any(|page| page.contains(end));
    let (long, named) = ("shapes = ['long']", "shapes = ['long'], timers = ['9s']");
    assert!(lasts(long, "while sleep 7.5; do :; done", "chaos to 61.000s"));
    assert!(!lasts(long, "while sleep 6; do :; done", "chaos to 61.000s"));
    assert!(lasts(named, "while sleep 7.5; do :; done", "chaos to 73.000s"));
    assert!(!lasts(named, "while sleep 7.5; do :; done", "chaos to 61.000s"));
}

#[test]
fn a_dense_storm_does_not_cut_off_a_change() {
    let change = "change = [{ at = '19s', on = 'a', run = ['true'] }]";
    let text = format!(
        "phases.warm-up = '1001ms'\nnemesis.shapes = ['dense']\n{change}\n{}",
        shell("a", "exec sleep 99", "")
    );
    let case = case(&text);
    assert!((0..30).all(|seed| case.page(Seed(seed)).unwrap().contains("chaos to 21.001s")));
}
