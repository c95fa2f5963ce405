//! The dependency graph: which transactions must come before which others, and why.
//!
//! A vertex is either a transaction, numbered by its position in the history, or *auxiliary*. An auxiliary vertex
//! stands for a point in time: some transactions come before it, others after it. To order m transactions before n
//! others, it needs m + n edges instead of m × n.
//!
//! ```text
//!   T1 ──rw──▶         ──────▶ T4
//!   T2 ──rw──▶ (point) ──────▶ T5       instead of six edges
//!   T3 ──rw──▶
//! ```

/// The reason why one transaction comes before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub(crate) enum Kind {
    /// ww: the second overwrote a version that the first installed.
    WriteWrite,
    /// wr: the second read a version that the first installed.
    WriteRead,
    /// rw: the second overwrote a version that the first read.
    ReadWrite,
    /// The same process ran the first, then the second.
    Process,
    /// The first completed before the second was invoked.
    Realtime,
    /// Like [`Kind::WriteWriteInferred`], but only if the order of versions respects real time.
    WriteWriteRealtime,
    /// Like [`Kind::ReadWrite`], but only if the order of versions respects real time.
    ReadWriteRealtime,
    /// Either the second overwrote the first one's version, or the first lost the second's update. Levels that forbid
    /// lost updates may rely on this order.
    WriteWriteInferred,
    /// Like [`Kind::WriteRead`], but from a later read that contradicts what the second transaction already knew about
    /// the key. It matters only for levels that allow such a contradiction.
    WriteReadLater,
    /// Leaves an auxiliary vertex. Its kind is that of the edge that led to the vertex.
    Auxiliary,
}

impl Kind {
    const ALL: [Kind; 10] = [
        Kind::WriteWrite,
        Kind::WriteRead,
        Kind::ReadWrite,
        Kind::Process,
        Kind::Realtime,
        Kind::WriteWriteRealtime,
        Kind::ReadWriteRealtime,
        Kind::WriteWriteInferred,
        Kind::WriteReadLater,
        Kind::Auxiliary,
    ];

    /// Whether the second transaction overwrote what the first one read.
    pub(crate) const fn is_read_write(self) -> bool {
        matches!(self, Kind::ReadWrite | Kind::ReadWriteRealtime)
    }

    /// Whether the second transaction read what the first one wrote.
    pub(crate) const fn is_write_read(self) -> bool {
        matches!(self, Kind::WriteRead | Kind::WriteReadLater)
    }

    /// Whether the order of two writes was inferred from reads.
    pub(crate) const fn is_inferred(self) -> bool {
        matches!(self, Kind::WriteWriteInferred | Kind::WriteWriteRealtime)
    }
}

/// A set of kinds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Kinds(u16);

impl Kinds {
    pub(crate) const fn of(kinds: &[Kind]) -> Kinds {
        let mut bits = 1 << Kind::Auxiliary as u8;
        let mut index = 0;
        while index < kinds.len() {
            bits |= 1 << kinds[index] as u8;
            index += 1;
        }
        Kinds(bits)
    }

    pub(crate) const fn and(self, other: Kinds) -> Kinds {
        Kinds(self.0 | other.0)
    }

    /// Removes the kinds of `other`, except [`Kind::Auxiliary`].
    pub(crate) const fn without(self, other: Kinds) -> Kinds {
        Kinds(self.0 & !other.0 | 1 << Kind::Auxiliary as u16)
    }

    #[inline]
    pub(crate) const fn has(self, kind: Kind) -> bool {
        self.0 & (1 << kind as u8) != 0
    }
}

/// The target and the kind of an edge, in 32 bits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Edge(u32);

/// The number of bits for the target vertex.
const VERTEX_BITS: u32 = 28;

impl Edge {
    fn new(to: u32, kind: Kind) -> Edge {
        Edge(to | (kind as u32) << VERTEX_BITS)
    }

    #[inline]
    pub(crate) const fn to(self) -> u32 {
        self.0 & ((1 << VERTEX_BITS) - 1)
    }

    #[inline]
    pub(crate) const fn kind(self) -> Kind {
        Kind::ALL[(self.0 >> VERTEX_BITS) as usize]
    }
}

/// The maximum number of vertices of a graph.
pub(crate) const MAX_VERTICES: usize = 1 << VERTEX_BITS;

/// Collects the edges of a graph.
pub(crate) struct GraphBuilder {
    transactions: u32,
    vertices: u32,
    list: Vec<(u32, Edge)>,
    /// Groups of transactions that wrote the same key in an unknown order. Each group is in a likely order.
    pub(crate) unordered: Vec<Vec<u32>>,
}

impl GraphBuilder {
    /// A graph without edges. There must be fewer than [`MAX_VERTICES`] transactions.
    pub(crate) fn new(transactions: usize) -> GraphBuilder {
        assert!(transactions < MAX_VERTICES, "{transactions} transactions are too many to number");
        GraphBuilder {
            transactions: transactions as u32,
            vertices: transactions as u32,
            list: Vec::with_capacity(8 * transactions),
            unordered: Vec::new(),
        }
    }

    /// Adds that `from` comes before `to`. Ignores edges from a vertex to itself.
    #[inline]
    pub(crate) fn add(&mut self, from: u32, to: u32, kind: Kind) {
        if from != to {
            self.list.push((from, Edge::new(to, kind)));
        }
    }

    /// Adds an auxiliary vertex.
    pub(crate) fn point(&mut self) -> u32 {
        self.vertices += 1;
        assert!(self.vertices < 1 << VERTEX_BITS, "`check_size` rejects histories with too many steps");
        self.vertices - 1
    }

