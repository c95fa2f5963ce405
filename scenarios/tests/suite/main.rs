//! Tests of the command with the shipped systems and scenarios.
//!
//! They are one binary, so that shared code is compiled once.

#![allow(clippy::unwrap_used, reason = "tests")]

mod alerts;
mod authoring;
mod blame;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod blocks_of_programs;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod boots;
mod bounds;
mod built;
mod changes;
mod claims;
mod compare;
mod composed;
mod continued;
mod determinism;
mod docs;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod doctor;
mod downtime;
mod drawn;
mod drawn_changes;
mod elections;
mod exec;
mod exits;
mod false_alarms;
mod features;
mod fleet;
mod formulas;
mod generated_drills;
mod generated_tables;
mod help;
mod hunt;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod identity;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod images;
mod incident;
mod inputs;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod inside;
mod installed;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod json_fields;
mod keeping;
mod older_models;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod kept_failures;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod known;
mod looking;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod maelstrom;
mod mended;
mod mentions;
mod migrations;
mod mistakes;
mod models;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod packages;
mod needs;
mod nemesis_keys;
mod parts;
mod pasted_files;
mod phases;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod premise;
mod process;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod programs;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod servers;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod races;
mod raft;
mod rare_backups;
mod reach;
mod reference;
mod relations;
mod released_files;
mod sabotage;
mod schema;
mod search;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod search_of_programs;
mod settings;
mod shipped;
mod shrinking;
mod side_failures;
mod skipped;
mod stories;
mod story_evidence;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod thin_workloads;
mod timelines;
mod upgrading;
mod verdicts;
mod weak;
mod wrappers;
mod support;

/// The same allocator as in the command.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
