//! A client keeps a session alive, acquires locks, uses the resources that they protect, and releases them.
//!
//! The client considers its session expired sooner than the servers do, by its own monotonic clock. This only avoids rejected requests.
//! Safety comes from the resource, which rejects old tokens, because a client can pause between reading its clock and sending a
//! message.

use stormglass_consensus::raft::{self, Raft};
use stormglass_core::cluster::Cluster;
use stormglass_core::context::Context;
use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::system::Client;
use stormglass_core::time::{Duration, Time};
use stormglass_kit::{Answered, Connection, Protocol, Response};
use stormglass_state_machines::{LockAnswer, LockCommand, LockTable, Session, Token};

use crate::Lock;
use crate::bugs::LockBug;
use crate::conditions;
use crate::message::{Message, Timer};

/// A client of a lock service.
#[derive(Clone, Debug)]
pub struct LockClient {
    system: Lock,
    me: ClientId,
    resources: Vec<NodeId>,
    table: Connection<Raft<LockTable>>,
    session: Option<Session>,
    /// Until when the client may rely on its session.
    until: Time,
    held: Option<Held>,
    operation: Option<Operation>,
    /// The number of the latest use.
    number: u64,
}

#[derive(Clone, Copy, Debug)]
struct Held {
    lock: u64,
    token: Token,
}

#[derive(Clone, Copy, Debug)]
enum Operation {
    Acquire {
        lock: u64,
        /// The client's number in the queue, and when a server last reported that another client holds the lock.
        queued: Option<(Token, Time)>,
    },
    Use(Held),
    Release {
        lock: u64,
    },
}

impl LockClient {
    pub(crate) fn new(system: Lock, me: ClientId, cluster: &Cluster) -> LockClient {
        let (servers, resources) = system.split(cluster);
        LockClient {
            system,
            me,
            resources: resources.to_vec(),
            table: Connection::new(servers, system.settings().attempt_timeout),
            session: None,
            until: Time::ZERO,
            held: None,
            operation: None,
            number: 0,
        }
    }

    /// Requests the lock of the current operation, or a session if there is none.
    fn acquire(&mut self, cx: &mut Context<'_, Lock>) {
        let Some(Operation::Acquire { lock, .. }) = self.operation else { return };
        let command = match self.session {
            Some(session) => LockCommand::Acquire { session, lock },
            None => LockCommand::Open { client: self.me, ttl: self.system.settings().session_ttl },
        };
        if !self.table.awaits(command) {
            self.table.send(command, cx);
        }
    }

    fn release(&mut self, lock: u64, cx: &mut Context<'_, Lock>) {
        if let Some(session) = self.session {
            self.table.send(LockCommand::Release { session, lock }, cx);
        }
    }

    fn release_held(&mut self, cx: &mut Context<'_, Lock>) {
        if let Some(held) = self.held.take() {
            self.release(held.lock, cx);
        }
    }

    /// Sends the use of the current operation, and sets the timer that sends it again.
    fn use_resource(&mut self, cx: &mut Context<'_, Lock>) {
        if let Some(Operation::Use(Held { lock, token })) = self.operation
            && !self.resources.is_empty()
        {
            let resource = self.resources[(lock % self.resources.len() as u64) as usize];
            cx.send(resource, Message::Use { number: self.number, lock, token });
            cx.set_timer(Timer::Use, self.system.settings().attempt_timeout);
        }
    }

    /// Asks for the client's place in the queue that it waits in. This also keeps the session alive.
    fn beat(&mut self, next: Duration, cx: &mut Context<'_, Lock>) {
        let Some(session) = self.session else { return };
        let lock = match self.operation {
            Some(Operation::Acquire { lock, .. }) => lock,
            _ => self.held.map_or(0, |held| held.lock),
        };
        self.table.read(LockCommand::Ask { session, lock }, cx);
        cx.set_timer(Timer::Beat, next);
    }

    fn complete(&mut self, outcome: Outcome<LockRet>, cx: &mut Context<'_, Lock>) {
        self.operation = None;
        cx.cancel_timer(Timer::Use);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }

