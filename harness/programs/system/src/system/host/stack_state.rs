//! What the hosts of a stack report to its users: their calls, their logs, whether they are well, and how the test suite has ended.

use stormglass_core::id::Address;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Time;

use super::event::Event;
use super::open_files::OpenFiles;
use super::suite::Suite;
use super::wiretap::Wiretap;

/// Later lines of logs are not kept for stories.
const MOST_HAPPENINGS: usize = 20_000;

#[derive(Clone, Default)]
pub(crate) struct StackState {
    pub(crate) wiretap: Wiretap,
    /// The node whose step this is.
    pub(crate) current: Option<Address>,
    pub(crate) happenings: Vec<Happening>,
    pub(crate) last_lines: SortedMap<Address, String>,
    /// When the programs have worked, and how much.
    pub(crate) work: Vec<(Time, u64)>,
    /// When the nodes have synced a file.
    pub(crate) syncs: Vec<(Time, Address)>,
    /// The nodes that wait for something, such as their next health check, and those that have done so since the set-up.
    pub(crate) unsteady: SortedSet<Address>,
    pub(crate) were_unsteady: SortedSet<Address>,
    /// When a caller has last tried an address that a container has left, with both of them.
    pub(crate) old_address: Option<(Time, Address, Address)>,
    /// What services have lacked in the rehearsal, while users or tests waited for them.
    pub(crate) lacks: SortedSet<(Address, Lack)>,
    pub(crate) suite: Suite,
    /// Whether a container that ends keeps its name and its address, so that its ports refuse connections.
    pub(crate) keeps_names: bool,
    pub(crate) open_files: SortedMap<Address, OpenFiles>,
    /// When the health check of each ready node was last judged, and when each node has exited the last two times.
    pub(crate) probed: SortedMap<Address, Time>,
    exits: SortedMap<Address, [Time; 2]>,
}

/// What the simulation does not have.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Lack {
    /// A name or an address outside of the project.
    Host(String),
    /// A system call, or a special file.
    Call(String),
    /// A volume for the folder in which a program has synced a file.
    Volume(String),
}

/// Something that a node has logged or undergone.
#[derive(Clone)]
pub(crate) struct Happening {
    pub(crate) at: Time,
    pub(crate) host: Address,
    pub(crate) text: String,
    pub(crate) is_log: bool,
}

impl StackState {
    /// Whether all nodes are ready, have had a health check since `calm`, and have not just been exiting again and again.
    pub(crate) fn is_steady(&self, calm: Time, now: Time) -> bool {
        let may_loop =
            |&[before, last]: &[Time; 2]| before > calm && now.since(last) <= last.since(before) * 2;
        self.unsteady.is_empty()
            && self.probed.values().all(|&at| at >= calm)
            && !self.exits.values().any(may_loop)
    }

    /// Whether a request of users or tests may be waiting for this host.
    pub(crate) fn serves_users(&self, host: Address, is_user: &dyn Fn(Address) -> bool) -> bool {
        let (open, mut waiting) = (Vec::from_iter(self.wiretap.open()), vec![host]);
        while let Some(call) =
            open.iter().find(|it| waiting.contains(&it.callee) && !waiting.contains(&it.caller))
        {
            waiting.push(call.caller);
        }
        waiting.into_iter().any(is_user)
    }

    /// The current node reports an event.
    pub(crate) fn note(&mut self, event: &Event, at: Time) {
        let Some(host) = self.current.filter(|_| self.wiretap.is_recording) else { return };
        if matches!(event, Event::Exited { .. }) {
            let exits = self.exits.entry(host).or_insert([Time::ZERO; 2]);
            *exits = [exits[1], at];
        }
        match event {
            Event::Output(line) => {
                self.last_lines.insert(host, line.clone());
                if self.happenings.len() < MOST_HAPPENINGS {
                    self.happenings.push(Happening { at, host, text: line.clone(), is_log: true });
                }
            }
            Event::Ready
            | Event::Exited { .. }
            | Event::Unhealthy(_)
            | Event::Platform(_)
            | Event::Down(_)
            | Event::Dropped { .. }
            | Event::Overdue(..)
            | Event::Stopped => {
                self.happenings.push(Happening { at, host, text: format!("{event:?}"), is_log: false });
            }
            _ => {}
        }
    }
}
