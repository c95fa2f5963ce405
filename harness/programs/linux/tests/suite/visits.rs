//! A program cannot harm the supervisor that visits it. `conformance.rs` shows that visits change no run.

use std::sync::mpsc;
use std::time::Duration;

use stormglass_linux::visit;

use crate::support::{Probe, SERVER, World, on_visitor};

/// What a helper prints if the supervisor visits it from its first call on. `None` if this computer allows no visits.
fn printed(helper: &'static str) -> Option<String> {
    let run = move || World::visited(&Probe::compile("visits", &[]), 0, Some(0)).run(&[helper]);
    visit::obstacle().is_none().then(|| on_visitor(run))
}

#[test]
fn only_a_busy_program_is_rewritten() {
    let probe = Probe::compile("visits", &[]);
    let outputs = on_visitor(move || {
        [None, Some(1_000), Some(64)].map(|after| World::visited(&probe, 0, after).run(&["rewriting"]))
    });
    let is_possible = visit::obstacle().is_none();
    assert_eq!(outputs, [false, false, is_possible].map(|it| format!("rewritten: {}\n", u8::from(it))));
}

#[test]
fn calls_cannot_reach_the_memory_of_the_supervisor() {
    printed("calls_with_its_addresses").inspect(|it| assert_eq!(*it, "EFAULT\nEFAULT\n"));
}

#[test]
fn a_protection_key_stops_a_write_to_it() {
    if std::fs::read_to_string("/proc/cpuinfo").unwrap().contains(" ospke") {
        printed("writes_over_it")
            .inspect(|it| assert!(it.starts_with("the probe") && it.contains("SIGSEGV"), "{it}"));
    }
}

#[test]
fn a_program_that_wants_its_addresses_gets_them() {
    printed("maps_its_addresses").inspect(|it| assert_eq!(*it, "same: 1, rewritten: 0\n"));
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the signal comes at a real moment")]
fn a_program_that_is_killed_at_any_moment_fails_its_machine() {
    let (sender, programs) = mpsc::channel::<String>();
    let killer = std::thread::spawn(move || {
        for (round, program) in (0..).zip(programs) {
            std::thread::sleep(Duration::from_micros(round * 97));
            let program = nix::unistd::Pid::from_raw(program.trim().parse().unwrap());
            nix::sys::signal::kill(program, nix::sys::signal::SIGKILL).unwrap();
        }
    });
    let probe = Probe::compile("visits", &[]);
    on_visitor(move || {
        for seed in 0..60 {
            let mut world = World::visited(&probe, seed, Some(0));
            world.start(SERVER, "/data", &["calls_for_ever"]);
            while world.hosts[SERVER].output.is_empty() {
                world.run_for(stormglass_core::time::Duration::from_micros(200));
            }
            sender.send(std::fs::read_to_string("/proc/thread-self/children").unwrap()).unwrap();
            let output = world.finish(SERVER);
            assert!(output.contains("something outside the simulation has killed a process"), "{output}");
        }
    });
    killer.join().unwrap();
}
