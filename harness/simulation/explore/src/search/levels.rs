//! Runs the calm run of a round and its tries, in their order.

use std::sync::Arc;

use stormglass_core::numbered::sort_by_key;
use stormglass_core::random::mix;
use stormglass_core::sorted::{SortedMap, SortedSet};
use stormglass_core::time::Duration;
use stormglass_plan::engine::Tracing;
use stormglass_plan::plan::Timeline;

use crate::explain::audit::run_catching_panics;
use crate::explain::settling::is_timeless;
use crate::prepare::search::{Address, Outcome, Round};
use crate::prepare::{Case, PlanSource, Trial, Watch};
use crate::report::{Level, Remarks, SearchCounts};

/// Of real programs, tries share a copy of the calm run if their points lie within this time.
const SHARED: Duration = Duration::from_millis(250);

impl Round {
    pub(super) fn begin(case: &Case, base: u64) -> Option<Round> {
        let PlanSource::Scenario(scenario) = case.measured_source() else { return None };
        let (mut round, chaos) = Round::without_tries(case, scenario, base).ok()?;
        let mut plan = round.plan().clone();
        let Timeline { warm_up, .. } = plan.timeline;
        if plan.script.is_none() {
            let end = warm_up + chaos.min(plan.timeline.chaos.since(warm_up));
            plan.timeline = Timeline { warm_up, chaos: end, heal: end, settle: end, end };
            plan.operations.retain(|it| it.at < end);
        }
        let watch = Arc::new(Watch { pause: Some(warm_up), lists_from: Some(warm_up), ..Watch::default() });
        let surveyed = Trial { watch: Some(watch.clone()), ..round.calm.with_times(Arc::new(plan)) };
        let report = case.on_own_thread(|| run_catching_panics(&surveyed, Tracing::Off)).ok()?;
        // All tries would show the same failure, and hide those of the storms.
        round.fails = is_timeless(&surveyed, &report)
            && round.run(case, Address { base, first: None, second: None }).passed.is_none();
        if !round.fails {
            round.add_tries(watch.take_classes());
        }
        Some(round)
    }

    /// The try at a position, which it counts: first all with one fault, then those with two, and then the repeats.
    pub(super) fn at(&self, case: &Case, position: u64, counts: &mut SearchCounts) -> Option<Address> {
        let (position, first_level) = (usize::try_from(position).ok()?, &self.first[..self.first_level]);
        if position == 0 {
            let in_blocks = self.classes.iter().filter(|class| class.block.is_some());
            counts.points_left_out += in_blocks.map(|it| it.count - it.sightings.len() as u64).sum::<u64>();
            counts.rounds += 1;
        }
        if self.fails {
            return (position == 0).then_some(Address { base: self.base, first: None, second: None });
        }
        if position < first_level.len() {
            count(&mut counts.one_fault, position, &mut first_level.iter().map(|it| it.class as u64));
            return Some(Address { base: self.base, first: Some(position), second: None });
        }
        let (second, position) =
            (self.second.get_or_init(|| self.second_level(case)), position - first_level.len());
        if let Some(&(address, _)) = second.get(position) {
            count(&mut counts.two_faults, position, &mut second.iter().map(|it| it.1));
            return Some(address);
        }
        let first =
            Some(position - second.len() + first_level.len()).filter(|&first| first < self.first.len())?;
        counts.repeats += 1;
        Some(Address { base: self.base, first: Some(first), second: None })
    }

    /// Runs a try, unless it has run. If it has passed, returns what the sweep must mention.
    pub(super) fn passed(&self, case: &Case, address: Address) -> Option<Remarks> {
        match address.first.filter(|&first| first < self.first_level && address.second.is_none()) {
            Some(first) => self.outcome(case, first).passed.clone(),
            None => self.run(case, address).passed,
        }
    }

