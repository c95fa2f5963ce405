//! What the kernel asks a system whose nodes stand for whole hosts, such as those that run real programs.

use crate::disk::{Disk, Paths};
use crate::id::Address;
use crate::network::{Flows, Forged, Segment};
use crate::system::System;
use crate::time::Time;
use crate::trace::{Details, Traced};

/// The operating system of a host keeps running when its process is killed or paused. Only the kernel supports this.
///
/// - After a crash without a power loss, the node gets [`HostEvent::Killed`](crate::system::HostEvent::Killed). It counts as down, but it still gets
///   messages and the timers that it sets from then on. At the restart, the same value starts again.
/// - Such a crash never cuts a step short. It happens at the end of the step.
/// - A paused node still gets its inputs.
/// - Nodes and clients get [`HostEvent`](crate::system::HostEvent)s.
pub trait OperatingSystem<S: System>: Sync {
    /// A hash of what has happened inside a node. It is added to the digest of the run after each step.
    fn node_digest(&self, _node: &S::Node) -> u64 {
        0
    }

    /// The same for a client.
    fn client_digest(&self, _client: &S::Client) -> u64 {
        0
    }

    /// How many calls a node has shortened or interrupted because of the fault `short-io` since it was last asked.
    fn take_disturbed_calls(&self, _node: &mut S::Node) -> u64 {
        0
    }

    /// The names by which a node knows the files of its disk.
    fn paths(&self, disk: &Disk) -> Paths {
        disk.paths()
    }

    /// Describes the threads of a node that wait for a lock.
    fn stuck_threads(&self, _node: &S::Node) -> Vec<String> {
        Vec::new()
    }

    /// Whether the monitor of a check judges each event alone. It then continues after a violation, so that a known failure hides no other one.
    fn continues_after_violation(&self, _check: &str) -> bool {
        false
    }

    /// The details of a message, timer or event in a trace.
    fn details(&self, _value: &Traced<'_, S>) -> Option<Details> {
        None
    }

    /// How many connections of a node with this host a reset would break.
    fn connections(&self, _node: &S::Node, _peer: Address) -> usize {
        0
    }

    /// The connections that a NAT could forget, of a node whose monotonic clock shows this time.
    fn flows(&self, _node: &S::Node, _now: Time) -> Flows {
        Flows::new()
    }

    /// The [number](crate::network::Flow::id) of the connection to which a message belongs.
    fn flow_of(&self, _message: &S::Message) -> Option<u64> {
        None
    }

    /// What a message means for its connection.
    fn segment<'m>(&self, _message: &'m S::Message) -> Option<Segment<'m>> {
        None
    }

    /// A message of the same connection that none of its ends has sent.
    fn forge(&self, _message: &S::Message, _forged: Forged<'_>) -> Option<S::Message> {
        None
    }

    /// The ports of the sender and the receiver, if the message is a packet.
    fn ports(&self, _message: &S::Message) -> Option<[u16; 2]> {
        None
    }

    /// What the sender gets back if a firewall refuses this message.
    fn refusal(&self, _message: &S::Message) -> Option<S::Message> {
        None
    }
}

/// A constant lets the compiler skip the code for hosts in all other systems.
pub trait HasOperatingSystem: System {
    /// Whether [`System::OPERATING_SYSTEM`] is set.
    const HAS_OS: bool = Self::OPERATING_SYSTEM.is_some();
}

impl<S: System> HasOperatingSystem for S {}
