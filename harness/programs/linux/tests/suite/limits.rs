//! A program that exceeds a limit stops its machine with a failure that names the limit.

use stormglass_core::time::Duration;
use stormglass_linux::Limits;

use crate::support::{HOSTS, SERVER, World};

/// The limit that `program` exceeds.
fn exceeded(program: &str, lower: fn(&mut Limits)) -> &'static str {
    let mut world = World::new(&HOSTS, 1, 1, &|config| lower(&mut config.limits));
    let output = world.run(&[program]);
    let limit = world.hosts[SERVER].failure.as_ref().and_then(|failure| failure.limit);
    limit.unwrap_or_else(|| panic!("no limit is exceeded: {:?}", output.lines().last()))
}

#[test]
fn an_endless_loop_exceeds_a_limit() {
    for program in ["count_forever", "spin_forever"] {
        assert_eq!(exceeded(program, |limits| limits.computing = Duration::from_millis(200)), "computing");
    }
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
