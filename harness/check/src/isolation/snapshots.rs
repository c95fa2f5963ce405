//! Reduces snapshot isolation to serial orders.
//!
//! Each transaction that reads and writes is split into two halves: one takes the snapshot, the other commits. The
//! history satisfies snapshot isolation if and only if the halves have a serial order that explains every read, and no
//! other transaction writes a key between the two halves of a writer of that key (Biswas and Enea, OOPSLA 2019). Reads
//! and writes can express the second condition as well: each key gets a *lock*. A writer overwrites the lock when it
//! takes its snapshot, and reads it when it commits.
//!
//! ```text
//! T: r x, w y     takes its snapshot: r x, w lock(y)   ──▶   commits: r lock(y), w y
//! ```
//!
//! A transaction that only reads or only writes is not split: its snapshot and its commit can be at the same moment.

use super::graph::{Graph, GraphBuilder, Kind, Kinds};
use super::serial::Accesses;

/// A history with split transactions.
pub(crate) struct Halves {
    pub(crate) graph: Graph,
    pub(crate) accesses: Accesses,
    /// The number of original transactions. The committing half of transaction `n` has the number `n + transactions`.
    transactions: usize,
    is_split: Vec<bool>,
}

impl Halves {
    /// Splits the transactions of `accesses`, and the edges of these kinds between them.
    pub(crate) fn new(graph: &Graph, kinds: Kinds, accesses: &Accesses) -> Halves {
        let transactions = accesses.rank.len();
        let (mut reads, mut writes) = (vec![false; transactions], vec![false; transactions]);
        accesses.reads.iter().for_each(|read| reads[read.0 as usize] = true);
        accesses.writes.iter().for_each(|write| writes[write.0 as usize] = true);
        let is_split: Vec<bool> =
            reads.iter().zip(&writes).map(|(&reads, &writes)| reads && writes).collect();
        let mut halves = Halves {
            graph: GraphBuilder::new(0).graph(),
            accesses: Accesses::default(),
            transactions,
            is_split,
        };
        halves.accesses = halves.split(accesses, &writes);
        halves.graph = halves.builder(graph, kinds).graph();
        halves
    }

    /// The original transaction of a half.
    pub(crate) fn whole(&self, half: u32) -> u32 {
        half % self.transactions as u32
    }

    fn commit(&self, transaction: u32) -> u32 {
        match self.is_split[transaction as usize] {
            true => transaction + self.transactions as u32,
            false => transaction,
        }
    }

    fn split(&self, accesses: &Accesses, writes: &[bool]) -> Accesses {
        let keys = accesses.initial.len() as u32;
        let lock = |version: u32| version + accesses.versions as u32;
        let mut halves = Accesses {
            rank: self.ranks(accesses, writes),
            begun: Vec::new(),
            reads: accesses.reads.clone(),
            writes: Vec::with_capacity(2 * accesses.writes.len()),
            initial: accesses
                .initial
                .iter()
                .copied()
                .chain(accesses.initial.iter().copied().map(lock))
                .collect(),
            versions: 2 * accesses.versions,
        };
        for &(transaction, key, version) in &accesses.writes {
            let commit = self.commit(transaction);
            halves.writes.extend([(commit, key, version), (transaction, keys + key, lock(version))]);
            if commit != transaction {
                halves.reads.push((commit, keys + key, lock(version)));
            }
        }
        // If a transaction writes a key that it read, the version must not change until it commits.
        for &(transaction, key, version) in &accesses.reads {
            if self.is_split[transaction as usize]
                && writes_of(accesses, transaction).any(|write| write.1 == key)
            {
                halves.reads.push((self.commit(transaction), key, version));
            }
        }
        halves.reads.sort_unstable();
        halves.writes.sort_unstable();
        halves
    }

    /// The rank of each half. For a snapshot: when its transaction was invoked. For a commit: when the transaction
    /// completed, or earlier, when the first transaction that read from it was invoked.
    fn ranks(&self, accesses: &Accesses, writes: &[bool]) -> Vec<Option<u64>> {
        let mut writers = vec![None; accesses.versions];
        accesses.writes.iter().for_each(|write| writers[write.2 as usize] = Some(write.0));
        let mut commits: Vec<Option<u64>> =
            accesses.rank.iter().map(|rank| rank.map(|rank| rank.saturating_mul(2))).collect();
        for read in &accesses.reads {
            if let Some(writer) = writers[read.2 as usize] {
                let due = &mut commits[writer as usize];
                *due = due.map(|due| due.min(2 * accesses.begun[read.0 as usize]));
            }
        }
        let mut ranks = commits.clone();
        for (transaction, rank) in ranks.iter_mut().enumerate() {
            if self.is_split[transaction] || !writes[transaction] {
                *rank = rank.map(|_| 2 * accesses.begun[transaction] + 1);
            }
        }
        let is_split = self.is_split.iter();
        ranks
            .extend(commits.into_iter().zip(is_split).map(|(commit, &is_split)| commit.filter(|_| is_split)));
        ranks
    }

    /// The edges between halves. An rw edge starts at a snapshot, all others at a commit. Edges that order versions end at
    /// a commit, all others at a snapshot.
    fn builder(&self, graph: &Graph, kinds: Kinds) -> GraphBuilder {
        let transactions = self.transactions as u32;
        let mut builder = GraphBuilder::new(2 * self.transactions);
        for _ in transactions..graph.vertices() as u32 {
            builder.point();
        }
        let is_auxiliary = |vertex: u32| vertex >= transactions;
        // Whether an auxiliary vertex leads to commits: it does if it stands for an order of versions.
        let mut to_commits = vec![false; graph.vertices()];
        let edges = |from: u32| graph.edges(from).iter().filter(|edge| kinds.has(edge.kind()));
        for from in 0..transactions {
            for edge in edges(from).filter(|edge| is_auxiliary(edge.to())) {
                to_commits[edge.to() as usize] |= orders_versions(edge.kind());
            }
        }
        for from in 0..graph.vertices() as u32 {
            for edge in edges(from) {
                let (to, kind) = (edge.to(), edge.kind());
                let leaves = match from {
                    _ if is_auxiliary(from) => from + transactions,
                    _ if kind.is_read_write() => from,
                    _ => self.commit(from),
                };
                let reaches = match to {
                    _ if is_auxiliary(to) => to + transactions,
                    _ if orders_versions(kind) || to_commits[from as usize] => self.commit(to),
                    _ => to,
                };
                builder.add(leaves, reaches, kind);
            }
        }
        for transaction in (0..transactions).filter(|&transaction| self.is_split[transaction as usize]) {
            builder.add(transaction, self.commit(transaction), Kind::Auxiliary);
        }
        builder
    }
}

fn writes_of(accesses: &Accesses, transaction: u32) -> impl Iterator<Item = &(u32, u32, u32)> {
    let first = accesses.writes.partition_point(|write| write.0 < transaction);
    accesses.writes[first..].iter().take_while(move |write| write.0 == transaction)
}

/// Whether the second transaction of such an edge comes later because of its writes.
fn orders_versions(kind: Kind) -> bool {
    kind.is_read_write() || kind.is_inferred() || kind == Kind::WriteWrite
}
