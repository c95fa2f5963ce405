//! The gateway: the work of a region's leader towards clients and other regions.
//!
//! It acts only on committed state, and changes this state only through the log. So it keeps nothing on disk, and a deposed leader can
//! only repeat what was true before.

mod contact;
mod link;
mod shipping;
mod takeover;
mod recovery;
mod rejoining;
mod serving;

use stormglass_core::id::Address;
use stormglass_core::time::Time;

use crate::{
    Appointment, CrossRegionBug, Epoch, Lineage, Mode, RecordId, RegionCommand, RegionState, Regions,
    Request, Status, StoreEvent, StoreMessage, StoreSetup, Takeover, conditions,
};
use contact::Contact;
use link::Link;
use recovery::Recovery;
use rejoining::Rejoining;
use serving::Service;
use takeover::Progress;

/// What the gateway reads in one step, and what it asks its node to do.
pub(crate) struct Step<'a> {
    pub(crate) setup: &'a StoreSetup,
    pub(crate) regions: &'a Regions,
    pub(crate) state: &'a RegionState,
    pub(crate) elapsed: Time,
    pub(crate) wall_clock: Time,

    pub(crate) events: Vec<StoreEvent>,
    pub(crate) messages: Vec<(Address, StoreMessage)>,
    pub(crate) commands: Vec<RegionCommand>,
    /// The conditions that have held in this step.
    pub(crate) reached: Vec<&'static str>,
}

impl Step<'_> {
    fn has(&self, bug: CrossRegionBug) -> bool {
        self.setup.bug == Some(bug)
    }

    /// The time by which lag and silence are measured.
    fn now(&self) -> Time {
        if self.has(CrossRegionBug::LagOnWallClock) { self.wall_clock } else { self.elapsed }
    }
}

/// What starts a step.
pub(crate) enum Input {
    /// The state of the region has changed.
    Applied,
    Heartbeat,
    Message(Address, StoreMessage),
}

/// What a leader knows in addition to the state of its region.
#[derive(Clone, Debug, Default)]
pub(crate) struct Gateway {
    /// The epoch to which the other fields belong.
    epoch: Epoch,
    /// The latest epoch that this leader has proposed to enter.
    proposed: Epoch,
    /// One for each region. The link to the own region is not used.
    links: Vec<Link>,
    /// The last record of each stream at the previous step.
    seen: Vec<Option<RecordId>>,
    takeover: Progress,
    service: Service,
    contact: Contact,
    /// Whether a failover has replaced its region while it served. Others then found it too slow or unsteady.
    is_suspect: bool,
    rejoining: Rejoining,
    recovery: Recovery,
}

impl Gateway {
    /// `has_past` says that its node has started later than the store.
    pub(crate) fn new(has_past: bool) -> Gateway {
        Gateway { recovery: Recovery::new(has_past), ..Gateway::default() }
    }

    pub(crate) fn step(&mut self, input: Input, step: &mut Step<'_>) {
        if self.recovery.is_needed(step) {
            return self.recover(input, step);
        }
        match input {
            Input::Applied => self.on_applied(step),
            Input::Heartbeat if step.state.is_appointed() => {
                shipping::ship_to_all(&mut self.links, step);
                self.takeover.repeat();
            }
            Input::Heartbeat => {}
            Input::Message(from, message) => self.on_message(from, message, step),
        }
        if step.state.is_active() {
            let is_complete = match step.setup.settings.mode {
                Mode::ActiveActive => self.rejoining.advance(&self.links, step),
                _ => !has_forgotten(&self.links, step),
            };
            self.service.advance(&self.links, is_complete, step);
        } else if step.state.is_appointed() {
            self.takeover.advance(&self.links, step);
        }
    }

    /// The step of a region that neither confirms nor accepts records.
    fn recover(&mut self, input: Input, step: &mut Step<'_>) {
        match input {
            Input::Applied => {
                self.on_applied(step);
                step.messages.retain(|(_, message)| matches!(message, StoreMessage::Reply { .. }));
            }
            Input::Heartbeat => self.recovery.ask(&self.links, step),
            Input::Message(from, StoreMessage::Ship(shipment)) => {
                self.observe(shipment.appointment, step);
                let (region, is_answer) =
                    (from.node().and_then(|node| step.regions.of(node)), shipment.records.is_empty());
                if let Some((region, base)) = region.zip(shipment.base).filter(|_| is_answer) {
                    self.recovery.on_answer(region, shipment.appointment.epoch, base);
                }
            }
            Input::Message(_, StoreMessage::Cursor(appointment, _)) => self.observe(appointment, step),
            Input::Message(from, message) => self.on_message(from, message, step),
        }
        if self.proposed <= self.epoch && self.recovery.is_needed(step) {
            self.recovery.advance(step);
        }
    }

    pub(crate) fn trim(&self, step: &mut Step<'_>) {
        shipping::trim(&self.links, step);
    }

    /// Whether another node of the region should try to reach the other regions.
    pub(crate) fn should_resign(&self, has_resigned: bool, step: &Step<'_>) -> bool {
        !self.is_serving()
            && step.regions.nodes(step.state.region).len() > 1
            && (self.is_suspect || self.contact.is_lost(&self.links, has_resigned, step))
    }

    pub(crate) fn waiting(&self) -> impl Iterator<Item = Request> {
        self.service.waiting.iter().map(|&(_, request)| request)
    }

    pub(crate) const fn is_serving(&self) -> bool {
        self.service.serving
    }

    pub(crate) fn status(&self, state: &RegionState) -> Status {
        let Service { serving, lag, .. } = self.service;
        Status {
            region: state.region,
            appointment: state.appointment,
            serving,
            position: state.position(),
            lag,
        }
    }

