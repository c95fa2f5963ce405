//! Saves the states of nodes and clients after some of their steps.

use stormglass_core::id::Address;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_plan::probe::LiveRun;

use super::StateSnapshot;
use super::excerpts::shortened;
use crate::report::Report;

/// At most this many state snapshots are taken, evenly over the run …
const SNAPSHOTS: u64 = 4_000;
/// … and this many more around the violation …
const CLOSE_SNAPSHOTS: usize = 2_000;
/// … beginning this long before the first operation that is part of it.
const CLOSE_BEFORE: Duration = Duration::from_millis(500);
/// Above this total size, snapshots become rarer.
const MAX_BYTES: usize = 24 << 20;
/// In excerpts, longer states are shortened. After hours, a state with a log has megabytes.
const LONGEST_STATE: usize = 16_000;
/// In excerpts, the states that all hosts print add up to about this size, which bounds the time that it takes.
const PRINTED_BYTES: usize = 64_000_000;

pub(super) struct Snapshots {
    pub(super) states: Vec<StateSnapshot>,
    /// One in this many steps has a snapshot.
    pub(super) every: u64,
    /// The time around the violation, in which every step has a snapshot.
    close: Option<(Time, Time)>,
    close_taken: usize,
    steps: u64,
    bytes: usize,
    /// The last snapshot of each node and client, as an index of `states`.
    last: SortedMap<Address, usize>,
    /// In excerpts, how many bytes each host may print for each step of the run.
    bytes_per_step: Option<usize>,
    /// The step before which a host with a large state prints no other.
    rests_until: SortedMap<Address, u64>,
}

impl Snapshots {
    /// For the whole run of this report.
    pub(super) fn of_run(report: &Report) -> Snapshots {
        let conflicting = report.timeline.iter().filter(|line| line.conflicting).map(|line| line.at);
        let violated_at = conflicting.chain(report.verdict.violation().and_then(|violation| violation.at));
        let close =
            violated_at.clone().min().zip(violated_at.max()).map(|(first, last)| {
                (Time::ZERO + first.since(Time::ZERO).saturating_sub(CLOSE_BEFORE), last)
            });
        Snapshots {
            states: Vec::new(),
            every: report.stats.events.div_ceil(SNAPSHOTS).max(1),
            close,
            close_taken: 0,
            steps: 0,
            bytes: 0,
            last: SortedMap::new(),
            bytes_per_step: None,
            rests_until: SortedMap::new(),
        }
    }

    /// For excerpts in which this many hosts make about this many steps.
    pub(super) fn of_excerpts(report: &Report, hosts: usize, steps: u64) -> Snapshots {
        let bytes_per_step = Some(PRINTED_BYTES.div_ceil((hosts * steps as usize).max(1)));
        Snapshots { every: steps.div_ceil(SNAPSHOTS).max(1), bytes_per_step, ..Snapshots::of_run(report) }
    }

    /// A host has made a step, and the trace now has `records` records.
    pub(super) fn after_step(&mut self, run: &dyn LiveRun, address: Address, records: usize) {
        self.steps += 1;
        let rests = self.rests_until.get(&address).is_some_and(|&step| self.steps < step);
        if rests || !self.is_wanted(run.now()) {
            return;
        }
        let mut text = run.state(address);
        if let Some(rate) = self.bytes_per_step {
            self.rests_until
                .insert(address, self.steps + (text.as_ref().map_or(0, String::len) / rate) as u64);
            text = text.map(|text| shortened(text, LONGEST_STATE));
        }
        self.bytes += text.as_ref().map_or(0, String::len);
        if self.last.get(&address).is_none_or(|&last| self.states[last].text != text) {
            self.last.insert(address, self.states.len());
            self.states.push(StateSnapshot { after: records, address, text });
        }
    }

    fn is_wanted(&mut self, now: Time) -> bool {
        let near = self.close.is_some_and(|(first, last)| first <= now && now <= last);
        if near && self.close_taken < CLOSE_SNAPSHOTS && self.bytes < MAX_BYTES * 2 {
            self.close_taken += 1;
            return true;
        }
        let rarer = 1 + (self.bytes / MAX_BYTES) as u64 * 8;
        self.steps.is_multiple_of(self.every * rarer)
    }
}
