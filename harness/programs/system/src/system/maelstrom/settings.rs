//! Which nodes speak the protocol, and the ids that they see.

use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_files::programs::{Neighbors, Protocol, Settings};
use stormglass_plan::kind::Kind;
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::Scenario;

use crate::system::layout::Member;
use crate::system::template::Scope;
use crate::system::workloads::WORKLOAD;

/// The settings of `[client]` for this protocol.
#[derive(Clone, Copy)]
pub(in crate::system) struct Maelstrom {
    /// The index of the group that speaks it; `None` if all do.
    group: Option<usize>,
    first_id: u32,
    pub(super) topology: Option<Neighbors>,
}

impl Maelstrom {
    /// `None` if the client has another protocol.
    pub(in crate::system) fn new(settings: &Settings, scope: &Scope<'_>) -> Option<Maelstrom> {
        let client =
            settings.client.as_ref().filter(|client| client.protocol == Some(Protocol::Maelstrom))?;
        let group = client.to.as_ref().and_then(|name| scope.group(name));
        Some(Maelstrom { group, first_id: client.first_id, topology: client.topology })
    }

    /// Whether this host is a node that speaks the protocol.
    pub(in crate::system) fn is_spoken_by(member: &Member) -> bool {
        let both = member.programs.maelstrom.zip(member.address.node());
        both.is_some_and(|(settings, node)| settings.nodes(member).contains(&node))
    }

    pub(super) fn nodes(self, member: &Member) -> &[NodeId] {
        self.group.map_or(member.layout.cluster.nodes(), |group| member.layout.nodes_of(group))
    }

    /// The id of the node at this position.
    pub(super) fn node_id(self, index: usize) -> String {
        format!("n{}", index as u64 + u64::from(self.first_id))
    }

    /// The ids of all nodes.
    pub(super) fn node_ids(self, member: &Member) -> Vec<String> {
        (0..self.nodes(member).len()).map(|index| self.node_id(index)).collect()
    }

    /// The node or client with this id.
    pub(super) fn host(self, id: &str, member: &Member) -> Option<Address> {
        let number: u64 = id.get(1..)?.parse().ok()?;
        if id == format!("c{number}") {
            let client = Address::from(ClientId(number.try_into().ok()?));
            return member.layout.cluster.index_of(client).map(|_| client);
        }
        let index = number.checked_sub(self.first_id.into())? as usize;
        self.nodes(member).get(index).filter(|_| id == self.node_id(index)).map(|&node| node.into())
    }
}

/// The services would die with the first client, so the fault `client-death` is not drawn. Neither is it with test commands.
///
/// # Errors
/// If the scenario names that fault.
pub(in crate::system) fn keep_clients_alive(scenario: &mut Scenario) -> Result<(), Problem> {
    let protocol = scenario.params.get("client").and_then(|client| client.get("protocol"));
    let why = match (
        protocol.and_then(toml::Value::as_str),
        scenario.params.get(WORKLOAD).and_then(toml::Value::as_str),
    ) {
        (Some("maelstrom"), _) => "the clients of Maelstrom cannot die, because they run its services",
        (_, Some("commands")) => "clients cannot die, because they only wait for test commands",
        _ => return Ok(()),
    };
    let rejected = |path: String| Problem::new(path, why).help("remove this fault");
    if let Some(index) = scenario.faults.iter().position(|fault| fault.inject.kind() == Kind::ClientDeath) {
        return Err(rejected(format!("fault[{index}].inject")));
    }
    let Some(nemesis) = &mut scenario.nemesis else { return Ok(()) };
    if let Some(index) = nemesis.faults.iter().flatten().position(|&kind| kind == Kind::ClientDeath) {
        return Err(rejected(format!("nemesis.faults[{index}]")));
    }
    if nemesis.faults.is_none() && nemesis.profile.kinds().any(|kind| kind == Kind::ClientDeath) {
        nemesis.except.push(Kind::ClientDeath);
    }
    Ok(())
}
