//! A client, with a connection pool and the caching resolver of its machine.

use stormglass_core::history::Outcome;
use stormglass_core::id::{Address, ClientId};
use stormglass_core::numbered::sort_by_key;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::Client;
use stormglass_cross_region::Request;
use stormglass_dns::{Endpoint, Name, Packet, Pool, Resolver, Route};
use stormglass_kit::Sequence;

use crate::DeploymentBug;
use crate::layout::Layout;
use crate::message::{Answer, Message, Timer};
use crate::system::{Cx, Deployment};

/// A client of the deployment. The clients of each region resolve a name of their own.
#[derive(Clone, Debug)]
pub(crate) struct DeploymentClient {
    layout: Layout,
    id: ClientId,
    resolver: Resolver,
    pool: Pool,
    /// Selects the balancer within each region. With one count for all, a client that alternates between two regions would skip balancers.
    turns: Vec<usize>,
    /// The region of the latest attempt.
    region: usize,
    sequence: Sequence,
    open: Option<KvOp>,
    /// Whether the open operation waits for DNS.
    resolving: bool,
    /// Whether an operation has timed out since the last success.
    is_searching: bool,
    /// The latest operation that has followed a late success. Following each of them would sustain an overload.
    followed: Sequence,
}

impl DeploymentClient {
    pub(crate) fn new(layout: Layout, id: ClientId) -> DeploymentClient {
        let (region, dns, bug) = (layout.region_of(id), layout.settings().dns(), layout.system.dns_bug);
        let mut name_servers = layout.controllers.clone();
        sort_by_key(&mut name_servers, |&node| (layout.latency(region, layout.region_of(node)), node));
        DeploymentClient {
            turns: vec![id.0 as usize; layout.stacks.len()],
            layout,
            id,
            pool: Pool::new(dns, Name(region as u64), name_servers.clone()).with_bug(bug),
            resolver: Resolver::new(dns, name_servers).with_bug(bug),
            region: 0,
            sequence: Sequence(0),
            open: None,
            resolving: false,
            is_searching: false,
            followed: Sequence(0),
        }
    }

    fn attempt(&mut self, cx: &mut Cx<'_>) {
        let (Some(op), now) = (self.open, cx.elapsed()) else { return };
        let mut route = self.pool.route(now, cx.rng());
        if let Route::Ask(_, query) = route {
            let packets = self.resolver.on_query(self.id.into(), query, now);
            self.deliver(packets, cx);
            route = self.pool.route(now, cx.rng());
        }
        self.resolving = !matches!(route, Route::Use(_));
        let Route::Use(Endpoint(region)) = route else {
            return cx.set_timer(Timer::Attempt, self.layout.settings().dns().query_timeout);
        };
        // One balancer after the other, a round through all regions could take longer than the RTO.
        let asks_all = std::mem::replace(&mut self.region, region.into()) != self.region && self.is_searching;
        let balancers = &self.layout.stacks[self.region].balancers;
        let request = Request { client: self.id, sequence: self.sequence, op };
        for turn in (self.turns[self.region]..).take(if asks_all { balancers.len() } else { 1 }) {
            cx.send(balancers[turn % balancers.len()], Message::Request(request));
        }
        cx.set_timer(Timer::Attempt, self.layout.settings().attempt_timeout);
    }

    /// Passes the packets of the resolver to the pool or to a name server.
    fn deliver(&mut self, packets: Vec<(Address, Packet)>, cx: &mut Cx<'_>) {
        for (to, packet) in packets {
            match packet {
                Packet::Reply(reply) => self.pool.on_reply(reply),
                _ => cx.send(to, Message::Dns(packet)),
            }
        }
    }

    fn complete(&mut self, outcome: Outcome<KvRet>, cx: &mut Cx<'_>) {
        if self.open.take().is_some() {
            self.is_searching = outcome.ok().is_none();
            cx.cancel_timer(Timer::Attempt);
            cx.cancel_timer(Timer::Deadline);
            cx.complete(outcome);
        }
    }

    /// The current attempt has failed.
    fn disconnect(&mut self) {
        self.turns[self.region] += usize::from(!self.resolving);
        self.pool.failed();
    }
}

impl Client<Deployment> for DeploymentClient {
    /// A client that replaces a dead one must not repeat its numbers.
    fn on_start(&mut self, cx: &mut Cx<'_>) {
        self.sequence = Sequence(cx.elapsed().as_nanos() / 1_000);
        // The cache and the connection have one age, because a client opens a connection with each new answer.
        let cycle = self.layout.settings().dns().refresh_cycle();
        let age = cycle - cx.first_period(cycle);
        self.resolver.set_age(age);
        self.pool.set_age(age);
    }

    fn on_invoke(&mut self, op: KvOp, cx: &mut Cx<'_>) {
        self.sequence.0 += 1;
        self.open = Some(op);
        cx.set_timer(Timer::Deadline, self.layout.settings().client_deadline);
        self.attempt(cx);
    }

    /// After a refusal the client waits for the end of the attempt, so that it does not add to an overload.
    fn on_message(&mut self, from: Address, message: Message, cx: &mut Cx<'_>) {
        match message {
            Message::Reply(sequence, Answer::Done(ret)) if sequence == self.sequence => {
                self.complete(Outcome::Ok(ret), cx);
            }
            // A late success shows a way that works, which DNS may take seconds to name again.
            Message::Reply(_, Answer::Done(_)) if self.is_searching && self.followed != self.sequence => {
                self.followed = self.sequence;
                if let Some(op) = self.open {
                    cx.send(from, Message::Request(Request { client: self.id, sequence: self.sequence, op }));
                }
            }
            Message::GoAway => self.turns[self.layout.region_of(from)] += 1,
            Message::Dns(Packet::Reply(reply)) => {
                let packets = self.resolver.on_reply(reply, cx.elapsed());
                self.deliver(packets, cx);
                if self.resolving {
                    self.attempt(cx);
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Cx<'_>) {
        self.disconnect();
        match (timer, self.open) {
            (Timer::Deadline, Some(KvOp::Read { .. })) => self.complete(Outcome::Fail("timeout".into()), cx),
            (Timer::Deadline, _) => self.complete(Outcome::Info("timeout".into()), cx),
            _ => {
                self.sequence.0 += u64::from(self.layout.has(DeploymentBug::RetryRenumbered));
                self.attempt(cx);
            }
        }
    }
}
