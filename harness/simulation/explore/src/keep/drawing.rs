//! Draws the plans of a form.

use std::sync::Arc;

use stormglass_core::cluster::Cluster;
use stormglass_core::numbered::sort_by_number;
use stormglass_core::random::{CausalId, Draws, Purpose, Seed, mix};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::kind::Kind;
use stormglass_plan::plan::{Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Phases, Scenario};
use stormglass_plan::workload::Workload;

use super::form::{Form, REPETITIONS, Repeated};
use super::ground::Ground;
use crate::prepare::{Trial, check_plan};

/// Repeated faults have ids from here on, above those that a nemesis draws and below those of written faults.
const REPEATED_IDS: u64 = 900_000;

/// Most seeds have only some kinds of faults. If a failure needs few, this many are drawn in search of one that has them all.
const TRIES: u64 = 8;

/// Which plan of a form.
#[derive(Clone, Copy, Debug)]
pub(super) struct Variant {
    pub(super) number: u64,
    /// For real programs. Boot 0 is that of the exact plan.
    pub(super) boot: u64,
}

impl Ground {
    pub(super) fn draw(&self, form: &Form, variant: Variant) -> Result<Trial, Problem> {
        let draws = &mut Draws::new(
            CausalId::root(self.plan().seed, Purpose::Nemesis).child(variant.number),
            Purpose::Nemesis,
        );
        let seed = Seed(draws.next() >> 33);
        let mut trial = match &form.seeds_with {
            Some(kinds) => self.seed_with(kinds, seed)?,
            None => {
                let mut plan = self.plan_of(self.retimed(form, draws), seed, draws)?;
                if let Some(boot) = plan.boot.as_mut().filter(|_| variant.boot > 0) {
                    boot.seed = Seed(mix(boot.seed.0, variant.boot) >> 33);
                }
                checked(&self.exact, plan)?
            }
        };
        let listing = self.scenario.as_ref().filter(|_| !self.is_known);
        trial.setup.known = listing.map(|it| it.setup.known.clone()).unwrap_or_default();
        Ok(trial)
    }

    /// The plan of a form with the seed of the exact plan, and with the times as they are written.
    pub(super) fn unvaried(&self, form: &Form) -> Result<Trial, Problem> {
        let draws = &mut Draws::new(CausalId::from_u64(0), Purpose::Nemesis);
        checked(&self.exact, self.plan_of(form.clone(), self.plan().seed, draws)?)
    }

    fn retimed(&self, form: &Form, draws: &mut Draws) -> Form {
        let (mut form, start) = (form.clone(), self.start());
        let stretch = form.stretch.map_or(0, |it| it.of(1000));
        form.scale(start, draws.between(1000 - stretch / 2, 1000 + stretch));
        // What waits from the start of the run must not miss its first events.
        form.insert(start.max(Time::from_nanos(1)), up_to(form.slack, draws));
        form
    }

    fn plan_of(&self, form: Form, seed: Seed, draws: &mut Draws) -> Result<Plan, Problem> {
        let mut plan = self.plan().clone();
        (plan.seed, plan.names, plan.order, plan.faults) = (seed, form.names, form.order, form.faults);
        (plan.operations, plan.waits) = Default::default();
        plan.timeline = form.timeline.unwrap_or(plan.timeline);
        plan.disk.sync = form.disk.map_or(plan.disk.sync, |it| it.sync);
        if let Some(network) = form.network {
            (plan.network, plan.quiet_end) = (network, true);
        }
        if let Some(clients) = form.clients {
            plan.cluster = Cluster::new(plan.cluster.nodes().iter().copied(), clients);
        }
        form.operations.into_iter().for_each(|line| line.add_to(&mut plan));

        plan.boot.iter_mut().for_each(|boot| boot.until = boot.until.min(plan.timeline.heal));
        if let Some(workload) = form.workload {
            plan.problems().into_iter().next().map_or(Ok(()), Err)?;
            plan.operations = self.operations(workload, &plan)?;
        }
        let first = plan
            .faults
            .iter()
            .filter(|it| it.timed().is_none())
            .map(|it| it.id + 1)
            .fold(REPEATED_IDS, u64::max);
        let repeated = form.repeated.iter().flat_map(|it| repetitions(it, plan.timeline, draws));
        plan.faults.extend(repeated.zip(first..).map(|(mut fault, id)| {
            fault.id = id;
            fault
        }));
        sort_by_number(&mut plan.faults, |it| it.at.as_nanos());
        Ok(plan)
    }

