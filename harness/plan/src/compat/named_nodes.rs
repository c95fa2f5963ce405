//! Targets with named nodes, such as `"@old"`, or with single clients. The enum [`Target`] is closed, so it carries them in the place of a role.

use std::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use stormglass_core::id::{Address, ClientId, NodeId};

use crate::fault::Target;

/// It comes before each node. No role contains it.
const MARK: char = '\0';

/// One node of a target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TargetNode {
    /// By its id: `n3`.
    Numbered(NodeId),
    /// By the name that a run gives it, without the `@`.
    Named(String),
    /// A client: `c0`.
    Client(ClientId),
}

impl TargetNode {
    pub(crate) fn is_name(name: &str) -> bool {
        !name.is_empty() && name.chars().all(|char| char.is_ascii_alphanumeric() || "-_".contains(char))
    }

    pub(crate) fn from_text(text: &str) -> Option<TargetNode> {
        match text.strip_prefix('@') {
            Some(name) => TargetNode::is_name(name).then(|| TargetNode::Named(name.to_owned())),
            None if text.starts_with('c') => text.parse::<Address>().ok()?.client().map(TargetNode::Client),
            None => text.parse().ok().map(TargetNode::Numbered),
        }
    }
}

impl fmt::Display for TargetNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TargetNode::Numbered(node) => node.fmt(f),
            TargetNode::Client(client) => client.fmt(f),
            TargetNode::Named(name) => write!(f, "@{name}"),
        }
    }
}

impl<'de> Deserialize<'de> for TargetNode {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<TargetNode, D::Error> {
        let value = toml::Value::deserialize(deserializer)?;
        match value.as_str().and_then(TargetNode::from_text) {
            Some(node) => Ok(node),
            None => NodeId::deserialize(value)
                .map(TargetNode::Numbered)
                .map_err(|error| D::Error::custom(error.message())),
        }
    }
}

/// The target that consists of these nodes.
#[must_use]
pub fn target_of(nodes: &[TargetNode]) -> Target {
    let number = |node: &TargetNode| if let TargetNode::Numbered(node) = node { Some(*node) } else { None };
    let named = || Target::Role(nodes.iter().fold(String::new(), |text, node| format!("{text}{MARK}{node}")));
    nodes.iter().map(number).collect::<Option<_>>().map_or_else(named, Target::Nodes)
}

/// The nodes of a target, if at least one of them is named or a client.
#[must_use]
pub fn nodes_of(target: &Target) -> Option<Vec<TargetNode>> {
    let Target::Role(text) = target else { return None };
    text.strip_prefix(MARK)?.split(MARK).map(TargetNode::from_text).collect()
}

/// The nodes that a target lists by their ids beside named ones. Any other target stays as it is.
pub(crate) fn numbered_part(target: Target) -> Target {
    let mut nodes = nodes_of(&target).unwrap_or_default();
    nodes.retain(|node| matches!(node, TargetNode::Numbered(_)));
    if nodes.is_empty() { target } else { target_of(&nodes) }
}

/// The clients that a target lists by their ids.
#[must_use]
pub fn listed_clients(target: &Target) -> Vec<Address> {
    let client = |node| if let TargetNode::Client(client) = node { Some(client.into()) } else { None };
    nodes_of(target).into_iter().flatten().filter_map(client).collect()
}