    /// After an edit of the system, a seed can name a try that does not exist. It then means another one.
    pub(super) fn trial(&self, case: &Case, address: Address) -> Option<Trial> {
        let Some(first) = address.first.and_then(|first| first.checked_rem(self.first.len())) else {
            let mut trial = Trial { setup: case.setup.clone(), ..self.calm.clone() };
            trial.setup.tried = Some(address.seed());
            return Some(trial);
        };
        let (mut plan, mut from) = (self.plan_of_first(first)?, self.plan().timeline.warm_up);
        let begins =
            plan.faults.iter().filter(|it| !self.plan().faults.contains(it)).map(|it| it.at).min()?;
        let mut lists_from = (first < self.first_level && plan.script.is_none()).then_some(begins);
        if let Some(second) = address.second.filter(|_| lists_from.is_some()) {
            let classes = &self.outcome(case, first).classes;
            let tries = self.tries(&plan, begins, classes);
            if let Some(&chosen) = second.checked_rem(tries.len()).map(|index| &tries[index]) {
                plan = self.plan_of(&plan, begins, classes, chosen)?;
            }
            lists_from = None;
        }
        from += SHARED * (begins.since(from).as_nanos() / SHARED.as_nanos());
        let mut trial = self.calm.with_times(Arc::new(plan));
        (trial.setup, trial.watch) =
            (case.setup.clone(), Some(Arc::new(Watch { pause: Some(from), lists_from, ..Watch::default() })));
        trial.setup.tried = Some(address.seed());
        Some(trial)
    }

    fn outcome(&self, case: &Case, first: usize) -> &Outcome {
        self.outcomes[first]
            .get_or_init(|| self.run(case, Address { base: self.base, first: Some(first), second: None }))
    }

    fn run(&self, case: &Case, address: Address) -> Outcome {
        let Some(trial) = self.trial(case, address) else { return Outcome::default() };
        let watch = trial.watch.clone().unwrap_or_default();
        let Ok((_, report)) = case.settled(trial, address.seed(), true) else { return Outcome::default() };
        let Some(report) = report.filter(|it| it.verdict.is_ok()) else { return Outcome::default() };
        let mut classes = watch.take_classes();
        classes.retain(|new| self.classes.iter().all(|known| known.key != new.key));
        classes.iter_mut().for_each(|class| class.sightings.truncate(2));
        Outcome { passed: Some(Remarks::of(&report)), classes }
    }

    /// A new class counts once for each recipe that leads to it. Those to which the fewest tries lead come first.
    fn second_level(&self, case: &Case) -> Vec<(Address, u64)> {
        let parents = || (0..self.first_level).map(|first| (first, &self.outcome(case, first).classes));
        let mut causes = SortedMap::<u64, u64>::new();
        parents()
            .flat_map(|(_, classes)| classes)
            .for_each(|class| *causes.entry(class.key).or_default() += 1);
        let (mut known, mut all) = (SortedSet::new(), Vec::new());
        for (first, classes) in parents().filter(|(_, classes)| !classes.is_empty()) {
            let Some(plan) = self.plan_of_first(first) else { continue };
            let harm = self.first[first].harm();
            let is_new = Vec::from_iter(classes.iter().map(|class| known.insert(mix(harm, class.key))));
            for (second, tried) in self
                .tries(&plan, plan.faults[0].at, classes)
                .into_iter()
                .enumerate()
                .filter(|(_, it)| is_new[it.class])
            {
                let (own, address) = (
                    classes[tried.class].key,
                    Address { base: self.base, first: Some(first), second: Some(second) },
                );
                // Each round takes another part of a long list.
                let order = (tried.rank(), causes[&own].ilog2() / 2, mix(self.base, address.seed().0));
                all.push((order, (address, mix(harm, own))));
            }
        }
        sort_by_key(&mut all, |(order, _)| *order);
        all.into_iter().map(|(_, tried)| tried).collect()
    }
}

/// Counts the try at a position of a level, whose tries have these classes.
fn count(level: &mut Level, position: usize, classes: &mut dyn Iterator<Item = u64>) {
    let classes = Vec::from_iter(classes.take(if position == 0 { usize::MAX } else { position + 1 }));
    if position == 0 {
        level.tries += classes.len() as u64;
        level.classes += SortedSet::from_iter(classes.iter().copied()).len() as u64;
    }
    level.tries_run += 1;
    level.classes_tried += u64::from(!classes[..position].contains(&classes[position]));
}
