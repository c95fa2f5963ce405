//! The position of a search in real time: which operations are linearized, which are active, and which must come
//! next.

use crate::linearizability::subhistory::{Entry, PENDING, Schedule};

/// The operations that can come next, and the first event that cannot be passed yet.
pub(super) struct Timeline {
    /// Operations that were invoked, will return, and are not linearized; sorted by their returns. The first one must
    /// be linearized before all operations invoked after its return.
    pub(super) active: Vec<u32>,
    /// The return of the first active operation, or the end of the subhistory. All events before it have passed.
    pub(super) front: u32,
    done: Vec<bool>,
}

impl Timeline {
    pub(super) fn new(operations: usize) -> Timeline {
        Timeline { active: Vec::new(), front: 0, done: vec![false; operations] }
    }

    /// Passes all events that can be passed, and appends the operations that were newly invoked and will return.
    pub(super) fn advance(&mut self, schedule: &Schedule, fresh: &mut Vec<u32>) {
        while let Some(event) = schedule.events.get(self.front as usize) {
            let index = event.index();
            if event.is_return() {
                if !self.done[index as usize] {
                    return;
                }
            } else if schedule.entries[index as usize].returned != PENDING {
                self.insert(&schedule.entries, index);
                fresh.push(index);
            }
            self.front += 1;
        }
    }

    /// Whether all operations that returned are linearized.
    pub(super) fn at_end(&self, schedule: &Schedule) -> bool {
        self.front as usize == schedule.events.len()
    }

    /// Whether an operation is linearized.
    pub(super) fn is_done(&self, index: u32) -> bool {
        self.done[index as usize]
    }

    /// Marks an operation as linearized.
    pub(super) fn finish(&mut self, index: u32) {
        self.done[index as usize] = true;
        if let Some(place) = self.active.iter().position(|&one| one == index) {
            self.active.remove(place);
        }
    }

    /// Backtracks to `front`, the position before the operations in `undone` were linearized.
    pub(super) fn rewind(&mut self, schedule: &Schedule, front: u32, undone: &[u32]) {
        if front < self.front {
            self.active.retain(|&index| schedule.entries[index as usize].called < front);
            self.front = front;
        }
        for &index in undone {
            self.done[index as usize] = false;
            let entry = &schedule.entries[index as usize];
            if entry.returned != PENDING && entry.called < front {
                self.insert(&schedule.entries, index);
            }
        }
    }

    fn insert(&mut self, entries: &[Entry], index: u32) {
        let returned = entries[index as usize].returned;
        let place = self.active.partition_point(|&one| entries[one as usize].returned < returned);
        self.active.insert(place, index);
    }
}
