//! TCP between two hosts, under faults.

use std::net::Ipv4Addr;

use stormglass_core::disk::CrashLoss;
use stormglass_core::time::Duration;

use crate::support::{CLIENT, HOSTS, SERVER, Weather, World};

const PARTITION: Weather = Weather { lost_percent: 100, duplicated_percent: 0, jitter: Duration::ZERO };

/// Starts both programs, and returns when they are connected.
fn connected(server: &str, client: &[&str]) -> World {
    let mut world = World::pair(&HOSTS, 1);
    world.start(SERVER, "/data", &[server]);
    world.run_for(Duration::from_millis(100));
    world.start(CLIENT, "/data", client);
    world.run_for(Duration::from_millis(100));
    assert_eq!(std::mem::take(&mut world.hosts[CLIENT].output), "connected\n");
    world
}

/// Asserts what the client prints, and after how many seconds it ends.
#[track_caller]
fn assert_ends(mut world: World, output: &str, seconds: std::ops::Range<u64>) {
    let start = world.now;
    assert_eq!(world.finish(CLIENT), output);
    let elapsed = world.now.since(start);
    assert!(seconds.contains(&(elapsed.as_millis() / 1_000)), "the client ends after {elapsed}");
}

#[test]
fn tcp_delivers_exactly_its_bytes_under_loss_duplication_and_reordering() {
    for seed in 1..=5 {
        let mut world = World::pair(&HOSTS, seed);
        world.weather =
            Weather { lost_percent: 15, duplicated_percent: 15, jitter: Duration::from_millis(20) };
        world.start(SERVER, "/data", &["echo"]);
        world.run_for(Duration::from_millis(100));
        world.start(CLIENT, "/data", &["stream"]);
        assert_eq!(world.finish(CLIENT), "connected\n300000 bytes, 0 wrong\n", "seed {seed}");
    }
}

#[test]
fn a_host_without_a_listener_refuses() {
    let mut world = World::pair(&HOSTS, 1);
    world.start(CLIENT, "/data", &["idle"]);
    assert_ends(world, "connect: ECONNREFUSED\n", 0..1);
}

#[test]
fn connecting_times_out_in_a_partition() {
    let mut world = World::pair(&HOSTS, 1);
    world.weather = PARTITION;
    world.start(CLIENT, "/data", &["idle"]);
    assert_ends(world, "connect: ETIMEDOUT\n", 120..135);
}

#[test]
fn retransmission_times_out_in_a_partition() {
    let mut world = connected("echo", &["request"]);
    world.weather = PARTITION;
    assert_ends(world, "read: ETIMEDOUT\n", 900..1_000);
}

#[test]
fn the_user_timeout_shortens_retransmission() {
    let mut world = connected("echo", &["request", "5000"]);
    world.weather = PARTITION;
    assert_ends(world, "read: ETIMEDOUT\n", 5..8);
}

#[test]
fn a_request_outlasts_a_short_partition() {
    let mut world = connected("echo", &["request"]);
    world.weather = PARTITION;
    world.run_for(Duration::from_secs(5));
    world.weather = Weather::default();
    assert_ends(world, "read: hello\n", 0..5);
}

#[test]
fn keep_alive_times_out_in_a_partition() {
    let mut world = connected("echo", &["keep_alive"]);
    world.weather = PARTITION;
    assert_ends(world, "read: ETIMEDOUT\n", 15..17);
}

#[test]
fn an_idle_connection_does_not_notice_a_partition() {
    let mut world = connected("echo", &["idle"]);
    world.weather = PARTITION;
    assert_eq!(world.finish(CLIENT), "the probe does not end\n");
}

#[test]
fn the_host_of_a_killed_process_closes_its_connection() {
    let mut world = connected("echo", &["idle"]);
    world.step(SERVER, |machine, host| machine.kill(None, host));
    assert_ends(world, "read: the end\n", 0..1);
}

#[test]
fn the_host_of_a_killed_process_resets_a_connection_with_unread_bytes() {
    let mut world = connected("never_read", &["request"]);
    world.run_for(Duration::from_secs(2));
    world.step(SERVER, |machine, host| machine.kill(None, host));
    assert_ends(world, "read: ECONNRESET\n", 0..1);
}

#[test]
fn a_rebooted_host_resets_the_connections_that_it_has_forgotten() {
    for (client, seconds) in [("request", 0..2), ("keep_alive", 9..11)] {
        let mut world = connected("echo", &[client]);
        world.reboot(SERVER, CrashLoss::Everything);
        assert_ends(world, "read: ECONNRESET\n", seconds);
    }
}

#[test]
fn a_reset_breaks_the_connection() {
    let mut world = connected("echo", &["idle"]);
    world.step(CLIENT, |machine, _| machine.reset(&[Ipv4Addr::new(10, 0, 0, 1)]));
    assert_ends(world, "read: ECONNRESET\n", 0..1);
}

#[test]
fn a_paused_host_acknowledges_but_does_not_answer() {
    let mut world = connected("echo", &["request", "5000"]);
    world.step(SERVER, |machine, _| machine.set_paused(true));
    world.run_for(Duration::from_secs(60));
    assert_eq!(world.hosts[CLIENT].output, "");
    world.step(SERVER, |machine, _| machine.set_paused(false));
    assert_ends(world, "read: hello\n", 0..1);
}
