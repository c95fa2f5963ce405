//! The anomalies of transactions.
//!
//! [`Level`](super::Level) defines which consistency models forbid them.

use std::fmt;

/// Classes of dependency cycles between transactions (Adya 1999; Elle), most severe first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Class {
    /// Only write dependencies: dirty write.
    G0,
    /// Write and read dependencies: circular information flow.
    G1c,
    /// Exactly one anti-dependency: read skew.
    GSingle,
    /// Several anti-dependencies, none adjacent: long fork.
    GNonadjacent,
    /// Adjacent anti-dependencies: write skew, or another cycle over single items.
    G2Item,
}

impl Class {
    /// All classes, most severe first.
    pub const ALL: [Class; 5] = [Class::G0, Class::G1c, Class::GSingle, Class::GNonadjacent, Class::G2Item];

    const fn name(self) -> &'static str {
        match self {
            Class::G0 => "G0",
            Class::G1c => "G1c",
            Class::GSingle => "G-single",
            Class::GNonadjacent => "G-nonadjacent",
            Class::G2Item => "G2-item",
        }
    }
}

/// Which order a cycle depends on, besides the dependencies between reads and writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum OrderSource {
    /// None.
    Data,
    /// The order in which each process ran its transactions.
    Process,
    /// Real time: one transaction completed before another one was invoked.
    Realtime,
}

impl OrderSource {
    /// All values; the first one gives the strongest proof.
    pub const ALL: [OrderSource; 3] = [OrderSource::Data, OrderSource::Process, OrderSource::Realtime];

    const fn suffix(self) -> &'static str {
        match self {
            OrderSource::Data => "",
            OrderSource::Process => "-process",
            OrderSource::Realtime => "-realtime",
        }
    }
}

/// An anomaly that some consistency model forbids.
///
/// If one anomaly is a special case of another, the analysis reports the more specific one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Anomaly {
    /// A list contains an element twice that was appended once.
    DuplicateElements,
    /// A read returned a value that no transaction wrote.
    UnwrittenRead,
    /// The versions of a key form a cycle.
    CyclicVersions,
    /// Two reads of a list of which neither is a prefix of the other, or a read that shows the appends of one
    /// transaction in the wrong order.
    IncompatibleOrder,
    /// Aborted read: a transaction read a version whose writer failed.
    G1a,
    /// A committed version is based on an aborted one.
    DirtyUpdate,
    /// Intermediate read: a transaction read a version that its writer overwrote in the same transaction.
    G1b,
    /// A transaction read a value that it wrote only later.
    FutureRead,
    /// A transaction contradicts its own earlier reads or writes.
    Internal,
    /// Two transactions read the same version of a key, and both overwrote it.
    LostUpdate,
    /// A cycle of dependencies.
    Cycle(Class, OrderSource),
    /// No order of snapshots and commits explains the reads. All were tried.
    NoSnapshotOrder(OrderSource),
    /// No serial order explains the reads. All were tried.
    NoOrder(OrderSource),
    /// A transaction read one write of another transaction, and a later read missed a second one.
    NonMonotonicView,
    /// A transaction read one write of another transaction and missed a second one.
    FracturedRead,
    /// A transaction missed a write that causally precedes something that it read.
    CausalityViolation,
}

impl Anomaly {
    /// The name that Elle or Adya uses, if there is one.
    #[must_use]
    pub fn name(self) -> String {
        self.to_string()
    }

    /// A short description, for use in a sentence.
    #[must_use]
    pub const fn meaning(self) -> &'static str {
        match self {
            Anomaly::DuplicateElements => "an element was read twice in one list",
            Anomaly::UnwrittenRead => "a value was read that was never written",
            Anomaly::CyclicVersions => "the versions of a key form a cycle",
            Anomaly::IncompatibleOrder => "reads disagree on the order of a list",
            Anomaly::G1a => "an aborted write was read",
            Anomaly::DirtyUpdate => "a write is based on an aborted one",
            Anomaly::G1b => "an intermediate write was read",
            Anomaly::FutureRead => "a transaction read its own later write",
            Anomaly::Internal => "a transaction contradicts its own reads and writes",
            Anomaly::LostUpdate => "two transactions updated the same version",
            Anomaly::Cycle(Class::G0, _) => "writes form a cycle",
            Anomaly::Cycle(Class::G1c, _) => "information flows in a cycle",
            Anomaly::Cycle(Class::GSingle, _) => "a cycle with one anti-dependency",
            Anomaly::Cycle(Class::GNonadjacent, _) => "a cycle with several anti-dependencies, none adjacent",
            Anomaly::Cycle(Class::G2Item, _) => "a cycle with adjacent anti-dependencies",
            Anomaly::NoSnapshotOrder(_) => "no order of snapshots and commits explains the reads",
            Anomaly::NoOrder(_) => "no serial order explains the reads",
            Anomaly::NonMonotonicView => "a transaction was visible, and later only partly",
            Anomaly::FracturedRead => "a transaction was only partly visible",
            Anomaly::CausalityViolation => "an effect was visible without its cause",
        }
    }
}

impl fmt::Display for Anomaly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self {
            Anomaly::DuplicateElements => "duplicate-elements",
            Anomaly::UnwrittenRead => "unwritten-read",
            Anomaly::CyclicVersions => "cyclic-versions",
            Anomaly::IncompatibleOrder => "incompatible-order",
            Anomaly::G1a => "G1a",
            Anomaly::DirtyUpdate => "dirty-update",
            Anomaly::G1b => "G1b",
            Anomaly::FutureRead => "future-read",
            Anomaly::Internal => "internal",
            Anomaly::LostUpdate => "lost-update",
            Anomaly::Cycle(class, order_source) => {
                return write!(f, "{}{}", class.name(), order_source.suffix());
            }
            Anomaly::NoSnapshotOrder(order_source) => {
                return write!(f, "no-snapshot-order{}", order_source.suffix());
            }
            Anomaly::NoOrder(order_source) => return write!(f, "no-serial-order{}", order_source.suffix()),
            Anomaly::NonMonotonicView => "non-monotonic-view",
            Anomaly::FracturedRead => "fractured-read",
            Anomaly::CausalityViolation => "causality-violation",
        };
        f.write_str(name)
    }
}
