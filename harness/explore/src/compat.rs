//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

#[cfg(feature = "command")]
use stormglass_core::id::Address;
use stormglass_files::{Diagnostics, Source};
#[cfg(feature = "command")]
use stormglass_kernel::HostSnapshot;

pub(crate) mod root {

    #[deprecated(note = "use `FailureGroups`")]
    pub type Clusters = crate::FailureGroups;

    #[deprecated(note = "use `Minimized`")]
    pub type Shrunk = crate::Minimized;

    #[deprecated(note = "use `Regression`")]
    pub type Kept = crate::Regression;
}

pub(crate) mod subject {

    pub use stormglass_subject::{SystemUnderTest, linearizable_kv, lost_kv_writes};

    #[deprecated(note = "use `Regression`")]
    pub type Kept = crate::subject::Regression;
}

#[doc(hidden)]
pub mod judge {

    pub use stormglass_subject::judge::{Check, CheckInfo, Judge, Losses};
}

#[doc(hidden)]
pub mod clusters {

    #[deprecated(note = "use `failure_groups::FailureGroup`")]
    pub type Cluster = crate::failure_groups::FailureGroup;

    #[deprecated(note = "use `FailureGroups`")]
    pub type Clusters = crate::FailureGroups;
}

pub(crate) mod blame {

    #[deprecated(note = "use `FailureRate`")]
    pub type Chance = crate::blame::FailureRate;

    #[deprecated(note = "use `ForkMode`")]
    pub type Later = crate::blame::ForkMode;

    #[deprecated(note = "use `FaultImpact`")]
    pub type Needed = crate::blame::FaultImpact;
}

pub(crate) mod shrink {

    #[deprecated(note = "use `EndReason`")]
    pub type Ended = crate::shrink::EndReason;
}

pub(crate) mod search {

    #[deprecated(note = "use `EndReason`")]
    pub type Ended = crate::shrink::search::EndReason;
}

#[doc(hidden)]
pub mod shrunk {

    #[deprecated(note = "use `Minimized`")]
    pub type Shrunk = crate::Minimized;
}

pub(crate) mod recording {

    #[deprecated(note = "use `RecordedFault`")]
    pub type Struck = crate::recording::RecordedFault;

    #[deprecated(note = "use `RecordedOperation`")]
    pub type Asked = crate::recording::RecordedOperation;

    #[deprecated(note = "use `RoleChange`")]
    pub type Part = crate::recording::RoleChange;

    #[deprecated(note = "use `ClockReading`")]
    pub type Reading = crate::recording::ClockReading;

    #[deprecated(note = "use `StateSnapshot`")]
    pub type State = crate::recording::StateSnapshot;
}

#[doc(hidden)]
#[cfg(feature = "command")]
pub mod renewals {

    pub use crate::AvailabilityModel;
}

#[doc(hidden)]
pub mod vigil {
    use std::time::Duration;

    use crate::watchdog::LateRun;

    #[deprecated(note = "use `watchdog::LATE_AFTER`")]
    pub const PATIENCE: Duration = crate::watchdog::LATE_AFTER;

    #[deprecated(note = "use `watchdog::LateRun`")]
    pub type Late = crate::watchdog::LateRun;

    #[deprecated(note = "use `watchdog::start`")]
    pub fn keep(report_after: Duration, report: impl Fn(&LateRun) + Send + 'static) {
        crate::watchdog::start(report_after, report);
    }
}

impl crate::blame::ForkMode {
    #[deprecated(note = "use `Reseeded`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Chances: Self = Self::Reseeded;

    #[deprecated(note = "use `ReseededWithoutFaults`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const ChancesWithoutFaults: Self = Self::ReseededWithoutFaults;
}

impl crate::blame::Moment {
    #[deprecated(note = "use `NeverInevitable`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Luck: Self = Self::NeverInevitable;
}

impl crate::shrink::EndReason {
    #[deprecated(note = "use `Spent`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const OutOfRuns: Self = Self::Spent;
}

impl dyn crate::Subject + '_ {
    #[deprecated(note = "use `regression`")]
    pub fn kept(&self, source: &Source) -> Result<crate::Regression, Diagnostics> {
        self.regression(source)
    }
}

#[cfg(feature = "command")]
impl dyn crate::Walk + '_ {
    #[deprecated(note = "use `snapshot`")]
    pub fn look(&self, address: Address) -> Option<HostSnapshot> {
        self.snapshot(address)
    }
}
