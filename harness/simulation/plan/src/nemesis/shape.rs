//! The shape of a storm: how long it lasts, and how close together its faults are. Each seed draws one.

use std::ops::RangeInclusive;

use serde::{Deserialize, Serialize};
use stormglass_core::facts::Facts;
use stormglass_core::random::{Draws, Purpose, Seed};
use stormglass_core::time::Duration;

use super::{Intensity, Nemesis};
use crate::count::Count;
use crate::random::{self, log_uniform, log_uniform_span, weighted};
use crate::scenario::{Members, Phases, Scenario};

/// How long a storm lasts, and how close together its faults are.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Shape {
    /// Faults of many kinds are spread over the phases of the scenario, and seldom coincide.
    Spread,
    /// A shorter run, often of a small cluster, in which faults of a few kinds follow each other and the events of nodes closely.
    Dense,
    /// A few faults that outlast a timer of the system several times. The run is as long as they need.
    Long,
    /// Some nodes stay away for twice the recovery time of the system, often after dense faults. No other fault begins then.
    Lasting,
    /// A short and busy run of a small cluster, in which one or two kinds of faults hit one role again and again.
    Narrow,
}

/// Chaos phases of other lengths cannot be divided or stretched, so their storms are spread.
const CHAOS: RangeInclusive<Duration> = Duration::from_millis(10)..=Duration::from_secs(86_400 * 30);
/// A long storm lasts at most this many times as long as the chaos phase of its scenario.
const STRETCH_MAX: u64 = 30;
/// A long storm lasts at least this many times as long as its timer.
const TIMERS_PER_STORM: u64 = 8;
/// A dense storm follows no timer that is shorter than the chaos phase divided by this.
const FINEST: u64 = 200;
/// The smallest cluster that has a majority without one of its nodes.
const THREE: u32 = 3;

/// The storm of one seed.
#[derive(Clone, Debug)]
pub(crate) struct Storm {
    pub(crate) shape: Shape,
    pub(crate) phases: Phases,
    pub(crate) members: Members,
    /// The timer of the system that most faults of this seed follow.
    pub(crate) timer: Duration,
    /// All timers that dense faults may follow. Empty if there are no such faults.
    pub(crate) timers: Vec<Duration>,
    /// In the chaos phase, the rate of operations is divided by this.
    pub(crate) thinning: u32,
    /// In the chaos phase, it is multiplied by this.
    pub(crate) crowding: u32,
    /// In a lasting storm: the part of the chaos phase before nodes stay away.
    pub(crate) prelude: Duration,
    /// Whether the chaos phase has long stretches in which clients only read.
    pub(crate) has_reading_spells: bool,
}

impl Storm {
    /// The storm that keeps the phases and the members as they are written.
    pub(crate) const fn spread(phases: Phases, members: Members) -> Storm {
        Storm {
            shape: Shape::Spread,
            phases,
            members,
            timer: Duration::ZERO,
            timers: Vec::new(),
            thinning: 1,
            crowding: 1,
            prelude: Duration::ZERO,
            has_reading_spells: false,
        }
    }

    /// The storm of a seed.
    pub(crate) fn draw(scenario: &Scenario, seed: Seed, facts: Facts) -> Storm {
        let mut draws = random::draws(seed, Purpose::Nemesis, "shape");
        let (phases, members) = (scenario.phases, scenario.members());
        let spread = Storm::spread(phases, members);
        let Some(nemesis) = &scenario.nemesis else { return spread };
        let shapes = scenario.drawn_shapes(facts);
        let timers = nemesis.timers.as_deref().unwrap_or_default();
        let weights = [(2, Shape::Spread), (6, Shape::Dense), (1, Shape::Long), (1, Shape::Lasting)];
        let mut weights: Vec<_> = weights.into_iter().filter(|(_, shape)| shapes.contains(shape)).collect();
        // Real programs have few seeds, and a narrow one is cheap.
        let odds = if facts.has_operating_system { 3 } else { 6 };
        if shapes.contains(&Shape::Narrow)
            && (weights.is_empty() || random::draws(seed, Purpose::Nemesis, "narrow").below(odds) == 0)
        {
            weights = vec![(1, Shape::Narrow)];
        }
        if weights.is_empty() || !CHAOS.contains(&phases.chaos) {
            return spread;
        }
        let may_shorten = !scenario.has_fixed_times(facts);
        let storm = match weighted(&mut draws, &weights) {
            Shape::Spread => spread,
            Shape::Dense => spread.dense(timers, may_shorten, &mut draws),
            Shape::Long => spread.long(timers, &mut draws),
            Shape::Lasting => spread.lasting(nemesis, timers, may_shorten, &mut draws),
            Shape::Narrow => spread.narrow(timers, may_shorten, &mut draws),
        };
        if nemesis.keep_rate.unwrap_or_else(|| has_bounds(scenario)) {
            Storm { thinning: 1, crowding: 1, has_reading_spells: false, ..storm }
        } else {
            storm
        }
    }

