//! The behaviours of the model that differ between the formats of plans.
//!
//! A saved plan keeps its meaning, so its hosts keep the model of its format. Only this file knows which format has which behaviour.

/// What the model did in earlier formats. New plans have the default, which has none of it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Behaviours {
    /// A periodic timer begins with its whole period, and not with a drawn part of it.
    pub(crate) timers_start_in_step: bool,
    /// A failed sync loses all its writes and names, and does not keep any part of them.
    pub(crate) failed_sync_loses_all: bool,
    /// Bit rot draws each bit from all that was ever stored. It also hits deleted files, and may hit a bit twice.
    pub(crate) bit_rot_is_blind: bool,
    /// A write into a hole succeeds on a full disk.
    pub(crate) holes_have_space: bool,
    /// Empty writes, and writes to deleted files, can be misdirected too.
    pub(crate) misdirects_any_write: bool,
}

impl Behaviours {
    /// The behaviours of plans of this format.
    #[must_use]
    pub const fn of_format(format: u32) -> Behaviours {
        Behaviours {
            timers_start_in_step: format < 2,
            failed_sync_loses_all: format < 2,
            bit_rot_is_blind: format < 2,
            holes_have_space: format < 2,
            misdirects_any_write: format < 2,
        }
    }
}
