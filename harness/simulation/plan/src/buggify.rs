//! The [`buggify`](stormglass_core::context::Context::buggify) points that a plan turns on.

use stormglass_core::random::{Purpose, Ratio, Seed};

use crate::plan::Plan;
use crate::problem::{Part, Problem};
use crate::random::{self, weighted};

/// The key in a file.
const BUGGIFY: &str = "buggify";

impl Plan {
    /// Checks that the plan turns on only these points.
    ///
    /// # Errors
    /// The first other point, which could never fire.
    pub fn check_buggify(&self, listed: &[&str]) -> Result<(), Problem> {
        self.buggify.keys().find(|point| !listed.contains(&&point[..])).map_or(Ok(()), |point| {
            let problem = Problem::unknown(format!("{BUGGIFY}.\"{point}\""), "buggify point", point, listed);
            Err(Problem { part: Part::Key, ..problem })
        })
    }
}

/// The points of one seed. Two of three seeds have none, because some bugs need the usual behaviour. The others have each point with a
/// probability of a half. A point's draws are keyed by its name, so they do not depend on the other points.
pub(crate) fn draw<'p>(points: &[&'p str], seed: Seed) -> Vec<(&'p str, Ratio)> {
    if points.is_empty() || random::draws(seed, Purpose::Nemesis, BUGGIFY).below(3) > 0 {
        return Vec::new();
    }
    let drawn = points.iter().filter_map(|&point| {
        let mut draws = random::draws(seed, Purpose::Nemesis, &format!("{BUGGIFY}.{point}"));
        let percent = *weighted(&mut draws, &[(1, 2), (2, 10), (2, 25), (1, 50)]);
        (draws.below(2) == 0).then(|| (point, Ratio::from_percent(percent)))
    });
    drawn.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The bounds are ± 5 σ.
    #[test]
    fn a_point_is_on_in_a_sixth_of_the_seeds_whatever_other_points_there_are() {
        let mut seeds = 0;
        for seed in (0..6_000).map(Seed) {
            let (alone, mut together) = (draw(&["b"], seed), draw(&["a", "b", "c"], seed));
            together.retain(|&(point, _)| point == "b");
            assert_eq!(alone, together);
            seeds += alone.len();
        }
        assert!((855..=1_145).contains(&seeds), "{seeds}");
    }
}