    /// Faults and changes at fixed times keep their place in the phases, so only a run without them `may_shorten`.
    fn dense(mut self, timers: &[Duration], may_shorten: bool, draws: &mut Draws) -> Storm {
        let chaos = self.phases.chaos;
        let fits = |timer: &Duration| (chaos / FINEST..=chaos / 4).contains(timer);
        self.timers = timers.iter().copied().filter(fits).collect();
        if self.timers.is_empty() {
            self.timers = vec![chaos / FINEST, chaos / 50, chaos / 12];
        }
        self.timer = self.timers[draws.below(self.timers.len() as u64) as usize];
        if may_shorten {
            let shortest = (self.timer * TIMERS_PER_STORM).max(chaos / 6).min(chaos);
            self.phases.chaos = log_uniform_span(draws, shortest, chaos).rounded().min(chaos);
        }
        let nodes = self.members.nodes;
        if draws.below(3) > 0 {
            self.members.nodes = Count::from(THREE.clamp(nodes.min, nodes.max));
        }
        // Operations cost most of the time of a run, and some bugs need a quiet system.
        if draws.below(5) > 0 {
            self.thinning = log_uniform(draws, 2, 12) as u32;
        }
        // A client that waits for a write sends no read, and writes keep replicas apart. Reads are cheap, so they keep their rate.
        if draws.below(4) == 0 {
            (self.has_reading_spells, self.thinning) = (true, 1);
        }
        Storm { shape: Shape::Dense, ..self }
    }

    fn narrow(self, timers: &[Duration], may_shorten: bool, draws: &mut Draws) -> Storm {
        let (Phases { chaos, idle, .. }, Members { nodes, clients, ids }) = (self.phases, self.members);
        let mut storm = self.dense(timers, may_shorten, draws);
        if may_shorten {
            let shortest = (storm.timer * 4).clamp(chaos / 10, chaos / 3);
            storm.phases.chaos = log_uniform_span(draws, shortest, chaos / 3).rounded();
            storm.phases.idle = idle / 4;
        }
        let nodes = Count::from(THREE.clamp(nodes.min, nodes.max));
        Storm {
            shape: Shape::Narrow,
            members: Members { nodes, clients: Count::from(clients.max), ids },
            thinning: 1,
            crowding: if may_shorten { draws.between(1, 2) as u32 } else { 1 },
            ..storm
        }
    }

    fn lasting(self, nemesis: &Nemesis, timers: &[Duration], may_shorten: bool, draws: &mut Draws) -> Storm {
        let is_light = nemesis.intensity == Intensity::Light;
        let mut storm = self.clone().dense(timers, may_shorten, draws);
        if is_light || draws.below(2) == 0 {
            storm.timers.clear();
        }
        Storm {
            shape: Shape::Lasting,
            prelude: storm.phases.chaos,
            members: self.members,
            thinning: 3,
            has_reading_spells: false,
            ..storm
        }
    }

    /// Gives a lasting storm its length. A system that promises no recovery time has that of the settle phase.
    pub(crate) fn outlast(&mut self, recovery: Option<Duration>) {
        if self.shape == Shape::Lasting {
            self.phases.chaos += recovery.unwrap_or(self.phases.settle).min(self.prelude * STRETCH_MAX) * 2;
        }
    }

