//! The targets of faults: nodes or clients, by name or by their role at that time.
//!
//! A target is data. The engine resolves it when the fault begins.

#[cfg(feature = "schema")]
use std::borrow::Cow;
use std::fmt;

#[cfg(feature = "schema")]
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass_core::id::NodeId;

use super::TargetNode;

/// The nodes or clients that a fault affects. In files a name (`"leader"`, `"n3"`), a list of nodes (`["n1", "n2"]`), or a table with one of
/// `role`, `random`, `region`, `zone`, `clients`: `{ random = 2 }`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Target {
    /// All nodes.
    All,
    /// A node that considers itself the leader; one of them if there are several. Without a leader, the fault has no target.
    Leader,
    /// One node that is not a leader.
    Follower,
    /// One node.
    One,
    /// Fewer than half of the nodes, as many as possible.
    Minority,
    /// More than half of the nodes, as few as possible.
    Majority,
    /// This number of nodes, drawn at random.
    Random(u32),
    /// All nodes that have this role when the fault begins.
    Role(String),
    /// These nodes.
    Nodes(Vec<NodeId>),
    /// These nodes and clients, of which at least one is a client or has a name.
    Listed(Vec<TargetNode>),
    /// All nodes except one, drawn at random.
    AllButOne,
    /// The next node that becomes leader. The fault begins at that moment and keeps its duration. It does not begin if there is no new leader
    /// before the end of the idle phase.
    NextLeader,
    /// All nodes in the region of a leader.
    LeaderRegion,
    /// One node outside the region of a leader.
    OutsideLeaderRegion,
    /// All nodes of one region, drawn at random.
    OneRegion,
    /// All nodes of this region.
    Region(String),
    /// All nodes of one zone, drawn at random.
    OneZone,
    /// All nodes of this zone, named `region/zone`.
    Zone(String),
    /// This number of clients, drawn at random, and no nodes.
    Clients(u32),
}

/// The targets that have a name, with their meaning.
static NAMED: [(&str, Target, &str); 12] = [
    ("all", Target::All, "all nodes"),
    ("leader", Target::Leader, "a node that considers itself the leader; nothing if there is none"),
    ("follower", Target::Follower, "one node that is not a leader"),
    ("one", Target::One, "one node"),
    ("minority", Target::Minority, "fewer than half of the nodes, as many as possible"),
    ("majority", Target::Majority, "more than half of the nodes, as few as possible"),
    ("all-but-one", Target::AllButOne, "all nodes except one"),
    (
        "next-leader",
        Target::NextLeader,
        "the next node that becomes leader; the fault begins at that moment and keeps its duration",
    ),
    ("leader-region", Target::LeaderRegion, "all nodes in the region of a leader"),
    ("outside-leader-region", Target::OutsideLeaderRegion, "one node outside the region of a leader"),
    ("one-region", Target::OneRegion, "all nodes of one region"),
    ("one-zone", Target::OneZone, "all nodes of one zone"),
];

impl Target {
    /// The names of targets in files, with their meaning.
    pub fn words() -> impl Iterator<Item = (&'static str, &'static str)> {
        NAMED.iter().map(|(name, _, meaning)| (*name, *meaning))
    }

    /// Whether the target depends on the leader.
    pub(crate) const fn needs_leader(&self) -> bool {
        matches!(
            self,
            Target::Leader | Target::NextLeader | Target::LeaderRegion | Target::OutsideLeaderRegion
        )
    }

    /// Whether the target depends on regions.
    pub(crate) const fn needs_regions(&self) -> bool {
        matches!(
            self,
            Target::Region(_)
                | Target::Zone(_)
                | Target::OneRegion
                | Target::OneZone
                | Target::LeaderRegion
                | Target::OutsideLeaderRegion
        )
    }

    pub(crate) fn all() -> Target {
        Target::All
    }

    pub(crate) fn leader() -> Target {
        Target::Leader
    }

    pub(crate) fn is_leader(&self) -> bool {
        *self == Target::Leader
    }

    pub(crate) fn is_all(&self) -> bool {
        *self == Target::All
    }

