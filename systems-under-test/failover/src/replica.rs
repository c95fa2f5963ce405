//! A replica: passive, or the primary of an epoch once it owns the resource.
//!
//! The primary executes requests in memory, one batch at a time, and replies after the resource has stored the batch.
//! Reads wait as well: a batch without writes confirms that the primary still owns the resource.
//!
//! Mounts and stores need a majority of the copies, so every mount meets every acknowledged store. The primary starts with
//! the latest version that it finds. Its first store replaces the content of the copies, because only a minority may
//! have that version.

use std::collections::BTreeMap;

use stormglass_core::context::Context;
use stormglass_core::cost;
use stormglass_core::id::{Address, ClientId, NodeId};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_kit::Votes;

use crate::Failover;
use crate::bugs::FailoverBug;
use crate::conditions;
use crate::event::Event;
use crate::members::{Members, majority};
use crate::message::{Boot, Epoch, Message, Status, Store, Timer, Version, Write};

/// The state of a replica.
#[derive(Clone, Debug)]
pub(crate) struct Replica {
    system: Failover,
    members: Members,
    boot: Boot,
    state: State,
    /// The greatest epoch that this incarnation has received or was fenced in.
    latest: Epoch,
    /// The requests of the last epoch in which this incarnation served.
    reply_cache: ReplyCache,
}

#[derive(Clone, Debug, Default)]
struct ReplyCache {
    epoch: Epoch,
    /// The last request of each client, with its result once there is one.
    last: SortedMap<ClientId, (u64, Option<KvRet>)>,
}

#[derive(Clone, Debug)]
enum State {
    Passive,
    /// It waits for the resource to confirm the mount.
    Mounting(Mount),
    Primary(Primary),
}

#[derive(Clone, Debug)]
struct Mount {
    epoch: Epoch,
    confirmed: Votes,
    /// The latest version among the copies that have confirmed, and its content.
    version: Version,
    content: Vec<Write>,
}

#[derive(Clone, Debug)]
struct Primary {
    epoch: Epoch,
    content: BTreeMap<u64, u64>,
    /// The number of the last store.
    number: u64,
    waiting: Vec<Request>,
    in_flight: Option<Batch>,
}

#[derive(Clone, Copy, Debug)]
struct Request {
    client: ClientId,
    number: u64,
    op: KvOp,
}

/// The batch that the resource is storing.
#[derive(Clone, Debug)]
struct Batch {
    confirmed: Votes,
    writes: Vec<Write>,
    answers: Vec<(ClientId, u64, KvRet)>,
}

impl Replica {
    pub(crate) fn begin(system: Failover, members: Members, cx: &mut Context<'_, Failover>) -> Replica {
        let first = cx.first_period(system.settings().heartbeat);
        cx.set_timer(Timer::Round, first);
        let boot = Boot(cx.elapsed().as_nanos());
        Replica {
            system,
            members,
            boot,
            state: State::Passive,
            latest: Epoch::default(),
            reply_cache: ReplyCache::default(),
        }
    }

    pub(crate) fn role(&self) -> Role {
        match self.state {
            State::Primary(_) => Role::LEADER,
            State::Mounting(_) => Role::CANDIDATE,
            State::Passive => Role::FOLLOWER,
        }
    }

    pub(crate) fn status(&self) -> Status {
        match &self.state {
            State::Primary(primary) => Status { boot: self.boot, serves: Some(primary.epoch) },
            State::Passive | State::Mounting(_) => Status { boot: self.boot, serves: None },
        }
    }

