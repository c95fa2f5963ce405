//! Transactional isolation, after Elle: which consistency models does a history of transactions violate?
//!
//! ```text
//! history ──▶ lists / registers ──▶ anomalies of single reads ─────┐
//!                  │ dependencies                                  ▼
//!                  ├──▶ graph ──▶ cycles, or an order of all ──▶ Analysis ──▶ Verdict on a level
//!                  └──▶ weaker levels: an order of commits ────────▲
//! ```
//!
//! A failed transaction did not happen. A transaction of unknown outcome happened if another transaction read one of
//! its writes; otherwise the checker ignores it, which is always allowed. Each value must be written at most once per
//! key; other histories are not checked.
//!
//! The method is Elle's (Kingsbury and Alvaro, *Elle: Inferring Isolation Anomalies from Experimental Observations*,
//! VLDB 2020). Reads of lists reveal the order of versions. The order of versions gives the dependencies between
//! transactions. Cycles of dependencies are Adya's anomalies. Time and memory grow linearly with the history; only the
//! search for the shortest cycle has a budget, counted in edges.
//!
//! ```
//! use stormglass_check::isolation::{Level, isolated};
//! use stormglass_core::history::{History, Outcome};
//! use stormglass_core::id::{ClientId, ProcessId};
//! use stormglass_core::op::txn::{ListOp, Reads, Txn};
//! use stormglass_core::time::Time;
//!
//! // Write skew: each of two transactions appends to the list that the other one read as empty.
//! let mut history = History::new();
//! let skew = [(1, 2), (2, 1)].map(|(reads, appends)| {
//!     let txn = Txn(vec![ListOp::Read { key: reads }, ListOp::Append { key: appends, value: 7 }]);
//!     history.invoke(ProcessId(reads), ClientId(0), txn, Time::ZERO)
//! });
//! for id in skew {
//!     history.complete(id, Outcome::Ok(Reads(vec![vec![]])), None, Time::ZERO);
//! }
//! assert!(isolated(&history, Level::SnapshotIsolation).is_ok());
//! let verdict = isolated(&history, Level::Serializable);
//! assert_eq!(verdict.violation().expect("a cycle").subject.as_deref(), Some("G2-item"));
//! ```

mod options;
mod judge;
mod list;
mod register;
mod findings;
mod common;
mod intern;

mod graph;
mod unordered;
mod cycles;
mod components;
mod paths;

mod serial;
mod snapshots;
mod weak;
mod causality;

pub mod generate;
mod anomaly;
mod level;
mod analysis;
mod explain;

pub use analysis::{Analysis, Finding, Undecided};
pub use anomaly::{Anomaly, Class, OrderSource};
pub use judge::{Transactions, analyse, analyse_with, isolated};
pub use level::{Level, UnknownLevel};
pub use options::{Options, Unwritten};
