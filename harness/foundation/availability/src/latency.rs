//! Latency before, during and after faults, by region: exact percentiles by nearest rank.
//!
//! Only successful operations have a latency. The number of other operations is reported too, because percentiles
//! alone look best if most operations fail.

use std::fmt;

use stormglass_core::time::{Duration, Time};

use super::cluster_events::ClusterEvents;
use super::sample::Sample;

/// When an operation ran, relative to the faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultPhase {
    /// Before the first fault began.
    Before,
    /// During some fault.
    During,
    /// After a fault, and during none.
    After,
}

impl FaultPhase {
    /// All phases, in order.
    pub const ALL: [FaultPhase; 3] = [FaultPhase::Before, FaultPhase::During, FaultPhase::After];
}

impl fmt::Display for FaultPhase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            FaultPhase::Before => "before any fault",
            FaultPhase::During => "during a fault",
            FaultPhase::After => "after a fault",
        })
    }
}

/// The latencies of one region in one fault phase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Latency {
    /// The region of the clients.
    pub region: String,
    /// The fault phase.
    pub fault_phase: FaultPhase,
    /// The number of successful operations.
    pub served: u64,
    /// The number of all others.
    pub unserved: u64,
    /// The percentiles of the successful operations; `None` if there were none.
    pub percentiles: Option<Percentiles>,
}

/// Latency percentiles.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Percentiles {
    /// The median.
    pub p50: Duration,
    /// The 99th percentile.
    pub p99: Duration,
    /// The 99.9th percentile.
    pub p99_9: Duration,
}

impl Percentiles {
    /// The percentiles of latencies in any order, by nearest rank; `None` if there are none.
    #[must_use]
    pub fn of(mut latencies: Vec<Duration>) -> Option<Percentiles> {
        let mut below = 0;
        let mut next = |per_mille: usize| {
            let rank = (latencies.len() * per_mille).div_ceil(1_000).checked_sub(1)?;
            let start = std::mem::replace(&mut below, rank);
            Some(*latencies[start..].select_nth_unstable(rank - start).1)
        };
        Some(Percentiles { p50: next(500)?, p99: next(990)?, p99_9: next(999)? })
    }
}

/// The latencies of a region's samples: one entry for each fault phase with samples.
pub(super) fn latencies(region: &str, samples: &[&Sample], faults: &Faults, end: Time) -> Vec<Latency> {
    let mut by_phase: [(Vec<Duration>, u64); 3] = Default::default();
    for sample in samples {
        let fault_phase = faults.fault_phase(sample.due, sample.completed.unwrap_or(end));
        let (served, unserved) = &mut by_phase[fault_phase as usize];
        match sample.latency() {
            Some(latency) => served.push(latency),
            None => *unserved += 1,
        }
    }
    let entries = FaultPhase::ALL
        .into_iter()
        .zip(by_phase)
        .filter(|(_, (served, unserved))| served.len() as u64 + unserved > 0);
    entries
        .map(|(fault_phase, (served, unserved))| Latency {
            region: region.to_owned(),
            fault_phase,
            served: served.len() as u64,
            unserved,
            percentiles: Percentiles::of(served),
        })
        .collect()
}

/// The spans in which faults were active, merged and in order.
pub(super) struct Faults(Vec<(Time, Time)>);

impl Faults {
    /// The spans of all faults and node downtimes.
    pub(super) fn of(events: &ClusterEvents) -> Faults {
        let mut spans: Vec<(Time, Time)> = events.causes().map(|cause| events.span(cause)).collect();
        spans.sort_unstable();
        let mut merged: Vec<(Time, Time)> = Vec::new();
        for (begin, end) in spans {
            match merged.last_mut() {
                Some((_, last)) if begin <= *last => *last = (*last).max(end),
                _ => merged.push((begin, end)),
            }
        }
        Faults(merged)
    }

    fn fault_phase(&self, from: Time, until: Time) -> FaultPhase {
        // The first span that did not end before the operation began.
        let next = self.0.partition_point(|&(_, end)| end < from);
        match self.0.get(next) {
            Some(&(begin, _)) if begin <= until => FaultPhase::During,
            _ if next > 0 => FaultPhase::After,
            _ => FaultPhase::Before,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster_events::FaultSpan;

    /// Of 1 ms to 1000 ms the percentiles are 500, 990 and 999 ms. One latency is its own percentile, and no
    /// latencies have none.
    #[test]
    fn percentiles_are_nearest_ranks() {
        let ms = Duration::from_millis;
        let of_thousand = Percentiles { p50: ms(500), p99: ms(990), p99_9: ms(999) };
        assert_eq!(Percentiles::of((1..=1_000).rev().map(ms).collect()), Some(of_thousand));
        let of_one = Percentiles { p50: ms(7), p99: ms(7), p99_9: ms(7) };
        assert_eq!(Percentiles::of(vec![ms(7)]), Some(of_one));
        assert_eq!(Percentiles::of(Vec::new()), None);
    }

    /// An operation that touches a fault is during it, even if the fault has no duration. An operation between two
    /// faults is after one.
    #[test]
    fn an_operation_is_before_during_or_after_faults() {
        let at = Time::from_nanos;
        let fault =
            |begin, end| FaultSpan { name: "f".into(), begin: at(begin), end: at(end), nodes: vec![] };
        let events = ClusterEvents {
            faults: vec![fault(50, 50), fault(10, 20), fault(15, 30)],
            ..ClusterEvents::default()
        };
        let faults = Faults::of(&events);
        for (from, until, fault_phase) in [
            (0, 9, FaultPhase::Before),
            (0, 10, FaultPhase::During),
            (25, 26, FaultPhase::During),
            (31, 49, FaultPhase::After),
            (45, 55, FaultPhase::During),
            (51, 60, FaultPhase::After),
        ] {
            assert_eq!(faults.fault_phase(at(from), at(until)), fault_phase, "{from}..{until}");
        }
        assert_eq!(Faults::of(&ClusterEvents::default()).fault_phase(at(1), at(2)), FaultPhase::Before);
    }
}
