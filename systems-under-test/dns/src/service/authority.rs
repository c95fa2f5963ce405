//! A name server with its replica of the zone and its health checks.

use stormglass_consensus::raft::Raft;
use stormglass_core::op::request::{RequestRet, Tally};
use stormglass_core::prelude::*;
use stormglass_kit::Protocol;

use super::message::{DnsEvent, Event, Message, Timer};
use super::settings::{Jobs, Settings};
use super::{Dns, SERVICE, conditions};
use crate::{Answer, Endpoint, Endpoints, NameServer, Packet, Query, Zone, ZoneCommand};

#[derive(Clone, Debug)]
pub(super) struct Authority {
    pub zone: Raft<Zone>,
    server: NameServer,
    settings: Settings,
    jobs: Jobs,
    /// For each endpoint, until when it counts as healthy.
    pub healthy_until: Vec<Time>,
    /// How many answers from the active plan have named each endpoint.
    tally: Tally,
}

impl Authority {
    pub(super) fn new(system: &Dns, id: NodeId, jobs: Jobs) -> Authority {
        Authority {
            zone: Raft::new(system.raft_setup(), id, &jobs.name_servers)
                .starting_from(Zone::with_bug(system.bug)),
            server: NameServer::new(system.settings.lifetimes).with_bug(system.bug),
            settings: system.settings,
            healthy_until: vec![Time::ZERO; jobs.endpoints.len()],
            jobs,
            tally: Tally { balancer: id, boot: 0, generation: 0, by_weight: false, sent: Vec::new() },
        }
    }

    pub(super) fn on_start(&mut self, cx: &mut Context<'_, Dns>) {
        self.tally.boot = cx.elapsed().as_nanos();
        self.zone.on_start(cx);
        self.check(cx.first_period(self.settings.check_interval), cx);
        let first = cx.first_period(self.settings.report_interval());
        cx.set_timer(Timer::Report, first);
    }

    pub(super) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Dns>) {
        match message {
            Message::Zone(message) => self.zone.on_message(from, message, cx),
            Message::Enact(command) => {
                self.note_command(command, cx);
                self.zone.propose(command, cx);
            }
            Message::Dns(Packet::Forwarded(query)) => self.answer(from, query, cx),
            Message::Healthy(sent) => {
                if let Some(place) = self.jobs.endpoints.iter().position(|&node| from == node.into()) {
                    self.healthy_until[place] =
                        self.healthy_until[place].max(sent + self.settings.check_timeout);
                }
            }
            Message::ReadTally(id) => {
                cx.send(from, Message::Response(id, RequestRet::Tally(self.tally().clone())));
            }
            _ => {}
        }
    }

    pub(super) fn on_check_timer(&self, cx: &mut Context<'_, Dns>) {
        self.check(self.settings.check_interval, cx);
    }

    /// Checks the endpoints now, and again after the time `next`.
    fn check(&self, next: Duration, cx: &mut Context<'_, Dns>) {
        cx.set_timer(Timer::HealthCheck, next);
        for &endpoint in &self.jobs.endpoints {
            cx.send(endpoint, Message::HealthCheck(cx.elapsed()));
        }
    }

    /// The leader tells the enactors which plans there are.
    pub(super) fn report(&self, cx: &mut Context<'_, Dns>) {
        cx.set_timer(Timer::Report, self.settings.report_interval());
        let (Some(_), Some(zone)) = (self.zone.leads(), self.zone.machine()) else { return };
        for &enactor in &self.jobs.enactors {
            cx.send(
                enactor,
                Message::Plans { latest: zone.latest(SERVICE), active: zone.active_version(SERVICE) },
            );
        }
    }

    /// Notes the commands against which the zone must defend its active plan.
    fn note_command(&self, command: ZoneCommand, cx: &mut Context<'_, Dns>) {
        let (Some(_), Some(zone)) = (self.zone.leads(), self.zone.machine()) else { return };
        let Some(active) = zone.active_version(SERVICE) else { return };
        match command {
            ZoneCommand::Publish { version, .. } => cx.sometimes(conditions::STALE_PLAN, version < active),
            ZoneCommand::CleanUp { before, .. } => {
                cx.sometimes(conditions::CLEAN_UP_OF_ACTIVE_PLAN, active < before);
            }
            ZoneCommand::Create { .. } | ZoneCommand::Edit { .. } => {}
        }
    }

    fn answer(&mut self, to: Address, query: Query, cx: &mut Context<'_, Dns>) {
        let healthy = (0..).zip(&self.healthy_until).filter(|&(_, &until)| cx.elapsed() < until);
        let healthy = healthy.map(|(place, _)| Endpoint(place)).collect();
        let reply = self.server.reply(self.zone.machine(), query, healthy);
        note_answer(reply.answer, healthy, cx);
        let tally = self.tally();
        for (endpoint, _) in reply.answer.records().iter() {
            let (_, _, answers) = &mut tally.sent[usize::from(endpoint.0)];
            *answers += 1;
        }
        cx.emit(DnsEvent::Public(Event::Answered { to, reply, healthy }));
        cx.send(to, Message::Dns(Packet::Reply(reply)));
    }

    /// The tally of the active plan. Every plan has a record for each endpoint.
    fn tally(&mut self) -> &mut Tally {
        if let Some((version, plan)) = self.zone.machine().and_then(|zone| zone.active(SERVICE))
            && version.0 != self.tally.generation
        {
            let records = self.jobs.endpoints.iter().zip(plan.iter());
            self.tally.sent = records.map(|(&node, (_, record))| (node, record.weight(), 0)).collect();
            self.tally.generation = version.0;
        }
        &mut self.tally
    }
}

/// Notes the answers that a name server gives only as a last resort.
fn note_answer(answer: Answer, healthy: Endpoints, cx: &mut Context<'_, Dns>) {
    let condition = match answer {
        Answer::ServerFailure => conditions::ZONE_NOT_LOADED,
        Answer::Records(..) if healthy == Endpoints::NONE => conditions::NONE_HEALTHY,
        Answer::Records(_, records) if records.iter().any(|(_, record)| record.is_backup()) => {
            conditions::ONLY_BACKUPS
        }
        Answer::Records(..) | Answer::NoSuchName => return,
    };
    cx.sometimes(condition, true);
}
