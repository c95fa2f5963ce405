//! What the functions of a test can do.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::fmt::Debug;
use std::future::{pending, poll_fn};
use std::ops::Deref;
use std::pin::pin;
use std::rc::Rc;
use std::sync::Arc;
use std::task::{Poll, Waker};

use stormglass_async::{AsyncContext, Wakers, race};
use stormglass_core::id::{Address, NodeId};
use stormglass_core::random::Draws;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::answers::Listener;
use super::conditions::{AWAITS_ANSWER, Conditions};
use super::dropouts::Watch;
use super::envelope::{Envelope, Message, Purpose, Sender};
use super::events::Event;
use super::exposure::Counter;
use super::{Round, SimSystem, Value};

/// How long a call waits before it sends its request again.
const RESEND: Duration = Duration::from_millis(100);

/// The network of one node or client. Its clocks, timers and disk are those of the [`AsyncContext`] to which it dereferences.
#[derive(Clone)]
pub struct Context<M: Message, O: Value = Round, R: Value = u64> {
    inner: AsyncContext<SimSystem<M, O, R>>,
    me: Address,
    is_script: bool,
    nodes: Rc<[NodeId]>,
    conditions: Arc<Conditions>,
    /// Whether this is a client with rounds, whose plain messages count as requests too.
    is_listening: bool,
    /// Only clients with rounds have one.
    exposure: Option<Rc<Counter>>,
    inbox: Rc<RefCell<Inbox<M>>>,
}

struct Inbox<M> {
    messages: VecDeque<(Sender, M)>,
    /// The open calls, with their first replies and their tasks.
    calls: SortedMap<u64, (Option<M>, Wakers)>,
    /// The tasks that wait for a message.
    receivers: Wakers,
    /// Whether a future has waited that inputs do not poll by themselves.
    has_tasks: bool,
    /// Only clients with rounds have one.
    listener: Option<Listener>,
    watch: Option<Watch>,
}

impl<M: Message, O: Value, R: Value> Context<M, O, R> {
    pub(super) fn new(
        inner: AsyncContext<SimSystem<M, O, R>>,
        me: Address,
        nodes: &[NodeId],
        system: &SimSystem<M, O, R>,
    ) -> Self {
        let is_listening =
            system.has_rounds() && me.client().is_some_and(|id| (id.0 as usize) < system.clients.len());

        let listener = is_listening.then(|| Listener::new(system.recovers_within, Time::ZERO));
        let all_runs = me.client().filter(|_| is_listening).map(|id| system.exposures[id.0 as usize].clone());
        let watch = |client| {
            Watch::new(system.answers.dropouts.clone(), client, system.warm_up, system.recovers_within)
        };
        let watch = me.client().filter(|_| is_listening).map(watch);
        let inbox = Inbox {
            messages: VecDeque::new(),
            calls: SortedMap::new(),
            receivers: Wakers::default(),
            has_tasks: false,
            listener,
            watch,
        };
        Context {
            inner,
            me,
            is_script: !system.conditions.knows(me),
            nodes: nodes.into(),
            conditions: system.conditions.clone(),
            is_listening,
            exposure: all_runs.map(|all_runs| Rc::new(Counter::new(all_runs, system.warm_up))),
            inbox: Rc::new(RefCell::new(inbox)),
        }
    }

    /// The address of this node or client.
    #[must_use]
    pub const fn me(&self) -> Address {
        self.me
    }

    /// All nodes, in the order in which the test added them.
    #[must_use]
    pub fn nodes(&self) -> &[NodeId] {
        &self.nodes
    }

