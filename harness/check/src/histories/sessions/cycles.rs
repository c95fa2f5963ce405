//! The versions of a key as a graph: edges lead from older to newer versions. A cycle is a contradiction.

use std::collections::VecDeque;

use super::Guarantee;
use super::versions::VersionMap;
use crate::histories::finding::Finding;
use crate::histories::registers::{KvHistory, may_store};

/// The versions of one key.
#[derive(Default)]
pub(super) struct Graph {
    versions: VersionMap,
    /// The version of each node; `None` for helper nodes.
    labels: Vec<Option<Option<u64>>>,
    edges: Vec<Edge>,
}

/// The version of `to` is not older than that of `from`.
#[derive(Clone, Copy)]
struct Edge {
    from: usize,
    to: usize,
    reason: Reason,
}

/// The reason for an edge. Numbers are operations.
#[derive(Clone, Copy)]
pub(super) enum Reason {
    /// A key is empty before the first write.
    Beginning,
    /// The store reported this order.
    Known,
    /// A compare-and-swap replaced one version with the other.
    Swapped(usize),
    /// One session did the first operation, then the second.
    Session(Guarantee, Option<usize>, Option<usize>),
    /// A session read the write `seen`, which another session wrote after `first`, and then did the read `last`.
    Seen { guarantee: Guarantee, first: usize, seen: usize, last: usize },
    /// The replica that served the read `last` must have had what a session wrote or read by `first`.
    Held { guarantee: Guarantee, first: usize, last: usize },
}

impl Graph {
    pub(super) fn node(&mut self, version: Option<u64>) -> usize {
        let node = self.versions.get_or_insert(version, self.labels.len());
        if node == self.labels.len() {
            self.labels.push(Some(version));
        }
        node
    }

    /// All versions except the empty one.
    pub(super) fn written(&self) -> Vec<u64> {
        self.versions.written()
    }

    #[cfg(test)]
    pub(super) const fn edge_count(&self) -> usize {
        self.edges.len()
    }

    pub(super) fn helper_node(&mut self) -> usize {
        self.labels.push(None);
        self.labels.len() - 1
    }

    pub(super) fn edge(&mut self, from: usize, to: usize, reason: Reason) {
        if from != to {
            self.edges.push(Edge { from, to, reason });
        }
    }

    pub(super) fn versions(&mut self, from: Option<u64>, to: Option<u64>, reason: Reason) {
        let (from, to) = (self.node(from), self.node(to));
        self.edge(from, to, reason);
    }
}

/// The number of edges for which to search a shortest cycle. More edges would only find the same cycles.
const EDGES_TRIED: usize = 64;

impl Graph {
    /// Describes the shortest contradiction found.
    pub(super) fn contradiction(
        &self,
        history: &KvHistory,
        key: u64,
        requested: &[Guarantee],
    ) -> Option<Finding> {
        let mut outgoing: Vec<Vec<usize>> = vec![Vec::new(); self.labels.len()];
        for (index, edge) in self.edges.iter().enumerate() {
            outgoing[edge.from].push(index);
        }
        let remaining = self.on_cycles(&outgoing);
        let on_cycles = || self.edges.iter().filter(|edge| remaining[edge.from] && remaining[edge.to]);
        let cycle = |edge: &Edge| Some((*edge, self.path(edge.to, edge.from, &outgoing, &remaining)?));
        let shortest = |wanted: &dyn Fn(&Reason) -> bool| {
            let cycles = on_cycles().filter(|edge| wanted(&edge.reason)).take(EDGES_TRIED).filter_map(cycle);
            cycles.min_by_key(|(_, back)| back.len())
        };
        let by_guarantee =
            |reason: &Reason| reason.guarantee().is_some() && !matches!(reason, Reason::Session(_, _, None));
        // Compare-and-swaps alone can form a cycle, or contradict the reported order.
        let swapped = |reason: &Reason| matches!(reason, Reason::Swapped(_) | Reason::Known);
        // The nodes after a cycle remain too, so the first edges may all be outside of it.
        let any =
            || on_cycles().filter(|edge| by_guarantee(&edge.reason) || swapped(&edge.reason)).find_map(cycle);
        let (edge, back) = shortest(&by_guarantee).or_else(|| shortest(&swapped)).or_else(any)?;
        Some(self.to_finding(history, key, requested, edge, &back))
    }

