//! Draws a plan from a scenario and a seed. All choices that are made before a run are made here.

mod scripted;

use stormglass_core::facts::Facts;
use stormglass_core::numbered::sort_by_key;
use stormglass_core::operating_system::HasOperatingSystem;
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::settings::DrawnSetting;
use stormglass_core::sorted::SortedSet;
use stormglass_core::system::{Role, System};
use stormglass_core::time::{Duration, Time};

use crate::boot::{self, Boot};
use crate::nemesis::{FaultSource, Features, Participants, Storm, end_of, forgetting};
use crate::plan::{Plan, PlannedFault, TIMED, Timeline};
use crate::problem::Problem;
use crate::scenario::{Phases, Repeat, Scenario, TimedFault};
use crate::workload::{DrawnOperations, Operations, Schedule};
use crate::{buggify, environment, random};

/// What a system declares that influences plans.
struct Declared<'s> {
    settings: Vec<DrawnSetting>,
    mixed_settings: Vec<DrawnSetting>,
    /// Whether a node of the system can be a leader. `true` if the system declares no roles.
    leaders: bool,
    /// Whether its messages have checksums.
    checksums: bool,
    has_conditions: bool,
    buggify_points: Vec<&'static str>,
    facts: Facts,
    /// For a number of nodes, how many copies it survives losing, and its recovery time.
    survives: &'s dyn Fn(usize) -> usize,
    recovers_within: &'s dyn Fn(usize) -> Option<Duration>,
}

/// Draws a plan for any system with these operations. Equal arguments give equal plans on every platform.
///
/// # Errors
/// The first of [`Scenario::problems`], or a workload that does not match the operations.
pub fn plan<O: Operations>(scenario: &Scenario, seed: Seed) -> Result<Plan, Problem> {
    let declared = Declared {
        settings: Vec::new(),
        mixed_settings: Vec::new(),
        leaders: true,
        checksums: false,
        has_conditions: false,
        buggify_points: Vec::new(),
        facts: Facts::default(),
        survives: &|_| 1,
        recovers_within: &|_| None,
    };
    draw(scenario, seed, &declared, draw_operations::<O>)
}

/// Draws a plan for this system, which already has the settings of the scenario. Its other settings are drawn from the ranges that the
/// system declares, and faults only target roles that it has.
///
/// # Errors
/// As [`plan`].
pub fn plan_for<S: System>(system: &S, scenario: &Scenario, seed: Seed) -> Result<Plan, Problem>
where
    S::Op: Operations,
{
    let roles = system.configured_roles();
    let leaders = roles.is_empty() || roles.contains(&Role::LEADER);
    let declared = Declared {
        settings: system.drawn_settings(),
        mixed_settings: system.mixed_settings(),
        leaders,
        checksums: system.checksum().is_some(),
        has_conditions: S::HAS_OS && !system.conditions().is_empty(),
        buggify_points: system.buggify_points(),
        facts: Facts::of::<S>(),
        survives: &|nodes| system.survives(nodes),
        recovers_within: &|nodes| system.recovers_within(nodes, 0),
    };
    draw(scenario, seed, &declared, draw_operations::<S::Op>)
}

/// The only step that depends on the type of operations. All others are compiled once, not for each system.
type DrawOperations =
    fn(&Scenario, (Seed, Option<&Boot>), &Storm, u32, &[PlannedFault]) -> Result<DrawnOperations, Problem>;

fn draw_operations<O: Operations>(
    scenario: &Scenario,
    (seed, boot): (Seed, Option<&Boot>),
    storm: &Storm,
    clients: u32,
    faults: &[PlannedFault],
) -> Result<DrawnOperations, Problem> {
    let timeline = storm.phases.timeline();
    let mut schedule = Schedule::<O>::new(seed, boot, &timeline, storm, clients, faults);
    if let Some(workload) = &scenario.workload {
        O::draw(workload, &mut schedule)?;
    }
    schedule.into_operations()
}

