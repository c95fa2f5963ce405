//! Saves the roles and clocks of nodes when they change.

use stormglass_core::clock::EPOCH;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Record};
use stormglass_plan::plan::Plan;
use stormglass_plan::probe::LiveRun;

use super::{ClockReading, RoleChange};

/// How often clocks are read, evenly over the run. They are also read when a fault begins or ends.
const CLOCK_READINGS: u64 = 256;

pub(super) struct Readings {
    pub(super) role_changes: Vec<RoleChange>,
    pub(super) clocks: Vec<ClockReading>,
    pub(super) interval: Duration,
    nodes: Vec<NodeId>,
    /// The current role of each node.
    roles: SortedMap<Address, Option<&'static str>>,
    /// The last reading of each clock.
    read: SortedMap<Address, (i64, i64)>,
    next_reading: Time,
}

impl Readings {
    pub(super) fn new(plan: &Plan) -> Readings {
        Readings {
            role_changes: Vec::new(),
            clocks: Vec::new(),
            interval: plan.timeline.end.since(Time::ZERO) / CLOCK_READINGS,
            nodes: plan.cluster.nodes().to_vec(),
            roles: SortedMap::new(),
            read: SortedMap::new(),
            next_reading: Time::ZERO,
        }
    }

    /// Reads all clocks, if that is due after a step with records of these kinds.
    pub(super) fn read_due_clocks(&mut self, run: &dyn LiveRun, mut kinds: impl Iterator<Item = Kind>) {
        let turned = kinds.any(|kind| matches!(kind, Kind::Fault | Kind::Phase));
        if turned || run.now() >= self.next_reading {
            self.next_reading = run.now() + self.interval;
            for index in 0..self.nodes.len() {
                self.read_clocks(run, self.nodes[index].into());
            }
        }
    }

    /// Notes crashes from their records, because an application may be up again before its role is read.
    pub(super) fn note_crashes(&mut self, records: &[Record]) {
        for record in records.iter().filter(|record| record.kind == Kind::Crash) {
            if let Some(address @ Address::Node(_)) = record.address {
                self.roles.insert(address, None);
                self.role_changes.push(RoleChange { at: record.at, address, role: None });
            }
        }
    }

    pub(super) fn read_role(&mut self, run: &dyn LiveRun, address: Address) {
        if let Address::Node(_) = address {
            let role = run.role(address).map(|role| role.0);
            if self.roles.insert(address, role) != Some(role) {
                self.role_changes.push(RoleChange { at: run.now(), address, role });
            }
        }
    }

    pub(super) fn read_clocks(&mut self, run: &dyn LiveRun, address: Address) {
        let Some(clock) = run.clock(address) else { return };
        let now = run.now();
        let off = |shown: Time, zero: u64| {
            let right = i128::from(zero) + i128::from(now.as_nanos());
            i64::try_from(i128::from(shown.as_nanos()) - right).unwrap_or(i64::MAX)
        };
        let (wall, monotonic) = (off(clock.wall(now), EPOCH.as_nanos()), off(clock.elapsed(now), 0));
        if self.read.insert(address, (wall, monotonic)).unwrap_or_default() != (wall, monotonic) {
            self.clocks.push(ClockReading { at: now, address, wall, monotonic });
        }
    }
}
