//! The names that pages and traces give to the kinds of events.

use stormglass_core::trace::Kind;

/// The name of a kind of event.
#[must_use]
pub const fn kind_name(kind: Kind) -> &'static str {
    match kind {
        Kind::Start => "start",
        Kind::Send => "send",
        Kind::Deliver => "deliver",
        Kind::Drop => "drop",
        Kind::Timer => "timer",
        Kind::Sync => "sync",
        Kind::Event => "event",
        Kind::Log => "log",
        Kind::Invoke => "invoke",
        Kind::Complete => "complete",
        Kind::Fault => "fault",
        Kind::Crash => "crash",
        Kind::Phase => "phase",
    }
}
