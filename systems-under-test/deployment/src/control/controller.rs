//! A controller: an observer, a name server and a replica of the directory. The leader of the directory runs the loop.

use stormglass_consensus::raft::{self, Raft, RaftSetup};
use stormglass_core::change::Progress;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::metric::Metric;
use stormglass_core::sorted::SortedMap;
use stormglass_cross_region::{Appointment, Epoch, Region, StoreMessage, Takeover};
use stormglass_detection::Watcher;
use stormglass_dns::{Answer, AnswerLog, Name, NameServer, Packet, Version, Zone};
use stormglass_kit::{Protocol, StateMachine};

use super::alerts::PendingAlerts;
use super::failover::{Failover, drain_or_restore, tell_store};
use super::observer::Observer;
use super::votes::Votes;
use super::{Change, Directory, Report, traffic};
use crate::event::Event;
use crate::layout::Layout;
use crate::message::{Message, Timer};
use crate::orders::Control;
use crate::settings::Standby;
use crate::system::Cx;
use crate::{DeploymentBug, conditions};

#[derive(Clone, Debug)]
pub(crate) struct Controller {
    me: NodeId,
    pub(crate) directory: Raft<Directory>,
    /// Whether this node has started later than the deployment, as after a crash.
    pub(crate) has_past: bool,
    observer: Observer,
    answers: AnswerLog,
    last_answers: SortedMap<Name, Answer>,
    reports: SortedMap<NodeId, Report>,
    failover: Failover,
    /// Whether it was elected when it already suspected the primary. Until that ends, it waits for no round.
    is_late: bool,
    alerts: PendingAlerts,
    /// The directory as this controller has last announced it.
    announced: Directory,
    /// How many appointments this incarnation has announced. Only a monitor and a planted bug read it.
    pub(crate) announcements: u64,
    /// The latest epoch that this incarnation has proposed. Only a condition and a planted bug read it.
    proposed: Epoch,
}

impl Controller {
    /// `None` if the node is no controller.
    pub(crate) fn start(layout: &Layout, me: NodeId, cx: &mut Cx<'_>) -> Option<Controller> {
        let number = layout.controllers.iter().position(|&node| node == me)?;
        let mut initial = Directory::new(Zone::with_bug(layout.system.dns_bug));
        if layout.settings().standby == Standby::Backup {
            initial.apply(Change::Appoint {
                after: Appointment::FIRST.epoch,
                primary: 0,
                takeover: Takeover::Forced,
            });
        }
        for change in traffic::changes(&initial, layout) {
            initial.apply(change);
        }
        let settings = layout.settings().directory_of(number as u64, layout.controllers.len() as u64);
        let setup = RaftSetup { settings, bug: layout.system.raft_bug };
        let mut directory = Raft::new(setup, me, &layout.controllers).starting_from(initial.clone());
        directory.on_start(cx);
        let phase = layout.settings().probe_interval * cx.rng().below(1_000) / 1_000;
        cx.set_timer(Timer::Round, phase);
        Some(Controller {
            me,
            directory,
            has_past: cx.elapsed().as_nanos() > 0,
            observer: Observer::new(layout, number, cx),
            answers: AnswerLog::default(),
            last_answers: SortedMap::new(),
            reports: SortedMap::new(),
            failover: Failover::new(cx.elapsed()),
            is_late: false,
            alerts: PendingAlerts::default(),
            announced: initial,
            announcements: 0,
            proposed: Appointment::FIRST.epoch,
        })
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, layout: &Layout, cx: &mut Cx<'_>) {
        let now = cx.elapsed();
        match (from, message) {
            // It may have lost its disk, and with it entries that a majority had. So it votes only after a leader has sent them again.
            (_, Message::Directory(raft::Message::RequestVote { last, .. }))
                if self.has_past && self.directory.is_blank() && last.index.0 > 0 => {}
            (_, Message::Directory(message)) => {
                if let (Address::Node(node), raft::Message::Refused { conflict, .. }) = (from, &message)
                    && (conflict.term.0, conflict.index.0) == (0, 1)
                {
                    self.directory.forget_progress_of(node);
                }
                let led = self.directory.leads().is_some();
                self.directory.on_message(from, message, cx);
                self.follow_appointment(layout, cx);
                if !led && self.leads_without_primary(layout) {
                    self.is_late = true;
                    self.poll(layout, cx);
                }
            }
            (_, Message::Reply(probe, answer)) => {
                self.observer.on_answer(layout.region_of(from), probe, answer, layout, cx);
            }
            (Address::Node(node), Message::Alive) => self.observer.nodes.heard(node, now),
            (Address::Node(node), Message::Off) => {
                self.observer.nodes.heard(node, now);
                if self.directory.machine().is_some_and(|directory| directory.standby_started) {
                    cx.send(node, Message::Start);
                }
            }
            (_, Message::Poll(at)) => {
                let report = self.observer.report(at, layout, cx);
                cx.send(from, Message::Report(Box::new(report)));
            }
            (Address::Node(node), Message::Report(report))
                if self.reports.get(&node).is_none_or(|old| old.polled < report.polled) =>
            {
                self.reports.insert(node, *report);
                self.is_late &= self.leads_without_primary(layout);
                if self.is_late {
                    self.update_reports(layout, cx);
                    self.act(layout, cx);
                }
            }
            (_, Message::Store(StoreMessage::Status(status))) => {
                self.observer.on_status(status.region, layout, cx);
                self.failover.on_status(status, layout, now);
            }
            (_, Message::Dns(Packet::Forwarded(query))) => {
                let zone = self.directory.machine().map(|directory| &directory.zone);
                let server = NameServer::new(layout.settings().dns()).with_bug(layout.system.dns_bug);
                let healthy = self.observer.healthy();
                let reply = server.reply(zone, query, healthy);
                self.answers.record(from, reply, healthy);
                let is_new = self.last_answers.insert(query.name, reply.answer) != Some(reply.answer);
                if is_new {
                    cx.emit(Event::Answered(from, Box::new(reply.answer)));
                }
                if self.directory.leader().is_none() && matches!(reply.answer, Answer::Records(..)) {
                    cx.sometimes(conditions::ANSWER_WITHOUT_LEADER, true);
                }
                cx.send(from, Message::Dns(Packet::Reply(reply)));
            }
            _ => {}
        }
    }

