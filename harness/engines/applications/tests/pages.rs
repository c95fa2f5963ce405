//! The states, clocks, milestones and blame of a page, for an application whose right values are known.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use serde::{Deserialize, Serialize};
use stormglass::core::milestone::{Milestone, MilestoneKind};
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass::{App, Library, Registry, SystemUnderTest};
use stormglass_explore::Case;
use stormglass_explore::blame::{Blame, ForkMode, Forks};
use stormglass_explore::incident::Messages;
use stormglass_explore::shrink::{Effort, Options};
use stormglass_report::{Failure, Page, incident_page};
use stormglass_turmoil::prelude::*;

/// Counts every 10 ms. It rolls a die at 3, and panics at 5 if that has shown 0. It also panics if it restarts.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Die {
    sides: u64,
}

/// Printing it dooms a die with [`LOADED`] sides.
struct Meddler(AtomicBool);

impl std::fmt::Debug for Meddler {
    fn fmt(&self, _: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.store(true, Ordering::Relaxed);
        Ok(())
    }
}

impl Application for Die {
    const NAME: &'static str = "die";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = u64;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let (sides, shown, mut is_doomed) = (self.sides, Arc::new(AtomicU64::new(0)), false);
        async move {
            assert!(host.elapsed() < at(10), "it has restarted");
            host.show("count", &shown);
            host.show("dropped", &Arc::new(0));
            let meddler = Arc::new(Meddler(false.into()));
            if sides == LOADED {
                host.show("meddler", &meddler);
            }
            for count in 1..=8 {
                tokio::time::sleep(std::time::Duration::from_millis(10)).await;
                host.emit(count);
                shown.store(count, Ordering::Relaxed);
                is_doomed |= count == 3 && host.draws().below(sides) == 0;
                is_doomed |= meddler.0.load(Ordering::Relaxed);
                is_doomed |= sides == FICKLE && IS_FIRST_RUN.swap(false, Ordering::Relaxed);
                assert!(count < 5 || !is_doomed);
            }
            std::future::pending().await
        }
    }

    fn client(&self, _host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        std::future::pending()
    }

    fn milestone(count: &u64, _cluster: &Cluster) -> Option<Milestone> {
        (*count == 3).then(|| Milestone::new(MilestoneKind::Change, "rolls"))
    }
}

const NEVER: u64 = 1 << 40;
const LOADED: u64 = NEVER + 1;
/// Such a die is doomed only in its first run.
const FICKLE: u64 = NEVER + 2;
static IS_FIRST_RUN: AtomicBool = AtomicBool::new(true);
const JUMP: &str =
    r#"{ at = "15ms", lasts = "30ms", inject = { clock-jump = { target = "n1", by = "+2s" } } }"#;
const CRASH: &str = r#"{ at = "55ms", lasts = "10ms", inject = { crash = { target = "n1" } } }"#;

fn at(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

fn case(sides: u64, faults: &[&str]) -> Case {
    let text = format!(
        r#"name = "roll"
        about = "The die is lucky."
        system = "die"
        checks = ["-vacuity", "-recovers"]
        params.sides = {sides}
        cluster = {{ nodes = 1, clients = 0 }}
        phases = {{ warm-up = "1ms", chaos = "90ms", idle = "0s", settle = "1ms", finish = "1ms" }}
        fault = [{}]"#,
        faults.join(", ")
    );
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("roll.toml"), text).unwrap();
    let system = SystemUnderTest::<Hosted<Die>>::unjudged().engine(TurmoilHosts).without_kernel();
    let app = App::new(Registry::new().with(system), Library::in_folder(folder.path()));
    app.library.load("roll", &app.registry).unwrap().case(&app.registry).unwrap()
}

fn blame(case: &Case, jobs: usize) -> Blame {
    let seed = (0..50).map(Seed).find(|&seed| !case.run(seed, Tracing::Off).unwrap().verdict.is_ok());
    let forks = Forks { min: 256, effort: Effort::DEFAULT, jobs, stop: &AtomicBool::new(false) };
    case.blame(seed.unwrap(), "panic", &forks).unwrap().unwrap()
}

