//! The threads on which the programs of one case run. Each keeps its [boots](super::boots) from the sweep until minimizing has ended.

use std::cell::Cell;
use std::sync::{Mutex, PoisonError};

use stormglass_threads::Resident;
use stormglass_threads::outside::thread_builder;

use super::boots;
use crate::RealPrograms;
use crate::names::WORKER;
use crate::prepare::Setup;

thread_local! {
    static IS_RESIDENT: Cell<bool> = const { Cell::new(false) };
}

impl Setup {
    /// Does the work where the boots of the case are, if it has any.
    pub(crate) fn on_own_thread<T: Send>(&self, work: impl FnOnce() -> T + Send) -> T {
        let Some(idle) = self.residents.as_ref().filter(|_| !IS_RESIDENT.get()) else {
            return work();
        };
        let (mut work, mut result) = (Some(work), None);
        run_on(idle, &*self.subject.programs, &mut || result = work.take().map(|work| work()));
        result.expect("the work is done")
    }
}

/// Takes the idle thread that has worked last, or starts one.
fn run_on(idle: &Mutex<Vec<Resident>>, programs: &dyn RealPrograms, work: &mut (dyn FnMut() + Send)) {
    let last = idle.lock().unwrap_or_else(PoisonError::into_inner).pop();
    let prepare = || {
        IS_RESIDENT.set(true);
        boots::Scope::sharing()
    };
    let spawn = |serve| programs.spawn(thread_builder().name(WORKER.to_owned()), serve);
    let mut resident = last.unwrap_or_else(|| Resident::start(&spawn, prepare));
    let logs = tracing::dispatcher::get_default(Clone::clone);
    resident.run(&mut || tracing::dispatcher::with_default(&logs, &mut *work));
    idle.lock().unwrap_or_else(PoisonError::into_inner).push(resident);
}
