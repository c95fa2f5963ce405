//! Regions that fail and recover for thousands of virtual years, to test the formulas of availability.

mod simulation;
mod system;

pub use simulation::simulate;
pub use system::AvailabilityModel;