    /// All nodes except this one.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> {
        self.nodes.iter().copied().filter(|&node| self.me != node.into())
    }

    /// Sends a message. It can be lost, duplicated, delayed or reordered.
    pub fn send(&self, to: impl Into<Address>, message: M) {
        let to = to.into();
        if !self.is_script && self.conditions.knows(to) {
            self.sometimes(self.conditions.receives(to), false);
        }
        self.note_network_use();
        if self.is_listening {
            self.note_request();
        }
        self.inbox.borrow_mut().watch.iter_mut().for_each(|watch| watch.asked(to));
        self.inner.send(to, Envelope { purpose: Purpose::Plain, message });
    }

    /// Answers a message. If that was a call, the first answer to arrive becomes its result.
    pub fn reply(&self, to: Sender, message: M) {
        self.inner
            .send(to.address, Envelope { purpose: to.call.map_or(Purpose::Plain, Purpose::Reply), message });
    }

    /// Sends a request every 100 ms until it is answered, so the receiver may get it more than once. To give up, wrap this in
    /// [`timeout`](AsyncContext::timeout). Other messages wait for [`Context::recv`].
    pub async fn call(&self, to: impl Into<Address>, request: M) -> M {
        let (to, id) = (to.into(), self.rng(Draws::next));
        self.inbox.borrow_mut().calls.insert(id, Default::default());
        let answers = self.conditions.answers(to, self.me);
        self.note_waiting();
        // A script can expect that a call is never answered.
        if !self.is_script {
            self.sometimes(answers, false);
        }
        let mut open = OpenCall { inbox: &self.inbox, id, to, is_answered: false };
        loop {
            self.note_request();
            self.inner.send(to, Envelope { purpose: Purpose::Call(id), message: request.clone() });
            let reply = poll_fn(|cx| {
                let reply = self.take(|inbox| inbox.calls.get_mut(&id)?.0.take());
                self.wait_unless(reply, cx.waker(), |inbox| &mut inbox.calls.entry(id).or_default().1)
            });
            if let Ok(reply) = self.timeout(RESEND, reply).await {
                if !self.is_script {
                    self.sometimes(answers, true);
                }
                open.is_answered = true;
                return reply;
            }
        }
    }

    /// Receives the next message or call. No message is lost if this is cancelled.
    pub async fn recv(&self) -> (Sender, M) {
        poll_fn(|cx| self.wait_unless(self.try_recv(), cx.waker(), |inbox| &mut inbox.receivers)).await
    }

    /// Returns a message or call that has already arrived, if there is one.
    #[must_use]
    pub fn try_recv(&self) -> Option<(Sender, M)> {
        let message = self.take(|inbox| inbox.messages.pop_front());
        if !self.is_script {
            self.sometimes(self.conditions.receives(self.me), message.is_some());
        }
        self.note_waiting();
        if self.is_listening && message.is_none() {
            self.take(|inbox| inbox.listener.as_mut().map(Listener::gives_up));
        }
        message
    }

    /// Shows an event in the story, and passes it to the [monitors](super::Sim::monitor) of its type.
    pub fn emit(&self, event: impl Debug + Send + Sync + 'static) {
        self.inner.emit(Event::new(event));
    }

    /// Runs alongside a client's function. It notices incoming messages, and reports a silence.
    pub(super) async fn listen(&self) {
        if self.inbox.borrow().listener.is_none() {
            return pending().await;
        }
        let deadline = || self.take(|inbox| inbox.listener.as_ref()?.deadline());
        loop {
            let due = poll_fn(|_| deadline().map_or(Poll::Pending, Poll::Ready)).await;
            let changed = poll_fn(|_| if deadline() == Some(due) { Poll::Pending } else { Poll::Ready(()) });
            race(changed, self.sleep_until(due)).await;
            if let Some(silence) = self.take(|inbox| inbox.listener.as_mut()?.report(self.elapsed())) {
                self.emit(silence);
            }
        }
    }

    /// Runs the function of a node or client. Each input polls this, so it wakes the tasks for which a message has arrived.
    pub(super) async fn run(&self, function: impl Future<Output = ()>) {
        let mut function = pin!(function);
        poll_fn(|cx| {
            if self.inbox.borrow().has_tasks {
                self.take(|_| Some(()));
            }
            function.as_mut().poll(cx)
        })
        .await;
    }

    fn wait_unless<T>(
        &self,
        value: Option<T>,
        waker: &Waker,
        list: impl FnOnce(&mut Inbox<M>) -> &mut Wakers,
    ) -> Poll<T> {
        if value.is_none() && !self.inner.is_main(waker) {
            let inbox = &mut *self.inbox.borrow_mut();
            inbox.has_tasks = true;
            list(inbox).add(waker);
        }
        value.map_or(Poll::Pending, Poll::Ready)
    }

    fn note_network_use(&self) {
        if let Some(exposure) = &self.exposure {
            exposure.uses_network(self.elapsed());
        }
    }

    fn note_waiting(&self) {
        self.note_network_use();
        if self.is_listening {
            self.sometimes(AWAITS_ANSWER, true);
        }
    }

    fn note_request(&self) {
        self.take(|inbox| inbox.listener.as_mut().map(|listener| listener.sends_request(self.elapsed())));
    }

    /// Sorts what has arrived, and then takes something from the inbox.
    fn take<T>(&self, take: impl FnOnce(&mut Inbox<M>) -> Option<T>) -> Option<T> {
        let inbox = &mut *self.inbox.borrow_mut();
        inbox.watch.iter_mut().for_each(|watch| watch.now = self.elapsed());
        while let Some((address, Envelope { purpose, message })) = self.inner.try_recv() {
            if let Some(end) = inbox.listener.as_mut().and_then(|listener| listener.hears(self.elapsed())) {
                self.emit(end);
            }
            if !matches!(purpose, Purpose::Reply(id) if !inbox.calls.contains_key(&id)) {
                inbox.watch.iter_mut().for_each(|watch| watch.answered(address));
            }
            match purpose {
                Purpose::Plain => inbox.messages.push_back((Sender { address, call: None }, message)),
                Purpose::Call(id) => {
                    let sender = Sender { address, call: Some(id) };
                    // Repeated requests must not pile up while the receiver is busy.
                    if inbox.messages.iter().all(|(waiting, _)| *waiting != sender) {
                        inbox.messages.push_back((sender, message));
                    }
                }
                Purpose::Reply(id) => {
                    if let Some((reply @ None, task)) = inbox.calls.get_mut(&id) {
                        *reply = Some(message);
                        task.wake();
                    }
                }
            }
        }
        if !inbox.messages.is_empty() {
            inbox.receivers.wake();
        }
        take(inbox)
    }
}

impl<M: Message, O: Value, R: Value> Deref for Context<M, O, R> {
    type Target = AsyncContext<SimSystem<M, O, R>>;

    fn deref(&self) -> &Self::Target {
        &self.inner
    }
}

/// Forgets a call when it has returned or was cancelled.
struct OpenCall<'c, M> {
    inbox: &'c RefCell<Inbox<M>>,
    id: u64,
    to: Address,
    is_answered: bool,
}

impl<M> Drop for OpenCall<'_, M> {
    fn drop(&mut self) {
        let inbox = &mut *self.inbox.borrow_mut();
        inbox.calls.remove(&self.id);
        if let Some(listener) = inbox.listener.as_mut().filter(|_| !self.is_answered) {
            listener.gives_up();
            inbox.watch.iter_mut().for_each(|watch| watch.gave_up(self.to));
        }
    }
}
