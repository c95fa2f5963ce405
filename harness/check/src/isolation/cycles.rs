//! Finds the classes of cycles in a dependency graph, with a shortest cycle of each class.
//!
//! The classes are Adya's (1999), as refined by Elle (Kingsbury and Alvaro, VLDB 2020). Each class is a regular
//! language over the kinds of edges, so a small automaton recognizes it. The product of graph and automaton has a cycle
//! if and only if the graph has a closed walk of that class. So the absence of cycles is proved in linear time. Only
//! the search for a *shortest* cycle needs a budget, counted in edges.
//! ```text
//! G0             ww only                      G-nonadjacent  two or more rw, none adjacent
//! G1c            ww and wr, at least one wr   G2-item        two or more rw, some adjacent
//! G-single       exactly one rw
//! ```
//!
//! This file does not know keys and values; [`explain`](super::explain) describes cycles in words.

use super::anomaly::{Class, OrderSource};
use super::components::{Components, Digraph, components};
use super::graph::{Graph, Kind, Kinds};
use super::paths::Paths;
use super::unordered;

/// A cycle: each transaction, with the kind of the edge to the next one. The last edge leads back to the first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cycle {
    pub(crate) class: Class,
    pub(crate) order_source: OrderSource,
    pub(crate) steps: Vec<(u32, Kind)>,
}

/// The result of the search.
#[derive(Default)]
pub(crate) struct CycleSearch {
    /// At most one cycle of each class: the one that depends on the fewest orders.
    pub(crate) cycles: Vec<Cycle>,
    /// Classes for which the search reached its budget.
    pub(crate) undecided: Vec<(Class, OrderSource)>,
    /// Some writes have an unknown order. This is the first setting in which that order decides whether there is a
    /// cycle without adjacent rw edges.
    pub(crate) unordered: Option<OrderSource>,
}

const WRITES: Kinds = Kinds::of(&[Kind::WriteWrite]);
const READS: Kinds = WRITES.and(Kinds::of(&[Kind::WriteRead]));
/// Information flow: all reads count, not only the first ones.
const FLOW: Kinds = READS.and(Kinds::of(&[Kind::WriteReadLater]));
/// Edges of the classes with rw edges. An inferred edge holds unless there is a cycle with one rw edge.
const INFERRED: Kinds = Kinds::of(&[Kind::WriteWriteInferred]);
const MORE: Kinds = Kinds::of(&[Kind::ReadWrite]).and(INFERRED);
const MORE_REALTIME: Kinds = Kinds::of(&[Kind::ReadWriteRealtime, Kind::WriteWriteRealtime]);

/// The kinds of edges that do not come from reads and writes.
const fn order_kinds(order_source: OrderSource) -> Kinds {
    match order_source {
        OrderSource::Data => Kinds::of(&[]),
        OrderSource::Process => Kinds::of(&[Kind::Process]),
        OrderSource::Realtime => Kinds::of(&[Kind::Process, Kind::Realtime]),
    }
}

/// All kinds of edges that a cycle of this class may contain.
pub(crate) const fn kinds(class: Class, with: OrderSource) -> Kinds {
    let more = match with {
        OrderSource::Realtime => MORE.and(MORE_REALTIME),
        OrderSource::Data | OrderSource::Process => MORE,
    };
    let data = match class {
        Class::G0 => WRITES,
        Class::G1c => FLOW,
        Class::GSingle | Class::GNonadjacent | Class::G2Item => READS.and(more),
    };
    data.and(order_kinds(with))
}

/// The minimum number of edges that the search for a shortest cycle of one class may follow, and how many it may follow
/// in addition for each edge that can be on a cycle.
const MIN_BUDGET: usize = 20_000_000;
const BUDGET_PER_EDGE: usize = 20;

/// The automaton of a class. It starts after a *characteristic* edge: one that every cycle of the class contains.
#[derive(Clone, Copy)]
pub(crate) struct Automaton {
    class: Class,
    kinds: Kinds,
}

impl Automaton {
    /// Whether this kind of edge is characteristic for the class.
    fn is_characteristic(self, kind: Kind) -> bool {
        self.kinds.has(kind)
            && match self.class {
                Class::G0 => kind == Kind::WriteWrite,
                Class::G1c => kind.is_write_read(),
                Class::GSingle => kind.is_read_write() || kind.is_inferred(),
                Class::GNonadjacent | Class::G2Item => kind.is_read_write(),
            }
    }

    /// The state after a characteristic edge.
    ///
    /// G-nonadjacent: bit 0 is set if the last edge was rw, bit 1 if there was another rw edge since the first.
    /// G2-item: 0 until an rw edge directly follows another one, then 1.
    fn start(self) -> u32 {
        u32::from(self.class == Class::GNonadjacent)
    }

    /// The state in which the walk may end.
    fn end(self) -> u32 {
        match self.class {
            Class::G0 | Class::G1c | Class::GSingle => 0,
            Class::GNonadjacent => 2,
            Class::G2Item => 1,
        }
    }

