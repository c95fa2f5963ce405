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
mod survey;
mod factory;
#[cfg(feature = "inspection")]
mod inspection;

/// What only the crates of Stormglass use. It can change in any release.
pub mod internal {
    pub use stormglass_files::internal::packages_in;
    pub use stormglass_linux::internal::CHANNEL;

    pub use super::factory::subject::subject_of_test;
    pub use super::settings::test::{Assertion, EventCheck, HistoryCheck, TEST_PROGRAM, TestCode};
    pub use super::workloads::draw::of_test::workload_of_test;

    /// The cache of packages and images.
    #[cfg(feature = "images")]
    pub mod cache {
        pub use crate::system::software::cache::{stop_when, writable_folder};
        pub use crate::system::software::images::fetching::{image_engine, unpack_local_image};
        pub use crate::system::software::packages::unpacking::notes_on_installed;
        pub use crate::system::software::tidying::{clean, list, remove};
    }
}

pub use factory::subject::{requirements, save_files, subject};
pub use host::files_read::{CHANGED, add_files_read, have_files_changed};
#[cfg(feature = "inspection")]
pub use inspection::{Inspection, execution::Execution};
#[cfg(feature = "images")]
pub use software::images::fetching::unpack_image;
pub use software::packages::unpacking::unpack;
