//! Planted bugs: small deliberate defects. They prove that the checks can fail.
//!
//! A system declares its bugs with [`bugs!`](crate::bugs). A scenario enables one with `bug = "name"`. Without a bug, the system is
//! its correct version.

use serde::Serialize;

/// The description of a planted bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Bug {
    /// The name in scenarios: `vote-not-durable`.
    pub name: &'static str,
    /// The defect in one line.
    pub defect: &'static str,
    /// Where the defect comes from: a published incident or bug of the same kind, or the paper or manual whose rule it breaks.
    /// A bug without such a source has `constructed: ` and the kind of mistake.
    pub mirrors: &'static str,
    /// The sequence of events that triggers the bug.
    pub schedule: &'static str,
    /// The checks that can find it. One of them is enough.
    pub caught_by: &'static [&'static str],
}

/// Declares the planted bugs of a system: an enum, and a table of their descriptions.
///
/// ```
/// stormglass_core::bugs! {
///     /// The planted bugs of this lock service.
///     pub enum LockBug {
///         /// The server forgets the holder when it restarts.
///         ForgetHolder {
///             name: "forget-holder",
///             defect: "the holder is kept in memory only",
///             mirrors: "constructed: state that a restart loses",
///             schedule: "acquire, crash, restart, acquire by another",
///             caught_by: ["mutual-exclusion"],
///         }
///     }
/// }
///
/// assert_eq!(LockBug::named("forget-holder"), Some(LockBug::ForgetHolder));
/// assert_eq!(LockBug::TABLE[0].caught_by, ["mutual-exclusion"]);
/// ```
#[macro_export]
macro_rules! bugs {
    (
        $(#[$about:meta])*
        pub enum $Enum:ident {
            $(
                $(#[$doc:meta])*
                $Variant:ident {
                    name: $name:literal,
                    defect: $defect:literal,
                    mirrors: $mirrors:literal,
                    schedule: $schedule:literal,
                    caught_by: [$($check:literal),+ $(,)?] $(,)?
                }
            ),+ $(,)?
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $Enum { $( $(#[$doc])* $Variant ),+ }

        impl $Enum {
            /// The descriptions of all bugs, in the order of the enum.
            pub const TABLE: &'static [$crate::bug::Bug] = &[ $( $crate::bug::Bug {
                name: $name,
                defect: $defect,
                mirrors: $mirrors,
                schedule: $schedule,
                caught_by: &[$($check),+],
            } ),+ ];

            /// The bug with this name.
            pub fn named(name: &str) -> Option<$Enum> {
                match name { $( $name => Some($Enum::$Variant), )+ _ => None }
            }
        }
    };
}
