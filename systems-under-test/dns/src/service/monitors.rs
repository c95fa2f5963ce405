//! The invariants of the zone, of answers, and of connections.

mod plans;
mod answers;
mod connections;

use stormglass_consensus::raft::Raft;
use stormglass_core::prelude::*;
use stormglass_kit::{Group, Protocol};

use super::Dns;
use super::settings::Settings;
use crate::Zone;

/// New monitors for one run.
pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Dns>>> {
    let mut monitors: Vec<Box<dyn Monitor<Dns>>> = vec![
        Box::new(plans::PlansMoveForward::default()),
        Box::new(plans::PlansTakeEffect::new(settings)),
        Box::new(plans::NameResolves::default()),
        Box::new(answers::DeadEndpointsLeave::new(settings)),
        Box::new(answers::TtlRespected::new(settings.lifetimes)),
        Box::new(connections::ConnectionsExpire::new(settings.lifetimes)),
        Box::new(connections::ConnectionsByWeight::default()),
    ];
    monitors.extend(Raft::<Zone>::monitors(&settings.raft, &Group::first(settings.name_servers as usize)));
    monitors
}

/// The longest true time in which a clock measures `span`.
fn with_drift(span: Duration) -> Duration {
    span + span / 99
}
