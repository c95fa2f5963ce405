//! Containers start, stop and fail as under Docker.

use std::fs;
use std::process::Command;

use serde_json::json;
use tempfile::{TempDir, tempdir};

use super::building::{Layer, layout};
use super::{UNJUDGED, UNJUDGED_LINE};
use super::{run, shell, write};

const INPUTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../snapshots/inputs/containers");

/// What `process-one.c` prints on Linux.
pub(super) const OF_PROCESS_ONE: &str = "\
> pid 1, parent 0
> kill(1, 15) gives 0, handled 0
> kill(1, 9) gives 0, handled 0
> kill(1, 19) gives 0, handled 0
> kill(1, 20) gives 0, handled 0
> kill(1, 11) gives 0, handled 0
> raise gives 0
> kill(1, 15) gives 0, handled 15
> kill(-1, 15) gives 3, handled 0
> kill(1, 10) gives 0, handled 0
> a blocked signal waits: 10
> kill(1, 10) gives 0, handled 0
> unblocking gives 0
> the orphan 12 is a zombie: 1
> the orphan 12 exits with 7, and is gone: 1
";

pub(super) fn compile(folder: &TempDir, name: &str) -> String {
    let program = format!("{}/{name}", folder.path().display());
    assert!(
        Command::new("cc").args([&format!("{INPUTS}/{name}.c"), "-o", &program]).status().unwrap().success()
    );
    program
}

/// The inputs with their images, which also have these programs in C. `httpd` only sleeps.
pub(super) fn stacks(programs: &[&str]) -> TempDir {
    let folder = tempdir().unwrap();
    for file in fs::read_dir(INPUTS).unwrap().map(Result::unwrap).filter(|it| it.path().is_file()) {
        fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
    }
    let mut paths = Vec::from(
        ["mkdir", "rmdir", "rm", "touch", "cat", "env", "test", "bash", "truncate", "sync"]
            .map(|it| format!("/usr/bin/{it}")),
    );
    paths.extend(programs.iter().map(|name| compile(&folder, name)));
    let tools = Layer::new()
        .programs(&Vec::from_iter(paths.iter().map(String::as_str)))
        .file(
            "bin/ask",
            "#!/bin/bash\nexec 3<>/dev/tcp/$1/80 && echo 'GET /orders/1?key=2' >&3 && read -t 3 <&3",
        )
        .file("bin/httpd", "#!/bin/sh\nexec sleep 9999");
    let layers = [shell(), tools.bytes()];
    for (name, config) in [
        ("box:1", json!({})),
        ("orders-shell:latest", json!({})),
        ("box:volume", json!({ "Volumes": { "/var/db/files": {} } })),
        ("box:quit", json!({ "StopSignal": "SIGQUIT" })),
        ("box:shell", json!({ "Shell": ["/bin/env", "VIA=shell", "/bin/sh", "-c"] })),
    ] {
        layout(&folder.path().join("box"), name, &config, &layers);
        run(&folder, "unpack oci:box", 0);
    }
    folder
}

/// The times and lines after `>` that these services print under these faults, in a run that ends with this exit code.
#[track_caller]
pub(super) fn timed(folder: &TempDir, services: &str, faults: &str, code: i32) -> Vec<(f64, String)> {
    write(folder, "drill.yaml", &format!("volumes: {{ data: }}\nservices:\n{services}"));
    let head = "name = 'drill'\nabout = 'A drill.'\nextends = 'drill.yaml'\nphases = { warm-up = '8s', chaos = '40s', settle = '15s' }";
    write(folder, "drill.toml", &format!("{head}\n{UNJUDGED_LINE}\nfault = [{faults}]"));
    let output = run(folder, "replay drill.toml --seed 0 --log info", code);
    let lines = output.lines().filter_map(|line| line.split_once(" logs > "));
    lines
        .map(|(head, text)| (head.trim().split('s').next().unwrap().parse().unwrap(), text.to_owned()))
        .collect()
}

#[track_caller]
pub(super) fn printed(folder: &TempDir, services: &str, faults: &str) -> Vec<String> {
    texts(timed(folder, services, faults, 0))
}

pub(super) fn texts(lines: Vec<(f64, String)>) -> Vec<String> {
    lines.into_iter().map(|(_, text)| text).collect()
}

