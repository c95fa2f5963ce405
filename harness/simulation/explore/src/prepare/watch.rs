//! What a run is asked to note beside its result. None of it changes the run.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::time::Time;
use stormglass_plan::classes::Class;
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;
use stormglass_subject::history::Outline;

/// Looks into a run that has ended.
pub type Look = Arc<dyn Fn(&mut dyn Simulation) + Send + Sync>;

#[derive(Default)]
pub(crate) struct Watch {
    /// Other runs are likely to be the same until this time, so a copy is kept there.
    pub(crate) pause: Option<Time>,
    /// The points are listed from this time until the end of the settle phase.
    pub(crate) lists_from: Option<Time>,
    /// Whether the user waits for its story, so that a trace leaves out the boot.
    pub(crate) is_hurried: bool,
    pub(crate) look: Option<Look>,
    pub(crate) classes: Mutex<Vec<Class>>,
    pub(crate) has_served: AtomicBool,
}

impl Watch {
    pub(crate) fn set_classes(&self, classes: Vec<Class>) {
        *self.classes.lock().unwrap_or_else(PoisonError::into_inner) = classes;
    }

    pub(crate) fn take_classes(&self) -> Vec<Class> {
        std::mem::take(&mut self.classes.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn note_operations(&self, plan: &Plan, outline: &Outline) {
        let (settle, operations) = (plan.timeline.settle, outline.operations());
        let late = &operations[operations.partition_point(|it| it.invoked.at < settle)..];
        let due = plan.operations.iter().rev().take_while(|it| it.at >= settle).count();
        let has_served = late.len() == due && late[due / 2..].iter().all(|it| it.outcome.ok().is_some());
        self.has_served.store(has_served, Ordering::Relaxed);
    }

    /// Whether all operations of the last phase were invoked, and the later half of them has succeeded.
    pub(crate) fn has_served(&self) -> bool {
        self.has_served.load(Ordering::Relaxed)
    }
}
