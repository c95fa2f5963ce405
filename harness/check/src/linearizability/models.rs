//! Models of common objects. Each implements [`Perform`](crate::linearizability::generate::Perform), so it can also generate random
//! histories.

mod append_kv;
mod counter;
mod kv;
mod list;
mod lock;
mod queue;
mod set;
mod stack;
mod stale;

pub use append_kv::AppendKvModel;
pub use counter::CounterModel;
pub use kv::KvModel;
pub use list::{ListModel, ListOp, ListRet};
pub use lock::{LockModel, LockOp, LockRet};
pub use queue::{QueueModel, QueueOp, QueueRet};
pub use set::{GrowingSetModel, GrowingSetOp, GrowingSetRet, SetModel, SetOp, SetRet};
pub use stack::{StackModel, StackOp, StackRet};