fn draw(
    scenario: &Scenario,
    seed: Seed,
    system: &Declared<'_>,
    draw_operations: DrawOperations,
) -> Result<Plan, Problem> {
    let mut scenario = scenario.clone();
    if let Some(problem) = scenario.problems().into_iter().next() {
        return Err(problem);
    }
    scenario.draw_modes(seed, system.facts);
    scripted::prepare(&mut scenario);
    let scenario = &scenario;
    let storm = &mut Storm::draw(scenario, seed, system.facts);
    let cluster = environment::cluster(&storm.members, seed);
    let recovery = (system.recovers_within)(cluster.nodes().len());
    storm.outlast(recovery);
    storm.test_promise(scenario, seed, recovery);
    let is_disturbed = boot::is_disturbed(scenario, seed, system.facts);
    if is_disturbed {
        storm.phases.chaos += std::mem::take(&mut storm.phases.warm_up);
    }
    let drawn_for = storm.clone();
    scripted::widen(storm, scenario);
    let mut timeline = storm.phases.timeline();
    let clients = cluster.clients().count() as u32;
    let mut faults = timed_faults(&scenario.faults, seed, &timeline);
    let mut changes = scenario.changes.clone();
    if let Some(nemesis) = &scenario.nemesis {
        let nodes = cluster.nodes().len() as u32;
        // Without checksums, only a scenario that names `corrupt` gets it.
        let features = Features { wire: scenario.wire && system.checksums, ..scenario.features() };
        let Declared { leaders, facts, survives, has_conditions, .. } = *system;
        let may_lose_a_copy = !scenario.budget.is_declared() || survives(nodes as usize) > 0;
        let participants =
            Participants { nodes, clients, leaders, facts, has_conditions, may_lose_a_copy, features };
        let kinds = &nemesis.kinds_for(&participants);
        let (nodes, times) = (cluster.nodes(), drawn_for.phases.timeline());
        let source =
            FaultSource { kinds, nemesis, seed, storm: &drawn_for, timeline: times, participants, nodes };
        let mut drawn = source.draw();
        forgetting::complete(storm, scenario, &mut drawn);
        timeline = storm.phases.timeline();
        faults.extend(drawn);
        if scenario.script.is_none() {
            source.roll_out(scenario, &system.mixed_settings, &mut changes);
        }
    }
    if let (Some(outages), Some(topology)) = (scenario.outages, &scenario.topology) {
        faults.extend(outages.draw(topology, seed, &timeline));
    }
    sort_by_key(&mut faults, |fault| (fault.at, fault.id));
    if is_disturbed {
        boot::disturb(&mut faults, seed);
        sort_by_key(&mut faults, |fault| (fault.at, fault.id));
    }
    let calm_until = faults.first().map_or(timeline.warm_up, |fault| fault.at.min(timeline.warm_up));
    let boot = boot::draw(scenario, seed, system.facts, calm_until);
    let (operations, changed) = draw_operations(scenario, (seed, boot.as_ref()), storm, clients, &faults)?;
    for (fault, count) in changed {
        faults[fault].operations = count;
    }
    let network = environment::network(scenario, seed);
    let has_storm = environment::has_storm(scenario);
    let points = if has_storm { buggify::draw(&system.buggify_points, seed) } else { Vec::new() };
    let mut plan = Plan {
        scenario: scenario.name.clone(),
        system: scenario.system.clone(),
        bug: scenario.bug.clone(),
        engine: scenario.engine.clone(),
        seed,
        boot,
        params: environment::settings(scenario, &system.settings, storm, seed),
        buggify: points.into_iter().map(|(point, rate)| (point.to_owned(), rate)).collect(),
        quiet_end: scenario.network.is_none() && network.link.loses_or_reorders(),
        changes,
        network,
        disk: environment::disk(scenario, seed),
        wire: scenario.wire,
        budget: scenario.budget,
        topology: scenario.topology.clone(),
        availability: scenario.availability.clone(),
        checks: scenario.checks.clone(),
        outages: scenario.outages,
        expect: None,
        limits: scenario.limits,
        cluster,
        timeline,
        faults,
        operations,
        order: Vec::new(),
        waits: Default::default(),
        names: Default::default(),
        script: None,
    };
    scripted::complete(&mut plan, scenario, drawn_for.phases.chaos);
    let is_free = scenario.network.is_none() && scenario.phases.finish == Phases::default().finish;
    if system.facts.has_operating_system && has_storm && is_free && scenario.availability.is_none() {
        plan.timeline.end = plan.timeline.end.max(end_of_final_reads(&plan));
    }
    Ok(plan)
}

/// A seed can draw many keys and a slow network. Each final read then still gets the time for two slow round trips.
fn end_of_final_reads(plan: &Plan) -> Time {
    let Timeline { settle, end, .. } = plan.timeline;
    let first = settle + end.since(settle) / 2;
    let reads = || plan.operations.iter().rev().take_while(|it| it.at >= first);
    let readers = SortedSet::from_iter(reads().map(|it| it.client)).len();
    first + plan.network.link.latency.longest() * 4 * reads().count().div_ceil(readers.max(1)) as u64
}

/// The faults at fixed times. A repeated fault becomes several.
fn timed_faults(faults: &[TimedFault], seed: Seed, timeline: &Timeline) -> Vec<PlannedFault> {
    let mut planned = Vec::new();
    for (index, fault) in faults.iter().enumerate() {
        let begins = match fault.repeat {
            Some(repeat) if repeat.random => poisson_times(fault.at, repeat, index, seed),
            _ => fault.begins().collect(),
        };
        for (repetition, at) in begins.into_iter().enumerate() {
            planned.push(PlannedFault {
                id: TIMED * (index as u64 + 1) + repetition as u64,
                at,
                after: fault.after.clone(),
                ends_after: None,
                operations: 0,
                until: end_of(at, fault.lasts, fault.inject.kind(), timeline.heal),
                inject: fault.inject.clone(),
            });
        }
    }
    planned
}

/// The times at which the timed fault with this index begins, if the gaps are exponentially distributed.
fn poisson_times(from: Time, repeat: Repeat, index: usize, seed: Seed) -> Vec<Time> {
    let mut draws = random::draws(seed, Purpose::Nemesis, &format!("fault[{index}].repeat"));
    let mut times = Vec::new();
    let mut periods = random::exponential(&mut draws);
    while periods < f64::from(repeat.times) {
        times.push(from + Duration::from_nanos((repeat.every.as_nanos() as f64 * periods) as u64));
        periods += random::exponential(&mut draws);
    }
    times
}
