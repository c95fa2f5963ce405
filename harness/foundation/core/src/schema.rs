//! JSON Schemas of the types that scenario files use.
//!
//! Each schema must accept the same text as the parser of its type. A test compares them.

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};

use crate::id::{Address, NodeId};
use crate::random::Ratio;
use crate::time::{Duration, Skew, Time};

/// Implements `JsonSchema` for a type, with the name and the JSON of the schema.
macro_rules! written_as {
    ($($name:ty, $called:literal, $schema:tt;)+) => {$(
        impl JsonSchema for $name {
            fn schema_name() -> Cow<'static, str> {
                $called.into()
            }

            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!($schema)
            }
        }
    )+};
}

/// A number and a unit of time.
const TERM: &str = r"([0-9][0-9_]*(\.[0-9_]*)?|\.[0-9][0-9_]*)\s*(ns|[uµμ]s|ms|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?|d|days?|w|weeks?|y|years?)\s*";

written_as! {
    Duration, "Duration", {
        "type": "string",
        "description": "A span of time: numbers with the units ns, us, ms, s, m or min, h, d, w, y.",
        "pattern": format!(r"^\s*({TERM})+$"),
        "examples": ["150ms", "1.5s", "1h30m"],
    };
    Time, "Time", {
        "type": "string",
        "description": "A moment: the span from the beginning of the run, with its unit.",
        "pattern": format!(r"^\s*({TERM})+$"),
        "examples": ["3s", "2.5s"],
    };
    Skew, "Skew", {
        "type": "string",
        "description": "How far a clock is off: a span with its sign, + for ahead and - for behind.",
        "pattern": format!(r"^\s*[-−+]?\s*({TERM})+$"),
        "examples": ["-150ms", "+2s"],
    };
    Ratio, "Ratio", {
        "type": ["number", "string"],
        "description": "A share or a probability: a number from 0 to 1, or a percentage in quotes.",
        "pattern": r"^\s*0*(100(\.0*)?|[0-9]{1,2}(\.[0-9]*)?|\.[0-9]+)\s*%\s*$",
        "minimum": 0,
        "maximum": 1,
        "examples": [0.05, "10%"],
    };
    NodeId, "NodeId", {
        "type": "string",
        "description": "A node by its name.",
        "pattern": "^n(0|[1-9][0-9]*)$",
        "examples": ["n1"],
    };
    Address, "Address", {
        "type": "string",
        "description": "A node or a client by its name.",
        "pattern": "^[nc](0|[1-9][0-9]*)$",
        "examples": ["n1", "c0"],
    };
}
