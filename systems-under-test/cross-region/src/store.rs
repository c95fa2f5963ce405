//! The store as a part of a system: Raft in every node, and a gateway in the leader of each region.

use stormglass_consensus::raft::{Raft, RaftSetup, Term};
use stormglass_core::prelude::*;
use stormglass_kit::{Embeds, Part, Protocol};

use crate::command::add_copies;
use crate::gateway::{Gateway, Input, Step};
use crate::state::{DELETED, OPERATOR};
use crate::{
    ConflictRule, Image, Refusal, RegionCommand, RegionState, Regions, Request, Status, StoreEvent,
    StoreMessage, StoreSetup, StoreTimer, conditions,
};

/// The Raft of one region.
pub type RegionRaft = Raft<RegionState>;

/// One node of the store. A system implements `Embeds<Store>`, calls [`embed_raft!`](crate::embed_raft), and passes its inputs to the
/// methods that are named like those of [`Node`].
#[derive(Clone, Debug)]
pub struct Store {
    setup: StoreSetup,
    pub(crate) regions: Regions,
    raft: RegionRaft,
    /// The term in which this node leads.
    term: Option<u64>,
    /// A leader has it from when its state is current.
    gateway: Option<Gateway>,
    /// Whether the leader of an active primary also resigns without contact. Its successor measures the lag from zero, which hides it from alerts.
    pub(crate) resigns_while_active: bool,
    /// Whether this node has resigned, and has not served since.
    has_resigned: bool,
    /// See [`Store::trimming`].
    trims: bool,
    /// Whether this node has started later than the store, as after a crash.
    has_past: bool,
    /// The number of applied commands that the gateway has seen.
    applied: u64,
}

impl Part for Store {
    type Message = StoreMessage;
    type Timer = StoreTimer;
    type Event = StoreEvent;

    fn frequent_kind(event: &StoreEvent) -> Option<u8> {
        match event {
            StoreEvent::Raft(event) => Some(RegionRaft::frequent_kind(event)? + 1),
            _ => Some(0),
        }
    }
}

impl Store {
    /// Creates the part in the node `me`.
    ///
    /// # Panics
    /// If the node is in none of the regions.
    #[must_use]
    pub fn new(setup: StoreSetup, me: NodeId, regions: &Regions) -> Store {
        let region = regions.of(me).expect("the store runs only on the nodes of its regions");
        let raft = Raft::new(
            RaftSetup { settings: setup.settings.raft, bug: setup.raft_bug },
            me,
            regions.nodes(region),
        );
        let raft = raft.starting_from(RegionState::new(&setup, region, regions.count()));
        Store {
            setup,
            regions: regions.clone(),
            raft,
            term: None,
            gateway: None,
            resigns_while_active: false,
            has_resigned: false,
            trims: false,
            has_past: false,
            applied: 0,
        }
    }

    /// If Raft takes snapshots, streams then drop the records that all regions have.
    #[must_use]
    pub fn trimming(self) -> Store {
        Store { trims: true, ..self }
    }

    /// What this node has applied; `None` before it has read its disk.
    #[must_use]
    pub fn state(&self) -> Option<&RegionState> {
        self.raft.machine()
    }

    /// The status of the region, at most one heartbeat old; `None` unless this node is its leader.
    #[must_use]
    pub fn status(&self) -> Option<Status> {
        Some(self.gateway.as_ref()?.status(self.state()?))
    }

