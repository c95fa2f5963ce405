//! The files of each kind of crate. `just flavours` builds and tests them.

use clap::ValueEnum;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Flavour {
    /// Nodes that react to messages and timers, and do no I/O themselves
    #[default]
    StateMachine,
    /// Nodes as async functions, without a runtime
    Async,
    /// A storage engine whose reads, writes and syncs return when they are done
    Blocking,
    /// A tokio application on sockets
    Tokio,
    /// A binary that runs as it is, with its own threads, sockets and files; needs Linux on x86-64
    Program,
}

/// Pairs of a path in the new crate and the text of its template.
macro_rules! templates {
    ($($path:literal: $template:literal,)+) => {
        &[$(($path, include_str!(concat!("../templates/", $template)))),+]
    };
}

impl Flavour {
    pub(crate) fn files(self) -> Vec<(&'static str, &'static str)> {
        let common: &[_] = templates! {
            ".gitignore": "gitignore",
            ".github/workflows/storms.yml": "workflow.yml",
        };
        let package: &[_] = match self {
            Flavour::Program => templates! {
                "Cargo.toml": "program/manifest.in",
                "README.md": "program/README.md",
                "examples/stormglass.rs": "program/command.rs",
                "tests/scenarios.rs": "program/scenarios.rs",
            },
            _ => templates! {
                "Cargo.toml": "manifest.in",
                "README.md": "README.md",
                "src/main.rs": "main.rs",
                "tests/scenarios.rs": "scenarios.rs",
            },
        };
        let system: &[_] = match self {
            Flavour::StateMachine => templates! { "src/lib.rs": "replicated/state_machine.rs", },
            Flavour::Async => templates! { "src/lib.rs": "replicated/async.rs", },
            Flavour::Blocking => templates! { "src/lib.rs": "blocking/lib.rs", },
            Flavour::Tokio => templates! { "src/lib.rs": "tokio/lib.rs", },
            Flavour::Program => templates! { "src/main.rs": "program/main.rs", },
        };
        let others: &[_] = match self {
            Flavour::StateMachine | Flavour::Async => templates! {
                "src/monitors.rs": "replicated/monitors.rs",
                "scenarios/shop/storm.toml": "replicated/storm.toml",
                "scenarios/shop/bug.toml": "replicated/bug.toml",
            },
            Flavour::Blocking => templates! {
                "scenarios/shop/storm.toml": "blocking/storm.toml",
                "scenarios/shop/bug.toml": "blocking/bug.toml",
            },
            Flavour::Tokio => templates! {
                "scenarios/shop/storm.toml": "tokio/storm.toml",
                "scenarios/shop/bug.toml": "tokio/bug.toml",
                ".cargo/config.toml": "tokio/config.toml",
            },
            Flavour::Program => templates! {
                "scenarios/shop/storm.toml": "program/storm.toml",
                "scenarios/shop/bug.toml": "program/bug.toml",
            },
        };
        let mut files = [common, package, system, others].concat();
        files.sort_unstable();
        files
    }

    /// Further lines for `[dependencies]`.
    pub(crate) fn dependencies(self) -> &'static str {
        if self == Flavour::Tokio { include_str!("../templates/tokio/dependencies.in") } else { "" }
    }

    /// For debug builds. Without optimisation, one seed of a tokio application takes seconds.
    pub(crate) fn opt_level(self) -> &'static str {
        if self == Flavour::Tokio { "1" } else { "0" }
    }

    /// How the nightly run starts the command.
    pub(crate) fn command(self) -> &'static str {
        match self {
            Flavour::Program => "cargo build --release && cargo run --release --example stormglass",
            _ => "cargo run --release",
        }
    }

    /// The first thing to try.
    pub(crate) fn first_step(self) -> &'static str {
        match self {
            Flavour::Program => "`cargo test` runs the program in a storm, and finds a planted bug",
            _ => "`cargo run` runs a storm, finds a planted bug and explains it",
        }
    }

    /// The option with which the nightly run writes HTML pages. Only the kernel supports them.
    pub(crate) fn pages(self) -> &'static str {
        if self == Flavour::Tokio { "" } else { " --html target/reports" }
    }
}
