//! Random histories of a model, legal and illegal. Failing cases shrink to few operations.
//!
//! ```
//! use proptest::prelude::*;
//! use stormglass_check::linearizability::models::{QueueModel, QueueOp};
//! use stormglass_check::linearizability::linearizable;
//! use stormglass::strategies::histories;
//!
//! let op = prop_oneof![(0..9_u64).prop_map(QueueOp::Enqueue), Just(QueueOp::Dequeue)];
//! let (legal, illegal) = (histories::legal(QueueModel, op.clone(), 1..40), histories::illegal(QueueModel, op, 4..12));
//! proptest!(|(legal in legal, illegal in illegal)| {
//!     prop_assert!(linearizable(&QueueModel, &legal).is_ok());
//!     prop_assert!(linearizable(&QueueModel, &illegal).violation().is_some());
//! });
//! ```
//!
//! The caller provides a strategy for operations. A drawn seed decides which client invokes them when, and what they
//! return. The same case therefore always gives the same history.

use std::fmt::Debug;

use proptest::collection::{SizeRange, vec};
use proptest::prelude::*;
use stormglass_check::linearizability::generate::{Execution, Perform, Shape};
use stormglass_check::linearizability::{Method, Model, Options, linearizable_with};
use stormglass_core::history::History;
use stormglass_core::random::{CausalId, Draws, Purpose, Ratio, Seed};

/// A history of a model.
type HistoryOf<M> = History<<M as Model>::Op, <M as Model>::Ret>;

/// Histories of real executions: up to five concurrent clients; some operations fail, some have an unknown outcome.
pub fn legal<M>(
    model: M,
    op: impl Strategy<Value = M::Op>,
    operations: impl Into<SizeRange>,
) -> impl Strategy<Value = HistoryOf<M>>
where
    M: Perform<Op: Debug, Ret: Debug>,
{
    executions(model, op, operations).prop_map(|(run, _)| run.history())
}

/// How many changes to try on one execution before drawing another one.
const CHANGES: usize = 8;

/// Histories that no execution can produce. They are legal histories with changed results, earlier completions or
/// successes turned into failures; the plain search, which tries every order, has rejected them. Keep them small. A
/// model that allows everything has no illegal histories.
pub fn illegal<M>(
    model: M,
    op: impl Strategy<Value = M::Op>,
    operations: impl Into<SizeRange>,
) -> impl Strategy<Value = HistoryOf<M>>
where
    M: Perform<Op: Debug, Ret: Debug> + Clone,
{
    let judge = model.clone();
    executions(model, op, operations).prop_filter_map(
        "no change made the history illegal",
        move |(mut run, mut draws)| {
            let plain = Options { method: Method::Plain, ..Options::default() };
            (0..CHANGES).find_map(|_| {
                run.mutate(&mut draws);
                let history = run.history();
                linearizable_with(&judge, &history, &plain).violation().is_some().then_some(history)
            })
        },
    )
}

/// Legal executions, each with random draws for later changes.
fn executions<M>(
    model: M,
    op: impl Strategy<Value = M::Op>,
    operations: impl Into<SizeRange>,
) -> impl Strategy<Value = (Execution<M::Op, M::Ret>, Draws)>
where
    M: Perform<Op: Debug, Ret: Debug>,
{
    let shares = (1..=5_u32, 0..=20_u32, 0..=10_u32);
    (vec(op, operations), shares, any::<u64>().no_shrink()).prop_map(move |(ops, shares, seed)| {
        let (clients, unknown, failed) = shares;
        let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Workload), Purpose::Workload);
        let shape = Shape {
            clients,
            operations: ops.len(),
            unknown: Ratio::from_percent(unknown),
            failed: Ratio::from_percent(failed),
        };
        let run = Execution::legal(&model, shape, &mut draws, |_, number| ops[number as usize].clone());
        (run, draws)
    })
}