    /// Whether this node accepts operations.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.gateway.as_ref().is_some_and(Gateway::is_serving)
    }

    /// The requests that this node has accepted and not answered yet.
    #[doc(hidden)]
    pub fn waiting(&self) -> impl Iterator<Item = Request> {
        self.gateway.iter().flat_map(Gateway::waiting)
    }

    /// The leader of the region, as far as this node knows.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        self.raft.leader()
    }

    /// The Raft of the region.
    #[must_use]
    pub const fn raft(&self) -> &RegionRaft {
        &self.raft
    }

    /// The role of this node in its region.
    #[must_use]
    pub fn role(&self) -> Role {
        self.raft.role()
    }

    /// What this node waits for in its region.
    #[must_use]
    pub fn awaits(&self) -> Option<Awaited> {
        self.raft.awaits()
    }

    /// The node boots.
    pub fn on_start<S: Embeds<Store> + Embeds<RegionRaft>>(&mut self, cx: &mut Context<'_, S>) {
        self.has_past = cx.elapsed() > Time::ZERO;
        // The region may have lost its disks. Elections take longer than a millisecond, so it has never used this term.
        self.raft.set_first_term(Term(cx.elapsed().since(Time::ZERO).as_millis()));
        self.raft.on_start(cx);
        self.follow_raft(cx);
    }

    /// A message arrives.
    pub fn on_message<S: Embeds<Store> + Embeds<RegionRaft>>(
        &mut self,
        from: Address,
        message: StoreMessage,
        cx: &mut Context<'_, S>,
    ) {
        match message {
            StoreMessage::Raft(message) => self.raft.on_message(from, message, cx),
            StoreMessage::Request(Request { client, sequence, .. }) if self.gateway.is_none() => {
                let refusal = if self.term.is_some() {
                    Refusal::Unavailable
                } else {
                    Refusal::NotLeader(self.leader())
                };
                cx.work(cost::MESSAGE);
                cx.send(
                    from,
                    <S as Embeds<Store>>::message(StoreMessage::Reply {
                        client,
                        sequence,
                        result: Err(refusal),
                    }),
                );
            }
            message => {
                cx.work(cost::MESSAGE);
                self.step(Input::Message(from, message), cx);
            }
        }
        self.follow_raft(cx);
    }

    /// A timer of the store fires.
    pub fn on_timer<S: Embeds<Store> + Embeds<RegionRaft>>(
        &mut self,
        timer: StoreTimer,
        cx: &mut Context<'_, S>,
    ) {
        match timer {
            StoreTimer::Raft(timer) => self.raft.on_timer(timer, cx),
            StoreTimer::Ship if self.term.is_some() => {
                cx.set_timer(<S as Embeds<Store>>::timer(timer), self.setup.settings.heartbeat);
                self.step(Input::Heartbeat, cx);
            }
            StoreTimer::Ship => {}
        }
        self.follow_raft(cx);
    }

    /// A sync completes, of the store or of another part of the node.
    pub fn on_synced<S: Embeds<Store> + Embeds<RegionRaft>>(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, S>,
    ) {
        self.raft.on_synced(sync, result, cx);
        self.follow_raft(cx);
    }

    /// Sets keys for an operator, and deletes those without a value. Only a node that serves can do this, for one call at a time.
    /// It has succeeded when [`RegionState::overwritten`] reaches the result in the same term and epoch.
    pub fn overwrite<S: Embeds<Store> + Embeds<RegionRaft>>(
        &mut self,
        values: impl IntoIterator<Item = (u64, Option<u64>)>,
        cx: &mut Context<'_, S>,
    ) -> u64 {
        let (mut sequence, mut commands) = (self.state().map_or(0, RegionState::overwritten), Vec::new());
        let version = match self.setup.settings.conflict_rule {
            ConflictRule::LastWriterWins => cx.wall_clock().as_nanos(),
            ConflictRule::MostUpdatesWin => 0,
        };
        for (key, value) in values {
            sequence += 1;
            commands.push(RegionCommand::Request { client: OPERATOR, sequence, version });
            commands.push(RegionCommand::Write { key, value: value.unwrap_or(DELETED) });
        }
        self.raft.propose_all(&commands, cx);
        self.follow_raft(cx);
        sequence
    }

    /// Lets the leader of a region that [is behind](RegionState::is_behind) an image copy its records, as if the primary had shipped them.
    pub fn import<S: Embeds<Store> + Embeds<RegionRaft>>(&mut self, image: &Image, cx: &mut Context<'_, S>) {
        let Some(state) = self.state().filter(|state| state.is_behind(image)) else { return };
        let mut commands = vec![RegionCommand::Follow {
            epoch: state.appointment.epoch,
            after: image.after.position,
            previous: image.after.epoch,
        }];
        add_copies(&image.records, &mut commands);
        self.raft.propose_all(&commands, cx);
        self.follow_raft(cx);
    }

    /// Starts and stops the gateway with the leadership, and shows it what has been applied.
    fn follow_raft<S: Embeds<Store> + Embeds<RegionRaft>>(&mut self, cx: &mut Context<'_, S>) {
        let term = self.raft.leads().map(|term| term.0);
        if term != self.term {
            (self.term, self.gateway) = (term, None);
            if let Some(term) = term {
                let first = cx.first_period(self.setup.settings.heartbeat);
                cx.set_timer(<S as Embeds<Store>>::timer(StoreTimer::Ship), first);
                self.raft.propose_all(&[RegionCommand::Lead { term }], cx);
            }
        }
        while let Some(state) = self.raft.machine()
            && Some(state.term) == term
            && state.applied != self.applied
        {
            self.applied = state.applied;
            self.gateway.get_or_insert_with(|| Gateway::new(self.has_past));
            self.step(Input::Applied, cx);
        }
    }

    fn step<S: Embeds<Store> + Embeds<RegionRaft>>(&mut self, input: Input, cx: &mut Context<'_, S>) {
        let (Some(gateway), Some(state)) = (&mut self.gateway, self.raft.machine()) else { return };
        let mut step = Step {
            setup: &self.setup,
            regions: &self.regions,
            state,
            elapsed: cx.elapsed(),
            wall_clock: cx.wall_clock(),

            events: Vec::new(),
            messages: Vec::new(),
            commands: Vec::new(),
            reached: Vec::new(),
        };
        let resigns = matches!(input, Input::Heartbeat)
            && (self.resigns_while_active || !state.is_active())
            && gateway.should_resign(self.has_resigned, &step);
        self.has_resigned = resigns || self.has_resigned && !gateway.is_serving();
        step.reached.extend((resigns && state.is_appointed()).then_some(conditions::PRIMARY_RESIGNS));
        if self.trims && matches!(input, Input::Heartbeat) {
            gateway.trim(&mut step);
        }
        gateway.step(input, &mut step);
        let Step { events, messages, commands, reached, .. } = step;
        for condition in reached {
            cx.sometimes(condition, true);
        }
        for event in events {
            cx.emit(<S as Embeds<Store>>::event(event));
        }
        for (to, message) in messages {
            cx.send(to, <S as Embeds<Store>>::message(message));
        }
        self.raft.propose_all(&commands, cx);
        if resigns {
            self.raft.resign(cx);
        }
    }
}

