//! What clients do. All workloads share one type of operations, so that the kernel is compiled once for them.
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
//! | `[workload.rw-register]` | `txn` | `value`: `[["r",1,null],["w",1,5]]` | `value`: the same, with the number or `null` that each read has found | `isolation` |
//! | `[workload.bank]` | `transfer` | `value`: `[FROM,TO,AMOUNT]` | nothing, or `"refused":true` if the balance is too low | `bank`, `transfers-are-kept` |
//! | | `read` | | `value`: the balances of all accounts, in order | |
//! | `[workload.queue]` | `enqueue` | a new number in `value` | | `messages-are-kept`, `redelivery`, `deliveries` |
//! | | `receive` | | `value`: the numbers that are waiting, without acknowledging them | |
//! | | `ack` | `value`: the numbers of its last `receive` | nothing, once the server has confirmed it | |
//! | `[workload.log]` | `send` | the log in `key`, a new number in `value` | its `offset` | `logs`, `sends-are-kept` |
//! | | `poll` | `value`: `[[KEY,OFFSET],…]` | `value`: `[[KEY,OFFSET,NUMBER],…]`, from those offsets on | |
//! | | `commit`, `committed` | with `commits = true`: `[[KEY,OFFSET],…]`, and `[KEY,…]` | for `committed`, `value`: `[[KEY,OFFSET],…]` | `commits` |
//! | `[workload.echo]` | `echo` | a text in `value` | `value`: the text that came back | `echo` |
//! | `[workload.unique-ids]` | `generate` | | `value`: any JSON | `unique-ids` |
//!
//! `set` shows every write that is lost or applied twice, so use it for bounds on losses, with `checks = ["-adds-are-kept"]` if
//! the bound allows some. A client refuses `use` and `release` by itself if
//! it does not hold the lock. Each request of `bank` also has the number of `accounts`, and the `balance` with which each one begins.
//!
//! With `receive`, a client first gives up the messages that it has not acknowledged, and the server must deliver them again by the end of the settle
//! phase. An empty list means that the server has said so; after a timeout, answer `fail`. These promises in `[params]` change the checks:
//!
//! | promise | meaning |
//! |---|---|
//! | `isolation = "serializable"` | The level of transactions, by default `strict-serializable`. |
//! | `exactly-once = true` | A queue does not deliver a message again after its `ack` has succeeded. |
//! | `ordered = true` | `order` demands that a queue first delivers messages in the order of their enqueues. |
//! | `eventual = true` | A set or counter may be stale. In the last phase, clients only read, and `converges` judges those reads. |
//! | `lease = "2s"` | A lock lasts at least this long from the `acquire`. For that time, `mutex` demands a single holder. |
//! | `weights = { n1 = 1, n2 = 3 }` | Before the first fault and in the last phase, these nodes serve their shares. Each `ok` then needs `node`, the name or address of the one that served it. The test is statistical, and needs some hundred operations in each of these periods. |

pub(crate) mod commands;
pub(crate) mod draw;
pub(crate) mod kind;
pub(crate) mod operation;
