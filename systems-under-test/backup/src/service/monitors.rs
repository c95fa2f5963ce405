//! The monitors of the system `backup`, in addition to those of its parts.

mod consistent_restores;
mod epochs;
mod losses_explained;
mod objectives;
mod backups_resume;
mod writes_accepted;
mod standbys_ready;

use stormglass_core::monitor::Monitor;

use super::{Backup, Settings};

pub(super) use objectives::{REDO_TIME, TAKEOVER_TIME};

pub(super) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Backup>>> {
    let mut monitors = crate::monitors(&settings.backups());
    monitors.push(Box::new(consistent_restores::ConsistentRestores::default()));
    monitors.push(Box::new(losses_explained::LossesExplained::new(settings)));
    monitors.push(Box::new(objectives::RecoveryPoint::new(settings)));
    monitors.push(Box::new(objectives::RecoveryTime::new(settings)));
    monitors.push(Box::new(backups_resume::BackupsResume::new(settings)));
    monitors.push(Box::new(writes_accepted::WritesAccepted::new(settings)));
    monitors.push(Box::new(standbys_ready::StandbysReady::new(settings)));
    monitors
}
