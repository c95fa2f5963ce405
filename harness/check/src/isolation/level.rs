//! Consistency models of transactions: which of them imply which others, and which anomalies each one forbids.
//!
//! The models and their relations follow Adya (1999), Bailis et al. (VLDB 2014), Cerone, Bernardi and Gotsman (2015)
//! and Elle. All transactions read and write single items, never predicates.
//!
//! ```text
//! each level implies those on its right
//!
//! strict-serializable ─┬─ strong-session-serializable ── serializable ─┬─ repeatable-read ── cursor-stability
//!                      │                                               └─ snapshot-isolation
//!                      └─ strong-snapshot-isolation ─┬─ strong-session-snapshot-isolation ─┬─ snapshot-isolation
//!                                                    └─ strong-read-committed              └─ causal
//! snapshot-isolation ── consistent-view ─┬─ read-atomic ── monotonic-atomic-view ── read-committed
//!                                        └─ cursor-stability ── read-committed ── read-uncommitted
//! causal ─┬─ read-atomic
//!         └─ strong-session-read-committed
//! ```

use std::fmt;
use std::str::FromStr;

use super::anomaly::{Anomaly, Class, OrderSource};

/// A consistency model of transactions, from weak to strong: no level implies a later one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Level {
    /// PL-1: all writes have one order.
    ReadUncommitted,
    /// PL-2: transactions read only final, committed versions, and information does not flow in cycles.
    ReadCommitted,
    /// Once a transaction has read one write of another transaction, its later reads reflect all of them.
    MonotonicAtomicView,
    /// A transaction sees all writes of another transaction or none.
    ReadAtomic,
    /// PL-CS: read committed, and no lost updates.
    CursorStability,
    /// PL-2+: a transaction reads from one consistent state.
    ConsistentView,
    /// PL-SI, generalized: a transaction reads from one snapshot, which may be old. Of two transactions that write the
    /// same key, one sees the other.
    SnapshotIsolation,
    /// PL-2.99: serializable except for predicates.
    RepeatableRead,
    /// PL-3: equivalent to some serial order.
    Serializable,
    /// [`Level::ReadUncommitted`], and the order respects the order of each process.
    StrongSessionReadUncommitted,
    /// [`Level::ReadCommitted`], and the order respects the order of each process.
    StrongSessionReadCommitted,
    /// [`Level::ReadAtomic`], and a transaction sees everything that causally precedes it.
    Causal,
    /// [`Level::SnapshotIsolation`], and a process sees its earlier transactions.
    StrongSessionSnapshotIsolation,
    /// [`Level::Serializable`], and the order respects the order of each process.
    StrongSessionSerializable,
    /// [`Level::ReadUncommitted`], and the order respects real time.
    StrongReadUncommitted,
    /// [`Level::ReadCommitted`], and the order respects real time.
    StrongReadCommitted,
    /// [`Level::SnapshotIsolation`], and a transaction sees everything that completed before it began.
    StrongSnapshotIsolation,
    /// PL-SS: equivalent to a serial order that respects real time.
    StrictSerializable,
}

use Level::{
    Causal, ConsistentView, CursorStability, MonotonicAtomicView, ReadAtomic, ReadCommitted, ReadUncommitted,
    RepeatableRead, Serializable, SnapshotIsolation, StrictSerializable, StrongReadCommitted,
    StrongReadUncommitted, StrongSessionReadCommitted, StrongSessionReadUncommitted,
    StrongSessionSerializable, StrongSessionSnapshotIsolation, StrongSnapshotIsolation,
};

impl Level {
    /// All levels, from weak to strong.
    pub const ALL: [Level; 18] = [
        ReadUncommitted,
        ReadCommitted,
        MonotonicAtomicView,
        ReadAtomic,
        CursorStability,
        ConsistentView,
        SnapshotIsolation,
        RepeatableRead,
        Serializable,
        StrongSessionReadUncommitted,
        StrongSessionReadCommitted,
        Causal,
        StrongSessionSnapshotIsolation,
        StrongSessionSerializable,
        StrongReadUncommitted,
        StrongReadCommitted,
        StrongSnapshotIsolation,
        StrictSerializable,
    ];

