//! Random histories of a model: legal by construction, or with one thing changed.
//!
//! All randomness comes from [`Draws`], so the same seed gives the same history. A changed history may still be legal;
//! a checker decides that.

use std::mem::discriminant;

use stormglass_core::history::{History, OperationId, Outcome, Reason};
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::Time;

use crate::linearizability::model::Model;

/// A model that can execute operations, not only check their results.
pub trait Perform: Model<Op: Clone, Ret: Clone> {
    /// Executes `op` in `state`. Returns the new state and the result.
    fn perform(&self, state: &Self::State, op: &Self::Op) -> (Self::State, Self::Ret);
}

/// The shape of a random history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// Number of clients. Each has at most one operation in flight.
    pub clients: u32,
    /// Number of operations.
    pub operations: usize,
    /// The share of operations with an unknown outcome. Such an operation takes effect at once, much later or never.
    pub unknown: Ratio,
    /// The share of operations that fail.
    pub failed: Ratio,
}

/// An operation of a history under construction. Its times are positions in the sequence of all invocations and
/// completions.
#[derive(Clone, Debug)]
struct DraftOperation<O, R> {
    client: u32,
    op: O,
    invoked: usize,
    completed: Option<usize>,
    outcome: Outcome<R>,
}

/// What a client is doing.
enum ClientState<R> {
    Idle,
    Invoked(usize),
    Executed(usize, R),
}

/// A random execution. It can be changed before it becomes a [`History`].
#[derive(Clone, Debug)]
pub struct Execution<O, R> {
    drafts: Vec<DraftOperation<O, R>>,
    moments: usize,
}

impl<O: Clone, R: Clone + PartialEq> Execution<O, R> {
    /// Executes `shape.operations` operations on real objects. Each one takes effect at one instant between its
    /// invocation and its completion. `next` chooses the operation with the given number.
    pub fn legal<M: Perform<Op = O, Ret = R>>(
        model: &M,
        shape: Shape,
        draws: &mut Draws,
        mut next: impl FnMut(&mut Draws, u64) -> O,
    ) -> Execution<O, R> {
        let mut objects = std::collections::BTreeMap::new();
        let mut perform = |op: &O| {
            let key = model.key(op);
            let state = objects.entry(key.clone()).or_insert_with(|| model.initial(&key));
            let (after, ret) = model.perform(state, op);
            *state = after;
            ret
        };
        let mut run = Execution { drafts: Vec::with_capacity(shape.operations), moments: 0 };
        let mut clients: Vec<ClientState<R>> = (0..shape.clients).map(|_| ClientState::Idle).collect();
        let mut late: Vec<usize> = Vec::new();
        let mut busy = 0;
        while busy > 0 || run.drafts.len() < shape.operations {
            let client = draws.below(u64::from(shape.clients)) as usize;
            clients[client] = match std::mem::replace(&mut clients[client], ClientState::Idle) {
                ClientState::Invoked(index) if draws.chance(shape.failed) => {
                    run.complete(index, Outcome::Fail("refused".into()));
                    busy -= 1;
                    ClientState::Idle
                }
                ClientState::Invoked(index) if draws.chance(shape.unknown) => {
                    match draws.below(3) {
                        0 => {}
                        1 => drop(perform(&run.drafts[index].op)),
                        _ => late.push(index),
                    }
                    run.complete(index, Outcome::Info("timed out".into()));
                    busy -= 1;
                    ClientState::Idle
                }
                ClientState::Invoked(index) => ClientState::Executed(index, perform(&run.drafts[index].op)),
                ClientState::Executed(index, ret) => {
                    run.complete(index, Outcome::Ok(ret));
                    busy -= 1;
                    ClientState::Idle
                }
                ClientState::Idle => ClientState::Idle,
            };
            if matches!(clients[client], ClientState::Idle)
                && run.drafts.len() < shape.operations
                && draws.below(8) > 0
            {
                let op = next(draws, run.drafts.len() as u64);
                clients[client] = ClientState::Invoked(run.invoke(client as u32, op));
                busy += 1;
            }
            if !late.is_empty() && draws.below(16) == 0 {
                let index = late.swap_remove(draws.below(late.len() as u64) as usize);
                perform(&run.drafts[index].op);
            }
        }
        run
    }

