//! The entries of a target that lists named nodes, such as `"@old"`, or single clients.

use std::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use stormglass_core::id::{Address, ClientId, NodeId};

use crate::fault::Target;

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
    const fn number(&self) -> Option<NodeId> {
        if let TargetNode::Numbered(node) = *self { Some(node) } else { None }
    }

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

impl From<Address> for TargetNode {
    fn from(host: Address) -> TargetNode {
        match host {
            Address::Node(node) => TargetNode::Numbered(node),
            Address::Client(client) => TargetNode::Client(client),
        }
    }
}

impl Target {
    /// The target that consists of these nodes.
    #[must_use]
    pub fn of_nodes(nodes: Vec<TargetNode>) -> Target {
        let numbers = nodes.iter().map(TargetNode::number).collect::<Option<_>>();
        numbers.map_or(Target::Listed(nodes), Target::Nodes)
    }

    /// The target that consists of these nodes and clients.
    #[must_use]
    pub fn of_hosts(hosts: &[Address]) -> Target {
        Target::of_nodes(hosts.iter().map(|&host| host.into()).collect())
    }

    /// The entries of [`Target::Listed`]. Other targets have none.
    #[must_use]
    pub fn listed(&self) -> &[TargetNode] {
        if let Target::Listed(nodes) = self { nodes } else { &[] }
    }

    /// The clients that it lists by their ids.
    #[must_use]
    pub fn listed_clients(&self) -> Vec<Address> {
        let client = |node: &TargetNode| {
            if let TargetNode::Client(client) = *node { Some(client.into()) } else { None }
        };
        self.listed().iter().filter_map(client).collect()
    }

    /// The nodes that it lists by their ids beside named ones. Any other target stays as it is.
    pub(crate) fn numbered_part(self) -> Target {
        let nodes: Vec<NodeId> = self.listed().iter().filter_map(TargetNode::number).collect();
        if nodes.is_empty() { self } else { Target::Nodes(nodes) }
    }
}
