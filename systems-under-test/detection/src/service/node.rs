//! A member counts its boot on disk, then watches the others and routes requests.

use std::convert::identity;

use stormglass_core::durable_counters::DurableCounters;
use stormglass_core::op::request::{RequestOp, RequestRet, Tally};
use stormglass_core::prelude::*;
use stormglass_kit::{Boot, DISK_RETRY, Embeds, GroupView, Part};

use super::direct::Direct;
use super::gossip::Gossip;
use super::message::{Event, Message, Timer};
use super::monitors::Observer;
use super::settings::Method;
use super::{Detection, NORMAL_WEIGHT, conditions};
use crate::DetectionBug;

/// The role of a member until the number of its boot is durable.
pub(super) const STARTING: Role = Role("starting");
/// The slot of the counter of boots.
const BOOTS: u64 = 0;

#[derive(Clone, Debug)]
pub(crate) struct Member {
    system: Detection,
    id: NodeId,
    members: Vec<NodeId>,
    counters: Boot<DurableCounters>,
    protocol: Option<Protocol>,
    /// The number of this boot, and the requests that were routed since the trusted members or their weights last changed.
    tally: Tally,
}

#[derive(Clone, Debug)]
enum Protocol {
    Direct(Direct),
    Gossip(Gossip),
}

impl Member {
    pub(super) fn new(system: Detection, id: NodeId, cluster: &Cluster) -> Member {
        let tally = Tally { balancer: id, boot: 0, generation: 0, by_weight: true, sent: Vec::new() };
        Member {
            system,
            id,
            members: cluster.nodes().to_vec(),
            counters: Boot::Unread,
            protocol: None,
            tally,
        }
    }

    /// Takes the next step of the boot.
    fn boot(&mut self, cx: &mut Context<'_, Detection>) {
        if let Boot::Unread = self.counters {
            self.counters = Boot::after(DurableCounters::open(cx), Timer::Disk, Event::Unreadable, cx);
            self.tally.boot = self.counters.running().map_or(0, |counters| counters.get(BOOTS) + 1);
        }
        let Boot::Running(counters) = &mut self.counters else { return };
        let (system, boot) = (self.system, self.tally.boot);
        if counters.raise(BOOTS, boot, cx).is_err() {
            cx.sometimes(conditions::BOOT_RETRIED, true);
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
        if self.protocol.is_none()
            && (counters.durable(BOOTS) == boot || system.has(DetectionBug::BootNotDurable))
        {
            cx.emit(Event::Started { boot });
            self.protocol = Some(match system.settings.method {
                Method::Gossip => Protocol::Gossip(Gossip::new(system, self.id, &self.members, boot)),
                _ => Protocol::Direct(Direct::new(system, self.id, &self.members, boot, cx)),
            });
            let phase = cx.rng().below(system.settings.period.as_nanos());
            cx.set_timer(Timer::Round, Duration::from_nanos(phase));
        }
    }

    fn on_request(&mut self, client: Address, id: Time, op: RequestOp, cx: &mut Context<'_, Detection>) {
        let ret = match op {
            RequestOp::Serve { work } => {
                let server = self.route(cx.rng());
                return cx.send(server, Message::Forwarded { client, id, work });
            }
            RequestOp::Drain { .. } => self.weigh(0),
            RequestOp::Restore { .. } => self.weigh(NORMAL_WEIGHT),
            RequestOp::Weigh { weight, .. } => self.weigh(weight),
            RequestOp::Tally { .. } => RequestRet::Tally(self.tally().clone()),
        };
        cx.send(client, Message::Response(id, ret));
    }

    /// Draws a trusted member by weight. If all are drained, this member does the work.
    fn route(&mut self, draws: &mut Draws) -> NodeId {
        let servers = &mut self.tally().sent;
        let total: u64 = servers.iter().map(|&(_, weight, _)| weight).sum();
        let mut rest = draws.below(total.max(1));
        for (server, weight, sent) in servers {
            if rest < *weight {
                *sent += 1;
                return *server;
            }
            rest -= *weight;
        }
        self.id
    }

    fn weigh(&mut self, weight: u64) -> RequestRet {
        match &mut self.protocol {
            Some(Protocol::Direct(direct)) => direct.weight = weight,
            Some(Protocol::Gossip(gossip)) => gossip.weigh(weight),
            None => {}
        }
        RequestRet::Done
    }

    /// The tally for the current opinions.
    fn tally(&mut self) -> &mut Tally {
        let trusted = self.members.iter().filter_map(|&member| Some((member, self.opinion(member)?, 0)));
        if trusted.clone().ne(self.tally.sent.iter().map(|&(member, weight, _)| (member, weight, 0))) {
            self.tally.sent = trusted.collect();
            self.tally.generation += 1;
        }
        &mut self.tally
    }
}

impl Part for Member {
    type Message = Message;
    type Timer = Timer;
    type Event = Event;
}

impl Observer for Member {
    fn opinion(&self, member: NodeId) -> Option<u64> {
        match self.protocol.as_ref()? {
            Protocol::Direct(direct) if member == self.id => Some(direct.weight),
            Protocol::Direct(direct) => direct.opinion(member),
            Protocol::Gossip(gossip) => gossip.opinion(member),
        }
    }