    /// The name, as `list checks` shows it: `snapshot-isolation`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            ReadUncommitted => "read-uncommitted",
            ReadCommitted => "read-committed",
            MonotonicAtomicView => "monotonic-atomic-view",
            ReadAtomic => "read-atomic",
            CursorStability => "cursor-stability",
            ConsistentView => "consistent-view",
            SnapshotIsolation => "snapshot-isolation",
            RepeatableRead => "repeatable-read",
            Serializable => "serializable",
            StrongSessionReadUncommitted => "strong-session-read-uncommitted",
            StrongSessionReadCommitted => "strong-session-read-committed",
            Causal => "causal",
            StrongSessionSnapshotIsolation => "strong-session-snapshot-isolation",
            StrongSessionSerializable => "strong-session-serializable",
            StrongReadUncommitted => "strong-read-uncommitted",
            StrongReadCommitted => "strong-read-committed",
            StrongSnapshotIsolation => "strong-snapshot-isolation",
            StrictSerializable => "strict-serializable",
        }
    }

    /// The next weaker levels. A history that satisfies this level satisfies them too.
    const fn next_weaker(self) -> &'static [Level] {
        match self {
            ReadUncommitted => &[],
            ReadCommitted => &[ReadUncommitted],
            MonotonicAtomicView | CursorStability => &[ReadCommitted],
            ReadAtomic => &[MonotonicAtomicView],
            ConsistentView => &[ReadAtomic, CursorStability],
            SnapshotIsolation => &[ConsistentView],
            RepeatableRead => &[CursorStability, MonotonicAtomicView],
            Serializable => &[RepeatableRead, SnapshotIsolation],
            StrongSessionReadUncommitted => &[ReadUncommitted],
            StrongSessionReadCommitted => &[ReadCommitted, StrongSessionReadUncommitted],
            Causal => &[ReadAtomic, StrongSessionReadCommitted],
            StrongSessionSnapshotIsolation => &[SnapshotIsolation, Causal],
            StrongSessionSerializable => &[Serializable, StrongSessionSnapshotIsolation],
            StrongReadUncommitted => &[StrongSessionReadUncommitted],
            StrongReadCommitted => &[StrongSessionReadCommitted, StrongReadUncommitted],
            StrongSnapshotIsolation => &[StrongSessionSnapshotIsolation, StrongReadCommitted],
            StrictSerializable => &[StrongSessionSerializable, StrongSnapshotIsolation],
        }
    }

    /// Whether every history that satisfies this level also satisfies `other`. Each level implies itself.
    #[must_use]
    pub fn implies(self, other: Level) -> bool {
        self == other || self.next_weaker().iter().any(|weaker| weaker.implies(other))
    }

    /// Whether a history with this anomaly violates this level.
    #[must_use]
    pub fn forbids(self, anomaly: Anomaly) -> bool {
        self.forbids_itself(anomaly) || self.next_weaker().iter().any(|weaker| weaker.forbids(anomaly))
    }

    /// Whether this level itself forbids an anomaly. Anomalies that the next weaker levels forbid may be missing here.
    fn forbids_itself(self, anomaly: Anomaly) -> bool {
        use Anomaly as A;
        let cycle = |most: Class, order: OrderSource| matches!(anomaly, A::Cycle(class, with) if class <= most && with <= order);
        let no_order = |order: OrderSource| matches!(anomaly, A::NoOrder(with) if with <= order);
        let no_snapshots = |order: OrderSource| matches!(anomaly, A::NoSnapshotOrder(with) if with <= order);
        match self {
            ReadUncommitted => {
                matches!(anomaly, A::DuplicateElements | A::UnwrittenRead)
                    || cycle(Class::G0, OrderSource::Data)
            }
            ReadCommitted => {
                matches!(anomaly, A::CyclicVersions | A::IncompatibleOrder | A::FutureRead)
                    || matches!(anomaly, A::G1a | A::G1b | A::DirtyUpdate)
                    || cycle(Class::G1c, OrderSource::Data)
            }
            MonotonicAtomicView => anomaly == A::NonMonotonicView,
            ReadAtomic => matches!(anomaly, A::Internal | A::FracturedRead),
            CursorStability => anomaly == A::LostUpdate,
            ConsistentView => cycle(Class::GSingle, OrderSource::Data),
            SnapshotIsolation => {
                cycle(Class::GNonadjacent, OrderSource::Data) || no_snapshots(OrderSource::Data)
            }
            // Repeatable read does not mention snapshots. But for single items, a history without an order of snapshots
            // has a cycle with rw edges.
            RepeatableRead => {
                matches!(anomaly, A::Internal | A::FracturedRead)
                    || cycle(Class::G2Item, OrderSource::Data)
                    || no_order(OrderSource::Data)
                    || no_snapshots(OrderSource::Data)
            }
            Serializable => cycle(Class::G2Item, OrderSource::Data),
            StrongSessionReadUncommitted => cycle(Class::G0, OrderSource::Process),
            StrongSessionReadCommitted => cycle(Class::G1c, OrderSource::Process),
            Causal => anomaly == A::CausalityViolation,
            StrongSessionSnapshotIsolation => {
                cycle(Class::GNonadjacent, OrderSource::Process) || no_snapshots(OrderSource::Process)
            }
            StrongSessionSerializable => {
                cycle(Class::G2Item, OrderSource::Process) || no_order(OrderSource::Process)
            }
            StrongReadUncommitted => cycle(Class::G0, OrderSource::Realtime),
            StrongReadCommitted => cycle(Class::G1c, OrderSource::Realtime),
            StrongSnapshotIsolation => {
                cycle(Class::GNonadjacent, OrderSource::Realtime) || no_snapshots(OrderSource::Realtime)
            }
            StrictSerializable => {
                cycle(Class::G2Item, OrderSource::Realtime) || no_order(OrderSource::Realtime)
            }
        }
    }
}

