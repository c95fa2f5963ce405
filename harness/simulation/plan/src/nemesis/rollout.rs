//! Nodes with different settings: a seed draws some settings a second time, and an operator restarts nodes with them.
//!
//! Each restart is a change of its own, so that minimizing can remove it.

use stormglass_core::random::{Purpose, Seed};
use stormglass_core::settings::DrawnSetting;
use stormglass_core::time::{Duration, Time};

use super::{FaultSource, Shape, has_bounds};
use crate::change::{Change, Changes, DEFAULT_VERSION, DRAWN_VERSION, Version};
use crate::environment;
use crate::kind::Kind;
use crate::random::{self, log_uniform_span};
use crate::scenario::Scenario;

impl FaultSource<'_> {
    /// Adds the version and its restarts in a quarter of the seeds. A scenario with bounds or versions of its own gets none.
    pub(crate) fn roll_out(&self, scenario: &Scenario, mixed: &[DrawnSetting], changes: &mut Changes) {
        let mut draws = random::draws(self.seed, Purpose::Nemesis, "rollout");
        let may_restart = self.kinds.contains(&Kind::RollingRestart) && !has_bounds(scenario);
        if !may_restart || !changes.versions.is_empty() || draws.below(4) > 0 {
            return;
        }
        let params = environment::other_settings(scenario, mixed, Seed(draws.below(u64::MAX)));
        // No fault begins while the nodes of a lasting storm stay away.
        let span =
            if self.storm.shape == Shape::Lasting { self.storm.prelude } else { self.storm.phases.chaos };
        if params.is_empty() || span < Duration::from_millis(10) {
            return;
        }
        let (first, is_complete) =
            (self.nodes[draws.below(self.nodes.len() as u64) as usize], draws.below(3) == 0);
        let nodes = self.nodes.iter().filter(|&&node| is_complete || node == first || draws.below(2) == 0);
        let mut turns: Vec<_> = nodes.map(|node| (node.to_string(), DRAWN_VERSION)).collect();
        let from_start = if !is_complete && draws.below(2) == 0 { turns.len() } else { 0 };
        if draws.below(4) == 0 {
            turns.extend(turns.clone().into_iter().map(|(node, _)| (node, DEFAULT_VERSION)));
        }
        let longest = span / turns.len() as u64;
        let gap = log_uniform_span(&mut draws, longest / 100, longest);
        let begin = Duration::from_nanos(draws.below((span - gap * (turns.len() as u64 - 1)).as_nanos()));
        for (turn, (node, version)) in turns.into_iter().enumerate() {
            let at = if turn < from_start {
                Time::ZERO
            } else {
                self.timeline.warm_up + begin + gap * turn as u64
            };
            changes.steps.push(Change::restart(
                Duration::from_millis(at.as_nanos() / 1_000_000),
                &node,
                version,
            ));
        }
        changes.versions.insert(DRAWN_VERSION.to_owned(), Version { params, bug: None });
    }
}
