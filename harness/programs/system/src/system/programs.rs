//! The [`System`]: checked settings, from which nodes and clients are made.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use serde::{Deserialize, Serialize};
use stormglass_core::clock::EPOCH;
use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::disk::{Disk, Paths};
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::monitor::Monitor;
use stormglass_core::system::{Checksum, Role, System};
use stormglass_core::time::{Duration, Time};
use stormglass_files::programs::{Date, Lookups, RoleBounds, SYSTEM, SetUp, Settings};
use stormglass_linux::Listings;
use stormglass_plan::problem::Problem;

use super::changes::{Change, Target};
use super::clients::{AnyClient, ClientSettings};
use super::event::{Event, Message, Timer};
use super::group::{Group, interned};
use super::launch::Launch;
use super::layout::{Layout, Member};
use super::maelstrom::Maelstrom;
use super::names::Names;
use super::node::ProgramNode;
use super::template::Scope;
use super::workloads::{Answer, Operation, Promises};
use super::{checker, commands, monitors, roles};

/// The context of a step.
pub(super) type Cx<'a> = Context<'a, Programs>;

/// Real files by the paths at which programs see them.
pub(super) type RealFiles = BTreeMap<String, PathBuf>;

/// Groups of nodes that run programs, and their clients.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(try_from = "toml::Table", rename_all = "kebab-case")]
pub(super) struct Programs {
    #[serde(skip)]
    pub(super) groups: Arc<[Group]>,
    #[serde(skip)]
    pub(super) client: Option<Arc<ClientSettings>>,
    #[serde(skip)]
    pub(super) maelstrom: Option<Maelstrom>,
    #[serde(skip)]
    pub(super) changes: Arc<[Change]>,
    #[serde(skip)]
    pub(super) promises: Arc<Promises>,
    /// How many nodes the placeholders expect in the group that gets the remaining nodes.
    #[serde(skip)]
    least_remaining: usize,
    /// Collects the files that programs open, while the inputs of a plan are recorded.
    #[serde(skip)]
    pub(super) opened: Option<Arc<Mutex<RealFiles>>>,
    #[serde(skip)]
    pub(super) listings: Listings,
    #[serde(skip)]
    pub(super) names: Names,
    #[serde(skip)]
    pub(super) asks_hosts: bool,
    #[serde(skip)]
    date: Option<Date>,
    #[serde(skip)]
    pub(super) checker: Option<Arc<Launch>>,
    #[serde(skip)]
    pub(super) set_up: Arc<SetUp>,
    #[serde(skip)]
    pub(super) roles: Arc<[(Role, RoleBounds)]>,
    survives: u32,
    recovers_within: Option<Duration>,
}

impl Programs {
    /// Reads the settings, and finds the programs and files that they name.
    pub(super) fn read(params: &toml::Table) -> Result<Programs, Problem> {
        let settings = Settings::read(params)?;
        let scope = Scope::new(&settings.program);
        let change =
            |(index, change)| Change::new(change, &settings.program, &format!("params.change[{index}]"));
        let changes: Arc<[Change]> =
            settings.change.iter().enumerate().map(change).collect::<Result<_, _>>()?;
        let groups = settings.program.iter().enumerate().map(|(index, (name, group))| {
            let own = changes.iter().enumerate().filter(|(_, change)| change.may_concern(index, group));
            Group::new(name, group, &own.collect::<Vec<_>>(), &scope.of_group(index))
        });
        let groups: Arc<[Group]> = groups.collect::<Result<_, _>>()?;
        for (index, change) in changes.iter().enumerate() {
            change.check(index, &groups, &settings.program)?;
        }
        let client =
            settings.client.as_ref().map(|client| ClientSettings::new(client, &scope)).transpose()?;
        Ok(Programs {
            checker: settings
                .checker
                .as_ref()
                .map(|it| checker::launch(it, &scope).map(Arc::new))
                .transpose()?,
            set_up: Arc::new(settings.set_up.clone()),
            roles: roles::bounds(&settings, &groups)?.into(),
            groups,
            changes,
            promises: Arc::new(Promises::new(&settings)?),
            client: client.map(Arc::new),
            maelstrom: Maelstrom::new(&settings, &scope),
            least_remaining: scope.least_remaining(),
            opened: None,
            listings: listings(params),
            names: Names::default(),
            asks_hosts: settings.lookups == Lookups::Remote,
            date: settings.date,
            survives: settings.survives,
            recovers_within: settings.recovers_within,
        })
    }

