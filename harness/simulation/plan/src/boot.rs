//! The part of a run that the seeds of a group share, so that a sweep runs it once and continues copies of it.
//!
//! Only systems of real programs have such a part. Their seeds form groups of [`GROUP`]. `docs/reference/programs.md` says what a group shares,
//! and which seeds boot separately.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use stormglass_core::facts::Facts;
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::time::{Duration, Time};

use crate::fault::Target;
use crate::kind::Kind;
use crate::nemesis::has_bounds;
use crate::plan::{Disks, Network, Plan, PlannedFault};
use crate::scenario::{Phases, Scenario};
use crate::{environment, random};

/// The number of seeds that share a boot.
pub const GROUP: u64 = 16;

/// An early fault begins between these times. Computing takes no virtual time, so most programs start within them.
const EARLY: Range<Duration> = Duration::from_millis(5)..Duration::from_secs(1);

/// The beginning of a run, as far as it does not depend on the seed of its plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Boot {
    /// Keys all random choices during the boot.
    pub seed: Seed,
    /// When the boot ends. From then on, the seed, the network and the disks of the plan apply.
    pub until: Time,
    /// The network during the boot.
    pub network: Network,
    /// The disks during the boot.
    pub disk: Disks,
}

/// Whether the seeds of a system with these facts share boots.
#[must_use]
pub const fn are_shared(facts: Facts) -> bool {
    facts.is_costly && facts.can_be_copied && facts.has_operating_system
}

impl Plan {
    /// The seed that keys the first events.
    #[must_use]
    pub fn first_seed(&self) -> Seed {
        self.boot.as_ref().map_or(self.seed, |boot| boot.seed)
    }

    /// The seed that keys what is planned for this time.
    #[must_use]
    pub fn seed_at(&self, at: Time) -> Seed {
        self.boot.as_ref().filter(|boot| at < boot.until).map_or(self.seed, |boot| boot.seed)
    }

    /// The network and the disks at this time, without faults.
    #[must_use]
    pub fn conditions_at(&self, at: Time) -> (&Network, &Disks) {
        match self.boot.as_ref().filter(|boot| at < boot.until) {
            Some(boot) => (&boot.network, &boot.disk),
            None => (&self.network, &self.disk),
        }
    }

    /// Gives a plan without a boot one that ends at this time. Its run changes only from then on.
    pub fn end_boot_at(&mut self, until: Time) {
        let (seed, network, disk) = (self.seed, self.network.clone(), self.disk.clone());
        self.boot.get_or_insert(Boot { seed, until: until.min(self.timeline.heal), network, disk });
    }
}

/// Whether this seed has no warm-up, so that faults meet the first start.
pub(crate) fn is_disturbed(scenario: &Scenario, seed: Seed, facts: Facts) -> bool {
    are_shared(facts)
        && seed.0 % GROUP == GROUP - 1
        && scenario.nemesis.is_some()
        && scenario.phases.warm_up == Phases::default().warm_up
        && !has_bounds(scenario)
        && scenario.script.is_none()
}

/// Moves the first drawn fault that waits for nothing to the first start, and lets the first preemption begin with the run. The faults are in order.
pub(crate) fn disturb(faults: &mut [PlannedFault], seed: Seed) {
    let draws = &mut random::draws(seed, Purpose::Nemesis, "boot");
    let at = Time::ZERO + random::log_uniform_span(draws, EARLY.start, EARLY.end).rounded();
    let drawn = faults.iter_mut().filter(|fault| fault.timed().is_none());
    let (preempting, others): (Vec<_>, Vec<_>) = drawn.partition(|it| it.inject.kind() == Kind::Preempt);
    if let Some(first) = preempting.into_iter().next() {
        (first.at, first.until, first.after) = (Time::ZERO, Time::ZERO + first.until.since(first.at), None);
        first.inject.targets_mut().into_iter().for_each(|target| *target = Target::All);
    }
    if let Some(first) = others.into_iter().find(|fault| fault.after.is_none()) {
        (first.at, first.until) = (at.min(first.at), at.min(first.at) + first.until.since(first.at));
    }
}

/// The boot of a seed, which ends with the warm-up or at the first fault. `None` if nothing is shared.
pub(crate) fn draw(scenario: &Scenario, seed: Seed, facts: Facts, until: Time) -> Option<Boot> {
    let is_shared = scenario.nemesis.as_ref().is_some_and(|nemesis| nemesis.shares_boots != Some(false));
    let seed = if is_shared { Seed(seed.0 - seed.0 % GROUP) } else { seed };
    (are_shared(facts) && until > Time::ZERO).then(|| Boot {
        seed,
        until,
        network: environment::network(scenario, seed),
        disk: environment::disk(scenario, seed),
    })
}
