//! Monitor and detect: each controller probes every region, and listens to every node.
//!
//! A probe is a write that takes the path of a client's request. No probe waits for another one, and a late answer counts like any
//! other: a slow region is not a failed one.
//!
//! An observer notes on its disk which regions it suspects. After a restart, one unanswered probe confirms such a suspicion. Otherwise
//! restarts of the controllers could delay a failover again and again.

use serde::{Deserialize, Serialize};
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_core::time::{Duration, Time};
use stormglass_cross_region::{Appointment, Epoch, Region, Request, StoreMessage};
use stormglass_detection::{Detector, Watcher};
use stormglass_dns::{Endpoint, Endpoints};
use stormglass_kit::Sequence;

use super::failover::tell_store;
use crate::DeploymentBug;
use crate::event::Event;
use crate::layout::{Layout, Stack};
use crate::message::{Answer, Message};
use crate::notes::{forget, remember};
use crate::settings::{Settings, Standby};
use crate::system::Cx;

/// The first of the client ids of probes.
const CANARY: u32 = Request::FIRST_PROBE;
/// The key that probes write.
pub(crate) const PROBED_KEY: u64 = 1_000_000;
/// The store answers only the latest request of a client. So the probes of one region take turns with this many ids.
const LANES: usize = 4;
/// For this many rounds after its start, an observer trusts a region that has not answered yet.
const GRACE_ROUNDS: usize = 4;

pub(crate) const fn is_probe(request: Request) -> bool {
    request.client.0 >= CANARY
}

/// When the probe that writes this value was sent, by the clock of its observer.
pub(crate) const fn time_of_probe(value: u64) -> Duration {
    Duration::from_millis(value / 1_000)
}

/// What one observer believes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    /// The time of the poll, by the clock of the leader. The opinions are not older.
    pub(super) polled: Time,
    /// The latest epoch in which a probe of the primary has succeeded.
    pub(super) verified: Epoch,
    pub(super) regions: Vec<Opinion>,
    pub(super) silent: Vec<NodeId>,
}

/// What one observer believes about one region. An answer is *good* if the region has written, or is a standby.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(super) struct Opinion {
    /// How long no probe has written.
    pub(super) unwritten: Duration,
    /// There was no good answer for the detection time.
    pub(super) suspected: bool,
    /// Its store has answered recently, in any way.
    pub(super) reachable: bool,
    /// Answers have been good for `failback-after`.
    pub(super) stable: bool,
    /// It has only backups, and has not answered yet. Its silence is no incident.
    pub(super) off: bool,
}

#[derive(Clone, Debug)]
pub(super) struct Observer {
    /// The position among the controllers.
    number: usize,
    round: usize,
    /// Whether it has started later than the deployment.
    is_restarted: bool,
    targets: Vec<Target>,
    pub(super) nodes: Watcher,
    /// The nodes that were silent when it last looked.
    silent: Vec<NodeId>,
    /// The latest known appointment, and the number of the first probe after it.
    appointment: (Appointment, Sequence),
    verified: Epoch,
}

#[derive(Clone, Debug)]
struct Target {
    /// Selects the balancer. It advances when a round passes without an answer.
    turn: usize,
    waiting: bool,
    /// Its balancers were off at first, and it has not answered yet.
    dormant: bool,
    detector: Detector,
    suspected: bool,
    /// It was suspected before the observer restarted, and has not passed a probe since.
    was_suspected: bool,
    written: Time,
    answered: Option<Time>,
    /// The first and the last of the latest good answers without a gap.
    streak: Option<(Time, Time)>,
}

impl Target {
    fn passed(&mut self, region: Region, observed: Time, settings: &Settings, cx: &mut Cx<'_>) {
        let now = cx.elapsed();
        self.detector.heard(observed);
        if self.suspected || self.was_suspected {
            forget(&note_of(region), cx);
        }
        (self.suspected, self.was_suspected) = (false, false);
        let streak = self.streak.filter(|&(_, last)| now.since(last) < settings.detection);
        self.streak = Some((streak.map_or(now, |(first, _)| first), now));
    }

    /// Whether a suspicion from before the restart is confirmed.
    const fn is_still_lost(&self) -> bool {
        self.was_suspected && self.suspected
    }

    fn is_off(&self, layout: &Layout) -> bool {
        self.dormant && layout.settings().standby == Standby::Backup
    }
}

impl Observer {
    pub(super) fn new(layout: &Layout, number: usize, cx: &mut Cx<'_>) -> Observer {
        let (Settings { probe_interval, detection, .. }, now) = (*layout.settings(), cx.elapsed());
        let target = |(region, stack): (Region, &Stack)| Target {
            dormant: layout.starts_off(stack.balancers[0]),
            turn: number,
            waiting: false,
            detector: Detector::timeout(detection, now),
            suspected: false,
            was_suspected: cx.disk().exists(&note_of(region)),
            written: now,
            answered: None,
            streak: None,
        };
        Observer {
            number,
            round: 0,
            is_restarted: now > Time::ZERO,
            targets: layout.stacks.iter().enumerate().map(target).collect(),
            nodes: Watcher::new(&layout.cluster, probe_interval, detection, layout.system.detection_bug, now),
            silent: Vec::new(),
            appointment: (Appointment::FIRST, sequence_at(now)),
            verified: Epoch(0),
        }
    }

