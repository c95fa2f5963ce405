//! What the three protocols share: a log whose entries carry an epoch, and the way from one replica's log into another's.

mod types;
mod members;
mod storage;
mod stream;
mod execution;
mod store;
mod progress;

pub(crate) use execution::Execution;
pub(crate) use members::Members;
pub use members::ReplicaSet;
pub(crate) use progress::Progress;
pub(crate) use storage::{Storage, epoch_on_disk};
pub use store::Transfer;
pub(crate) use store::{Change, Store};
pub(crate) use stream::{Stream, common_at_most};
pub(crate) use types::Log;
pub use types::{Entry, Epoch, Position, Timer};
