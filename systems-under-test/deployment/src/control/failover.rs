//! Decide, fail over and verify.
//!
//! After several appointments in a short time the loop slows down, but it never stops: a limit that forbids failovers would hide the
//! next real failure.

use stormglass_core::time::Time;
use stormglass_cross_region::{Appointment, Epoch, Region, Status, StoreMessage, Takeover};

use super::votes::Votes;
use super::{Change, Directory};
use crate::event::Event;
use crate::layout::Layout;
use crate::message::Message;
use crate::settings::Standby;
use crate::system::Cx;
use crate::{DeploymentBug, conditions};

/// What a controller remembers about appointments. Followers keep it too, so that an election resets no timeout.
#[derive(Clone, Debug)]
pub(super) struct Failover {
    appointment: Appointment,
    /// As in the directory at the last round.
    home: Region,
    /// When this controller learned of the appointment.
    since: Time,
    /// What the new primary has reported last, until it serves, and when that has changed.
    takeover: Option<(Status, Time)>,
    /// When it learned of the appointments within the flap window.
    recent: Vec<Time>,
    /// A position of the primary that the home region must reach before a failback, and when it was reported.
    goal: Option<(u64, Time)>,
    /// When the home region last reached such a position.
    caught_up: Option<Time>,
    /// The region for which an operator waits. The flap limit holds back only automatic decisions.
    pub(super) ordered: Option<Region>,
    /// The verified epoch when this controller last followed. Only a planted bug reads it.
    pub(super) inherited: Epoch,
}

impl Failover {
    pub(super) const fn new(now: Time) -> Failover {
        Failover {
            appointment: Appointment::FIRST,
            home: Appointment::FIRST.primary,
            since: now,
            takeover: None,
            recent: Vec::new(),
            goal: None,
            caught_up: None,
            ordered: None,
            inherited: Epoch(0),
        }
    }

    /// Returns whether the appointment is new.
    pub(super) fn learn(&mut self, appointment: Appointment, now: Time) -> bool {
        let is_new = appointment != self.appointment;
        if is_new {
            (self.appointment, self.since, self.goal, self.caught_up) = (appointment, now, None, None);
            self.takeover = None;
            self.ordered.take_if(|region| *region == appointment.primary);
            self.recent.push(now);
        }
        is_new
    }

    pub(super) fn on_status(&mut self, status: Status, layout: &Layout, now: Time) {
        if (status.region, status.appointment) == (self.appointment.primary, self.appointment) {
            let (known, changed) = self.takeover.get_or_insert((status, self.since));
            if !known.serving && (status.serving || status.position > known.position) {
                (*known, *changed) = (status, now);
            }
        }
        self.goal.take_if(|(_, at)| now.since(*at) > layout.settings().report_valid());
        match self.goal {
            _ if status.appointment != self.appointment => {}
            None if status.serving => self.goal = Some((status.position, now)),
            Some((goal, _)) if status.region == self.home && status.position >= goal => {
                self.caught_up = Some(now);
            }
            _ => {}
        }
    }

    /// The next step towards a primary that serves, in an active–passive deployment.
    pub(super) fn supervise(
        &mut self,
        directory: &Directory,
        votes: &Votes<'_>,
        cx: &mut Cx<'_>,
    ) -> Option<Change> {
        let (layout, now) = (votes.layout, cx.elapsed());
        let Appointment { epoch, primary, .. } = self.appointment;
        self.recent.retain(|&at| now.since(at) < layout.settings().flap_window);
        if std::mem::replace(&mut self.home, directory.home) != directory.home {
            self.caught_up = None;
        }
        if self.has_failed(directory, votes, now) {
            if let Some(change) = self.replace_primary(votes) {
                cx.sometimes(conditions::UNVERIFIED_REPLACED, !directory.is_verified());
                cx.sometimes(conditions::FAILOVER_WHILE_FLAPPING, self.is_flapping(layout));
                cx.emit(Event::FailingOver(layout.name(primary)));
                return Some(change);
            }
            cx.sometimes(conditions::NO_SUCCESSOR, true);
        }
        if let Some(change) = self.adjust_quorum(votes) {
            cx.sometimes(conditions::QUORUM_REGAINED, self.appointment.takeover == Takeover::Forced);
            return Some(change);
        }
        if directory.is_verified() {
            return self.fail_back(votes, cx);
        }
        tell_store(primary, &StoreMessage::Appoint(self.appointment), layout, cx);
        tell_store(primary, &StoreMessage::Query, layout, cx);
        // A region that was primary before also passes its probes if the appointment has not reached it.
        let is_verified = self.takeover.is_some() && votes.majority(&|report| report.verified == epoch);
        is_verified.then_some(Change::Verify { epoch })
    }

