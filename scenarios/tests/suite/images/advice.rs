//! What would go wrong under Docker, and cannot in a run, causes a warning.

use tempfile::TempDir;

use super::life::{printed, stacks};
use super::run;

/// The report of a drill that passes.
#[track_caller]
fn report(folder: &TempDir, services: &str, faults: &str) -> String {
    printed(folder, services, faults);
    run(folder, "run drill.toml --seeds 1", 0)
}

#[test]
fn a_race_at_the_start_that_only_computing_decides_is_reported() {
    let folder = stacks(&["server"]);
    for (keys, is_reported) in [
        ("depends_on: [api]", true),
        ("depends_on: [api], restart: on-failure", false),
        ("depends_on: { api: { condition: service_healthy } }", false),
    ] {
        let services = format!(
            "  api: {{ image: 'box:1', command: server patient, healthcheck: {{ test: 'true', start_period: 1s, start_interval: 100ms }} }}\n  \
            job: {{ image: 'box:1', command: [sh, -c, 'sleep 0.1; ask api'], {keys} }}"
        );
        let report = report(&folder, &services, "");
        assert_eq!(report.contains("`api` may not listen yet"), is_reported, "{report}");
    }
}

#[test]
fn a_health_check_that_a_temporary_server_passes_is_reported() {
    let folder = stacks(&["server"]);
    for (check, is_reported) in [("ask 127.0.0.1", true), ("ask db", false)] {
        let services = format!(
            "  db: {{ image: 'box:1', command: [sh, -c, 'server local & sleep 1.5; kill -9 $$!; wait; exec server patient'], \
            healthcheck: {{ test: {check}, interval: 4s }} }}\n  \
            app: {{ image: 'box:1', command: test 1, depends_on: {{ db: {{ condition: service_healthy }} }} }}"
        );
        let report = report(&folder, &services, "");
        assert_eq!(report.contains("`db` passes before it listens on the port 80"), is_reported, "{report}");
    }
}

#[test]
fn a_server_that_outlasts_its_grace_period_is_reported() {
    let folder = stacks(&["server"]);
    for (command, said) in [
        ("server hasty", "and was killed; process 1 gets only"),
        ("[sh, -c, 'trap : TERM; server hasty']", "and was killed; if it needs more time"),
        ("server patient", ""),
    ] {
        let service = format!("  api: {{ image: 'box:1', command: {command} }}");
        let report = report(&folder, &service, "{ at = '10s', inject.replace.target = 'all' }");
        assert!(
            report.contains(said) && report.contains("`api` still ran 10s") != said.is_empty(),
            "{report}"
        );
    }
}

#[test]
fn much_output_that_docker_would_keep_is_reported() {
    let folder = stacks(&[]);
    for (bytes, keys, is_reported) in
        [(15_000, "", true), (9_000, "", false), (15_000, "logging: { options: { max-size: 1m } }", false)]
    {
        let script = format!("while sleep 1; do printf %0{bytes}d 0; echo; done");
        let report =
            report(&folder, &format!("  a: {{ image: 'box:1', command: [sh, -c, '{script}'], {keys} }}"), "");
        assert_eq!(
            report.contains("`a` at times prints at a rate of more than 1 GB"),
            is_reported,
            "{report}"
        );
    }
}

#[test]
fn errors_for_refused_descriptors_are_not_counted_as_output() {
    let folder = stacks(&["server"]);
    let burst = "i=0; while [ $$((i += 1)) -le 100 ]; do printf %09000d 0; echo; done";
    let service = format!(
        "  a: {{ image: 'box:1', command: [sh, -c, 'server patient & sleep 22; {burst}; wait'], \
        healthcheck: {{ test: ask 127.0.0.1, interval: 1s }} }}"
    );
    for fault in ["", "{ at = '10s', lasts = '20s', inject.no-descriptors.target = 'all' }"] {
        let report = report(&folder, &service, fault);
        assert_eq!(report.contains("more than 1 GB a day"), fault.is_empty(), "{report}");
    }
}

#[test]
fn a_lookup_of_a_service_that_may_not_have_started_is_reported() {
    let folder = stacks(&["server"]);
    for (keys, wait, is_reported) in [
        ("", 0.1, true),
        ("", 2.0, false),
        ("restart: on-failure", 0.1, false),
        ("depends_on: [between]", 0.1, false),
    ] {
        let services = format!(
            "  api: {{ image: 'box:1', command: server patient }}\n  \
            between: {{ image: 'box:1', command: server patient, depends_on: [api] }}\n  \
            job: {{ image: 'box:1', command: [sh, -c, 'sleep {wait}; ask api'], {keys} }}"
        );
        let report = report(&folder, &services, "");
        assert_eq!(report.contains("`job` looks up `api` at its start"), is_reported, "{report}");
    }
}

#[test]
fn data_in_an_anonymous_volume_of_the_image_is_reported() {
    let folder = stacks(&[]);
    for (path, is_reported) in [("/var/db", true), ("/var/db/files", false)] {
        let service = format!(
            "  a: {{ image: 'box:volume', command: [sh, -c, 'cd /var/db/files; touch f; sync f; httpd'], volumes: ['data:{path}'] }}"
        );
        let report = report(&folder, &service, "");
        assert_eq!(
            report.contains("saves data in the anonymous volume /var/db/files"),
            is_reported,
            "{report}"
        );
    }
}

#[test]
fn a_server_that_would_stay_down_after_a_clean_reboot_is_reported() {
    let folder = stacks(&["server"]);
    for (policy, is_reported) in [("on-failure", true), ("unless-stopped", false)] {
        let service = format!("  api: {{ image: 'box:1', command: server patient, restart: {policy} }}");
        let report = report(&folder, &service, "{ at = '10s', inject.replace.target = 'all' }");
        assert_eq!(report.contains("would leave it down after a clean reboot"), is_reported, "{report}");
    }
}
