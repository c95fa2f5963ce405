//! The functions and statics that some crates have in a test, by its symbols.
//!
//! A symbol begins with the crate that defines it, so only those of the chosen crates need to be demangled.

mod lines;
mod symbols;

use std::fmt;
use std::fs::File;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use crate::arch::{Use, uses_in};
use crate::image::{Image, read};
use symbols::{Symbols, crate_of};

/// tokio polls each task through a function whose symbol has this path.
const POLL_OF_TASK: &str = "5tokio7runtime4task3raw4poll";
/// In these crates, only functions with such a part of their path can reach another thread.
const STANDARD: [&str; 2] = ["core", "alloc"];
const SYNCHRONISING: [&str; 3] = ["6atomic", "6future", "drop_glue"];
/// Each `await` calls such a function, unless the compiler optimises.
const TRIVIAL: &str = "11into_future";
/// A static that is passed to such a function is initialised by its first use.
const LAZY: [&str; 4] = ["4once", "9lazy_lock", "9once_lock", "9once_cell"];

/// A test, with the code of some of its crates. Addresses are those in its file.
pub struct RustCode {
    file: File,
    image: Arc<Image>,
    symbols: Symbols,
    crates: Vec<String>,
    functions: Vec<RustFunction>,
    statics: Vec<RustStatic>,
    polls: Vec<u64>,
    is_optimised: bool,
}

/// A function of the chosen crates.
#[derive(Debug)]
pub struct RustFunction {
    /// Its addresses.
    pub addresses: Range<u64>,
    /// Its path, with its generic arguments.
    pub name: String,
    uses: OnceLock<Box<[(u64, Use)]>>,
    places: OnceLock<Box<[u64]>>,
}

/// A static of those crates that can change.
#[derive(Clone, Debug)]
pub struct RustStatic {
    /// Its addresses.
    pub addresses: Range<u64>,
    /// Its path.
    pub name: String,
}

impl RustFunction {
    fn new(addresses: Range<u64>, symbol: &str) -> RustFunction {
        RustFunction { addresses, name: demangled(symbol), uses: OnceLock::new(), places: OnceLock::new() }
    }

    /// Whether it is a closure, or the body of an async function or block.
    #[must_use]
    pub fn is_closure(&self) -> bool {
        self.name.ends_with('}')
    }
}

impl RustCode {
    /// Reads the symbols of a test. `None` if it has none.
    #[must_use]
    pub fn read(file: File, crates: Vec<String>) -> Option<RustCode> {
        let (image, symbols) = (Image::of(&file)?, Symbols::read(&file)?);
        let (mut functions, mut statics, mut polls) = (Vec::new(), Vec::new(), Vec::new());
        for symbol in symbols.all() {
            let name = symbols.name(symbol);
            let Some(owner) = crate_of(name) else { continue };
            let is_own = crates.iter().any(|it| it == owner);
            let addresses = symbol.addresses.clone();
            if !symbol.is_function {
                statics.extend(is_own.then(|| RustStatic { addresses, name: demangled(name) }));
                continue;
            }
            if owner == "tokio" && name.contains(POLL_OF_TASK) {
                polls.push(addresses.start);
            } else if is_own {
                functions.push(RustFunction::new(addresses, name));
            }
        }
        let mut code =
            RustCode { file, image, symbols, crates, functions, statics, polls, is_optimised: false };
        let is_trivial = |it: &(u64, Use)| matches!(it.1, Use::Call(Some(callee)) if code.symbols.function_at(callee).is_some_and(|it| it.contains(TRIVIAL)));
        code.is_optimised = !code
            .functions
            .iter()
            .filter(|it| it.is_closure())
            .any(|it| code.uses(it).iter().any(is_trivial));
        if code.is_optimised {
            // The code of the crates is also in the generic functions that others have for their types.
            let parts = Vec::from_iter(code.crates.iter().map(|name| format!("_{}{name}", name.len())));
            let all = code
                .symbols
                .all()
                .iter()
                .filter(|it| it.is_function)
                .map(|it| (&it.addresses, code.symbols.name(it)));
            let all = all.filter(|(_, name)| parts.iter().any(|part| name.contains(part)));
            code.functions =
                all.map(|(addresses, name)| RustFunction::new(addresses.clone(), name)).collect();
        }
        code.functions.dedup_by_key(|function| function.addresses.start);
        Some(code)
    }

    /// Whether functions of libraries may be inlined in those of the crates.
    #[must_use]
    pub const fn is_optimised(&self) -> bool {
        self.is_optimised
    }

    /// The chosen crates.
    #[must_use]
    pub fn crates(&self) -> &[String] {
        &self.crates
    }

    /// Their functions, in order.
    #[must_use]
    pub fn functions(&self) -> &[RustFunction] {
        &self.functions
    }

