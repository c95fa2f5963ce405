//! Shows the points of a run to its [listing](crate::listing), and tells whether the nodes are steady.

use stormglass_core::context::Effect;
use stormglass_core::disk::{Disk, SyncId};
use stormglass_core::id::Address;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::CausalId;
use stormglass_core::system::{Node as _, System};
use stormglass_core::time::Time;
use stormglass_plan::classes::{Class, ClassKind};
use stormglass_plan::points::Point;
use stormglass_plan::requests;
use stormglass_plan::trigger::{NodeEvent, Stage};

use super::World;
use super::control::Control;
use crate::compiled_once::CompiledOnce;
use crate::hosts::draws_of_failure;
use crate::listing::{Listing, Seen, with_text};
use crate::network::Traffic;
use crate::points::Points;

impl<S: System> World<S> {
    /// Lists the classes of the points from this time on, unless it does that already. With a script, only those of its blocks count.
    #[doc(hidden)]
    pub fn list_points(&mut self, from: Time) {
        if self.exchanges.is_none() {
            self.exchanges = Some(CompiledOnce(Default::default()));
            self.hosts.watch();
        }
        let points = self.points.get_or_insert_with(|| CompiledOnce(Points::default()));
        if points.listing.as_ref().is_none_or(|listing| listing.from != from) {
            points.listing = Some(Box::new(Listing::new(from)));
        }
    }

    /// The classes so far.
    #[doc(hidden)]
    #[must_use]
    pub fn listed_points(&self) -> Vec<Class> {
        self.points.iter().flat_map(|points| &points.listing).flat_map(|it| it.classes.clone()).collect()
    }

    /// Since when no node has restarted or changed its role; `None` while one is down, or waits for something.
    #[doc(hidden)]
    #[must_use]
    pub fn steady_since(&self) -> Option<Time> {
        let is_ready = |(host, node): (u32, &Option<S::Node>)| {
            !self.hosts.is_down(host) && node.as_ref().is_some_and(|node| node.awaits().is_none())
        };
        let last_change = self.points.as_ref()?.last_change;
        (0..).zip(self.hosts.nodes()).all(is_ready).then_some(last_change)
    }

    #[inline(always)]
    pub(super) fn is_listing(&self) -> bool {
        self.points
            .as_ref()
            .and_then(|points| points.listing.as_ref())
            .is_some_and(|it| it.from <= self.now())
    }

    pub(super) fn listing(&mut self) -> Option<&mut Listing> {
        self.points.as_mut()?.listing.as_deref_mut()
    }

    #[cold]
    pub(super) fn list_effects(&mut self, host: usize) {
        for index in 0..self.effects.len() {
            let (text, peer): (&dyn std::fmt::Debug, _) = match &self.effects[index] {
                &Effect::Sync { sync } => {
                    self.control().name_sync(host, sync);
                    continue;
                }
                _ if S::HAS_OS => continue,
                Effect::Send { to, message } => (message, Some(*to)),
                Effect::Emit(event) => (event, None),
                _ => continue,
            };
            let traffic = Traffic::of(text);
            self.control().list_message(&traffic, host, peer);
        }
    }

    #[cold]
    pub(super) fn list_point(&mut self, point: Point, node: usize) {
        self.control().list_point(point, node);
    }

    pub(super) fn list_request(&mut self, event: NodeEvent, flow: u64, ends: (usize, usize)) {
        let Some(connection) = self.network.connections.get(flow) else { return };
        let (name, port) = (requests::class(&connection.request), connection.port.into());
        // Requests without a name differ by their size.
        let size = if name.is_empty() { connection.size.checked_ilog2().unwrap_or(0) } else { 0 };
        let seen = self.control().seen(ClassKind::Event(event), &name, ends.0, Some(ends.1));
        self.control().list(Seen {
            detail: port << 8 | u64::from(size),
            number: port,
            is_unsynced: false,
            ..seen
        });
    }
}

