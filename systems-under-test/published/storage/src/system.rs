//! The system, its settings and its messages.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass::SystemUnderTest;
use stormglass::async_nodes::AsyncProcess;
use stormglass::prelude::*;
use stormglass::subject::AnySystem;

use crate::engine::Open;
use crate::operation::{Change, Contents, Operation};
use crate::{monitors, processes, redb, sequential_storage};

/// The system `storage-engine`.
#[must_use]
pub fn system() -> AnySystem {
    SystemUnderTest::<StorageEngine>::unjudged().erased()
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    library: String,
    version: String,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings { library: "redb".to_owned(), version: "5.0.1".to_owned() }
    }
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings")]
pub(crate) struct StorageEngine {
    settings: Settings,
    open: Open,
}

impl TryFrom<Settings> for StorageEngine {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<StorageEngine, SettingsError> {
        let versions = match &*settings.library {
            "redb" => redb::VERSIONS,
            "sequential-storage" => sequential_storage::VERSIONS,
            _ => return Err(SettingsError::new("`library` must be redb or sequential-storage")),
        };
        let Some(&(_, open)) = versions.iter().find(|(version, _)| *version == settings.version) else {
            let known: Vec<&str> = versions.iter().map(|&(version, _)| version).collect();
            return Err(SettingsError::new(format!("`version` must be one of {}", known.join(", "))));
        };
        Ok(StorageEngine { settings, open })
    }
}

impl From<StorageEngine> for Settings {
    fn from(system: StorageEngine) -> Settings {
        system.settings
    }
}

impl Default for StorageEngine {
    fn default() -> StorageEngine {
        Settings::default().try_into().expect("the default settings are valid")
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum Message {
    Request(u64, Operation),
    Response(u64),
}

/// Clients learn only that an operation has ended. Monitors judge the contents.
#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct Done {}

impl fmt::Display for Done {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("done")
    }
}

#[derive(Clone, Debug, Serialize)]
pub(crate) enum Event {
    Begun(Vec<Change>),
    Committed,
    /// The result of a scan. There is one after every opening.
    Found(Contents),
    DiskFailed(String),
    EngineFailed(String),
}

impl System for StorageEngine {
    const NAME: &'static str = "storage-engine";
    const COPIES: bool = false;
    type Node = AsyncProcess<Self>;
    type Client = AsyncProcess<Self>;
    type Message = Message;
    type Timer = ();
    type Event = Event;
    type Op = Operation;
    type Ret = Done;

    fn node(&self, _id: NodeId, _cluster: &Cluster) -> Self::Node {
        AsyncProcess::new((), |cx| processes::server(cx, self.open))
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Self::Client {
        AsyncProcess::new((), |cx| processes::client(cx, cluster.nodes()[0]))
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors::all()
    }

    fn roles() -> &'static [Role] {
        &[Role::MEMBER]
    }
}
