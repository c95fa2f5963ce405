//! The keys that groups, client programs and checkers have in common.

use std::collections::BTreeMap;

use stormglass_files::programs::{File, Limits, MayExit, Program, TextOr};

/// The settings that groups and client programs have in common, as the scenario has them.
pub(crate) struct Written<'w> {
    pub(crate) command: &'w [String],
    pub(crate) packages: &'w [String],
    pub(crate) env: &'w BTreeMap<String, String>,
    pub(crate) files: &'w BTreeMap<String, TextOr<File>>,
    pub(crate) may_exit: &'w MayExit,
    pub(crate) cores: u32,
    pub(crate) limits: &'w Limits,
    pub(crate) image: Option<&'w str>,
    pub(crate) has_assertions: bool,
    /// For the keys that only groups have.
    pub(crate) group: Option<&'w Program>,
}
