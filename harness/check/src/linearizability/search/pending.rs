//! Pending operations: each may take effect once at any time after its invocation, or never.
//!
//! A pending operation takes effect only right before an operation that needs it. Pending operations of one class
//! take effect in order of invocation.

use crate::linearizability::search::classes::Classes;
use crate::linearizability::subhistory::Schedule;

/// The pending operations, grouped by class.
pub(super) struct PendingOperations {
    groups: Vec<Group>,
    /// The group of each pending operation.
    group_of: Vec<u32>,
    /// The number of each pending operation among all of them.
    pub(super) number: Vec<u32>,
    /// The number of pending operations.
    pub(super) count: usize,
}

struct Group {
    members: Vec<u32>,
    used: usize,
}

impl PendingOperations {
    pub(super) fn new(schedule: &Schedule, classes: &Classes) -> PendingOperations {
        let mut pending =
            PendingOperations { groups: Vec::new(), group_of: Vec::new(), number: Vec::new(), count: 0 };
        if schedule.returns == schedule.entries.len() {
            return pending;
        }
        pending.group_of = vec![u32::MAX; schedule.entries.len()];
        pending.number = vec![u32::MAX; schedule.entries.len()];
        let mut group_of_class = vec![u32::MAX; classes.count];
        for index in schedule.indexes().filter(|&index| schedule.is_pending(index)) {
            let group = &mut group_of_class[classes.of[index as usize] as usize];
            if *group == u32::MAX {
                *group = pending.groups.len() as u32;
                pending.groups.push(Group { members: Vec::new(), used: 0 });
            }
            pending.groups[*group as usize].members.push(index);
            pending.group_of[index as usize] = *group;
            pending.number[index as usize] = pending.count as u32;
            pending.count += 1;
        }
        pending
    }

    /// The next pending operation of every group, if it was invoked before `front`.
    pub(super) fn available<'o>(
        &'o self,
        schedule: &'o Schedule,
        front: u32,
    ) -> impl Iterator<Item = u32> + 'o {
        self.groups.iter().filter_map(move |group| group.next(schedule, front))
    }

    /// Whether `index` is the next one of its group and was invoked before `front`.
    pub(super) fn is_next(&self, schedule: &Schedule, front: u32, index: u32) -> bool {
        self.groups[self.group_of[index as usize] as usize].next(schedule, front) == Some(index)
    }

    pub(super) fn mark_used(&mut self, index: u32) {
        self.groups[self.group_of[index as usize] as usize].used += 1;
    }

    pub(super) fn mark_unused(&mut self, index: u32) {
        self.groups[self.group_of[index as usize] as usize].used -= 1;
    }
}

impl Group {
    fn next(&self, schedule: &Schedule, front: u32) -> Option<u32> {
        let next = *self.members.get(self.used)?;
        (schedule.entries[next as usize].called < front).then_some(next)
    }
}
