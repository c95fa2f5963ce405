//! The [`System`], which makes nodes, clients and monitors from the settings.

use std::sync::Arc;

use serde::ser::SerializeStruct;
use serde::{Deserialize, Serialize, Serializer};
use stormglass_core::check_facts::CheckFacts;
use stormglass_core::cluster::Cluster;
use stormglass_core::disk::{Disk, Paths};
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::network::{Flows, Forged, Segment};
use stormglass_core::operating_system::OperatingSystem;
use stormglass_core::system::{Checksum, Role, System};
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Details, Traced};
use stormglass_files::programs::SYSTEM;
use stormglass_linux::net::Packet;
use stormglass_plan::problem::Problem;

use crate::system::checks::system::CheckedSystem;
use crate::system::checks::{monitors, workloads};
use crate::system::clients::AnyClient;
use crate::system::host::context::HostSystem;
use crate::system::host::event::{Event, Message, Timer};
use crate::system::host::member::{Member, Names, OpenedFiles};
use crate::system::nodes::ProgramNode;
use crate::system::output::text::interned;
use crate::system::settings::group::Group;
use crate::system::settings::system::SystemSettings;
use crate::system::workloads::commands;
use crate::system::workloads::operation::{Answer, Operation};

#[derive(Clone, Default, Deserialize)]
#[serde(try_from = "toml::Table")]
pub(crate) struct Programs {
    pub(super) settings: Arc<SystemSettings>,
    pub(super) opened: Option<OpenedFiles>,
    names: Names,
}

impl Programs {
    pub(super) fn read(params: &toml::Table) -> Result<Programs, Problem> {
        Ok(Programs {
            settings: Arc::new(SystemSettings::read(params)?),
            opened: None,
            names: Names::default(),
        })
    }

    fn member(&self, address: Address, cluster: &Cluster) -> Member {
        Member {
            names: self.names.clone(),
            opened: self.opened.clone(),
            ..Member::new(&self.settings, address, cluster)
        }
    }
}

/// Reports show only these settings with their defaults.
impl Serialize for Programs {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut fields = serializer.serialize_struct("Programs", 2)?;
        fields.serialize_field("survives", &self.settings.survives)?;
        fields.serialize_field("recovers-within", &self.settings.recovers_within)?;
        fields.end()
    }
}

impl HostSystem for Programs {}

impl CheckedSystem for Programs {
    fn settings(&self) -> &Arc<SystemSettings> {
        &self.settings
    }
}

impl TryFrom<toml::Table> for Programs {
    type Error = Problem;

    fn try_from(params: toml::Table) -> Result<Programs, Problem> {
        Programs::read(&params)
    }
}

impl System for Programs {
    const NAME: &'static str = SYSTEM;
    const OPERATING_SYSTEM: Option<&'static dyn OperatingSystem<Programs>> = Some(&Linux);
    const COSTLY: bool = true;
    const CHECK_FACTS: CheckFacts = workloads::FACTS;
    const SCRIPT: Option<fn(&mut dyn std::any::Any)> = Some(AnyClient::direct::<Programs>);

    type Node = ProgramNode;
    type Client = AnyClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = Operation;
    type Ret = Answer;

    fn node(&self, id: NodeId, cluster: &Cluster) -> ProgramNode {
        ProgramNode::new(self.member(id.into(), cluster))
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> AnyClient {
        AnyClient::new(self.member(id.into(), cluster))
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        self.settings.check_cluster(cluster)
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Programs>>> {
        monitors::of(&self.settings)
    }

    fn survives(&self, _: usize) -> usize {
        self.settings.survives as usize
    }

    fn checksum(&self) -> Option<Checksum> {
        Some(crc32fast::hash)
    }

    fn recovers_within(&self, _: usize, stopped: usize) -> Option<Duration> {
        self.settings.recovers_within.filter(|_| stopped <= self.settings.survives as usize)
    }

    fn has_payload(message: &Message) -> bool {
        matches!(message, Message::Packet(packet) if packet.has_data())
            || matches!(message, Message::Maelstrom(_))
    }

    fn conditions(&self) -> Vec<&'static str> {
        let of_commands =
            self.settings.set_up.commands.iter().map(|name| interned(&commands::condition(name)));
        self.settings
            .groups
            .iter()
            .flat_map(|group| &group.sometimes)
            .map(|&(condition, _)| condition)
            .chain(of_commands)
            .collect()
    }

    fn configured_roles(&self) -> Vec<Role> {
        let mut roles: Vec<Role> =
            self.settings.groups.iter().flat_map(Group::all_roles).chain([Role::STOPPED]).collect();
        roles.extend(
            self.settings
                .test
                .iter()
                .filter(|_| !self.settings.set_up.lacks_roles)
                .flat_map(|_| [Role::LEADER, Role::FOLLOWER, Role::CANDIDATE]),
        );
        roles.sort_unstable();
        roles.dedup();
        roles
    }
}

struct Linux;

#[deny(clippy::missing_trait_methods)]
impl OperatingSystem<Programs> for Linux {
    fn node_digest(&self, node: &ProgramNode) -> u64 {
        node.digest()
    }

    fn client_digest(&self, client: &AnyClient) -> u64 {
        client.digest()
    }

    fn take_disturbed_calls(&self, node: &mut ProgramNode) -> u64 {
        node.take_disturbed_calls()
    }

    fn paths(&self, disk: &Disk) -> Paths {
        stormglass_linux::paths_on(disk)
    }

    fn stuck_threads(&self, node: &ProgramNode) -> Vec<String> {
        node.stuck_threads()
    }

    fn continues_after_violation(&self, check: &str) -> bool {
        !monitors::STOPPING.contains(&check)
    }

    fn details(&self, value: &Traced<'_, Programs>) -> Option<Details> {
        Some(match value {
            Traced::Message(message) => message.details(),
            Traced::Timer(timer) => timer.details(),
            Traced::Event(event) => event.details(),
        })
    }

    fn connections(&self, node: &ProgramNode, peer: Address) -> usize {
        node.connections_with(peer)
    }

    fn flows(&self, node: &ProgramNode, now: Time) -> Flows {
        node.flows(now)
    }

    fn flow_of(&self, message: &Message) -> Option<u64> {
        packet(message)?.flow()
    }

    fn segment<'m>(&self, message: &'m Message) -> Option<Segment<'m>> {
        packet(message)?.segment()
    }

    fn forge(&self, message: &Message, forged: Forged<'_>) -> Option<Message> {
        packet(message)?.forged(forged).map(Message::Packet)
    }

    fn ports(&self, message: &Message) -> Option<[u16; 2]> {
        Some(packet(message)?.ports())
    }

    fn refusal(&self, message: &Message) -> Option<Message> {
        packet(message)?.refusal().map(Message::Packet)
    }
}

const fn packet(message: &Message) -> Option<&Packet> {
    if let Message::Packet(packet) = message { Some(packet) } else { None }
}
