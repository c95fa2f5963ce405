//! Keeps a tracing thread and its programs on one core. They take turns, and waking another core takes three times as long.

use std::cell::RefCell;
use std::rc::{Rc, Weak};
use std::sync::{Mutex, MutexGuard, PoisonError};

use nix::sched::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

/// The core of each pinned thread of this process.
static TAKEN: Mutex<Vec<usize>> = Mutex::new(Vec::new());

thread_local! {
    static CURRENT: RefCell<Weak<Pin>> = const { RefCell::new(Weak::new()) };
}

const THIS_THREAD: Pid = Pid::from_raw(0);

/// The current thread stays on one core until this is dropped. Processes that it starts inherit the core.
#[derive(Debug)]
pub(crate) struct Pin(Option<(usize, CpuSet)>);

impl Pin {
    /// Pins the current thread, unless it is pinned already. If Linux refuses, programs only run slower.
    pub(crate) fn this_thread() -> Rc<Pin> {
        CURRENT.with_borrow_mut(|current| {
            let pin = current.upgrade().unwrap_or_else(|| Rc::new(Pin(choose_core())));
            *current = Rc::downgrade(&pin);
            pin
        })
    }
}

/// Takes a core with the fewest pinned threads. The current core is preferred, because Linux has spread other processes too.
fn choose_core() -> Option<(usize, CpuSet)> {
    let (allowed, current) = (sched_getaffinity(THIS_THREAD).ok()?, sched_getcpu().ok()?);
    let mut taken = taken();
    let cores = (0..CpuSet::count()).filter(|&core| allowed.is_set(core) == Ok(true));
    let users = |core: usize| taken.iter().filter(|&&other| other == core).count();
    let core = cores.min_by_key(|&core| (users(core), core != current))?;
    let mut only = CpuSet::new();
    only.set(core).and_then(|()| sched_setaffinity(THIS_THREAD, &only)).ok()?;
    taken.push(core);
    Some((core, allowed))
}

fn taken() -> MutexGuard<'static, Vec<usize>> {
    TAKEN.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Drop for Pin {
    fn drop(&mut self) {
        let Some((core, allowed)) = &self.0 else { return };
        let mut taken = taken();
        if let Some(index) = taken.iter().position(|other| other == core) {
            taken.swap_remove(index);
        }
        _ = sched_setaffinity(THIS_THREAD, allowed);
    }
}