    /// The state after one more edge, if that edge is allowed.
    #[inline]
    pub(crate) fn step(self, state: u32, kind: Kind) -> Option<u32> {
        if !self.kinds.has(kind) {
            return None;
        }
        if kind == Kind::Auxiliary {
            return Some(state);
        }
        match (self.class, kind.is_read_write()) {
            (Class::G0 | Class::G1c, _) => Some(0),
            (Class::GSingle, is_read_write) => (!is_read_write).then_some(0),
            (Class::GNonadjacent, true) => (state & 1 == 0).then_some(3),
            (Class::GNonadjacent, false) => Some(state & 2),
            (Class::G2Item, is_read_write) => (state == 1 || is_read_write).then_some(1),
        }
    }

    /// The number of states.
    pub(crate) const fn states(self) -> u32 {
        match self.class {
            Class::G0 | Class::G1c | Class::GSingle => 1,
            Class::GNonadjacent => 4,
            Class::G2Item => 2,
        }
    }
}

/// The edges of some kinds.
pub(crate) struct FilteredGraph<'a>(pub(crate) &'a Graph, pub(crate) Kinds);

impl Digraph for FilteredGraph<'_> {
    fn vertices(&self) -> usize {
        self.0.vertices()
    }
    fn degree(&self, vertex: u32) -> usize {
        self.0.edges(vertex).len()
    }
    fn follow(&self, vertex: u32, index: usize) -> Option<u32> {
        let edge = self.0.edges(vertex)[index];
        self.1.has(edge.kind()).then_some(edge.to())
    }
}

/// A graph with two vertices for each vertex. The odd one is reached by rw edges, and no rw edge leaves it.
pub(crate) struct NonadjacentGraph<'a>(pub(crate) &'a Graph, pub(crate) Kinds);

impl Digraph for NonadjacentGraph<'_> {
    fn vertices(&self) -> usize {
        2 * self.0.vertices()
    }
    fn degree(&self, vertex: u32) -> usize {
        self.0.edges(vertex / 2).len()
    }
    fn follow(&self, vertex: u32, index: usize) -> Option<u32> {
        let edge = self.0.edges(vertex / 2)[index];
        let after_rw = vertex % 2;
        match edge.kind() {
            kind if !self.1.has(kind) => None,
            Kind::Auxiliary => Some(2 * edge.to() + after_rw),
            kind if kind.is_read_write() => (after_rw == 0).then_some(2 * edge.to() + 1),
            _ => Some(2 * edge.to()),
        }
    }
}

/// Finds the classes of cycles that these edges form, most severe first.
///
/// `groups` are writes of unknown order, each in a likely order. `steps` is the budget for each class, if it is greater
/// than the default.
pub(crate) fn search(graph: &Graph, groups: &[Vec<u32>], steps: Option<usize>) -> CycleSearch {
    let every_kind =
        kinds(Class::G2Item, OrderSource::Realtime).and(kinds(Class::G1c, OrderSource::Realtime));
    let everything = components(&FilteredGraph(graph, every_kind));
    let mut search = CycleSearch::default();
    if !everything.any() {
        return search;
    }
    let (subgraph, names) = graph.within(|vertex| everything.large(vertex));
    let budget = (MIN_BUDGET + BUDGET_PER_EDGE * subgraph.len()).max(steps.unwrap_or(0));
    // Inferred edges hold as long as there is no cycle with one rw edge.
    let mut uncertain = Kinds::of(&[]);
    for class in Class::ALL {
        for with in OrderSource::ALL {
            let automaton = Automaton { class, kinds: kinds(class, with).without(uncertain) };
            match shortest(&subgraph, automaton, Some(with), budget) {
                Shortest::Cycle(steps) => {
                    let steps = steps.iter().map(|&(vertex, kind)| (names[vertex as usize], kind)).collect();
                    search.cycles.push(Cycle { class, order_source: with, steps });
                    uncertain = match (class, with) {
                        (Class::GSingle, OrderSource::Data) => INFERRED.and(MORE_REALTIME),
                        (Class::GSingle, _) => MORE_REALTIME,
                        _ => uncertain,
                    };
                    break;
                }
                Shortest::None => {}
                Shortest::BudgetSpent => search.undecided.push((class, with)),
            }
        }
    }
    let unordered = groups.iter().map(|group| {
        group.iter().filter_map(|old| names.binary_search(old).ok().map(|place| place as u32)).collect()
    });
    let unordered: Vec<Vec<u32>> = unordered.collect();
    search.unordered = OrderSource::ALL
        .into_iter()
        .find(|&with| !unordered::is_harmless(&subgraph, kinds(Class::GNonadjacent, with), &unordered));
    search
}

/// A shortest cycle of some class: each transaction, with the kind of the edge to the next one.
pub(crate) enum Shortest {
    None,
    Cycle(Vec<(u32, Kind)>),
    BudgetSpent,
}

