//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

use stormglass_core::random::Ratio;

use crate::fault::{Clients, Delay, Direction, Duplicate, Fault, Partition, Target};
use crate::latency::Latency;

pub(crate) mod builder {

    #[deprecated(note = "use `FaultTime`")]
    pub type Moment = crate::builder::FaultTime;
}

pub(crate) mod workload {

    #[deprecated(note = "use `OperationSlot`")]
    pub type Asked = crate::workload::OperationSlot;
}

pub(crate) mod fault {

    #[deprecated(note = "use `Direction`")]
    pub type Way = crate::fault::Direction;
}

pub(crate) mod plan {

    #[deprecated(note = "use `scenario::DiskSettings`")]
    pub type DiskTimes = crate::scenario::DiskSettings;
}

pub(crate) mod engine {

    #[deprecated(note = "use `BudgetExceeded`")]
    pub type Beyond = crate::engine::BudgetExceeded;

    #[deprecated(note = "use `InjectedFault`")]
    pub type Strike = crate::engine::InjectedFault;
}

impl crate::engine::Tracing {
    #[deprecated(note = "use `Overview`")]
    #[expect(non_upper_case_globals, reason = "it was a variant")]
    pub const Story: Self = Self::Overview;
}

impl crate::scenario::TimedFault {
    #[deprecated(note = "use `begins`")]
    pub fn strikes(&self) -> impl Iterator<Item = stormglass_core::time::Time> {
        self.begins()
    }
}

impl Fault {
    #[deprecated(note = "use the struct `Partition`")]
    pub fn partition(side: Target) -> Fault {
        Fault::Partition(Partition { side, direction: Direction::Both, clients: Clients::Reach })
    }

    #[deprecated(note = "use the struct `Duplicate`")]
    pub fn duplicate(rate: Ratio) -> Fault {
        Fault::Duplicate(Duplicate { rate, from: Target::All, to: Target::All })
    }

    #[deprecated(note = "use the struct `Delay`")]
    pub fn delay(add: Latency) -> Fault {
        Fault::Delay(Delay { add, rate: Ratio::from_percent(100), from: Target::All, to: Target::All })
    }
}
