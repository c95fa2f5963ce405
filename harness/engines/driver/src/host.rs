//! What the harness provides to an application's hosts: operations, disks, clocks, random numbers, events.
//!
//! Servers and clients share most of this API; each has a few methods of its own. Scheduling and networking are up to the engine.

use std::fmt::Debug;
use std::future::poll_fn;
use std::net::IpAddr;
use std::rc::Rc;
use std::sync::Arc;
use std::task::Poll;

use send_wrapper::SendWrapper;
use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::random::{CausalId, Draws, Purpose, Seed};
use stormglass_core::system::{Awaited, Role};
use stormglass_core::time::Time;

use crate::application::Application;
use crate::disk::HostDisk;
use crate::hosted::{ClientInbox, HostEvent, Hosted, ServerInbox};
use crate::shared_run::SharedRun;

/// The harness API of a server.
pub type ServerHost<A> = Host<A, NodeId>;
/// The harness API of a client.
pub type ClientHost<A> = Host<A, ClientId>;

/// The harness API of a server or a client, depending on the type of its id. Clones are handles to the same host.
pub struct Host<A: Application, Id> {
    handle: Handle<A>,
    id: Id,
}

impl<A: Application, Id: Copy> Clone for Host<A, Id> {
    fn clone(&self) -> Self {
        Host { handle: self.handle.clone(), id: self.id }
    }
}

impl<A: Application, Id: Copy> Host<A, Id> {
    pub(crate) fn new(handle: Handle<A>, id: Id) -> Self {
        Host { handle, id }
    }

    /// The id of this node or client.
    #[must_use]
    pub fn id(&self) -> Id {
        self.id
    }

    /// The IP address of this host.
    #[must_use]
    pub fn address(&self) -> IpAddr {
        self.handle.shared_run().address(self.handle.index())
    }

    /// All servers and their addresses, including this host if it is a server.
    #[must_use]
    pub fn servers(&self) -> Vec<(NodeId, IpAddr)> {
        self.handle.shared_run().servers()
    }

    /// The local time of day, in nanoseconds since 1970. It can be wrong, and it can jump.
    #[must_use]
    pub fn wall_clock(&self) -> Time {
        self.handle.clocks().unwrap_or_default().1
    }

    /// The local monotonic clock. It can run fast or slow.
    #[must_use]
    pub fn elapsed(&self) -> Time {
        self.handle.clocks().unwrap_or_default().0
    }

    /// A random number generator of this host. Each call returns a different one.
    #[must_use]
    pub fn draws(&self) -> Draws {
        // The host has crashed, so its draws have no effect.
        let unused = || Draws::new(CausalId::root(Seed(0), Purpose::Node), Purpose::Node);
        self.handle.step(|cx| cx.rng().clone()).unwrap_or_else(unused)
    }

    /// Makes a value part of the state that pages on turmoil show, until it is dropped. It is formatted only for a page. Its `Debug`
    /// must neither use this host nor change anything.
    pub fn show<T: Debug + Send + Sync + 'static>(&self, name: &'static str, value: &Arc<T>) {
        let (run, host, value) = (self.handle.shared_run(), self.handle.index(), Arc::downgrade(value));
        match run.name(host) {
            Address::Node(_) => run.driver.with_node(host, |inbox| inbox.shown.add(name, value)),
            Address::Client(_) => run.driver.with_client(host, |inbox| inbox.shown.add(name, value)),
        };
    }

    /// Names a condition that some runs should reach: see [`Context::sometimes`].
    pub fn sometimes(&self, name: &'static str, holds: bool) {
        self.handle.shared_run().driver.sometimes(self.handle.index(), name, holds);
    }

    /// Whether to do something rare now: see [`Context::buggify`].
    #[must_use]
    pub fn buggify(&self, name: &'static str) -> bool {
        self.handle.step(|cx| cx.buggify(name)).unwrap_or(false)
    }
}

impl<A: Application> Host<A, NodeId> {
    /// The disk of this server, with the faults of the plan.
    #[must_use]
    pub fn disk(&self) -> HostDisk<A> {
        HostDisk::of(self.handle.clone())
    }

    /// Reports an event to the monitors, and adds it to the timeline. This changes no delay and no draw of the run.
    pub fn emit(&self, event: impl Into<A::Event>) {
        let (run, host) = (self.handle.shared_run(), self.handle.index());
        run.driver.step(host, run.now(), |world, now| {
            world.emit(host, now, HostEvent::Emitted(event.into()));
            Some(())
        });
    }

