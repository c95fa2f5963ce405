//! What runs read from outside the simulation.

use std::collections::BTreeMap;

/// The real files that the runs of a system read. A seed means the same only while they stay the same.
pub trait RealFiles: Sync {
    /// Adds the files that runs of this process have read, each with its checksum.
    fn add_read(&self, files: &mut BTreeMap<String, String>);

    /// Whether one of these files differs now.
    fn have_changed(&self, files: &BTreeMap<String, String>) -> bool;

    /// Describes the first file that has changed between two runs of this process. Runs that read it are undecided.
    fn noticed_change(&self) -> Option<String>;
}
