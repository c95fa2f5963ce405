//! The system: its settings, messages, timers and events.

use std::marker::PhantomData;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_core::retry::Backoff;
use stormglass_core::settings::nonzero_counts;
use stormglass_kit::{
    ClientTimeouts, Command, Index, JoinedNames, LogClient, LogSystem, Response, Sequence, StateMachine,
};

use super::{CheckpointBug, Server, Setup, conditions, monitors};

const CLIENT_TIMEOUTS: ClientTimeouts = ClientTimeouts {
    attempt: Duration::from_millis(200),
    deadline: Duration::from_secs(1),
    retry: Backoff::None,
};

/// The settings, which scenarios can change in `[params]`.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
pub struct Settings {
    /// The number of entries in the log at which the server takes a checkpoint.
    pub checkpoint_after: u32,
    /// Whether the fault budget allows damage to the disk. The server detects `bit-rot` and stops. It cannot detect `wipe`, `lying-sync`
    /// and `misdirected-write`, so the scenario must leave these out.
    pub disk_may_rot: bool,
    /// How soon after a start the server must serve. Default: no bound, because faults can stall it for any time.
    pub restart_within: Option<Duration>,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings { checkpoint_after: 16, disk_may_rot: false, restart_within: None }
    }
}

/// The messages between clients and the server.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message<C, A> {
    /// A command. A retry has the same sequence number.
    Request(Sequence, C),
    /// Its answer.
    Reply(Sequence, A),
    /// See [`StateMachine::notices`].
    Notice(A),
}

/// The timers of clients and the server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A client sends its request again.
    Attempt,
    /// A client gives up.
    Deadline,
    /// The server repeats a disk operation that has failed.
    DiskRetry,
    /// The server asks the state machine for commands that are due.
    Propose,
}

/// What the server reports to monitors and timelines.
#[derive(Clone, Debug, Serialize)]
pub enum Event<C> {
    /// The process has started.
    Started,
    /// Recovery has rebuilt a state in memory.
    Replayed {
        /// The last entry in the state.
        index: Index,
        /// The digest of the state and the sessions.
        digest: u64,
    },
    /// Recovery is complete, and clients can see its state.
    Serving,
    /// Committed data is damaged. The server has stopped.
    Corrupt(&'static str),
    /// A command becomes the next entry of the log.
    Logging(Command<C>),
    /// All entries up to this one are applied, and clients can see them.
    Committed(Index),
    /// A checkpoint of all entries up to this one begins.
    Checkpointing(Index),
}

/// The state machine `M` on one server with a write-ahead log and checkpoints.
#[derive(Clone, Serialize, Deserialize)]
#[serde(try_from = "Settings", into = "Settings", bound = "")]
pub struct Checkpointed<M: StateMachine>(Setup, PhantomData<fn() -> M>);

impl<M: StateMachine> Checkpointed<M> {
    const JOINED: &'static JoinedNames = &JoinedNames::new("checkpoint", M::NAME);
}

impl<M: StateMachine> Default for Checkpointed<M> {
    fn default() -> Self {
        Checkpointed(Setup { settings: Settings::default(), bug: None }, PhantomData)
    }
}

impl<M: StateMachine> TryFrom<Settings> for Checkpointed<M> {
    type Error = SettingsError;

    fn try_from(settings: Settings) -> Result<Self, SettingsError> {
        nonzero_counts(&[("checkpoint-after", settings.checkpoint_after)])?;
        Ok(Checkpointed(Setup { settings, bug: None }, PhantomData))
    }
}

impl<M: StateMachine> From<Checkpointed<M>> for Settings {
    fn from(system: Checkpointed<M>) -> Settings {
        system.0.settings
    }
}

impl<M: StateMachine> System for Checkpointed<M> {
    const NAME: &'static str = Self::JOINED.as_str();
    type Node = Server<M>;
    type Client = LogClient<M::Command>;
    type Message = Message<M::Command, M::Answer>;
    type Timer = Timer;
    type Event = Event<M::Command>;
    type Op = M::Command;
    type Ret = M::Answer;

    fn node(&self, id: NodeId, cluster: &Cluster) -> Server<M> {
        Server::new(self.0, id == cluster.nodes()[0])
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Self::Client {
        LogClient::new(CLIENT_TIMEOUTS, &cluster.nodes()[..1])
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        monitors::all(&self.0.settings)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        vec![DrawnSetting::count("checkpoint-after", 1..=128)]
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.drawn_settings()
    }

    fn conditions(&self) -> Vec<&'static str> {
        conditions::all(&self.0.settings)
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        vec![conditions::EARLY_CHECKPOINT]
    }

    fn survives(&self, nodes: usize) -> usize {
        if self.0.settings.disk_may_rot { nodes } else { 0 }
    }

    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        (stopped == 0).then_some(Duration::from_secs(3))
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::MEMBER, Role::STOPPED]
    }

    fn bugs() -> &'static [Bug] {
        CheckpointBug::TABLE
    }

    fn plant(&mut self, bug: &str) -> bool {
        CheckpointBug::named(bug).inspect(|&bug| self.0.bug = Some(bug)).is_some()
    }
}

impl<M: StateMachine> LogSystem for Checkpointed<M> {
    const ATTEMPT: Timer = Timer::Attempt;
    const DEADLINE: Timer = Timer::Deadline;

    fn request(sequence: Sequence, op: M::Command) -> Self::Message {
        Message::Request(sequence, op)
    }

    fn is_read(op: M::Command) -> bool {
        M::default().read(op).is_some()
    }

    fn response(message: Self::Message) -> Option<Response<M::Answer>> {
        match message {
            Message::Reply(sequence, answer) => Some(Response::Completed(sequence, answer)),
            Message::Notice(answer) => Some(Response::Notice(answer)),
            Message::Request(..) => None,
        }
    }
}
