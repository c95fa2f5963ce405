//! A program that exceeds a limit stops its machine with a failure that names the limit.

use stormglass_core::time::Duration;
use stormglass_linux::{Exit, Limits};

use crate::support::{HOSTS, Probe, SERVER, World};

/// The limit that `program` exceeds.
fn exceeded(program: &str, lower: fn(&mut Limits)) -> &'static str {
    let mut world = World::new(&HOSTS, 1, 1, &|config| lower(&mut config.limits));
    let output = world.run(&[program]);
    let limit = world.hosts[SERVER].failure.as_ref().and_then(|failure| failure.limit);
    limit.unwrap_or_else(|| panic!("no limit is exceeded: {:?}", output.lines().last()))
}

#[test]
fn an_endless_loop_exceeds_a_limit() {
    for program in ["count_forever", "spin_forever", "count_and_read_the_clock"] {
        assert_eq!(exceeded(program, |limits| limits.computing = Duration::from_millis(200)), "computing");
    }
}

#[test]
fn an_endless_loop_with_rare_calls_exceeds_a_limit() {
    let lower = |limits: &mut Limits| limits.computing = Duration::from_millis(60);
    assert_eq!(exceeded("count_with_rare_calls", lower), "computing");
}

#[test]
fn endless_output_exceeds_a_limit() {
    assert_eq!(exceeded("print_forever", |limits| limits.output = 10_000), "output");
}

#[test]
fn too_many_processes_exceed_a_limit() {
    assert_eq!(exceeded("fork_many", |limits| limits.threads = 10), "threads");
}

#[test]
fn too_much_memory_exceeds_a_limit() {
    assert_eq!(exceeded("allocate_much", |limits| limits.memory = 32 << 20), "memory");
}

#[test]
fn too_large_files_exceed_a_limit() {
    assert_eq!(exceeded("write_much", |limits| limits.files = 1 << 20), "files");
}

/// A call may kill its process or exceed a limit, but the model must not panic or fail for another reason.
#[test]
fn calls_with_senseless_arguments_do_no_harm() {
    let probe = Probe::compile("random_arguments", &[]);
    let (seeds, mut finished) = (crate::support::seeds(20), 0);
    for seed in 1..=seeds {
        let mut world = World::single(&probe, seed);
        world.start(SERVER, ["/data", "/tmp"][seed as usize % 2], &["sequence", &seed.to_string()]);
        world.run_for(Duration::from_secs(10));
        let computer = &world.hosts[SERVER];
        assert!(
            computer.failure.iter().all(|failure| failure.limit.is_some()),
            "seed {seed}: {:?}",
            computer.failure
        );
        finished += u64::from(computer.exit == Some(Exit::Status(0)));
    }
    assert!(finished > seeds / 2, "only {finished} of {seeds} probes have made all their calls");
}
