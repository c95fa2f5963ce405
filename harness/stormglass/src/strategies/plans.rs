//! Plans drawn from scenarios, which Stormglass's minimizer shrinks.
//!
//! proptest asks a value tree for one simpler value at a time, and reports whether it still fails. The minimizer calls
//! a function that runs a plan. So the minimizer runs on its own thread, and the plans that it wants to run are the
//! tree's values. The seed that proptest saves in `proptest-regressions` draws the same plan again.
//!
//! ```
//! use proptest::prelude::*;
//! use stormglass_core::op::kv::KvOp;
//! use stormglass_plan::scenario::Scenario;
//! use stormglass::strategies::plans;
//!
//! proptest! {
//!     // Scenarios are values, so they can come from a strategy too.
//!     fn a_plan_names_its_nodes(plan in plans::<KvOp>((1_u32..6).prop_map(|nodes| Scenario::named("mine").nodes(nodes)))) {
//!         prop_assert!(plan.cluster.nodes().len() < 6);
//!     }
//! }
//! # a_plan_names_its_nodes();
//! ```

use std::fmt;
use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;

use proptest::strategy::{NewTree, Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use stormglass_core::random::Seed;
use stormglass_explore::shrink::{Attempt, Effort, Finding, Options, Signature, Size, Trial, shrink};
use stormglass_explore::sweep::WORKER;
use stormglass_plan::plan::Plan;
use stormglass_plan::scenario::Scenario;
use stormglass_plan::workload::Operations;

/// A strategy for plans, each drawn from a scenario and a random seed.
///
/// If no plan can be drawn for a scenario, the value is rejected. Minimizing a small plan takes some hundred
/// candidates. proptest stops after `max_shrink_iters` of them, which is four times the number of cases by default.
pub const fn plans<O: Operations>(
    scenarios: impl Strategy<Value = Scenario>,
) -> impl Strategy<Value = DrawnPlan> {
    Plans::<_, O> { scenarios, operations: PhantomData }
}

/// A plan that was drawn. `Debug` prints a one-line summary; the plan itself can be printed as a page or a file.
#[derive(Clone)]
pub struct DrawnPlan(Arc<Plan>);

impl Deref for DrawnPlan {
    type Target = Arc<Plan>;

    fn deref(&self) -> &Arc<Plan> {
        &self.0
    }
}

impl fmt::Debug for DrawnPlan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Size { operations, faults, nodes, clients, span } = Size::of(&self.0);
        let seed = self.0.seed;
        write!(
            f,
            "{} seed {seed}: operations {operations}, faults {faults}, nodes {nodes}, clients {clients}, {}",
            self.0.scenario,
            span.rough()
        )
    }
}

struct Plans<G, O> {
    scenarios: G,
    operations: PhantomData<fn() -> O>,
}

impl<G: fmt::Debug, O> fmt::Debug for Plans<G, O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Plans").field(&self.scenarios).finish()
    }
}

impl<G, O> Strategy for Plans<G, O>
where
    G: Strategy<Value = Scenario>,
    O: Operations,
{
    type Tree = ShrinkTree;
    type Value = DrawnPlan;

    fn new_tree(&self, runner: &mut TestRunner) -> NewTree<Self> {
        let scenario = self.scenarios.new_tree(runner)?.current();
        let seed = proptest::num::u64::ANY.new_tree(runner)?.current();
        let plan =
            stormglass_plan::plan::<O>(&scenario, Seed(seed)).map_err(|problem| problem.to_string())?;
        let plan = Arc::new(plan);
        Ok(ShrinkTree { failed: plan.clone(), current: plan, shrinker: None, finished: false })
    }
}

/// A plan that shrinks while it fails.
struct ShrinkTree {
    /// The smallest failing plan so far.
    failed: Arc<Plan>,
    /// The plan that proptest runs next.
    current: Arc<Plan>,
    shrinker: Option<ShrinkThread>,
    finished: bool,
}

/// The thread that runs the minimizer.
struct ShrinkThread {
    candidates: Receiver<Arc<Plan>>,
    answers: Sender<bool>,
}

impl ShrinkTree {
    /// Reports to the minimizer whether the current plan fails, and takes the next one; `false` if there is none.
    fn answer(&mut self, fails: bool) -> bool {
        if fails {
            self.failed = self.current.clone();
        }
        let next = self.shrinker.as_ref().and_then(|shrinker| {
            shrinker.answers.send(fails).ok()?;
            shrinker.candidates.recv().ok()
        });
        self.finished = next.is_none();
        self.current = next.unwrap_or_else(|| self.failed.clone());
        !self.finished
    }
}

impl ValueTree for ShrinkTree {
    type Value = DrawnPlan;

    fn current(&self) -> DrawnPlan {
        DrawnPlan(self.current.clone())
    }

    fn simplify(&mut self) -> bool {
        if self.finished {
            return false;
        }
        if self.shrinker.is_none() {
            let shrinker = ShrinkThread::begin(self.current.clone());
            // The minimizer first runs the original plan, which is already known to fail.
            if shrinker.candidates.recv().is_err() {
                self.finished = true;
                return false;
            }
            self.shrinker = Some(shrinker);
        }
        self.answer(true)
    }

    fn complicate(&mut self) -> bool {
        !self.finished && self.shrinker.is_some() && self.answer(false)
    }
}

impl ShrinkThread {
    fn begin(plan: Arc<Plan>) -> ShrinkThread {
        let (ask, candidates) = channel();
        let (answers, answered) = channel();
        let work = move || {
            let cancelled = AtomicBool::new(false);
            let trial = ProptestTrial { channels: Mutex::new((ask, answered)), cancelled: &cancelled };
            // proptest limits the number of runs itself.
            let effort = Effort::times(u32::MAX).expect("the factor is not zero");
            let options = Options { effort, jobs: 1, stop: &cancelled, watch: &|_| {} };
            shrink(&trial, Plan::clone(&plan), &options);
        };
        let worker = thread::Builder::new().name(WORKER.to_owned());
        worker.spawn(work).expect("the system can start a thread");
        ShrinkThread { candidates, answers }
    }
}

/// The cost of a run in proptest. It is high, so that few plans are tried under many seeds: proptest stops after some
/// hundred runs.
const WORK: u64 = 100_000;

/// Runs plans by handing them to proptest.
struct ProptestTrial<'q> {
    channels: Mutex<(Sender<Arc<Plan>>, Receiver<bool>)>,
    /// Set when proptest needs no further plans.
    cancelled: &'q AtomicBool,
}

impl Trial for ProptestTrial<'_> {
    fn attempt(&self, plan: &Arc<Plan>) -> Attempt {
        let channels = self.channels.lock().unwrap_or_else(PoisonError::into_inner);
        let (ask, answered) = &*channels;
        let answer = ask.send(plan.clone()).ok().and_then(|()| answered.recv().ok());
        self.cancelled.fetch_or(answer.is_none(), Ordering::Relaxed);
        // proptest reports only whether a plan fails, so all failures are equal.
        let signature = Signature { check: "proptest".to_owned(), shape: String::new() };
        let finding = Finding {
            signature,
            at: None,
            conflicting: Vec::new(),
            invoked: Vec::new(),
            injected_faults: Vec::new(),
        };
        Attempt { finding: answer.filter(|fails| *fails).map(|_| finding), work: WORK }
    }
}
