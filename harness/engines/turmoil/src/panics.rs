//! Captures the panics of an application's tasks. tokio does not report their messages when it shuts a runtime down.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind};

use stormglass_core::verdict::describe_location;
use stormglass_threads::outside::{Machine, Refusal, confine, first_refusal};
use stormglass_threads::panics::message;
use tokio::runtime::Handle;

/// A panic in a task of a host.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Panic {
    /// The host, if it is known.
    pub(crate) host: Option<usize>,
    /// The panic message.
    pub(crate) message: String,
    /// The source location.
    pub(crate) location: Option<String>,
    /// Whether a destructor panicked while the host was stopped.
    pub(crate) in_drop: bool,
    /// Whether the code has tried to leave the simulation. The message then says how.
    pub(crate) is_refusal: bool,
}

impl Panic {
    /// A refusal replaces the message of a panic, which is only its consequence.
    fn refused(panic: Option<Panic>, refusal: &Refusal) -> Panic {
        Panic { message: refusal.to_string(), is_refusal: true, ..panic.unwrap_or_default() }
    }
}

/// The panics of one run.
#[derive(Default)]
pub(crate) struct Panics {
    /// The current runtime of each host.
    runtimes: RefCell<BTreeMap<usize, Handle>>,
    /// The panics of the current tick.
    seen: RefCell<Vec<Panic>>,
}

impl Panics {
    /// Registers the host that runs on the current runtime.
    pub(crate) fn register_host(&self, host: usize) {
        self.runtimes.borrow_mut().insert(host, Handle::current());
    }

    /// The host whose runtime is current. This does not allocate.
    pub(crate) fn current_host(&self) -> Option<usize> {
        let (runtime, runtimes) = (Handle::try_current().ok()?.id(), self.runtimes.try_borrow().ok()?);
        runtimes.iter().find(|(_, handle)| handle.id() == runtime).map(|(&host, _)| host)
    }

    /// Stores a panic, and returns it if it is the first one of its tick. The panic hook calls this.
    pub(crate) fn record(&self, info: &PanicHookInfo<'_>) -> Option<Panic> {
        let (host, message) = (self.current_host(), message(info.payload()).to_owned());
        let mut panic =
            Panic { host, message, location: info.location().map(describe_location), ..Panic::default() };
        if let Some(refusal) = first_refusal() {
            panic = Panic::refused(Some(panic), &refusal);
        }
        let mut seen = self.seen.borrow_mut();
        seen.push(panic.clone());
        (seen.len() == 1).then_some(panic)
    }

    /// Runs `work`. If any code panics meanwhile, returns the first panic, even if it was caught: tokio catches the panics of tasks.
    /// Trying to leave the simulation counts as a panic.
    pub(crate) fn catch<T>(&self, machine: &dyn Machine, work: impl FnOnce() -> T) -> Result<T, Panic> {
        let (done, refusal) = confine(machine, || catch_unwind(AssertUnwindSafe(work)));
        if let Some(refusal) = refusal {
            return Err(Panic::refused(self.take_first(), &refusal));
        }
        match (done, self.take_first()) {
            (_, Some(first)) => Err(first),
            (Ok(done), None) => Ok(done),
            (Err(payload), None) => Err(Panic { message: message(&*payload).to_owned(), ..Panic::default() }),
        }
    }

    /// Runs `stop`, which drops the tasks of a host. Destructors can use the runtime, as they can when a task is aborted.
    pub(crate) fn catch_drops(
        &self,
        machine: &dyn Machine,
        host: usize,
        stop: impl FnOnce(),
    ) -> Option<Panic> {
        let runtime = self.runtimes.borrow().get(&host).cloned();
        let _entered = runtime.as_ref().map(Handle::enter);
        let ((), refusal) = confine(machine, || drop(catch_unwind(AssertUnwindSafe(stop))));
        self.runtimes.borrow_mut().remove(&host);
        let panic = self.take_of_drops(host);
        refusal
            .map(|refusal| Panic { host: Some(host), in_drop: true, ..Panic::refused(None, &refusal) })
            .or(panic)
    }

    /// Forgets all panics, and returns the first one.
    pub(crate) fn take_first(&self) -> Option<Panic> {
        self.seen.take().into_iter().next()
    }

    /// Forgets all panics, which come from the destructors of this host, and returns one of them.
    pub(crate) fn take_of_drops(&self, host: usize) -> Option<Panic> {
        // If Rust is aborting, the last panic is its own.
        let count = self.seen.borrow().len().saturating_sub(usize::from(std::thread::panicking()));
        // Not the first panic: the order in which tokio drops tasks depends on other threads.
        let panic = self.seen.take().into_iter().take(count).min()?;
        Some(Panic { host: Some(host), in_drop: true, ..panic })
    }
}
