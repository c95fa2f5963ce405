//! What reports, pages and saved plans say about programs.

use stormglass_core::id::NodeId;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Record};
use stormglass_files::Source;
use stormglass_plan::engine::Tracing;

use crate::built_in_clients::REST;
use crate::support::{case, log, python_server, run};

/// A store in memory, which loses everything in its crash.
fn forgetful() -> String {
    let crash = "fault = [{ at = '2s', lasts = '100ms', inject.crash.target = 'all' }]";
    format!("{}{crash}{REST}", python_server("http_server.py", 1, "'10.0.0.1', 'rest'"))
}

fn is_routine(text: &str) -> bool {
    text.starts_with('(') || text.contains("Wake") || text.contains("wake")
}

#[test]
fn the_timeline_has_log_lines_and_no_routine_events() {
    let report = run(&forgetful());
    assert_eq!(report.verdict.check(), "linearizable");
    assert!(report.timeline.iter().any(|line| line.text == "n1  | accepted"), "{:#?}", report.timeline);
    assert!(!report.timeline.iter().any(|line| is_routine(&line.text)), "{:#?}", report.timeline);
}

#[test]
fn the_page_has_the_whole_log_and_whole_chains_of_causes() {
    let (recording, report) = (case(&forgetful()).record(Seed(0)).unwrap(), run(&forgetful()));
    let (records, parents) = (&recording.trace.records, recording.trace.parents());
    let has_routine = |records: &[Record]| records.iter().any(|record| is_routine(&record.text));
    assert!(has_routine(&report.trace.as_ref().unwrap().records) && !has_routine(records));
    assert_eq!(
        records.iter().filter(|record| record.kind == Kind::Log && record.note().is_none()).count(),
        log(&report).len()
    );
    let needs_cause = |record: &Record| matches!(record.kind, Kind::Send | Kind::Deliver | Kind::Complete);
    assert_eq!(
        records.iter().zip(parents).find(|(record, parent)| needs_cause(record) && parent.is_none()),
        None
    );
}

#[test]
fn a_trace_of_calls_changes_nothing() {
    let case = case(&forgetful());
    let plain = case.run(Seed(1), Tracing::Off).unwrap();
    let traced = case.clone().logging(&"calls".parse().unwrap()).run(Seed(1), Tracing::On).unwrap();
    assert_eq!((plain.digest, plain.stats), (traced.digest, traced.stats));
    assert!(log(&traced).iter().any(|line| line.contains("listen")));
    assert_ne!(plain.digest, case.run(Seed(2), Tracing::Off).unwrap().digest);
}

#[test]
fn an_unsupported_call_is_a_figure() {
    let script = "import ctypes, time; ctypes.CDLL(None).syscall(425, 0, 0); time.sleep(99)";
    let report =
        run(&format!("program.db = {{ nodes = 2, command = ['/usr/bin/python3', '-c', '{script}'] }}"));
    let figure = report.figures.iter().find(|figure| figure.name == "unsupported call io_uring_setup");
    assert_eq!(figure.map(|figure| figure.value), Some(2.0), "{:#?}", report.figures);
}

#[test]
fn an_address_that_no_host_has_is_a_figure() {
    let report = run(r#"
        [program.db]
        nodes = 2
        command = ["bash", "-c", "for host in n1 n2 172.16.16.88 192.0.2.1; do : </dev/tcp/$host/80 & done; sleep 99"]
    "#);
    let unreached =
        report.figures.iter().filter_map(|it| Some((it.name.strip_prefix("unreached address ")?, it.value)));
    assert_eq!(unreached.collect::<Vec<_>>(), [("172.16.16.88", 2.0), ("192.0.2.1", 2.0)]);
}

#[test]
fn the_files_of_a_node_can_be_saved_at_any_moment() {
    let case =
        case("program.db = { nodes = 1, command = ['sh', '-c', 'while echo x >> log; do sleep 1; done'] }");
    let (mut walk, folder) = (case.walk(Seed(0)).unwrap(), tempfile::tempdir().unwrap());
    walk.to(Time::ZERO + Duration::from_millis(2_500));
    stormglass_programs::save_files(walk.disk(NodeId(1)).unwrap(), folder.path()).unwrap();
    assert_eq!(std::fs::read_to_string(folder.path().join("data/log")).unwrap(), "x\nx\nx\n");
}

#[test]
fn a_saved_plan_repeats_its_run_and_says_which_files_have_changed() {
    let folder = tempfile::tempdir().unwrap();
    let [program, conf] = ["server", "conf"].map(|name| folder.path().join(name));
    std::os::unix::fs::symlink("/bin/sleep", &program).unwrap();
    std::fs::write(&conf, "old").unwrap();
    let case = case(&format!(
        "program.db = {{ nodes = 1, command = [{program:?}, '99'], files.conf.from = {conf:?} }}"
    ));
    let plan = Source::new("plan.toml", case.file(Seed(3)).unwrap());
    let open = || stormglass_programs::subject().saved(&plan).unwrap().case;
    assert_eq!(open().warnings(), [""; 0]);
    assert_eq!(
        open().run(Seed(0), Tracing::Off).unwrap().digest,
        case.run(Seed(3), Tracing::Off).unwrap().digest
    );

    std::fs::write(&conf, "newer").unwrap();
    std::fs::remove_file(&program).unwrap();
    std::os::unix::fs::symlink("/bin/true", &program).unwrap();
    let warning = open().warnings().concat();
    assert!(
        warning.contains("conf had 3 bytes, CRC-32 ") && warning.contains("now has 5 bytes"),
        "{warning}"
    );
    assert!(warning.contains("server had "), "{warning}");
}

#[test]
fn a_pattern_is_reached_if_a_line_of_the_log_matches_it() {
    let command = "command = ['/bin/sh', '-c', 'echo sent snapshot 7; sleep 99']";
    let reached = |patterns: &str| {
        let report = run(&format!("program.db = {{ nodes = 2, {command}, sometimes = [{patterns}] }}"));
        (report.digest, Vec::from_iter(report.counts.reached.into_iter().map(|(_, name, held)| (name, held))))
    };
    let (digest, conditions) = reached("'snapshot [0-9]', 'compacted'");
    let expected = [("db logs `snapshot [0-9]`".to_owned(), true), ("db logs `compacted`".to_owned(), false)];
    assert_eq!(conditions, expected);
    assert_eq!(reached(""), (digest, Vec::new()));
}