    /// The epoch of its unanswered mount or store, for monitors.
    pub(crate) const fn awaits(&self) -> Option<Epoch> {
        match self.state {
            State::Mounting(Mount { epoch, .. })
            | State::Primary(Primary { epoch, in_flight: Some(_), .. }) => Some(epoch),
            State::Primary(_) | State::Passive => None,
        }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Failover>) {
        match (from, message) {
            (from, Message::Probe) => cx.send(from, Message::Heartbeat { status: self.status() }),
            (_, Message::Promote { epoch }) => self.promote(epoch, cx),
            (Address::Node(copy), Message::Mounted { epoch, boot, version, content })
                if boot == self.boot =>
            {
                self.mounted(copy, epoch, version, content, cx);
            }
            (_, Message::Fenced { epoch }) => self.fenced(epoch, cx),
            (Address::Node(copy), Message::Stored(version)) => self.stored(copy, version, cx),
            (copy, Message::Behind { epoch }) => {
                if let State::Primary(primary) = &self.state
                    && primary.epoch == epoch
                {
                    cx.send(copy, primary.store(self.boot, None));
                }
            }
            (Address::Client(client), Message::Request { epoch, number, op }) => {
                self.request(epoch, Request { client, number, op }, cx);
            }
            _ => {}
        }
    }

    pub(crate) fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Failover>) {
        if timer == Timer::Attempt {
            return self.send_pending(cx);
        }
        for &observer in &self.members.controllers {
            cx.send(observer, Message::Heartbeat { status: self.status() });
        }
        cx.set_timer(Timer::Round, self.system.settings().heartbeat);
    }

    fn promote(&mut self, epoch: Epoch, cx: &mut Context<'_, Failover>) {
        if epoch <= self.latest {
            return;
        }
        self.latest = epoch;
        self.step_down(cx);
        self.state = State::Mounting(Mount {
            epoch,
            confirmed: Votes::default(),
            version: Version::default(),
            content: Vec::new(),
        });
        cx.emit(Event::TakingOver { epoch });
        cx.point("before-mount");
        self.send_pending(cx);
    }

    /// Sends the unanswered mount or store to the resource, now and after each timeout.
    fn send_pending(&mut self, cx: &mut Context<'_, Failover>) {
        let message = match &self.state {
            State::Mounting(mount) => Message::Mount { epoch: mount.epoch, boot: self.boot },
            State::Primary(primary @ Primary { in_flight: Some(batch), .. }) => {
                primary.store(self.boot, (primary.number > 1).then_some(batch))
            }
            State::Primary(_) | State::Passive => return,
        };
        self.members.copies.iter().for_each(|&copy| cx.send(copy, message.clone()));
        cx.set_timer(Timer::Attempt, self.system.settings().attempt_timeout);
    }

    fn mounted(
        &mut self,
        copy: NodeId,
        epoch: Epoch,
        version: Version,
        content: Vec<Write>,
        cx: &mut Context<'_, Failover>,
    ) {
        let State::Mounting(mount) = &mut self.state else { return };
        if mount.epoch != epoch {
            return;
        }
        let later = match self.system.has(FailoverBug::LongestCopyWins) {
            true => version.number > mount.version.number,
            false => version > mount.version,
        };
        if later {
            cx.sometimes(conditions::LATER_VERSION_FOUND, mount.version != Version::default());
            (mount.version, mount.content) = (version, content);
        }
        let needed =
            if self.system.has(FailoverBug::OneCopyFenced) { 1 } else { majority(&self.members.copies) };
        if mount.confirmed.add(copy, false) < needed {
            return;
        }
        let from = mount.version;
        let content = mount.content.iter().map(|write| (write.key, write.value)).collect();
        self.state =
            State::Primary(Primary { epoch, content, number: 0, waiting: Vec::new(), in_flight: None });
        self.reply_cache = ReplyCache { epoch, last: SortedMap::new() };
        tracing::info!(?epoch, "serves");
        cx.emit(Event::Serving { epoch, from });
    }

    fn fenced(&mut self, epoch: Epoch, cx: &mut Context<'_, Failover>) {
        let mine = match &self.state {
            State::Passive => return,
            State::Mounting(mount) => mount.epoch,
            State::Primary(primary) => primary.epoch,
        };
        if mine == epoch {
            self.latest = self.latest.max(epoch);
            self.step_down(cx);
            self.state = State::Passive;
        }
    }

    /// Rejects the waiting requests, which clients can safely send elsewhere. Requests in the current batch may have
    /// happened.
    fn step_down(&mut self, cx: &mut Context<'_, Failover>) {
        if let State::Primary(primary) = &self.state {
            cx.sometimes(conditions::BATCH_IN_DOUBT, primary.in_flight.is_some());
            for &Request { client, number, .. } in &primary.waiting {
                cx.send(client, Message::Refused { number });
            }
        }
    }

    /// Handles a request. A previous incarnation may have executed a request for an epoch in which this one has not
    /// served. Its outcome is unknown, so there is no reply.
    fn request(&mut self, epoch: Epoch, request: Request, cx: &mut Context<'_, Failover>) {
        let Request { client, number, op } = request;
        if epoch != self.reply_cache.epoch {
            return;
        }
        match self.reply_cache.last.get(&client) {
            Some(&(last, Some(ret))) if last == number => {
                return cx.send(client, Message::Reply { number, ret });
            }
            Some(&(last, _)) if last == number && self.system.has(FailoverBug::PendingRequestRepeated) => {}
            Some(&(last, _)) if last >= number => return,
            _ => {}
        }
        self.reply_cache.last.insert(client, (number, None));
        let unconfirmed = self.system.has(FailoverBug::ReadUnconfirmed);
        let State::Primary(primary) = &mut self.state else {
            return cx.send(client, Message::Refused { number });
        };
        if let (true, KvOp::Read { key }) = (unconfirmed, op) {
            let ret = KvRet::Value(primary.content.get(&key).copied());
            return cx.send(client, Message::Reply { number, ret });
        }
        cx.work(cost::COMMAND);
        primary.waiting.push(request);
        if primary.in_flight.is_none() {
            primary.begin();
            self.send_pending(cx);
        }
    }

    fn stored(&mut self, copy: NodeId, version: Version, cx: &mut Context<'_, Failover>) {
        let State::Primary(primary) = &mut self.state else { return };
        if version != primary.version() {
            return;
        }
        let (needed, twice) =
            (majority(&self.members.copies), self.system.has(FailoverBug::CopyCountedTwice));
        let Some(batch) = primary.in_flight.take_if(|batch| batch.confirmed.add(copy, twice) >= needed)
        else {
            return;
        };
        cx.emit(Event::Acknowledged(version));
        cx.point("before-reply");
        for (client, number, ret) in batch.answers {
            // The client may have given up and sent a new request, which is still open.
            if let Some(last) = self.reply_cache.last.get_mut(&client).filter(|last| last.0 == number) {
                last.1 = Some(ret);
            }
            cx.send(client, Message::Reply { number, ret });
        }
        if !primary.waiting.is_empty() {
            primary.begin();
            self.send_pending(cx);
        }
    }
}