    /// Removes nodes without incoming edges until none is left. Returns which nodes remain.
    fn on_cycles(&self, outgoing: &[Vec<usize>]) -> Vec<bool> {
        let mut incoming = vec![0_usize; self.labels.len()];
        self.edges.iter().for_each(|edge| incoming[edge.to] += 1);
        let mut remaining = vec![true; self.labels.len()];
        let mut free: Vec<usize> = (0..remaining.len()).filter(|&node| incoming[node] == 0).collect();
        while let Some(node) = free.pop() {
            remaining[node] = false;
            for &edge in &outgoing[node] {
                let to = self.edges[edge].to;
                incoming[to] -= 1;
                if incoming[to] == 0 {
                    free.push(to);
                }
            }
        }
        remaining
    }

    /// The edges of a shortest path.
    fn path(
        &self,
        from: usize,
        to: usize,
        outgoing: &[Vec<usize>],
        remaining: &[bool],
    ) -> Option<Vec<usize>> {
        let mut reached_by: Vec<Option<usize>> = vec![None; self.labels.len()];
        let mut queue = VecDeque::from([from]);
        while let Some(node) = queue.pop_front() {
            for &index in &outgoing[node] {
                let next = self.edges[index].to;
                if next != from && remaining[next] && reached_by[next].is_none() {
                    reached_by[next] = Some(index);
                    queue.push_back(next);
                }
            }
            if reached_by[to].is_some() {
                break;
            }
        }
        let (mut path, mut node) = (Vec::new(), to);
        while node != from {
            let edge = reached_by[node]?;
            path.push(edge);
            node = self.edges[edge].from;
        }
        path.reverse();
        Some(path)
    }

    /// The versions on a cycle: each with the next one, and the reason for their order. Edges through helper nodes are
    /// merged.
    fn steps(&self, cycle: &[Edge]) -> Vec<Step> {
        let label = |node: usize| self.labels[node];
        let start = cycle.iter().position(|edge| label(edge.from).is_some()).unwrap_or(0);
        let mut steps: Vec<Step> = Vec::new();
        let mut open: Option<(Option<u64>, Reason)> = None;
        for edge in cycle.iter().cycle().skip(start).take(cycle.len()) {
            let (from, first) = open.unwrap_or((label(edge.from).flatten(), edge.reason));
            match label(edge.to) {
                Some(to) => {
                    steps.push((from, to, merged(first, edge.reason)));
                    open = None;
                }
                None => open = Some((from, first)),
            }
        }
        steps
    }

    fn to_finding(
        &self,
        history: &KvHistory,
        key: u64,
        requested: &[Guarantee],
        edge: Edge,
        back: &[usize],
    ) -> Finding {
        // The path from the edge's end back to its start, then the edge itself.
        let cycle: Vec<Edge> = back.iter().map(|&index| self.edges[index]).chain([edge]).collect();
        let steps = self.steps(&cycle);
        let all: Vec<usize> = steps.iter().flat_map(|(_, _, reason)| reason.operations()).collect();
        // The latest operation is the one that the others forbid.
        let shown = steps.iter().filter(|(_, _, reason)| reason.guarantee().is_some());
        let latest = shown.max_by_key(|(_, _, reason)| reason.operations().into_iter().max());
        let summary = match latest {
            Some(&(newer, older, reason)) => {
                let words = describe(history, newer, older, reason);
                format!("{words}; but {} is the newer version", version(newer))
            }
            None => "compare-and-swaps replaced versions in a cycle".to_owned(),
        };
        let line = |&(from, to, reason): &Step| {
            format!("{} before {}: {}", version(from), version(to), describe(history, from, to, reason))
        };
        let mut evidence: Vec<String> = steps.iter().map(line).collect();
        evidence.extend(latest.map(|_| format!("violated: {}", violated_guarantees(&steps, requested))));
        let at = all.iter().filter_map(|&index| history.operations()[index].completed).max();
        Finding::new(summary).about(format!("key {key}")).at(at).by(all).with(evidence)
    }
}

