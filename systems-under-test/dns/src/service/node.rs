//! A node passes each input to the job that it is for.

use stormglass_core::op::request::RequestRet;
use stormglass_core::prelude::*;
use stormglass_kit::Protocol;

use super::authority::Authority;
use super::enactor::Enactor;
use super::message::{DnsEvent, Event, Message, Timer};
use super::settings::rotated;
use super::{Dns, conditions};
use crate::{Answer, DnsBug, Endpoint, Packet, Resolver};

pub(super) const ENDPOINT: Role = Role("endpoint");
pub(super) const RESOLVER: Role = Role("resolver");
pub(super) const ENACTOR: Role = Role("enactor");

#[derive(Clone, Debug)]
pub(crate) struct DnsNode {
    id: NodeId,
    bug: Option<DnsBug>,
    ttl: Duration,
    pub(super) authority: Option<Box<Authority>>,
    endpoint: Option<Endpoint>,
    resolver: Option<Resolver>,
    enactor: Option<Enactor>,
}

impl DnsNode {
    pub(super) fn new(system: &Dns, id: NodeId, cluster: &Cluster) -> DnsNode {
        let Dns { settings, bug, .. } = *system;
        let jobs = settings.jobs(cluster);
        let place = |nodes: &[NodeId]| nodes.iter().position(|&node| node == id);
        let resolver =
            |place| Resolver::new(settings.lifetimes, rotated(&jobs.name_servers, place)).with_bug(bug);
        DnsNode {
            id,
            bug,
            ttl: settings.lifetimes.ttl,
            authority: place(&jobs.name_servers).map(|_| Box::new(Authority::new(system, id, jobs.clone()))),
            endpoint: place(&jobs.endpoints).map(|place| Endpoint(place as u8)),
            resolver: place(&jobs.resolvers).map(resolver),
            enactor: place(&jobs.enactors).map(|_| Enactor::new(system, jobs.endpoints.len())),
        }
    }

    fn resolve(&mut self, from: Address, packet: Packet, cx: &mut Context<'_, Dns>) {
        let Some(resolver) = &mut self.resolver else { return };
        let now = if self.bug == Some(DnsBug::WallClockExpiry) { cx.wall_clock() } else { cx.elapsed() };
        let packets = match packet {
            Packet::Query(query) | Packet::Forwarded(query) => resolver.on_query(from, query, now),
            Packet::Reply(reply) => {
                if !reply.ttl.is_zero() && now.since(reply.query.sent) >= reply.ttl {
                    cx.sometimes(conditions::EXPIRED_ON_ITS_WAY, true);
                }
                cx.emit(DnsEvent::Received(reply));
                resolver.on_reply(reply, now)
            }
        };
        for (to, packet) in packets {
            if let Packet::Reply(reply) = packet {
                let stale = resolver.has_failed(reply.query.name);
                match reply.answer {
                    Answer::Records(..) if stale => cx.sometimes(conditions::STALE_ANSWER, true),
                    Answer::ServerFailure => cx.sometimes(conditions::NO_ANSWER, true),
                    Answer::Records(..) | Answer::NoSuchName => {}
                }
                cx.emit(DnsEvent::Clocked(Event::Resolved { to, reply, stale }, now));
            } else {
                cx.emit(DnsEvent::Asked { to, clock: now });
            }
            cx.send(to, Message::Dns(packet));
        }
    }
}

impl Node<Dns> for DnsNode {
    fn on_start(&mut self, cx: &mut Context<'_, Dns>) {
        if let Some(authority) = &mut self.authority {
            authority.on_start(cx);
        }
        if let Some(resolver) = &mut self.resolver {
            resolver.set_age(self.ttl - cx.first_period(self.ttl));
        }
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Dns>) {
        cx.work(cost::MESSAGE);
        match message {
            Message::Dns(packet @ (Packet::Query(_) | Packet::Reply(_))) => self.resolve(from, packet, cx),
            Message::HealthCheck(sent) => cx.send(from, Message::Healthy(sent)),
            Message::Request { id, sent, work, connects } => {
                let Some(endpoint) = self.endpoint else { return };
                cx.emit(DnsEvent::Public(Event::Requested { client: from, endpoint, sent, connects }));
                cx.set_timer(Timer::Done(from, id), work);
            }
            Message::Plans { latest, active } => {
                if let Some(command) =
                    self.enactor.as_mut().and_then(|enactor| enactor.step(latest, active, cx))
                {
                    cx.send(from, Message::Enact(command));
                }
            }
            message => {
                if let Some(authority) = &mut self.authority {
                    authority.on_message(from, message, cx);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Dns>) {
        match (timer, &mut self.authority) {
            (Timer::Zone(timer), Some(authority)) => authority.zone.on_timer(timer, cx),
            (Timer::HealthCheck, Some(authority)) => authority.on_check_timer(cx),
            (Timer::Report, Some(authority)) => authority.report(cx),
            (Timer::Done(client, id), _) => {
                cx.send(client, Message::Response(id, RequestRet::Served(self.id)));
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Dns>) {
        if let Some(authority) = &mut self.authority {
            authority.zone.on_synced(sync, &result, cx);
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.authority.as_ref()?.zone.awaits()
    }

    /// The first job of the node.
    fn role(&self) -> Role {
        match &self.authority {
            Some(authority) => authority.zone.role(),
            None if self.endpoint.is_some() => ENDPOINT,
            None if self.resolver.is_some() => RESOLVER,
            None => ENACTOR,
        }
    }
}
