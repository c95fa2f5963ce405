//! Searches for a serial order that explains every read. Such an order proves that a history of registers is
//! serializable.
//!
//! If the order of versions is unknown, the absence of cycles proves nothing. So the search builds an order of
//! transactions, one by one. A transaction can come next if all its predecessors have been placed and no other
//! transaction still has to read a version that it overwrites. Of these, the one with the lowest rank comes next; for
//! most stores that is almost always right. At a dead end, some transactions wait for each other in a cycle, which
//! shows a wrong choice (see [`learn`]). If no choice remains, there is no order. The search has a budget.

mod learn;

use std::collections::BTreeSet;

use self::learn::LearnedConstraints;
use super::graph::{Graph, Kinds};

/// What transactions read and write.
#[derive(Default)]
pub(crate) struct Accesses {
    /// The order in which transactions should be tried; `None` for transactions that did not happen.
    pub(crate) rank: Vec<Option<u64>>,
    /// When each transaction was invoked.
    pub(crate) begun: Vec<u64>,
    /// Transaction, key and version of each external read, in order of transactions.
    pub(crate) reads: Vec<(u32, u32, u32)>,
    /// Transaction, key and version of each final write, in order of transactions.
    pub(crate) writes: Vec<(u32, u32, u32)>,
    /// The initial version of each key.
    pub(crate) initial: Vec<u32>,
    /// The number of versions. They are numbered from zero.
    pub(crate) versions: usize,
}

/// The result of the search.
pub(crate) enum OrderResult {
    /// There is an order.
    Found,
    /// There is no order. The fields describe the dead end with the most placed transactions.
    None {
        /// The number of placed transactions.
        done: usize,
        /// The transactions that could not come next.
        stuck: Vec<u32>,
    },
    /// The search reached its budget.
    BudgetSpent,
}

/// The default number of candidates that the search may try, and the additional number for each transaction.
const MIN_BUDGET: usize = 500_000;
const BUDGET_PER_TRANSACTION: usize = 50;

/// The default budget for this number of transactions.
pub(crate) fn budget(transactions: usize) -> usize {
    MIN_BUDGET + BUDGET_PER_TRANSACTION * transactions
}

/// The maximum number of transactions of a dead end that are shown.
const MOST_SHOWN: usize = 8;

/// Marks a transaction that is not in the order yet.
const NOT_PLACED: u32 = u32::MAX;

/// Reads or writes, with the index of the first one of each transaction.
struct Lookup<'a> {
    entries: &'a [(u32, u32, u32)],
    starts: Vec<u32>,
}

impl<'a> Lookup<'a> {
    fn new(entries: &'a [(u32, u32, u32)], transactions: usize) -> Lookup<'a> {
        let mut starts = vec![0; transactions + 1];
        entries.iter().for_each(|entry| starts[entry.0 as usize + 1] += 1);
        for index in 0..transactions {
            starts[index + 1] += starts[index];
        }
        Lookup { entries, starts }
    }

    #[inline]
    fn of(&self, transaction: u32) -> &'a [(u32, u32, u32)] {
        let transaction = transaction as usize;
        &self.entries[self.starts[transaction] as usize..self.starts[transaction + 1] as usize]
    }
}

struct Search<'a> {
    graph: &'a Graph,
    kinds: Kinds,
    accesses: &'a Accesses,
    reads: Lookup<'a>,
    writes: Lookup<'a>,
    /// The number of predecessors of each vertex that are not placed yet.
    waits_for: Vec<u32>,
    ready: BTreeSet<(u64, u32)>,
    /// The current version of each key.
    current: Vec<u32>,
    /// For each version, the number of transactions that still have to read it.
    readers: Vec<u32>,
    /// The placed transactions, each with the length of `saved` before it.
    order: Vec<(u32, usize)>,
    positions: Vec<u32>,
    saved: Vec<(u32, u32)>,
    constraints: LearnedConstraints,
    left: usize,
}

/// Searches for an order that respects the edges of these kinds. Tries at most `budget` candidates.
pub(crate) fn order(graph: &Graph, kinds: Kinds, accesses: &Accesses, budget: usize) -> OrderResult {
    let mut search = Search::new(graph, kinds, accesses, budget);
    let count = accesses.rank.iter().flatten().count();
    let mut furthest = (0, Vec::new());
    loop {
        if let Some(next) = search.next() {
            search.choose(next);
        } else if search.order.len() == count {
            return OrderResult::Found;
        } else if search.left == 0 {
            return OrderResult::BudgetSpent;
        } else {
            if search.order.len() > furthest.0 || furthest.1.is_empty() {
                let stuck = search.ready.iter().take(MOST_SHOWN).map(|ready| ready.1);
                furthest = (search.order.len(), stuck.collect());
            }
            if !search.learn() {
                return match search.left {
                    0 => OrderResult::BudgetSpent,
                    _ => OrderResult::None { done: furthest.0, stuck: furthest.1 },
                };
            }
        }
    }
}

