//! The fault `reset`. turmoil cannot break a connection between running hosts, so streams check before each access whether they were reset.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Weak};
use std::task::Wake as _;

use super::waiters::Waiters;

thread_local! {
    /// Both ends of all open connections of the run on this thread.
    static CONNECTION_ENDS: RefCell<Vec<Weak<ConnectionEnd>>> = const { RefCell::new(Vec::new()) };
}

/// One end of a connection.
pub(super) struct ConnectionEnd {
    /// The local and the remote address.
    pub(super) addresses: (SocketAddr, SocketAddr),
    pub(super) readers: Arc<Waiters>,
    pub(super) writers: Arc<Waiters>,
    is_reset: AtomicBool,
}

impl ConnectionEnd {
    pub(super) fn open(addresses: (SocketAddr, SocketAddr)) -> Arc<ConnectionEnd> {
        let (readers, writers, is_reset) = Default::default();
        let end = Arc::new(ConnectionEnd { addresses, readers, writers, is_reset });
        CONNECTION_ENDS.with_borrow_mut(|ends| {
            ends.retain(|end| end.strong_count() > 0);
            ends.push(Arc::downgrade(&end));
        });
        end
    }

    pub(super) fn is_reset(&self) -> bool {
        self.is_reset.load(Relaxed)
    }
}

/// Breaks all connections between pairs of hosts for which `affects` is true. Returns their number.
pub(crate) fn reset(affects: impl Fn(IpAddr, IpAddr) -> bool) -> u64 {
    let mut broken = BTreeSet::new();
    let open: Vec<Arc<ConnectionEnd>> =
        CONNECTION_ENDS.with_borrow(|ends| ends.iter().filter_map(Weak::upgrade).collect());
    for end in open {
        let (here, there) = end.addresses;
        if affects(here.ip(), there.ip()) && !end.is_reset.swap(true, Relaxed) {
            // Count each connection once, not each end.
            broken.insert((here.min(there), here.max(there)));
            end.readers.wake_by_ref();
            end.writers.wake_by_ref();
        }
    }
    broken.len() as u64
}
