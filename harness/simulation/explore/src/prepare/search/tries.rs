//! Turns a recipe and a point into an ordinary plan: the run up to the point, the faults, a little work, and the last phases.

use stormglass_core::disk::CrashLoss;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::Ratio;
use stormglass_core::time::{Duration, Skew, Time};
use stormglass_plan::classes::{Class, ClassKind, Sighting};
use stormglass_plan::fault::*;
use stormglass_plan::kind::Kind;
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_plan::points::named_event;
use stormglass_plan::script::{SEARCHED, TRIED};
use stormglass_plan::trigger::{NodeEvent, Stage, Trigger};

use super::recipes::{Harm, Lasts, Recipe, Step, When, Whom};

/// Added to the id of a final read for its earlier copy.
const EARLY_READ: u64 = 1 << 30;
const EARLY_READS: usize = 6;
const INSTANT: Duration = Duration::from_nanos(1);
const MILLISECOND: Duration = Duration::from_millis(1);
/// A fault waits for its point from this much earlier on, so it still finds it in a run that is slightly different.
const SLACK: Duration = Duration::from_millis(20);

/// What the tries of a round have in common.
pub(super) struct Ground {
    /// The plan without faults. Tries take their operations and their last phases from it.
    pub(super) calm: Plan,
    /// The kinds of faults that may be tried.
    pub(super) kinds: Vec<Kind>,
    pub(super) may_lose_power: bool,
    pub(super) may_tear_sectors: bool,
    pub(super) has_leaders: bool,
    /// Only every second operation after a long fault is kept.
    pub(super) is_costly: bool,
    /// How long a long fault lasts.
    pub(super) long: Duration,
    /// How long one lasts that must outlast the patience of a caller: for a request without a name, which often is a stream, and for others.
    pub(super) patience: [Duration; 2],
    pub(super) clock_jump: Duration,
}

/// One point of the run of `plan`, which has listed its points from `from` on.
#[derive(Clone, Copy)]
pub(super) struct Site<'s> {
    pub(super) plan: &'s Plan,
    pub(super) from: Time,
    pub(super) class: &'s Class,
    pub(super) point: Sighting,
}

impl Ground {
    /// The faults of a recipe, each with the latest time at which it ends. `None` if it does not fit.
    pub(super) fn faults(&self, site: Site<'_>, recipe: Recipe) -> Option<Vec<(PlannedFault, Time)>> {
        let is_scripted = site.plan.script.is_some();
        if recipe.needs_peers && site.plan.cluster.nodes().len() < 2 || is_scripted && recipe.steps.len() > 1
        {
            return None;
        }
        let block = site.class.block;
        let ids = block.map_or(SEARCHED + site.plan.faults.len() as u64, |it| TRIED + it.number)..;
        let is_in_time = |(fault, _): &(PlannedFault, Time)| {
            block.is_none_or(|it| fault.at < it.end || fault.after.is_some())
        };
        recipe
            .steps
            .iter()
            .zip(ids)
            .map(|(&step, id)| self.fault(site, step, id).filter(is_in_time))
            .collect()
    }

