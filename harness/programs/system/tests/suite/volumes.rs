//! What is mounted on a node, and what several nodes share.

use crate::support::{log, run, shell, times_of};

#[test]
fn nodes_see_each_others_writes_and_wait_for_each_others_locks() {
    let writer = shell(
        "a",
        "cd /one; mkdir in; echo first > in/f; flock in/f sh -c 'sleep 1; echo second >> in/f'; exec sleep 99",
        "volumes.'/one'.shared = 'v'",
    );
    let reader = shell(
        "b",
        "sleep 0.5; cd /srv/two/in; flock -n f true || echo busy; flock f cat f; pwd -P; rm f || echo kept; exec sleep 99",
        "volumes.'/srv/two' = { shared = 'v', read-only = true }",
    );
    let report = run(&(writer + &reader));
    assert_eq!(
        log(&report),
        [
            "n2 busy",
            "n2 first",
            "n2 second",
            "n2 /srv/two/in",
            "n2 rm: cannot remove 'f': Read-only file system",
            "n2 kept"
        ]
    );
    assert!((1.0..1.1).contains(&times_of(&report, "first")[0]));
}

#[test]
fn a_power_loss_empties_memory_takes_what_is_unsynced_and_leaves_shared_files() {
    let script = "for it in /m /d /s /s/own; do echo $it $(cat $it/f 2>/dev/null); echo x > $it/f; done; sync /s/own/f /s/own; exec sleep 99";
    let volumes = "volumes = { '/m' = { memory = true }, '/d' = {}, '/s' = { shared = 'v' }, '/s/own' = {} }";
    let report = run(&format!(
        "fault = [{{ at = '2s', lasts = '100ms', inject.crash = {{ target = 'n1', unsynced = 'everything' }} }}]\n{}",
        shell("a", script, volumes)
    ));
    assert_eq!(log(&report)[4..], ["n1 /m", "n1 /d", "n1 /s x", "n1 /s/own x"]);
}

#[test]
fn mounts_are_file_systems_of_their_own() {
    let script = "exec 2>&1; cd /src; head -c 5 lib.rs; echo; echo new > lib.rs; cat lib.rs; ln lib.rs /tmp/x; touch /etc/x; touch /dev/shm/x; cp /one /src/y; mv /src/y /src/file; exec sleep 99";
    let volumes = "volumes = { '/' = { read-only = true }, '/tmp' = {}, '/src' = { from = 'src' }, '/src/file' = { from = 'Cargo.toml' }, '/one' = { from = 'Cargo.toml' } }";
    let lines = log(&run(&shell("a", script, volumes)));
    assert_eq!(lines[..2], ["n1 //! T", "n1 new"]);
    let errors = Vec::from_iter(lines[2..].iter().map(|line| line.rsplit(": ").next().unwrap()));
    assert_eq!(errors, ["Invalid cross-device link", "Read-only file system", "Device or resource busy"]);
}
