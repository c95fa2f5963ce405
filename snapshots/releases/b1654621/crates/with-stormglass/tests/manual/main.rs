//! The examples of the manual. Those without `#[test]` only have to compile.

#![allow(unused)]

mod checks;
mod ci;
mod injection;
mod parts;
mod paths;
mod settings;
mod settings_migrations;
mod state_machines;
mod storage_engine;
mod storms_buggify;
mod storms_conditions;
mod turmoil;
