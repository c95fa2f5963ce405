//! Settings that can be written in two forms. Each has its own visitor, because an untagged enum would hide the error inside a form.

use std::fmt;
use std::marker::PhantomData;

use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{self, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use stormglass_core::id::NodeId;

/// The nodes of a group.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "scenarios", schemars(untagged, inline))]
#[non_exhaustive]
pub enum Nodes {
    /// This many nodes.
    Count(u32),
    /// The nodes with these names.
    Named(Vec<NodeId>),
}

impl Nodes {
    /// The number of nodes.
    #[must_use]
    pub fn count(&self) -> u32 {
        match self {
            Nodes::Count(count) => *count,
            Nodes::Named(names) => names.len() as u32,
        }
    }
}

impl<'de> Deserialize<'de> for Nodes {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Nodes, D::Error> {
        deserializer.deserialize_any(NodesVisitor)
    }
}

struct NodesVisitor;

impl<'de> Visitor<'de> for NodesVisitor {
    type Value = Nodes;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a number such as 3, or names such as [\"n1\", \"n2\"]")
    }

    fn visit_i64<E: de::Error>(self, count: i64) -> Result<Nodes, E> {
        let out_of_range = |_| E::custom(format!("{count} is not between 1 and {}", u32::MAX));
        u32::try_from(count).map(Nodes::Count).map_err(out_of_range)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, names: A) -> Result<Nodes, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(names)).map(Nodes::Named)
    }
}

/// A text, or a table with more settings.
#[derive(Clone, Debug)]
#[cfg_attr(feature = "scenarios", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "scenarios", schemars(untagged, inline))]
pub enum TextOr<T> {
    /// A text with placeholders.
    Text(String),
    /// A table.
    Table(T),
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for TextOr<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<TextOr<T>, D::Error> {
        deserializer.deserialize_any(TextOrVisitor(PhantomData))
    }
}

struct TextOrVisitor<T>(PhantomData<T>);

impl<'de, T: Deserialize<'de>> Visitor<'de> for TextOrVisitor<T> {
    type Value = TextOr<T>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a text or a table")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<TextOr<T>, E> {
        Ok(TextOr::Text(text.to_owned()))
    }

    fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<TextOr<T>, A::Error> {
        T::deserialize(MapAccessDeserializer::new(table)).map(TextOr::Table)
    }
}