#[test]
fn the_inputs_give_the_results_of_docker() {
    let folder = stacks(&[]);
    for (line, code, said) in [
        ("pidfile.yaml --seeds 2", 1, "it runs already"),
        ("tmpfs.yaml --seeds 4", 0, "tmpfs is empty at the start"),
        ("pid1.yaml --seeds 2", 0, "service app"),
        ("kill1.toml --seeds 1", 1, "is killed by SIGTERM"),
        ("stop.toml --seeds 1", 0, "the last stop was clean"),
        ("stopimg.toml --seeds 1", 0, "the last stop was clean"),
        ("grace.toml", 0, "change[0]"),
        ("shell.yaml --seeds 1", 0, "service app"),
        ("empty-word.yaml --seeds 1", 0, "the password is empty"),
        ("hourly.yaml", 2, "interval of 3600s"),
        ("boot-loop.yaml", 2, "4 times in a row"),
    ] {
        let report = run(&folder, &format!("run {line} --no-shrink {UNJUDGED}"), code);
        assert!(report.contains(said), "{report}");
    }
}

#[test]
fn process_one_follows_the_rules_of_linux() {
    // Only a job that is awaited may leave a process behind.
    let services = "  a: { image: 'box:1', command: process-one }\n  \
        b: { image: 'box:1', command: httpd, depends_on: { a: { condition: service_completed_successfully } } }";
    let lines = printed(&stacks(&["process-one"]), services, "");
    assert_eq!(String::from_iter(lines.iter().map(|line| format!("> {line}\n"))), OF_PROCESS_ONE);
}

#[test]
fn a_health_check_writes_to_the_log_through_process_one() {
    let folder = stacks(&[]);
    for init in [false, true] {
        let check =
            "{ test: 'mkdir /once 2>/dev/null && echo \"> checked\" >/proc/1/fd/1; true', interval: 5s }";
        let service =
            format!("  a: {{ image: 'box:1', init: {init}, command: httpd, healthcheck: {check} }}");
        assert_eq!(printed(&folder, &service, ""), ["checked"]);
    }
}

#[test]
fn a_restart_keeps_the_writable_layer_and_a_replacement_only_volumes() {
    let folder = stacks(&[]);
    let script = "echo '>' $$$$ /*.x /data/*.x /data/in/*.x /mem/*.x /dev/shm/*.x /bin/ca[t]; mkdir -p /data/in; rm -f /bin/cat; \
        touch /a.x /data/b.x /data/in/c.x /mem/d.x /dev/shm/e.x; trap exit TERM; sleep 999 & wait";
    let service = format!(
        "  a: {{ image: 'box:1', tmpfs: /mem, volumes: ['data:/data'], command: [sh, -c, \"{script}\"] }}"
    );
    let faults = "{ at = '10s', lasts = '1s', inject.graceful-restart.target = 'all' }, { at = '20s', inject.replace.target = 'all' }, \
        { at = '30s', inject.oom-kill.target = 'all' }, { at = '32s', lasts = '1s', inject.crash = { target = 'all', unsynced = 'nothing' } }";
    let lines = printed(&folder, &service, faults);
    let kept = "1 /a.x /data/b.x /data/in/c.x /mem/*.x /dev/shm/*.x /bin/ca[t]";
    assert_eq!(lines[0], "1 /*.x /data/*.x /data/in/*.x /mem/*.x /dev/shm/*.x /bin/cat");
    assert_eq!(lines[1..4], [kept, "1 /*.x /data/b.x /data/in/c.x /mem/*.x /dev/shm/*.x /bin/cat", kept]);
}

#[test]
fn replicas_are_replaced_in_turn_and_each_waits_for_the_health_of_the_one_before() {
    let service = "  a: { image: 'box:1', scale: 3, stop_grace_period: 2s, healthcheck: { test: 'true', interval: 3s }, \
        command: [sh, -c, 'echo \"> up\"; exec httpd'] }";
    let starts = timed(&stacks(&[]), service, "{ at = '10s', inject.replace.target = 'all' }", 0);
    assert_eq!(Vec::from_iter(starts.iter().map(|(at, _)| *at as u32)), [0, 0, 0, 12, 17, 22]);
}

