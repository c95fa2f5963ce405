//! The former names of renamed items. They keep older programs compiling.

#![allow(missing_docs, deprecated, reason = "each deprecation names the item that has the documentation")]

pub(crate) mod root {

    #[deprecated(note = "use `BoundScope`")]
    pub type Of = crate::BoundScope;

    #[deprecated(note = "use `GapEnd`")]
    pub type Ended = crate::GapEnd;

    #[deprecated(note = "use `ClusterEvents`")]
    pub type Happenings = crate::ClusterEvents;

    #[deprecated(note = "use `LeadershipChange`")]
    pub type Lead = crate::LeadershipChange;

    #[deprecated(note = "use `FaultPhase`")]
    pub type Weather = crate::FaultPhase;

    #[deprecated(note = "use `MeasurementSettings`")]
    pub type Yardstick = crate::MeasurementSettings;
}

#[cfg(feature = "models")]
pub(crate) mod model {

    use crate::probability::Probability;

    #[deprecated(note = "use `k_out_of_n_equal`")]
    pub fn k_out_of_n_alike(k: usize, n: usize, part: Probability) -> Probability {
        crate::model::k_out_of_n_equal(k, n, part)
    }
}

#[cfg(feature = "models")]
pub(crate) mod renewal {

    #[deprecated(note = "use `Uptime`")]
    pub type Seen = crate::renewal::Uptime;

    #[deprecated(note = "use `SimulationResult`")]
    pub type Simulated = crate::renewal::SimulationResult;
}

pub(crate) mod probability {

    #[deprecated(note = "use `InvalidInput`")]
    pub type Senseless = crate::probability::InvalidInput;
}

impl crate::probability::Confidence {
    #[deprecated(note = "use `DEFAULT`")]
    pub const USUAL: Self = Self::DEFAULT;
}
