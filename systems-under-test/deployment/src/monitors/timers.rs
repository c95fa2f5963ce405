//! The other bound of each timer of the deployment. Times are those of the node's own clock, and settings those of its version.
//!
//! | setting | not sooner | not later |
//! |---|---|---|
//! | `detection` | `failover-justified`; for one observer, here | here |
//! | `takeover` | here | `served-within-rto` |
//! | `flap-limit` | here | `no-flapping` |
//! | `flap-window` | `no-flapping` | `fails-back` |
//! | `failback-after` | `no-flapping` | `fails-back` |
//! | `start-time` | here | here |
//! | `restore-rate` | `restores-complete` | here |
//! | `backup-interval` | here | `backed-up-elsewhere` |

use stormglass_backup::{Event as BackupEvent, Job};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_core::tolerance::Impact;
use stormglass_cross_region::{Epoch, Region};

use super::{Invariant, Step};
use crate::event::Event;
use crate::message::Answer;
use crate::node::DeploymentNode;
use crate::settings::{Keys, Settings, Standby};

#[derive(Clone, Default)]
pub(super) struct Timers {
    /// When each observer last had a good answer from each region.
    passed: SortedMap<(NodeId, Region), Time>,
    /// When a probe last wrote in each region, in true time.
    written: SortedMap<Region, Time>,
    /// The latest announcement, with its controller.
    appointed: Option<(Epoch, NodeId, Time)>,
    /// The leading controller, and since when in true time.
    leader: Option<(NodeId, Time)>,
    has_failed_over: bool,
    /// When the standby was first told to start, in true time.
    starting: Option<Time>,
    /// When each node read its backup, and the keys that it restores.
    loading: SortedMap<NodeId, (Time, Keys)>,
    /// The term of each leader of a store, and its last backups outside of commands.
    backups: SortedMap<NodeId, (u64, Vec<Time>)>,
}

/// Judges a time that must be at least `least`.
fn not_sooner(what: &str, took: Duration, least: Duration, step: &mut Step<'_>) -> Option<String> {
    step.cases.count(true);
    (took < least).then(|| format!("{what} after {}, but must wait for {}", took.rounded(), least.rounded()))
}

/// Judges a time that must be at most `most`. Only the outage of nodes that are not needed delays nothing.
fn not_later(
    what: &str,
    (took, most): (Duration, Duration),
    needs: &dyn Fn(NodeId) -> bool,
    step: &mut Step<'_>,
) -> Option<String> {
    let is_excused = took > most
        && step.world.disturbances().iter().any(|it| {
            it.is_recent(step.at, took * 2)
                && (it.impact != Impact::Down || it.fault.nodes.iter().any(|&node| needs(node)))
        });
    (step.cases.count(!is_excused) && took > most)
        .then(|| format!("{what} after {}, but may take only {}", took.rounded(), most.rounded()))
}

impl Timers {
    fn of_controller(
        &mut self,
        event: &Event,
        now: Time,
        own: &DeploymentNode,
        step: &mut Step<'_>,
    ) -> Option<String> {
        let (node, layout, controller) = (step.node, step.layout, own.controller.as_ref()?);
        let Settings { detection, probe_interval, takeover, flap_limit, standby, automatic_failover, .. } =
            *own.settings();
        let directory = controller.directory.machine()?;
        match event {
            &Event::Probed(region, answer @ (Answer::Done(_) | Answer::Standby)) => {
                self.passed.insert((node, region), now);
                if answer != Answer::Standby {
                    self.written.insert(region, step.at);
                }
                controller.directory.leads()?;
                self.leader = self.leader.filter(|&(own, _)| own == node).or(Some((node, step.at)));
                let count = directory.appointment.epoch.0.saturating_sub(1);
                (controller.is_flapping(own.layout()) && count < u64::from(flap_limit))
                    .then(|| format!("slows down after {count} appointments, but the limit is {flap_limit}"))
            }
            // After a restart, an observer goes by its notes.
            Event::Suspected(region) if !controller.has_past => {
                let took = now.since(*self.passed.get(&(node, region.index))?);
                not_sooner("suspects a region", took, detection, step).or_else(|| {
                    not_later(
                        "suspects a region",
                        (took, detection + probe_interval * 3 / 2),
                        &|it| it == node,
                        step,
                    )
                })
            }
            &Event::Appointed(epoch, _) => self.appointed.replace((epoch, node, now)).and(None),
            Event::FailingOver(from) => {
                let is_first =
                    !std::mem::replace(&mut self.has_failed_over, true) && self.appointed.is_none();
                if !directory.is_verified() {
                    let (.., since) =
                        self.appointed.filter(|it| (it.0, it.1) == (directory.appointment.epoch, node))?;
                    return not_sooner("replaces a new primary", now.since(since), takeover, step);
                }
                // Later failovers also wait for successors and for the flap limit.
                let is_plain =
                    is_first && automatic_failover && standby == Standby::Hot && !step.world.loses_messages();
                let (_, elected) = self.leader.filter(|&(own, _)| own == node && is_plain)?;
                let written = *self.written.get(&from.index)?;
                let most = detection.max(elected.since(written))
                    + probe_interval * 2
                    + own.settings().report_valid() / 2;
                not_later(
                    "fails over",
                    (step.at.since(written), most),
                    &|it| layout.region_of(it) != from.index,
                    step,
                )
            }
            _ => None,
        }
    }

