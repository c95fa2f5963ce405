//! What a fleet serves while some of its nodes are away.

use stormglass_core::op::request::RequestOp;
use stormglass_core::prelude::*;
use stormglass_subject::{Absence, WholeRun};

use super::Balancing;
use super::fleet::{Fleet, wrapping_get};

/// A request needs one balancer, and a majority of servers that work and are not drained. With fewer, the rest may be overloaded, and
/// balancers ignore health.
pub(crate) fn is_owed(run: &WholeRun<'_, Balancing>, absence: &Absence<'_>, op: &RequestOp) -> bool {
    let Fleet { balancers, servers } = Fleet::new(run.system.settings(), run.cluster);
    let mut accepting = servers.clone();
    for order in run.history.operations().iter().take_while(|it| it.invoked.at < absence.span().end) {
        let is_done =
            || order.outcome.ok().and(order.completed).is_some_and(|it| it.at < absence.span().start);
        match order.op {
            RequestOp::Drain { server } => accepting.retain(|&id| Some(id) != wrapping_get(&servers, server)),
            RequestOp::Restore { server } if is_done() => {
                let restored: Option<NodeId> =
                    wrapping_get(&servers, server).filter(|id| !accepting.contains(id));
                accepting.extend(restored);
            }
            _ => {}
        }
    }
    matches!(op, RequestOp::Serve { .. })
        && absence.working(&balancers) > 0
        && absence.working(&accepting) * 2 > servers.len()
}
