//! A client that finds the leader or primary, retries each request until it gets a response, and gives up after a deadline.
//!
//! Every operation has its own sequence number, and a retry repeats the number of the first attempt. So the nodes execute each
//! operation once, and the client ignores late and duplicate responses.

use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_core::retry::Backoff;
use stormglass_core::system::{Client, System};
use stormglass_core::time::Duration;

use crate::tentative::{TentativeReplies, TentativeReply};
use crate::values::Sequence;

/// How many redirects a client follows per attempt. Without a limit, two nodes could redirect it to each other forever.
const REDIRECTS_PER_ATTEMPT: u32 = 2;

/// A system whose clients send requests to one node, which may redirect them to another.
pub trait LogSystem: System<Op: Copy> {
    /// The timer for one attempt.
    const ATTEMPT: Self::Timer;
    /// The timer for the whole operation.
    const DEADLINE: Self::Timer;

    /// The request for an operation.
    fn request(sequence: Sequence, op: Self::Op) -> Self::Message;

    /// Whether the operation changes nothing. Without a response it has no effect, so it counts as failed.
    fn is_read(op: Self::Op) -> bool;

    /// Converts a message to a response; `None` if the message is not meant for clients.
    fn response(message: Self::Message) -> Option<Response<Self::Ret>>;
}

/// A node's response to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Response<R> {
    /// The result of the operation with this number.
    Completed(Sequence, R),
    /// The node is not the leader or primary. It returns the node that it believes to be, if it knows one.
    Redirect(Sequence, Option<NodeId>),
    /// Something has happened that the client waits for: see [`StateMachine::notices`](crate::StateMachine::notices).
    Notice(R),
    /// The result on one replica. The client accepts it when enough replicas agree.
    Tentative(TentativeReply<R>),
}

/// The timeouts of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientTimeouts {
    /// How long to wait for one node before the client tries another.
    pub attempt: Duration,
    /// How long to wait in total before the client gives up.
    pub deadline: Duration,
    /// How long to back off after a timeout before the client tries another node.
    pub retry: Backoff,
}

/// A client of a [`LogSystem`]. Its address identifies its session.
#[derive(Clone, Debug)]
pub struct LogClient<O = KvOp> {
    timeouts: ClientTimeouts,
    nodes: Vec<NodeId>,
    /// The node that received the last request. After a success this is the leader or primary.
    target: Option<NodeId>,
    /// The number of the latest operation.
    sequence: Sequence,
    /// The latest operation, until it completes.
    pending: Option<O>,
    redirects_followed: u32,
    /// Attempts at this operation that timed out.
    failures: u32,
    /// Whether the client is waiting before its next attempt.
    backing_off: bool,
    replies: TentativeReplies,
}

impl<O: Copy> LogClient<O> {
    /// Creates a client of these nodes. It has not started yet.
    #[must_use]
    pub fn new(timeouts: ClientTimeouts, nodes: &[NodeId]) -> LogClient<O> {
        LogClient {
            timeouts,
            nodes: nodes.to_vec(),
            target: None,
            sequence: Sequence::default(),
            pending: None,
            redirects_followed: 0,
            failures: 0,
            backing_off: false,
            replies: TentativeReplies::default(),
        }
    }

    /// Sends the request to the target, and sets the timer for this attempt.
    fn attempt<S: LogSystem<Op = O>>(&mut self, cx: &mut Context<'_, S>) {
        self.backing_off = false;
        self.redirects_followed = 0;
        cx.set_timer(S::ATTEMPT, self.timeouts.attempt);
        self.send_request(cx);
    }

    /// Handles a timeout: the client tries another node, at once or after a backoff.
    fn retry<S: LogSystem<Op = O>>(&mut self, cx: &mut Context<'_, S>) {
        self.failures = self.failures.saturating_add(1);
        let wait = self.timeouts.retry.wait(self.failures, cx.rng());
        if wait.is_zero() {
            self.choose_another_node(cx);
            self.attempt(cx);
        } else {
            self.backing_off = true;
            cx.set_timer(S::ATTEMPT, wait);
        }
    }

    fn send_request<S: LogSystem<Op = O>>(&mut self, cx: &mut Context<'_, S>) {
        if let (Some(op), Some(target)) = (self.pending, self.target) {
            let sequence = self.sequence;
            cx.send(target, S::request(sequence, op));
        }
    }

    /// Chooses a random node, but not the last one.
    fn choose_another_node<S: LogSystem<Op = O>>(&mut self, cx: &mut Context<'_, S>) {
        let others = self.nodes.len() - usize::from(self.target.is_some() && self.nodes.len() > 1);
        let chosen = cx.rng().below(others as u64) as usize;
        let mut candidates =
            self.nodes.iter().copied().filter(|&node| self.nodes.len() == 1 || Some(node) != self.target);
        self.target = candidates.nth(chosen);
    }

    fn complete<S: LogSystem<Op = O>>(&mut self, outcome: Outcome<S::Ret>, cx: &mut Context<'_, S>) {
        self.pending = None;
        cx.cancel_timer(S::ATTEMPT);
        cx.cancel_timer(S::DEADLINE);
        cx.complete(outcome);
    }
}

impl<S: LogSystem> Client<S> for LogClient<S::Op> {
    /// A restarted client keeps its session but forgets its sequence number. It continues from the monotonic clock in
    /// nanoseconds, which is greater than any number used before.
    fn on_start(&mut self, cx: &mut Context<'_, S>) {
        self.sequence = Sequence(cx.elapsed().as_nanos());
    }

    fn on_invoke(&mut self, op: S::Op, cx: &mut Context<'_, S>) {
        self.sequence = self.sequence.next();
        self.pending = Some(op);
        self.failures = 0;
        cx.set_timer(S::DEADLINE, self.timeouts.deadline);
        if self.target.is_none() {
            self.choose_another_node(cx);
        }
        self.attempt(cx);
    }

    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Context<'_, S>) {
        match S::response(message) {
            Some(Response::Completed(sequence, ret))
                if self.pending.is_some() && sequence == self.sequence =>
            {
                self.target = from.node();
                self.complete(Outcome::Ok(ret), cx);
            }
            Some(Response::Tentative(reply)) if self.pending.is_some() && reply.sequence == self.sequence => {
                let stable = self.replies.add(from, &reply);
                if stable {
                    self.target = Some(reply.leader);
                    self.complete(Outcome::Ok(reply.ret), cx);
                }
            }
            // Follow a redirect only if it comes from the current target. A redirect without a node is ignored, and the
            // attempt times out. A late redirect does not end a backoff.
            Some(Response::Redirect(sequence, Some(server)))
                if self.pending.is_some()
                    && !self.backing_off
                    && sequence == self.sequence
                    && from.node() == self.target
                    && self.redirects_followed < REDIRECTS_PER_ATTEMPT =>
            {
                self.redirects_followed += 1;
                self.target = Some(server);
                self.send_request(cx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: S::Timer, cx: &mut Context<'_, S>) {
        let Some(op) = self.pending else {
            return;
        };
        if timer == S::ATTEMPT && self.backing_off {
            self.choose_another_node(cx);
            self.attempt(cx);
        } else if timer == S::ATTEMPT {
            self.retry(cx);
        } else if timer == S::DEADLINE {
            self.target = None;
            let why = "no answer in time".into();
            let outcome = if S::is_read(op) { Outcome::Fail(why) } else { Outcome::Info(why) };
            self.complete(outcome, cx);
        }
    }
}
