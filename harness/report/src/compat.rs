//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

pub(crate) mod root {

    use stormglass_core::time::Time;
    use stormglass_kernel::HostSnapshot;

    #[deprecated(note = "use `snapshot_line`")]
    pub fn look_line(snapshot: &HostSnapshot) -> String {
        crate::snapshot_line(snapshot)
    }

    #[deprecated(note = "use `snapshot_page`")]
    pub fn look_page(snapshot: &HostSnapshot, now: Time) -> String {
        crate::snapshot_page(snapshot, now)
    }
}

#[doc(hidden)]
pub mod look {

    pub use super::root::{look_line, look_page};
}

pub(crate) mod sweeps {

    #[deprecated(note = "use `ScenarioResult`")]
    pub type Ended<'r> = crate::sweeps::ScenarioResult<'r>;

    #[deprecated(note = "use `ReportedFailure`")]
    pub type Told<'r> = crate::sweeps::ReportedFailure<'r>;
}

pub(crate) mod table {

    use crate::Tally;

    #[deprecated(note = "use `fault_table`")]
    pub fn weather_table(tally: &Tally) -> String {
        crate::table::fault_table(tally)
    }
}
