//! Answers the released `AnySystem::detail`, whose records have no typed details.

use stormglass_core::trace::{Kind, Record};
use stormglass_subject::Detail;

use crate::system::host::event::{OUTPUT, ROUTINE};

/// How reports show a record of this system.
pub(crate) fn detail(record: &Record) -> Detail<'_> {
    match record.kind {
        Kind::Timer if record.text != "Timeout" => Detail::Routine,
        Kind::Send | Kind::Deliver if record.text.starts_with(ROUTINE) => Detail::Routine,
        Kind::Event if record.text.starts_with("made the unsupported call the file /") => Detail::Routine,
        Kind::Event => record.text.strip_prefix(OUTPUT).map_or(Detail::Usual, Detail::Output),
        _ => Detail::Usual,
    }
}