#[test]
fn a_dependent_restarts_with_its_dependency_only_if_it_asks_for_that() {
    let service = |name: &str, rest: &str| {
        format!(
            "  {name}: {{ image: 'box:1', init: true, command: [sh, -c, 'echo \"> {name}\"; exec httpd'], {rest} }}\n"
        )
    };
    let services = service("db", "")
        + &service("with", "depends_on: { db: { condition: service_started, restart: true } }")
        + &service("without", "depends_on: [db]");
    let fault = "{ at = '10s', lasts = '1s', inject.graceful-restart.target.role = 'db' }";
    assert_eq!(printed(&stacks(&[]), &services, fault)[3..], ["db", "with"]);
}

#[test]
fn the_delay_of_restarts_doubles_until_the_faults_end() {
    let service = "  a: { image: 'box:1', restart: always, command: [sh, -c, 'echo \"> up\"; mkdir /once || exit 1; sleep 11; exit 1'] }";
    let starts = timed(&stacks(&[]), service, "", 1);
    let delays =
        Vec::from_iter(starts.windows(2).map(|pair| ((pair[1].0 - pair[0].0 - 0.25) * 10.0).round() as u32));
    assert_eq!(delays[..8], [111, 2, 4, 8, 16, 32, 64, 128]);
    assert!(delays[9..].iter().all(|&delay| delay <= 8), "{delays:?}");
}

#[test]
fn an_optional_service_that_cannot_start_causes_a_warning() {
    let folder = stacks(&[]);
    for condition in ["service_completed_successfully", "service_healthy"] {
        for (required, code, said) in
            [(false, 0, "the optional service `seed` is not tested"), (true, 2, "seed")]
        {
            let text = format!(
                "services:\n  seed: {{ image: 'box:1', command: [sh, -c, 'exit 127'], healthcheck: {{ test: 'false' }} }}\n  \
                app: {{ image: 'box:1', command: httpd, depends_on: {{ seed: {{ condition: {condition}, required: {required} }} }} }}"
            );
            write(&folder, "compose.yaml", &text);
            let report = run(&folder, "run compose.yaml --seeds 1", code);
            assert!(report.contains(said), "{report}");
            assert!(!report.lines().any(|it| it.contains("held") && it.contains("service seed")), "{report}");
        }
    }
}

#[test]
fn only_memory_that_is_filled_counts_against_the_limit() {
    let folder = stacks(&["memory"]);
    for (filled_reserved_children, code) in
        [("40 0 0", 1), ("24 4000 0", 0), ("24 0 3", 0), ("40 0 0 free", 3)]
    {
        let service = format!(
            "{{ image: 'box:1', mem_limit: 32m, restart: always, command: [sh, -c, 'mkdir /once && exec memory {filled_reserved_children}; exec httpd'] }}"
        );
        timed(&folder, &format!("  a: {service}"), "", code);
        let report = run(&folder, "run drill.toml --seeds 1 --no-shrink", code);
        assert_eq!(report.contains("has filled more than its limit of 32 MiB"), code == 1, "{report}");
        assert_eq!(
            report.contains("the limit of memory is not judged"),
            service.contains("free"),
            "{report}"
        );
    }
}

#[test]
fn programs_see_their_limits() {
    let service = "  a: { image: 'box:1', deploy: { resources: { limits: { memory: 1.5GiB } } }, ulimits: { nofile: { soft: 50, hard: 60 } }, \
        command: [sh, -c, 'echo \">\" $$(ulimit -n) $$(ulimit -Hn) $$(cat /sys/fs/cgroup/memory.max)'] }";
    assert_eq!(printed(&stacks(&[]), service, ""), ["50 60 1610612736"]);
}

#[test]
fn an_oom_kill_takes_the_largest_process_and_leaves_the_others() {
    let service = "  a: { image: 'box:1', command: [sh, -c, 'memory 1 0 0 & memory 8 0 0; echo \"> $$?\"; kill -0 $$! && echo \"> lives\"; wait'] }";
    let lines = printed(&stacks(&["memory"]), service, "{ at = '10s', inject.oom-kill.target = 'all' }");
    assert_eq!(lines, ["137", "lives"]);
}

