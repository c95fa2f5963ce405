//! Captures the messages of panics in an application's tasks. tokio does not report them when it shuts a runtime down.
//!
//! The panic hook is global for the process. It is installed once, captures panics only on threads that ask for it, and passes all others to the
//! previous hook.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, set_hook, take_hook};
use std::sync::Once;

use stormglass_core::verdict::describe_location;
use stormglass_threads::{REFUSED, forbid, was_refused};
use tokio::runtime::Handle;

const NO_MESSAGE: &str = "a panic without a message";

static HOOK: Once = Once::new();

thread_local! {
    static CAPTURE: RefCell<Option<CaptureState>> = const { RefCell::new(None) };
}

#[derive(Default)]
struct CaptureState {
    /// The current runtime of each host.
    runtimes: BTreeMap<usize, Handle>,
    panics: Vec<Panic>,
}

/// A panic in a task of a host.
#[derive(Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Panic {
    /// The host, if it is known.
    pub(crate) host: Option<usize>,
    /// The panic message.
    pub(crate) message: String,
    /// The source location.
    pub(crate) location: Option<String>,
    /// Whether a destructor panicked while the host was stopped.
    pub(crate) in_drop: bool,
}

/// While this value exists, panics of this thread are captured and not printed.
#[must_use]
pub(crate) struct PanicCapture(());

impl Drop for PanicCapture {
    fn drop(&mut self) {
        CAPTURE.with_borrow_mut(|capture| *capture = None);
    }
}

/// Starts to capture the panics of this thread.
pub(crate) fn start_capture() -> PanicCapture {
    HOOK.call_once(|| {
        let before = take_hook();
        set_hook(Box::new(move |info| {
            if !capture_panic(info) {
                before(info);
            }
        }));
    });
    CAPTURE.with_borrow_mut(|capture| *capture = Some(CaptureState::default()));
    PanicCapture(())
}

/// Runs `work`. If any code panics meanwhile, returns the first panic, even if it was caught: tokio catches the panics of tasks.
/// Starting a thread counts as a panic.
pub(crate) fn catch<T>(work: impl FnOnce() -> T) -> Result<T, Panic> {
    let (done, thread) = forbid(|| (catch_unwind(AssertUnwindSafe(work)), was_refused()));
    match (done, take_panics().into_iter().next()) {
        (_, first) if thread => Err(Panic { message: REFUSED.to_owned(), ..first.unwrap_or_default() }),
        (_, Some(first)) => Err(first),
        (Ok(done), None) => Ok(done),
        (Err(_), None) => Err(Panic { message: NO_MESSAGE.to_owned(), ..Panic::default() }),
    }
}

/// Runs `stop`, which drops the tasks of a host. Destructors can use the runtime, as they can when a task is aborted.
pub(crate) fn catch_drops(host: usize, stop: impl FnOnce()) -> Result<(), Panic> {
    let runtime = CAPTURE.with_borrow_mut(|capture| capture.as_mut()?.runtimes.remove(&host));
    let _entered = runtime.as_ref().map(Handle::enter);
    drop(catch_unwind(AssertUnwindSafe(stop)));
    // Not the first panic: the order in which tokio drops tasks depends on other threads.
    let panic = take_panics().into_iter().min();
    panic.map_or(Ok(()), |panic| Err(Panic { host: Some(host), in_drop: true, ..panic }))
}

fn take_panics() -> Vec<Panic> {
    CAPTURE
        .with_borrow_mut(|capture| capture.as_mut().map(|capture| std::mem::take(&mut capture.panics)))
        .unwrap_or_default()
}

/// Registers the host that runs on the current runtime.
pub(crate) fn register_host(host: usize) {
    CAPTURE
        .with_borrow_mut(|capture| capture.get_or_insert_default().runtimes.insert(host, Handle::current()));
}

/// Stores the panic if this thread captures panics. Returns whether it does.
fn capture_panic(info: &PanicHookInfo<'_>) -> bool {
    let current = Handle::try_current().ok().map(|handle| handle.id());
    let captured = CAPTURE.try_with(|capture| {
        let mut capture = capture.try_borrow_mut().ok()?;
        let capture = capture.as_mut()?;
        let host =
            capture.runtimes.iter().find(|(_, runtime)| Some(runtime.id()) == current).map(|(&host, _)| host);
        let message = info.payload_as_str().unwrap_or(NO_MESSAGE).to_owned();
        let location = info.location().map(describe_location);
        capture.panics.push(Panic { host, message, location, in_drop: false });
        Some(())
    });
    matches!(captured, Ok(Some(())))
}
