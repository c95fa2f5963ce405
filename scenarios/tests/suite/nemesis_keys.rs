//! What every system does with the keys of `[nemesis]`, and with faults that have no meaning for it.

use stormglass::core::time::Duration;
use stormglass::plan::kind::Kind;
use stormglass::plan::nemesis::{Profile, Shape};
use stormglass_files::{Override, Source, scenario_text, schema};
use stormglass_scenarios::{library, registry};

use crate::support::stormglass;

const VALUES: [(&str, &str); 10] = [
    ("clocks", "{ jump-max = '1s' }"),
    ("except", "['only', 'reject', 'loss']"),
    ("faults", "['crash', 'only']"),
    ("intensity", "'heavy'"),
    ("keep-rate", "true"),
    ("profile", "'network'"),
    ("shapes", "['dense', 'long']"),
    ("shares-boots", "false"),
    ("timers", "['1s']"),
    ("tries", "0"),
];

#[test]
fn every_system_accepts_every_key_of_the_nemesis_or_says_why_not() {
    let (registry, library, schema) = (registry(), library(), schema::scenario());
    let keys = schema["definitions"]["Nemesis"]["properties"].as_object().unwrap().keys();
    assert_eq!(Vec::from_iter(keys), VALUES.map(|(key, _)| key));
    let (names, mut refusing) = (library.names().unwrap(), Vec::new());
    for subject in registry.subjects() {
        let storm = format!("{}/storm", subject.name);
        let other = || {
            names
                .iter()
                .filter_map(|name| library.load(name, &registry).ok())
                .find(|it| it.scenario.system == subject.name)
        };
        let mut scenario = library.load(&storm, &registry).ok().or_else(other).expect(&storm).scenario;
        scenario.cluster = scenario.members();
        let source = Source::new("storm.toml", scenario_text::write(&scenario).unwrap());
        for (key, value) in VALUES {
            let nemesis = Override { key: "nemesis".into(), value: format!("{{ {key} = {value} }}") };
            let scenario = source.overridden(&[nemesis]).unwrap().scenario(&registry.names());
            // The program of a shipped scenario need not be built for this.
            let problem = subject
                .case(&scenario.unwrap_or_else(|errors| panic!("{errors}")))
                .err()
                .filter(|it| !it.path.ends_with("command[0]"));
            refusing.extend(
                problem.map(|problem| format!("{}: {}: {}", subject.name, problem.path, problem.message)),
            );
        }
    }
    refusing.dedup();
    insta::assert_snapshot!(refusing.join("\n"), @r"
    regions: nemesis: regions have no clients, and no faults except the failures that [params] describes
    three-phase-commit: nemesis: there is no kind of fault to draw from
    ");
}

#[test]
fn a_system_in_rust_says_why_it_cannot_have_the_faults_of_programs() {
    for (set, why) in [
        (
            "nemesis.faults=['crash', 'short-io']",
            "this `short-io` cannot be injected into raft: it makes no system calls",
        ),
        ("fault=[{ at = '2s', inject.preempt.target = 'one' }]", "its steps have no threads"),
        (
            "fault=[{ at = '2s', after.event.kind = 'rename', inject.crash.target = 'one' }]",
            "runs no real program",
        ),
        ("fault=[{ at = '2s', inject.reject.side = 'one' }]", "no connection that could be refused"),
        (
            "fault=[{ at = '2s', inject.only = { port = 80, inject.loss.rate = 0.5 } }]",
            "it has no ports; name a `message`",
        ),
        ("fault=[{ at = '2s', inject.only.inject.crash.target = 'one' }]", "crash cannot be limited"),
    ] {
        let error = stormglass(&["run", "raft/storm", "--set", set]).unwrap_err();
        assert!(error.contains(why), "{error}");
    }
}

#[test]
fn the_effects_of_a_newer_kind_are_reported_and_so_is_their_absence() {
    let run = |message: &str, option: &str| {
        let set = format!(
            "fault=[{{ at = '2s', inject.only = {{ message = '{message}', inject.loss.rate = 0.1 }} }}]"
        );
        let options = ["--seeds", "2", "--set", &set, "--set", "nemesis={ profile = 'calm' }", option];
        stormglass(&[&["run", "raft/storm"][..], &options].concat()).unwrap().0
    };
    let line: serde_json::Value = serde_json::from_str(&run("AppendEntries", "--format=json")).unwrap();
    assert_eq!(line["more-effects"]["only"][0], 2);
    assert!(line["more-effects"]["only"][1]["dropped"].as_u64() > Some(10), "{line}");
    assert_eq!(line["not-injected"], serde_json::json!([]));
    let mistyped = run("Apend", "--faults");

    assert!(mistyped.contains("faults of raft/storm"), "{mistyped}");
    assert!(mistyped.contains("fault[0] never happened"), "{mistyped}");
}

#[test]
fn timers_that_no_shape_follows_get_a_warning() {
    let (registry, library) = (registry(), library());
    let warns = |shapes: &[Shape]| {
        let mut scenario = library.load("raft/storm", &registry).unwrap().scenario;
        let nemesis = scenario.nemesis.as_mut().unwrap();
        (nemesis.timers, nemesis.shapes) = (Some(vec![Duration::from_millis(200)]), Some(shapes.to_vec()));
        let case = registry.get("raft").unwrap().case(&scenario).unwrap();
        case.warnings().iter().any(|warning| warning.contains("follow no timers"))
    };
    assert!(warns(&[Shape::Spread]) && !warns(&[Shape::Spread, Shape::Dense]));
}

#[test]
fn a_profile_beside_a_list_of_kinds_gets_a_warning() {
    let (registry, library) = (registry(), library());
    let warns = |faults: Option<Vec<Kind>>| {
        let mut scenario = library.load("lock/storm", &registry).unwrap().scenario;
        let nemesis = scenario.nemesis.as_mut().unwrap();
        (nemesis.profile, nemesis.faults, nemesis.except) = (Profile::Network, faults, Vec::new());
        let case = registry.get("lock").unwrap().case(&scenario).unwrap();
        case.warnings().iter().any(|warning| warning.contains("the profile `network` has no effect"))
    };
    assert!(warns(Some(vec![Kind::Crash])) && !warns(None));
}
