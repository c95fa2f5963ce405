//! A controller: a server of the replicated directory, and an observer. The leader of the directory also runs the loop
//! that evaluates the observers' reports and appoints a primary.
//!
//! Each round compares the directory with the reports, so a new leader continues where the old one stopped. A leader with
//! an outdated directory does no harm: the directory rejects its appointments, and the resource rejects its epochs.
//!
//! The leader repeats the promotion until an observer reports that the replica serves. If that takes too long, the next
//! epoch begins.

use stormglass_consensus::raft::Raft;
use stormglass_core::context::Context;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Awaited;
use stormglass_core::time::Time;
use stormglass_kit::Protocol;
use stormglass_state_machines::{Directory, DirectoryCommand, View};

use crate::Failover;
use crate::bugs::FailoverBug;
use crate::conditions;
use crate::detector::Observer;
use crate::event::Event;
use crate::members::{Members, majority};
use crate::message::{Epoch, Message, Opinion, Status, Timer};

/// The state of a controller.
#[derive(Clone, Debug)]
pub(crate) struct Controller {
    system: Failover,
    me: NodeId,
    members: Members,
    pub(crate) directory: Raft<Directory>,
    pub(crate) observer: Observer,
    reports: SortedMap<NodeId, Report>,
    /// The latest epoch that this controller has announced.
    announced: Epoch,
    /// How many appointments this incarnation has announced. Only a planted bug reads it.
    announcements: u64,
    /// Since when no observer has reported that the primary serves.
    not_serving_since: Option<Time>,
    /// The recent failovers: the epoch that each one ends, and when it began.
    failovers: SortedMap<Epoch, Time>,
    /// The first and the last round in which the flap limit has held back the latest such failover. Only a monitor reads it.
    pub(crate) held: Option<(Time, Time)>,
}

#[derive(Clone, Debug)]
struct Report {
    /// The time of the poll that this report answers. The opinions are not older.
    polled: Time,
    opinions: Vec<Opinion>,
}