    /// Only requests show whether a system has recovered, so a third of the seeds end the default settle phase at the promised time. The run keeps its length.
    pub(crate) fn test_promise(&mut self, scenario: &Scenario, seed: Seed, recovery: Option<Duration>) {
        let Phases { settle, finish, .. } = self.phases;
        let has_faults = scenario.nemesis.is_some() || !scenario.faults.is_empty();
        let is_free = settle == Phases::default().settle && !finish.is_zero() && !has_bounds(scenario);
        if let Some(recovery) = recovery.filter(|&recovery| has_faults && is_free && recovery < settle)
            && random::draws(seed, Purpose::Nemesis, "settle").below(3) == 0
        {
            (self.phases.settle, self.phases.finish) = (recovery, finish + (settle - recovery));
        }
    }

    /// Of three settings that the scenario leaves open, how many are drawn. Some bugs need two features to be off at once.
    pub(crate) fn drawn_thirds(&self, seed: Seed) -> u64 {
        match self.shape {
            Shape::Dense | Shape::Lasting => random::draws(seed, Purpose::Settings, "share").between(2, 3),
            Shape::Narrow => 3,
            Shape::Spread | Shape::Long => 1,
        }
    }

    fn long(mut self, timers: &[Duration], draws: &mut Draws) -> Storm {
        let Phases { chaos, settle, .. } = self.phases;
        let longest = chaos * STRETCH_MAX / TIMERS_PER_STORM;
        let fits = |timer: &Duration| (chaos / 20..=longest).contains(timer);
        let timers: Vec<Duration> = timers.iter().copied().filter(fits).collect();
        self.timer = draws.pick(&timers).copied().unwrap_or(chaos / TIMERS_PER_STORM);
        self.phases.chaos = chaos.max(self.timer * TIMERS_PER_STORM);
        if self.phases.chaos > chaos {
            // A system that needs a timer to notice a fault needs it again to notice its end.
            self.phases.settle = settle.max(self.timer * 3);
        }
        // The number of operations stays about the same.
        self.thinning = (self.phases.chaos.as_nanos() / chaos.as_nanos()) as u32;
        Storm { shape: Shape::Long, ..self }
    }
}

/// Bounds of availability and alerts are written for the phases of the scenario, a light nemesis asks for few faults, and a costly system
/// has too few seeds to share, unless it is made of programs.
impl Scenario {
    /// Whether the faults of this seed depend on the timers of the nemesis.
    #[doc(hidden)]
    #[must_use]
    pub fn follows_timers(&self, seed: Seed, facts: Facts) -> bool {
        self.shape_of(seed, facts) != Shape::Spread
    }

    /// The shape of the storm of this seed.
    #[doc(hidden)]
    #[must_use]
    pub fn shape_of(&self, seed: Seed, facts: Facts) -> Shape {
        Storm::draw(self, seed, facts).shape
    }

    /// The shapes from which the seeds of a system with these facts draw; none without a nemesis.
    #[must_use]
    pub fn drawn_shapes(&self, facts: Facts) -> Vec<Shape> {
        match &self.nemesis {
            None => Vec::new(),
            Some(Nemesis { shapes: Some(shapes), .. }) => shapes.clone(),
            _ if has_bounds(self) || facts.is_costly && !facts.has_operating_system => vec![Shape::Spread],
            // A script decides how long its storms last.
            Some(Nemesis { intensity: Intensity::Light, .. }) if self.script.is_some() => {
                vec![Shape::Spread]
            }
            _ if self.script.is_some() => vec![Shape::Spread, Shape::Dense],
            Some(Nemesis { intensity: Intensity::Light, .. }) => {
                vec![Shape::Spread, Shape::Long, Shape::Lasting]
            }
            _ => vec![Shape::Spread, Shape::Dense, Shape::Long, Shape::Lasting, Shape::Narrow],
        }
    }
}

/// Whether a storm with a chaos phase of this length can follow a timer.
pub(super) fn can_follow(chaos: Duration, timer: Duration) -> bool {
    let chaos = chaos.min(*CHAOS.end());
    (chaos / FINEST..=chaos * STRETCH_MAX / TIMERS_PER_STORM).contains(&timer)
}

pub(crate) const fn has_bounds(scenario: &Scenario) -> bool {
    scenario.availability.is_some() || scenario.alerts.is_some()
}
