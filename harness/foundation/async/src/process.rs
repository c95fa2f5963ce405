//! Adapts an async function to the traits of nodes and clients.

use std::any::Any;
use std::fmt;
use std::future::Future;
use std::rc::Rc;

use stormglass_core::context::Context;
use stormglass_core::disk::{DiskError, SyncId};
use stormglass_core::id::Address;
use stormglass_core::system::{Awaited, Client, HostEvent, Node, Role, System};

use crate::context::AsyncContext;
use crate::tasks::Tasks;

/// A node or a client that is an async function.
///
/// The function is called at boot and after every restart. Each input polls it, and its tasks run until all must wait for another input. After it
/// returns, its tasks are dropped, and all inputs are ignored.
///
/// A future cannot be cloned. So [`System::COPIES`] must be `false`, and cloning this type panics. Features that need a copy repeat the run instead.
pub struct AsyncProcess<S: System> {
    state: State,
    #[doc(hidden)]
    pub context: AsyncContext<S>,
    #[doc(hidden)]
    pub attachment: Option<Rc<dyn Any>>,
}

enum State {
    Running(Tasks),
    Returned,
}

impl<S: System> AsyncProcess<S> {
    /// Creates a process that runs `code`. All sleeps share the timer `sleep_timer`, which the system must not use for anything else.
    pub fn new<F>(sleep_timer: S::Timer, code: impl FnOnce(AsyncContext<S>) -> F) -> AsyncProcess<S>
    where
        F: Future<Output = ()> + 'static,
    {
        let context = AsyncContext::new(sleep_timer);
        // `code` may be a closure that does something before its first `.await`. The context is not usable until the first boot.
        let tasks = Tasks::new(Box::pin(code(context.clone())));
        context.set_main(tasks.main_waker());
        AsyncProcess { state: State::Running(tasks), context, attachment: None }
    }

    /// Executes one step. The input is already in the mailbox.
    #[inline]
    fn poll(&mut self, cx: &mut Context<'_, S>) {
        let State::Running(tasks) = &mut self.state else { return self.context.clear() };
        self.context.begin(cx);
        let _step = EndOfStep { context: &self.context, cx };
        let mut polled = tasks.poll_main();
        if polled.is_pending() && self.context.has_turns(tasks.has_woken()) {
            polled = tasks.poll_woken(&|| self.context.take_spawned());
            if let Some(rest) = tasks.rest() {
                let until = self.context.elapsed() + rest;
                self.context.sleeps(|sleeps| sleeps.rest_until(until));
            }
        }
        if polled.is_ready() {
            self.state = State::Returned;
            self.context.clear();
        }
    }
}

/// Ends a step when it is dropped. After a panic, the engine then still gets the effects so far, and the disk.
struct EndOfStep<'s, 'c, S: System> {
    context: &'s AsyncContext<S>,
    cx: &'s mut Context<'c, S>,
}

impl<S: System> Drop for EndOfStep<'_, '_, S> {
    #[inline]
    fn drop(&mut self) {
        self.context.end(self.cx);
    }
}

impl<S: System> Node<S> for AsyncProcess<S> {
    fn on_start(&mut self, cx: &mut Context<'_, S>) {
        self.poll(cx);
    }

    #[inline]
    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Context<'_, S>) {
        self.context.message_arrived(from, message);
        self.poll(cx);
    }

    #[inline]
    fn on_timer(&mut self, timer: S::Timer, cx: &mut Context<'_, S>) {
        self.context.timer_fired(timer, cx.elapsed());
        self.poll(cx);
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, S>) {
        self.context.synced(sync, result);
        self.poll(cx);
    }

    fn awaits(&self) -> Option<Awaited> {
        match self.state {
            State::Running(_) => self.context.awaited(),
            State::Returned => None,
        }
    }

    fn role(&self) -> Role {
        self.context.role()
    }
}

impl<S: System> Client<S> for AsyncProcess<S> {
    fn on_start(&mut self, cx: &mut Context<'_, S>) {
        self.context.become_client();
        self.poll(cx);
    }

    fn on_invoke(&mut self, op: S::Op, cx: &mut Context<'_, S>) {
        self.context.operation_invoked(op);
        self.poll(cx);
    }

    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Context<'_, S>) {
        Node::on_message(self, from, message, cx);
    }

    fn on_timer(&mut self, timer: S::Timer, cx: &mut Context<'_, S>) {
        Node::on_timer(self, timer, cx);
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Context<'_, S>) {
        if event == HostEvent::Woken {
            self.poll(cx);
        }
    }
}

/// A crash drops the node.
impl<S: System> Drop for AsyncProcess<S> {
    fn drop(&mut self) {
        self.context.boot().end(|| {
            self.state = State::Returned;
            self.context.clear();
        });
    }
}

impl<S: System> Clone for AsyncProcess<S> {
    fn clone(&self) -> Self {
        panic!(
            "a node or client of {} is an async function, which cannot be copied: set `System::COPIES = false`, so that the run is \
             repeated instead",
            S::NAME
        )
    }
}

impl<S: System> fmt::Debug for AsyncProcess<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = match self.state {
            State::Running(_) => "async function",
            State::Returned => "async function (returned)",
        };
        self.context.describe(&mut f.debug_struct(state)).finish()
    }
}
