//! Changes a form a little, in search of one that fails more often.
//!
//! A form must not be harsher than its scenario, or it could accuse correct code. So new faults, networks and disks are taken from seeds of
//! that scenario, and no kind of fault becomes longer or more frequent than there.

use std::sync::Arc;

use stormglass_core::random::{Draws, Seed};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::fault::{Fault, Target};
use stormglass_plan::kind::{Family, Kind};
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::trigger::Trigger;

use super::form::{Form, REPETITIONS, Repeated, has_fixed_length, is_bounded, scaled};
use super::ground::Ground;
use super::storms::ROUNDS;
use crate::prepare::gentler::loses_power;

/// How many seeds of the scenario are drawn. They do not run.
const SEEDS: u64 = 96;
/// A form gets no further fault if it has this many.
const FAULTS: usize = 8;
/// Durations change by one of these factors, per mille.
const FACTORS: [u64; 8] = [60, 250, 500, 500, 750, 1400, 2000, 3000];

pub(super) struct Mutator<'m> {
    ground: &'m Ground,
    seeds: Vec<Arc<Plan>>,
    kinds: SortedMap<Kind, Drawn>,
    /// The kinds that a form may get in addition to its own.
    everyday: Vec<Kind>,
}

/// What the seeds have of one kind of fault.
#[derive(Default)]
struct Drawn {
    faults: Vec<PlannedFault>,
    longest: Duration,
    /// The most in one seed.
    count: u64,
}