    /// Starts the machines that are off, when another region is needed. This needs no agreement, so it does not wait for the commit.
    pub(super) fn start_standby(
        &self,
        directory: &Directory,
        votes: &Votes<'_>,
        cx: &mut Cx<'_>,
    ) -> Option<Change> {
        let (layout, first) = (votes.layout, Appointment::FIRST.primary);
        if layout.settings().standby == Standby::Hot || directory.standby_started {
            return None;
        }
        // An observer that has just restarted cannot confirm a failure yet, and the machines can start meanwhile.
        let is_long_gone = layout.settings().automatic_failover
            && votes.majority(&|report| !report.regions[first].reachable)
            && votes.reports.iter().any(|it| it.regions[first].unwritten >= layout.settings().detection * 2);
        let is_needed = [directory.home, self.appointment.primary] != [first; 2]
            || is_long_gone
            || self.has_failed(directory, votes, cx.elapsed());
        is_needed.then(|| {
            cx.emit(Event::StartingStandby);
            let off = layout.cluster.nodes().iter().filter(|&&node| layout.starts_off(node));
            off.for_each(|&node| cx.send(node, Message::Start));
            Change::StartStandby { epoch: self.appointment.epoch }
        })
    }

    pub(super) fn is_flapping(&self, layout: &Layout) -> bool {
        self.recent.len() >= layout.settings().flap_limit as usize && !layout.has(DeploymentBug::NoDamping)
    }

    fn has_failed(&self, directory: &Directory, votes: &Votes<'_>, now: Time) -> bool {
        let (layout, settings) = (votes.layout, votes.layout.settings());
        if !settings.automatic_failover && directory.home == self.appointment.primary {
            return false;
        }
        if layout.has(DeploymentBug::ElectionExpiresPrimary) && self.inherited == self.appointment.epoch {
            return true;
        }
        if layout.has(DeploymentBug::CooldownHidesFailure) && !self.recent.is_empty() {
            return false;
        }
        // On slow links, each takeover would otherwise be overtaken just before it serves.
        let advances = self.takeover.is_some_and(|(_, changed)| now.since(changed) < settings.takeover / 2);
        let overdue = now.since(self.since) >= settings.takeover
            && !advances
            && !layout.has(DeploymentBug::TakeoverUnbounded);
        let patience = if self.is_flapping(layout) { settings.detection * 2 } else { settings.detection };
        (directory.is_verified() || overdue) && votes.failed(self.appointment.primary, patience)
    }

    /// Appoints the next reachable region. The choice of an operator comes first, then one that can carry all clients.
    fn replace_primary(&self, votes: &Votes<'_>) -> Option<Change> {
        let (layout, count) = (votes.layout, votes.layout.stacks.len());
        let others = (1..count).map(|step| (self.appointment.primary + step) % count);
        let too_small = |&region: &Region| layout.capacity(region) < layout.cluster.clients().count();
        let is_allowed = |region| layout.settings().automatic_failover || region == self.home;
        let is_chosen = |region| region == self.home && region != Appointment::FIRST.primary;
        let candidates = others.filter(|&region| votes.reachable(region) && is_allowed(region));
        let successor = candidates.min_by_key(|region| (!is_chosen(*region), too_small(region)))?;
        match votes.most_regions(&|region| votes.reachable(region)) {
            true => Some(self.appoint(successor, Takeover::Failover)),
            false => layout.settings().serve_alone.then(|| self.appoint(successor, Takeover::Forced)),
        }
    }