#[test]
fn wrong_signals_and_sizes_are_refused_with_their_place() {
    let folder = stacks(&[]);
    for (key, said) in [
        ("stop_signal: SIGQIUT", "the stop signal `SIGQIUT` does not exist"),
        ("container_name: x }, b: { image: 'box:1', container_name: x", "the same `container_name`"),
        ("mem_limit: 12x", "a size such as `512m`"),
        ("mem_limit: 512", "at least 6 MiB"),
        ("stop_grace_period: 10", "a duration such as"),
        ("ulimits: { nofile: { soft: 9, hard: 8 } }", "at most the hard limit"),
        ("ulimits: { memlock: { soft: -1, hard: 8 } }", "at most the hard limit"),
        ("ulimits: { memlock: 64m }", "a number of bytes, or -1"),
    ] {
        write(
            &folder,
            "compose.yaml",
            &format!("services: {{ a: {{ image: 'box:1', command: httpd, {key} }} }}"),
        );
        let report = run(&folder, "run compose.yaml", 2);
        assert!(report.contains(said) && report.contains("compose.yaml"), "{report}");
    }
}

#[test]
fn a_stop_that_drops_a_request_is_a_violation() {
    let folder = stacks(&["server"]);
    for (mode, code) in [("hasty", 1), ("patient", 0)] {
        let services = format!(
            "  api: {{ image: 'box:1', init: true, command: server {mode} }}\n  \
            user: {{ image: 'box:1', depends_on: [api], command: [sh, -c, 'sleep 7.5; for n in 1 2 3 4 5; do ask api; done; exec httpd'] }}"
        );
        timed(&folder, &services, "{ at = '10s', inject.replace.target.role = 'api' }", code);
        let report = run(&folder, "run drill.toml --seeds 1 --no-shrink", code);
        assert_eq!(report.contains("api stops without answering `GET /orders/1`"), code == 1, "{report}");
    }
}

#[test]
fn a_server_must_accept_again_after_its_descriptors_were_exhausted() {
    let folder = stacks(&["server"]);
    for (mode, code) in [("fragile", 1), ("patient", 0)] {
        let check = "{ test: ask 127.0.0.1, interval: 1s }";
        let service = format!("  api: {{ image: 'box:1', command: server {mode}, healthcheck: {check} }}");
        timed(&folder, &service, "{ at = '10s', lasts = '5s', inject.no-descriptors.target = 'all' }", code);
    }
}

#[test]
fn a_container_that_starts_during_a_lack_of_descriptors_has_its_own() {
    let folder = stacks(&["server"]);
    let service = "  api: { image: 'box:1', command: server fragile, healthcheck: { test: ask 127.0.0.1, interval: 1s } }";
    for (at, end) in [(15, "graceful-restart"), (15, "crash"), (9, "crash")] {
        let faults = format!(
            "{{ at = '10s', lasts = '20s', inject.no-descriptors.target = 'all' }}, \
            {{ at = '{at}s', lasts = '2s', inject.{end}.target = 'all' }}"
        );
        timed(&folder, service, &faults, 0);
        let report = run(&folder, "run drill.toml --seeds 1", 0);
        assert_eq!(report.contains("injected once and never had an effect"), at < 10, "{report}");
    }
}

#[test]
fn zombies_are_listed_and_count_against_the_limit() {
    let folder = stacks(&[]);
    let check = "{ test: '(true &) || exit 1; set -- /proc/[0-9]*; echo \"> $$# $$(cat /proc/3/stat /proc/4/stat)\" >/proc/1/fd/1', interval: 4s }";
    let service =
        |keys: &str| format!("  a: {{ image: 'box:1', command: httpd, healthcheck: {check}, {keys} }}");
    assert!(printed(&folder, &service(""), "").last().unwrap().contains("(sh) Z 1 "));
    assert!(run(&folder, "run drill.toml --seeds 1", 0).contains("zombies pile up in `a`"));
    for (keys, warns) in [("", true), ("init: true", false)] {
        printed(&folder, &service(keys).replace("4s", "30s"), "");
        assert_eq!(run(&folder, "run drill.toml --seeds 1", 0).contains("zombies pile up"), warns);
    }
    timed(&folder, &service("pids_limit: 8"), "", 1);
    timed(&folder, &service("pids_limit: 8, init: true"), "", 0);
}

