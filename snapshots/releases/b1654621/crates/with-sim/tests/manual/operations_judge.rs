// From docs/guides/operations.md.

use stormglass::SystemUnderTest;
use stormglass::core::history::OperationId;
use stormglass::plan::workload::Operations;
use stormglass::prelude::*;

fn fits_the_shelf<O>(history: &History<O, u64>) -> Verdict {
    match history.operations().iter().position(|it| it.outcome.ok() > Some(&1_000)) {
        Some(index) => Violation { operations: vec![OperationId(index)], ..Violation::new("fits", "the shelf overflows") }.into(),
        None => Verdict::Ok,
    }
}

fn judged<S: System<Op: Operations, Ret = u64>>() -> SystemUnderTest<S> {
    SystemUnderTest::unjudged().judged_by("fits", "the stock never exceeds 1,000", fits_the_shelf)
}