impl dyn Control + '_ {
    fn seen<'n>(&mut self, kind: ClassKind, name: &'n str, host: usize, peer: Option<usize>) -> Seen<'n> {
        let role_of = |host: usize| self.is_node(host as u32).then(|| self.role(host)).flatten();
        let (role, peer) = (role_of(host), peer.map(|peer| (peer, role_of(peer))));
        let is_unsynced = role.is_some() && self.parts().hosts.disk(host).is_last_change_unsynced();
        Seen { kind, name, host, role, peer, is_unsynced, detail: 0, number: 0 }
    }

    fn list(&mut self, seen: Seen<'_>) {
        let now = self.now();
        match self.parts().faults.script.as_ref().map(|script| script.open_block()) {
            Some(None) => {}
            block => self.listing().add(seen, now, block.flatten()),
        }
    }

    fn listing(&mut self) -> &mut Listing {
        self.parts()
            .points
            .and_then(|points| points.listing.as_deref_mut())
            .expect("the run lists its points")
    }

    /// A state machine sends a message to a peer, or emits an event.
    fn list_message(&mut self, traffic: &Traffic, host: usize, peer: Option<Address>) {
        let name = if let Traffic::Message(name) = traffic { name } else { "" };
        let kind = if peer.is_some() { ClassKind::Message } else { ClassKind::Emitted };
        let seen = self.seen(kind, name, host, peer.and_then(|peer| self.plan().cluster.index_of(peer)));
        self.list(seen);
    }

    /// A sync is due, which the event with this id ends.
    pub(super) fn list_end_of_sync(&mut self, host: usize, sync: SyncId, id: CausalId) {
        self.name_sync(host, sync);
        if self.parts().hosts.disk(host).can_lie(sync) && Disk::would_write_nothing(&mut draws_of_failure(id))
        {
            let (seen, detail) =
                (self.seen(ClassKind::FragileSync, "", host, None), self.listing().words.into());
            self.list(Seen { detail, is_unsynced: false, ..seen });
        }
    }

    /// The next event is about this sync. Digits in the path of its file do not count.
    fn name_sync(&mut self, host: usize, sync: SyncId) {
        let (paths_of, parts) = (self.paths(), self.parts());
        let Some(listing) = parts.points.and_then(|points| points.listing.as_deref_mut()) else { return };
        let (disk, paths) = (parts.hosts.disk(host), listing.paths.entry(host).or_default());
        if !disk
            .describe_sync(sync, paths)
            .is_some_and(|path| paths.contains_key(path) || path == "the names")
        {
            *paths = paths_of(disk);
        }
        let words =
            disk.describe_sync(sync, paths).unwrap_or_default().split(|it: char| !it.is_alphanumeric());
        listing.words = words.filter(|word| !word.contains(char::is_numeric)).fold(0, with_text) as u32;
    }

    fn list_point(&mut self, point: Point, node: usize) {
        let (event, name) = match point {
            Point::Step(Stage::Acknowledged, operation) => return self.listing().acknowledged = operation,
            Point::Event(event, name) => (event, name),
            _ => return,
        };
        let mut seen = self.seen(ClassKind::Event(event), name, node, None);
        let listing = self.listing();
        match event {
            NodeEvent::UnusualMessage => return,
            NodeEvent::Reply => {
                listing.replied_unsynced.insert(node, seen.is_unsynced);
                return;
            }
            NodeEvent::Acknowledged => {
                seen.is_unsynced = listing.replied_unsynced.get(&node) == Some(&true);
                seen.number = listing.acknowledged;
            }
            NodeEvent::RoleChange | NodeEvent::Restart | NodeEvent::Condition => seen.is_unsynced = false,
            NodeEvent::UnusualLine => (seen.detail, seen.is_unsynced) = (listing.words.into(), false),
            _ => seen.detail = listing.words.into(),
        }
        self.list(seen);
    }
}
