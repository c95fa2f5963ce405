//! The system on Linux. Its modules are layers: each uses only those that are listed before it.

mod output;
mod sandbox;
mod software;
mod workloads;
mod settings;
mod host;
mod nodes;
mod script;
mod clients;
mod checks;
mod factory;
#[cfg(feature = "inspection")]
mod inspection;

pub use factory::subject::{requirements, save_files, subject};
pub use host::files_read::{CHANGED, add_files_read, have_files_changed};
#[cfg(feature = "inspection")]
pub use inspection::{Inspection, execution::Execution};
#[cfg(feature = "images")]
pub use software::images::fetching::unpack_image;
pub use software::packages::unpacking::unpack;