    pub(crate) fn on_round(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        cx.set_timer(Timer::Round, layout.settings().probe_interval);
        self.follow_appointment(layout, cx);
        self.observer.on_round(layout, cx);
        if self.directory.leads().is_none() {
            self.failover.inherited =
                self.directory.machine().map_or(Epoch(0), |directory| directory.verified);
            self.alerts = PendingAlerts::default();
            return;
        }
        self.poll(layout, cx);
        self.act(layout, cx);
    }

    fn leads_without_primary(&self, layout: &Layout) -> bool {
        self.directory.leads().is_some()
            && !layout.settings().is_active_active()
            && self.directory.machine().is_some_and(|it| self.observer.suspects(it.appointment.primary))
    }

    fn act(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        self.report_changes(layout, cx);
        let mut changes = self.decide(layout, cx);
        changes.iter_mut().for_each(|change| self.plant_bugs(change, layout, cx));
        self.directory.propose_all(&changes, cx);
    }

    /// Proposes what an operator wants, until the directory has it. The monitoring loop does the rest.
    pub(crate) fn on_command(&mut self, command: Control, layout: &Layout, cx: &mut Cx<'_>) -> Progress {
        let Some(directory) = self.directory.machine() else { return Progress::Waiting("its disk") };
        let change = match command {
            Control::FailOver(region) if directory.home != region => Change::Prefer { region: region as u64 },
            Control::FailOver(region)
                if directory.appointment.primary != region || !directory.is_verified() =>
            {
                self.failover.ordered = Some(region).filter(|&it| it != directory.appointment.primary);
                return Progress::Waiting("the region to pass its probes and take over");
            }
            Control::Drain(region) if directory.active(layout) == [region] => {
                return Progress::Waiting("another region that can take the traffic");
            }
            Control::Drain(region) if !directory.held.contains(&region) => {
                Change::Hold { region: region as u64, regions: layout.stacks.len() as u64 }
            }
            Control::Undrain(region) if directory.held.contains(&region) => {
                Change::Release { region: region as u64 }
            }
            _ => return Progress::Done,
        };
        if self.directory.leads().is_none() {
            return Progress::Waiting("the leadership of the directory, which the role `controller` has");
        }
        self.directory.propose_all(&[change], cx);
        Progress::Waiting("the directory to commit the change")
    }

    pub(crate) fn metrics(&self, layout: &Layout) -> impl Iterator<Item = Metric> {
        layout.regions().map(|region| {
            Metric::new("probe_success", f64::from(!self.observer.suspects(region)))
                .label("target", layout.name(region).name)
        })
    }

    /// What the monitors of DNS read.
    pub(crate) fn name_server(&self) -> Option<(&Zone, &AnswerLog)> {
        Some((&self.directory.machine()?.zone, &self.answers))
    }

