//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub use crate::claims::{Claim, Claims, NO_REQUEST, Status};
pub use crate::needs::{SHOW_BEYOND, beyond_promise};
pub use crate::totals::BeyondGroup;