#[test]
fn shared_memory_has_a_size() {
    let folder = stacks(&[]);
    let script = "for file in a b c; do printf %0400000d 0 >/dev/shm/$$file 2>&1; echo '>' $$?; done; truncate -s 99M /dev/shm/a";
    for (size, results) in [("1m", ["0", "0", "1"]), ("0", ["0"; 3])] {
        let service = format!("  a: {{ image: 'box:1', shm_size: {size}, command: [sh, -c, \"{script}\"] }}");
        assert_eq!(texts(timed(&folder, &service, "", 3)), results);
    }
    assert!(run(&folder, "run drill.toml --seeds 1", 3).contains("gets ENOSPC or SIGBUS"));
}

#[test]
fn a_service_in_its_start_period_is_not_accused_and_a_forgotten_policy_is_named() {
    let folder = stacks(&[]);
    for (period, code) in [("120s", 3), ("6s", 1)] {
        let check = format!("{{ test: 'test -e /dev/shm/up', interval: 2s, start_period: {period} }}");
        let services = format!(
            "  a: {{ image: 'box:1', healthcheck: {check}, command: [sh, -c, 'mkdir /once || sleep 90; touch /dev/shm/up; exec httpd'] }}\n  \
            b: {{ image: 'box:1', command: httpd, restart: always }}"
        );
        timed(&folder, &services, "{ at = '10s', lasts = '1s', inject.crash.target = 'all' }", code);
    }
    assert!(run(&folder, "run drill.toml --seeds 1 --no-shrink", 1).contains("`a` has no `restart`"));
}

#[test]
fn a_new_container_has_its_id_as_its_host_name_unless_one_is_written() {
    let (folder, script) =
        (stacks(&["server"]), "echo '>' $$HOSTNAME $$(cat /etc/hostname); exec server patient");
    let faults = "{ at = '10s', lasts = '1s', inject.new-address.target = 'all' }, { at = '20s', inject.replace.target = 'all' }, \
        { at = '30s', lasts = '1s', inject.crash = { target = 'all', unsynced = 'everything' } }";
    let service = |keys: &str| format!("  a: {{ image: 'box:1', command: [sh, -c, \"{script}\"], {keys} }}");
    assert_eq!(printed(&folder, &service("hostname: own"), faults), ["own own"; 4]);
    let names = printed(&folder, &service(""), faults);
    assert!(names[..2] == ["a a"; 2] && names[2] == names[3], "{names:?}");
    let (id, in_file) = names[2].split_once(' ').unwrap();
    assert!(id == in_file && id.len() == 12 && u64::from_str_radix(id, 16).is_ok(), "{id}");

    // Other containers find the id while that container exists.
    let script = format!("for at in 5 10 10; do sleep $$at; ask {id} 2>/dev/null; echo '> b' $$?; done");
    let services = format!("{}\n  b: {{ image: 'box:1', command: [sh, -c, \"{script}\"] }}", service(""));
    let mut results = printed(
        &folder,
        &services,
        "{ at = '10s', inject.replace.target.role = 'a' }, { at = '20s', inject.replace.target.role = 'a' }",
    );
    results.retain(|line| line.starts_with("b "));
    assert_eq!(results, ["b 1", "b 0", "b 1"]);
}

#[test]
fn a_fault_of_calls_outlasts_a_replacement() {
    let services = "  api: { image: 'box:1', init: true, command: server patient }\n  \
        user: { image: 'box:1', command: [sh, -c, 'for at in 20 15; do sleep $$at; ask api; echo \">\" $$?; done'] }";
    let faults = "{ at = '10s', inject.replace.target.role = 'api' }, \
        { at = '9s', lasts = '20s', inject.short-io = { target.role = 'api', short = 1.0, interrupted = 0.0 } }";
    // The server sends only a part of its answer while the fault lasts.
    assert_eq!(printed(&stacks(&["server"]), services, faults), ["1", "0"]);
}

#[test]
fn a_container_that_stops_is_no_failover() {
    let folder = stacks(&[]);
    timed(
        &folder,
        "  a: { image: 'box:1', command: [sh, -c, 'mkdir /once || exit 1; exec httpd'], healthcheck: { test: 'true', interval: 1s } }",
        "{ at = '10s', inject.oom-kill.target = 'all' }",
        1,
    );
    let report = run(&folder, "run drill.toml --seeds 1 --no-shrink --details", 1);
    assert!(!report.contains("failover"), "{report}");
}
