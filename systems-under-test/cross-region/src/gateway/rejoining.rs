//! How an active region gets the records that it still lacks after its [recovery](super::recovery).
//!
//! It must not serve before it has its own records back, because it would number new ones like old ones, and the others would ignore them.
//! So it fetches the whole state of a region that has them, and merges it with its own.

use stormglass_core::time::Time;

use super::Step;
use super::link::Link;
use crate::{Shipment, StoreMessage, conditions};

/// What the leader of an active region has done to complete its state.
#[derive(Clone, Debug, Default)]
pub(super) struct Rejoining {
    /// When this leader began.
    since: Time,
    /// When it last asked for a state.
    asked: Option<Time>,
}

impl Rejoining {
    pub(super) const fn new(since: Time) -> Rejoining {
        Rejoining { since, asked: None }
    }

    /// Returns whether the region may serve. Without records of its own, it waits for a while for the cursors of the others.
    pub(super) fn advance(&mut self, links: &[Link], step: &mut Step<'_>) -> bool {
        let own = step.state.own_stream().len();
        let copied = |link: &Link| link.report.as_ref().map(|(lineage, _)| lineage.last().position);
        let others = || links.iter().filter(|link| link.region != step.state.region);
        let waits = own == 0
            && others().any(|link| link.report.is_none())
            && step.elapsed.since(self.since) < step.setup.settings.link_timeout;
        let Some(source) = others().max_by_key(|link| copied(link)).filter(|link| copied(link) > Some(own))
        else {
            return !waits;
        };
        if !waits {
            self.ask(source, step);
        }
        false
    }

    /// A shipment with a state is merged. One that leaves a gap shows that this region has lost records of the sender.
    pub(super) fn on_shipment(&mut self, link: &Link, shipment: &Shipment, step: &mut Step<'_>) {
        match &shipment.base {
            Some(base) if base.is_ahead_of(step.state) => {
                step.reached.push(conditions::TRANSFERS);
                base.add_pieces(shipment.appointment.epoch, &mut step.commands);
            }
            None if shipment.after.position > step.state.streams[link.region].len() => self.ask(link, step),
            _ => {}
        }
    }

    fn ask(&mut self, source: &Link, step: &mut Step<'_>) {
        if self.asked.is_none_or(|at| step.elapsed.since(at) >= step.setup.settings.link_timeout) {
            self.asked = Some(step.elapsed);
            let own = step.state.own_stream().lineage.clone();
            source.send(StoreMessage::Fetch(step.state.appointment, own), step);
        }
    }
}