    fn fault(
        &self,
        site: Site<'_>,
        Step(harm, whom, when, lasts): Step,
        id: u64,
    ) -> Option<(PlannedFault, Time)> {
        let Site { plan, from, class, point } = site;
        let (at, after, begins_by) = match when {
            When::Before if class.kind == ClassKind::Event(NodeEvent::Request) && class.role.is_some() => {
                (site.earliest(), None, point.at)
            }
            When::Before => (site.invoked().unwrap_or(earlier(point.at, INSTANT)).max(from), None, point.at),
            When::After => match site.trigger() {
                Some(trigger) => {
                    (site.invoked().unwrap_or(site.earliest()), Some(trigger), point.at + self.long / 100)
                }
                None => (point.at + INSTANT, None, point.at + INSTANT),
            },
            When::AtNextAcknowledgement => {
                (point.at, Some(Trigger::event(NodeEvent::Acknowledged, 1)), point.at + self.long / 8)
            }
            When::Soon => (point.at + self.long / 50, None, point.at + self.long / 50),
            When::Later => (point.at + self.long / 2, None, point.at + self.long / 2),
            When::Afterwards => (point.at + self.long / 2 * 3, None, point.at + self.long / 2 * 3),
        };
        let host = |index: usize| Target::of_hosts(&[plan.cluster.address_at(index)]);
        let (is_node, is_of_link) = (|index: usize| index < plan.cluster.nodes().len(), is_of_link(harm));
        let target = match whom {
            // The node of the point is chosen first.
            Whom::Own if after.is_some() => Target::One,
            Whom::Own => (is_node(point.host) || is_of_link).then(|| host(point.host))?,
            Whom::Peer => host(point.peer.filter(|&peer| is_node(peer) && peer != point.host)?),
            Whom::Leader => self.has_leaders.then_some(Target::Leader)?,
            Whom::Follower => self.has_leaders.then_some(Target::Follower)?,
            Whom::All => Target::All,
        };
        let inject =
            self.inject(site, harm, target, point.peer.filter(|&peer| peer != point.host).map(host))?;
        let lasts = match (harm, lasts) {
            _ if inject.kind().lasts().is_none() => Duration::ZERO,
            (Harm::DelayMessage | Harm::RepeatMessage, _) => MILLISECOND,
            (Harm::Exchange(_), Lasts::Long) => self.patience[usize::from(!class.name.is_empty())],
            (_, Lasts::Brief) => self.long / 100,
            (_, Lasts::Short) => self.long / 8,
            (_, Lasts::Medium) => self.long / 2,
            (_, Lasts::Long) => self.long,
        };
        let lingers =
            if matches!(harm, Harm::DelayMessage | Harm::RepeatMessage) { self.long } else { lasts };
        let mut fault = PlannedFault::new(id, at, at + lasts, inject);
        fault.after = after;
        self.kinds.contains(&fault.inject.unlimited().kind()).then_some((fault, begins_by + lingers))
    }