impl fmt::Display for Level {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The error for an unknown name of a level.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownLevel(String);

impl fmt::Display for UnknownLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = Level::ALL.iter().map(|level| level.name()).collect();
        write!(f, "there is no isolation level “{}”; available: {}", self.0, names.join(", "))
    }
}

impl std::error::Error for UnknownLevel {}

impl FromStr for Level {
    type Err = UnknownLevel;

    fn from_str(name: &str) -> Result<Level, UnknownLevel> {
        let known = Level::ALL.into_iter().find(|level| level.name() == name);
        known.ok_or_else(|| UnknownLevel(name.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Levels are listed from weak to strong.
    #[test]
    fn a_level_forbids_all_anomalies_of_the_levels_that_it_implies() {
        let cycles = Class::ALL
            .into_iter()
            .flat_map(|class| OrderSource::ALL.map(|order| Anomaly::Cycle(class, order)));
        let anomalies: Vec<Anomaly> =
            [Anomaly::Internal, Anomaly::LostUpdate, Anomaly::G1a].into_iter().chain(cycles).collect();
        for strong in Level::ALL {
            for weak in Level::ALL.into_iter().filter(|&weak| strong.implies(weak)) {
                assert!(weak <= strong);
                assert!(anomalies.iter().all(|&anomaly| !weak.forbids(anomaly) || strong.forbids(anomaly)));
            }
            assert!(StrictSerializable.implies(strong));
            assert_eq!(strong.name().parse(), Ok(strong));
        }
    }

    /// Snapshot isolation allows write skew, and serializability forbids it. A stale read violates only the strict
    /// levels.
    #[test]
    fn levels_forbid_the_anomalies_known_from_the_literature() {
        let skew = Anomaly::Cycle(Class::G2Item, OrderSource::Data);
        assert!(!SnapshotIsolation.forbids(skew) && !StrongSnapshotIsolation.forbids(skew));
        assert!(Serializable.forbids(skew) && RepeatableRead.forbids(skew));
        let stale = Anomaly::Cycle(Class::GSingle, OrderSource::Realtime);
        let forbidding: Vec<Level> = Level::ALL.into_iter().filter(|level| level.forbids(stale)).collect();
        assert_eq!(forbidding, [StrongSnapshotIsolation, StrictSerializable]);
        assert!(ReadCommitted.forbids(Anomaly::G1a) && !ReadUncommitted.forbids(Anomaly::G1a));
        assert!("serialisable".parse::<Level>().is_err());
    }
}
