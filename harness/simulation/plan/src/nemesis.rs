//! The nemesis draws the faults of each seed.
//!
//! A seed first draws the [`Shape`] of its storm. Each shape has a module that draws its faults.
//!
//! `docs/reference/storms.md` describes them.
//!
//! # Faults that follow events
//!
//! Many faults of a dense seed wait for an event, and then hit the node that caused it. `docs/reference/search.md` lists the events, and
//! `docs/reference/storms.md` describes the chains of such faults.

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use stormglass_core::facts::Facts;
use stormglass_core::id::NodeId;
use stormglass_core::numbered::{sort_by, sort_by_key};
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::time::{Duration, Time};

use crate::fault::{DrawContext, Strength};
use crate::kind::{Family, Kind};
use crate::plan::{PlannedFault, Timeline};
use crate::random;
use crate::topology::Topology;
use crate::workload::Workload;

pub use profile::Profile;
pub use shape::Shape;
pub(crate) use shape::{Storm, has_bounds};

mod chains;
mod dense;
mod follow_up;
pub(crate) mod forgetting;
mod lasting;
mod late_messages;
mod long;
mod narrow;
mod profile;
mod rollout;
mod shape;
mod spread;
mod targets;
mod timers;

/// The faults that can be drawn, and how many. In files `[nemesis]`; all settings have defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Nemesis {
    /// The kinds of faults. Each seed uses about half of them. Default: the kinds of the profile. Of the profile `everything`, each seed
    /// uses about a sixth.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub faults: Option<Vec<Kind>>,
    /// A named set of kinds of faults.
    pub profile: Profile,
    /// Kinds of the profile that are left out, such as those that cannot affect the system.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<Kind>,
    /// How many faults, how long and how strong.
    pub intensity: Intensity,
    /// The largest errors of clocks.
    pub clocks: ClockBounds,
    /// The shapes of which each seed draws one. Default: all, but no `dense` if the intensity is light, and only `spread`
    /// for scenarios with `[availability]` or `[alerts]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shapes: Option<Vec<Shape>>,
    /// The timeouts and periods of the system, which the durations of faults follow in dense and long storms. The search loses and delays
    /// requests for longer than these. Default: all durations among its settings, and the limits with which programs wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timers: Option<Vec<Duration>>,
    /// Whether the workload keeps its rate and its mix in all shapes. Default: only if a check measures how long clients wait, because
    /// clients notice the end of an outage only by their requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_rate: Option<bool>,
    /// For real programs: whether each 16 seeds share their first start and their warm-up, which saves time. Turn it off to find bugs that
    /// need a rare first start. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shares_boots: Option<bool>,
    /// How many tries of the systematic search come with each seed. A try is a short run with one or two faults at chosen points. With 0,
    /// there is no search. Default: 8 for real programs, unless the command names the seeds. For other systems, only `hunt` has tries by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tries: Option<u16>,
}

/// How many faults are drawn, how long they last and how strong they are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
pub enum Intensity {
    /// Few and weak faults.
    Light,
    /// About one active fault at any time.
    #[default]
    Moderate,
    /// Twice as many faults, and no weak ones.
    Heavy,
}

/// The largest errors of clocks. If a system only tolerates certain errors, larger ones cause failures that are not bugs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct ClockBounds {
    /// The longest jump of a wall clock, forward or backward.
    pub jump_max: Duration,
    /// The largest drift, faster or slower, in parts per million.
    pub drift_ppm_max: u32,
}

impl Default for ClockBounds {
    /// Jumps of up to 3 s, and drift of up to 200 ppm, as of cheap oscillators at high temperature.
    fn default() -> ClockBounds {
        ClockBounds { jump_max: Duration::from_secs(3), drift_ppm_max: 200 }
    }
}

/// The maximum number of faults of one kind in a run.
const FAULTS_MAX: u64 = 1_000;

impl Nemesis {
    /// The kinds that can be drawn for a scenario with these features.
    #[must_use]
    pub fn kinds(&self, features: Features) -> Vec<Kind> {
        match &self.faults {
            Some(kinds) => kinds.clone(),
            None => {
                let wanted = |kind: &Kind| features.permit(*kind) && !self.except.contains(kind);
                let kinds: Vec<Kind> = self.profile.kinds().filter(wanted).collect();
                let has_original = |kind: &Kind| {
                    kind.varies().is_empty() || kind.varies().iter().any(|it| kinds.contains(it))
                };
                kinds.iter().copied().filter(has_original).collect()
            }
        }
    }

