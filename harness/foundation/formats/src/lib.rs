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
//! `docs/reference/histories.md` lists the fields of an event.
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
