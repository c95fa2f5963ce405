//! The passes of the minimizer. Those that shorten all later runs come first.

use super::search::Pass;

mod changes;
mod cut;
mod faults;
mod gaps;
mod members;
mod narrow;
mod noise;
mod operations;
mod points;
mod start_times;
mod thin;
mod triggers;
mod values;
mod weaker;
mod window;

pub(super) use changes::remove as changes;
pub(super) use cut::{cut, ending};
pub(super) use faults::remove as faults;
pub(super) use gaps::earlier;
pub(super) use members::{packed, renamed, without_idle_clients};
pub(super) use narrow::{name_targets, narrow};
pub(super) use operations::remove as operations;
pub(super) use points::turn_off;
pub(super) use start_times::correct as start_times;
pub(super) use thin::thin;
pub(super) use values::{operations as simplify_operations, rounded};
pub(super) use window::window;

/// A copy with one change.
pub(super) fn changed<T: Clone>(original: &T, change: impl FnOnce(&mut T)) -> T {
    let mut copy = original.clone();
    change(&mut copy);
    copy
}

/// Whether a pass also runs its candidates under other seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OtherSeeds {
    /// Always: the pass removes nearly everything, which changes all random choices anyway.
    Always,
    /// Only when nothing more can be removed under the plan's own seed.
    Later,
    /// Never: the pass only simplifies the plan.
    Never,
}

/// The passes that often remove most of a plan under its own seed.
pub(super) const EASY: [Pass; 6] = [window, faults, start_times, operations, cut, gaps::shorten];

/// The passes that remove something.
pub(super) const REMOVING: [(OtherSeeds, Pass); 9] = [
    (OtherSeeds::Later, changes),
    (OtherSeeds::Later, cut),
    (OtherSeeds::Always, window),
    (OtherSeeds::Later, points::turn_off),
    (OtherSeeds::Later, faults),
    (OtherSeeds::Never, start_times),
    (OtherSeeds::Later, operations),
    (OtherSeeds::Later, members::remove),
    (OtherSeeds::Never, gaps::shorten),
];

/// The passes that simplify what is left.
pub(super) const SIMPLIFYING: [(OtherSeeds, Pass); 4] = [
    (OtherSeeds::Later, triggers::simplify),
    (OtherSeeds::Later, noise::remove),
    (OtherSeeds::Never, narrow::narrow),
    (OtherSeeds::Never, values::simplify),
];
