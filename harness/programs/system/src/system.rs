//! The system on Linux.
//!
//! ```text
//!  settings ──▶ Programs ──▶ ProgramNode, AnyClient ──▶ Computer ──▶ the model of Linux
//!               groups, launches, templates
//! ```

mod subject;
mod programs;
mod group;
mod launch;
mod given_files;
mod accounts;
mod lookup;
mod container;
mod images;
mod layers;
mod packages;
mod template;
mod layout;
mod names;
mod event;
mod evidence;
mod computer;
mod node;
mod alone;
mod prepared;
mod execution;
mod inspection;
mod visit;
mod clients;
mod maelstrom;
mod supervisor;
mod set_up;
mod assertions;
mod commands;
mod roles;
mod checker;
mod life;
mod changes;
mod workloads;
mod monitors;
mod remarks;
mod excuses;
mod progress;
mod readiness;
mod inputs;

pub use execution::Execution;
pub use images::unpack_image;
pub use inputs::{CHANGED, add_files_read, have_files_changed};
pub use inspection::Inspection;
pub use packages::unpack;
pub use subject::{requirements, save_files, subject};
