//! The settings of a protocol, and its planted bug.

use std::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::settings::{DrawnSetting, SettingsError};

use crate::client::ClientTimeouts;

/// The settings of a protocol, as in the `[params]` table of a scenario.
pub trait ProtocolSettings:
    Copy + Debug + Default + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static
{
    /// Returns an error if a cluster cannot run with these settings.
    ///
    /// # Errors
    /// The error names the setting.
    fn check(&self) -> Result<(), SettingsError>;

    /// The settings that a storm draws at random for each seed. The protocol is correct with every combination.
    fn drawn(&self) -> Vec<DrawnSetting>;

    /// The settings that may differ from node to node: see `System::mixed_settings`.
    fn mixed(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// The timeouts of clients.
    fn client_timeouts(&self) -> ClientTimeouts;
}

/// What a node must know to run a protocol: its settings, and the planted bug, if there is one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Setup<S, B> {
    /// The settings.
    pub settings: S,
    /// The planted bug.
    pub bug: Option<B>,
}

impl<S, B: Copy + PartialEq> Setup<S, B> {
    /// Whether this bug is planted.
    #[inline]
    pub fn has(&self, bug: B) -> bool {
        self.bug == Some(bug)
    }
}

/// Declares the value of a system: its checked settings, and its planted bug, which may be that of a part.
///
/// The settings need a method `check`, as in [`ProtocolSettings`]. Each line after `bug` is a part, with the prefix that its bugs have in
/// scenarios: `raft_bug: RaftBug = "raft/"`. Call [`planted_bugs!`](crate::planted_bugs) in the `impl System`.
#[macro_export]
macro_rules! setup {
    (
        $(#[$about:meta])*
        $vis:vis struct $System:ident {
            settings: $Settings:ty,
            bug: $Bug:ty,
            $($part:ident: $PartBug:ty = $prefix:literal,)*
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Copy, Debug, Default)]
        $vis struct $System {
            pub(crate) settings: $Settings,
            pub(crate) bug: Option<$Bug>,
            $(pub(crate) $part: Option<$PartBug>,)*
        }

        const _: () = {
            use $crate::serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};
            use $crate::stormglass_core::{bug::Bug, settings::SettingsError};

            impl $System {
                const BUGS: &'static [Bug] = <$Bug>::TABLE;

                /// Creates the system with these settings, and without a planted bug.
                ///
                /// # Errors
                /// If it cannot run with these settings.
                $vis fn new(settings: $Settings) -> Result<$System, SettingsError> {
                    settings.check().map(|()| $System { settings, bug: None, $($part: None,)* })
                }

                /// The settings.
                #[must_use]
                $vis const fn settings(&self) -> &$Settings {
                    &self.settings
                }

                /// The planted bug, if it is one of the system itself.
                #[must_use]
                $vis fn bug(&self) -> Option<&'static Bug> {
                    self.bug.map(|bug| &Self::BUGS[bug as usize])
                }

                #[inline]
                pub(crate) fn has(&self, bug: $Bug) -> bool {
                    self.bug == Some(bug)
                }

                fn with_bug_named(self, name: &str) -> Option<$System> {
                    let bug = <$Bug>::named(name);
                    $(let $part = name.strip_prefix($prefix).and_then(<$PartBug>::named);)*
                    (bug.is_some() $(|| $part.is_some())*).then_some($System { settings: self.settings, bug, $($part,)* })
                }
            }

            impl TryFrom<$Settings> for $System {
                type Error = SettingsError;

                fn try_from(settings: $Settings) -> Result<$System, SettingsError> {
                    $System::new(settings)
                }
            }

            impl From<$System> for $Settings {
                fn from(system: $System) -> $Settings {
                    system.settings
                }
            }

            impl Serialize for $System {
                fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                    self.settings.serialize(serializer)
                }
            }

            impl<'de> Deserialize<'de> for $System {
                fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<$System, D::Error> {
                    $System::new(Deserialize::deserialize(deserializer)?).map_err(Error::custom)
                }
            }
        };
    };
}

/// Writes `System::bugs` and `System::plant` for a system that [`setup!`](crate::setup) has declared in the same module.
#[macro_export]
macro_rules! planted_bugs {
    () => {
        fn bugs() -> &'static [$crate::stormglass_core::bug::Bug] {
            Self::BUGS
        }

        fn plant(&mut self, bug: &str) -> bool {
            self.with_bug_named(bug).map(|planted| *self = planted).is_some()
        }
    };
}
