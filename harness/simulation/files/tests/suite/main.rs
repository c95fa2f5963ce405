//! Reading and saving scenarios and plans, and error messages.

#![allow(clippy::unwrap_used, reason = "tests")]

mod fault_examples;
mod modes;
mod random_input;
mod saved_plans;
mod scenario_errors;
mod schema;
mod system_settings;
mod toml_and_rust;
mod too_large;
mod topology;
mod unreadable_files;
mod keys;
