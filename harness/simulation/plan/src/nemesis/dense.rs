//! The faults of a dense storm. Most deep bugs need several faults within one timeout of the system, or one at a certain step.
//!
//! A seed takes a few kinds. Faults of each follow each other after a few timers of the system, last about as long as one, and often wait
//! for an event of a node. Restarts can be faster than a message. Other kinds are mild, and last for the whole storm.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio, Seed};
use stormglass_core::time::Duration;

use super::targets::adapt_targets;
use super::{FaultSource, Participants, fault_id};
use crate::fault::{Clock, ClockDrift, Delay, Duplicate, Fault, Hold, Loss, Release, Strength, Target};
use crate::kind::{Family, Kind};
use crate::latency::Latency;
use crate::plan::{PlannedFault, Timeline};
use crate::random::{self, log_uniform, log_uniform_span, weighted};
use crate::trigger::{NodeEvent, Trigger};

/// The largest number of faults of one kind.
const FAULTS_MAX: u64 = 60;
/// A fault names at most this many nodes, so that it stays readable.
const NAMED_MAX: usize = 16;

pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let drifts = if kinds.contains(&Kind::ClockDrift) { worst_drifts(source) } else { Vec::new() };
    let mut faults = Vec::new();
    for kind in draw_kinds(kinds, source.seed)
        .into_iter()
        .filter(|&kind| kind != Kind::ClockDrift || drifts.is_empty())
    {
        Series::draw(source, kind).add_faults(source, &mut faults);
    }
    faults.extend(companions(source, kinds, &faults));
    faults.extend(drifts);
    faults.extend(kinds.iter().filter_map(|&kind| background(source, kind)));
    faults
}

/// The kinds that take a node away are in most seeds, and about three of all others. There is at least one.
fn draw_kinds(kinds: &[Kind], seed: Seed) -> Vec<Kind> {
    // Variations come on top, and make no other kind rarer.
    let originals = kinds.iter().filter(|kind| kind.varies().is_empty()).count().max(1);
    let percent = |kind: Kind| match kind {
        Kind::Crash => 75,
        Kind::Isolate => 60,
        Kind::Partition | Kind::Pause | Kind::RegionOutage | Kind::WanCut => 45,
        // A node that only some others hear is worse than a lost one.
        Kind::Sever => 35,
        Kind::Preempt => 50,
        // A later restart can undo it, so a short sweep needs several seeds with it.
        Kind::Forget => 30,
        Kind::StallDisk | Kind::CrashAtPoint | Kind::ClockJump => 25,
        _ => (300 / originals as u64).min(50),
    };
    let number = |kind: Kind| random::draws(seed, Purpose::Nemesis, kind.name()).below(100);
    let mut drawn: Vec<Kind> = kinds.iter().copied().filter(|&kind| number(kind) < percent(kind)).collect();
    if drawn.is_empty() {
        drawn.extend(kinds.iter().copied().min_by_key(|&kind| number(kind)));
    }
    drawn
}

/// What the faults of one kind share in one seed. Many bugs need the same thing to go wrong twice in a row.
struct Series {
    kind: Kind,
    cause: CausalId,
    /// The timer that their durations follow.
    timer: Duration,
    /// The mean time from the end of one to the beginning of the next.
    gap: Duration,
    strength: Strength,
    event: Option<NodeEvent>,
    /// The share that waits for the event.
    aimed: Ratio,
    /// The share that begins as soon as the one before has ended.
    chained: Ratio,
    /// The share that is over within milliseconds.
    brief: Ratio,
    /// The share that has the same target and parameters.
    alike: Ratio,
}

impl Series {
    fn draw(source: &FaultSource<'_>, kind: Kind) -> Series {
        let span = source.timeline.heal.since(source.timeline.warm_up);
        let cause = random::cause(source.seed, Purpose::Nemesis, kind.name());
        let draws = &mut Draws::new(cause.child(0), Purpose::Nemesis);
        // The weights of a share of none, half and all.
        let share = |draws: &mut Draws, [none, half, all]: [u32; 3]| {
            Ratio::from_percent(*weighted(draws, &[(none, 0), (half, 50), (all, 100)]))
        };
        let timers = &source.storm.timers;
        let timer = draws.pick(timers).copied().filter(|_| draws.below(2) == 0).unwrap_or(source.storm.timer);
        let shortest = (span / FAULTS_MAX).max(timer / 2).min(span / 4);
        Series {
            kind,
            cause,
            timer,
            gap: log_uniform_span(draws, shortest, span / 9),
            strength: Strength::new(draws.between(2, 4)),
            event: (kind.family() != Family::Load).then_some(draw_event(source.participants, draws)),
            aimed: share(draws, [2, 3, 2]),
            chained: share(draws, [1, 1, 0]),
            brief: if kind == Kind::Crash { share(draws, [2, 2, 1]) } else { Ratio::ZERO },
            alike: share(draws, [1, 1, 1]),
        }
    }

