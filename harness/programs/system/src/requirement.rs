//! What a computer must allow, so that programs can run.

/// The first requirement, on every platform.
pub(crate) const PLATFORM: &str = "Linux on x86-64";

/// One thing that programs need.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Requirement {
    /// What is needed: `tracing child processes (ptrace)`.
    pub name: &'static str,
    /// If it is missing: the error, and the cure.
    pub missing: Option<(String, &'static str)>,
}
