//! The invariants of the zone, of answers, and of connections.

mod plans;
mod answers;
mod connections;
mod endpoints_return;
mod resolvers;
mod pools;

use std::convert::Infallible;

use stormglass_consensus::raft::Raft;
use stormglass_core::prelude::*;
use stormglass_kit::{EventLog, Group, Part, PartMonitor, Protocol};

use super::Dns;
use super::message::Event;
use super::settings::Settings;
use crate::{Endpoints, Packet, Reply, Zone};

/// The monitors of name servers read their zones.
impl Part for Zone {
    type Message = Packet;
    type Timer = Infallible;
    type Event = Event;
}

/// The latest answers of a name server in another system, for its [`monitors()`].
#[derive(Clone, Debug)]
pub struct AnswerLog(EventLog<Event>);

impl Default for AnswerLog {
    fn default() -> AnswerLog {
        AnswerLog(EventLog::new(1_024))
    }
}

impl AnswerLog {
    /// Records a reply to a resolver, and the endpoints that the name server considered healthy.
    pub fn record(&mut self, to: Address, reply: Reply, healthy: Endpoints) {
        self.0.push(Event::Answered { to, reply, healthy });
    }
}

/// New monitors of the name servers in another system, for one run. `find` returns the zone and the answers of a node.
#[must_use]
pub fn monitors<S: System>(find: fn(&S::Node) -> Option<(&Zone, &AnswerLog)>) -> Vec<Box<dyn Monitor<S>>> {
    vec![
        EventLog::lift::<S, _>(plans::PlansMoveForward::default(), move |node| {
            find(node).map(|(zone, log)| (zone, &log.0))
        }),
        EventLog::lift::<S, _>(plans::NameResolves::default(), move |node| {
            find(node).map(|(zone, log)| (zone, &log.0))
        }),
    ]
}

/// New monitors of the system `dns`, for one run.
pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Dns>>> {
    let mut monitors: Vec<Box<dyn Monitor<Dns>>> = vec![
        plans::PlansMoveForward::default().lift(&Group::ALL),
        plans::PlansTakeEffect::new(settings).lift(&Group::ALL),
        plans::NameResolves::default().lift(&Group::ALL),
        Box::new(answers::DeadEndpointsLeave::new(settings)),
        Box::new(answers::TtlRespected::new(settings.lifetimes)),
        Box::new(connections::ConnectionsExpire::new(settings.lifetimes)),
        Box::new(connections::ConnectionsByWeight::default()),
        Box::new(endpoints_return::EndpointsReturn::new(settings)),
        Box::new(resolvers::AnswersKept::new(settings)),
        Box::new(pools::ConnectionsKept::new(settings.lifetimes)),
    ];
    monitors.extend(Raft::<Zone>::monitors(&settings.raft, &Group::first(settings.name_servers as usize)));
    monitors
}

/// The longest true time in which a clock measures `span`.
fn with_drift(span: Duration) -> Duration {
    span + span / 99
}
