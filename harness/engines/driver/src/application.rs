//! An ordinary async program as a system under test.
//!
//! ```text
//!  Application { serve, client } ──▶ Hosted<A>: a System whose nodes and clients queue events until the program reads them
//!        ▲                                  │
//!        └── ServerHost, ClientHost ◀── SharedRun ◀── HostDriver ◀── the plan: operations, crashes, disks, faults
//! ```
//!
//! The program brings its own code and connections. The harness provides operations, history, disks, crashes and clocks. An engine
//! adapter calls [`run_host`](crate::SharedRun::run_host) for each host and transports the bytes that the program sends.

use std::error::Error;
use std::fmt::{Debug, Display};
use std::future::Future;
use std::hash::Hash;
use std::net::Ipv4Addr;

use serde::Serialize;
use serde::de::DeserializeOwned;
use stormglass_core::bug::Bug;
use stormglass_core::cluster::Cluster;
use stormglass_core::milestone::Milestone;
use stormglass_core::monitor::Monitor;
use stormglass_core::real::Real;
use stormglass_core::settings::DrawnSetting;
use stormglass_core::system::Role;
use stormglass_core::time::Duration;

use crate::host::{ClientHost, ServerHost};
use crate::hosted::Hosted;

/// The error that a server or a client ends with.
pub type BoxError = Box<dyn Error + Send + Sync>;

/// 198.18.0.0, which is reserved for tests of networks (RFC 2544). The internet does not route it.
pub const TEST_NETWORK: Ipv4Addr = Ipv4Addr::new(198, 18, 0, 0);
pub(crate) const DEFAULT_NETWORK: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 0);

/// An ordinary async program. The value holds its settings, which are read from the `[params]` table of a scenario.
///
/// The program must be deterministic. [`Real`] says what happens if it uses the real machine. Statics survive a crash, so it must not keep state
/// in them.
pub trait Application: Clone + Send + Sync + 'static {
    /// The name in scenarios and lists: `axum-kv`.
    const NAME: &'static str;

    /// The network of the hosts. Servers, then clients, have the addresses after this one.
    ///
    /// Prefer [`TEST_NETWORK`]. Real networks use the default, 10.0.0.0, too. It remains the default because applications send and store
    /// addresses, so their saved plans depend on them.
    const NETWORK: Ipv4Addr = DEFAULT_NETWORK;

    /// The operations of the workload.
    type Op: Clone + Debug + Display + Hash + PartialEq + Serialize + DeserializeOwned + Send + Sync + 'static;
    /// The results of operations.
    type Ret: Clone
        + Debug
        + Display
        + Hash
        + PartialEq
        + Serialize
        + DeserializeOwned
        + Send
        + Sync
        + 'static;
    /// What servers [emit](ServerHost::emit) for monitors and timelines. `String` is enough for timelines.
    type Event: Clone + Debug + Serialize + Send + 'static;

    /// Runs a server from boot to crash. It is called again after every restart; only data on the [disk](ServerHost::disk) is left then. An error is
    /// a violation. A panic in any of its tasks is a violation too, even if the program catches it.
    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static;

    /// Runs a client: it takes [operations](ClientHost::next) one at a time, forever, and completes each. An error is a violation. If a client
    /// returns, the verdict is unknown.
    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static;

    /// Whether servers and clients may use this part of the real machine. No fault reaches it, and a seed does not repeat it.
    fn allows(&self, _real: Real) -> bool {
        false
    }

    /// Creates the monitors of one run. They see the [events](crate::HostEvent), crashes, roles and disks of all servers.
    fn monitors(&self) -> Vec<Box<dyn Monitor<Hosted<Self>>>> {
        Vec::new()
    }

    /// All roles that servers [set](ServerHost::set_role). If this list is not empty, scenarios that target another role are rejected.
    fn roles() -> &'static [Role] {
        &[]
    }

    /// The mark of an event on the page of a run; see [`System::milestone`](stormglass_core::system::System::milestone).
    fn milestone(_event: &Self::Event, _cluster: &Cluster) -> Option<Milestone> {
        None
    }

    /// The settings that a storm draws at random for each seed, unless the scenario sets them.
    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        Vec::new()
    }

    /// The names of the conditions that a storm should reach. A sweep names those that no run has reached.
    fn conditions(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// The names of the `buggify` points that a storm may turn on.
    fn buggify_points(&self) -> Vec<&'static str> {
        Vec::new()
    }

    /// Checks that the application can run on this cluster with these settings.
    ///
    /// # Errors
    /// What the application needs, in one sentence.
    fn check_cluster(&self, _cluster: &Cluster) -> Result<(), String> {
        Ok(())
    }

    /// How many copies of its data can be destroyed without data loss; see [`System::survives`](stormglass_core::system::System::survives).
    fn survives(&self, _nodes: usize) -> usize {
        0
    }

    /// How soon after the last fault every operation succeeds again; see
    /// [`System::recovers_within`](stormglass_core::system::System::recovers_within).
    fn recovers_within(&self, _nodes: usize, _stopped: usize) -> Option<Duration> {
        None
    }

    /// The planted bugs of this application.
    fn bugs() -> &'static [Bug] {
        &[]
    }

    /// Plants the bug with this name. Returns `false` if there is none.
    fn plant(&mut self, _bug: &str) -> bool {
        false
    }
}
