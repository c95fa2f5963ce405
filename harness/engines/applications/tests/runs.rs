//! What scenarios do not check: the applications are deterministic, and their runs are not vacuous.
#![allow(clippy::unwrap_used, reason = "tests")]

use stormglass::core::trace::Kind;
use stormglass::plan::engine::Tracing;
use stormglass::plan::nemesis::{Nemesis, Profile};
use stormglass::plan::scenario::Phases;
use stormglass::plan::workload::Kv;
use stormglass::prelude::*;
use stormglass::{Registry, Scenario};
use stormglass_explore::Case;
use stormglass_explore::incident::Messages;

fn case(system: &str, profile: Profile) -> Case {
    let ms = Duration::from_millis;
    let scenario = Scenario::named("applications/short")
        .about("An application in a short storm.")
        .system(system)
        .nodes(3)
        .clients(3)
        .workload(Kv::default())
        .nemesis(Nemesis { profile, ..Nemesis::default() })
        .phases(Phases {
            warm_up: ms(1_000),
            chaos: ms(1_500),
            idle: ms(200),
            settle: ms(500),
            // A forwarded request takes about 40 ms, and the last reads of a calm run must end.
            finish: ms(if profile == Profile::Calm { 3_000 } else { 1_000 }),
        });
    let systems = stormglass_applications::systems().into_iter().chain(stormglass_openraft::systems());
    systems.fold(Registry::new(), Registry::with).get(system).unwrap().case(&scenario).unwrap()
}

/// With openraft, operations may fail until the first leader is elected.
#[test]
fn without_faults_operations_succeed() {
    for (system, percent) in [("axum", 100), ("tonic", 100), ("openraft", 95)] {
        let report = case(system, Profile::Calm).run(Seed(0), Tracing::Off).unwrap();
        let (succeeded, invoked) = (report.succeeded, report.invoked);
        assert!(invoked > 50 && succeeded * 100 >= invoked * percent, "{system}: {succeeded} of {invoked}");
    }
}

/// The digest covers the time of every step and the outcome of every operation.
#[test]
fn the_same_seed_gives_the_same_run() {
    let seeds = std::env::var("STORMGLASS_REPEATED_SEEDS").map_or(20, |text| text.parse().unwrap());
    for system in ["axum", "tonic", "openraft"] {
        let case = case(system, Profile::Everything);
        let (mut before, mut crashes, mut successes) = (None, 0, 0);
        for seed in 0..seeds {
            let [one, other] = [(); 2].map(|()| case.run(Seed(seed), Tracing::Off).unwrap());
            assert_eq!((one.digest, one.effects), (other.digest, other.effects), "{system}, seed {seed}");
            assert_ne!(before.replace(one.digest), Some(one.digest), "{system}, seed {seed}");
            crashes += one.stats.crashes;
            successes += one.succeeded;
        }
        assert!(crashes > 3 && successes > 500, "{system}: {crashes} crashes, {successes} successes");
    }
}

/// The counters of the run are kept apart from its trace.
#[test]
fn a_recording_has_every_packet_crash_and_operation() {
    let case = case("axum", Profile::Everything);
    let mut losses = 0;
    for seed in (0..5).map(Seed) {
        let (report, recording) = (case.run(seed, Tracing::Off).unwrap(), case.record(seed).unwrap());
        let records = &recording.trace.records;
        assert_eq!((recording.report.digest, recording.operations.len()), (report.digest, report.invoked));
        let downs = recording.role_changes.iter().filter(|change| change.role.is_none());
        assert_eq!(downs.count() as u64, report.stats.crashes);
        // A handshake counts in both directions.
        let sends = records.iter().filter(|record| record.kind == Kind::Send);
        assert_eq!(
            sends.map(|send| 1 + u64::from(send.text.starts_with("SYN"))).sum::<u64>(),
            report.stats.sent
        );
        assert!(records.is_sorted_by_key(|record| record.at));
        for (record, parent) in records.iter().zip(recording.trace.parents()) {
            match record.kind {
                Kind::Deliver => assert_eq!(records[parent.unwrap()].text, record.text),
                Kind::Drop if parent.is_some() => losses += 1,
                _ => {}
            }
        }
    }
    assert!(losses > 0);
}

#[test]
fn an_excerpt_has_the_events_of_its_time() {
    let case = case("axum", Profile::Calm);
    let [from, until] = [1, 2].map(|seconds| Time::ZERO + Duration::from_secs(seconds));
    let (excerpt, incident) = case.record_incident(Seed(0), Messages::Between(from, until)).unwrap();
    let mut records = case.record(Seed(0)).unwrap().trace.records;
    records.retain(|record| (from..=until).contains(&record.at));
    assert!(records.iter().any(|record| record.text.starts_with("HTTP/1.1 200 OK")));
    assert_eq!((excerpt.trace.records, incident.excerpts), (records, Some(vec![from..=until])));
}