impl<'a> Search<'a> {
    fn new(graph: &'a Graph, kinds: Kinds, accesses: &'a Accesses, budget: usize) -> Search<'a> {
        let mut waits_for = vec![0; graph.vertices()];
        for vertex in 0..graph.vertices() as u32 {
            for edge in graph.edges(vertex).iter().filter(|edge| kinds.has(edge.kind())) {
                waits_for[edge.to() as usize] += 1;
            }
        }
        let mut readers = vec![0; accesses.versions];
        accesses.reads.iter().for_each(|read| readers[read.2 as usize] += 1);
        let transactions = accesses.rank.len();
        let mut search = Search {
            graph,
            kinds,
            accesses,
            reads: Lookup::new(&accesses.reads, transactions),
            writes: Lookup::new(&accesses.writes, transactions),
            waits_for,
            ready: BTreeSet::new(),
            current: accesses.initial.clone(),
            readers,
            order: Vec::with_capacity(transactions),
            positions: vec![NOT_PLACED; transactions],
            saved: Vec::new(),
            constraints: LearnedConstraints::default(),
            left: budget,
        };
        let vertices = 0..graph.vertices() as u32;
        let roots: Vec<u32> = vertices.filter(|&vertex| search.waits_for[vertex as usize] == 0).collect();
        for root in roots {
            match accesses.rank.get(root as usize) {
                Some(rank) => search.ready.extend(rank.map(|rank| (rank, root))),
                None => search.release(root),
            }
        }
        search
    }

    /// The first ready transaction that can come next.
    fn next(&mut self) -> Option<(u64, u32)> {
        for &candidate in &self.ready {
            if self.left == 0 {
                return None;
            }
            self.left -= 1;
            if self.can_come_next(candidate.1) {
                return Some(candidate);
            }
        }
        None
    }

    fn can_come_next(&self, transaction: u32) -> bool {
        let reads = self.reads.of(transaction);
        reads.iter().all(|read| self.current[read.1 as usize] == read.2)
            && self.writes.of(transaction).iter().all(|write| {
                let reads_it = reads.iter().any(|read| read.1 == write.1);
                self.readers[self.current[write.1 as usize] as usize] == u32::from(reads_it)
            })
    }

    fn choose(&mut self, candidate: (u64, u32)) {
        let transaction = candidate.1;
        self.ready.remove(&candidate);
        self.positions[transaction as usize] = self.order.len() as u32;
        self.order.push((transaction, self.saved.len()));
        for read in self.reads.of(transaction) {
            self.readers[read.2 as usize] -= 1;
        }
        for write in self.writes.of(transaction) {
            self.saved.push((write.1, std::mem::replace(&mut self.current[write.1 as usize], write.2)));
        }
        self.release(transaction);
    }

    /// Removes the last transaction from the order.
    fn undo_last(&mut self) {
        let Some((transaction, saved)) = self.order.pop() else { return };
        self.positions[transaction as usize] = NOT_PLACED;
        self.hold(transaction);
        for (key, version) in self.saved.drain(saved..).rev() {
            self.current[key as usize] = version;
        }
        for read in self.reads.of(transaction) {
            self.readers[read.2 as usize] += 1;
        }
        self.left = self.left.saturating_sub(1);
        if self.waits_for[transaction as usize] == 0 {
            self.add_ready(transaction);
        }
    }

    fn add_ready(&mut self, transaction: u32) {
        self.ready.extend(self.accesses.rank[transaction as usize].map(|rank| (rank, transaction)));
    }

    fn remove_ready(&mut self, transaction: u32) {
        if let Some(rank) = self.accesses.rank[transaction as usize] {
            self.ready.remove(&(rank, transaction));
        }
    }

    /// Marks a vertex as placed, so its successors have one pending predecessor less.
    fn release(&mut self, vertex: u32) {
        let mut todo = vec![vertex];
        while let Some(vertex) = todo.pop() {
            for to in self.successors(vertex) {
                self.waits_for[to as usize] -= 1;
                match (self.waits_for[to as usize], self.is_transaction(to)) {
                    (0, true) => self.add_ready(to),
                    (0, false) => todo.push(to),
                    _ => {}
                }
            }
        }
    }

    /// The reverse of [`Search::release`].
    fn hold(&mut self, vertex: u32) {
        let mut todo = vec![vertex];
        while let Some(vertex) = todo.pop() {
            for to in self.successors(vertex) {
                match (self.waits_for[to as usize], self.is_transaction(to)) {
                    (0, true) => self.remove_ready(to),
                    (0, false) => todo.push(to),
                    _ => {}
                }
                self.waits_for[to as usize] += 1;
            }
        }
    }

    fn is_transaction(&self, vertex: u32) -> bool {
        (vertex as usize) < self.accesses.rank.len()
    }

    /// The vertices that must come after this one.
    fn successors(&self, vertex: u32) -> impl Iterator<Item = u32> + use<'a> {
        let kinds = self.kinds;
        let known = self.graph.edges(vertex).iter().filter(move |edge| kinds.has(edge.kind()));
        known.map(|edge| edge.to()).chain(self.constraints.after(vertex))
    }
}