    fn add_faults(&self, source: &FaultSource<'_>, faults: &mut Vec<PlannedFault>) {
        let Timeline { warm_up, heal, .. } = source.timeline;
        let span = heal.since(warm_up);
        let mut from = warm_up;
        for number in 1..=FAULTS_MAX {
            let draws = &mut Draws::new(self.cause.child(number), Purpose::Nemesis);
            let gap = if number > 1 && draws.chance(self.chained) { self.timer / 8 } else { self.gap * 2 };
            let at = from + (gap / 1_000 * draws.below(1_000)).rounded();
            if at >= heal {
                return;
            }
            let until = (at + self.lasts(draws).min(span / 3).rounded()).min(heal);
            let mut inject = self.fault(source, if draws.chance(self.alike) { 0 } else { number });
            let after =
                self.event.filter(|_| draws.chance(self.aimed)).map(|event| aim(&mut inject, event, draws));
            let planned = PlannedFault::new(fault_id(self.kind, number), at, until, inject);
            faults.push(PlannedFault { after, ..planned });
            from = until;
        }
    }

    fn lasts(&self, draws: &mut Draws) -> Duration {
        match self.kind.lasts() {
            None => Duration::ZERO,
            Some(_) if draws.chance(self.brief) => {
                log_uniform_span(draws, Duration::from_micros(100), Duration::from_millis(20))
            }
            Some(_) => log_uniform_span(draws, self.timer / 2, self.timer * 3),
        }
    }

    /// The target and parameters with this number.
    fn fault(&self, source: &FaultSource<'_>, number: u64) -> Fault {
        let draws = &mut Draws::new(self.cause.child(number).child(0), Purpose::Nemesis);
        let mut fault = self.kind.draw(&source.context(self.strength), draws);
        adapt_targets(&mut fault, source.participants, draws);
        // The clocks of clients are no better than those of nodes.
        let reaches_clients = self.kind.family() == Family::Clock && self.kind.reaches_clients();
        if reaches_clients && source.participants.clients > 0 && draws.below(4) == 0 {
            fault.targets_mut().into_iter().for_each(|target| *target = Target::Clients(1));
        } else if let (Fault::ClockJump(jump), 0) = (&mut fault, draws.below(2)) {
            // A wrong time server misleads all nodes.
            jump.target = Target::All;
        }
        fault
    }
}

/// An event after which a fault is likely to show a bug.
pub(super) fn draw_event(participants: Participants, draws: &mut Draws) -> NodeEvent {
    let of_state_machines = [
        (3, NodeEvent::UnusualMessage),
        (3, NodeEvent::RoleChange),
        (3, NodeEvent::UnsyncedWrite),
        (1, NodeEvent::Reply),
        (1, NodeEvent::Restart),
    ];
    let of_programs = [
        (3, NodeEvent::UnusualLine),
        (2 * u32::from(participants.leaders), NodeEvent::RoleChange),
        (2, NodeEvent::UnsyncedWrite),
        (1, NodeEvent::Sync),
        (2, NodeEvent::Rename),
        (2, NodeEvent::Reply),
        (1, NodeEvent::Restart),
        // Assertions are known only when they run.
        (if participants.has_conditions { 3 } else { 1 }, NodeEvent::Condition),
    ];
    *weighted(
        draws,
        if participants.facts.has_operating_system { &of_programs } else { &of_state_machines[..] },
    )
}

/// Makes a fault wait for an event. Most such faults hit the node of the event.
pub(super) fn aim(fault: &mut Fault, event: NodeEvent, draws: &mut Draws) -> Trigger {
    if draws.below(4) > 0
        && let Some(target) = fault.targets_mut().into_iter().find(|target| is_one_node(target))
    {
        *target = Target::One;
    }
    if let Fault::Crash(crash) = fault {
        crash.after_effects = None;
        if draws.below(2) == 0 {
            crash.unsynced = CrashLoss::Everything;
        }
    }
    Trigger::event(event, log_uniform(draws, 1, 8) as u32)
}

const fn is_one_node(target: &Target) -> bool {
    matches!(target, Target::Leader | Target::Follower | Target::One)
}

