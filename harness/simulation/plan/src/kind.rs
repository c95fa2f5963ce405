//! Kinds of faults, without parameters.

#[cfg(feature = "schema")]
use std::borrow::Cow;
use std::fmt;

#[cfg(feature = "schema")]
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

pub use crate::fault::Kind;

/// What a fault affects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Family {
    /// Messages and links.
    Network,
    /// Regions, zones, and the links between them.
    Region,
    /// Nodes as a whole.
    Process,
    /// Disks.
    Disk,
    /// Clocks.
    Clock,
    /// Clients and their operations.
    Load,
}

impl Family {
    /// Every family.
    pub const ALL: [Family; 6] =
        [Family::Network, Family::Region, Family::Process, Family::Disk, Family::Clock, Family::Load];
}

impl fmt::Display for Family {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Family::Network => "network",
            Family::Region => "region",
            Family::Process => "process",
            Family::Disk => "disk",
            Family::Clock => "clock",
            Family::Load => "load",
        })
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

/// The schema contains a description of each kind, which editors show.
#[cfg(feature = "schema")]
impl JsonSchema for Kind {
    fn schema_name() -> Cow<'static, str> {
        "Kind".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let kinds = Kind::ALL
            .iter()
            .map(|kind| serde_json::json!({ "const": kind.name(), "description": kind.about() }));
        json_schema!({ "description": "A kind of fault.", "oneOf": kinds.collect::<Vec<_>>() })
    }
}
