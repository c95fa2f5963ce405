//! The system, its settings and its messages.

use std::num::NonZeroUsize;

use serde::{Deserialize, Serialize};
use stormglass::SystemUnderTest;
use stormglass::prelude::*;
use stormglass::subject::AnySystem;

use crate::agent::Agent;
use crate::client::{CountMembers, Observer};
use crate::foca::VERSIONS;
use crate::member::{Identity, Packet, Start};
use crate::monitors;

pub(crate) type Cx<'a> = Context<'a, MembershipLibrary>;

/// The system `membership-library`.
#[must_use]
pub fn system() -> AnySystem {
    SystemUnderTest::<MembershipLibrary>::unjudged().erased()
}

/// Apart from the version, these are fields of `foca::Config`.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub(crate) struct Settings {
    version: String,
    pub(crate) max_packet_size: NonZeroUsize,
    pub(crate) notify_down_members: bool,
}

impl Default for Settings {
    fn default() -> Settings {
        let max_packet_size = NonZeroUsize::new(1400).expect("it is not zero");
        Settings { version: "2.0.0".to_owned(), max_packet_size, notify_down_members: true }
    }
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub(crate) struct MembershipLibrary {
    pub(crate) settings: Settings,
    pub(crate) start: Start,
}

impl TryFrom<Settings> for MembershipLibrary {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<MembershipLibrary, SettingsError> {
        let Some(&(_, start)) = VERSIONS.iter().find(|(version, _)| *version == settings.version) else {
            let known: Vec<&str> = VERSIONS.iter().map(|&(version, _)| version).collect();
            return Err(SettingsError::new(format!("`version` must be one of {}", known.join(", "))));
        };
        Ok(MembershipLibrary { settings, start })
    }
}

impl From<MembershipLibrary> for Settings {
    fn from(system: MembershipLibrary) -> Settings {
        system.settings
    }
}

impl Default for MembershipLibrary {
    fn default() -> MembershipLibrary {
        Settings::default().try_into().expect("the default settings are valid")
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Peer(Packet),
    Count,
    Counted(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Timer {
    Library,
    Announce,
    Deadline,
}

#[derive(Clone, Debug, Serialize)]
pub(crate) enum Event {
    Up(Identity),
    Down(Identity),
    Rejoined { old: Identity, new: Identity },
    Error(String),
}

impl System for MembershipLibrary {
    const NAME: &'static str = "membership-library";
    const COPIES: bool = false;
    type Node = Agent;
    type Client = Observer;
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
    type Op = CountMembers;
    type Ret = usize;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Agent {
        Agent::new(id, cluster, self.clone())
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Observer {
        Observer { nodes: cluster.nodes().to_vec(), waiting: false }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors::all()
    }

    fn roles() -> &'static [Role] {
        &[Role::MEMBER]
    }
}
