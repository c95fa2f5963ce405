//! A client sends requests through its connection pool. As an operator, it edits the zone: a drained endpoint becomes a backup.

use stormglass_consensus::raft::Raft;
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;
use stormglass_kit::{Connection, Protocol};

use super::message::{DnsEvent, Message, Timer};
use super::settings::{Jobs, Settings, rotated};
use super::{Dns, SERVICE};
use crate::{Endpoint, Packet, Pool, Record, Records, Route, Version, Zone, ZoneCommand};

#[derive(Clone, Debug)]
pub(crate) struct DnsClient {
    settings: Settings,
    jobs: Jobs,
    pool: Pool,
    zone: Connection<Raft<Zone>>,
    /// The open operation, and when it was invoked.
    open: Option<(RequestOp, Time)>,
    /// Whether the current attempt waits for an endpoint, and not for a resolver.
    connected: bool,
}

impl DnsClient {
    pub(super) fn new(system: &Dns, id: ClientId, cluster: &Cluster) -> DnsClient {
        let settings = system.settings;
        let jobs = settings.jobs(cluster);
        let pool = Pool::new(settings.lifetimes, SERVICE, rotated(&jobs.resolvers, id.0 as usize))
            .with_bug(system.bug);
        let zone = Connection::new(&jobs.name_servers, settings.attempt_timeout);
        DnsClient { settings, jobs, pool, zone, open: None, connected: false }
    }

    fn attempt(&mut self, cx: &mut Context<'_, Dns>) {
        let Some((op, id)) = self.open else { return };
        self.connected = false;
        match op {
            RequestOp::Serve { work } => self.request(id, work, cx),
            RequestOp::Drain { server } => self.edit(server, Record::backup(1), cx),
            RequestOp::Restore { server } => self.edit(server, Record::primary(1), cx),
            RequestOp::Weigh { server, weight } => match u8::try_from(weight) {
                Ok(weight @ 1..=Record::MAX_WEIGHT) => self.edit(server, Record::primary(weight), cx),
                _ => self.complete(Outcome::Fail("a weight is a number from 1 to 127".into()), cx),
            },
            RequestOp::Tally { balancer } => {
                let servers = &self.jobs.name_servers;
                cx.send(servers[balancer as usize % servers.len()], Message::ReadTally(id));
                cx.set_timer(Timer::Attempt, self.settings.attempt_timeout);
            }
        }
    }

    fn request(&mut self, id: Time, work: Duration, cx: &mut Context<'_, Dns>) {
        let sent = cx.elapsed();
        let mut timeout = self.settings.lifetimes.query_timeout;
        match self.pool.route(sent, cx.rng()) {
            Route::Use(endpoint) => {
                let connects = self.pool.connected_at() == Some(sent);
                if connects {
                    cx.emit(DnsEvent::Connected { endpoint, clock: sent });
                }
                cx.send(
                    self.jobs.endpoints[usize::from(endpoint.0)],
                    Message::Request { id, sent, work, connects },
                );
                (self.connected, timeout) = (true, self.settings.attempt_timeout + work);
            }
            Route::Ask(resolver, query) => cx.send(resolver, Message::Dns(Packet::Query(query))),
            Route::Unresolved => {}
        }
        cx.set_timer(Timer::Attempt, timeout);
    }

    fn edit(&mut self, server: u64, record: Record, cx: &mut Context<'_, Dns>) {
        let endpoint = Endpoint((server % self.jobs.endpoints.len() as u64) as u8);
        self.zone
            .send(ZoneCommand::Edit { name: SERVICE, changes: Records::NONE.with(endpoint, record) }, cx);
    }

    fn complete(&mut self, outcome: Outcome<RequestRet>, cx: &mut Context<'_, Dns>) {
        self.open = None;
        cx.cancel_timer(Timer::Attempt);
        cx.cancel_timer(Timer::Deadline);
        cx.complete(outcome);
    }
}

impl Client<Dns> for DnsClient {
    fn on_start(&mut self, cx: &mut Context<'_, Dns>) {
        cx.emit(DnsEvent::Started);
        self.zone.start(cx.elapsed());
        let longest = self.settings.lifetimes.connection_age;
        self.pool.set_age(longest - cx.first_period(longest));
    }

    fn on_invoke(&mut self, op: RequestOp, cx: &mut Context<'_, Dns>) {
        self.open = Some((op, cx.elapsed()));
        cx.set_timer(Timer::Deadline, self.settings.deadline);
        self.attempt(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Dns>) {
        match message {
            Message::Dns(Packet::Reply(reply)) => {
                cx.emit(DnsEvent::Received(reply));
                self.pool.on_reply(reply);
                if let (Some((RequestOp::Serve { work }, id)), false) = (self.open, self.connected) {
                    self.request(id, work, cx);
                }
            }
            Message::Response(id, ret) if self.open.is_some_and(|(_, invoked)| id == invoked) => {
                self.complete(Outcome::Ok(ret), cx);
            }
            Message::Zone(message) => {
                let Some(response) = Raft::<Zone>::response(message) else { return };
                match self.zone.on_response(from, response, cx).map(|answered| answered.answer) {
                    // The name has no active plan yet, and perhaps none to edit.
                    Some(Version(0)) => cx.set_timer(Timer::Attempt, self.settings.attempt_timeout),
                    Some(_) => self.complete(Outcome::Ok(RequestRet::Done), cx),
                    None => {}
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Dns>) {
        match timer {
            Timer::Zone(_) => self.zone.on_timer(cx),
            Timer::Attempt => {
                if self.connected {
                    cx.emit(DnsEvent::ConnectionFailed);
                    self.pool.failed();
                }
                self.attempt(cx);
            }
            Timer::Deadline => {
                self.zone.give_up(|_| true, cx);
                let unresolved = matches!(self.open, Some((RequestOp::Serve { .. }, _))) && !self.connected;
                let reason = if unresolved { "name not resolved" } else { "timeout" };
                self.complete(Outcome::Info(reason.into()), cx);
            }
            Timer::HealthCheck | Timer::Report | Timer::Done(..) => {}
        }
    }
}
