//! A complete system from a protocol and a state machine.
//!
//! [`Replicated`] contains what is the same for all of them: the node, the client, the name, the settings and the planted bugs. A crate
//! registers a pair with one line:
//!
//! ```text
//! engines.add_to(linearizable_kv::<Replicated<Raft<KvStore>>>()).erased()
//! ```

use std::convert::identity;

use serde::{Deserialize, Deserializer, Serialize, Serializer};
use stormglass_core::milestone::Milestone;
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;

use crate::client::{LogClient, LogSystem, Response};
use crate::state_machine::StateMachine;
use crate::values::Sequence;
use crate::{Embeds, Group, Part, ProtocolSettings, Setup};

/// A protocol that replicates a state machine on a group of nodes, and serves the clients of this state machine.
pub trait Protocol: Part {
    /// The name in the names of systems: `raft`.
    const NAME: &'static str;
    /// The roles of its nodes.
    const ROLES: &'static [Role];
    /// The descriptions of its planted bugs.
    const BUGS: &'static [Bug];
    /// A client's timeout for one node.
    const ATTEMPT: Self::Timer;
    /// A client's timeout for the whole operation.
    const DEADLINE: Self::Timer;
    /// Whether a read can become the latest operation of its client's session. Then it must not overtake a command of this client.
    const READS_IN_SESSION: bool = false;

    /// The state machine.
    type Machine: StateMachine;
    /// What clients receive: the answer of the state machine, perhaps with guarantees of the protocol.
    type Ret: Clone
        + std::fmt::Debug
        + std::fmt::Display
        + std::hash::Hash
        + PartialEq
        + Serialize
        + serde::de::DeserializeOwned
        + Send
        + Sync
        + 'static;
    /// The settings.
    type Settings: ProtocolSettings;
    /// The planted bugs.
    type Bug: Copy + std::fmt::Debug + PartialEq + Send + Sync + 'static;

    /// The planted bug with this name.
    fn bug(name: &str) -> Option<Self::Bug>;

    /// Checks the settings for this state machine.
    ///
    /// # Errors
    /// As [`ProtocolSettings::check`].
    fn check(settings: &Self::Settings) -> Result<(), SettingsError> {
        settings.check()
    }

    /// Creates the part in the node `me`. `group` has all nodes that run it, in ascending order.
    fn new(setup: Setup<Self::Settings, Self::Bug>, me: NodeId, group: &[NodeId]) -> Self;

    /// The node boots: see [`Node::on_start`].
    fn on_start<S: Embeds<Self>>(&mut self, cx: &mut Context<'_, S>);

    /// A message arrives: see [`Node::on_message`].
    fn on_message<S: Embeds<Self>>(&mut self, from: Address, message: Self::Message, cx: &mut Context<'_, S>);

    /// A timer of the part fires: see [`Node::on_timer`].
    fn on_timer<S: Embeds<Self>>(&mut self, timer: Self::Timer, cx: &mut Context<'_, S>);

    /// A sync completes, of this part or of another part of the node: see [`Node::on_synced`].
    fn on_synced<S: Embeds<Self>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    );

    /// What the node waits for: see [`Node::awaits`].
    fn awaits(&self) -> Option<Awaited>;

    /// The node's role: see [`Node::role`].
    fn role(&self) -> Role;

    /// New monitors of one group, for one run: see [`System::monitors`].
    fn monitors<S: Embeds<Self>>(settings: &Self::Settings, group: &Group) -> Vec<Box<dyn Monitor<S>>>;

    /// The recovery time that the protocol promises: see [`System::recovers_within`].
    fn recovers_within(settings: &Self::Settings, nodes: usize, stopped: usize) -> Option<Duration>;

    /// The checksum of its messages: see [`System::checksum`].
    fn checksum(_setup: &Setup<Self::Settings, Self::Bug>) -> Option<Checksum> {
        None
    }

    /// The conditions that a storm should reach: see [`System::conditions`].
    fn conditions(_settings: &Self::Settings) -> Vec<&'static str> {
        Vec::new()
    }

    /// The points that a storm may turn on: see [`System::buggify_points`].
    fn buggify_points(_settings: &Self::Settings) -> Vec<&'static str> {
        Vec::new()
    }

    /// The request for an operation.
    fn request(sequence: Sequence, op: Op<Self>) -> Self::Message;

    /// Converts a message to a response; `None` if the message is not meant for clients.
    fn response(message: Self::Message) -> Option<Response<Self::Ret>>;
}

/// A system whose nodes all run the protocol `P`. The value holds its settings and its planted bug.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Replicated<P: Protocol>(Setup<P::Settings, P::Bug>);

/// The commands of the state machine that `P` replicates.
type Op<P> = <<P as Protocol>::Machine as StateMachine>::Command;

impl<P: Protocol> Replicated<P> {
    /// Creates a system.
    ///
    /// # Errors
    /// If it cannot run with these settings.
    pub fn new(settings: P::Settings) -> Result<Replicated<P>, SettingsError> {
        P::check(&settings)?;
        Ok(Replicated(Setup { settings, bug: None }))
    }

    /// The settings.
    #[must_use]
    pub const fn settings(&self) -> &P::Settings {
        &self.0.settings
    }

    const JOINED: &'static JoinedNames = &JoinedNames::new(P::NAME, P::Machine::NAME)
        .with(if P::Machine::ADMINISTERED { "-admin" } else { "" });
}