    fn inject(&self, site: Site<'_>, harm: Harm, target: Target, peer: Option<Target>) -> Option<Fault> {
        let (name, rate, (direction, clients)) =
            (&site.class.name, Ratio::ONE, (Direction::Both, Clients::Reach));
        let on_disk = |loss| if self.may_lose_power { loss } else { CrashLoss::Nothing };
        let half = CrashLoss::Sectors(Ratio::from_percent(50));
        let crash = |target, unsynced| Crash { target, after_effects: None, unsynced }.into();
        let of_kind = |fault: Fault| if name.is_empty() { fault } else { Only::message(name, fault).into() };
        let delay = |from, to, rate| Delay { add: Latency::Constant(self.long), rate, from, to }.into();
        Some(match harm {
            Harm::Kill => crash(target, CrashLoss::Nothing),
            Harm::PowerLoss => crash(target, on_disk(CrashLoss::Everything)),
            Harm::Torn if self.may_lose_power => crash(target, half),
            Harm::TornBytes if self.may_lose_power && self.may_tear_sectors => crash(target, half),
            Harm::CrashInRecovery if !self.is_costly => {
                let (down, unsynced) = (self.long / 100, on_disk(CrashLoss::Any));
                CrashInRecovery {
                    target,
                    after_effects: None,
                    every: true,
                    down,
                    times: None,
                    first_unsynced: None,
                    unsynced,
                }
                .into()
            }
            Harm::Wipe => Wipe { target }.into(),
            Harm::Pause => Pause { target }.into(),
            Harm::Isolate if self.kinds.contains(&Kind::Isolate) => {
                Isolate { target, direction, clients }.into()
            }
            Harm::Isolate => Partition { side: target, direction, clients }.into(),
            Harm::Deafen => Isolate { target, direction: Direction::In, clients }.into(),
            Harm::Refuse => Reject::new(target).into(),
            Harm::Sever => Sever { from: target, to: peer?, direction }.into(),
            Harm::ClockBack if !self.clock_jump.is_zero() => {
                ClockJump { target, by: Skew::behind(self.clock_jump) }.into()
            }
            Harm::ClockForward if !self.clock_jump.is_zero() => {
                ClockJump { target, by: Skew::ahead(self.clock_jump) }.into()
            }
            Harm::SlowDisk => SlowDisk { target, sync: Latency::Constant(self.long / 40) }.into(),
            Harm::StallDisk => StallDisk { target }.into(),
            Harm::FailedSync if self.kinds.contains(&Kind::FailSyncOnce) => {
                FailSyncOnce { target, times: 1 }.into()
            }
            Harm::FailedSync => FailSync { target, rate }.into(),
            Harm::FullDisk => FullDisk { target }.into(),
            Harm::ReadError => ReadError { target, rate }.into(),
            Harm::FlakyReads => ReadError { target, rate: Ratio::from_percent(30) }.into(),
            Harm::LoseKind => of_kind(Loss { rate, from: target, to: peer? }.into()),
            Harm::DelayMessage => of_kind(delay(target, peer?, rate)),
            Harm::RepeatMessage => of_kind(Duplicate { rate, from: target, to: peer? }.into()),
            Harm::Exchange(action) => {
                let mut exchange = Exchange::new(action, target, peer?);
                (exchange.port, exchange.request) =
                    (Some(site.point.number as u16), Some(name.clone()).filter(|it| !it.is_empty()));
                exchange.into()
            }
            Harm::GracefulRestart => GracefulRestart::new(target).into(),
            Harm::Replace => Replace::new(target).into(),
            Harm::OomKill => OomKill::new(target).into(),
            Harm::ShortIo => ShortIo::new(target).into(),
            Harm::NewAddress => NewAddress::new(target).into(),
            Harm::NoDescriptors => NoDescriptors::new(target).into(),
            Harm::Torn | Harm::TornBytes | Harm::CrashInRecovery | Harm::ClockBack | Harm::ClockForward => {
                return None;
            }
        })
    }

    /// The plan of a try; `None` if the recipe does not fit.
    pub(super) fn plan(&self, site: Site<'_>, recipe: Recipe) -> Option<Plan> {
        let (faults, mut plan, at) = (self.faults(site, recipe)?, site.plan.clone(), site.point.at);
        let over = faults.iter().map(|(_, over)| *over).max()?;
        let is_second = plan.faults.iter().any(|it| it.id >= SEARCHED);
        plan.faults.extend(faults.into_iter().map(|(fault, _)| fault));
        sort_by_key(&mut plan.faults, |fault| (fault.at, fault.id));
        if recipe.steps.iter().any(|step| step.0 == Harm::TornBytes) {
            plan.disk.atomic_write = 1;
        }
        let old = plan.timeline;
        if plan.script.is_some() {
            plan.faults
                .iter_mut()
                .for_each(|it| (it.at, it.until) = (it.at.min(old.heal), it.until.min(old.heal)));
            return Some(plan);
        }
        let work_ends = match recipe.steps[recipe.steps.len() - 1] {
            _ if !recipe.is_busy => at,
            Step(_, _, When::Soon | When::Later | When::Afterwards, Lasts::Brief) => over,
            _ => over.min(at + self.long) + self.long / 4,
        };
        let heal = over.max(work_ends).max(if is_second { old.heal } else { at }) + MILLISECOND;
        let is_thinned = self.is_costly && work_ends > at + self.long;
        // A client that waits for a write would leave its node, and could not see a stale value there. So it takes all reads, and nothing else.
        let reader = site.operation().filter(|it| it.op.kind() == "read").map(|it| it.client);
        let work = |it: &PlannedOperation| match reader {
            Some(client) if it.op.kind() == "read" => Some(PlannedOperation { client, ..it.clone() }),
            _ => (Some(it.client) != reader && (!is_thinned || it.id.is_multiple_of(2))).then(|| it.clone()),
        };
        let is_due = |it: &&PlannedOperation| at < it.at && it.at < work_ends.min(self.calm.timeline.chaos);
        plan.operations.retain(|it| it.at <= at && it.at < old.chaos);
        plan.operations.extend(self.calm.operations.iter().filter(is_due).filter_map(work));
        let Timeline { warm_up, settle, end, .. } = self.calm.timeline;
        let settled = heal + settle.since(self.calm.timeline.heal);
        let reads = self.early_reads(&plan, settled);
        let later = if reads.is_empty() { Duration::ZERO } else { end.since(settle) / 8 };
        let last = self.calm.operations.iter().filter(|it| it.at >= settle);
        plan.operations.extend(reads);
        plan.operations.extend(
            last.map(|it| PlannedOperation { at: settled + later + it.at.since(settle), ..it.clone() }),
        );
        plan.timeline = Timeline {
            warm_up,
            chaos: heal,
            heal,
            settle: settled,
            end: settled + later + end.since(settle),
        };
        Some(plan)
    }

