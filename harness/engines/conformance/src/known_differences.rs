//! Known reasons why the result of an engine differs from the kernel's. Every other difference is a bug in Stormglass.

use crate::cell::{Cell, CellResult};
use crate::engines::EngineId;
use crate::suite::RowSubject;

/// Returns the reason for a difference, or `None` if it is unknown.
#[must_use]
pub fn known_reason(
    subject: &RowSubject,
    engine: EngineId,
    kernel: &Cell,
    cell: &Cell,
) -> Option<&'static str> {
    match (subject, engine, &kernel.result, &cell.result) {
        (RowSubject::Bug(_), EngineId::Tokio, CellResult::Violated(_), CellResult::Ok) => Some(
            "runs in real time are not reproducible. The number shows how many runs found the bug, of all runs with plans that find it \
             on the other engines",
        ),
        (
            RowSubject::Fault(kind),
            _,
            CellResult::Ok | CellResult::ExpectedLoss,
            CellResult::Ok | CellResult::ExpectedLoss,
        ) if kind.destroys() && kernel.had_effect() == cell.had_effect() => Some(
            "the fault destroyed data that Raft does not promise to survive losing. Whether a check notices it depends on the timing of \
                 the engine",
        ),
        _ => None,
    }
}
