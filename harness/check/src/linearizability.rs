//! Linearizability (Herlihy and Wing, 1990): is there one order of the operations of a history that the model allows and
//! that respects real time?
//!
//! ```
//! use stormglass_core::history::{History, Outcome};
//! use stormglass_core::id::{ClientId, ProcessId};
//! use stormglass_core::time::Time;
//! use stormglass_check::linearizability::linearizable;
//! use stormglass_check::linearizability::models::{QueueModel, QueueOp, QueueRet};
//!
//! let (mut history, at) = (History::new(), Time::from_nanos);
//! let put = history.invoke(ProcessId(0), ClientId(0), QueueOp::Enqueue(41), at(0));
//! history.complete(put, Outcome::Ok(QueueRet::Enqueued), None, at(10));
//! let take = history.invoke(ProcessId(1), ClientId(1), QueueOp::Dequeue, at(20));
//! history.complete(take, Outcome::Ok(QueueRet::Dequeued(None)), None, at(30));
//! assert!(linearizable(&QueueModel, &history).violation().is_some());
//! ```
//!
//! In reading order: a [`Model`] defines what an object does when operations run one at a time. [`models`] has the common
//! ones. [`linearizable`] checks a history against a model:
//!
//! ```text
//! history ──split──▶ one subhistory per key ──search──▶ legal / illegal / out of budget
//!                                                │ illegal
//!                                                ▼
//!                                             minimize ──▶ explain ──▶ Violation
//! ```
//!
//! [`sequential`] checks the same without real time. [`generate`] makes random histories, legal and illegal;
//! `stormglass::strategies` has strategies for `proptest`.

pub mod model;
pub mod models;

mod options;
mod judge;
mod split;
mod subhistory;
mod zones;
mod special;
mod rounds;
mod search;
mod wing_gong;
mod fingerprint;
mod table;

mod locate;
mod minimize;
mod required_values;
mod explain;
mod picture;

pub mod sequential;
pub mod generate;

pub use judge::{linearizable, linearizable_with};
pub use model::Model;
pub use models::KvModel;
pub use options::{Limits, Method, Options, Reductions};