    fn true_weight(peer: NodeId, group: &dyn GroupView<Member>) -> Option<u64> {
        group.part(peer)?.opinion(peer)
    }
}

impl Embeds<Member> for Detection {
    stormglass_kit::embed!(Member: identity, identity);

    fn part_of(node: &Member) -> Option<&Member> {
        Some(node)
    }
}

impl Node<Detection> for Member {
    fn on_start(&mut self, cx: &mut Context<'_, Detection>) {
        self.boot(cx);
    }

    fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Detection>) {
        cx.work(cost::MESSAGE);
        let Some(protocol) = &mut self.protocol else { return };
        match (message, protocol, from) {
            (Message::Request(id, op), ..) => self.on_request(from, id, op, cx),
            (Message::Forwarded { client, id, work }, ..) => cx.set_timer(Timer::Done(client, id), work),
            (Message::Heartbeat { stamp, weight }, Protocol::Direct(direct), Address::Node(peer)) => {
                cx.emit(Event::Heard { peer, stamp });
                direct.on_heartbeat(peer, stamp, weight, cx);
            }
            (Message::Probe(stamp), Protocol::Direct(direct), _) => {
                cx.send(from, Message::Heartbeat { stamp, weight: direct.weight });
            }
            (Message::Ping(probe, list), Protocol::Gossip(gossip), _) => {
                gossip.on_ping(from, probe, &list, cx);
            }
            (Message::Ack(probe, list), Protocol::Gossip(gossip), _) => gossip.on_ack(probe, &list, cx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<'_, Detection>) {
        match (timer, &mut self.protocol) {
            (Timer::Disk, _) => self.boot(cx),
            (Timer::Round, Some(protocol)) => {
                cx.emit(Event::Round);
                cx.set_timer(Timer::Round, self.system.settings.period);
                match protocol {
                    Protocol::Direct(direct) => direct.on_round(cx),
                    Protocol::Gossip(gossip) => gossip.on_round(cx),
                }
            }
            (Timer::Relay, Some(Protocol::Gossip(gossip))) => gossip.ask_relays(cx),
            (Timer::Done(client, id), _) => {
                cx.send(client, Message::Response(id, RequestRet::Served(self.id)));
            }
            _ => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Detection>) {
        if let Boot::Running(counters) = &mut self.counters {
            counters.on_synced(sync, &result, cx);
            self.boot(cx);
        }
    }

    fn role(&self) -> Role {
        match (&self.counters, &self.protocol) {
            (Boot::Unreadable, _) => Role::STOPPED,
            (_, None) => STARTING,
            (_, Some(_)) => Role::MEMBER,
        }
    }
}
