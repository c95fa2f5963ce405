//! Workloads that contain other workloads.

use std::marker::PhantomData;
use std::mem;

use stormglass_core::id::ClientId;
use stormglass_core::random::{Draws, Purpose};
use stormglass_core::time::Time;

use super::{OperationSlot, Operations, Schedule, Timeline, Workload, sort_by_time};
use crate::problem::Problem;
use crate::random;
use crate::scenario::Scenario;

impl<O: Operations> Schedule<'_, O> {
    /// Adds all operations of another workload, converted by `wrap`. `path` is the place of this workload in the scenario.
    ///
    /// # Errors
    /// If the workload does not describe operations of the type `I`, or a setting is invalid.
    pub fn embed<I: Operations>(
        &mut self,
        path: &str,
        workload: &Workload,
        wrap: fn(I) -> O,
    ) -> Result<(), Problem> {
        let mut inner = Schedule::<I> {
            storm: self.storm,
            seed: self.seed,
            boot: self.boot,
            root: self.root,
            timeline: self.timeline,
            clients: self.clients,
            next_id: self.next_id,
            operations: Vec::new(),
            kind: PhantomData,
            load_faults: mem::take(&mut self.load_faults),
            too_many: self.too_many.take(),
        };
        check(workload)
            .and_then(|()| I::draw(workload, &mut inner))
            .map_err(|problem| Problem { path: problem.path.replacen("workload", path, 1), ..problem })?;
        (self.next_id, self.load_faults, self.too_many) = (inner.next_id, inner.load_faults, inner.too_many);
        for mut planned in inner.operations {
            planned.op = wrap(planned.op.get::<I>().clone()).into();
            self.operations.push(planned);
        }
        sort_by_time(&mut self.operations);
        Ok(())
    }

    /// Adds one operation. It must not be earlier than the others.
    #[doc(hidden)]
    pub fn add(&mut self, at: Time, client: ClientId, op: O) {
        self.push(at, client, op);
    }

    /// The phases of the run.
    #[doc(hidden)]
    #[must_use]
    pub const fn timeline(&self) -> Timeline {
        *self.timeline
    }

    /// Random numbers that follow the seed, also in a shared boot.
    #[doc(hidden)]
    #[must_use]
    pub fn draws(&self, name: &str) -> Draws {
        random::draws(self.seed, Purpose::Workload, name)
    }

    /// Adds operations between the existing ones, like [`Schedule::traffic`]. Surges and hot keys do not affect them.
    /// If there are any, one is in the last phase, so that faults cannot make all of them fail.
    pub fn background(&mut self, rate: u32, mut op: impl FnMut(OperationSlot, &mut Draws) -> O) {
        let load_faults = mem::take(&mut self.load_faults);
        let before = self.operations.len();
        self.traffic(rate, &mut op);
        let Timeline { settle, end, .. } = *self.timeline;
        if let Some(last) = self.operations[before..].last().filter(|last| last.at < settle && settle < end) {
            let slot = OperationSlot { id: self.next_id, client: last.client, hot: false };
            let op = op(slot, &mut Draws::new(self.root.child(slot.id), Purpose::Workload));
            self.push(settle, slot.client, op);
        }
        self.load_faults = load_faults;
        sort_by_time(&mut self.operations);
    }
}

/// Checks the settings of a workload as if it were that of a scenario.
fn check(workload: &Workload) -> Result<(), Problem> {
    let problems = Scenario::named("embedded").workload(workload.clone()).problems();
    problems.into_iter().find(|problem| problem.path.starts_with("workload.")).map_or(Ok(()), Err)
}
