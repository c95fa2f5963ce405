//! The system `programs`, as far as files without it must know it.

/// The name of the system in scenarios.
#[allow(unreachable_pub, reason = "the module `programs` exports it")]
pub const SYSTEM: &str = "programs";

/// The settings that a file has at its top level.
pub(crate) const TABLES: [&str; 5] = ["program", "client", "script", "stack", "change"];

/// Whether this is the name of the system whose settings are these tables.
pub(crate) fn is_named(system: &str) -> bool {
    system == SYSTEM
}
