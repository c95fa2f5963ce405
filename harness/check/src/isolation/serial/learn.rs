//! Learns from dead ends, as a SAT solver learns from conflicts.
//!
//! At a dead end, every ready transaction writes a key whose current version still has to be read:
//!
//! ```text
//! T, ready, writes k  ──waits for──▶  R, which reads the version that A gave k  ──waits for──▶ …  ──▶  T
//! ```
//!
//! R waits for T because of known edges. T waits for R only because A came before T. That choice was wrong, regardless of
//! all others: T and the transactions that depend on its version must come before A. If the cycle contains several such
//! choices, at least one of them was wrong. The search assumes of each in turn that it was wrong, starting with the latest
//! one. If an assumption fails, everything learned under it is removed. If a dead end has no cycle of choices, the latest
//! assumption is false, or there is no order.
//!
//! The search is complete: each constraint follows from the edges and the assumptions, and it tries all assumptions.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::{NOT_PLACED, Search};

/// The maximum number of ready transactions to examine.
const MOST_BLOCKED: usize = 64;

/// A transaction cannot come next because `reader` still has to read the current version of `key`, which it overwrites.
#[derive(Clone, Copy)]
struct Blocked {
    transaction: u32,
    key: u32,
    reader: u32,
}

/// The constraint that all `members` come before `first`.
#[derive(Clone)]
struct Constraint {
    members: Vec<u32>,
    first: u32,
}

/// At least one of several constraints is right. The search assumes them one after another.
struct Assumption {
    /// The number of learned edges before the assumption.
    learned: usize,
    constraints: Vec<Constraint>,
    next: usize,
}

/// Everything learned so far.
#[derive(Default)]
pub(super) struct LearnedConstraints {
    after: BTreeMap<u32, Vec<u32>>,
    before: BTreeMap<u32, Vec<u32>>,
    edges: Vec<(u32, u32)>,
    assumptions: Vec<Assumption>,
    reverse_index: Option<ReverseIndex>,
}

impl LearnedConstraints {
    /// The vertices that must come after `vertex`, as learned.
    pub(super) fn after(&self, vertex: u32) -> Vec<u32> {
        self.after.get(&vertex).cloned().unwrap_or_default()
    }
}

/// The predecessors of each vertex, and the readers and the writer of each version. Built at the first dead end.
struct ReverseIndex {
    starts: Vec<u32>,
    sources: Vec<u32>,
    readers: BTreeMap<u32, Vec<u32>>,
    writers: BTreeMap<u32, u32>,
}

