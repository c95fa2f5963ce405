//! What only the crates of Stormglass share. Nothing here is promised to other programs.

pub mod classes;
pub mod points;
pub mod requests;
pub mod script;
pub mod secrets;
