//! Runs the programs of an application's hosts, and wakes them when something has happened.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::error::Error;
use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::rc::Rc;
use std::task::{Context as TaskContext, Poll, Waker};

use stormglass_core::cluster::Cluster;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::system::Awaited;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation};

use crate::application::{Application, DEFAULT_NETWORK};
use crate::background::run_with_background;
use crate::clock::Clock;
use crate::disk::HostDisk;
use crate::host::{Handle, Host};
use crate::host_driver::HostDriver;
use crate::hosted::{HostEvent, Hosted};

/// The IP address of the host with this index in the cluster, in the default network.
#[must_use]
pub fn ip(host: usize) -> IpAddr {
    address_in(DEFAULT_NETWORK, host)
}

fn address_in(network: Ipv4Addr, host: usize) -> IpAddr {
    IpAddr::V4(Ipv4Addr::from(u32::from(network) + host as u32 + 1))
}

/// A run of an application, shared by the programs of all hosts on one thread.
pub struct SharedRun<A: Application> {
    application: A,
    /// The driver of the run.
    pub driver: HostDriver<Hosted<A>>,
    cluster: Cluster,
    now: Box<dyn Fn() -> Time>,
    /// Wakers of programs that wait for an operation or a sync, by host.
    waiting: RefCell<BTreeMap<usize, Vec<Waker>>>,
    refused_accesses: Cell<u64>,
}

/// The text of an error. Some socket errors contain only an address, so the kind of error is added.
fn describe_error(error: &(dyn Error + 'static)) -> String {
    let text = error.to_string();
    let kind = error.downcast_ref::<io::Error>().map(|error| error.kind().to_string());
    match kind.filter(|kind| !text.to_lowercase().contains(kind)) {
        Some(kind) => format!("{kind}: {text}"),
        None => text,
    }
}

impl<A: Application> SharedRun<A> {
    /// A run of `application`. `now` returns the time of the engine.
    #[must_use]
    pub fn new(
        application: &A,
        driver: HostDriver<Hosted<A>>,
        cluster: &Cluster,
        now: impl Fn() -> Time + 'static,
    ) -> Rc<SharedRun<A>> {
        Rc::new(SharedRun {
            application: application.clone(),
            driver,
            cluster: cluster.clone(),
            now: Box::new(now),
            waiting: RefCell::default(),
            refused_accesses: Cell::new(0),
        })
    }

    /// Runs a host from boot until it crashes or the run ends. If the program returns an error, that is a violation. A server may return early; if a
    /// client does, the verdict is unknown.
    pub async fn run_host(self: Rc<Self>, host: usize, clock: &impl Clock) {
        // No host acts before the plan starts.
        clock.sleep_until(Time::ZERO).await;
        let nothing = self.driver.run_due_events(host, clock.now());
        debug_assert!(nothing.is_empty(), "applications send through their own sockets");
        let turns = self.driver.drive(host, clock, |_| {}, || self.wake(host));
        run_with_background(turns, self.run_application(host)).await;
    }

    async fn run_application(self: &Rc<Self>, host: usize) {
        // Another fault may have cancelled the restart for which the engine has started this task.
        std::future::poll_fn(
            |cx| if self.driver.is_down(host) { self.wait(host, cx) } else { Poll::Ready(()) },
        )
        .await;
        let handle = Handle::new(self.clone(), host);
        let ended = match self.cluster.address_at(host) {
            Address::Node(id) => self.application.serve(Host::new(handle, id)).await,
            Address::Client(id) => self.application.client(Host::new(handle, id)).await,
        };
        match ended {
            // The host has crashed, but the engine has not stopped its task yet: errors are expected.
            _ if self.driver.is_over() || self.driver.is_gone(host) => {}
            Ok(()) => self.report_end(host),
            Err(error) => self.report_error(host, &*error),
        }
    }

    /// A server may return when its work is done. A client must not: the rest of the workload would not run.
    fn report_end(&self, host: usize) {
        let now = self.now();
        match self.name(host) {
            Address::Node(_) => {
                self.driver.step_node(host, now, |node, cx| {
                    let what = "nothing: its program has returned".to_owned();
                    node.awaits = Some(Awaited { what, since: cx.elapsed() });
                    cx.emit(HostEvent::Returned);
                });
            }
            name @ Address::Client(_) => {
                let reason = format!(
                    "the program of {name} returned at {now}; a client must keep calling `next()`, which waits when there \
                     are no more operations"
                );
                self.driver.report_verdict(Verdict::unknown("ended", reason));
            }
        }
    }

    fn report_error(&self, host: usize, error: &(dyn Error + 'static)) {
        let name = self.name(host);
        let summary = format!("{name} ended with an error: {}", describe_error(error));
        let causes = std::iter::successors(error.source(), |&cause| cause.source());
        let evidence = causes.map(|cause| format!("because: {}", describe_error(cause))).collect();
        let at = Some(self.now());
        self.driver.report_verdict(Violation { at, evidence, ..Violation::new("panic", summary) }.into());
    }

    /// The name of a host in the cluster.
    #[must_use]
    pub fn name(&self, host: usize) -> Address {
        self.cluster.address_at(host)
    }

    /// The IP address of a host.
    #[must_use]
    pub fn address(&self, host: usize) -> IpAddr {
        const {
            assert!(
                matches!(A::NETWORK.octets()[0], 1..=126 | 128..=223),
                "`NETWORK` must be a unicast address, and not loopback"
            );
        }
        address_in(A::NETWORK, host)
    }

    /// The disk of a host. On the disk of a client, syncs never complete.
    #[must_use]
    pub fn disk(self: &Rc<Self>, host: usize) -> HostDisk<A> {
        HostDisk::of(Handle::new(self.clone(), host))
    }

    /// How many disk accesses have failed only because their host had crashed or the run was over.
    #[must_use]
    pub fn refused_accesses(&self) -> u64 {
        self.refused_accesses.get()
    }

    pub(crate) fn count_refused_access(&self) {
        self.refused_accesses.update(|count| count + 1);
    }

    /// The current time.
    pub(crate) fn now(&self) -> Time {
        (self.now)()
    }

    /// The names and addresses of all servers.
    pub(crate) fn servers(&self) -> Vec<(NodeId, IpAddr)> {
        let nodes = self.cluster.nodes().iter().enumerate();
        nodes.map(|(index, &id)| (id, self.address(index))).collect()
    }

    fn wake(&self, host: usize) {
        let woken = self.waiting.borrow_mut().remove(&host);
        woken.into_iter().flatten().for_each(Waker::wake);
    }

    /// Wakes the caller after the next events of the host.
    pub(crate) fn wait<T>(&self, host: usize, cx: &TaskContext<'_>) -> Poll<T> {
        let mut waiting = self.waiting.borrow_mut();
        let wakers = waiting.entry(host).or_default();
        if !wakers.iter().any(|waker| waker.will_wake(cx.waker())) {
            wakers.push(cx.waker().clone());
        }
        Poll::Pending
    }
}