impl Search<'_> {
    /// Learns from a dead end. Returns false if there is no order or the budget is used up.
    pub(super) fn learn(&mut self) -> bool {
        if self.constraints.reverse_index.is_none() {
            self.constraints.reverse_index = Some(self.reversed());
        }
        let blocked = self.blocked();
        let certain = blocked.iter().copied().find(|blocked| self.waits_for_itself(*blocked));
        let mut cycle = match certain {
            Some(certain) => vec![certain],
            None => self.cycle(&blocked),
        };
        cycle.sort_by_key(|blocked| std::cmp::Reverse(self.chosen(blocked)));
        let mut constraints: Vec<Constraint> =
            cycle.iter().filter_map(|blocked| self.constraint(*blocked)).collect();
        match constraints.len() {
            0 => return self.try_next_assumption(),
            1 => {}
            _ => {
                let learned = self.constraints.edges.len();
                let assumption = Assumption { learned, constraints: constraints.clone(), next: 1 };
                self.constraints.assumptions.push(assumption);
            }
        }
        self.apply(&constraints.swap_remove(0));
        self.left > 0
    }

    /// Replaces the latest assumption that has an alternative. Removes everything learned since.
    fn try_next_assumption(&mut self) -> bool {
        while let Some(last) = self.constraints.assumptions.last_mut() {
            let (learned, constraint) = (last.learned, last.constraints.get(last.next).cloned());
            last.next += 1;
            self.unlearn(learned);
            match constraint {
                Some(constraint) => {
                    self.apply(&constraint);
                    return self.left > 0;
                }
                None => drop(self.constraints.assumptions.pop()),
            }
        }
        false
    }

    fn constraint(&self, blocked: Blocked) -> Option<Constraint> {
        let (_, first) = self.chosen(&blocked)?;
        Some(Constraint { members: self.members(blocked), first })
    }

    /// The position of the first writer in the current version's block, and that writer.
    fn chosen(&self, blocked: &Blocked) -> Option<(u32, u32)> {
        let mut version = self.current[blocked.key as usize];
        loop {
            // A writer that had read a version of the key has its position because of known edges.
            let writer = *self.constraints.reverse_index.as_ref()?.writers.get(&version)?;
            match self.reads.of(writer).iter().find(|read| read.1 == blocked.key) {
                Some(read) => version = read.2,
                None => return Some((self.positions[writer as usize], writer)),
            }
        }
    }

    /// The ready transactions, and the readers that each one waits for.
    fn blocked(&self) -> Vec<Blocked> {
        let Some(reverse_index) = &self.constraints.reverse_index else { return Vec::new() };
        let mut blocked = Vec::new();
        for &(_, transaction) in self.ready.iter().take(MOST_BLOCKED) {
            for write in self.writes.of(transaction) {
                let readers =
                    reverse_index.readers.get(&self.current[write.1 as usize]).into_iter().flatten();
                let waiting = readers
                    .copied()
                    .filter(|&reader| reader != transaction && self.positions[reader as usize] == NOT_PLACED);
                blocked.extend(waiting.map(|reader| Blocked { transaction, key: write.1, reader }));
            }
        }
        blocked
    }

    /// Whether the reader also waits for the blocked transaction.
    fn waits_for_itself(&mut self, blocked: Blocked) -> bool {
        self.waits(blocked.reader, |vertex| vertex == blocked.transaction).is_some()
    }

    /// A cycle of transactions that wait for each other.
    fn cycle(&mut self, blocked: &[Blocked]) -> Vec<Blocked> {
        let mut met: Vec<Blocked> = Vec::new();
        let mut next = blocked.first().copied();
        while let Some(step) = next {
            if let Some(begin) = met.iter().position(|other| other.transaction == step.transaction) {
                return met.split_off(begin);
            }
            met.push(step);
            let is_blocked = |vertex: u32| blocked.iter().any(|other| other.transaction == vertex);
            let found = self.waits(step.reader, is_blocked);
            next = blocked.iter().copied().find(|other| Some(other.transaction) == found);
        }
        Vec::new()
    }

    /// Searches from `start` through pending predecessors. Returns the first one that is `wanted`, which may be
    /// `start`.
    fn waits(&mut self, start: u32, wanted: impl Fn(u32) -> bool) -> Option<u32> {
        let reverse_index = self.constraints.reverse_index.as_ref()?;
        let mut seen = BTreeSet::from([start]);
        let mut todo = VecDeque::from([start]);
        while let Some(vertex) = todo.pop_front() {
            if wanted(vertex) {
                return Some(vertex);
            }
            let place = vertex as usize;
            let known = &reverse_index.sources
                [reverse_index.starts[place] as usize..reverse_index.starts[place + 1] as usize];
            for &source in known.iter().chain(self.constraints.before.get(&vertex).into_iter().flatten()) {
                self.left = self.left.saturating_sub(1);
                // An auxiliary vertex is placed when it has no pending predecessors.
                let is_placed = match self.positions.get(source as usize) {
                    Some(&place) => place != NOT_PLACED,
                    None => self.waits_for[source as usize] == 0,
                };
                if !is_placed && seen.insert(source) {
                    todo.push_back(source);
                }
            }
            if self.left == 0 {
                return None;
            }
        }
        None
    }

    /// The blocked transaction, and all that read its version of the key or a version based on it.
    fn members(&self, blocked: Blocked) -> Vec<u32> {
        let mut members = vec![blocked.transaction];
        let mut at = 0;
        while let Some(&member) = members.get(at) {
            at += 1;
            let Some(write) = self.writes.of(member).iter().find(|write| write.1 == blocked.key) else {
                continue;
            };
            let readers = self
                .constraints
                .reverse_index
                .as_ref()
                .and_then(|reverse_index| reverse_index.readers.get(&write.2));
            members.extend(readers.into_iter().flatten());
        }
        members
    }

    /// Adds the edges of a constraint. Removes from the order everything from `first` on.
    fn apply(&mut self, constraint: &Constraint) {
        let Constraint { members, first } = constraint;
        while self.positions[*first as usize] != NOT_PLACED {
            self.undo_last();
        }
        for &member in members.iter().filter(|member| *member != first) {
            self.constraints.after.entry(member).or_default().push(*first);
            self.constraints.before.entry(*first).or_default().push(member);
            self.constraints.edges.push((member, *first));
            if self.positions[member as usize] == NOT_PLACED {
                if self.waits_for[*first as usize] == 0 {
                    self.remove_ready(*first);
                }
                self.waits_for[*first as usize] += 1;
            }
        }
    }

    /// Removes the latest learned edges until `learned` remain.
    fn unlearn(&mut self, learned: usize) {
        for (from, to) in self.constraints.edges.split_off(learned).into_iter().rev() {
            self.constraints.after.entry(from).or_default().pop();
            self.constraints.before.entry(to).or_default().pop();
            if self.positions[from as usize] == NOT_PLACED {
                self.waits_for[to as usize] -= 1;
                if self.waits_for[to as usize] == 0 && self.positions[to as usize] == NOT_PLACED {
                    self.add_ready(to);
                }
            }
        }
    }

    fn reversed(&self) -> ReverseIndex {
        let edges = || {
            (0..self.graph.vertices() as u32).flat_map(|from| {
                let edges = self.graph.edges(from).iter().filter(|edge| self.kinds.has(edge.kind()));
                edges.map(move |edge| (from, edge.to()))
            })
        };
        let mut starts = vec![0u32; self.graph.vertices() + 1];
        edges().for_each(|(_, to)| starts[to as usize] += 1);
        let mut sum = 0;
        for start in &mut starts {
            sum += *start;
            *start = sum;
        }
        let mut sources = vec![0; sum as usize];
        for (from, to) in edges() {
            starts[to as usize] -= 1;
            sources[starts[to as usize] as usize] = from;
        }
        let mut readers: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        self.accesses.reads.iter().for_each(|read| readers.entry(read.2).or_default().push(read.0));
        let writers = self.accesses.writes.iter().map(|write| (write.2, write.0)).collect();
        ReverseIndex { starts, sources, readers, writers }
    }
}