impl Controller {
    pub(crate) fn begin(
        system: Failover,
        me: NodeId,
        members: Members,
        cx: &mut Context<'_, Failover>,
    ) -> Controller {
        let mut directory = Raft::new(system.directory_setup(), me, &members.controllers);
        directory.on_start(cx);
        let first = cx.first_period(system.settings().heartbeat);
        cx.set_timer(Timer::Round, first);
        Controller {
            system,
            me,
            observer: Observer::new(&system, &members.replicas, cx.elapsed()),
            members,
            directory,
            reports: SortedMap::new(),
            announced: Epoch::default(),
            announcements: 0,
            not_serving_since: None,
            failovers: SortedMap::new(),
            held: None,
        }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Failover>) {
        match (from, message) {
            (_, Message::Directory(message)) => {
                self.directory.on_message(from, message, cx);
                self.announce(self.view(), cx);
            }
            (Address::Node(replica), Message::Heartbeat { status }) => {
                self.observer.on_heartbeat(replica, status, cx);
            }
            (_, Message::Poll { at }) => {
                cx.send(from, Message::Report { polled: at, opinions: self.observer.opinions() });
            }
            (Address::Node(observer), Message::Report { polled, opinions })
                if self.reports.get(&observer).is_none_or(|report| report.polled <= polled) =>
            {
                self.reports.insert(observer, Report { polled, opinions });
            }
            // Followers answer too. An outdated route leads to a primary that is fenced.
            (_, Message::Where) => {
                if let View { epoch, primary: Some(primary), .. } = self.view() {
                    cx.send(from, Message::Route { epoch, primary });
                }
            }
            _ => {}
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Failover>) {
        if let Timer::Directory(timer) = timer {
            return self.directory.on_timer(timer, cx);
        }
        cx.set_timer(Timer::Round, self.system.settings().heartbeat);
        self.observer.on_round(cx);
        if self.directory.leads().is_none() {
            self.not_serving_since = None;
            return;
        }
        self.poll(cx);
        self.announce(self.view(), cx);
        self.register_replicas(cx);
        self.supervise(cx);
    }

    /// What the controller waits for: the directory, or a report that the primary serves.
    pub(crate) fn awaits(&self) -> Option<Awaited> {
        self.directory.awaits().or_else(|| {
            let (since, View { epoch, primary, .. }) = (self.not_serving_since?, self.view());
            let what = format!("waits for an observer to see {} serve in epoch {epoch}", primary?);
            Some(Awaited { what, since })
        })
    }

    fn has(&self, bug: FailoverBug) -> bool {
        self.system.has(bug)
    }

    /// The committed state of the directory, as far as this controller knows it.
    pub(crate) fn view(&self) -> View {
        self.directory.machine().map(Directory::view).unwrap_or_default()
    }

    fn poll(&mut self, cx: &mut Context<'_, Failover>) {
        let at = cx.elapsed();
        self.reports.insert(self.me, Report { polled: at, opinions: self.observer.opinions() });
        for &observer in self.members.controllers.iter().filter(|&&other| other != self.me) {
            cx.send(observer, Message::Poll { at });
        }
    }

    /// Enters new incarnations of replicas in the directory. This ends the appointment of a primary that has restarted.
    fn register_replicas(&mut self, cx: &mut Context<'_, Failover>) {
        for &member in &self.members.replicas {
            let reported = self.statuses_of(member, cx.elapsed()).map(|status| status.boot.0).max();
            if let Some(boot) = reported
                && reported > self.registered(member)
            {
                self.directory.propose(DirectoryCommand::Join { member, boot }, cx);
            }
        }
    }

    /// The incarnation of a replica in the directory.
    pub(crate) fn registered(&self, replica: NodeId) -> Option<u64> {
        self.directory.machine()?.members().find(|(member, _)| *member == replica).map(|(_, boot)| boot)
    }

    /// Takes the next step towards a primary that serves.
    fn supervise(&mut self, cx: &mut Context<'_, Failover>) {
        let (now, View { epoch, primary, .. }) = (cx.elapsed(), self.view());
        let successor = self.successor(primary, now);
        let Some(primary) = primary else {
            if let Some(next) = successor {
                self.appoint(next, cx);
            }
            return;
        };
        if self.believed_dead(primary, now)
            && let Some(next) = successor
        {
            if self.may_fail_over(epoch, now) {
                if self.failovers.insert(epoch, now).is_none() {
                    tracing::warn!(from = %primary, to = %next, "the primary is believed to be dead");
                    cx.emit(Event::FailingOver { from: primary, to: next });
                }
                return self.appoint(next, cx);
            }
            cx.sometimes(conditions::FAILOVER_LIMITED, true);
            let earlier = self.held.filter(|&(_, last)| now.since(last) <= self.system.settings().detection);
            self.held = Some((earlier.map_or(now, |(first, _)| first), now));
        }
        if self.statuses_of(primary, now).any(|status| status.serves == Some(self.announced_epoch())) {
            self.not_serving_since = None;
            return;
        }
        let since = *self.not_serving_since.get_or_insert(now);
        if self.has(FailoverBug::PromotedOnce) {
            return;
        }
        if now >= since + self.system.settings().takeover && self.believed_alive(primary, now) {
            // The primary is alive but does not serve: it may have been fenced. It needs a new epoch.
            cx.sometimes(conditions::PRIMARY_REAPPOINTED, true);
            return self.appoint(primary, cx);
        }
        cx.send(primary, Message::Promote { epoch: self.announced_epoch() });
    }

    /// The opinions on a replica in all recent reports.
    fn opinions_of(&self, replica: NodeId, now: Time) -> impl Iterator<Item = &Opinion> {
        let valid = self.system.settings().report_valid;
        let fresh = self.reports.values().filter(move |report| now < report.polled + valid);
        fresh.filter_map(move |report| report.opinions.iter().find(|opinion| opinion.replica == replica))
    }

    fn statuses_of(&self, replica: NodeId, now: Time) -> impl Iterator<Item = Status> {
        self.opinions_of(replica, now).filter_map(|opinion| opinion.status)
    }

    fn believed_dead(&self, replica: NodeId, now: Time) -> bool {
        let dead = self.opinions_of(replica, now).filter(|opinion| !opinion.alive).count();
        if self.has(FailoverBug::SingleObserver) {
            return dead > 0;
        }
        dead >= majority(&self.members.controllers)
    }

    fn believed_alive(&self, replica: NodeId, now: Time) -> bool {
        self.opinions_of(replica, now).filter(|opinion| opinion.alive).count()
            >= majority(&self.members.controllers)
    }

    /// A member other than the primary that a majority of observers considers alive.
    fn successor(&self, primary: Option<NodeId>, now: Time) -> Option<NodeId> {
        let mut members = self.directory.machine()?.members().map(|(member, _)| member);
        members.find(|&member| Some(member) != primary && self.believed_alive(member, now))
    }

    /// Whether the limit on recent failovers allows one that ends this epoch. A repeated proposal counts once.
    fn may_fail_over(&mut self, epoch: Epoch, now: Time) -> bool {
        if self.has(FailoverBug::NoCooldown) {
            return true;
        }
        let settings = self.system.settings();
        self.failovers.retain(|_, at| now < *at + settings.flap_window);
        self.failovers.contains_key(&epoch) || self.failovers.len() < settings.flap_limit as usize
    }

    /// Proposes the next epoch. It is announced after the directory has committed it.
    fn appoint(&mut self, member: NodeId, cx: &mut Context<'_, Failover>) {
        let View { version, epoch: after, .. } = self.view();
        self.directory.propose(DirectoryCommand::Appoint { member, after }, cx);
        cx.point("before-announcement");
        if self.has(FailoverBug::AnnouncedFirst) {
            self.announce(
                View { version: version + 1, epoch: Epoch(after.0 + 1), primary: Some(member) },
                cx,
            );
        }
    }

    /// Announces the appointment in `view`, if this controller leads and has not done so yet.
    fn announce(&mut self, view: View, cx: &mut Context<'_, Failover>) {
        if let Some(primary) = view.primary
            && view.epoch > self.announced
            && self.directory.leads().is_some()
        {
            self.announced = view.epoch;
            self.announcements += 1;
            self.not_serving_since = None;
            let epoch = self.announced_epoch();
            tracing::info!(%epoch, %primary, "appoints");
            cx.emit(Event::Appointed { epoch, primary, directory: view.version });
            cx.send(primary, Message::Promote { epoch });
        }
    }

    fn announced_epoch(&self) -> Epoch {
        if self.has(FailoverBug::EpochVolatile) {
            return Epoch(self.announcements);
        }
        self.announced
    }
}
