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
            "Cargo.toml": "manifest.in",
            "README.md": "README.md",
            ".gitignore": "gitignore",
            ".github/workflows/storms.yml": "workflow.yml",
            "src/main.rs": "main.rs",
            "tests/scenarios.rs": "scenarios.rs",
        };
        let system: &[_] = match self {
            Flavour::StateMachine => templates! { "src/lib.rs": "replicated/state_machine.rs", },
            Flavour::Async => templates! { "src/lib.rs": "replicated/async.rs", },
            Flavour::Blocking => templates! { "src/lib.rs": "blocking/lib.rs", },
            Flavour::Tokio => templates! { "src/lib.rs": "tokio/lib.rs", },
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
        };
        let mut files = [common, system, others].concat();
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

    /// The option with which the nightly run writes HTML pages. Only the kernel supports them.
    pub(crate) fn pages(self) -> &'static str {
        if self == Flavour::Tokio { "" } else { " --html target/reports" }
    }
}