    /// The last phase begins with new writes, which would hide a loss. So the keys that were written last are read before them.
    fn early_reads(&self, plan: &Plan, at: Time) -> Vec<PlannedOperation> {
        let Timeline { settle, end, .. } = self.calm.timeline;
        let last_reads =
            self.calm.operations.iter().rev().take_while(|it| it.at >= settle && it.op.kind() == "read");
        let written =
            plan.operations.iter().rev().filter(|it| it.op.kind() != "read").filter_map(|it| it.op.key());
        let mut reads: Vec<PlannedOperation> = Vec::new();
        for key in written.take(EARLY_READS) {
            for read in last_reads.clone().filter(|it| it.op.key() == Some(key)).take(3) {
                if reads.len() < EARLY_READS && reads.iter().all(|it| it.id != read.id + EARLY_READ) {
                    let at = at + end.since(settle) / 16 / EARLY_READS as u64 * reads.len() as u64;
                    reads.push(PlannedOperation { id: read.id + EARLY_READ, at, ..read.clone() });
                }
            }
        }
        reads
    }
}

impl Site<'_> {
    /// When the acknowledged operation was due.
    fn invoked(&self) -> Option<Time> {
        self.operation().map(|it| it.at.max(self.from))
    }

    fn operation(&self) -> Option<&PlannedOperation> {
        let is_acknowledged = self.class.kind == ClassKind::Event(NodeEvent::Acknowledged);
        self.plan.operations.iter().find(|it| is_acknowledged && it.id == self.point.number)
    }

    /// From this time on, no other point of its kind comes before it, except at the same instant.
    fn earliest(&self) -> Time {
        (self.point.previous + INSTANT).max(earlier(self.point.at, SLACK)).max(self.from)
    }

    fn trigger(&self) -> Option<Trigger> {
        let (ClassKind::Event(event), Some(_)) = (self.class.kind, self.class.role) else { return None };
        let has_name = self.point.nth == 1
            && matches!(
                event,
                NodeEvent::RoleChange | NodeEvent::Request | NodeEvent::Answer | NodeEvent::Condition
            );
        Some(match event {
            NodeEvent::Acknowledged => Trigger::step(Stage::Acknowledged, self.point.number),
            _ => named_event(event, if has_name { &self.class.name } else { "" }, self.point.nth, None),
        })
    }
}

const fn is_of_link(harm: Harm) -> bool {
    matches!(harm, Harm::Exchange(_))
}

fn earlier(at: Time, by: Duration) -> Time {
    Time::ZERO + at.since(Time::ZERO).saturating_sub(by)
}
