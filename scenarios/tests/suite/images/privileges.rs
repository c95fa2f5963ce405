//! Containers have the capabilities and the ports that Docker gives them.

use super::life::{printed, stacks};
use super::{run, write};

/// The keys of a service, and what `privileges.c` prints on Linux if `setpriv --bounding-set` leaves root the same capabilities.
const OF_CAPABILITIES: [(&str, &str); 5] = [
    ("", "0: chown ok read ok write ok raw ok nice EACCES setuid ok"),
    ("cap_drop: [ALL]", "0: chown EPERM read ok write ok raw EPERM nice EACCES setuid EPERM"),
    (
        "cap_drop: [all], cap_add: [CAP_CHOWN, dac_read_search], security_opt: ['no-new-privileges:true']",
        "1: chown ok read ok write EACCES raw EPERM nice EACCES setuid EPERM",
    ),
    (
        "cap_add: [ALL], cap_drop: [NET_RAW, DAC_OVERRIDE, DAC_READ_SEARCH]",
        "0: chown ok read EACCES write EACCES raw EPERM nice ok setuid ok",
    ),
    ("privileged: true, cap_drop: [ALL]", "0: chown ok read ok write ok raw ok nice ok setuid ok"),
];

#[test]
fn root_has_only_the_capabilities_of_its_container() {
    let folder = stacks(&["privileges"]);
    for (keys, expected) in OF_CAPABILITIES {
        let service = format!("  a: {{ image: 'box:1', command: privileges /tmp, {keys} }}");
        assert_eq!(printed(&folder, &service, ""), [expected], "{keys}");
    }
}

/// Except for the limit -1, the results are those of Linux under `prlimit --memlock` and `setpriv --bounding-set`.
#[test]
fn only_a_limit_or_a_capability_lets_a_container_lock_much_memory() {
    let folder = stacks(&["locking"]);
    for (keys, expected) in [
        ("", "ok ENOMEM ok ENOMEM"),
        ("ulimits: { memlock: 0 }", "EPERM EPERM EPERM EPERM"),
        ("ulimits: { memlock: { soft: 1048575, hard: -1 } }", "ENOMEM ENOMEM ok ENOMEM"),
        ("ulimits: { memlock: 1048576 }", "ok ENOMEM ok ENOMEM"),
        ("ulimits: { memlock: -1 }", "ok ok ok ok"),
        ("ulimits: { memlock: 0 }, cap_add: [IPC_LOCK]", "ok ok ok ok"),
    ] {
        let service = format!("  a: {{ image: 'box:1', command: locking, {keys} }}");
        assert_eq!(printed(&folder, &service, ""), [expected], "{keys}");
    }
}

#[test]
fn only_a_privileged_container_changes_the_settings_of_the_kernel() {
    let folder = stacks(&[]);
    let script = "(echo 9 >/proc/sys/net/core/somaxconn) 2>/dev/null; set -- $$?; ulimit -n 65536; \
        while read name groups; do [ $$name != Groups: ] || echo '>' $$1 $$(ulimit -n) $$groups; done </proc/self/status";
    for (keys, expected) in [("group_add: [7]", "2 65536 0 7"), ("privileged: true", "0 65536 0")] {
        let service = format!("  a: {{ image: 'box:1', command: [sh, -c, \"{script}\"], {keys} }}");
        assert_eq!(printed(&folder, &service, ""), [expected], "{keys}");
    }
}

#[test]
fn a_published_port_that_reaches_no_server_is_a_doubt() {
    let folder = stacks(&["server"]);
    for (mode, ports, said) in [
        ("local", "'8080:80'", "listens at 127.0.0.1:80, which its published port does not reach"),
        ("patient", "'80:8080'", "publishes the port 8080, but listens on the port 80"),
        ("patient", "'8080:80', 443", ""),
    ] {
        printed(&folder, &format!("  a: {{ image: 'box:1', command: server {mode}, ports: [{ports}] }}"), "");
        let report = run(&folder, "run drill.toml --seeds 1", if said.is_empty() { 0 } else { 3 });
        assert!(report.contains(said) && report.contains(" publishe") != said.is_empty(), "{report}");
    }
    write(&folder, "compose.yaml", "services: { a: { image: 'box:1', group_add: [none] } }");
    assert!(run(&folder, "run compose.yaml", 2).contains("the image has no group `none`"));
}
