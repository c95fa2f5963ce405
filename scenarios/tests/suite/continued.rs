//! A copy of a run that continues with another plan equals the run of that plan from the start.

use stormglass::core::random::{CausalId, Draws, Purpose, Seed};
use stormglass::core::time::{Duration, Time};
use stormglass::plan::engine::Tracing;
use stormglass::plan::plan::Plan;
use stormglass_scenarios::{library, registry, systems};
use stormglass_subject::FinishedRun;

const STORMS: [&str; 6] = [
    "raft/storm",
    "lock/storm",
    "quorum/storm",
    "failover/storm",
    "two-phase-commit/storm",
    "changes/canary",
];

/// One random edit of the kinds that the minimizer makes, and of their opposites.
fn edit(plan: &mut Plan, draws: &mut Draws) {
    let from = Time::from_nanos(draws.below(plan.timeline.end.as_nanos()));
    let (fault, by) =
        (plan.faults.partition_point(|it| it.at < from), Duration::from_millis(draws.below(500)));
    match draws.below(8) {
        0 => plan.faults.retain(|it| it.at < from || draws.below(2) == 0),
        1 => plan.operations.retain(|it| it.at < from || draws.below(2) == 0),
        2 => plan.operations.retain(|it| it.at < from),
        3 => plan.faults.iter_mut().skip(fault).for_each(|it| it.after = None),
        4 => plan.faults.iter_mut().skip(fault).for_each(|it| it.until = it.until.min(it.at + by)),
        5 => plan.quiet_end = !plan.quiet_end,
        _ => {
            let line = &mut plan.timeline;
            let phases =
                [&mut line.warm_up, &mut line.chaos, &mut line.heal, &mut line.settle, &mut line.end];
            let faults = plan.faults.iter_mut().skip(fault).flat_map(|it| [&mut it.at, &mut it.until]);
            let times =
                phases.into_iter().chain(faults).chain(plan.operations.iter_mut().map(|it| &mut it.at));
            times.filter(|time| **time >= from).for_each(|time| *time += by);
        }
    }
}

fn all_of(run: &FinishedRun) -> String {
    let FinishedRun {
        digest,
        stats,
        verdicts,
        figures,
        counts,
        injected_faults,
        downs,
        leadership,
        recovery,
        ..
    } = run;
    format!(
        "{digest:?}\n{stats:?}\n{verdicts:?}\n{figures:?}\n{counts:?}\n{injected_faults:?}\n{downs:?}\n{leadership:?}\n{recovery:?}\n{:?}",
        run.history.outline()
    )
}

#[test]
#[ignore = "takes many runs: just long-test"]
fn long_a_continued_copy_equals_a_run_from_the_start() {
    let (registry, systems, mut continued) = (registry(), systems(), 0);
    for name in STORMS {
        let case = library().load(name, &registry).unwrap().case(&registry).unwrap();
        for seed in (0..20).map(Seed) {
            let draws = &mut Draws::new(CausalId::root(seed, Purpose::Nemesis), Purpose::Nemesis);
            let mut plans = [(); 2].map(|()| Plan::clone(&case.start(seed).unwrap().0));
            let edited = draws.below(2) as usize;
            (0..draws.between(1, 2)).for_each(|_| edit(&mut plans[edited], draws));
            let until = plans[0].agrees_until(&plans[1]).min(plans[0].timeline.end);
            let [one, other] = plans.map(std::sync::Arc::new);
            let system = systems
                .iter()
                .find(|it| it.name == one.system)
                .unwrap()
                .configure(one.configuration())
                .unwrap();
            let mut run = system.start(&one, Tracing::Off);
            if until == Time::ZERO {
                assert!(run.continue_with(&other).is_err(), "{name}, seed {seed}");
                continue;
            }
            // Half of the copies are made just before the plans differ.
            let last = until.as_nanos() - 1;
            run.run_until(Time::from_nanos(if draws.below(2) == 0 { last } else { draws.below(last + 1) }));
            let mut copy = run.copy();
            copy.continue_with(&other).unwrap();
            let whole = all_of(&system.start(&other, Tracing::Off).finish());
            for (continued, whole) in all_of(&copy.finish()).lines().zip(whole.lines()) {
                assert_eq!(continued, whole, "{name}, seed {seed}, until {until}");
            }
            continued += 1;
            run.advance_to(until);
            assert_eq!(run.continue_with(&other).is_err(), until == one.agrees_until(&other));
        }
    }
    assert!(continued > 90, "{continued}");
}
