//! The state of one node or client between two events, for people who debug a run.

use stormglass_core::clock::LocalClock;
use stormglass_core::disk::Disk;
use stormglass_core::id::Address;
use stormglass_core::numbered::sort_by;
use stormglass_core::system::{Node as _, Role, System};
use stormglass_core::time::Time;
use stormglass_threads::panics;

use super::World;
use crate::hosts::Input;
use crate::queue::Key;

/// The state of one node or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HostSnapshot {
    /// Its address.
    pub address: Address,
    /// The role of a node. `None` for clients and while the node is down.
    pub role: Option<Role>,
    /// Whether it processes inputs.
    pub status: HostStatus,
    /// The state machine, printed with `Debug` on several lines. `None` while the node is down.
    pub state: Option<String>,
    /// The operation in progress of a client, and when it was invoked.
    pub open: Option<(Time, String)>,
    /// The inputs in its inbox, in order of arrival.
    pub inbox: Vec<String>,
    /// The messages in flight to it, and when they arrive if no fault changes this.
    pub in_flight: Vec<(Time, String)>,
    /// The messages to it that faults hold.
    pub held: Vec<String>,
    /// Its timers, and when they fire in true time.
    pub timers: Vec<(Time, String)>,
    /// What its monotonic clock shows.
    pub monotonic: Time,
    /// What its wall clock shows.
    pub wall: Time,
    /// The files on its disk.
    pub files: Vec<FileSnapshot>,
}

/// Whether a host processes inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HostStatus {
    /// It processes inputs immediately.
    Ready,
    /// It is paused or busy. Inputs wait.
    Waiting,
    /// It is down. Inputs are lost.
    Down,
}

/// One file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileSnapshot {
    /// Its name.
    pub name: String,
    /// Its length, as a reader sees it.
    pub cached: usize,
    /// Its length after a power loss. `None` if the file would not exist.
    pub durable: Option<usize>,
}

impl<S: System> World<S> {
    /// The state of one node or client. `None` if it does not exist.
    #[must_use]
    #[cold]
    pub fn snapshot(&self, address: Address) -> Option<HostSnapshot> {
        let host = self.plan.cluster.index_of(address)?;
        let open = self.hosts.client(host).and_then(|client| client.open).map(|id| {
            let operation = self.history().operation(id);
            (operation.invoked.at, panics::format(format_args!("{}", operation.op)))
        });
        let status = if self.hosts.is_down(host as u32) {
            HostStatus::Down
        } else if self.hosts.is_free(host as u32, self.now())
            && self.hosts.process_paused_by(host as u32).is_none()
        {
            HostStatus::Ready
        } else {
            HostStatus::Waiting
        };
        let (role, state, clock) = (self.role(address), self.state(address), self.hosts.clock(host));
        // Plain loops, because every system compiles this function.
        let (mut inbox, mut in_flight, mut held, mut timers) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for input in self.hosts.inputs(host) {
            inbox.push(describe(input));
        }
        self.schedule.messages_to(host as u32, |key, from, message| {
            in_flight.push((key, describe_message(from, message)));
        });
        for (from, message) in self.held.messages_to(host as u32) {
            held.push(describe_message(from, message));
        }
        for (timer, due) in self.hosts.armed_timers(host) {
            timers.push((due, panics::format(format_args!("{timer:?}"))));
        }
        Some(HostSnapshot {
            address,
            role,
            status,
            state,
            open,
            inbox,
            in_flight: by_arrival(in_flight),
            held,
            timers,
            monotonic: clock.elapsed(self.now()),
            wall: clock.wall(self.now()),
            files: files(self.hosts.disk(host)),
        })
    }

    /// The role of a node. `None` for clients, while the node is down, and if its code panics.
    #[must_use]
    pub fn role(&self, address: Address) -> Option<Role> {
        let node = self.hosts.nodes().get(self.plan.cluster.index_of(address)?)?.as_ref()?;
        panics::catch_quietly(|| node.role()).ok()
    }

    /// The state machine at this address, printed with `Debug` on several lines. `None` while the node is down.
    #[must_use]
    pub fn state(&self, address: Address) -> Option<String> {
        let host = self.plan.cluster.index_of(address)?;
        match self.hosts.client(host) {
            Some(client) => Some(panics::format(format_args!("{:#?}", client.client))),
            None => self.hosts.nodes()[host].as_ref().map(|node| panics::format(format_args!("{node:#?}"))),
        }
    }

    /// The clocks of one host. `None` if it does not exist.
    #[must_use]
    pub fn clock(&self, address: Address) -> Option<LocalClock> {
        Some(*self.hosts.clock(self.plan.cluster.index_of(address)?))
    }
}

fn describe<S: System>(input: &Input<S>) -> String {
    match input {
        Input::Start => "its start".to_owned(),
        Input::Message { from, message } => describe_message(*from, message),
        Input::Timer(timer, _) => panics::format(format_args!("timer {timer:?}")),
        Input::Synced(_, result) => format!("completed sync: {result:?}"),
        Input::Host(event) => format!("{event:?}"),
        Input::Invoke(op) => panics::format(format_args!("operation {op}")),
    }
}

fn describe_message(from: Address, message: &dyn std::fmt::Debug) -> String {
    panics::format(format_args!("{message:?} from {from}"))
}

fn by_arrival(mut messages: Vec<(Key, String)>) -> Vec<(Time, String)> {
    sort_by(&mut messages, |a, b| a.0.cmp(&b.0));
    messages.into_iter().map(|(key, message)| (key.at(), message)).collect()
}

fn files(disk: &Disk) -> Vec<FileSnapshot> {
    let file = |name: &str| FileSnapshot {
        name: name.to_owned(),
        cached: disk.file(name).map_or(0, |file| disk.len(file) as usize),
        durable: disk.durable_len(name).map(|len| len as usize),
    };
    disk.names().map(file).collect()
}
