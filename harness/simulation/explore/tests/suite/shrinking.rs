//! Tests the minimizer with artificial predicates: the result always fails, is never larger, and contains nothing that
//! can be removed alone.
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};

use proptest::prelude::*;
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::{Seed, mix};
use stormglass_core::time::{Duration, Time};
use stormglass_explore::shrink::{
    Attempt, Change, Effort, EndReason, Finding, Options, Signature, Size, Smallest, Trial, shrink,
};
use stormglass_plan::kind::Kind;
use stormglass_plan::nemesis::{Nemesis, Shape};
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Kv;

/// The default cost of a run.
const WORK: u64 = 50_000;

/// Fails if the predicate returns `true`. Each run has the given cost.
struct When<F>(F, u64);

impl<F: Fn(&Plan) -> bool + Sync> Trial for When<F> {
    fn attempt(&self, plan: &Arc<Plan>) -> Attempt {
        assert_eq!(plan.problems(), [], "only valid plans run");
        let signature = Signature { check: "toy".to_owned(), shape: "it failed".to_owned() };
        let finding = (self.0)(plan).then(|| Finding {
            signature,
            at: None,
            conflicting: Vec::new(),
            invoked: Vec::new(),
            injected_faults: Vec::new(),
        });
        Attempt { finding, work: self.1 }
    }
}

fn drawn(seed: u64) -> Plan {
    let scenario = Scenario::named("toy/storm").about("A property holds.").system("toy");
    let scenario = scenario.nodes(3..=5).clients(2..=4).workload(Kv { rate: 20, ..Kv::default() });
    stormglass_plan::plan::<KvOp>(&scenario.nemesis(Nemesis::default()).shapes([Shape::Spread]), Seed(seed))
        .unwrap()
}

fn minimized(jobs: usize, work: u64, seed: u64, fails: impl Fn(&Plan) -> bool + Sync) -> Option<Smallest> {
    let stop = AtomicBool::new(false);
    let effort = Effort::times(if work == WORK { 1_000 } else { 1 }).unwrap();
    shrink(&When(fails, work), drawn(seed), &Options { effort, jobs, stop: &stop, watch: &|_| {} })
}

fn ids(plan: &Plan) -> BTreeSet<u64> {
    plan.operations.iter().map(|operation| operation.id).collect()
}

/// A plan that does not fail is not minimized. A plan that always fails becomes almost empty.
#[test]
fn a_failure_that_needs_nothing_becomes_an_empty_plan() {
    assert_eq!(minimized(1, WORK, 1, |_| false), None);
    let Smallest { plan, ended, .. } = minimized(1, WORK, 1, |_| true).unwrap();
    let Size { operations, faults, nodes, clients, span } = Size::of(&plan);
    assert_eq!((operations, faults, nodes, clients, ended), (0, 0, 1, 0, EndReason::Minimal));
    assert!(span < Duration::from_millis(100), "{span}");
    assert!(plan.network.link.loss.is_zero() && plan.network.link.duplicate.is_zero());
}

/// The failure needs two operations, one kind of fault and three nodes.
#[test]
fn exactly_what_is_needed_is_left() {
    let whole = drawn(3);
    let kind = whole.faults[4].inject.kind();
    let needed: BTreeSet<u64> = [whole.operations[7].id, whole.operations[90].id].into();
    let fails = |plan: &Plan| {
        needed.is_subset(&ids(plan))
            && plan.faults.iter().any(|fault| fault.inject.kind() == kind)
            && plan.cluster.nodes().len() >= 3
    };
    let Smallest { plan, ended, .. } = minimized(2, WORK, 3, fails).unwrap();
    assert_eq!(ids(&plan), needed);
    assert_eq!(plan.faults.iter().map(|fault| fault.inject.kind()).collect::<Vec<Kind>>(), [kind]);
    assert_eq!(
        (plan.cluster.nodes().len(), plan.cluster.clients().count(), ended),
        (3, 1, EndReason::Minimal)
    );
    let change = Change { before: Size::of(&whole), after: Size::of(&plan) }.to_string();
    assert!(change.contains(" operations → 2, ") && change.contains(" faults → 1, "), "{change}");
}

/// The failure needs a fault that lasts a second, and an operation two seconds after it. These times remain.
#[test]
fn times_become_as_short_as_possible() {
    let gap = |plan: &Plan| {
        let mut long =
            plan.faults.iter().filter(|fault| fault.until.since(fault.at) >= Duration::from_secs(1));
        let later =
            |at: Time| plan.operations.iter().any(|operation| operation.at >= at + Duration::from_secs(2));
        long.any(|fault| later(fault.until))
    };
    let seed = (0..).find(|&seed| gap(&drawn(seed))).unwrap();
    let plan = minimized(1, WORK, seed, gap).unwrap().plan;
    assert_eq!((plan.faults.len(), plan.operations.len()), (1, 1));
    let needed = Duration::from_secs(3);
    assert!(plan.timeline.end.since(Time::ZERO) < needed + needed / 4, "{}", plan.timeline.end);
}

