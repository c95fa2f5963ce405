//! Minimizes a failing plan: finds the smallest plan that fails in the same way.
//!
//! ```text
//!  plan ─▶ easy passes · window · thin ─▶ passes, repeated until none finds a smaller plan ─▶ minimized plan
//!            cut · window · points · faults · start times · operations · members · gaps · triggers · noise · narrow · values
//!            each: candidates ─▶ run ─▶ same violation? ─▶ the first that shows it is the new best plan
//! ```
//!
//! A candidate counts only if it ran and showed the same [`Signature`], so the result always fails. Random choices
//! depend on their causes, so the remaining operations and messages meet the same delays and losses as before.
//!
//! The minimizer knows no system, engine or check: a [`Trial`] runs the plans. It reads no clock: an [`Effort`] is an
//! amount of work, so the result depends only on the failure and the effort.
//!
//! These passes need thousands of runs. Systems whose runs are costly have a search of their own: see `costly/mod.rs`.
//!
//! # Design
//!
//! **The result does not depend on the machine.** Two violations are the same if their sentences are, apart from names and numbers, and the correct version of the system must
//! pass each candidate. The first failing candidate in order wins, however many run at once, and work is counted in that order. From outside, the search can only be
//! stopped by a flag, and then the result says so. Blame counts its forks in the same way.
//!
//! **Candidates continue copies of the best run.** A run can continue with another plan that has agreed with its own so far (`Plan::agrees_until`), and the result equals a run of that plan from
//! the start. Such a candidate counts as a whole run, so copies change only the time that minimizing takes. One test run first checks that the
//! `Clone` of the nodes shares no state with the original; otherwise all candidates run from the start.
//!
//! **An outage keeps its cause.** A minimizer could reduce any outage to two nodes with one of them cut off. Such a cluster serves no client, but that is no bug.
//! So a smaller plan of an outage counts only if at least as much of the
//! cluster is connected as before, for longer than the bound, while clients wait (`explore/src/explain/cause.rs`). A system that did not recover may wait for
//! fewer things than before, but for nothing new.
//!
//! **An assertion keeps its premise.** A user's system has no correct version to compare with, and its assertions may hold only under the faults that
//! the test writes. The search applies the rules of `premise.rs` to every candidate, so no pass has to know them.
//!
//! **Smaller plans are also tried under other seeds.** In a system whose messages all depend on each other, many faults are needed only because a message arrived just in time. Under another seed
//! they can often be removed. Every candidate has the same budget of simulated events for these attempts, so a shorter plan is tried under
//! more seeds. The seed under which it fails becomes part of the plan that is kept.
//!
//! **The search ends when it has nothing left to gain.** No candidate is tried under the same other seeds twice. Passes can undo each other, as when one rounds
//! the end of the run up and another cuts it off again, so the search also ends when a round leaves the same plan as an earlier one.
//!
//! **Each kind of failure is minimized once.** One bug in a core part fails many scenarios in the same way. `run` shows the first of them and names the others. Tests minimize after the last
//! one (`stormglass/src/testing/failures.rs`), so the output does not depend on which test failed first.
//!
//! **proptest uses our minimizer.** proptest asks a value tree for one simpler value at a time, whereas the minimizer calls a function that runs a plan. To connect the two,
//! the minimizer runs on its own thread. Each plan that it wants to run becomes the next value of the tree, and proptest's verdict is sent back.
//!
//! **The first passes keep the seed.** Most of a plan is unrelated to its failure, and one run shows that. Other seeds multiply the cost of each candidate, so they come only after these passes.

pub mod effort;
pub mod finding;
pub mod search;
pub mod size;
pub(crate) mod costly;
pub(crate) mod premise;
mod ddmin;
mod other_seeds;
mod pass;
mod runners;
mod scripted;

use std::sync::Arc;

use stormglass_plan::plan::Plan;

pub use effort::Effort;
pub use finding::{Attempt, Finding, Signature, Trial};

pub use search::{EndReason, Options, Progress};
pub use size::{Change, Size};

use pass::{EASY, OtherSeeds, REMOVING, SIMPLIFYING};
use premise::Premise;
use runners::{RunCandidate, with_runners};
use search::{OnBest, Pass, Search};

/// The largest number of rounds over all passes. Few plans need more than three.
const ROUNDS: usize = 12;

/// If the messages of a system depend on each other, many faults are needed only because a message arrived just in
/// time. Under another seed they can often be removed. So each candidate also runs under other seeds, up to this many
/// events.
const OTHER_SEEDS: u64 = 64_000;

