//! The checks on histories.

use stormglass_core::history::{Operation, OperationId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{Absence, Judgement, SystemUnderTest, WholeRun};

use crate::{Content, Mode, Quorum, RegisterOp, RegisterRet};

type Observed = Operation<RegisterOp, RegisterRet>;

/// The system with its checks on histories.
pub(crate) fn subject() -> SystemUnderTest<Quorum> {
    SystemUnderTest::unjudged()
        .serving(|system, absence, _| serves(system, absence))
        .partly_judged_by(
            "linearizable",
            "in ABD mode, every operation takes effect at one moment between its invocation and its completion",
            linearizable,
        )
        .run_judged_by(
            "regular",
            "a read returns what was written and, unless quorums are sloppy, was not overwritten before the read began",
            regular,
        )
}

fn serves(system: &Quorum, absence: &Absence<'_>) -> bool {
    let (settings, nodes) = (system.settings, absence.cluster().nodes());
    let needed = settings.read_quorum.max(settings.write_quorum) as usize;
    if settings.mode == Mode::Sloppy {
        return absence.working(nodes) >= needed;
    }
    // All absent nodes may be replicas of the key.
    needed + nodes.len() - absence.working(nodes) <= nodes.len().min(settings.replicas as usize)
}

/// ABD keeps its tombstones, so a delete is the write of a unique value.
fn linearizable(run: &WholeRun<'_, Quorum>) -> Judgement {
    if run.system.settings.mode != Mode::Abd {
        return Judgement::not_promised();
    }
    let op = |&RegisterOp { key, write }: &RegisterOp| {
        write.map_or(KvOp::Read { key }, |content| KvOp::Write { key, value: content.number() })
    };
    let ret = |ret: &RegisterRet| match ret {
        RegisterRet::Found(content) => KvRet::Value(content.map(Content::number)),
        RegisterRet::Written => KvRet::Written,
    };
    Judgement::of_history(
        is_linearizable(&run.history.map(|one| op(&one.op), |one| one.outcome.map(ret))),
        run.history,
    )
}

/// Lamport's regular register. A read that finds nothing can follow any delete, because tombstones are purged.
fn regular(run: &WholeRun<'_, Quorum>) -> Verdict {
    let (operations, sloppy) = (run.history.operations(), run.system.settings.mode == Mode::Sloppy);
    let mut writes: SortedMap<u64, Vec<usize>> = SortedMap::new();
    for (index, operation) in operations.iter().enumerate() {
        if operation.op.write.is_some() && !matches!(operation.outcome, Outcome::Fail(_)) {
            writes.entry(operation.op.key).or_default().push(index);
        }
    }
    for (index, read) in operations.iter().enumerate() {
        let Outcome::Ok(ret @ RegisterRet::Found(found)) = read.outcome else { continue };
        let writes = writes.entry(read.op.key).or_default();
        let begun = &writes[..writes.partition_point(|&write| !precedes(read, &operations[write]))];
        // A write that any completed write has overwritten also precedes the one that began last.
        let last = begun.iter().copied().rfind(|&write| !sloppy && precedes(&operations[write], read));
        let explains = |write: &Observed| {
            let matches = write.op.write == found
                || found.is_none() && write.op.write.is_some_and(Content::is_tombstone);
            matches && last.is_none_or(|last| !precedes(write, &operations[last]))
        };
        if found.is_none() && last.is_none() || begun.iter().rev().any(|&write| explains(&operations[write]))
        {
            continue;
        }
        let why = last.map_or("no operation wrote that".to_owned(), |last| {
            format!("{} had completed", operations[last].op)
        });
        return Verdict::Violated(Violation {
            subject: Some(format!("key {}", read.op.key)),
            at: read.completed.map(|end| end.at),
            operations: last.into_iter().chain([index]).map(OperationId).collect(),
            ..Violation::new("regular", format!("{} {ret}, but {why}", read.op))
        });
    }
    Verdict::Ok
}

/// Whether one operation succeeded before the other began.
fn precedes(first: &Observed, second: &Observed) -> bool {
    first.outcome.ok().and(first.completed).is_some_and(|end| end.rank < second.invoked.rank)
}
