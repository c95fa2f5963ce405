//! Writes whose order is unknown because no transaction read them: is there an order that adds no cycle?
//!
//! Serializable levels do not need this check: without any cycle, every order works that agrees with the graph. But
//! snapshot isolation allows cycles with adjacent rw edges. If there are such cycles, an order of two writes may create
//! a cycle that snapshot isolation forbids. So this check searches for an order. If it finds one, that is the proof.
//!
//! The caller provides the writes in groups, each in a likely order.

use std::collections::{BTreeMap, BTreeSet};

use super::components::{Digraph, components};
use super::cycles::{FilteredGraph, NonadjacentGraph};
use super::graph::{Graph, Kinds};

/// The maximum size of a group whose order is searched. Larger groups keep their order.
const MOST_COMPARED: usize = 64;

/// The graph without adjacent rw edges, plus some ww edges.
struct ExtendedGraph<'a> {
    known: NonadjacentGraph<'a>,
    more: BTreeMap<u32, Vec<u32>>,
}

impl Digraph for ExtendedGraph<'_> {
    fn vertices(&self) -> usize {
        self.known.vertices()
    }
    fn degree(&self, vertex: u32) -> usize {
        self.known.degree(vertex) + self.more.get(&(vertex / 2)).map_or(0, Vec::len)
    }
    fn follow(&self, vertex: u32, index: usize) -> Option<u32> {
        let known = self.known.degree(vertex);
        match index.checked_sub(known) {
            None => self.known.follow(vertex, index),
            Some(more) => Some(2 * self.more[&(vertex / 2)][more]),
        }
    }
}

impl ExtendedGraph<'_> {
    /// Which of `wanted` can be reached from `start` without adjacent rw edges.
    fn reached(&self, start: u32, wanted: &[u32]) -> BTreeSet<u32> {
        let mut seen = BTreeSet::from([2 * start]);
        let mut todo = vec![2 * start];
        while let Some(vertex) = todo.pop() {
            let next = (0..self.degree(vertex)).filter_map(|index| self.follow(vertex, index));
            todo.extend(next.filter(|&next| seen.insert(next)));
        }
        let is_reached = |&&vertex: &&u32| seen.contains(&(2 * vertex)) || seen.contains(&(2 * vertex + 1));
        wanted.iter().filter(|&&vertex| vertex != start).filter(is_reached).copied().collect()
    }

    /// Orders these writes so that each comes before those that it reaches, and adds the edges.
    fn order(&mut self, group: &[u32]) {
        let mut left = group.to_vec();
        if group.len() <= MOST_COMPARED {
            let reached: Vec<BTreeSet<u32>> = group.iter().map(|&one| self.reached(one, group)).collect();
            // Next comes a write that no remaining write reaches. If there is none, every order fails.
            let mut order = Vec::new();
            while !left.is_empty() {
                let is_free = |&one: &u32| {
                    group
                        .iter()
                        .zip(&reached)
                        .all(|(other, reached)| !left.contains(other) || !reached.contains(&one))
                };
                let next = left.iter().copied().position(|one| is_free(&one)).unwrap_or(0);
                order.push(left.remove(next));
            }
            left = order;
        }
        for pair in left.windows(2) {
            self.more.entry(pair[0]).or_default().push(pair[1]);
        }
    }
}

/// Whether an order of the groups was found that creates no cycle of these kinds without adjacent rw edges.
pub(crate) fn is_harmless(subgraph: &Graph, kinds: Kinds, groups: &[Vec<u32>]) -> bool {
    // Writes in different components already have the order of the components.
    let together = components(&FilteredGraph(subgraph, kinds));
    let mut extended = ExtendedGraph { known: NonadjacentGraph(subgraph, kinds), more: BTreeMap::new() };
    for group in groups {
        let mut parts: BTreeMap<u32, Vec<u32>> = BTreeMap::new();
        for &writer in group {
            if let Some(component) = together.large(writer) {
                parts.entry(component).or_default().push(writer);
            }
        }
        parts.values().filter(|part| part.len() > 1).for_each(|part| extended.order(part));
    }
    extended.more.is_empty() || !components(&extended).any()
}