    /// What the monitors of detection read.
    pub(crate) const fn watcher(&self) -> &Watcher {
        &self.observer.nodes
    }

    fn update_reports(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let now = cx.elapsed();
        self.reports.retain(|_, report| now.since(report.polled) < layout.settings().report_valid());
        self.reports.insert(self.me, self.observer.report(now, layout, cx));
    }

    fn poll(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        self.update_reports(layout, cx);
        let now = cx.elapsed();
        for &other in layout.controllers.iter().filter(|&&other| other != self.me) {
            cx.send(other, Message::Poll(now));
        }
    }

    fn decide(&mut self, layout: &Layout, cx: &mut Cx<'_>) -> Vec<Change> {
        let Some(directory) = self.directory.machine() else { return Vec::new() };
        let votes = Votes { layout, reports: self.reports.values().collect() };
        let mut changes = self.alerts.changes(directory, &votes, cx.elapsed());
        if !directory.is_verified() && self.ignores(directory.appointment, layout) {
            return changes;
        }
        if !directory.is_verified() && directory.appointment.epoch > self.proposed {
            cx.sometimes(conditions::TAKEOVER_RESUMED, true);
        }
        changes.extend(match layout.settings().is_active_active() {
            true => drain_or_restore(directory, &votes, cx),
            false => self.failover.supervise(directory, &votes, cx),
        });
        changes.extend(self.failover.start_standby(directory, &votes, cx));
        if !layout.has(DeploymentBug::TrafficStays) {
            changes.extend(traffic::changes(directory, layout));
        }
        changes
    }

    fn ignores(&self, appointment: Appointment, layout: &Layout) -> bool {
        layout.has(DeploymentBug::FailoverNotResumed) && appointment.epoch != self.proposed
    }

    fn plant_bugs(&mut self, change: &mut Change, layout: &Layout, cx: &mut Cx<'_>) {
        match *change {
            Change::Appoint { after, primary, takeover } if layout.has(DeploymentBug::AnnouncedFirst) => {
                self.announce(
                    Appointment { epoch: Epoch(after.0 + 1), primary: primary as Region, takeover },
                    layout,
                    cx,
                );
            }
            Change::Publish { ref mut version, .. } if layout.has(DeploymentBug::PlanVersionVolatile) => {
                *version = Version(1 + self.announcements);
            }
            Change::Appoint { after, .. } => self.proposed = Epoch(after.0 + 1),
            _ => {}
        }
    }

    /// Acts on a newly committed appointment at once, without waiting for the next round.
    fn follow_appointment(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let Some(&Directory { appointment, .. }) = self.directory.machine() else { return };
        if !self.failover.learn(appointment, cx.elapsed()) {
            return;
        }
        self.observer.on_appointment(appointment, cx.elapsed());
        if self.directory.leads().is_some() && !self.ignores(appointment, layout) {
            cx.point("before-announcement");
            self.announce(appointment, layout, cx);
        }
    }

    fn announce(&mut self, appointment: Appointment, layout: &Layout, cx: &mut Cx<'_>) {
        self.announcements += 1;
        cx.emit(Event::Appointed(appointment.epoch, layout.name(appointment.primary)));
        tell_store(appointment.primary, &StoreMessage::Appoint(appointment), layout, cx);
    }

    /// Tells operators what has changed in the directory.
    fn report_changes(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let (Some(new), old) = (self.directory.machine(), &self.announced) else { return };
        let rerouted = new.zone.digest() != old.zone.digest();
        if !rerouted && new.verified == old.verified && new.alerts == old.alerts {
            return;
        }
        if rerouted {
            cx.emit(Event::Rerouted(
                new.routed(layout).into_iter().map(|region| layout.name(region)).collect(),
            ));
        }
        if new.verified > old.verified.max(Appointment::FIRST.epoch) && new.is_verified() {
            cx.emit(Event::Verified(new.verified, layout.name(new.appointment.primary)));
        }
        for &(page, alert) in old.alerts.iter().filter(|open| !new.alerts.contains(open)) {
            cx.emit(Event::Resolved(page, alert.text(layout)));
        }
        for &(page, alert) in new.alerts.iter().filter(|open| !old.alerts.contains(open)) {
            cx.emit(Event::Paged(page, alert, alert.text(layout)));
        }
        self.announced = new.clone();
    }

    /// Whether failbacks wait because of the flap limit, for monitors.
    pub(crate) fn is_flapping(&self, layout: &Layout) -> bool {
        self.failover.is_flapping(layout)
    }
}
