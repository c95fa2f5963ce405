//! The states, clocks, milestones and blame of a page, for an application whose right values are known.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use serde::{Deserialize, Serialize};
use stormglass::core::milestone::{Milestone, MilestoneKind};
use stormglass::explore::Case;
use stormglass::explore::blame::{Blame, ForkMode, Forks};
use stormglass::explore::incident::Messages;
use stormglass::explore::shrink::Effort;
use stormglass::plan::engine::Tracing;
use stormglass::prelude::*;
use stormglass::{App, Library, Registry, SystemUnderTest};
use stormglass_turmoil::prelude::*;

/// Counts every 10 ms. It rolls a die at 3, and panics at 5 if that has shown 0. It also panics if it restarts.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Die {
    sides: u64,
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
            for count in 1..=8 {
                tokio::time::sleep(std::time::Duration::from_millis(10)).await;
                host.emit(count);
                shown.store(count, Ordering::Relaxed);
                is_doomed |= count == 3 && host.draws().below(sides) == 0;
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
const JUMP: &str =
    r#"{ at = "15ms", lasts = "30ms", inject = { clock-jump = { target = "n1", by = "+2s" } } }"#;
const CRASH: &str = r#"{ at = "55ms", lasts = "10ms", inject = { crash = { target = "n1" } } }"#;

fn at(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

fn case(sides: u64, faults: &[&str]) -> Box<dyn Case> {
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

fn blame(case: &dyn Case, jobs: usize) -> Blame {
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
    let found = blame(&*case, 1);
    let decided = found.moment.decided().unwrap();
    assert_eq!((decided.after.after, decided.after.fails), (at(30), 256));
    assert!((43..=85).contains(&decided.before.unwrap().fails), "{decided:?}");
    assert_eq!(blame(&*case, 3), found);
}

#[test]
fn blame_finds_the_fault_that_is_needed() {
    let found = blame(&*case(NEVER, &[JUMP, CRASH]), 2);
    let decided = found.moment.decided().unwrap();
    assert_eq!((decided.mode, decided.after.after), (ForkMode::ReseededWithoutFaults, at(55)));
    assert!(decided.what[0].contains("crash"), "{decided:?}");
    assert_eq!(found.faults.iter().map(|fault| fault.without.fails).collect::<Vec<_>>(), [256, 0]);
}
