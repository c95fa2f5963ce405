//! The system, its settings and its messages.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass::core::op::kv::{KvOp, KvRet};
use stormglass::core::settings::nonzero_counts;
use stormglass::prelude::*;
use stormglass::subject::AnySystem;

use crate::client::KvClient;
use crate::entry::{Command, Entry};
use crate::features::Features;
use crate::replica::{Packet, Start};
use crate::server::Server;
use crate::sessions::Stamp;
use crate::{monitors, omnipaxos, raft, raftbare};

pub(crate) const TICK: Duration = Duration::from_millis(50);
/// The libraries name no bound. This is about ten election timeouts.
pub(crate) const RECOVERY: Duration = Duration::from_secs(4);

pub(crate) type Cx<'a> = Context<'a, ConsensusLibrary>;

/// The system `consensus-library`.
#[must_use]
pub fn system() -> AnySystem {
    stormglass::linearizable_kv::<ConsensusLibrary>().erased()
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Settings {
    library: String,
    version: String,
    /// How many waiting messages the library handles before its output is taken.
    pub(crate) inputs_per_round: u32,
    /// omnipaxos: whether links behave like TCP connections.
    pub(crate) sessions: bool,
    /// omnipaxos: whether nodes compact their logs and exchange snapshots.
    pub(crate) snapshots: bool,
    /// raftbare: until when leaders propose random sets of voters, by their own clocks.
    pub(crate) change_voters_until: Duration,
    /// raftbare: whether the timeouts of candidates are shorter than those of followers.
    pub(crate) eager_candidates: bool,
    /// raft: its optional features.
    pub(crate) features: Features,
}

impl Settings {
    pub(crate) fn has_features(&self) -> bool {
        self.library == "raft"
    }
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            library: "raftbare".to_owned(),
            version: "0.7.1".to_owned(),
            inputs_per_round: 1,
            sessions: false,
            snapshots: false,
            change_voters_until: Duration::ZERO,
            eager_candidates: false,
            features: Features::default(),
        }
    }
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub(crate) struct ConsensusLibrary {
    pub(crate) settings: Settings,
    pub(crate) start: Start,
}

impl TryFrom<Settings> for ConsensusLibrary {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<ConsensusLibrary, SettingsError> {
        nonzero_counts(&[("inputs-per-round", settings.inputs_per_round)])?;
        let versions = match &settings.library[..] {
            "raftbare" | "omnipaxos" if settings.features != Features::default() => {
                Err("`features` needs raft")
            }
            "raft" | "raftbare" if settings.sessions || settings.snapshots => {
                Err("`sessions` and `snapshots` need omnipaxos")
            }
            "raftbare" => Ok(raftbare::VERSIONS),
            "raft" | "omnipaxos" if !settings.change_voters_until.is_zero() || settings.eager_candidates => {
                Err("`change-voters-until` and `eager-candidates` need raftbare")
            }
            "omnipaxos" if settings.snapshots => Ok(omnipaxos::VERSIONS_WITH_SNAPSHOTS),
            "omnipaxos" => Ok(omnipaxos::VERSIONS),
            "raft" => Ok(raft::VERSIONS),
            _ => Err("`library` must be raft, raftbare or omnipaxos"),
        };
        let versions = versions.map_err(SettingsError::new)?;
        let Some(&(_, start)) = versions.iter().find(|(version, _)| *version == settings.version) else {
            let known: Vec<&str> = versions.iter().map(|&(version, _)| version).collect();
            return Err(SettingsError::new(format!(
                "with these settings, `version` must be one of {}",
                known.join(", ")
            )));
        };
        Ok(ConsensusLibrary { settings, start })
    }
}

impl From<ConsensusLibrary> for Settings {
    fn from(system: ConsensusLibrary) -> Settings {
        system.settings
    }
}

impl Default for ConsensusLibrary {
    fn default() -> ConsensusLibrary {
        Settings::default().try_into().expect("the default settings are valid")
    }
}

#[derive(Clone, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(Command),
    Response(Command, KvRet),
    NotLeader(Command),
    Peer(Option<Stamp>, Packet),
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Request(command) => write!(f, "Request {command:?}"),
            Message::Response(command, result) => write!(f, "Response {command:?} {result}"),
            Message::NotLeader(_) => f.write_str("NotLeader"),
            Message::Peer(_, packet) => packet.fmt(f),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    Tick,
    Retry,
    Deadline,
}

#[derive(Clone, Serialize)]
pub(crate) enum Event {
    Leads {
        term: u64,
    },
    /// The decided index has changed. The node had applied `after` entries, and has now read `entries`.
    Decided {
        from: usize,
        to: usize,
        after: usize,
        entries: Vec<Entry>,
    },
}

impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Leads { term } => write!(f, "Leads in term {term}"),
            Event::Decided { to, entries, .. } => write!(f, "Decided up to {to}: {entries:?}"),
        }
    }
}

impl System for ConsensusLibrary {
    const NAME: &'static str = "consensus-library";
    const COPIES: bool = false;
    type Node = Server;
    type Client = KvClient;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = KvOp;
    type Ret = KvRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Server {
        Server::new(id, cluster, self.clone())
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> KvClient {
        KvClient::new(id, cluster, self.settings.features)
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        let possible = (2..=32).contains(&cluster.nodes().len()) && !cluster.nodes().contains(&NodeId(0));
        possible
            .then_some(())
            .ok_or_else(|| "consensus-library needs 2 to 32 nodes, with ids from 1".to_owned())
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        let mut monitors = monitors::all();
        monitors.extend((self.settings.library != "omnipaxos").then(monitors::one_leader));
        monitors
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        let features = if self.settings.has_features() { Features::DRAWN } else { &[] };
        [&[DrawnSetting::count("inputs-per-round", 1..=32)], features].concat()
    }

    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        Some(RECOVERY)
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER]
    }
}
