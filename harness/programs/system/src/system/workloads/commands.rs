//! The test commands that nodes have in `/opt/antithesis/test/v1/TEMPLATE`, and the rules by which they run. Each start is an operation.
//!
//! `docs/reference/assertions.md` has the rules.

use stormglass_core::history::Outcome;
use stormglass_linux::Exit;

pub(crate) const FOLDER: &str = "/opt/antithesis/test/v1";
/// The entry of the custom workload that has the commands, each as a list of its name and its group.
pub(crate) const FOUND: &str = "found";
/// The operations that stand for the first command and the last one, if a template has none.
pub(super) const BEGIN: &str = "begin";
pub(crate) const FINISH: &str = "finish";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    First,
    Parallel,
    Serial,
    Singleton,
    Anytime,
    Eventually,
    Finally,
}

impl Kind {
    pub(crate) const PREFIXES: [(&str, Kind); 7] = [
        ("first_", Kind::First),
        ("parallel_driver_", Kind::Parallel),
        ("serial_driver_", Kind::Serial),
        ("singleton_driver_", Kind::Singleton),
        ("anytime_", Kind::Anytime),
        ("eventually_", Kind::Eventually),
        ("finally_", Kind::Finally),
    ];

    /// The kind of `TEMPLATE/FILE`.
    pub(crate) fn of(name: &str) -> Option<Kind> {
        match name.split_once('/') {
            Some((_, file)) => {
                Kind::PREFIXES.iter().find(|(prefix, _)| file.starts_with(prefix)).map(|&(_, kind)| kind)
            }
            None => [(BEGIN, Kind::First), (FINISH, Kind::Finally)]
                .into_iter()
                .find(|(own, _)| *own == name)
                .map(|(_, kind)| kind),
        }
    }

    pub(crate) fn name(self) -> &'static str {
        Kind::PREFIXES
            .iter()
            .find(|(_, kind)| *kind == self)
            .map_or("", |(prefix, _)| prefix.trim_end_matches('_'))
    }

    pub(crate) const fn is_last(self) -> bool {
        matches!(self, Kind::Eventually | Kind::Finally)
    }

    /// Whether it runs in the chaos phase.
    pub(crate) const fn is_in_the_middle(self) -> bool {
        !self.is_last() && !matches!(self, Kind::First)
    }
}

/// The name of the condition that a command has passed. A sweep so names the commands that never have.
pub(crate) fn condition(name: &str) -> String {
    format!("{name} exits with status 0")
}

/// The outcome of a command that has ended by itself.
pub(crate) fn outcome_of(exit: Exit) -> Outcome<()> {
    if exit == Exit::Status(0) { Outcome::Ok(()) } else { Outcome::Fail(exit.to_string().into()) }
}
