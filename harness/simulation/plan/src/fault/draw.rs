//! Draws parameters of faults for the nemesis.
//!
//! All magnitudes of durations and rates are equally likely: a crash of 20 ms is as likely as one of 2 s, because many bugs need a node that
//! returns before the others notice. Targets are often the leader, because most bugs need its loss.

use std::sync::Arc;

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::{Duration, Skew};

use super::definition::ms;
use super::{Clients, Direction, Kind, Target};
use crate::nemesis::ClockBounds;
use crate::random::{log_uniform, log_uniform_span, weighted};

/// What is known when a fault is drawn.
pub(crate) struct DrawContext {
    /// The kinds that the storm may have.
    pub(crate) kinds: Arc<[Kind]>,
    pub(crate) strength: Strength,
    pub(crate) clocks: ClockBounds,
    pub(crate) nodes: u32,
    pub(crate) clients: u32,
}

/// How strong the faults of one kind are in one run, in quarters.
#[derive(Clone, Copy)]
pub(crate) struct Strength(u64);

impl Strength {
    pub(crate) fn new(quarters: u64) -> Strength {
        assert!((1..=4).contains(&quarters), "a strength of {quarters}/4");
        Strength(quarters)
    }

    /// The largest value at this strength.
    pub(super) fn of(self, min: u64, max: u64) -> u64 {
        min + max.saturating_sub(min) / 4 * self.0
    }

    /// From 1 to 4.
    pub(super) fn quarters(self) -> u64 {
        self.0
    }

    /// The longest span at this strength.
    pub(crate) fn of_span(self, min: Duration, max: Duration) -> Duration {
        Duration::from_nanos(self.of(min.as_nanos(), max.as_nanos()))
    }
}

/// Nodes that are worth cutting off.
pub(super) fn cut_off(draws: &mut Draws) -> Target {
    weighted(draws, &[(6, Target::Leader), (2, Target::One), (1, Target::Follower), (1, Target::Minority)])
        .clone()
}

pub(super) fn any_node(draws: &mut Draws) -> Target {
    weighted(
        draws,
        &[
            (4, Target::Leader),
            (3, Target::One),
            (1, Target::Follower),
            (1, Target::Minority),
            (1, Target::Majority),
            (1, Target::All),
        ],
    )
    .clone()
}

/// Faults that destroy data affect one copy at a time; the budget limits how many in all.
pub(super) fn one_copy(draws: &mut Draws) -> Target {
    weighted(draws, &[(2, Target::One), (1, Target::Leader)]).clone()
}

pub(super) fn some_clients(cx: &DrawContext, draws: &mut Draws) -> u32 {
    draws.between(1, u64::from(cx.clients.max(1))) as u32
}

/// The senders and receivers of the messages that a fault of links affects.
pub(super) fn route(draws: &mut Draws) -> (Target, Target) {
    match draws.below(8) {
        0 => (Target::Leader, Target::All),
        1 => (Target::All, Target::Leader),
        2 => (Target::One, Target::All),
        3 => (Target::All, Target::One),
        _ => (Target::All, Target::All),
    }
}

pub(super) fn direction(draws: &mut Draws) -> Direction {
    *weighted(draws, &[(3, Direction::Both), (1, Direction::Out), (1, Direction::In)])
}

pub(super) fn clients(draws: &mut Draws) -> Clients {
    *weighted(draws, &[(3, Clients::Reach), (1, Clients::Cut)])
}

/// A rate in steps of a hundredth of a percent.
pub(super) fn rate(draws: &mut Draws, min_ppm: u64, max_ppm: u64) -> Ratio {
    let ppm = log_uniform(draws, min_ppm / 100, max_ppm / 100) * 100;
    Ratio::from_ppm(ppm.min(1_000_000) as u32)
}

/// What a crash does to unsynced writes. In half of all crashes only the process dies: its writes survive in the page cache. In the other
/// half the machine loses power, and unsynced writes are lost completely or in part.
pub(super) fn unsynced(draws: &mut Draws) -> CrashLoss {
    match draws.below(6) {
        0..3 => CrashLoss::Nothing,
        3 => CrashLoss::Everything,
        _ => CrashLoss::Sectors(Ratio::from_percent(draws.between(10, 90) as u32)),
    }
}

/// How far a wall clock is wrong, within the bound.
pub(super) fn skew(cx: &DrawContext, draws: &mut Draws) -> Skew {
    let longest = cx.strength.of_span(ms(1), cx.clocks.jump_max).min(cx.clocks.jump_max);
    let by = log_uniform_span(draws, ms(1).min(longest), longest);
    match draws.below(2) {
        0 => Skew::ahead(by),
        _ => Skew::behind(by),
    }
}