    fn on_answer(&mut self, answered: Answered<LockCommand, LockAnswer>, cx: &mut Context<'_, Lock>) {
        let Answered { command, answer, sent } = answered;
        match answer {
            LockAnswer::Ended(session) if self.session == Some(session) => return self.lose_session(cx),
            LockAnswer::Ended(_) => return,
            LockAnswer::Opened(session) => self.session = Some(session),
            _ => {}
        }
        // The leader received the request after it was sent, so the session lives at least this long.
        let settings = self.system.settings();
        self.until = self.until.max(sent + (settings.session_ttl - settings.margin));
        match (command, answer) {
            (_, LockAnswer::Opened(_)) => {
                self.beat(cx.first_period(self.system.settings().keep_alive), cx);
                self.acquire(cx);
            }
            (LockCommand::Acquire { .. }, LockAnswer::Granted(lock, token)) => self.granted(lock, token, cx),
            (LockCommand::Acquire { .. }, LockAnswer::Queued(lock, token)) => {
                self.operation = Some(Operation::Acquire { lock, queued: Some((token, cx.elapsed())) });
            }
            (_, LockAnswer::Granted(lock, token)) => self.granted_later(lock, token, cx),
            (_, LockAnswer::Queued(_, token)) => self.still_queued(token, cx),
            (LockCommand::Release { lock, .. }, _) => {
                if matches!(self.operation, Some(Operation::Release { lock: released }) if released == lock) {
                    self.complete(Outcome::Ok(LockRet::Released), cx);
                }
            }
            _ => {}
        }
    }

    fn still_queued(&mut self, token: Token, cx: &Context<'_, Lock>) {
        if let Some(Operation::Acquire { queued: Some((own, at)), .. }) = &mut self.operation
            && *own == token
        {
            *at = cx.elapsed();
        }
    }

    /// A late answer or a notice says that the client holds a lock. It can be about an earlier place in the queue.
    fn granted_later(&mut self, lock: u64, token: Token, cx: &mut Context<'_, Lock>) {
        let current =
            matches!(self.operation, Some(Operation::Acquire { queued: Some((own, _)), .. }) if own == token);
        if current || self.system.has(LockBug::GrantOfOldRequest) {
            self.granted(lock, token, cx);
        } else if let Some(Operation::Acquire { lock: wanted, queued: Some((own, _)) }) = self.operation {
            cx.sometimes(conditions::OLD_GRANT_IGNORED, wanted == lock && token < own);
        }
    }

    fn granted(&mut self, lock: u64, token: Token, cx: &mut Context<'_, Lock>) {
        if matches!(self.operation, Some(Operation::Acquire { lock: wanted, .. }) if wanted == lock) {
            self.held = Some(Held { lock, token });
            self.complete(Outcome::Ok(LockRet::Acquired(Some(token.0))), cx);
        }
    }

    fn on_notice(&mut self, notice: LockAnswer, cx: &mut Context<'_, Lock>) {
        match notice {
            LockAnswer::Granted(lock, token) => self.granted_later(lock, token, cx),
            LockAnswer::Ended(session) if self.session == Some(session) => self.lose_session(cx),
            _ => {}
        }
    }

    /// Handles the end of the session: the client holds no lock any more.
    fn lose_session(&mut self, cx: &mut Context<'_, Lock>) {
        cx.sometimes(conditions::HOLDER_LOSES_SESSION, self.held.is_some());
        self.session = None;
        self.until = Time::ZERO;
        self.held = None;
        self.table.give_up(|_| true, cx);
        match &mut self.operation {
            // The client opens a new session and joins the queue again.
            Some(Operation::Acquire { queued, .. }) => {
                cx.sometimes(conditions::WAITER_LOSES_SESSION, queued.is_some());
                *queued = None;
                self.acquire(cx);
            }
            Some(Operation::Release { .. }) => self.complete(Outcome::Ok(LockRet::Refused), cx),
            // The resource may still accept the use.
            Some(Operation::Use { .. }) | None => {}
        }
    }

