//! What a system states about itself. Code above the kernel asks for these facts, and never for the name of a system.

use crate::check_facts::CheckFacts;
use crate::operating_system::HasOperatingSystem;
use crate::system::System;

/// The facts that decide how storms, minimizing, blame and commands treat a system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Facts {
    /// Whether its runs are [costly](System::COSTLY).
    pub is_costly: bool,
    /// Whether its events are slow.
    #[doc(hidden)]
    pub has_slow_events: bool,
    /// Whether its runs can be [copied](System::COPIES).
    pub can_be_copied: bool,
    /// Whether its hosts have an [operating system](System::OPERATING_SYSTEM). They then run programs, which have files, ports and
    /// system calls, but no crash points and no metrics.
    pub has_operating_system: bool,
    pub(crate) checks: CheckFacts,
}

impl Facts {
    /// The facts that the constants of a system state.
    #[must_use]
    pub const fn of<S: System>() -> Facts {
        Facts {
            is_costly: S::COSTLY,
            has_slow_events: S::SLOW_EVENTS,
            can_be_copied: S::COPIES,
            has_operating_system: S::HAS_OS,
            checks: S::CHECK_FACTS,
        }
    }
}