impl Primary {
    /// The version of the content in memory.
    const fn version(&self) -> Version {
        Version { epoch: self.epoch, number: self.number }
    }

    /// The store of the current version: the writes of its batch, or without a batch the whole content.
    fn store(&self, boot: Boot, batch: Option<&Batch>) -> Message {
        let writes = match batch {
            Some(batch) => batch.writes.clone(),
            None => self.content.iter().map(|(&key, &value)| Write { key, value }).collect(),
        };
        Message::Store(Store { version: self.version(), boot, replaces: batch.is_none(), writes })
    }

    /// Executes all waiting requests in memory, as one batch.
    fn begin(&mut self) {
        let mut batch = Batch { confirmed: Votes::default(), writes: Vec::new(), answers: Vec::new() };
        for Request { client, number, op } in std::mem::take(&mut self.waiting) {
            batch.answers.push((client, number, self.execute(op, &mut batch.writes)));
        }
        self.number += 1;
        self.in_flight = Some(batch);
    }

    fn execute(&mut self, op: KvOp, writes: &mut Vec<Write>) -> KvRet {
        let ret = op.apply(&mut self.content);
        if let (
            KvOp::Write { key, value } | KvOp::Cas { key, value, .. },
            KvRet::Written | KvRet::Swapped(true),
        ) = (op, ret)
        {
            writes.push(Write { key, value });
        }
        ret
    }
}
