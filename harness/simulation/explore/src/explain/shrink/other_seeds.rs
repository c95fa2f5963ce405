//! Chooses the seeds under which a candidate runs. Later rounds propose many of the same candidates again, so it remembers the seeds under
//! which they have passed.

use std::ops::Range;

use stormglass_core::random::Seed;
use stormglass_plan::plan::Plan;

/// A candidate, and the seeds under which it runs besides its own.
#[derive(Clone)]
pub(super) struct Seeded {
    pub(super) plan: Plan,
    pub(super) others: Range<u64>,
}

impl Seeded {
    /// The plan, followed by the same plan under the other seeds.
    pub(super) fn plans(self) -> impl Iterator<Item = Plan> {
        let Seeded { plan, others } = self;
        let own = plan.seed;
        let seeds = std::iter::once(own).chain(others.map(Seed).filter(move |&seed| seed != own));
        seeds.map(move |seed| {
            let mut plan = plan.clone();
            plan.seed = seed;
            plan
        })
    }
}

/// The candidates that have passed under other seeds. All of them are stored with the seed 0.
#[derive(Default)]
pub(super) struct Rejected(Vec<Seeded>);

impl Rejected {
    /// The plan with those of the first `count` seeds under which it has not run yet.
    pub(super) fn untried(&self, mut plan: Plan, count: u64) -> Seeded {
        let own = std::mem::replace(&mut plan.seed, Seed(0));
        let is_same = |it: &&Seeded| it.plan.timeline == plan.timeline && it.plan == plan;
        let tried = if count == 0 { None } else { self.0.iter().rfind(is_same) };
        plan.seed = own;
        Seeded { plan, others: tried.map_or(0, |it| it.others.end)..count }
    }

    pub(super) fn add(&mut self, mut candidate: Seeded) {
        candidate.plan.seed = Seed(0);
        self.0.push(candidate);
    }
}