    fn on_deadline(&mut self, cx: &mut Context<'_, Lock>) {
        match self.operation {
            Some(Operation::Acquire { lock, queued }) => {
                self.table.give_up(|command| matches!(command, LockCommand::Acquire { .. }), cx);
                self.release(lock, cx);
                let lately =
                    |(_, at): (Token, Time)| cx.elapsed() <= at + self.system.settings().keep_alive * 3;
                let outcome = match queued.is_some_and(lately) {
                    true => Outcome::Ok(LockRet::Refused),
                    false => Outcome::Fail("not granted in time".into()),
                };
                self.complete(outcome, cx);
            }
            Some(operation) => {
                // The lock of a silent resource is useless, and each further use would wait again.
                if matches!(operation, Operation::Use(_)) {
                    self.release_held(cx);
                }
                self.complete(Outcome::Info("no answer in time".into()), cx);
            }
            None => {}
        }
    }
}

impl Client<Lock> for LockClient {
    /// A restarted client has forgotten its last numbers. The clock has advanced by more than the number of requests, so numbers that
    /// start from the clock are new.
    fn on_start(&mut self, cx: &mut Context<'_, Lock>) {
        self.number = cx.elapsed().as_nanos();
        self.table.start(cx.elapsed());
    }

    fn on_invoke(&mut self, op: LockOp, cx: &mut Context<'_, Lock>) {
        let settings = *self.system.settings();
        match (op, self.held.filter(|held| held.lock == op.lock())) {
            (LockOp::Acquire { lock }, _) => {
                // A client holds one lock at a time.
                self.release_held(cx);
                self.operation = Some(Operation::Acquire { lock, queued: None });
                cx.set_timer(Timer::Deadline, settings.acquire_deadline);
                self.acquire(cx);
            }
            (LockOp::Use { .. }, Some(held)) if cx.elapsed() < self.until => {
                self.number += 1;
                self.operation = Some(Operation::Use(held));
                // A resource has no standby that could take over, and other clients wait for the lock.
                cx.set_timer(Timer::Deadline, settings.deadline / 3);
                self.use_resource(cx);
            }
            (LockOp::Use { .. }, Some(_)) => {
                cx.sometimes(conditions::USE_WITHHELD, true);
                cx.complete(Outcome::Ok(LockRet::Refused));
            }
            (LockOp::Release { lock }, Some(_)) => {
                self.operation = Some(Operation::Release { lock });
                cx.set_timer(Timer::Deadline, settings.deadline);
                self.release_held(cx);
            }
            (LockOp::Use { .. } | LockOp::Release { .. }, _) => cx.complete(Outcome::Ok(LockRet::Refused)),
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Lock>) {
        match message {
            Message::Table(message) => match Raft::<LockTable>::response(message) {
                Some(Response::Notice(notice)) => self.on_notice(notice, cx),
                Some(response) => {
                    if let Some(answered) = self.table.on_response(from, response, cx) {
                        self.on_answer(answered, cx);
                    }
                }
                None => {}
            },
            Message::Used { number } if number == self.number => {
                if let Some(Operation::Use(held)) = self.operation {
                    if self.held.is_none() {
                        cx.sometimes(conditions::LATE_USE_CONFIRMED, true);
                    }
                    self.complete(Outcome::Ok(LockRet::UsedWith(held.token.0)), cx);
                }
            }
            Message::Stale { number } if number == self.number => {
                if let Some(Operation::Use(_)) = self.operation {
                    self.complete(Outcome::Ok(LockRet::Refused), cx);
                    self.release_held(cx);
                }
            }
            Message::Use { .. } | Message::Used { .. } | Message::Stale { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Lock>) {
        match timer {
            Timer::Table(raft::Timer::Attempt) => self.table.on_timer(cx),
            Timer::Beat => {
                // Without an answer for so long, the client must assume that its session has ended.
                if cx.elapsed() >= self.until {
                    cx.sometimes(conditions::RELEASED_IN_DOUBT, self.held.is_some());
                    self.release_held(cx);
                }
                self.beat(self.system.settings().keep_alive, cx);
            }
            Timer::Use => self.use_resource(cx),
            Timer::Deadline => self.on_deadline(cx),
            Timer::Table(_) | Timer::Disk => {}
        }
    }
}
