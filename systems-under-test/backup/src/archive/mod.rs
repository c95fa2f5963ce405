//! Backup and restore of any state machine, in an object store.
//!
//! A backup is a *base*, which is a snapshot, and *increments* with the commands after it. The *manifest* lists these pieces with their
//! checksums. It is the only object that changes, and each change is a conditional write.
//!
//! ```text
//! writer                            store                         restorer
//!   │── manifest with a new epoch ───▶│  fences older writers        │
//!   │── increment, sometimes a base ─▶│                              │
//!   │── manifest, if unchanged ──────▶│  the backup is complete      │
//!   │── list, delete expired pieces ─▶│── manifest ─────────────────▶│
//!   │                                 │── base, increments ─────────▶│  checks and replays them
//! ```
//!
//! **Promises.** At every moment, everything in the manifest can be restored. A restore returns a state that the machine really had: the
//! latest one that was saved, or the last one before the writer's wall clock first passed a given time. After a writer has claimed an
//! epoch, no other writer of this or an earlier epoch completes a backup.
//!
//! **Assumptions.** Those of the [object store](crate::store). Listings may be stale. Each location has its own writer and its own manifest,
//! so locations fail independently. A writer that finds its manifest destroyed begins again with a base.
//!
//! Sources: the PostgreSQL manual, *Continuous Archiving and Point-in-Time Recovery*; the manifest and the writer epochs of SlateDB.

mod settings;
mod manifest;
mod writer;
mod restorer;
mod checks;

pub use checks::monitors;
pub(crate) use checks::verdict;
pub use manifest::Point;
pub(crate) use manifest::{MANIFEST, Manifest};
pub use restorer::{RestoreError, Restored, Restorer, Target};
pub use settings::{BackupSettings, BackupSetup};
pub use writer::{Saved, State, Writer};