/// In half of the seeds, each fault of one kind that takes nodes away comes with a fault of another kind: soon after its beginning, or
/// around its end. The clock of an isolated leader jumps, or a node crashes just as the one that it replaced returns.
fn companions(source: &FaultSource<'_>, kinds: &[Kind], faults: &[PlannedFault]) -> Vec<PlannedFault> {
    let draws = &mut random::draws(source.seed, Purpose::Nemesis, "companions");
    let takes_away = |kind: &Kind| {
        matches!(
            kind,
            Kind::Crash
                | Kind::Isolate
                | Kind::Partition
                | Kind::Pause
                | Kind::Sever
                | Kind::RegionOutage
                | Kind::WanCut
        )
    };
    let leading: Vec<Kind> = faults.iter().map(|fault| fault.inject.kind()).filter(takes_away).collect();
    let Some(&leading) = draws.pick(&leading).filter(|_| draws.below(2) == 0) else { return Vec::new() };
    let is_sudden = |kind: &Kind| takes_away(kind) || matches!(kind, Kind::ClockJump | Kind::StallDisk);
    let sudden: Vec<Kind> = kinds.iter().copied().filter(is_sudden).collect();
    let series = Series::draw(source, draws.pick(&sudden).copied().unwrap_or(leading));
    let (is_at_end, shares_target) =
        (draws.below(2) == 0, series.kind == Kind::ClockJump || draws.below(3) == 0);
    let mut companions = Vec::new();
    for (number, lead) in (FAULTS_MAX * 2..).zip(faults.iter().filter(|it| it.inject.kind() == leading)) {
        let PlannedFault { at, until, mut inject, .. } = lead.clone();
        let (span, lead_target) = (until.since(at), inject.targets_mut().first().map(|it| (*it).clone()));
        let offset = (span / 4_000 * draws.below(1_000)).rounded();
        let at = at + if is_at_end { span - offset } else { offset };
        let mut inject = series.fault(source, number);
        if let (Some(target), Some(Target::Leader), true) = (
            inject.targets_mut().into_iter().next(),
            lead_target,
            shares_target && series.kind != Kind::Sever,
        ) {
            *target = Target::Leader;
        }
        let (id, until) =
            (fault_id(series.kind, number), (at + series.lasts(draws).rounded()).min(source.timeline.heal));
        if at < source.timeline.heal {
            companions.push(PlannedFault::new(id, at, until, inject));
        }
    }
    companions
}

/// In a third of the seeds, the clocks of the first nodes are as fast or as slow as the nemesis allows, for the whole storm.
fn worst_drifts(source: &FaultSource<'_>) -> Vec<PlannedFault> {
    let draws = &mut random::draws(source.seed, Purpose::Nemesis, "drifts");
    let most = source.nemesis.clocks.drift_ppm_max.min(999_999) as i32;
    if most == 0 || draws.below(3) > 0 {
        return Vec::new();
    }
    let (slow, fast): (Vec<_>, Vec<_>) =
        source.nodes.iter().copied().take(NAMED_MAX).partition(|_| draws.below(2) == 0);
    let Timeline { warm_up, heal, .. } = source.timeline;
    let drift = |(number, nodes, ppm)| {
        let inject = Fault::ClockDrift(ClockDrift { target: Target::Nodes(nodes), ppm, clock: Clock::Both });
        PlannedFault::new(fault_id(Kind::ClockDrift, number), warm_up, heal, inject)
    };
    [(1, slow, -most), (2, fast, most)]
        .into_iter()
        .filter(|(_, nodes, _)| !nodes.is_empty())
        .map(drift)
        .collect()
}

/// A mild fault of all links that lasts for the whole storm. Late and repeated messages meet nodes that have moved on.
fn background(source: &FaultSource<'_>, kind: Kind) -> Option<PlannedFault> {
    let cause = random::cause(source.seed, Purpose::Nemesis, kind.name());
    let mut draws = Draws::new(cause.child(FAULTS_MAX + 1), Purpose::Nemesis);
    let (from, to) = (Target::All, Target::All);
    let rate = Ratio::from_percent(log_uniform(&mut draws, 1, 40) as u32);
    let (percent, inject) = match kind {
        Kind::Delay => {
            let timer = source.storm.timer;
            let max = log_uniform_span(&mut draws, timer, timer * 12).rounded();
            let add = Latency::Uniform { min: Duration::ZERO, max };
            (80, Fault::Delay(Delay { add, rate, from, to }))
        }
        Kind::Hold if source.participants.leaders => {
            (15, Fault::Hold(Hold { rate, until: Release::Leader, from, to }))
        }
        Kind::Duplicate => (50, Fault::Duplicate(Duplicate { rate, from, to })),
        Kind::Loss => (45, Fault::Loss(Loss { rate, from, to })),
        _ => return None,
    };
    let Timeline { warm_up, heal, .. } = source.timeline;
    let id = fault_id(kind, FAULTS_MAX + 1);
    let planned = PlannedFault::new(id, warm_up, heal, inject);
    (draws.below(100) < percent).then_some(planned)
}
