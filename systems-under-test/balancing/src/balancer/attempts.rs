//! The life of a request in a balancer: admission, attempts, timeouts and retries.

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};

use super::budget::Tokens;
use super::bugs::BalancingBug;
use super::conditions;
use super::event::{Event, Failure, Limit};
use super::host::Host;
use super::message::{AttemptId, Message, Timer};
use super::pool::Pool;
use super::system::Balancing;

/// A balancer of requests of the type `T`. It probes its servers itself. The caller sends requests and replies.
#[derive(Clone, Debug)]
pub struct Balancer<T> {
    pub(super) pool: Pool,
    pub(super) in_flight: SortedMap<AttemptId, Attempt<T>>,
    latest: u64,
    tokens: Tokens,
    /// Only monitors read it.
    pub(super) last_failed: Option<Failed>,
}

/// An attempt that has failed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Failed {
    /// If it has timed out: how long the balancer has waited, and what it had told the server.
    pub(super) timeout: Option<(Duration, Duration)>,
    /// How long the client still waited then, if that is known.
    pub(super) left: Option<Duration>,
    /// How many attempts the request has had, if the balancer has refused it for their number.
    pub(super) exhausted: Option<u32>,
}

/// What the caller must do with a request.
#[must_use]
#[derive(Debug)]
pub enum Next<T> {
    /// Send it to a server.
    Send {
        /// The server.
        to: NodeId,
        /// The id that the reply must name.
        attempt: AttemptId,
        /// How long the balancer waits for the reply.
        patience: Duration,
        /// The request.
        request: T,
    },
    /// Tell the client that it has failed. Servers may still execute earlier attempts.
    Refuse(T),
}

/// A request with what all its attempts share.
#[derive(Clone, Debug)]
pub(super) struct Call<T> {
    pub(super) request: T,
    pub(super) key: u64,
    /// The id of its first attempt.
    pub(super) first: AttemptId,
    /// How long the client waits, from `arrived`.
    pub(super) within: Option<Duration>,
    pub(super) arrived: Time,
    retries: u32,
    attempts: u32,
}

/// An attempt that was sent to a server and is not answered yet.
#[derive(Clone, Debug)]
pub(super) struct Attempt<T> {
    pub(super) call: Call<T>,
    pub(super) to: NodeId,
    pub(super) patience: Duration,
    pub(super) sent: Time,
    /// Whether it ends early, because its server is down.
    pub(super) is_abandoned: bool,
}

impl<T> Call<T> {
    fn time_left(&self, now: Time) -> Option<Duration> {
        self.within.map(|within| within.saturating_sub(now.since(self.arrived)))
    }
}

impl<T: Clone> Balancer<T> {
    /// Creates the balancer that has this number among the balancers.
    #[must_use]
    pub fn new(system: Balancing, number: usize, servers: &[NodeId]) -> Balancer<T> {
        Balancer {
            pool: Pool::new(system, number, servers),
            in_flight: SortedMap::new(),
            latest: 0,
            tokens: Tokens::new(&system),
            last_failed: None,
        }
    }

    /// How many servers are healthy and accept requests.
    #[must_use]
    pub fn healthy(&self) -> usize {
        self.pool.candidates.healthy
    }

    /// Begins to probe the servers.
    pub fn start(&mut self, cx: &mut dyn Host) {
        // The monotonic clock continues during a crash, and advances by more than one for every attempt. So ids that
        // start from the clock are new.
        self.latest = cx.elapsed().as_nanos();
        self.pool.start(cx);
    }

    /// Handles replies to probes, and load reports. Ignores other messages.
    pub fn on_message(&mut self, from: NodeId, message: &Message, cx: &mut dyn Host) {
        self.pool.on_message(from, message, cx);
    }

    /// Handles the timers of probes and attempts. Ignores other timers.
    pub fn on_timer(&mut self, timer: Timer, cx: &mut dyn Host) -> Option<Next<T>> {
        if let Timer::Attempt(id) = timer {
            return self.retry(id, Failure::Timeout, cx);
        }
        self.pool.on_timer(timer, cx);
        None
    }