    fn on_applied(&mut self, step: &mut Step<'_>) {
        let state = step.state;
        let (region, Appointment { epoch, primary, .. }) = (state.region, state.appointment);
        if self.epoch != epoch {
            self.enter_epoch(step);
        }
        for (index, stream) in state.streams.iter().enumerate() {
            let last = stream.lineage.last();
            let before = self.seen[index].replace(last);
            if before == Some(last) {
                continue;
            }
            if before.is_some_and(|id| id.position > 0 && !stream.lineage.contains(id)) {
                step.reached.push(conditions::REWINDS);
            }
            let origin = if step.setup.settings.mode == Mode::ActiveActive { index } else { primary };
            step.events.push(StoreEvent::Stored { region, epoch, origin, last });
            match origin == region {
                true => shipping::ship_to_all(&mut self.links, step),
                false => shipping::send_cursor(&self.links[origin], step),
            }
        }
    }

    fn enter_epoch(&mut self, step: &mut Step<'_>) {
        if self.links.is_empty() {
            self.links = (0..step.regions.count()).map(Link::new).collect();
        }
        self.links.iter_mut().for_each(Link::enter_epoch);
        self.epoch = step.state.appointment.epoch;
        self.seen = vec![None; step.state.streams.len()];
        self.takeover = Progress::new(step.now());
        self.contact = Contact::new(step.elapsed);
        self.rejoining = Rejoining::new(step.elapsed);
        let is_switchover = matches!(step.state.appointment.takeover, Takeover::Switchover { .. });
        self.is_suspect = self.is_serving() && !is_switchover && !step.state.is_appointed();
        std::mem::take(&mut self.service).refuse_all(step);
        if step.setup.settings.mode != Mode::ActiveActive {
            step.events.push(StoreEvent::Entered(step.state.region, step.state.appointment));
        }
    }

    fn on_message(&mut self, from: Address, message: StoreMessage, step: &mut Step<'_>) {
        let appointment = match message {
            StoreMessage::Request(request) => return self.service.on_request(from, request, step),
            StoreMessage::Query => {
                return step.messages.push((from, StoreMessage::Status(self.status(step.state))));
            }
            StoreMessage::Appoint(_) if step.setup.settings.mode == Mode::ActiveActive => return,
            StoreMessage::Appoint(appointment) => return self.observe(appointment, step),
            StoreMessage::Ship(ref shipment) => shipment.appointment,
            StoreMessage::Cursor(appointment, _) | StoreMessage::Fetch(appointment, _) => appointment,
            StoreMessage::Raft(_) | StoreMessage::Reply { .. } | StoreMessage::Status(_) => return,
        };
        let Some(region) = from.node().and_then(|node| step.regions.of(node)) else { return };
        self.observe(appointment, step);
        let link = &mut self.links[region];
        link.leader = Some((from, step.elapsed));
        let (current, old) = (appointment.epoch == self.epoch, appointment.epoch < self.epoch);
        if current {
            self.contact.hear(&message, step);
        }
        let is_active_active = step.setup.settings.mode == Mode::ActiveActive;
        match message {
            StoreMessage::Fetch(_, lineage) if is_active_active || is_recovery(&lineage, step) => {
                recovery::send_state(link, step);
            }
            _ if self.recovery.is_needed(step) => {}
            StoreMessage::Ship(_)
                if is_active_active && appointment.epoch < self.proposed.max(self.epoch) =>
            {
                shipping::send_cursor(link, step);
            }
            StoreMessage::Ship(shipment) if is_active_active => {
                self.rejoining.on_shipment(link, &shipment, step);
                shipping::on_shipment(link, &shipment, step);
            }
            StoreMessage::Ship(shipment)
                if current && step.state.is_appointed() && !step.state.is_active() =>
            {
                self.takeover.on_fetched(region, &shipment, step);
            }
            StoreMessage::Ship(shipment) if current || old && step.has(CrossRegionBug::OldEpochAccepted) => {
                shipping::on_shipment(link, &shipment, step);
            }
            // The sender learns from the answer that it is fenced.
            StoreMessage::Ship(_) if old => {
                step.reached.push(conditions::OLD_SHIPMENT);
                shipping::send_cursor(link, step);
            }
            StoreMessage::Cursor(_, lineage) if current => shipping::on_cursor(link, lineage, step),
            StoreMessage::Fetch(_, lineage) if current => shipping::on_fetch(link, &lineage, step),
            _ => {}
        }
    }

    /// Proposes to enter a later epoch.
    fn observe(&mut self, appointment: Appointment, step: &mut Step<'_>) {
        let Appointment { epoch, primary, takeover } = appointment;
        if primary < step.regions.count() && epoch > self.epoch.max(self.proposed) {
            if step.state.is_appointed() && !step.state.is_active() {
                step.reached.push(conditions::TAKEOVER_OVERTAKEN);
            }
            self.proposed = epoch;
            step.commands.push(RegionCommand::Appoint { epoch, primary: primary as u64, takeover });
        }
    }
}

/// Whether a region with this lineage fetches records for its recovery, and not for a takeover.
fn is_recovery(lineage: &Lineage, step: &Step<'_>) -> bool {
    lineage.last().position == 0 && step.setup.settings.recovers_from_all(step.regions)
}

/// Whether another region has records of this primary that it has lost with its disks. New records would get their numbers again.
fn has_forgotten(links: &[Link], step: &Step<'_>) -> bool {
    let last = step.state.own_stream().lineage.last();
    links.iter().flat_map(|link| &link.report).any(|(lineage, _)| lineage.last() > last)
}