/// Implements `Embeds<RegionRaft>` for a system that implements `Embeds<Store>`.
#[macro_export]
macro_rules! embed_raft {
    ($System:ty) => {
        impl $crate::Embeds<$crate::RegionRaft> for $System {
            const FOLDER: &'static str = <Self as $crate::Embeds<$crate::Store>>::FOLDER;

            #[inline]
            fn message(message: <$crate::RegionRaft as $crate::Part>::Message) -> Self::Message {
                <Self as $crate::Embeds<$crate::Store>>::message($crate::StoreMessage::Raft(message))
            }

            #[inline]
            fn timer(timer: <$crate::RegionRaft as $crate::Part>::Timer) -> Self::Timer {
                <Self as $crate::Embeds<$crate::Store>>::timer($crate::StoreTimer::Raft(timer))
            }

            #[inline]
            fn event(event: <$crate::RegionRaft as $crate::Part>::Event) -> Self::Event {
                <Self as $crate::Embeds<$crate::Store>>::event($crate::StoreEvent::Raft(event))
            }

            #[inline]
            fn event_of(event: &Self::Event) -> Option<&<$crate::RegionRaft as $crate::Part>::Event> {
                match <Self as $crate::Embeds<$crate::Store>>::event_of(event)? {
                    $crate::StoreEvent::Raft(event) => Some(event),
                    _ => None,
                }
            }

            fn part_of(node: &Self::Node) -> Option<&$crate::RegionRaft> {
                <Self as $crate::Embeds<$crate::Store>>::part_of(node).map($crate::Store::raft)
            }
        }
    };
}
