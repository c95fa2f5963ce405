//! The closed enums of faults and of their kinds.

#[cfg(feature = "schema")]
use std::borrow::Cow;
use std::fmt;

#[cfg(feature = "schema")]
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::{Deserialize, Serialize};
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;

use crate::fault::{self, Definition, Hold, OpenFault, OpenKind, Release, Target};
use crate::kind::Family;

/// A `hold` that waits for a point with this prefix carries a fault of a newer kind. The rest of the label is that fault in JSON.
const CARRIED: &str = "stormglass:";

macro_rules! closed {
    ($($Type:ident = $number:literal,)+) => {
        /// Something that goes wrong. In files: `isolate = { target = "leader" }`.
        ///
        /// A kind that has no variant here looks like a [`Hold`] that waits for a point which no code passes. [`Fault::open`] shows it.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
        #[serde(from = "OpenFault", into = "OpenFault")]
        #[allow(missing_docs, reason = "each kind is documented in its own file")]
        pub enum Fault {
            $( $Type(fault::$Type), )+
        }

        /// The kind of a [`Fault`], without parameters. [`OpenKind`] has these and all newer ones.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(rename_all = "kebab-case")]
        #[allow(missing_docs, reason = "each kind is documented in its own file")]
        pub enum Kind {
            $( $Type = $number, )+
        }

        impl Kind {
            /// Every kind of this enum.
            pub const ALL: &'static [Kind] = &[$( Kind::$Type, )+];

            /// The same kind in the open enum.
            #[must_use]
            pub const fn open(self) -> OpenKind {
                match self { $( Kind::$Type => OpenKind::$Type, )+ }
            }
        }

        impl OpenKind {
            /// The same kind in the closed enum; `None` if that lacks it.
            #[must_use]
            pub const fn closed(self) -> Option<Kind> {
                match self {
                    $( OpenKind::$Type => Some(Kind::$Type), )+
                    _ => None,
                }
            }
        }

        impl From<OpenFault> for Fault {
            fn from(fault: OpenFault) -> Fault {
                match fault {
                    $( OpenFault::$Type(fault) => Fault::$Type(fault), )+
                    newer => carrier(&newer),
                }
            }
        }

        impl From<Fault> for OpenFault {
            fn from(fault: Fault) -> OpenFault {
                carried(&fault).unwrap_or_else(|| match fault { $( Fault::$Type(fault) => OpenFault::$Type(fault), )+ })
            }
        }

        impl Fault {
            /// Its kind.
            #[must_use]
            pub const fn kind(&self) -> Kind {
                match self { $( Fault::$Type(_) => Kind::$Type, )+ }
            }

            /// How often it has an effect, if that is random.
            #[must_use]
            pub fn rate_mut(&mut self) -> Option<&mut Ratio> {
                match self { $( Fault::$Type(fault) => fault.rate(), )+ }
            }

            /// All targets of the fault, mutable.
            #[must_use]
            pub fn targets_mut(&mut self) -> Vec<&mut Target> {
                let named = match self { $( Fault::$Type(fault) => fault.targets(), )+ };
                named.into_iter().map(|(_, target)| target).collect()
            }
        }
    };
}

closed! {
    Partition = 1,
    Isolate = 2,
    Loss = 3,
    Duplicate = 4,
    Delay = 5,
    Crash = 6,
    Pause = 7,
    SlowDisk = 8,
    FailSync = 9,
    ClockJump = 10,
    ClockDrift = 11,
    Sever = 12,
    Ring = 13,
    Flap = 14,
    Corrupt = 15,
    Bandwidth = 16,
    Hold = 17,
    SlowLink = 18,
    Reset = 19,
    RegionOutage = 20,
    ZoneOutage = 21,
    WanCut = 22,
    WanBrownOut = 23,
    CrashAtPoint = 24,
    CrashInRecovery = 25,
    RollingRestart = 26,
    Slow = 27,
    Wipe = 28,
    StallDisk = 29,
    ReorderSyncs = 30,
    FailSyncOnce = 31,
    LyingSync = 32,
    BitRot = 33,
    MisdirectedWrite = 34,
    ReadError = 35,
    FullDisk = 36,
    ClockOffset = 37,
    ClockFreeze = 38,
    Surge = 39,
    HotKey = 40,
    ClientDeath = 41,
    StaleClient = 42,
}

