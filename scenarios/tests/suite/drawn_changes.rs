//! What storms draw beside their faults: other settings for some nodes, and modes with the steps of an operator or with written faults.

use stormglass_cli::exit::ExitStatus::{Ok, Violated};

use crate::bounds::written;
use crate::support::stormglass;
use crate::verdicts::{assert_has, json, output};

const RAFT: &str = "name = 'storm'\nabout = 'A storm.'\nsystem = 'raft'\ncluster.nodes = 3\nworkload.kv.rate = 5\nphases.chaos = '4s'\n";

/// The settings of the drawn version in each of 40 seeds that has one.
fn drawn_versions(options: &str) -> Vec<String> {
    let version = |seed| {
        let page = output(&format!("explain raft/storm --seed {seed} --set workload.kv.rate=1{options}"), Ok);
        page.lines().find(|line| line.contains("version drawn has")).map(str::to_owned)
    };
    (0..40).filter_map(version).collect()
}

#[test]
fn a_quarter_of_the_seeds_mix_the_settings_that_the_scenario_leaves_open() {
    let versions = drawn_versions(" --set params.check-quorum=true");
    assert!((4..=16).contains(&versions.len()), "{versions:?}");
    for value in ["pre-vote = true", "pre-vote = false"] {
        assert!(versions.iter().any(|it| it.contains(value)), "{versions:?}");
    }
    assert!(!versions.iter().any(|it| it.contains("check-quorum")), "{versions:?}");
}

#[test]
fn a_storm_without_rolling_restarts_restarts_no_node_in_another_version() {
    assert_eq!(drawn_versions(" --set nemesis.faults=['partition']"), [""; 0]);
}

#[test]
fn only_the_seeds_of_a_mode_have_its_steps_and_minimizing_keeps_the_one_that_matters() {
    let scenario = format!(
        "{RAFT}versions.broken.bug = 'even-quorum'\nversions.slow.params.heartbeat-interval = '60ms'\n\
         modes.operator.none = {{}}\n\
         modes.operator.rollout.change = [{{ at = '1s', on = 'n1', restart = 'slow' }}, {{ at = '2s', on = 'all', restart = 'broken' }}]\n\
         [nemesis]\nfaults = ['partition']"
    );
    let has_steps = |seed| {
        let page = written(&format!("explain FILE --seed {seed}"), &scenario, Ok);
        assert_eq!(
            page.contains("operator.rollout"),
            page.contains("restart all in version broken"),
            "{page}"
        );
        page.contains("operator.rollout")
    };
    assert!((2..9).contains(&(0..10).filter(|&seed| has_steps(seed)).count()));
    let page = written("run FILE --seeds 10 --set cluster.nodes=4", &scenario, Violated);
    assert_has(&page, &["change[0] restarts n1", "in version broken"]);
    assert!(!page.contains("version slow"), "{page}");
}

#[test]
fn a_wrong_step_of_a_mode_is_reported_at_its_place() {
    let own = "fault = [{ at = '2s', inject.pause.target = 'one' }]\n";
    for (steps, place, why) in [
        ("change = [{ at = '2s', on = 'n9', restart = 'default' }]", "'n9'", "n9"),
        ("change = [{ at = '2s', on = 'all', restart = 'newest' }]", "'newest'", "version"),
        ("change = [{ at = '2s', on = 'all', run = ['compact'] }]", "['compact']", "has no commands"),
        ("fault = [{ at = '1h', inject.crash.target = 'one' }]", "'1h'", "phase"),
        ("fault = [{ at = '2s', inject.wipe.target = 'one' }]", "wipe", "budget"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("storm.toml");
        std::fs::write(
            &file,
            format!("{RAFT}{own}[modes.steps]\nnone.weight = 9\n[modes.steps.some]\n{steps}"),
        )
        .unwrap();
        let error = stormglass(&["explain", file.to_str().unwrap(), "--seed", "0"]).unwrap_err();
        assert_has(&error, &["storm.toml:11:", place, why]);
    }
}

#[test]
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
fn a_wrong_step_of_a_mode_of_programs_is_reported_at_its_place() {
    let head = "name = 'storm'\nabout = 'A storm.'\nsystem = 'programs'\nprogram.a = { nodes = 1, command = ['sleep', '99'] }\n\
                change = [{ at = '1s', on = 'a', run = ['true'] }]\nmodes.steps.none.weight = 9\n";
    for (step, why) in [
        ("at = '2s', on = 'b', run = ['true']", "`b`"),
        ("at = '2s', on = 'a', restart = 'newest'", "version"),
        ("at = '1h', on = 'a', run = ['true']", "the run ends"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("storm.toml");
        std::fs::write(&file, format!("{head}modes.steps.some.change = [{{ {step} }}]")).unwrap();
        let error = stormglass(&["explain", file.to_str().unwrap(), "--seed", "0"]).unwrap_err();
        assert_has(&error, &["storm.toml:7:", why]);
    }
}

#[test]
fn a_version_that_serves_restored_keys_before_they_can_be_loaded_fails() {
    let scenario = |rate: &str| {
        format!(
            "name = 'restore'\nabout = 'A restore.'\nsystem = 'deployment'\nworkload.kv.rate = 5\nchecks = ['restores-complete']\n\
             topology.regions = [{{ name = 'east', zones = 3, nodes = 6, clients = 1 }}, {{ name = 'west', zones = 3, nodes = 6 }}]\n\
             topology.latency.east.west = '5ms'\nversions.new.params.restore-rate = '{rate}'\n\
             params = {{ restore-rate = '1GB/s', data = [{{ priority = 1, size = '1GB' }}] }}\n\
             change = [{{ at = '1s', on = 'all', restart = 'new' }}, {{ at = '8s', on = 'leader', run = ['restore', '0..4', '7900ms'] }}]"
        )
    };
    written("replay FILE --seed 0", &scenario("1GB/s"), Ok);
    let page = written("replay FILE --seed 0", &scenario("10GB/s"), Violated);
    assert_has(&page, &["restores-complete", "loading it takes 1s"]);
}

#[test]
fn a_wiped_region_loads_the_state_of_the_others_under_any_faults() {
    let result = json("cross-region/storm-with-wipe --seeds 40..50", Ok);
    assert!(
        result["reached"]["conditions"]["a region loads the state of another one"].as_u64() > Some(5),
        "{result}"
    );
    assert_ne!(result["checks"]["transfers-complete"]["transfers and rewinds"]["judged"], 0, "{result}");
}
