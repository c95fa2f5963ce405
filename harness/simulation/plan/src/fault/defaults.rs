//! Default values of parameters.

use stormglass_core::disk::CrashLoss;
use stormglass_core::random::Ratio;

pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

pub(super) fn every() -> Ratio {
    Ratio::ONE
}

pub(super) fn is_every(rate: &Ratio) -> bool {
    *rate == every()
}

pub(super) fn half() -> Ratio {
    Ratio::from_percent(50)
}

pub(super) fn is_half(share: &Ratio) -> bool {
    *share == half()
}

pub(super) fn none() -> Ratio {
    Ratio::ZERO
}

pub(super) fn once() -> u32 {
    1
}

pub(super) fn is_once(times: &u32) -> bool {
    *times == 1
}

pub(crate) fn power_loss() -> CrashLoss {
    CrashLoss::Sectors(half())
}