    pub(super) fn on_round(&mut self, layout: &Layout, cx: &mut Cx<'_>) {
        let sequence = sequence_at(cx.elapsed());
        self.nodes.on_round(cx.elapsed());
        self.find_silent(cx);
        self.round += 1;
        for (region, target) in self.targets.iter_mut().enumerate() {
            if target.dormant && !target.is_off(layout) {
                tell_store(region, &StoreMessage::Query, layout, cx);
            }
            if !target.suspected
                && !target.is_off(layout)
                && (target.detector.suspects(self.nodes.clock().read(cx.elapsed()))
                    || target.was_suspected && target.waiting)
            {
                target.suspected = true;
                remember(&note_of(region), cx);
                cx.emit(Event::Suspected(layout.name(region)));
            }
            let unanswered = std::mem::replace(&mut target.waiting, true);
            target.turn = if layout.has(DeploymentBug::OneBalancerProbed) {
                0
            } else {
                target.turn + usize::from(unanswered)
            };
            let lane = (self.number * layout.stacks.len() + region) * LANES + self.round % LANES;
            let op = KvOp::Write { key: PROBED_KEY, value: sequence.0 * 1_000 + lane as u64 };
            let probe = Request { client: ClientId(CANARY + lane as u32), sequence, op };
            let balancers = &layout.stacks[region].balancers;
            cx.send(balancers[target.turn % balancers.len()], Message::Request(probe));
            if unanswered && layout.has(DeploymentBug::ProbesInSequence) {
                break;
            }
        }
    }

    pub(super) fn on_answer(
        &mut self,
        region: Region,
        probe: Sequence,
        answer: Answer,
        layout: &Layout,
        cx: &mut Cx<'_>,
    ) {
        let (now, settings, target) = (cx.elapsed(), layout.settings(), &mut self.targets[region]);
        cx.emit(Event::Probed(region, answer));
        let slow = sequence_at(now).0 > probe.0 + settings.probe_interval.as_millis();
        if answer == Answer::Refused || slow && layout.has(DeploymentBug::LatencyAsFailure) {
            return;
        }
        (target.waiting, target.dormant, target.answered) = (false, false, Some(now));
        if answer == Answer::Suspended {
            return;
        }
        target.passed(region, self.nodes.clock().read(now), settings, cx);
        if let Answer::Done(_) = answer {
            target.written = self.nodes.clock().read(now);
            let (appointment, first_probe) = self.appointment;
            if region == appointment.primary && probe >= first_probe {
                self.verified = appointment.epoch;
            }
        }
    }

    /// A pilot light cannot be probed, so the status of its store counts instead.
    pub(super) fn on_status(&mut self, region: Region, layout: &Layout, cx: &mut Cx<'_>) {
        let target = &mut self.targets[region];
        if target.dormant && !target.is_off(layout) {
            target.passed(region, self.nodes.clock().read(cx.elapsed()), layout.settings(), cx);
        }
    }

    pub(super) const fn on_appointment(&mut self, appointment: Appointment, now: Time) {
        self.appointment = (appointment, sequence_at(now));
    }

    fn find_silent(&mut self, cx: &mut Cx<'_>) {
        let before = std::mem::replace(&mut self.silent, self.nodes.silent(cx.elapsed()));
        if before != self.silent {
            cx.emit(Event::Silent(self.silent.clone()));
        }
    }

    pub(super) fn report(&mut self, polled: Time, layout: &Layout, cx: &mut Cx<'_>) -> Report {
        self.find_silent(cx);
        let now = cx.elapsed();
        let (observed, settings) = (self.nodes.clock().read(now), layout.settings());
        let recent = |at: Time| now.since(at) < settings.detection / 2;
        let opinion = |target: &Target| Opinion {
            unwritten: observed.since(target.written)
                + settings.detection * u64::from(target.is_still_lost()),
            suspected: target.detector.suspects(observed) || target.is_still_lost(),
            off: target.is_off(layout),
            reachable: target.answered.is_some_and(recent),
            stable: target.streak.is_some_and(|(first, last)| {
                recent(last)
                    && (last.since(first) >= settings.failback_after
                        || layout.has(DeploymentBug::FailbackAtOnce))
            }),
        };
        Report {
            polled,
            verified: self.verified,
            regions: self.targets.iter().map(opinion).collect(),
            silent: self.silent.clone(),
        }
    }

    pub(super) fn suspects(&self, region: Region) -> bool {
        self.targets[region].suspected
    }

    /// The regions that a name server may hand out. After a restart, one round shows which regions answer. A longer grace would send
    /// clients to a lost region for as long as the controller keeps restarting.
    pub(super) fn healthy(&self) -> Endpoints {
        let knows_better = self.is_restarted && self.targets.iter().any(|target| target.streak.is_some());
        let has_grace = self.round <= if knows_better { 1 } else { GRACE_ROUNDS };
        let healthy = (0..).zip(&self.targets).filter(|(_, target)| {
            !target.dormant
                && !target.suspected
                && (target.streak.is_some() || has_grace && !target.was_suspected)
        });
        healthy.map(|(region, _)| Endpoint(region)).collect()
    }
}

/// The file that exists while a region is suspected.
fn note_of(region: Region) -> String {
    format!("suspects-{region}")
}

/// Probes are numbered by the monotonic clock, so that their numbers grow across restarts.
const fn sequence_at(now: Time) -> Sequence {
    Sequence(now.since(Time::ZERO).as_millis() + 1)
}