impl<'m> Mutator<'m> {
    pub(super) fn new(ground: &'m Ground) -> Mutator<'m> {
        let draw = |seed| {
            ground.scenario.as_ref().and_then(|it| it.draw(&it.source, Seed(seed)).ok()).map(|it| it.plan)
        };
        let (seeds, mut kinds) =
            (Vec::from_iter((0..SEEDS).filter_map(draw)), SortedMap::<Kind, Drawn>::new());
        let may_lose_power = ground.plan().faults.iter().any(|it| loses_power(&it.inject));
        for plan in seeds.iter().chain([&ground.exact.plan]) {
            let mut counts = SortedMap::<Kind, u64>::new();
            for fault in plan.faults.iter().filter(|it| !has_fixed_length(it)) {
                let (drawn, count) = (
                    kinds.entry(fault.inject.kind()).or_default(),
                    counts.entry(fault.inject.kind()).or_default(),
                );
                *count += 1;
                (drawn.longest, drawn.count) =
                    (drawn.longest.max(fault.until.since(fault.at)), drawn.count.max(*count));
                // Each seed lends only a few, or those with dense storms would lend nearly all.
                if *count <= 4 && (may_lose_power || !loses_power(&fault.inject)) {
                    drawn.faults.push(fault.clone());
                }
            }
        }
        let modes = || {
            ground.scenario().into_iter().flat_map(|it| it.modes.values().flat_map(|modes| modes.values()))
        };
        let is_everyday = |kind: &Kind| {
            (matches!(kind.family(), Family::Network | Family::Process) || *kind == Kind::SlowDisk)
                && ![Kind::Corrupt, Kind::Only].contains(kind)
                && !modes().any(|mode| mode.except.contains(kind))
        };
        // Short crashes, cuts and delays bring most races about.
        let favoured = [Kind::Crash, Kind::Delay, Kind::Isolate]
            .repeat(3)
            .into_iter()
            .filter(|it| kinds.get(it).is_some());
        let everyday = kinds.iter().map(|it| *it.0).chain(favoured).filter(is_everyday).collect();
        Mutator { ground, seeds, kinds, everyday }
    }

    /// The form after this many changes, as far as any are possible.
    pub(super) fn mutated(&self, form: &Form, changes: u64, draws: &mut Draws) -> Form {
        let (mut form, mut left) = (form.clone(), changes);
        for _ in 0..16 * changes {
            let mut next = form.clone();
            if left > 0
                && form.seeds_with.is_none()
                && self.change(&mut next, draws).is_some()
                && next != form
            {
                (form, left) = (next, left - 1);
            }
        }
        form
    }

    /// A short storm with only a few of the faults of this one, each of them often. A large failure may have a simple cause.
    pub(super) fn distilled(&self, form: &Form, draws: &mut Draws) -> Form {
        let (mut short, start) = (form.clone(), self.ground.start());
        let Some(timeline) = form.timeline.filter(|_| form.workload.is_some() && form.faults.is_empty())
        else {
            return short;
        };
        let (first, span) =
            (timeline.warm_up.max(start), scaled(self.ground.span(), draws.between(500, 1500)).rough());
        let span = span.max(self.ground.earliest_end().max(first).since(first));
        draws.shuffle(&mut short.repeated);
        short.repeated.truncate(draws.between(1, 4) as usize);
        for it in &mut short.repeated {
            if let Some(other) = self.lent(it.inject.kind(), draws).filter(|_| draws.below(2) == 0) {
                (it.lasts, it.after, it.inject) =
                    (other.until.since(other.at).rough(), other.after, other.inject);
            }
            it.lasts = it.lasts.min(span);
            (it.at, it.every, it.random) = (first, (span / draws.between(2, 24)).rough().max(it.lasts), true);
        }
        shorten(&mut short, first + span);
        if self.is_usual(&short) { short } else { form.clone() }
    }

    fn change(&self, form: &mut Form, draws: &mut Draws) -> Option<()> {
        let (timeline, factor) = (form.timeline?, *draws.pick(&FACTORS)?);
        let (start, is_storm) =
            (self.ground.start().min(timeline.chaos), form.workload.is_some() || !form.repeated.is_empty());
        let (span, count) = (timeline.chaos.since(start), form.faults.len() + form.repeated.len());
        let is_like =
            |seed: &&Arc<Plan>| seed.topology == self.ground.plan().topology && seed.network.links.is_empty();
        let seed = draws.pick(&self.seeds).filter(is_like);
        match draws.below(19) {
            16 if count > 3 => form.repeated.retain(|_| draws.below(2) == 0),
            17 if form.workload.is_some() && form.faults.is_empty() => {
                shorten(form, self.ground.earliest_end().max(start + (span / 2).rough()))?;
            }
            0 => form.network = Some(seed?.network.clone()),
            1 => form.disk = Some(seed?.disk.clone()),
            2 if form.workload.is_some() && !self.ground.is_costly() => {
                form.clients = Some(seed?.cluster.clients().count() as u32);
            }
            2 | 3
                if span < (self.ground.span() * 12).max(self.ground.earliest_end().since(Time::ZERO) * 4) =>
            {
                let at = if is_storm { timeline.chaos } else { start + scaled(span, draws.below(1001)) };
                form.insert(at, scaled(span, factor / if is_storm { 2 } else { 8 }).rough());
            }
            4..=6 if is_storm && count < FAULTS => {
                let PlannedFault { at, until, after, inject, .. } =
                    self.lent(*draws.pick(&self.everyday)?, draws)?;
                let lasts = until.since(at).rough().min(span);
                let every = (span / draws.between(2, 24)).rough().max(lasts);
                form.repeated.push(Repeated {
                    at: timeline.warm_up.max(start),
                    every,
                    random: true,
                    lasts,
                    after,
                    inject,
                });
            }
            4..=5 if !is_storm => {
                let triggers = form.triggers().count().max(1) as u64;
                let trigger = form.triggers().nth(draws.below(triggers) as usize)?;
                *trigger = trigger.clone().delayed(scaled(trigger.delay(), factor).rounded());
            }
            _ => self.change_fault(form, draws.below(count.max(1) as u64) as usize, factor, draws)?,
        }
        self.is_usual(form).then_some(())
    }

    /// Whether no kind of fault is more frequent than in a seed, or than in the first storms.
    fn is_usual(&self, form: &Form) -> bool {
        let rounds = |it: &Repeated| {
            form.timeline
                .map_or(0, |all| all.chaos.max(it.at).since(it.at).as_nanos() / it.every.as_nanos().max(1))
        };
        let is_usual = |kind: Kind| {
            let most = self
                .kinds
                .get(&kind)
                .map_or(0, |it| it.count)
                .max(ROUNDS.1 * self.ground.plan().faults.len() as u64)
                .min(REPETITIONS);
            form.repeated.iter().filter(|it| it.inject.kind() == kind).map(rounds).sum::<u64>() <= most
        };
        form.repeated.iter().all(|it| is_usual(it.inject.kind()))
    }

    /// `index` counts the repeated faults first.
    fn change_fault(&self, form: &mut Form, index: usize, factor: u64, draws: &mut Draws) -> Option<()> {
        let (choice, heal, start) = (draws.below(8), form.timeline?.heal, self.ground.start());
        let Some(it) = form.repeated.get_mut(index) else {
            let index = index - form.repeated.len();
            let it = form.faults.get_mut(index).filter(|it| !has_fixed_length(it))?;
            let mut lasts = it.until.since(it.at);
            match choice {
                0 => {
                    form.faults.remove(index);
                    return Some(());
                }
                1 if it.at > start => {
                    it.at = heal.min(start + scaled(it.at.since(start), draws.between(700, 1300)).rounded());
                }
                _ => self.vary((&mut it.inject, &mut it.after, &mut lasts), factor, draws)?,
            }
            it.until = heal.min(it.at + lasts);
            return Some(());
        };
        match choice {
            0 => drop(form.repeated.remove(index)),
            // The same fault all the time, or at least half of it.
            2 => {
                it.every = scaled(it.lasts, draws.between(1000, 2500)).rough().max(it.lasts);
                it.at = it.at.min(form.timeline?.warm_up.max(start));
            }
            1 => {
                it.every = scaled(it.every, factor.max(250)).rough().min(heal.since(Time::ZERO));
                (it.lasts, it.random) = (it.lasts.min(it.every), true);
            }
            _ => {
                self.vary((&mut it.inject, &mut it.after, &mut it.lasts), factor, draws)?;
                it.lasts = it.lasts.min(it.every);
            }
        }
        Some(())
    }

    fn vary(
        &self,
        (inject, after, lasts): (&mut Fault, &mut Option<Trigger>, &mut Duration),
        factor: u64,
        draws: &mut Draws,
    ) -> Option<()> {
        let (longest, other) = (self.kinds.get(&inject.kind())?.longest, self.lent(inject.kind(), draws)?);
        let own = inject.targets();
        let aim = |fault: &mut Fault, targets: Vec<Target>| {
            fault.targets_mut().into_iter().zip(targets).for_each(|(it, new)| *it = new);
        };
        match draws.below(6) {
            0 | 1 => *lasts = scaled(*lasts, factor).rough().min(longest.max(*lasts)),
            2 => *after = other.after,
            3 => aim(inject, other.inject.targets()),
            _ => {
                *inject = other.inject;
                aim(inject, own);
            }
        }
        Some(())
    }

    fn lent(&self, kind: Kind, draws: &mut Draws) -> Option<PlannedFault> {
        draws.pick(&self.kinds.get(&kind)?.faults).filter(|it| !is_bounded(&it.inject)).cloned()
    }
}

/// Ends the chaos phase of a storm earlier. Its later phases keep their lengths.
fn shorten(form: &mut Form, chaos: Time) -> Option<()> {
    let old = form.timeline.filter(|it| it.warm_up < chaos && chaos < it.chaos)?.chaos;
    form.repeated.retain(|it| it.at < chaos);
    form.retime(&|at| if at < old { at.min(chaos) } else { chaos + at.since(old) });
    form.slack = form.slack.min((chaos.since(Time::ZERO) / 8).rough());
    Some(())
}
