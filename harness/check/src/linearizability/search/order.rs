//! The order in which candidates are tried.

use crate::linearizability::model::Model;
use crate::linearizability::search::GeneralSearch;
use crate::linearizability::search::register::{NONE, Register};

impl<M: Model> GeneralSearch<'_, '_, M> {
    /// Appends the candidates for `state`, the most promising first.
    ///
    /// The first active operation is the most urgent one: operations invoked after its return come later. If it is
    /// legal, it is tried first, then the others in order of their returns. If not, the operations that make it legal
    /// are tried first. Pending operations are tried last, unless they make it legal.
    pub(super) fn add_candidates(&mut self, state: &M::State, candidates: &mut Vec<u32>) {
        let Some(&urgent) = self.timeline.active.first() else { return };
        let from = candidates.len();
        self.current += 1;
        for &index in &self.timeline.active {
            let seen = &mut self.seen[self.classes.of[index as usize] as usize];
            if *seen != self.current || !self.on.identical_once {
                *seen = self.current;
                candidates.push(index);
            }
        }
        if self.pending.count > 0 {
            self.add_optional(candidates);
        }
        if !self.on.urgent_first || self.subhistory.step(self.model, state, urgent).is_some() {
            return;
        }
        // A stable partition. There are few candidates, so the buffers are cheap.
        let (mut first, mut rest) = (Vec::new(), Vec::new());
        for &index in &candidates[from..] {
            match self.makes_legal(state, index, urgent) {
                true => first.push(index),
                false => rest.push(index),
            }
        }
        candidates.truncate(from);
        candidates.append(&mut first);
        candidates.append(&mut rest);
    }

    /// Appends the pending operations that are useful now.
    fn add_optional(&self, candidates: &mut Vec<u32>) {
        let (subhistory, front) = (self.subhistory, self.timeline.front);
        let register = self.register.as_ref().filter(|_| self.on.pending_last);
        let Some((register, mut wanted)) =
            register.and_then(|register| Some((register, self.wanted(register)?)))
        else {
            candidates.extend(self.pending.available(subhistory, front));
            return;
        };
        let mut next = 0;
        while let Some(&value) = wanted.get(next) {
            next += 1;
            for &writer in &register.pending_writers[value as usize] {
                if subhistory.entries[writer as usize].called >= front {
                    break;
                }
                if self.pending.is_next(subhistory, front, writer) {
                    candidates.push(writer);
                    // A compare-and-swap that writes the value needs another value itself.
                    self.want(register.needs[writer as usize], &mut wanted);
                }
            }
        }
    }

    /// The values that active operations need; `None` if one of them only needs any other value than the current one.
    fn wanted(&self, register: &Register) -> Option<Vec<u32>> {
        let mut wanted = Vec::new();
        for &index in &self.timeline.active {
            let need = register.needs[index as usize];
            if need == NONE && register.leaves[index as usize] == NONE {
                return None;
            }
            self.want(need, &mut wanted);
        }
        Some(wanted)
    }

    fn want(&self, value: u32, wanted: &mut Vec<u32>) {
        if value != NONE && value != self.held && !wanted.contains(&value) {
            wanted.push(value);
        }
    }

    fn makes_legal(&self, state: &M::State, index: u32, urgent: u32) -> bool {
        self.subhistory
            .step(self.model, state, index)
            .is_some_and(|after| self.subhistory.step(self.model, &after, urgent).is_some())
    }
}