/// A plan that has more faults or operations than this after the `window` pass depends strongly on its seed.
const LARGE: (usize, usize) = (8, 60);
/// Such a plan is thinned out and reduced under other seeds, up to this many events per candidate.
const THINNING: u64 = 400_000;
const REDUCING: u64 = 200_000;

/// The smallest failing plan that was found.
#[derive(Clone, Debug, PartialEq)]
pub struct Smallest {
    /// The plan.
    pub plan: Plan,
    /// The violation that it shows.
    pub finding: Finding,
    /// How many candidates were run.
    pub runs: u64,
    /// Why the search ended.
    pub ended: EndReason,
}

/// Returns the smallest plan that shows the same violation as `plan`, as far as the effort allows; `None` if `plan`
/// does not fail. The result does not depend on the number of jobs, unless the search is stopped from outside.
#[expect(clippy::needless_pass_by_value, reason = "the signature is released")]
pub fn shrink(trial: &dyn Trial, plan: Plan, options: &Options<'_>) -> Option<Smallest> {
    shrink_open(
        &|plan, _| trial.attempt(&Arc::new(Plan::clone(plan))),
        plan.clone(),
        &premise::NONE,
        1,
        options,
        &|_| {},
    )
}

/// As [`shrink`], with a function that may continue copies of earlier runs.
pub(crate) fn shrink_open(
    run: RunCandidate<'_>,
    plan: Plan,
    premise: &Premise,
    slowness: u64,
    options: &Options<'_>,
    on_best: OnBest<'_>,
) -> Option<Smallest> {
    with_runners(run, options.jobs, &mut Default::default(), |runners| {
        let mut search = Search::new(runners, plan, slowness, options, on_best)?;
        search.premise = premise;
        match search.best.script {
            Some(_) => scripted::minimize(&mut search, OTHER_SEEDS),
            None => all_passes(&mut search),
        }
        let Search { best, finding, runs, cut_short, .. } = search;
        Some(Smallest {
            plan: Arc::unwrap_or_clone(best),
            finding,
            runs,
            ended: cut_short.unwrap_or(EndReason::Minimal),
        })
    })
}

fn all_passes(search: &mut Search<'_>) {
    search.run(pass::changes, 0);
    search.run(pass::cut, 0);
    try_own_seed(search);
    search.run(pass::window, OTHER_SEEDS);
    let Size { faults, operations, .. } = Size::of_open(&search.best);
    if faults > LARGE.0 || operations > LARGE.1 {
        search.run(pass::thin, THINNING);
        search.run(pass::start_times, 0);
        for pass in [pass::faults, pass::operations, pass::cut] {
            search.run(pass, REDUCING);
        }
    }
    repeat(search, &REMOVING, 0);
    repeat(search, &[&REMOVING[..], &SIMPLIFYING].concat(), OTHER_SEEDS);
}

/// Removes what is easy to remove, before any candidate runs under other seeds, which costs many times as much.
fn try_own_seed(search: &mut Search<'_>) {
    for _ in 0..ROUNDS {
        let before = Size::of_open(&search.best);
        EASY.into_iter().for_each(|pass| search.try_pass(pass));
        let after = Size::of_open(&search.best);
        let is_clearly_smaller = after.operations * 5 < before.operations * 4
            || after.faults * 5 < before.faults * 4
            || after.span * 5 < before.span * 4;
        if !is_clearly_smaller {
            return;
        }
    }
}

/// Repeats passes until none of them makes the plan clearly smaller, or they go round in a circle.
fn repeat(search: &mut Search<'_>, passes: &[(OtherSeeds, Pass)], later: u64) {
    let (mut idle, mut earlier) = (0, Vec::new());
    while earlier.len() < ROUNDS && !earlier.contains(&search.best) {
        earlier.push(search.best.clone());
        for &(other_seeds, pass) in passes {
            let before = Size::of_open(&search.best);
            let other_seeds = match other_seeds {
                OtherSeeds::Always => OTHER_SEEDS,
                OtherSeeds::Later => later,
                OtherSeeds::Never => 0,
            };
            search.run(pass, other_seeds);
            idle = if is_smaller(Size::of_open(&search.best), before) { 0 } else { idle + 1 };
            if idle >= passes.len() || search.is_over() {
                return;
            }
        }
    }
}

/// Whether any count is smaller, or the time is at least a tenth shorter.
fn is_smaller(after: Size, before: Size) -> bool {
    let counts = |size: Size| (size.faults, size.operations, size.nodes, size.clients);
    counts(after) != counts(before) || after.span < before.span / 10 * 9
}