    fn from_text(text: &str) -> Option<Target> {
        let named = NAMED.iter().find(|(name, ..)| *name == text).map(|(_, target, _)| target.clone());
        named.or_else(|| Some(Target::of_nodes(vec![TargetNode::from_text(text)?])))
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Target::Listed(nodes) => {
                f.write_str(&Vec::from_iter(nodes.iter().map(ToString::to_string)).join(" "))
            }
            Target::Region(name) => write!(f, "region {name}"),
            Target::Zone(name) => write!(f, "zone {name}"),
            Target::Clients(1) => f.write_str("a client"),
            Target::Clients(count) => write!(f, "{count} clients"),
            Target::Random(1) => f.write_str("1 random node"),
            Target::Random(count) => write!(f, "{count} random nodes"),
            Target::Role(role) => write!(f, "role {role}"),
            Target::Nodes(nodes) => {
                for (index, node) in nodes.iter().enumerate() {
                    write!(f, "{}{node}", if index > 0 { " " } else { "" })?;
                }
                Ok(())
            }
            named => {
                let found = NAMED.iter().find(|(_, target, _)| target == named);
                f.write_str(found.map_or("", |(name, ..)| name))
            }
        }
    }
}

/// A target in a file that is a table.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
enum TargetTable {
    /// All nodes that have this role when the fault begins.
    Role(String),
    /// This number of nodes, drawn at random.
    Random(u32),
    /// All nodes of this region.
    Region(String),
    /// All nodes of this zone, named `region/zone`.
    Zone(String),
    /// This number of clients, drawn at random, and no nodes.
    Clients(u32),
}

#[cfg(feature = "schema")]
impl JsonSchema for Target {
    fn schema_name() -> Cow<'static, str> {
        "Target".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let node = generator.subschema_for::<NodeId>();
        let by_point = json_schema!({ "type": "string", "pattern": "^(@[A-Za-z0-9_-]+|c[0-9]+)$", "description": "The node that a point has named with `by`, or a client." });
        let table = TargetTable::json_schema(generator);
        let named: Vec<serde_json::Value> = Target::words()
            .map(|(name, meaning)| serde_json::json!({ "const": name, "description": meaning }))
            .collect();
        json_schema!({
            "description": "The nodes or clients that a fault affects: a name, a node, a list of nodes, or a table such as { random = 2 }.",
            "examples": ["leader", "n1", ["n1", "n2"], { "random": 2 }],
            "anyOf": [
                { "type": "string", "oneOf": named, "description": "The nodes are determined when the fault begins." },
                node,
                by_point,
                { "type": "array", "items": { "anyOf": [node, by_point] }, "description": "These nodes." },
                table,
            ],
        })
    }
}

impl Serialize for Target {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Target::Listed(nodes) if nodes.len() == 1 => serializer.collect_str(&nodes[0]),
            Target::Listed(nodes) => serializer.collect_seq(nodes.iter().map(ToString::to_string)),
            Target::Nodes(nodes) if nodes.len() == 1 => serializer.collect_str(&nodes[0]),
            Target::Nodes(nodes) => serializer.collect_seq(nodes.iter().map(ToString::to_string)),
            Target::Role(role) => TargetTable::Role(role.clone()).serialize(serializer),
            Target::Random(count) => TargetTable::Random(*count).serialize(serializer),
            Target::Region(name) => TargetTable::Region(name.clone()).serialize(serializer),
            Target::Zone(name) => TargetTable::Zone(name.clone()).serialize(serializer),
            Target::Clients(count) => TargetTable::Clients(*count).serialize(serializer),
            named => serializer.collect_str(named),
        }
    }
}

impl<'de> Deserialize<'de> for Target {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Target, D::Error> {
        deserializer.deserialize_any(TargetVisitor)
    }
}

struct TargetVisitor;

impl<'de> Visitor<'de> for TargetVisitor {
    type Value = Target;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "a target: \"leader\", \"minority\", a node such as \"n3\", a list of nodes, { role = \"…\" }, { random = 2 }, { region = \"…\" }, { zone = \"…\" } or { clients = 1 }",
        )
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Target, E> {
        // This is the form of serde's own messages, so the diagnostic suggests the most similar name.
        Target::from_text(text).ok_or_else(|| {
            let known: Vec<String> = Target::words().map(|(name, _)| format!("`{name}`")).collect();
            E::custom(format!("unknown variant `{text}`, expected one of {}", known.join(", ")))
        })
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, mut seq: A) -> Result<Target, A::Error> {
        let mut nodes = Vec::new();
        while let Some(node) = seq.next_element()? {
            nodes.push(node);
        }
        Ok(Target::of_nodes(nodes))
    }

    fn visit_map<A: de::MapAccess<'de>>(self, map: A) -> Result<Target, A::Error> {
        Ok(match TargetTable::deserialize(de::value::MapAccessDeserializer::new(map))? {
            TargetTable::Role(role) => Target::Role(role),
            TargetTable::Random(count) => Target::Random(count),
            TargetTable::Region(name) => Target::Region(name),
            TargetTable::Zone(name) => Target::Zone(name),
            TargetTable::Clients(count) => Target::Clients(count),
        })
    }
}