    /// Those that a storm draws for these members, in order.
    pub(crate) fn kinds_for(&self, participants: &Participants) -> Arc<[Kind]> {
        let mut kinds = self.kinds(participants.features);
        kinds.retain(|kind| kind.unfit(participants.facts).is_none());
        sort_by(&mut kinds, Ord::cmp);
        kinds.dedup();
        // A scenario that names only faults without effect gets them, and a warning.
        if kinds.iter().any(|&kind| kind.applies_to(participants)) {
            kinds.retain(|&kind| kind.applies_to(participants));
        }
        kinds.into()
    }
}

/// The parts of a scenario that some kinds of faults need.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Features {
    /// Messages are encoded.
    pub wire: bool,
    /// There are at least two regions.
    pub regions: bool,
    /// There are clients and a workload.
    pub clients: bool,
}

impl Features {
    pub(crate) fn of(wire: bool, topology: Option<&Topology>, workload: Option<&Workload>) -> Features {
        Features {
            wire,
            regions: topology.is_some_and(|it| it.regions.len() > 1),
            clients: workload.is_some(),
        }
    }

    /// Whether a fault of this kind can have an effect.
    pub(crate) const fn permit(self, kind: Kind) -> bool {
        match kind.family() {
            Family::Region => self.regions,
            Family::Load => self.clients,
            _ => self.wire || !matches!(kind, Kind::Corrupt),
        }
    }
}

/// The possible targets of faults.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Participants {
    pub(crate) nodes: u32,
    pub(crate) clients: u32,
    /// Whether a node of the system can be a leader.
    pub(crate) leaders: bool,
    pub(crate) facts: Facts,
    /// Whether its programs have conditions for which faults can wait.
    pub(crate) has_conditions: bool,
    /// Whether faults may destroy the data of a node.
    pub(crate) may_lose_a_copy: bool,
    pub(crate) features: Features,
}

/// All that the faults of one seed depend on.
#[derive(Clone, Copy)]
pub(crate) struct FaultSource<'s> {
    /// The [kinds](Nemesis::kinds_for) of the nemesis.
    pub(crate) kinds: &'s Arc<[Kind]>,
    pub(crate) nemesis: &'s Nemesis,
    pub(crate) seed: Seed,
    pub(crate) storm: &'s Storm,
    pub(crate) timeline: Timeline,
    pub(crate) participants: Participants,
    pub(crate) nodes: &'s [NodeId],
}

impl FaultSource<'_> {
    /// The faults, ordered by time.
    pub(crate) fn draw(&self) -> Vec<PlannedFault> {
        // Spread storms have the kinds that the budget spares, so that a report can say so.
        let is_felt = |kind: &Kind| self.participants.may_lose_a_copy || !kind.destroys();
        let felt: Vec<Kind> = self.kinds.iter().copied().filter(is_felt).collect();
        let mut faults = match self.storm.shape {
            Shape::Spread => Vec::new(),
            Shape::Dense if self.participants.facts.has_operating_system => chains::with_dense(self, &felt),
            Shape::Dense => dense::draw(self, &felt),
            Shape::Long => long::draw(self, &felt),
            Shape::Lasting => lasting::draw(self, &felt),
            Shape::Narrow => narrow::draw(self, &felt),
        };
        let is_mixed = self.storm.shape == Shape::Long
            && random::draws(self.seed, Purpose::Nemesis, "mixed").below(2) == 0;
        if faults.is_empty() || is_mixed {
            faults.extend(spread::draw(self, self.kinds));
        }
        sort_by_key(&mut faults, |fault| (fault.at, fault.id));
        faults
    }

    fn context(&self, strength: Strength) -> DrawContext {
        let Participants { nodes, clients, .. } = self.participants;
        DrawContext { kinds: self.kinds.clone(), strength, clocks: self.nemesis.clocks, nodes, clients }
    }
}

/// The id of a drawn fault, from its number among those of its kind.
const fn fault_id(kind: Kind, number: u64) -> u64 {
    kind as u64 * 10_000 + number
}

/// When a fault at a fixed time ends. `lasts` is its duration in the scenario, if it has one.
pub(crate) fn end_of(at: Time, lasts: Option<Duration>, kind: Kind, heal: Time) -> Time {
    match (lasts, kind) {
        (Some(lasts), _) => (at + lasts).min(heal),
        (None, kind) if kind.lasts().is_none() => at,
        (None, _) => heal,
    }
}
