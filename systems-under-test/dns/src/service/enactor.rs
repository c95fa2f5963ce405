//! An enactor takes the latest plan, publishes it, and deletes older ones. If a command is lost, a later cycle does its work.

use stormglass_core::prelude::*;

use super::message::{DnsEvent, Event};
use super::{Dns, SERVICE};
use crate::{DnsBug, Endpoint, Record, Records, Version, ZoneCommand};

#[derive(Clone, Debug)]
pub(super) struct Enactor {
    first_plan: Records,
    publish_after: Duration,
    clean_up_after: Duration,
    /// The next command, and when it is due.
    next: Option<(ZoneCommand, Time)>,
    bug: Option<DnsBug>,
}

impl Enactor {
    pub(super) fn new(system: &Dns, endpoints: usize) -> Enactor {
        let Dns { settings, bug, .. } = *system;
        let add = |plan: Records, place| plan.with(Endpoint(place), Record::primary(1));
        let first_plan = (0..endpoints as u8).fold(Records::NONE, add);
        Enactor {
            first_plan,
            publish_after: settings.publish_after,
            clean_up_after: settings.clean_up_after,
            next: None,
            bug,
        }
    }

    /// Handles a report of the leader. Returns the command to send to it.
    pub(super) fn step(
        &mut self,
        latest: Option<(Version, Records)>,
        active: Option<Version>,
        cx: &mut Context<'_, Dns>,
    ) -> Option<ZoneCommand> {
        let (name, now) = (SERVICE, cx.elapsed());
        if self.bug == Some(DnsBug::LostPlanAwaited)
            && matches!(self.next, Some((ZoneCommand::CleanUp { before, .. }, _)) if active < Some(before))
        {
            return None;
        }
        if let Some((command, _)) = self.next.take_if(|(_, due)| *due <= now) {
            if let ZoneCommand::Publish { version, .. } = command {
                self.next = Some((ZoneCommand::CleanUp { name, before: version }, now + self.clean_up_after));
            }
            return Some(command);
        }
        let Some((version, records)) = latest else {
            return Some(ZoneCommand::Create { name, records: self.first_plan });
        };
        if self.next.is_none() && Some(version) > active {
            cx.emit(DnsEvent::Public(Event::Preparing(version)));
            self.next = Some((ZoneCommand::Publish { name, version, records }, now + self.publish_after));
        }
        None
    }
}