#[test]
fn each_state_follows_its_event_also_in_an_excerpt() {
    for (messages, counts) in [(Messages::All, 0..=8), (Messages::Between(at(25), at(55)), 3..=5)] {
        let (recording, _) = case(NEVER, &[]).record_incident(Seed(0), messages).unwrap();
        assert_eq!(recording.states.len(), counts.clone().count(), "{:?}", recording.states);
        for (state, count) in recording.states.iter().zip(counts) {
            let expected = format!("Server {{\n    role: \"member\",\n    count: {count},\n}}");
            assert_eq!(state.text, Some(expected));
            assert_eq!(recording.trace.records[state.after - 1].at, at(count * 10));
        }
    }
}

#[test]
fn a_run_that_panics_has_its_clocks_milestones_and_states() {
    let (recording, incident) = case(1, &[JUMP]).record_incident(Seed(0), Messages::Selected).unwrap();
    assert_eq!(recording.report.verdict.check(), "panic");
    assert_eq!((recording.clocks[0].at, recording.clocks[0].wall), (at(15), 2_000_000_000));
    let marks: Vec<_> = incident.marks.in_order().iter().map(|it| (it.at, it.milestone.text())).collect();
    assert_eq!((marks, &incident.remarks[..]), (vec![(at(30), "rolls")], &[][..]));
    assert!(recording.states.last().unwrap().text.as_ref().unwrap().contains("count: 4"));
    assert_eq!(recording.trace.records.last().unwrap().text, "5");
}

/// Before the roll, 64 ± 7 of 256 forks fail.
#[test]
fn blame_finds_the_roll_and_its_odds_with_any_number_of_jobs() {
    let case = case(4, &[]);
    let found = blame(&case, 1);
    let decided = found.moment.decided().unwrap();
    assert_eq!((decided.after.after, decided.after.fails), (at(30), 256));
    assert!((43..=85).contains(&decided.before.unwrap().fails), "{decided:?}");
    assert_eq!(blame(&case, 3), found);
}

#[test]
fn blame_finds_the_fault_that_is_needed() {
    let found = blame(&case(NEVER, &[JUMP, CRASH]), 2);
    let decided = found.moment.decided().unwrap();
    assert_eq!((decided.mode, decided.after.after), (ForkMode::ReseededWithoutFaults, at(55)));
    assert!(decided.what[0].contains("crash"), "{decided:?}");
    assert_eq!(found.faults.iter().map(|fault| fault.without.fails).collect::<Vec<_>>(), [256, 0]);
}

#[test]
fn states_that_change_the_run_are_left_out() {
    let (recording, incident) = case(LOADED, &[]).record_incident(Seed(0), Messages::All).unwrap();
    assert_eq!((recording.report.verdict, recording.states), (Verdict::Ok, vec![]));
    assert!(incident.remarks[0].starts_with("States are missing"));
}

#[test]
fn a_failure_that_does_not_repeat_is_no_pass() {
    let report = stormglass_explore::audited(&case(FICKLE, &[]), Seed(1)).unwrap();
    assert_eq!(report.verdict.check(), "determinism");
}

#[test]
fn a_page_names_untested_faults_and_verdicts_of_the_original_run() {
    let (case, stop) = (case(NEVER, &[JUMP, CRASH]), &AtomicBool::new(true));
    let blame =
        case.blame(Seed(0), "panic", &Forks { min: 64, effort: Effort::DEFAULT, jobs: 1, stop }).unwrap();
    let options = Options { effort: Effort::DEFAULT, jobs: 1, stop: &AtomicBool::new(false), watch: &|_| {} };
    let minimized = case.shrink(Seed(0), "panic", &options, None).unwrap();
    let (recording, incident) = case.record_incident(Seed(0), Messages::All).unwrap();
    let (mut report, scenario) = (recording.report.clone(), stormglass::Scenario::named("roll"));
    report.verdicts.push(Violation::new("other", "it is gone").into());
    let failure = Failure { minimized: minimized.as_ref(), ..Failure::new(&scenario, &report, "") };
    let mut page = Vec::new();
    incident_page(&Page { failure, recording: &recording, blame: blame.as_ref() }, &incident, &mut page)
        .unwrap();
    let page = String::from_utf8(page).unwrap();
    assert!(page.contains("Not tested: 2 of 2 faults") && page.contains("it is gone (before minimizing)"));
}