    /// Changes one thing: an operation returns the result of another one, completes earlier, or fails instead of
    /// succeeding. Returns whether it found something to change.
    pub fn mutate(&mut self, draws: &mut Draws) -> bool {
        (0..16).any(|_| self.try_to_mutate(draws))
    }

    fn try_to_mutate(&mut self, draws: &mut Draws) -> bool {
        let count = self.drafts.len() as u64;
        let (one, other) = (draws.below(count) as usize, draws.below(count) as usize);
        let Some(draft) = self.drafts.get(one) else {
            return false;
        };
        match draws.below(8) {
            0 if draft.outcome.ok().is_some() => {
                self.drafts[one].outcome = Outcome::Fail("refused".into());
            }
            1 | 2 => match draft.completed {
                Some(completed) if completed > draft.invoked + 1 => self.move_completion(one, draft.invoked),
                _ => return false,
            },
            _ => match (draft.outcome.ok(), self.drafts[other].outcome.ok()) {
                (Some(here), Some(there)) if here != there && discriminant(here) == discriminant(there) => {
                    self.drafts[one].outcome = Outcome::Ok(there.clone());
                }
                _ => return false,
            },
        }
        true
    }

    /// Changes the result of operation `one` to `ret`.
    pub fn set_result(&mut self, one: usize, ret: R) {
        self.drafts[one].outcome = Outcome::Ok(ret);
    }

    /// Operation `one` and its outcome.
    #[must_use]
    pub fn operation(&self, one: usize) -> (&O, &Outcome<R>) {
        (&self.drafts[one].op, &self.drafts[one].outcome)
    }

    /// The history. Consecutive invocations and completions are one millisecond apart.
    #[must_use]
    pub fn history(&self) -> History<O, R> {
        let mut at_moment = vec![(u32::MAX, false); self.moments];
        for (index, draft) in self.drafts.iter().enumerate() {
            at_moment[draft.invoked] = (index as u32, false);
            if let Some(completed) = draft.completed {
                at_moment[completed] = (index as u32, true);
            }
        }
        let mut history = History::new();
        let mut processes = 0;
        let mut process_of = std::collections::BTreeMap::new();
        for (moment, (index, completes)) in at_moment.into_iter().enumerate() {
            let at = Time::from_nanos(moment as u64 * 1_000_000);
            let Some(draft) = self.drafts.get(index as usize) else {
                continue;
            };
            if completes {
                if draft.outcome.ok().is_none() {
                    process_of.remove(&draft.client);
                }
                history.complete(OperationId(index as usize), draft.outcome.clone(), None, at);
            } else {
                let process = *process_of.entry(draft.client).or_insert_with(|| {
                    processes += 1;
                    processes - 1
                });
                history.invoke(ProcessId(process), ClientId(draft.client), draft.op.clone(), at);
            }
        }
        history
    }

    fn invoke(&mut self, client: u32, op: O) -> usize {
        let outcome = Outcome::Info(Reason::STILL_OPEN);
        self.drafts.push(DraftOperation { client, op, invoked: self.moments, completed: None, outcome });
        self.moments += 1;
        self.drafts.len() - 1
    }

    fn complete(&mut self, index: usize, outcome: Outcome<R>) {
        self.drafts[index].completed = Some(self.moments);
        self.drafts[index].outcome = outcome;
        self.moments += 1;
    }

    /// Moves the completion of `one` to right after the moment `earlier`. Everything in between moves back by one.
    fn move_completion(&mut self, one: usize, earlier: usize) {
        let Some(completed) = self.drafts[one].completed else {
            return;
        };
        let to = earlier + 1;
        for draft in &mut self.drafts {
            for moment in std::iter::once(&mut draft.invoked).chain(draft.completed.as_mut()) {
                if (to..completed).contains(moment) {
                    *moment += 1;
                }
            }
        }
        self.drafts[one].completed = Some(to);
    }
}