/// A shortest cycle of edges of these kinds, without rw edges and with at least one inferred edge.
pub(crate) fn shortest_inferred(graph: &Graph, kinds: Kinds) -> Shortest {
    if !components(&FilteredGraph(graph, kinds)).any() {
        return Shortest::None;
    }
    let budget = MIN_BUDGET + BUDGET_PER_EDGE * graph.len();
    shortest(graph, Automaton { class: Class::GSingle, kinds }, None, budget)
}

/// Decides which edges can be on a cycle of a class.
struct Filter {
    vertices: Components,
    /// The components of [`NonadjacentGraph`], for the classes without adjacent rw edges.
    states: Option<Components>,
}

impl Filter {
    fn new(graph: &Graph, automaton: Automaton) -> Filter {
        let states = matches!(automaton.class, Class::GSingle | Class::GNonadjacent)
            .then(|| components(&NonadjacentGraph(graph, automaton.kinds)));
        Filter { vertices: components(&FilteredGraph(graph, automaton.kinds)), states }
    }

    fn may_close(&self, from: u32, to: u32, kind: Kind) -> bool {
        match &self.states {
            Some(states) => states.together(2 * from, 2 * to + u32::from(kind.is_read_write())),
            None => self.vertices.together(from, to),
        }
    }
}

/// A shortest cycle of the automaton's class.
fn shortest(graph: &Graph, automaton: Automaton, with: Option<OrderSource>, budget: usize) -> Shortest {
    let filter = Filter::new(graph, automaton);
    let mut paths = Paths::new(graph, automaton, budget);
    let mut best: Option<Vec<(u32, Kind)>> = None;
    for from in 0..graph.transactions {
        for edge in graph.edges(from) {
            let (to, kind) = (edge.to(), edge.kind());
            if !automaton.is_characteristic(kind) || !filter.may_close(from, to, kind) {
                continue;
            }
            let limit = best.as_ref().map_or(u32::MAX, |best| best.len() as u32 - 1);
            let same = |vertex| filter.vertices.together(vertex, from);
            let (start, goal) = ((to, automaton.start()), (from, automaton.end()));
            let Some(path) = paths.shortest(start, goal, limit, same) else {
                continue;
            };
            let steps = transactions_only(graph, from, kind, &path);
            if is_of_class(&steps, automaton.class, with) && limit as usize >= steps.len() {
                best = Some(steps);
            }
            if best.as_ref().is_some_and(|best| best.len() == 2) {
                return best.map_or(Shortest::None, Shortest::Cycle);
            }
        }
    }
    match best {
        Some(best) => Shortest::Cycle(best),
        None if paths.is_spent() => Shortest::BudgetSpent,
        None => Shortest::None,
    }
}

/// The cycle without auxiliary vertices: each transaction, with the kind of the edge that leaves it.
fn transactions_only(graph: &Graph, from: u32, first: Kind, path: &[(u32, Kind)]) -> Vec<(u32, Kind)> {
    let is_transaction = |step: &&(u32, Kind)| step.0 < graph.transactions;
    std::iter::once(&(from, first)).chain(path.iter().filter(is_transaction)).copied().collect()
}

/// Whether this is a simple cycle of exactly this class.
fn is_of_class(steps: &[(u32, Kind)], class: Class, with: Option<OrderSource>) -> bool {
    let mut met: Vec<u32> = steps.iter().map(|step| step.0).collect();
    met.sort_unstable();
    let is_simple = met.windows(2).all(|pair| pair[0] != pair[1]);
    is_simple && class_of(steps) == class && with.is_none_or(|with| order_source_of(steps) == with)
}

/// The class of a cycle, from its kinds of edges.
fn class_of(steps: &[(u32, Kind)]) -> Class {
    let is_rw = |index: usize| steps[index % steps.len()].1.is_read_write();
    let has_wr = steps.iter().any(|step| step.1.is_write_read());
    let adjacent = (0..steps.len()).any(|index| is_rw(index) && is_rw(index + 1));
    match (0..steps.len()).filter(|&index| is_rw(index)).count() {
        0 if steps.iter().any(|step| step.1.is_inferred()) => Class::GSingle,
        0 if has_wr => Class::G1c,
        0 => Class::G0,
        1 => Class::GSingle,
        _ if adjacent => Class::G2Item,
        _ => Class::GNonadjacent,
    }
}

/// The order on which a cycle depends, besides reads and writes.
fn order_source_of(steps: &[(u32, Kind)]) -> OrderSource {
    let has = |wanted: &[Kind]| steps.iter().any(|step| wanted.contains(&step.1));
    if has(&[Kind::Realtime, Kind::WriteWriteRealtime, Kind::ReadWriteRealtime]) {
        OrderSource::Realtime
    } else if has(&[Kind::Process]) {
        OrderSource::Process
    } else {
        OrderSource::Data
    }
}
