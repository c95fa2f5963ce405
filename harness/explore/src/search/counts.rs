//! How much of the search a sweep has done. The counts travel as figures, so they add up over seeds and machines.

use std::fmt;

use serde::Serialize;
use stormglass_core::figure::{Figure, Key};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct SearchCounts {
    /// The calm runs. Each has classes of its own, and the other counts are sums over all of them.
    pub rounds: u64,
    pub one_fault: Level,
    pub two_faults: Level,
    /// The tries that have repeated a fault at another point of its class.
    pub repeats: u64,
    /// The points in the blocks of a script that get no try, because there are too many.
    pub points_left_out: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub struct Level {
    /// The classes of points at which a fault fits, and those at which at least one was tried.
    pub classes: u64,
    pub classes_tried: u64,
    /// The tries that the level has, and those that have run.
    pub tries: u64,
    pub tries_run: u64,
}

impl SearchCounts {
    /// `total` adds up the figures with a name.
    pub fn of(total: &dyn Fn(&str) -> f64) -> SearchCounts {
        let mut counts = SearchCounts::default();
        counts
            .counters()
            .into_iter()
            .for_each(|(name, count)| *count = total(&Key::Search(name).name()) as u64);
        counts
    }

    pub(super) fn figures(mut self) -> Vec<Figure> {
        let counters = self.counters().into_iter().filter(|(_, count)| **count > 0);
        counters.map(|(name, count)| Figure::keyed(Key::Search(name), *count as f64)).collect()
    }

    const fn counters(&mut self) -> [(&'static str, &mut u64); 11] {
        let SearchCounts { rounds, one_fault: one, two_faults: two, repeats, points_left_out } = self;
        [
            ("rounds", rounds),
            ("repeats", repeats),
            ("points left out", points_left_out),
            ("first classes", &mut one.classes),
            ("first classes tried", &mut one.classes_tried),
            ("first tries", &mut one.tries),
            ("first tries run", &mut one.tries_run),
            ("second classes", &mut two.classes),
            ("second classes tried", &mut two.classes_tried),
            ("second tries", &mut two.tries),
            ("second tries run", &mut two.tries_run),
        ]
    }
}

/// `one fault at 41 of 41 classes of points (230 of 230 tries); two faults at 180 of 612 (200 of 1900 tries)`.
impl fmt::Display for SearchCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (one, two) = (self.one_fault, self.two_faults);
        if one.classes == 0 {
            return f.write_str(
                "nothing was tried: the run without faults fails, or has no point at which a fault fits",
            );
        }
        write!(
            f,
            "one fault at {} of {} classes of points ({} of {} tries)",
            one.classes_tried, one.classes, one.tries_run, one.tries
        )?;
        match two.classes {
            0 if one.tries_run < one.tries => f.write_str("; two faults were not tried"),
            0 => Ok(()),
            _ => write!(
                f,
                "; two faults at {} of {} ({} of {} tries)",
                two.classes_tried, two.classes, two.tries_run, two.tries
            ),
        }?;
        if self.points_left_out > 0 {
            write!(f, "; {} later points were left out", self.points_left_out)?;
        }
        if self.rounds > 1 { write!(f, "; in {} calm runs", self.rounds) } else { Ok(()) }
    }
}
