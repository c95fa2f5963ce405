//! What clients do, and how it is judged. All workloads share one type of operations, so that the kernel is compiled once for them.

mod operation;
mod draw;
mod promises;
pub(crate) mod judges;
mod sets;
mod weights;

pub(super) use draw::EVENTUAL;
pub(super) use judges::judged;
pub(super) use operation::{Answer, Operation, Returned};
pub(super) use promises::{Promises, WORKLOAD, WorkloadKind};
