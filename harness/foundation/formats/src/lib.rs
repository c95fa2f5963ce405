//! Reads histories from files: EDN, JSON, and Jepsen's tables and logs.
//!
//! ```
//! use stormglass_formats::Format;
//! use stormglass_formats::vocabulary::Kv;
//!
//! let text = r#"
//! {"process": 0, "type": "invoke", "f": "write", "key": 1, "value": 41, "time": 0}
//! {"process": 0, "type": "ok", "f": "write", "time": 10}
//! {"process": 1, "type": "invoke", "f": "read", "key": 1, "time": 20}
//! {"process": 1, "type": "ok", "f": "read", "value": 41, "time": 30}
//! "#;
//! let loaded = Format::Json.read(text.as_bytes(), Kv::default())?;
//! assert_eq!(loaded.history.operations()[1].to_string(), "c1 ok read 1 → 41");
//! # Ok::<(), stormglass_formats::ReadError>(())
//! ```
//!
//! # Events
//!
//! An event has the same fields in every format. Field names are keywords in EDN and strings in JSON:
//!
//! | field | meaning |
//! |---|---|
//! | `process` | a number or a name; the default is 0. Events of `:nemesis` are skipped |
//! | `type` | `invoke`, then one of `ok` (happened), `fail` (did not happen and never will), `info` (unknown) |
//! | `f` | the operation; the [vocabulary] of the model lists the names |
//! | `key` | the object, such as a register or a lock; optional if there is only one |
//! | `value` | the argument, and in the completion the result; see the vocabulary |
//! | `time` | nanoseconds, a number with its unit in the name of the field (`time_ms`), or a date |
//! | `index` | the number of the event; it must increase within a process |
//! | `error` | why the operation failed or its outcome is unknown, as free text |
//! | `token` | the fencing token of a lock operation, if it is not in `value` |
//!
//! An operation without a completion has an unknown outcome. After `info`, later events of the same process belong to
//! a new process. Other fields are ignored, and [`Loaded::assumed`] names them. A map with the times `call` and `return`
//! is a whole operation, and has its result in `output`.
//!
//! | [`Format`] | example |
//! |---|---|
//! | `edn` | `{:process 0, :type :invoke, :f :read, :value nil}`, one after another or in one vector or list, with `;` comments |
//! | `json` | the example above, or the same objects in one array |
//! | `etcd-log` | `0⇥:invoke⇥:read⇥nil`, as in Jepsen's `history.txt`, or after the name of the logger in its log |
//!
//! [`Format::read`] returns one history. [`ReadOptions::read`] also detects keys in values, splits a history by key, and says
//! what the file leaves open.
//!
//! Input may be compressed with gzip, and is read in chunks. Events may have up to 16 MiB. Errors in the text are a [`ParseError`]
//! with line, column, what was found and what was expected. This crate does not open files or check histories.
//!
//! # Other names of fields
//!
//! Case, `_` and `-` make no difference in the name of a field. `process` can also be called `client`, `client_id`, `thread` or `worker`; `type` can be `status` or `outcome`;
//! `f` can be `op` or `operation`; `value` can be `input` or `args`; `time` can be `timestamp`; and `error` can be `err`.
//!
//! A file may instead have one record for each operation, in any order. A record has the times `call` and `return` (or `start` and `end`), and its
//! result in `output`, `result` or `value`. Without a `type`, it is `ok` unless it has an `error` or no return time: its outcome is then unknown. As in
//! Porcupine, `input` may be a map with the operation, key and value.
//!
//! A file with only completions has no real time. It can be judged at the isolation levels that need none, such as `serializable`, and by the models
//! `sequential`, `causal`, `sessions`, `long-fork`, `bank`, `unique-ids` and `echo`.
//!
//! # Keys and values
//!
//! Every model accepts keys. Each key is a queue, set, counter or other object of its own. Values of the form `[key value]`, as in Jepsen's independent
//! tests, are detected if a read among the first 1,000 events is invoked with `[key nil]`. Otherwise add `--independent`.
//!
//! Maps and sets are equal in any order, and numbers in any spelling: `5` equals `5.0`, but not `"5"`.
//!
//! Nil is an empty register, set, list or text, or the sum 0. Writing nil deletes a register, and a `cas` may expect it. `--initial` gives every object
//! another initial value, such as `0` or `'[1 2]'`. Models that need unique values are undecided if the initial value is written again. A read of nil
//! found the register empty. Knossos accepts such a read in any state, so it passes some histories that are violated here.
//!
//! A `cas` that is `ok` with the result `false` did not swap. A `cas` that fails did not happen, except in logs that look like the published logs of
//! etcd, where it found another value. `--failed-cas` sets the meaning.
//!
//! # Times
//!
//! A time is a date such as `"2026-03-02T09:15:04.120Z"`, or a number. A number is in nanoseconds, unless `--time-unit` or the name of its field, such
//! as `time_ms`, gives another unit. The unit matters only to `--within` and `--after`. If it was not stated, their verdict is undecided when the times
//! look like another unit, or when the whole history is shorter than `--within`. For calendar times, `--after` counts from the first event.
//!
//! | the file | what orders its events |
//! |---|---|
//! | has no times, or times that never go back | the file |
//! | has one record for each operation | the times |
//! | joins the logs of clients one after another, or writes both events of each operation together | the times, or without times the indexes |
//! | is a log of Jepsen | the file |
//! | has other times that go back | both orders are judged, and the verdict is undecided if they disagree |
//!
//! `--order file` and `--order times` decide instead. In the order of the times, operations of different processes that touch are concurrent. If times
//! are so coarse that the verdict depends on the order of equal ones, it is undecided.

pub mod parse_error;
pub mod node;
mod equality;
pub mod event;
mod stamp;
pub mod names;
mod input;
mod chunks;
mod assumptions;
mod edn;
mod json;
mod fields;
mod log;
mod events;
mod independent;
pub mod vocabulary;
mod assemble;
mod order;
mod steps;
mod recording;
mod read;
mod format;
pub mod initial;
mod printable;

pub use format::{Format, Loaded};
pub use order::{Doubt, Order};
pub use parse_error::{ParseError, Position, ReadError};
pub use printable::printable;
pub use read::ReadOptions;
pub use recording::{Object, Recording};
pub use stamp::Times;
pub use vocabulary::Vocabulary;