impl<P: Protocol> Default for Replicated<P> {
    fn default() -> Replicated<P> {
        Replicated(Setup { settings: P::Settings::default(), bug: None })
    }
}

impl<P: Protocol> Serialize for Replicated<P> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.settings().serialize(serializer)
    }
}

impl<'de, P: Protocol> Deserialize<'de> for Replicated<P> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Replicated<P>, D::Error> {
        Replicated::new(P::Settings::deserialize(deserializer)?).map_err(serde::de::Error::custom)
    }
}

impl<P: Protocol> System for Replicated<P> {
    const NAME: &'static str = Self::JOINED.as_str();
    type Node = ReplicatedNode<P>;
    type Client = LogClient<Op<P>>;
    type Message = P::Message;
    type Timer = P::Timer;
    type Event = P::Event;
    type Op = Op<P>;
    type Ret = P::Ret;

    fn node(&self, id: NodeId, cluster: &Cluster) -> ReplicatedNode<P> {
        ReplicatedNode(P::new(self.0, id, cluster.nodes()))
    }

    fn client(&self, _id: ClientId, cluster: &Cluster) -> Self::Client {
        LogClient::new(self.settings().client_timeouts(), cluster.nodes())
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Self>>> {
        P::monitors(self.settings(), &Group::ALL)
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        self.settings().drawn()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        self.settings().mixed()
    }

    fn conditions(&self) -> Vec<&'static str> {
        P::conditions(self.settings())
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        P::buggify_points(self.settings())
    }

    fn milestone(event: &P::Event, _cluster: &Cluster) -> Option<Milestone> {
        P::milestone(event)
    }

    fn frequent_kind(event: &P::Event) -> Option<u8> {
        P::frequent_kind(event)
    }

    fn recovers_within(&self, nodes: usize, stopped: usize) -> Option<Duration> {
        P::recovers_within(self.settings(), nodes, stopped)
    }

    fn checksum(&self) -> Option<Checksum> {
        P::checksum(&self.0)
    }

    fn roles() -> &'static [Role] {
        P::ROLES
    }

    fn bugs() -> &'static [Bug] {
        P::BUGS
    }

    fn plant(&mut self, bug: &str) -> bool {
        self.0.bug = P::bug(bug).or(self.0.bug);
        P::bug(bug).is_some()
    }
}

impl<P: Protocol> Embeds<P> for Replicated<P> {
    crate::embed!(P: identity, identity);

    #[inline]
    fn part_of(node: &ReplicatedNode<P>) -> Option<&P> {
        Some(&node.0)
    }
}

impl<P: Protocol> LogSystem for Replicated<P> {
    const ATTEMPT: P::Timer = P::ATTEMPT;
    const DEADLINE: P::Timer = P::DEADLINE;

    fn request(sequence: Sequence, op: Op<P>) -> P::Message {
        P::request(sequence, op)
    }

    fn is_read(op: Op<P>) -> bool {
        P::Machine::default().read(op).is_some()
    }

    fn response(message: P::Message) -> Option<Response<P::Ret>> {
        P::response(message)
    }
}

/// A node that runs a protocol and nothing else.
#[derive(Clone, Debug)]
pub struct ReplicatedNode<P>(P);

impl<P: Protocol> Node<Replicated<P>> for ReplicatedNode<P> {
    fn on_start(&mut self, cx: &mut Context<'_, Replicated<P>>) {
        self.0.on_start(cx);
    }

    fn on_message(&mut self, from: Address, message: P::Message, cx: &mut Context<'_, Replicated<P>>) {
        self.0.on_message(from, message, cx);
    }

    fn on_timer(&mut self, timer: P::Timer, cx: &mut Context<'_, Replicated<P>>) {
        self.0.on_timer(timer, cx);
    }

    fn on_synced(
        &mut self,
        sync: SyncId,
        result: Result<(), DiskError>,
        cx: &mut Context<'_, Replicated<P>>,
    ) {
        self.0.on_synced(sync, &result, cx);
    }

    fn awaits(&self) -> Option<Awaited> {
        self.0.awaits()
    }

    fn role(&self) -> Role {
        self.0.role()
    }
}

/// The name of a generic system, joined at compile time from two names: those of a protocol and a state machine, for example.
pub struct JoinedNames {
    bytes: [u8; JoinedNames::MAX],
    length: usize,
}

impl JoinedNames {
    const MAX: usize = 64;

    /// Joins the names with a hyphen. An empty second name adds nothing.
    #[must_use]
    pub const fn new(protocol: &str, machine: &str) -> JoinedNames {
        let mut joined = JoinedNames { bytes: [0; JoinedNames::MAX], length: 0 }.with(protocol);
        if !machine.is_empty() {
            joined = joined.with("-").with(machine);
        }
        joined
    }

    const fn with(mut self, name: &str) -> JoinedNames {
        let mut read = 0;
        while read < name.len() {
            self.bytes[self.length] = name.as_bytes()[read];
            self.length += 1;
            read += 1;
        }
        self
    }

    /// The joined name.
    #[must_use]
    pub const fn as_str(&self) -> &str {
        match str::from_utf8(self.bytes.split_at(self.length).0) {
            Ok(name) => name,
            Err(_) => panic!("two joined strings are a string"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_state_machine_adds_nothing_to_the_name() {
        assert_eq!(JoinedNames::new("raft", "lock-table").as_str(), "raft-lock-table");
        assert_eq!(JoinedNames::new("raft", "").as_str(), "raft");
    }
}