    /// The functions with which tokio polls tasks, in order. Their first argument is the task.
    #[must_use]
    pub fn polls(&self) -> &[u64] {
        &self.polls
    }

    /// The function of the crates that contains an address.
    #[must_use]
    pub fn function_at(&self, address: u64) -> Option<&RustFunction> {
        let index = self.functions.partition_point(|it| it.addresses.start <= address).checked_sub(1)?;
        Some(&self.functions[index]).filter(|it| it.addresses.contains(&address))
    }

    /// The path of any function that begins at this address.
    #[must_use]
    pub fn name_at(&self, address: u64) -> Option<String> {
        self.symbols.function_at(address).map(demangled)
    }

    /// What is added to the addresses of this file in the current process, which must run it.
    #[must_use]
    #[allow(unsafe_code, reason = "the standard library does not tell where a program is")]
    pub fn own_bias(&self) -> u64 {
        // SAFETY: the function only reads a table of the C library.
        unsafe { libc::getauxval(libc::AT_ENTRY) }.wrapping_sub(self.image.entry)
    }

    /// The instructions of a function before which another thread can make a difference, in order. Safe Rust reaches other threads only
    /// through atomic instructions and calls. A closure may be a task, so its entry counts too.
    #[must_use]
    pub fn places<'f>(&self, function: &'f RustFunction) -> &'f [u64] {
        function.places.get_or_init(|| {
            let counts = |it: &&(u64, Use)| match it.1 {
                Use::Call(Some(callee)) => self.may_synchronise(callee),
                Use::Call(None) | Use::Atomic => true,
                Use::Data(_) => false,
            };
            let entry = function.addresses.start;
            let inner = self.uses(function).iter().filter(counts).map(|it| it.0).filter(|&it| it != entry);
            function.is_closure().then_some(entry).into_iter().chain(inner).collect()
        })
    }

    /// The statics that a function names itself, each with whether its first use initialises it.
    pub fn statics_of<'c>(
        &'c self,
        function: &'c RustFunction,
    ) -> impl Iterator<Item = (&'c RustStatic, bool)> {
        let uses = self.uses(function);
        uses.iter().enumerate().filter_map(|(index, &(_, one))| {
            let Use::Data(address) = one else { return None };
            let used = self.statics.iter().find(|it| it.addresses.contains(&address))?;
            let callee = uses[index..].iter().find_map(|it| match it.1 {
                Use::Call(callee) => Some(callee.and_then(|it| self.symbols.function_at(it))),
                _ => None,
            });
            // Optimised code calls the standard library through a table. It changes any other large static with an atomic instruction.
            let is_changed = |it: &[(u64, Use)]| {
                matches!(*it, [(one, Use::Atomic), (other, Use::Data(at))] if one == other && used.addresses.contains(&at))
            };
            let is_lazy = match callee {
                Some(Some(name)) => LAZY.iter().any(|it| name.contains(it)),
                Some(None) if self.is_optimised => {
                    used.addresses.end - used.addresses.start > 8 && !uses.windows(2).any(is_changed)
                }
                _ => false,
            };
            Some((used, is_lazy))
        })
    }

    /// `FILE:LINE` for each of these addresses, if the test has debug information.
    #[must_use]
    pub fn lines(&self, addresses: &[u64]) -> Vec<Option<String>> {
        lines::of(&self.file, addresses).unwrap_or_else(|| vec![None; addresses.len()])
    }

    /// A function of the chosen crates has places of its own.
    fn may_synchronise(&self, callee: u64) -> bool {
        let Some(name) = self.symbols.function_at(callee) else { return true };
        match crate_of(name) {
            Some(owner) if STANDARD.contains(&owner) => SYNCHRONISING.iter().any(|it| name.contains(it)),
            _ => self.function_at(callee).is_none(),
        }
    }

    fn uses<'f>(&self, function: &'f RustFunction) -> &'f [(u64, Use)] {
        function.uses.get_or_init(|| {
            let Range { start, end } = function.addresses;
            let code = self.image.offset_of(start).map(|at| read(&self.file, at..at + (end - start)));
            uses_in(&code.unwrap_or_default(), start).collect()
        })
    }
}

/// Lets the current process call `handler` when it gets this signal. Only a simulation may send it, and only where the handler can be called.
#[allow(unsafe_code, reason = "the standard library has no handlers of signals")]
pub fn handle_signal(signal: i32, handler: extern "C" fn(i32)) {
    // SAFETY: The simulation interrupts a thread only before a call in the user's own code, where any function could be called.
    unsafe { libc::signal(signal, handler as libc::sighandler_t) };
}

impl fmt::Debug for RustCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.crates.fmt(f)
    }
}

fn demangled(symbol: &str) -> String {
    format!("{:#}", rustc_demangle::demangle(symbol))
}
