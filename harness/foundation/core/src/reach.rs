//! What a run has reached: the conditions that held, and the `buggify` points that fired.
//!
//! A run that passes may never have come near the case that matters. Code names such cases with
//! [`Context::sometimes`](crate::context::Context::sometimes), and a sweep counts the runs that reached each of them. Counting has no effect
//! on the run, so adding a condition changes no digest and no saved plan.
//!
//! `docs/reference/storms.md` has the rules.

#[allow(missing_docs, reason = "its items are hidden")]
mod programs;

use serde::{Deserialize, Serialize};

use crate::counts::Counts;
use crate::figure::Figure;
use crate::random::{Draws, Ratio, mix};
use crate::time::Time;

#[doc(hidden)]
pub use programs::{Indexes, Inside};

/// The conditions and `buggify` points of one run.
///
/// Nodes and clients use it through their context. A monitor can have one of its own for conditions that span several nodes, and return
/// [`Reach::figures`] from [`Monitor::figures`](crate::monitor::Monitor::figures).
#[derive(Clone, Debug, Default)]
pub struct Reach {
    conditions: Vec<(Box<str>, bool)>,
    points: Vec<Point>,
    pub(crate) inside: Inside,
}

#[derive(Clone, Debug)]
struct Point {
    name: Box<str>,
    /// Whether the system lists it. Plans turn on only listed points.
    is_listed: bool,
    /// The share of the visits at which it fires, and from when until when.
    on: Option<(Ratio, Time, Time)>,
    /// The random number of its last visit, and how many visits in a row had the same.
    last_visit: (u64, u64),
    has_fired: bool,
    /// Whether it has fired since the last [`Reach::take_fired`].
    is_new: bool,
}

/// What a run can reach.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reachable {
    /// A condition.
    Condition,
    /// A `buggify` point.
    Point,
    /// A `buggify` point that the code visits, but that its system does not list. It never fires.
    UnlistedPoint,
}

impl Reach {
    /// Records whether the condition with this name holds now.
    pub fn sometimes(&mut self, name: &str, holds: bool) {
        match self.conditions.iter_mut().find(|(known, _)| **known == *name) {
            Some((_, has_held)) => *has_held |= holds,
            None => self.conditions.push((name.into(), holds)),
        }
    }

    /// A figure for each condition: 1 if it has held, otherwise 0.
    #[must_use]
    pub fn figures(&self) -> Vec<Figure> {
        let figure = |(name, held): &(Box<str>, bool)| Figure {
            is_condition: true,
            ..Figure::count(name, f64::from(u8::from(*held)))
        };
        self.conditions.iter().map(figure).collect()
    }

    /// Adds all that it has recorded to the counts of a run.
    pub fn add_to(&self, counts: &mut Counts) {
        counts.reached.extend(
            self.conditions.iter().map(|(name, held)| (Reachable::Condition, name.to_string(), *held)),
        );
        counts.reached.extend(self.points.iter().map(|point| match point.is_listed {
            true => (Reachable::Point, point.name.to_string(), point.has_fired),
            false => (Reachable::UnlistedPoint, point.name.to_string(), false),
        }));
        counts.inside.merge(&self.inside);
    }

    /// Adds a point that the system lists. For engines.
    pub fn list_point(&mut self, name: &str) {
        self.point(name).is_listed = true;
    }

    /// Lets a point fire at this share of its visits from `from` until before `until`. For engines.
    pub fn turn_on(&mut self, name: &str, rate: Ratio, from: Time, until: Time) {
        self.point(name).on = Some((rate, from, until));
    }

    /// The points that have fired since the last call. For engines.
    pub fn take_fired(&mut self) -> Vec<String> {
        let fired =
            self.points.iter_mut().filter_map(|point| std::mem::take(&mut point.is_new).then_some(point));
        fired.map(|point| point.name.to_string()).collect()
    }

    /// Visits a point, and returns whether it fires. The answer depends on the cause of the step, and leaves its random numbers as they are.
    pub(crate) fn visit(&mut self, name: &str, now: Time, draws: &Draws) -> bool {
        let point = self.point(name);
        let Some((rate, ..)) = point.on.filter(|&(_, from, until)| from <= now && now < until) else {
            return false;
        };
        let number = draws.clone().next();
        let repeats = if point.last_visit.0 == number { point.last_visit.1 + 1 } else { 0 };
        point.last_visit = (number, repeats);
        let key = name.bytes().fold(mix(number, repeats), |key, byte| mix(key, byte.into()));
        let fires = key % 1_000_000 < u64::from(rate.ppm());
        point.has_fired |= fires;
        point.is_new |= fires;
        fires
    }

    /// Whether there are no conditions and no points.
    pub(crate) const fn is_empty(&self) -> bool {
        self.conditions.is_empty() && self.points.is_empty()
    }

    fn point(&mut self, name: &str) -> &mut Point {
        let index = self.points.iter().position(|point| *point.name == *name).unwrap_or(self.points.len());
        if index == self.points.len() {
            let name = name.into();
            self.points.push(Point {
                name,
                is_listed: false,
                on: None,
                last_visit: (0, 0),
                has_fired: false,
                is_new: false,
            });
        }
        &mut self.points[index]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::{CausalId, Purpose, Seed};

    fn draws(step: u64) -> Draws {
        Draws::new(CausalId::root(Seed(1), Purpose::Node).child(step), Purpose::Node)
    }

    fn with_points(names: &[&str], percent: u32) -> Reach {
        let mut reach = Reach::default();
        for name in names {
            reach.turn_on(name, Ratio::from_percent(percent), Time::from_nanos(10), Time::from_nanos(20));
        }
        reach
    }

    #[test]
    fn conditions_and_points_are_counted() {
        let mut reach = with_points(&["on"], 100);
        reach.list_point("on");
        reach.list_point("off");
        for (name, holds) in [("a: b judged", false), ("once", true), ("once", false)] {
            reach.sometimes(name, holds);
        }
        let fired = ["on", "off", "other"].map(|name| reach.visit(name, Time::from_nanos(10), &draws(0)));
        assert_eq!(fired, [true, false, false]);
        let mut counts = Counts::default();
        reach.add_to(&mut counts);
        let read: Vec<_> = counts
            .reached
            .iter()
            .map(|(subject, name, is_reached)| (*subject, &name[..], *is_reached))
            .collect();
        let expected = [
            (Reachable::Condition, "a: b judged", false),
            (Reachable::Condition, "once", true),
            (Reachable::Point, "on", true),
            (Reachable::Point, "off", false),
            (Reachable::UnlistedPoint, "other", false),
        ];
        assert_eq!(read, expected);
    }

    #[test]
    fn a_point_fires_only_in_its_time() {
        let mut reach = with_points(&["p"], 100);
        let fired = [9, 10, 19, 20].map(|now| reach.visit("p", Time::from_nanos(now), &draws(now)));
        assert_eq!(fired, [false, true, true, false]);
    }

    /// Three visits at a rate of a half all fire in an eighth of 8,000 steps, ± 5 σ.
    #[test]
    fn visits_in_one_step_are_independent() {
        let mut reach = with_points(&["p", "q"], 50);
        let mut all_fire = |step| {
            ["p", "p", "q"].map(|name| reach.visit(name, Time::from_nanos(10), &draws(step))) == [true; 3]
        };
        let steps = (0..8_000).filter(|&step| all_fire(step)).count();
        assert!((850..=1_150).contains(&steps), "{steps}");
    }
}