    /// What the wall clocks show when a run begins.
    pub(super) fn date(&self) -> Time {
        self.date.map_or(EPOCH, Date::time)
    }

    pub(super) fn member(&self, address: Address, cluster: &Cluster) -> Member {
        let layout = Layout::new(&self.groups, cluster).expect("the cluster has been checked");
        Member { programs: self.clone(), layout, address }
    }
}

/// All runs of the same programs share their listings. They leave out `target`, which appears when the first plan is saved.
fn listings(params: &toml::Table) -> Listings {
    let folder = std::env::current_dir().unwrap_or_default();
    let key = format!("{folder:?} {:?}", ["program", "client"].map(|table| params.get(table)));
    Listings::shared(crc32fast::hash(key.as_bytes()).into(), folder.join("target"))
}

impl TryFrom<toml::Table> for Programs {
    type Error = Problem;

    fn try_from(params: toml::Table) -> Result<Programs, Problem> {
        Programs::read(&params)
    }
}

impl System for Programs {
    const NAME: &'static str = SYSTEM;
    const OPERATING_SYSTEM: bool = true;
    const COSTLY: bool = true;
    const CONTINUING_CHECKS: &'static [&'static str] = monitors::CONTINUING;
    const PATHS: fn(&Disk) -> Paths = stormglass_linux::paths_on;
    const STUCK_THREADS: Option<fn(&ProgramNode) -> Vec<String>> = Some(ProgramNode::stuck_threads);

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
        let layout = Layout::new(&self.groups, cluster)?;
        for (index, change) in self.changes.iter().enumerate() {
            let Target::Node(node) = change.on else { continue };
            if !cluster.nodes().contains(&node) {
                return Err(format!("change[{index}] is on {node}, which is not in the cluster"));
            }
            if let Some(problem) = change.problem_in(index, &self.groups[layout.position(node).0]) {
                return Err(format!("change[{index}] is impossible on {node}: {}", problem.message));
            }
        }
        if let Some(node) = self.promises.weights.keys().find(|node| !cluster.nodes().contains(node)) {
            return Err(format!("{node} has a weight, but is not in the cluster"));
        }
        let is_short = |&(index, group): &(usize, &Group)| {
            group.nodes.is_none() && layout.nodes_of(index).len() < self.least_remaining
        };
        match self.groups.iter().enumerate().find(is_short) {
            Some((_, group)) => Err(format!(
                "a placeholder needs {} nodes in the group `{}`",
                self.least_remaining, group.name
            )),
            None => Ok(()),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Programs>>> {
        monitors::of(self)
    }

    fn survives(&self, _: usize) -> usize {
        self.survives as usize
    }

    fn checksum(&self) -> Option<Checksum> {
        Some(crc32fast::hash)
    }

    fn recovers_within(&self, _: usize, stopped: usize) -> Option<Duration> {
        self.recovers_within.filter(|_| stopped <= self.survives as usize)
    }

    fn ports(message: &Message) -> Option<[u16; 2]> {
        if let Message::Packet(packet) = message { Some(packet.ports()) } else { None }
    }

    fn refusal(message: &Message) -> Option<Message> {
        if let Message::Packet(packet) = message { packet.refusal().map(Message::Packet) } else { None }
    }

    fn has_payload(message: &Message) -> bool {
        matches!(message, Message::Packet(packet) if packet.has_data())
            || matches!(message, Message::Maelstrom(_))
    }

    fn conditions(&self) -> Vec<&'static str> {
        let of_commands = self.set_up.commands.iter().map(|name| interned(&commands::condition(name)));
        self.groups
            .iter()
            .flat_map(|group| &group.sometimes)
            .map(|&(condition, _)| condition)
            .chain(of_commands)
            .collect()
    }

    fn configured_roles(&self) -> Vec<Role> {
        let mut roles: Vec<Role> =
            self.groups.iter().flat_map(Group::all_roles).chain([Role::STOPPED]).collect();
        roles.sort_unstable();
        roles.dedup();
        roles
    }
}
