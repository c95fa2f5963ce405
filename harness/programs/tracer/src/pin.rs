//! Keeps a tracing thread and its programs on one core. They take turns, and waking another core takes three times as long.

use std::cell::RefCell;
use std::io::ErrorKind;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::rc::{Rc, Weak};

use nix::sched::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};
use nix::unistd::Pid;

thread_local! {
    static CURRENT: RefCell<Weak<Pin>> = const { RefCell::new(Weak::new()) };
}

const THIS_THREAD: Pid = Pid::from_raw(0);

/// The current thread stays on one core until this is dropped. Processes that it starts inherit the core.
#[derive(Debug)]
pub(crate) struct Pin(Option<Place>);

#[derive(Debug)]
struct Place {
    /// The cores that the thread had before.
    allowed: CpuSet,
    _claim: Option<UnixDatagram>,
}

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

fn choose_core() -> Option<Place> {
    let (allowed, current) = (sched_getaffinity(THIS_THREAD).ok()?, sched_getcpu().ok()?);
    let mut cores = vec![current];
    cores.extend((0..CpuSet::count()).filter(|&core| core != current && allowed.is_set(core) == Ok(true)));
    let (core, claim) = claim("stormglass-core", &cores).unzip();
    let mut only = CpuSet::new();
    only.set(core.unwrap_or(current)).and_then(|()| sched_setaffinity(THIS_THREAD, &only)).ok()?;
    crate::visit::use_heap_of_core(core.unwrap_or(current));
    Some(Place { allowed, _claim: claim })
}

/// Claims the first of the cores with the fewest claims. A thread with copies keeps its core for a whole sweep, so the claims of other
/// processes must count too. A claim is the abstract name of a socket, because Linux frees that however the process ends.
fn claim(prefix: &str, cores: &[usize]) -> Option<(usize, UnixDatagram)> {
    for (rank, &core) in (0_u32..).flat_map(|rank| cores.iter().map(move |core| (rank, core))) {
        let name = SocketAddr::from_abstract_name(format!("{prefix}-{core}-{rank}")).ok()?;
        match UnixDatagram::bind_addr(&name) {
            Err(error) if error.kind() == ErrorKind::AddrInUse => {}
            result => return Some((core, result.ok()?)),
        }
    }
    None
}

impl Drop for Pin {
    fn drop(&mut self) {
        if let Some(place) = &self.0 {
            _ = sched_setaffinity(THIS_THREAD, &place.allowed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_core_is_shared_only_when_all_are_taken() {
        let prefix = format!("stormglass-test-{}", std::process::id());
        let mut claims = Vec::from_iter((0..5).map(|_| claim(&prefix, &[7, 2]).unwrap()));
        assert_eq!(Vec::from_iter(claims.iter().map(|(core, _)| *core)), [7, 2, 7, 2, 7]);
        claims.remove(1);
        assert_eq!(claim(&prefix, &[7, 2]).unwrap().0, 2);
    }
}
