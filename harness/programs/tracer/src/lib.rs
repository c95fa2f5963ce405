//! Starts, stops and inspects unmodified programs. This crate has all the unsafe code that they need, and knows nothing about what
//! their system calls mean.
//!
//! A program is a real process under `ptrace`. A seccomp filter stops it at every system call, except those that only manage its
//! private memory. Linux executes none of the stopped calls: the caller computes their results. The real process therefore has no
//! files, sockets, signal handlers or children of its own.
//!
//! | module | job |
//! |---|---|
//! | `spawn` | starts a program, and prepares it before its first instruction |
//! | `process`, `thread` | runs one thread to its next stop, and lets it make real calls |
//! | [`visit`] | lets the caller continue inside a busy program, whose calls then need no stop |
//! | `memory` | copies from and to a program |
//! | `map`, `mappings` | maps files into a program, and lists its mappings |
//! | `copy`, `space` | copies stopped programs, and keeps what that needs |
//! | `filter` | decides which calls stop a thread |
//! | `page`, `vdso` | the code and the clock that all programs of a machine share with the tracer |
//! | `image` | finds the instructions in a file that would reveal the real processor or the real time |
//! | `search` | searches such a file quickly, also without optimisation |
//! | `generated` | finds them in the code that a program generates |
//! | `pauses` | decides which `pause` instructions take time |
//! | `spin` | recognizes loops that wait for another thread without any call |
//! | `breakpoints`, `sites`, `functions` | stops threads inside their code, and finds the places for that |
//! | `rust` | finds the functions and statics of some crates in a test, and their lines |
//! | `stack`, `debugging` | names the functions on a stack, and gives a debugger its breakpoints and steps |
//! | `pin` | keeps the tracer and its programs on one core |
//! | [`arch`] | everything that depends on x86-64 |
//!
//! On other platforms the crate is empty.
#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

pub mod arch;
#[allow(missing_docs, reason = "its items are hidden")]
mod breakpoints;
mod sites;
mod copy;
mod debugging;
mod error;
mod filter;
#[allow(missing_docs, reason = "its items are hidden")]
mod functions;
mod generated;
mod image;
mod map;
mod mappings;
mod memory;
mod page;
mod pauses;
mod pin;
mod process;
mod rust;
mod search;
mod space;
mod spawn;
mod spin;
#[allow(missing_docs, reason = "its items are hidden")]
mod stack;
mod thread;
mod usage;
mod vdso;
pub mod visit;

#[doc(hidden)]
pub use breakpoints::Purpose;
pub use copy::Copier;
pub use error::Error;
#[doc(hidden)]
pub use functions::{Function, Functions};
pub use image::Image;
pub use mappings::Mapping;
pub use memory::Memory;
pub use page::{Clock, Tracer, memory_file};
pub use rust::{RustCode, RustFunction, RustStatic, handle_signal};
pub use spawn::{Program, USER};
pub use spin::Round;
#[doc(hidden)]
pub use spin::{Spin, survey::Survey};
#[doc(hidden)]
pub use stack::{Loaded, Module};
pub use thread::{Fault, Stop, TICK_NANOS, Thread};