    /// The operations of a workload. There are none during a boot, so that runs can share it.
    fn operations(&self, workload: Workload, plan: &Plan) -> Result<Vec<PlannedOperation>, Problem> {
        let Timeline { chaos, heal, settle, end, .. } = plan.timeline;
        let first = plan.boot.as_ref().map_or(Time::ZERO, |boot| boot.until.min(chaos));
        let mut scenario = Scenario::named(&plan.scenario).system(&plan.system).workload(workload);
        match &plan.topology {
            Some(topology) => scenario.topology = Some(topology.clone()),
            None => {
                scenario = scenario
                    .nodes(plan.cluster.nodes().len() as u32)
                    .clients(plan.cluster.clients().count() as u32);
            }
        }
        let finish = end.since(settle).max(Duration::from_millis(1));
        scenario.phases = Phases {
            warm_up: Duration::ZERO,
            chaos: chaos.since(first),
            idle: heal.since(chaos),
            settle: settle.since(heal),
            finish,
        };
        let mut operations = self.exact.system.draw(&scenario, plan.seed)?.operations;
        operations.iter_mut().for_each(|it| it.at += first.since(Time::ZERO));
        operations.retain(|it| it.at <= end);
        Ok(operations)
    }

    /// A seed of the scenario, which assumes no more than the exact plan.
    fn seed_with(&self, kinds: &[Kind], seed: Seed) -> Result<Trial, Problem> {
        let scenario =
            self.scenario.as_ref().ok_or_else(|| Problem::new("seeds-with", "the scenario is missing"))?;
        let has_all = |it: &Trial| {
            kinds.iter().all(|&kind| it.plan.faults.iter().any(|fault| fault.inject.kind() == kind))
        };
        let draw = |later: u64| scenario.draw(&scenario.source, Seed(seed.0 + later));
        let tries = if kinds.len() <= 3 { TRIES } else { 0 };
        let mut drawn =
            (0..tries).filter_map(|later| draw(later).ok()).find(has_all).map_or_else(|| draw(0), Ok)?;
        let (exact, needed) = (self.plan(), self.exact.assumptions());
        let mut plan =
            drawn.without(&Vec::from_iter(drawn.unpromised().into_iter().filter(|it| !needed.contains(it))));
        plan.faults.retain(|it| {
            it.timed().is_some()
                || it.operations > 0
                || plan.outages.is_some()
                || kinds.contains(&it.inject.kind())
        });
        (plan.bug, plan.checks, plan.expect) =
            (exact.bug.clone(), exact.checks.clone(), exact.expect.clone());
        (plan.engine, drawn.setup.engine) = (exact.engine.clone(), self.exact.setup.engine.clone());
        let drawn = drawn.checked_by(exact.checks.clone());
        if self.scenario().is_some_and(|it| it.modes.is_empty())
            && plan.cluster.nodes().len() == exact.cluster.nodes().len()
        {
            // The failure may need its drawn settings. The steps of operators stay as they are written.
            let mut same = plan.clone();
            same.params.extend(exact.params.clone().into_iter().filter(|(key, _)| key != "change"));
            return checked(&drawn, same).or_else(|_| checked(&drawn, plan));
        }
        checked(&drawn, plan)
    }
}

pub(super) fn checked(like: &Trial, plan: Plan) -> Result<Trial, Problem> {
    plan.problems().into_iter().next().map_or(Ok(()), Err)?;
    let trial = like.with_plan(Arc::new(plan))?;
    check_plan(&trial.setup.subject, &*trial.system, &trial.plan)?;
    crate::prepare::check_engine(&trial, true).map(|()| trial)
}

fn repetitions(repeated: &Repeated, timeline: Timeline, draws: &mut Draws) -> Vec<PlannedFault> {
    let Repeated { at, every, random, lasts, ref after, ref inject } = *repeated;
    let spread = if random { every.saturating_sub(lasts) } else { Duration::ZERO };
    let times = (0..REPETITIONS).map(|round| at + every * round + up_to(spread, draws));
    let fault = |at: Time| {
        let mut fault = PlannedFault::new(0, at, timeline.heal.min(at + lasts), inject.clone());
        fault.after.clone_from(after);
        fault
    };
    times.take_while(|&at| at < timeline.chaos).map(fault).collect()
}

fn up_to(span: Duration, draws: &mut Draws) -> Duration {
    Duration::from_micros(draws.between(0, span.as_nanos() / 1000))
}