/// An older and a newer version, and the reason for their order.
type Step = (Option<u64>, Option<u64>, Reason);

/// The guarantees that a cycle violates. If it depends on the state of a replica, any requested guarantee may be the
/// violated one.
fn violated_guarantees(steps: &[Step], requested: &[Guarantee]) -> String {
    let mut guarantees: Vec<Guarantee> =
        steps.iter().filter_map(|(_, _, reason)| reason.guarantee()).collect();
    if steps.iter().any(|(_, _, reason)| matches!(reason, Reason::Seen { .. })) {
        guarantees.push(Guarantee::MonotonicReads);
    }
    if steps.iter().any(|(_, _, reason)| matches!(reason, Reason::Held { .. })) {
        guarantees.extend(requested);
    }
    let violated = Guarantee::ALL.iter().filter(|guarantee| guarantees.contains(guarantee));
    let names: Vec<String> = violated.map(ToString::to_string).collect();
    names.join(", or ")
}

impl Reason {
    /// The operations that prove it.
    fn operations(&self) -> Vec<usize> {
        match *self {
            Reason::Beginning | Reason::Known => vec![],
            Reason::Swapped(one) => vec![one],
            Reason::Session(_, first, last) => first.into_iter().chain(last).collect(),
            Reason::Seen { first, seen, last, .. } => vec![first, seen, last],
            Reason::Held { first, last, .. } => vec![first, last],
        }
    }

    /// The guarantee that requires it.
    fn guarantee(&self) -> Option<Guarantee> {
        match *self {
            Reason::Session(guarantee, ..)
            | Reason::Seen { guarantee, .. }
            | Reason::Held { guarantee, .. } => Some(guarantee),
            Reason::Beginning | Reason::Known | Reason::Swapped(_) => None,
        }
    }
}

/// The reason for a path through helper nodes: the first operation of the first edge, and the last one of the last
/// edge.
fn merged(first: Reason, last: Reason) -> Reason {
    match (first, last) {
        (Reason::Session(guarantee, first, _), Reason::Session(_, _, last)) => {
            Reason::Session(guarantee, first, last)
        }
        (_, last) => last,
    }
}

fn version(value: Option<u64>) -> String {
    value.map_or_else(|| "nothing".to_owned(), |value| value.to_string())
}

fn describe(history: &KvHistory, from: Option<u64>, to: Option<u64>, reason: Reason) -> String {
    let one = |index: usize| &history.operations()[index];
    let (from, to) = (version(from), version(to));
    match reason {
        Reason::Beginning => "the key was empty at first".to_owned(),
        Reason::Known => "the store reported this order".to_owned(),
        Reason::Swapped(index) => format!("{} replaced {from} with {to}", one(index).client),
        Reason::Session(guarantee, first, last) => {
            let client = first.or(last).map(|index| one(index).client.to_string()).unwrap_or_default();
            let (before, after) = match guarantee {
                Guarantee::ReadYourWrites => ("wrote", "read"),
                Guarantee::MonotonicReads => ("read", "read"),
                Guarantee::MonotonicWrites => ("wrote", "wrote"),
                Guarantee::WritesFollowReads => ("read", "wrote"),
            };
            format!("{client} {before} {from}, then {after} {to}")
        }
        Reason::Seen { guarantee, first, seen, last } => {
            let did = if guarantee == Guarantee::MonotonicWrites { "wrote" } else { "had read" };
            let value = may_store(one(seen)).unwrap_or_default();
            format!(
                "{} read {value} under key {}, which {} wrote after it {did} {from}, then read {to}",
                one(last).client,
                one(seen).op.key(),
                one(first).client
            )
        }
        Reason::Held { guarantee, first, last } => {
            let did = if guarantee == Guarantee::MonotonicWrites { "wrote" } else { "read" };
            format!(
                "{} {did} {from}; {} depended on that, but read {to}",
                one(first).client,
                one(last).client
            )
        }
    }
}
