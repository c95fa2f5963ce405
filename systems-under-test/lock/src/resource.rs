//! The resource that a lock protects. It accepts a token unless it has seen a greater one.
//!
//! The resource writes a greater token to its disk before it accepts it. Otherwise it would forget the token in a crash, and accept the
//! previous holder again.

use stormglass_core::durable_counters::DurableCounters;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Boot, DISK_RETRY};
use stormglass_state_machines::Token;

use crate::Lock;
use crate::bugs::LockBug;
use crate::conditions;
use crate::event::Event;
use crate::message::{Message, Timer};
use crate::node::LockNode;

/// A resource.
#[derive(Clone, Debug)]
pub struct Resource {
    system: Lock,
    /// The greatest token seen, by lock.
    tokens: Boot<DurableCounters>,
    /// What the bug `resource-forgets-token` keeps in memory.
    seen: SortedMap<u64, Token>,
    /// Uses that wait until their token is on disk.
    waiting: Vec<PendingUse>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PendingUse {
    client: ClientId,
    number: u64,
    lock: u64,
    token: Token,
}

impl Resource {
    pub(crate) fn new(system: Lock) -> Resource {
        Resource { system, tokens: Boot::Unread, seen: SortedMap::new(), waiting: Vec::new() }
    }

    pub(crate) fn on_start(&mut self, cx: &mut Context<'_, Lock>) {
        self.tokens = Boot::after(DurableCounters::open(cx), Timer::Disk, Event::Unreadable, cx);
    }

    pub(crate) fn on_use(
        &mut self,
        from: Address,
        number: u64,
        lock: u64,
        token: Token,
        cx: &mut Context<'_, Lock>,
    ) {
        cx.work(cost::MESSAGE);
        if let Address::Client(client) = from {
            let pending = PendingUse { client, number, lock, token };
            if self.tokens.running().is_some() && !self.waiting.contains(&pending) {
                self.waiting.push(pending);
            }
            self.serve(cx);
        }
    }

    pub(crate) fn on_timer(&mut self, cx: &mut Context<'_, Lock>) {
        match self.tokens {
            Boot::Running(_) => self.serve(cx),
            _ => self.on_start(cx),
        }
    }

    pub(crate) fn on_synced(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, Lock>,
    ) {
        if let Boot::Running(tokens) = &mut self.tokens {
            tokens.on_synced(sync, result, cx);
            self.serve(cx);
        }
    }

    pub(crate) fn role(&self) -> Role {
        if matches!(self.tokens, Boot::Unreadable) { Role::STOPPED } else { LockNode::RESOURCE }
    }

    /// Replies to all uses that can be decided, and writes the tokens of the others to the disk.
    fn serve(&mut self, cx: &mut Context<'_, Lock>) {
        for pending in std::mem::take(&mut self.waiting) {
            let PendingUse { client, number, lock, token } = pending;
            if token < self.greatest(lock) && !self.system.has(LockBug::ResourceIgnoresToken) {
                cx.sometimes(conditions::OLD_TOKEN_REFUSED, true);
                cx.send(client, Message::Stale { number });
            } else if self.is_durable(lock, token) {
                cx.emit(Event::Accepted { lock, client, token });
                cx.point("before-reply");
                cx.send(client, Message::Used { number });
            } else {
                self.persist(lock, token, cx);
                self.waiting.push(pending);
            }
        }
    }

    /// Whether the resource has read its disk.
    pub(crate) const fn is_running(&self) -> bool {
        self.tokens.running().is_some()
    }

    pub(crate) fn greatest(&self, lock: u64) -> Token {
        let seen = self.seen.get(&lock).copied().unwrap_or_default();
        seen.max(Token(self.tokens.running().map_or(0, |tokens| tokens.get(lock))))
    }

    /// Whether this token, or a greater one, would survive a crash now.
    fn is_durable(&mut self, lock: u64, token: Token) -> bool {
        if self.system.has(LockBug::ResourceIgnoresToken) {
            return true;
        }
        if self.system.has(LockBug::ResourceForgetsToken) {
            self.seen.insert(lock, token);
            return true;
        }
        self.tokens.running().is_some_and(|tokens| Token(tokens.durable(lock)) >= token)
    }

    fn persist(&mut self, lock: u64, token: Token, cx: &mut Context<'_, Lock>) {
        if let Boot::Running(tokens) = &mut self.tokens
            && tokens.raise(lock, token.0, cx).is_err()
        {
            cx.sometimes(conditions::TOKEN_WRITE_FAILED, true);
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
    }
}