    /// Adds that each source comes before each target, except between two vertices that are both source and target.
    ///
    /// Both slices must be sorted and without duplicates. The exception is a *lost update*, which is reported
    /// separately.
    pub(crate) fn add_all_pairs(&mut self, sources: &[u32], targets: &[u32], kind: Kind) {
        if sources.is_empty() || targets.is_empty() {
            return;
        }
        let is_source = |vertex: &u32| sources.binary_search(vertex).is_ok();
        let is_target = |vertex: &u32| targets.binary_search(vertex).is_ok();
        if sources.len() == 1 || targets.len() == 1 {
            for &from in sources {
                for to in targets.iter().filter(|to| !(is_target(&from) && is_source(to))) {
                    self.add(from, *to, kind);
                }
            }
            return;
        }
        let all = self.point();
        targets.iter().for_each(|&to| self.add(all, to, Kind::Auxiliary));
        let mut others = None;
        for from in sources {
            if !is_target(from) {
                self.add(*from, all, kind);
                continue;
            }
            let point = *others.get_or_insert_with(|| {
                let point = self.point();
                targets
                    .iter()
                    .filter(|to| !is_source(to))
                    .for_each(|&to| self.add(point, to, Kind::Auxiliary));
                point
            });
            self.add(*from, point, kind);
        }
    }

    /// Builds the graph. The edges of a vertex stay in the order in which they were added.
    pub(crate) fn graph(&mut self) -> Graph {
        let mut starts = vec![0u32; self.vertices as usize + 1];
        for &(from, _) in &self.list {
            starts[from as usize] += 1;
        }
        let mut sum = 0;
        for start in &mut starts {
            sum += *start;
            *start = sum;
        }
        let mut edges = vec![Edge(0); self.list.len()];
        for (from, edge) in std::mem::take(&mut self.list).into_iter().rev() {
            starts[from as usize] -= 1;
            edges[starts[from as usize] as usize] = edge;
        }
        Graph { transactions: self.transactions, starts, edges }
    }
}

/// The edges, sorted by source vertex: compressed sparse rows.
pub(crate) struct Graph {
    /// Vertices below this number are transactions.
    pub(crate) transactions: u32,
    starts: Vec<u32>,
    edges: Vec<Edge>,
}

impl Graph {
    pub(crate) fn vertices(&self) -> usize {
        self.starts.len() - 1
    }

    /// The number of edges.
    pub(crate) fn len(&self) -> usize {
        self.edges.len()
    }

    #[inline]
    pub(crate) fn edges(&self, vertex: u32) -> &[Edge] {
        &self.edges[self.starts[vertex as usize] as usize..self.starts[vertex as usize + 1] as usize]
    }

    /// The subgraph of the vertices for which `keep` returns a group, with only the edges inside groups. Also returns
    /// the old number of each vertex. Transactions come first and keep their order.
    pub(crate) fn within(&self, keep: impl Fn(u32) -> Option<u32>) -> (Graph, Vec<u32>) {
        let names: Vec<u32> = (0..self.vertices() as u32).filter(|&vertex| keep(vertex).is_some()).collect();
        let new_name = |old: u32| names.binary_search(&old).map(|place| place as u32);
        let transactions = names.partition_point(|&old| old < self.transactions) as u32;
        let mut starts = Vec::with_capacity(names.len() + 1);
        let mut edges = Vec::new();
        starts.push(0);
        for &old in &names {
            for edge in self.edges(old).iter().filter(|edge| keep(edge.to()) == keep(old)) {
                edges.extend(new_name(edge.to()).map(|to| Edge::new(to, edge.kind())));
            }
            starts.push(edges.len() as u32);
        }
        (Graph { transactions, starts, edges }, names)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The transactions that can be reached from `from` through auxiliary vertices alone.
    fn reached(graph: &Graph, from: u32) -> Vec<u32> {
        let mut found = Vec::new();
        let mut todo = vec![from];
        while let Some(vertex) = todo.pop() {
            for edge in graph.edges(vertex) {
                if edge.to() < graph.transactions {
                    found.push(edge.to());
                } else {
                    todo.push(edge.to());
                }
            }
        }
        found.sort_unstable();
        found
    }

    #[test]
    fn a_fan_orders_sources_before_targets_except_vertices_that_are_both() {
        /// Sources, targets, and what each source should reach.
        type Analyser = (&'static [u32], &'static [u32], &'static [&'static [u32]]);
        let cases: [Analyser; 4] = [
            (&[0, 1], &[2, 3], &[&[2, 3], &[2, 3]]),
            (&[0, 1, 2], &[2, 3], &[&[2, 3], &[2, 3], &[3]]),
            (&[0, 1, 2], &[1, 2, 3], &[&[1, 2, 3], &[3], &[3]]),
            (&[0, 1], &[1], &[&[1], &[]]),
        ];
        for (sources, targets, expected) in cases {
            let mut builder = GraphBuilder::new(4);
            builder.add_all_pairs(sources, targets, Kind::ReadWrite);
            let graph = builder.graph();
            for (source, expected) in sources.iter().zip(expected) {
                assert_eq!(reached(&graph, *source), *expected, "{source} of {sources:?} before {targets:?}");
            }
        }
    }

    #[test]
    fn edges_keep_their_target_and_their_kind() {
        for kind in Kind::ALL {
            let edge = Edge::new(12_345, kind);
            assert_eq!((edge.to(), edge.kind()), (12_345, kind));
        }
    }
}
