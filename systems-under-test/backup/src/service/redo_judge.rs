//! With `redo`, a client repeats its lost writes before it sends anything else. So it never reads what they have overwritten.

use stormglass_core::coverage::Coverage;
use stormglass_core::excuse::Harm;
use stormglass_core::history::OperationId;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_subject::{Judgement, WholeRun};

use super::Backup;

pub(super) const CHECK: &str = "writes-redone";
pub(super) const ABOUT: &str =
    "with `redo`, a client never reads a value that its own write has replaced, also after a takeover";

pub(super) fn judge(run: &WholeRun<'_, Backup>) -> Judgement {
    if !run.system.settings.redo {
        return Judgement::not_promised();
    }
    let mut coverage = Coverage::new("operations", 0, 0);
    // The last write of each client to each key, and when each value was written that no client has to write again.
    let (mut own, mut written) = (SortedMap::new(), SortedMap::new());
    for (id, operation) in (0..).map(OperationId).zip(run.history.operations()) {
        let Some((ret, completed)) = operation.outcome.ok().zip(operation.completed) else { continue };
        match (operation.op, ret) {
            (KvOp::Write { key, value }, _) => {
                own.insert((operation.client, key), (id, operation.invoked.at));
                if !run.history.is_retracted(id) {
                    written.insert((key, value), completed.at);
                }
            }
            (KvOp::Read { key }, KvRet::Value(value)) => {
                let Some(&(write, since)) = own.get(&(operation.client, key)) else { continue };
                let is_replaced =
                    value.is_none_or(|value| written.get(&(key, value)).is_some_and(|&at| at < since));
                if coverage.count(!has_died(run, operation.client, since, completed.at)) && is_replaced {
                    let summary = format!(
                        "{} read key {key} as it was before its own write at {since}",
                        operation.client
                    );
                    let violation = Violation {
                        at: Some(completed.at),
                        operations: vec![write, id],
                        ..Violation::new(CHECK, summary)
                    };
                    return Judgement::new(violation.into(), coverage);
                }
            }
            _ => {}
        }
    }
    Judgement::new(Verdict::Ok, coverage)
}

/// A client that dies forgets its writes.
fn has_died(run: &WholeRun<'_, Backup>, client: ClientId, from: Time, until: Time) -> bool {
    let mut faults = run.injected_faults.iter().filter(|it| (from..=until).contains(&it.at));
    faults.any(|it| {
        run.plan.disturbance(it).does(Harm::KillsClient)
            && it.on.iter().any(|&index| run.cluster.address_at(index) == client.into())
    })
}