/// Code that does not know a newer fault of the network must expect that any message is held back. That excuses most, and promises nothing.
fn carrier(fault: &OpenFault) -> Fault {
    let json = serde_json::to_string(fault as &dyn erased_serde::Serialize)
        .expect("the keys of all parameters are names");
    let rate = Ratio::from_percent(if fault.kind().family() == Family::Network { 100 } else { 0 });
    Fault::Hold(Hold {
        rate,
        until: Release::Point([CARRIED, &json].concat()),
        from: Target::All,
        to: Target::All,
    })
}

fn carried(fault: &Fault) -> Option<OpenFault> {
    let Fault::Hold(Hold { until: Release::Point(label), .. }) = fault else { return None };
    // Only the reader for values of TOML is compiled for every fault anyway.
    let value: toml::Value = serde_json::from_str(label.strip_prefix(CARRIED)?).ok()?;
    crate::value_reader::read_value("", &value).ok()
}

impl Fault {
    /// The same fault in the open enum.
    #[must_use]
    pub fn open(&self) -> OpenFault {
        self.clone().into()
    }

    /// The name of its kind, as in files.
    #[must_use]
    pub const fn name(&self) -> &'static str {
        self.kind().name()
    }

    /// As [`OpenFault::simpler`].
    #[must_use]
    pub fn simpler(&self) -> Vec<Fault> {
        self.open().simpler().into_iter().map(Fault::from).collect()
    }

    /// As [`OpenFault::halved`].
    #[must_use]
    pub fn halved(&self) -> Vec<Fault> {
        self.open().halved().into_iter().map(Fault::from).collect()
    }

    /// As [`OpenFault::fields`].
    #[must_use]
    pub fn fields(&self) -> Vec<(&'static str, Target)> {
        self.open().fields()
    }

    /// As [`OpenFault::targets`].
    #[must_use]
    pub fn targets(&self) -> Vec<Target> {
        self.open().targets()
    }

    /// As [`OpenFault::waits_for_leader`].
    #[must_use]
    pub fn waits_for_leader(&self) -> bool {
        self.open().waits_for_leader()
    }
}

impl Kind {
    /// As [`OpenKind::name`].
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.open().name()
    }

    /// As [`OpenKind::family`].
    #[must_use]
    pub const fn family(self) -> Family {
        self.open().family()
    }

    /// As [`OpenKind::about`].
    #[must_use]
    pub const fn about(self) -> &'static str {
        self.open().about()
    }

    /// As [`OpenKind::example`].
    #[must_use]
    pub const fn example(self) -> &'static str {
        self.open().example()
    }

    /// As [`OpenKind::needs`].
    #[must_use]
    pub const fn needs(self) -> Option<&'static str> {
        self.open().needs()
    }

    /// As [`OpenKind::destroys`].
    #[must_use]
    pub const fn destroys(self) -> bool {
        self.open().destroys()
    }

    /// As [`OpenKind::lasts`].
    #[must_use]
    pub const fn lasts(self) -> Option<(Duration, Duration)> {
        self.open().lasts()
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.open().fmt(f)
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.open().fmt(f)
    }
}

#[cfg(feature = "schema")]
impl JsonSchema for Fault {
    fn schema_name() -> Cow<'static, str> {
        OpenFault::schema_name()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        OpenFault::json_schema(generator)
    }
}

#[cfg(feature = "schema")]
impl JsonSchema for Kind {
    fn schema_name() -> Cow<'static, str> {
        OpenKind::schema_name()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        crate::kind::schema(&mut Kind::ALL.iter().map(|kind| kind.open()))
    }
}