    /// Lets the primary serve alone while too many other regions are lost, and ends this when they are back.
    fn adjust_quorum(&self, votes: &Votes<'_>) -> Option<Change> {
        let Appointment { primary, takeover, .. } = self.appointment;
        if !votes.layout.settings().serve_alone || !votes.reachable(primary) {
            return None;
        }
        if takeover == Takeover::Forced {
            return votes
                .most_regions(&|region| votes.stable(region))
                .then(|| self.appoint(primary, Takeover::Failover));
        }
        let has_quorum = votes.most_regions(&|region| region == primary || !votes.suspected(region));
        (!has_quorum).then(|| self.appoint(primary, Takeover::Forced))
    }

    /// Returns to the home region when it is stable and has caught up.
    fn fail_back(&self, votes: &Votes<'_>, cx: &mut Cx<'_>) -> Option<Change> {
        let (layout, from, now) = (votes.layout, self.appointment.primary, cx.elapsed());
        if from == self.home
            || !votes.stable(self.home)
            || !votes.reachable(self.home)
            || !votes.reachable(from)
        {
            return None;
        }
        let is_overruled = self.is_flapping(layout) && self.ordered == Some(self.home);
        if self.is_flapping(layout) && !is_overruled {
            cx.sometimes(conditions::FAILBACK_DAMPED, true);
            return None;
        }
        if self.caught_up.is_none_or(|at| now.since(at) > layout.settings().report_valid()) {
            tell_store(from, &StoreMessage::Query, layout, cx);
            tell_store(self.home, &StoreMessage::Query, layout, cx);
            return None;
        }
        let is_failback = self.home == Appointment::FIRST.primary && !is_overruled;
        let event = if is_failback { Event::FailingBack } else { Event::SwitchingOver };
        cx.emit(event(layout.name(self.home)));
        let abrupt = layout.has(DeploymentBug::FailbackAsFailover);
        Some(self.appoint(self.home, if abrupt { Takeover::Failover } else { Takeover::Switchover { from } }))
    }

    const fn appoint(&self, primary: Region, takeover: Takeover) -> Change {
        Change::Appoint { after: self.appointment.epoch, primary: primary as u64, takeover }
    }
}

/// Drains a failed region of an active–active deployment, or restores a stable one. The last region that answers is not drained.
pub(super) fn drain_or_restore(directory: &Directory, votes: &Votes<'_>, cx: &mut Cx<'_>) -> Option<Change> {
    let (layout, active) = (votes.layout, directory.active(votes.layout));
    if let Some(&region) =
        directory.drained.iter().find(|&&region| votes.stable(region) && !directory.held.contains(&region))
    {
        cx.sometimes(conditions::REGION_RESTORED, true);
        cx.emit(Event::FailingBack(layout.name(region)));
        return Some(Change::Restore { region: region as u64 });
    }
    let &region = active.iter().find(|&&region| votes.failed(region, layout.settings().detection))?;
    let other_answers = active.iter().any(|&other| other != region && votes.reachable(other));
    cx.sometimes(conditions::DRAIN_WITHHELD, !other_answers);
    other_answers.then(|| {
        cx.sometimes(conditions::SECOND_DRAIN, !directory.drained.is_empty());
        cx.emit(Event::FailingOver(layout.name(region)));
        Change::Drain { region: region as u64 }
    })
}

pub(super) fn tell_store(region: Region, message: &StoreMessage, layout: &Layout, cx: &mut Cx<'_>) {
    for &replica in &layout.stacks[region].replicas {
        cx.send(replica, Message::Store(message.clone()));
    }
}
