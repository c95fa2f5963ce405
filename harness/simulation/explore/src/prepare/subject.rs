//! What a registry holds.

use std::ops::Deref;
use std::sync::Arc;

use stormglass_subject::AnySystem;

use super::real_programs::{NoPrograms, RealPrograms};

/// A system that scenarios can name, and that turns them into [cases](super::Case).
#[derive(Clone)]
pub struct Subject {
    /// The system.
    pub system: Arc<AnySystem>,
    /// What it adds if it runs real programs.
    pub programs: Arc<dyn RealPrograms>,
}

impl Deref for Subject {
    type Target = AnySystem;

    fn deref(&self) -> &AnySystem {
        &self.system
    }
}

impl<T: Into<AnySystem>> From<T> for Subject {
    fn from(system: T) -> Subject {
        Subject { system: Arc::new(system.into()), programs: Arc::new(NoPrograms) }
    }
}
