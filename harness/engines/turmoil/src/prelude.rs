//! Everything that an application on turmoil needs.

pub use stormglass_core::history::Outcome;
pub use stormglass_core::op::kv::{KvOp, KvRet};
pub use stormglass_core::real::Real;
/// The `Duration` of `stormglass::prelude`, for a file that hides it with `use std::time::Duration`.
pub use stormglass_core::time::Duration as VirtualDuration;
pub use stormglass_engine_driver::{
    Application, BoxError, ClientHost, HostDisk, HostEvent, Hosted, ServerHost, TEST_NETWORK,
};

#[cfg(feature = "grpc")]
pub use crate::grpc;
#[cfg(feature = "http")]
pub use crate::http;
pub use crate::{Journal, TurmoilHosts, net};
