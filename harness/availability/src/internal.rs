//! What only the crates of Stormglass share. Nothing here is promised to other programs.

use stormglass_core::time::Time;

use crate::{Bounds, Interruption, Measures, Unavailable};

/// The whole waits of clients that a fault stopped or cut off. [`Measures::interruptions`] has only their other parts.
#[must_use]
pub fn cut_off_waits(measures: &Measures) -> &[Interruption] {
    &measures.cut_off_waits
}

/// By when a wait was certainly over.
#[must_use]
pub fn served_by(wait: &Interruption) -> Time {
    wait.served.unwrap_or(Time::MAX)
}

/// The outages that `unavailable-at-most` judges.
pub fn outages<'m>(bounds: &Bounds, measures: &'m Measures) -> impl Iterator<Item = &'m Unavailable> {
    let services = measures.measured().services.iter().filter(|service| bounds.of.includes(&service.scope));
    services.flat_map(|service| &service.unavailable)
}
