//! The `stormglass` command with the shipped systems.

use std::process::ExitCode;

use mimalloc::MiMalloc;
use stormglass::{App, Library};
use stormglass_scenarios::{library, registry};

// Every run of a sweep allocates and frees the same amount of memory. This allocator is fast at that.
cfg_select! {
    all(target_os = "linux", target_arch = "x86_64") => {
        use stormglass::programs::{Shareable, prepare_visits, run_main};

        prepare_visits!();

        #[global_allocator]
        static ALLOCATOR: Shareable<MiMalloc> = Shareable(MiMalloc);

        fn main() -> ExitCode {
            run_main(command)
        }
    }
    _ => {
        #[global_allocator]
        static ALLOCATOR: MiMalloc = MiMalloc;

        fn main() -> ExitCode {
            command()
        }
    }
}

/// The files of the shipped scenarios and alerting rules.
const SHIPPED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/shipped.rs"));

/// The rows of the tour.
const FAMILIES: &[(&str, &[&str])] = &[
    ("replication", &["active-replication", "passive-replication", "chain-replication", "quorum"]),
    (
        "consensus",
        &[
            "raft",
            "raft-admin",
            "paxos",
            "multi-paxos",
            "multi-paxos-admin",
            "lock",
            "two-phase-commit",
            "three-phase-commit",
            "replicated-commit",
        ],
    ),
    ("balancing", &["balancing", "dns"]),
    ("failover", &["detection", "failover", "cross-region", "deployment", "regions"]),
    ("recovery", &["backup", "checkpoint", "object-store", "raft-on-volume"]),
];

fn command() -> ExitCode {
    // By default it keeps freed memory for a second, which adds a third to the peak of a long run.
    mimalloc::option_set(mimalloc::sys::mi_option_purge_delay, 10);
    // Cargo's variables describe another package if that package's tests start the installed command.
    let in_checkout = std::env::var_os("CARGO_PKG_NAME").is_some_and(|name| name == env!("CARGO_PKG_NAME"));
    let own = if in_checkout { library() } else { in_working_directory() };
    let shipped = [SHIPPED, stormglass_servers::FILES].concat().leak();
    let app = App::new(registry(), own.with_shipped(shipped))
        .with_example("raft/bug-read-local-leader")
        .with_drill(
            "deployment/region-loss",
            &["fails over from ", "appoints ", "points DNS to ", "verified that ", "fails back to "],
        )
        .with_tour(FAMILIES, &[]);
    app.touring_samples().main()
}

/// The folder `scenarios`. If it has the manifest of this package, it holds the shipped scenarios and not those of a user.
fn in_working_directory() -> Library {
    let manifest = std::fs::read_to_string("scenarios/Cargo.toml").unwrap_or_default();
    let is_shipped = manifest.contains(concat!("name = \"", env!("CARGO_PKG_NAME"), "\""));
    let library = Library::in_folder("scenarios");
    if is_shipped { library.skipping_programs() } else { library }
}