/// If runs are expensive, few candidates run. The result is not larger than before, and reports that the effort is
/// spent.
#[test]
fn a_spent_effort_ends_the_search_and_is_reported() {
    let plan = drawn(5);
    for (work, runs) in [(1_000_000, 48), (8_000_000, 34)] {
        let calls = AtomicU64::new(0);
        let smallest = minimized(1, work, 5, |plan| {
            calls.fetch_add(1, Relaxed);
            plan.operations.len() > 50
        });
        let smallest = smallest.unwrap();
        assert_eq!((smallest.runs, smallest.ended), (runs, EndReason::Spent));
        assert_eq!(calls.into_inner(), runs);
        assert!(smallest.plan.operations.len() <= plan.operations.len());
    }
}

/// The run needs two milliseconds. One pass rounds them up, and another one cuts the rest off again.
#[test]
fn the_search_ends_when_it_has_nothing_left_to_gain() {
    let (own, runs) = (drawn(1_000).seed, std::sync::Mutex::new(Vec::new()));
    let smallest = minimized(1, 100, own.0, |plan| {
        if plan.seed == Seed(7) {
            let mut runs = runs.lock().unwrap();
            assert!(!runs.contains(plan), "a candidate has run twice under another seed");
            runs.push(plan.clone());
        }
        plan.timeline.end >= Time::ZERO + Duration::from_millis(2)
    });
    let Smallest { runs, ended, .. } = smallest.unwrap();
    assert!(runs < 2_000 && ended == EndReason::Minimal, "{runs} runs, {ended:?}");
}

/// If the search is stopped, it returns the best plan so far.
#[test]
fn a_stopped_search_returns_the_best_plan_so_far() {
    let (runs, stop) = (AtomicU64::new(0), AtomicBool::new(false));
    let fails = |plan: &Plan| {
        stop.store(runs.fetch_add(1, Relaxed) >= 5, Relaxed);
        plan.operations.len() >= 3
    };
    let options = Options { effort: Effort::DEFAULT, jobs: 1, stop: &stop, watch: &|_| {} };
    let smallest = shrink(&When(fails, WORK), drawn(5), &options).unwrap();
    assert_eq!(smallest.ended, EndReason::Stopped);
    assert!((3..drawn(5).operations.len()).contains(&smallest.plan.operations.len()));
}

/// An arbitrary predicate that always gives the same result for the same plan.
fn whim(salt: u64, plan: &Plan) -> u64 {
    let text = format!("{:?}", (&plan.faults, ids(plan), &plan.cluster, plan.seed));
    text.bytes().fold(salt, |hash, byte| mix(hash, u64::from(byte)))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// For any predicate, the result fails, is not larger in any respect, and does not depend on the number of jobs.
    #[test]
    fn the_result_fails_is_no_larger_and_does_not_depend_on_threads(salt in any::<u64>(), rare in 2_u64..12) {
        let whole = drawn(salt % 50);
        let fails = |plan: &Plan| *plan == whole || whim(salt, plan).is_multiple_of(rare);
        let [one, three] = [1, 3].map(|jobs| minimized(jobs, 5_400, salt % 50, fails).unwrap());
        prop_assert_eq!(&one, &three);
        prop_assert!(fails(&one.plan));
        let (before, after) = (Size::of(&whole), Size::of(&one.plan));
        prop_assert!(after.operations <= before.operations && after.faults <= before.faults);
        prop_assert!(after.nodes <= before.nodes && after.clients <= before.clients && after.span <= before.span);
    }

    /// If the failure needs only certain faults and operations, exactly those are left.
    #[test]
    fn needed_faults_and_operations_are_all_that_is_left(seed in 0_u64..40, indices in prop::collection::vec(0_usize..1000, 1..6)) {
        let whole = drawn(seed);
        let operations: BTreeSet<u64> = indices.iter().map(|index| whole.operations[index % whole.operations.len()].id).collect();
        let faults: BTreeSet<u64> = indices.iter().skip(1).map(|index| whole.faults[index % whole.faults.len()].id).collect();
        let of = |plan: &Plan| plan.faults.iter().map(|fault| fault.id).collect::<BTreeSet<u64>>();
        let fails = |plan: &Plan| operations.is_subset(&ids(plan)) && faults.is_subset(&of(plan));
        let smallest = minimized(2, WORK, seed, fails).unwrap();
        prop_assert_eq!((ids(&smallest.plan), of(&smallest.plan)), (operations, faults));
        prop_assert_eq!(smallest.ended, EndReason::Minimal);
    }
}
