//! The host whose task is running. Sockets and files find their host here, because tokio's signatures have no argument for it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::rc::Rc;

use tokio::runtime::{Handle, Id};

use crate::fs::Volume;

thread_local! {
    /// The hosts of the run on this thread by index, each with its latest runtime.
    static HOSTS: RefCell<BTreeMap<usize, (Id, CurrentHost)>> = const { RefCell::new(BTreeMap::new()) };
}

/// What sockets and files need of a host.
#[derive(Clone)]
pub(crate) struct CurrentHost {
    pub(crate) address: IpAddr,
    pub(crate) volume: Volume,
    /// The address that each placeholder in turmoil's DNS stands for.
    pub(crate) placeholders: Rc<BTreeMap<IpAddr, IpAddr>>,
}

impl CurrentHost {
    /// `None` outside the tasks of an application.
    pub(crate) fn get() -> Option<CurrentHost> {
        let runtime = Handle::try_current().ok()?.id();
        HOSTS.with_borrow(|hosts| hosts.values().find(|(id, _)| *id == runtime).map(|(_, host)| host.clone()))
    }

    /// Makes this the host of the current runtime.
    pub(crate) fn register(self, index: usize) {
        HOSTS.with_borrow_mut(|hosts| hosts.insert(index, (Handle::current().id(), self)));
    }

    /// Forgets all hosts at the end of a run.
    pub(crate) fn clear() {
        drop(HOSTS.take());
    }
}
