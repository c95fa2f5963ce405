//! The panic hook of Stormglass. A thread can choose what happens at its own panics, which are then not printed.
//!
//! A process has only one hook. It is set once, and passes all other panics on to the previous hook.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::fmt;
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, set_hook, take_hook};
use std::rc::Rc;
use std::sync::Once;

type Handler = Rc<dyn Fn(&PanicHookInfo<'_>)>;

thread_local! {
    static HANDLER: RefCell<Option<Handler>> = const { RefCell::new(None) };
    static QUIET: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work`, and calls `handler` at each of its panics, before the stack unwinds. The handler must neither panic nor
/// block: the standard library holds a lock meanwhile.
pub fn handle<T>(handler: impl Fn(&PanicHookInfo<'_>) + 'static, work: impl FnOnce() -> T) -> T {
    struct Restore(Option<Handler>);
    impl Drop for Restore {
        fn drop(&mut self) {
            HANDLER.set(self.0.take());
        }
    }
    install_hook();
    let _outer = Restore(HANDLER.replace(Some(Rc::new(handler))));
    work()
}

/// Runs `work` and catches its panic, which is neither printed nor passed to a handler.
///
/// # Errors
/// The message of the panic.
pub fn catch_quietly<T>(work: impl FnOnce() -> T) -> Result<T, String> {
    install_hook();
    let outer = QUIET.replace(true);
    let result = catch_unwind(AssertUnwindSafe(work));
    QUIET.set(outer);
    result.map_err(|payload| message(&*payload).to_owned())
}

/// Formats values of the code under test. If their `Debug` or `Display` panics, the text says so: showing a run must not change it.
#[must_use]
pub fn format(values: fmt::Arguments<'_>) -> String {
    catch_quietly(|| fmt::format(values))
        .unwrap_or_else(|message| format!("<formatting panicked: {message}>"))
}

/// The message in the payload of a panic.
#[must_use]
pub fn message(payload: &(dyn Any + Send)) -> &str {
    let text = payload.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| payload.downcast_ref::<&str>().copied()).unwrap_or("a panic without a message")
}

fn install_hook() {
    static INSTALLED: Once = Once::new();
    // A thread that is unwinding cannot set a hook.
    if std::thread::panicking() {
        return;
    }
    INSTALLED.call_once(|| {
        let previous = take_hook();
        set_hook(Box::new(move |panic| {
            if QUIET.get() {
                return;
            }
            // A thread that is ending may have dropped its handler already.
            match HANDLER.try_with(|handler| handler.borrow().clone()) {
                Ok(Some(handler)) => handler(panic),
                _ => previous(panic),
            }
        }));
    });
}