    /// Handles a new request. Consistent hashing uses `key`. `within` is how long the client waits, if that is known.
    pub fn request(&mut self, request: T, key: u64, within: Option<Duration>, cx: &mut dyn Host) -> Next<T> {
        let system = &self.pool.system;
        if system.settings().max_in_flight.is_some_and(|max| self.in_flight.len() >= max as usize) {
            return refuse(request, Limit::InFlight, cx);
        }
        if within.is_some_and(Duration::is_zero) {
            self.last_failed = None;
            return refuse(request, Limit::Deadline, cx);
        }
        let first = AttemptId(self.latest + 1);
        self.attempt(
            Call { request, key, first, within, arrived: cx.elapsed(), retries: 0, attempts: 0 },
            None,
            cx,
        )
    }

    /// Handles a successful reply. Returns the request, or `None` if the attempt has ended before.
    pub fn served(&mut self, mut id: AttemptId, by: NodeId, cx: &mut dyn Host) -> Option<T> {
        if self.pool.system.has(BalancingBug::AnswersInOrder) {
            id =
                self.in_flight.iter().find(|(_, attempt)| attempt.to == by).map_or(id, |(&oldest, _)| oldest);
        }
        let attempt = self.in_flight.remove(&id)?;
        cx.cancel_timer(Timer::Attempt(id));
        self.pool.ended(attempt.to, id, None, cx);
        Some(attempt.call.request)
    }

    /// Handles a refusal or an error of a server. Returns `None` if the attempt has ended before.
    pub fn failed(&mut self, id: AttemptId, failure: Failure, cx: &mut dyn Host) -> Option<Next<T>> {
        self.in_flight.get(&id)?;
        cx.cancel_timer(Timer::Attempt(id));
        self.retry(id, failure, cx)
    }

    /// Ends an attempt, and begins another one if the limit, the deadline and the budget allow it.
    fn retry(&mut self, id: AttemptId, failure: Failure, cx: &mut dyn Host) -> Option<Next<T>> {
        let Attempt { mut call, to, patience, sent, is_abandoned } = self.in_flight.remove(&id)?;
        let timeout =
            (failure == Failure::Timeout && !is_abandoned).then(|| (cx.elapsed().since(sent), patience));
        let failed =
            self.last_failed.insert(Failed { timeout, left: call.time_left(cx.elapsed()), exhausted: None });
        self.pool.ended(to, id, Some(failure), cx);
        let system = &self.pool.system;
        if !(system.has(BalancingBug::BusyRetriesUncounted) && failure == Failure::Busy) {
            call.retries += 1;
        }
        if system.has(BalancingBug::RetryRestartsDeadline) {
            call.arrived = cx.elapsed();
        }
        Some(if call.retries > system.settings().retries {
            failed.exhausted = Some(call.attempts);
            Next::Refuse(call.request)
        } else if call.time_left(cx.elapsed()).is_some_and(Duration::is_zero) {
            refuse(call.request, Limit::Deadline, cx)
        } else if self.tokens.spend(failure, system) {
            if call.retries == system.settings().retries {
                cx.sometimes(conditions::LAST_RETRY, true);
            }
            self.attempt(call, Some(to), cx)
        } else {
            cx.sometimes(conditions::BUDGET_SPENT, true);
            refuse(call.request, Limit::RetryBudget, cx)
        })
    }

    fn attempt(&mut self, mut call: Call<T>, after: Option<NodeId>, cx: &mut dyn Host) -> Next<T> {
        let Some(to) = self.pool.choose(call.key, after, cx) else {
            cx.emit(Event::NoServerToChoose);
            return Next::Refuse(call.request);
        };
        let system = &self.pool.system;
        if after.is_none() || system.has(BalancingBug::RetriesEarnBudget) {
            self.tokens.earn(system);
        }
        let timeout = system.settings().attempt_timeout;
        let patience = match call.time_left(cx.elapsed()) {
            Some(left) if !system.has(BalancingBug::DeadlineNotPassedOn) => left.min(timeout),
            _ => timeout,
        };
        self.latest += 1;
        call.attempts += 1;
        let (attempt, request) = (AttemptId(self.latest), call.request.clone());
        self.in_flight
            .insert(attempt, Attempt { call, to, patience, sent: cx.elapsed(), is_abandoned: false });
        self.pool.sent(to, attempt, cx);
        cx.emit(Event::Sent { to, after });
        cx.set_timer(Timer::Attempt(attempt), patience);
        Next::Send { to, attempt, patience, request }
    }
}

fn refuse<T>(request: T, limit: Limit, cx: &mut dyn Host) -> Next<T> {
    cx.emit(Event::Refused { limit });
    Next::Refuse(request)
}