    fn of_recovery(
        &mut self,
        event: &Event,
        now: Time,
        own: &DeploymentNode,
        step: &mut Step<'_>,
    ) -> Option<String> {
        let (node, layout, settings) = (step.node, step.layout, own.settings());
        match event {
            Event::StartingStandby => _ = self.starting.get_or_insert(step.at),
            Event::Started => {
                let (took, due) = (step.at.since(self.starting?), settings.start_time?);
                // The order comes from another node, so this is true time, and clocks can drift.
                return not_sooner("has started", took, due * 9 / 10, step).or_else(|| {
                    let most = (!step.world.loses_messages())
                        .then(|| due + due / 100 + settings.alive_interval())?;
                    not_later("has started", (took, most), &|it| layout.region_of(it) != 0, step)
                });
            }
            &Event::DataRestored(priority, _) => {
                let (&(since, keys), is_seed) =
                    (self.loading.get(&node)?, own.edit.is_none() && own.is_seeding());
                let class =
                    (0..settings.data.classes()).find(|&it| settings.data.priority(it) == priority)?;
                // The values of each class are committed before the next one is loaded.
                let most =
                    settings.restore_time_of(keys, class + 1) + settings.detection * (class as u64 + 1);
                return not_later(
                    "has restored a class of data",
                    (now.since(since), most),
                    &|it| it == node || !is_seed,
                    step,
                );
            }
            Event::Backup(event) => match **event {
                BackupEvent::Restored { job: Job::Restore, .. } => {
                    let edit = own.edit.as_ref().and_then(|edit| edit.loading());
                    self.loading.insert(node, (now, edit.map_or(Keys::ALL, |(keys, _)| keys)));
                }
                BackupEvent::Saved { .. } => return self.on_saved(own, step),
                _ => {}
            },
            _ => {}
        }
        None
    }

    /// Commands and gaps in the stream of a standby cause further backups, and a late one can be close to the next.
    fn on_saved(&mut self, own: &DeploymentNode, step: &mut Step<'_>) -> Option<String> {
        let (store, cut) = (own.store.as_ref()?, own.backups.writer()?.saved()?.cut);
        let ((known, cuts), term) = (self.backups.entry(step.node).or_default(), store.raft().leads()?.0);
        if std::mem::replace(known, term) != term
            || own.edit.is_some()
            || !store.is_serving()
            || own.settings().is_active_active()
        {
            cuts.clear();
            return None;
        }
        cuts.push(cut);
        let first = (cuts.len() > 6).then(|| cuts.remove(0))?;
        not_sooner("has made six more backups", cut.since(first), own.settings().backup_interval * 4, step)
    }
}

impl Invariant for Timers {
    const NAME: &'static str = "timers-kept";
    const CASES: &'static str = "timers";
    const ABOUT: &'static str = "detection, takeovers, starts, restores and backups take neither less nor much more time than their settings say";

    fn check(&mut self, event: &Event, step: &mut Step<'_>) -> Result<(), String> {
        let (node, world) = (step.node, step.world);
        let Some((own, clock)) = world.node(node).zip(world.clock(node)) else { return Ok(()) };
        let now = clock.elapsed(step.at);
        let mistake =
            self.of_controller(event, now, own, step).or_else(|| self.of_recovery(event, now, own, step));
        mistake.map_or(Ok(()), |what| Err(format!("{node} {what}")))
    }
}
