//! What clients do, and how it is judged. All workloads share one type of operations, so that the kernel is compiled once for them.
//!
//! A client program gets these operations in `f`, and adds these fields to an `ok`:
//!
//! | table | `f` | it reads | it writes | checks |
//! |---|---|---|---|---|
//! | `[workload.set]` | `add` | a new number in `value` | | `adds-happen-once`, `adds-are-kept` |
//! | | `read` | | `value`: all numbers, with any duplicates | |
//! | `[workload.list-append]` | `txn` | `value`: `[["r",1,null],["append",1,5]]` | `value`: the same, with a list for each `null` | `isolation` |
//! | `[workload.lock]` | `acquire` | the lock in `key` | its fencing `token`, or at once `"refused":true` | `fencing-tokens`, `fenced-resource` |
//! | | `use` | the lock in `key` | the `token` that the protected resource has accepted, or `"refused":true` | |
//! | | `release` | the lock in `key` | nothing, or `"refused":true` | |
//! | `[workload.counter]` | `add`, `read` | the amount in `value` | for `read`, the sum in `value` | `counter` |
//! | `[workload.echo]` | `echo` | a text in `value` | `value`: the text that came back | `echo` |
//! | `[workload.unique-ids]` | `generate` | | `value`: any JSON | `unique-ids` |
//!
//! `set` shows every write that is lost or applied twice, so use it for bounds on losses, with `checks = ["-adds-are-kept"]` if
//! the bound allows some. A client refuses `use` and `release` by itself if
//! it does not hold the lock. These promises in `[params]` change the checks:
//!
//! | promise | meaning |
//! |---|---|
//! | `isolation = "serializable"` | The level of transactions, by default `strict-serializable`. |
//! | `eventual = true` | A set or counter may be stale. In the last phase, clients only read, and `converges` judges those reads. |
//! | `lease = "2s"` | A lock lasts at least this long from the `acquire`. For that time, `mutex` demands a single holder. |
//! | `weights = { n1 = 1, n2 = 3 }` | Before the first fault and in the last phase, these nodes serve their shares. Each `ok` then needs `node`, the name or address of the one that served it. The test is statistical, and needs some hundred operations in each of these periods. |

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
