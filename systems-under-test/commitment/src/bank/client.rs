//! A client of the bank. It repeats its request until it knows the outcome of its transaction.
//!
//! An abort is definite, so the client can try again with a new transaction. After a timeout the outcome is unknown, so
//! the client repeats the same request, and a committed transaction is not executed twice. At the deadline the outcome
//! stays unknown.

use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::Address;
use stormglass_core::op::bank::{BankOp, BankRet};
use stormglass_core::system::{Client, System};
use stormglass_core::time::{Duration, Time};

use super::work::Refusal;

/// The limit of the random wait after an abort doubles at most this many times.
const MOST_DOUBLINGS: u32 = 2;

/// The timers of nodes and clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// Retry after a disk error.
    Disk,
    /// A node checks for timeouts.
    Tick,
    /// A client repeats its request, or starts a new attempt.
    Attempt,
    /// A client gives up on its operation.
    Deadline,
}

/// The timeouts of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClientTimeouts {
    /// How long it waits for a reply before it repeats its request.
    pub attempt: Duration,
    /// The longest random wait before it retries an aborted transaction for the first time.
    pub rest: Duration,
    /// How long it waits for the result of an operation.
    pub deadline: Duration,
}

/// How the clients of a protocol request transactions.
pub trait Requests<S: System> {
    /// The client starts, for the first time or after a crash. It has forgotten its earlier requests.
    fn on_start(&mut self, _now: Time) {}

    /// Requests a new transaction. `again` is true if an earlier one for the same operation was aborted.
    fn begin(&mut self, op: BankOp, again: bool, cx: &mut Context<'_, S>);

    /// Repeats the latest request after a timeout.
    fn repeat(&mut self, op: BankOp, again: bool, cx: &mut Context<'_, S>);

    /// The answer to the latest request, or `None` if the message is about another one.
    fn answer(&mut self, message: S::Message) -> Option<Answer>;
}

/// What has become known about a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// Its transaction has committed.
    Committed(BankRet),
    /// Its transaction has been aborted, and will never commit.
    Aborted(Refusal),
    /// No transaction has begun for it, and none will. It can be sent again under a new number.
    Dropped,
}

/// A client of the bank. `R` is its part of the protocol.
#[derive(Clone, Debug)]
pub struct BankClient<R> {
    requests: R,
    timeouts: ClientTimeouts,
    open: Option<BankOp>,
    /// Whether the client waits after an abort. No request of it can take effect during this time.
    backing_off: bool,
    /// How many transactions for the open operation were aborted.
    aborts: u32,
}

impl<R> BankClient<R> {
    pub(crate) fn new(requests: R, timeouts: ClientTimeouts) -> BankClient<R> {
        BankClient { requests, timeouts, open: None, backing_off: false, aborts: 0 }
    }

    /// Requests a new transaction for the open operation.
    fn begin<S: BankSystem>(&mut self, op: BankOp, cx: &mut Context<'_, S>)
    where
        R: Requests<S>,
    {
        self.backing_off = false;
        self.requests.begin(op, self.aborts > 0, cx);
        cx.set_timer(Timer::Attempt.into(), self.timeouts.attempt);
    }

    /// Waits for a random time, so that two conflicting clients do not collide again. The limit doubles with each abort:
    /// after a lost message accounts stay locked for a while, and every attempt can lose another one.
    fn back_off<S: BankSystem>(&mut self, cx: &mut Context<'_, S>) {
        self.backing_off = true;
        let longest = self.timeouts.rest * (1 << self.aborts.min(MOST_DOUBLINGS));
        self.aborts += 1;
        let back_off = cx.rng().between(1, longest.as_nanos());
        cx.set_timer(Timer::Attempt.into(), Duration::from_nanos(back_off));
    }

    fn complete<S: BankSystem>(&mut self, outcome: Outcome<BankRet>, cx: &mut Context<'_, S>) {
        self.open = None;
        cx.cancel_timer(Timer::Attempt.into());
        cx.cancel_timer(Timer::Deadline.into());
        cx.complete(outcome);
    }
}

/// A system whose clients are those of a bank.
pub trait BankSystem: System<Op = BankOp, Ret = BankRet, Timer: From<Timer> + TryInto<Timer>> {}

impl<S: System<Op = BankOp, Ret = BankRet, Timer: From<Timer> + TryInto<Timer>>> BankSystem for S {}

impl<S: BankSystem, R: Requests<S>> Client<S> for BankClient<R> {
    fn on_start(&mut self, cx: &mut Context<'_, S>) {
        self.requests.on_start(cx.elapsed());
    }

    fn on_invoke(&mut self, op: BankOp, cx: &mut Context<'_, S>) {
        self.open = Some(op);
        self.aborts = 0;
        cx.set_timer(Timer::Deadline.into(), self.timeouts.deadline);
        self.begin(op, cx);
    }

    fn on_message(&mut self, _from: Address, message: S::Message, cx: &mut Context<'_, S>) {
        let Some(op) = self.open.filter(|_| !self.backing_off) else {
            return;
        };
        match self.requests.answer(message) {
            Some(Answer::Committed(ret)) => self.complete(Outcome::Ok(ret), cx),
            Some(Answer::Aborted(Refusal::Declined)) => self.complete(Outcome::Ok(BankRet::Declined), cx),
            Some(Answer::Aborted(Refusal::Busy)) => self.back_off(cx),
            Some(Answer::Dropped) => self.begin(op, cx),
            None => {}
        }
    }

    fn on_timer(&mut self, timer: S::Timer, cx: &mut Context<'_, S>) {
        let (Some(op), Ok(timer)) = (self.open, timer.try_into()) else {
            return;
        };
        match timer {
            Timer::Attempt if self.backing_off => self.begin(op, cx),
            Timer::Attempt => {
                self.requests.repeat(op, self.aborts > 0, cx);
                cx.set_timer(Timer::Attempt.into(), self.timeouts.attempt);
            }
            Timer::Deadline => {
                let outcome = match op {
                    _ if self.backing_off => Outcome::Fail("aborted every time".into()),
                    // A read changes nothing. Without a reply it has no effect.
                    BankOp::Read => Outcome::Fail("no answer in time".into()),
                    BankOp::Transfer { .. } => Outcome::Info("no answer in time".into()),
                };
                self.complete(outcome, cx);
            }
            Timer::Disk | Timer::Tick => {}
        }
    }
}