    /// Names a place in the code at which the fault `crash-at-point` can crash the server. If the server crashes here, this call never returns.
    ///
    /// Messages that the server sent at the same moment may be lost.
    pub async fn point(&self, label: &'static str) {
        self.handle.step(|cx| cx.point(label));
        if self.handle.is_gone() {
            std::future::pending::<()>().await;
        }
    }

    /// Sets the role of this server, so that faults can target it, such as `leader`. A change of role appears on the timeline.
    pub fn set_role(&self, role: Role) {
        self.handle.node(|node, cx| {
            if node.role != role {
                node.role = role;
                cx.emit(HostEvent::Role(role.0));
            }
        });
    }

    /// Sets what the server waits for. A verdict can then report why there is no progress.
    pub fn set_awaited(&self, what: Option<&str>) {
        let Some((since, _)) = self.handle.clocks() else { return };
        self.handle.shared_run().driver.with_node(self.handle.index(), |node| {
            node.awaits = what.map(|what| Awaited { what: what.to_owned(), since });
        });
    }
}

impl<A: Application> Host<A, ClientId> {
    /// Returns the next operation of the workload; waits forever when there are no more. If the previous operation was not completed, its outcome
    /// becomes unknown.
    pub async fn next(&self) -> A::Op {
        if self.with_inbox(|inbox| inbox.taken).unwrap_or(false) {
            self.complete(Outcome::Info(
                "the client took the next operation without completing this one".into(),
            ));
        }
        poll_fn(|cx| {
            let op = self.with_inbox(|inbox| {
                inbox.taken = inbox.pending.is_some();
                inbox.pending.take()
            });
            match op.flatten() {
                Some(op) => Poll::Ready(op),
                None => self.handle.shared_run().wait(self.handle.index(), cx),
            }
        })
        .await
    }

    /// Completes the current operation.
    ///
    /// # Panics
    /// If there is no current operation.
    pub fn complete(&self, outcome: Outcome<A::Ret>) {
        let id = self.id;
        self.handle.client(|inbox, cx| {
            assert!(inbox.taken, "{id} completes an operation, but none is in progress");
            inbox.taken = false;
            cx.complete(outcome);
        });
    }

    fn with_inbox<T>(&self, access: impl FnOnce(&mut ClientInbox<A::Op>) -> T) -> Option<T> {
        self.handle.shared_run().driver.with_client(self.handle.index(), access)
    }
}

/// A run and the index of a host. A run uses only one thread, and the wrapper checks that. So handles can be stored in values that must be `Send`.
pub(crate) struct Handle<A: Application>(SendWrapper<(Rc<SharedRun<A>>, usize)>);

impl<A: Application> Clone for Handle<A> {
    fn clone(&self) -> Self {
        Handle(self.0.clone())
    }
}

impl<A: Application> Handle<A> {
    pub(crate) fn new(shared_run: Rc<SharedRun<A>>, index: usize) -> Handle<A> {
        Handle(SendWrapper::new((shared_run, index)))
    }

    pub(crate) fn shared_run(&self) -> &SharedRun<A> {
        &self.0.0
    }

    /// The index of the host in the cluster.
    pub(crate) fn index(&self) -> usize {
        self.0.1
    }

    /// Executes one step of the host. Returns `None` if the host has crashed.
    pub(crate) fn step<T>(&self, act: impl FnOnce(&mut Context<'_, Hosted<A>>) -> T) -> Option<T> {
        match self.shared_run().name(self.index()) {
            Address::Node(_) => self.node(|_, cx| act(cx)),
            Address::Client(_) => self.client(|_, cx| act(cx)),
        }
    }

    /// What the monotonic clock and the wall clock show. Returns `None` if the host has crashed.
    fn clocks(&self) -> Option<(Time, Time)> {
        let (run, host) = (self.shared_run(), self.index());
        run.driver.step(host, run.now(), |world, now| world.read_clocks(host, now))
    }

    fn node<T>(&self, act: impl FnOnce(&mut ServerInbox, &mut Context<'_, Hosted<A>>) -> T) -> Option<T> {
        let shared_run = self.shared_run();
        shared_run.driver.step_node(self.index(), shared_run.now(), act)
    }

    fn client<T>(
        &self,
        act: impl FnOnce(&mut ClientInbox<A::Op>, &mut Context<'_, Hosted<A>>) -> T,
    ) -> Option<T> {
        let shared_run = self.shared_run();
        shared_run.driver.step_client(self.index(), shared_run.now(), act)
    }

    fn is_gone(&self) -> bool {
        self.shared_run().driver.is_gone(self.index())
    }
}
