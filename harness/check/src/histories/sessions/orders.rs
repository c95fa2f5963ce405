//! Turns guarantees into constraints on the order of a key's versions.
//!
//! Helper nodes collect the earlier operations of a session. So the graph grows linearly with the history, not
//! quadratically.

use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::KvOp;

use super::cycles::{Graph, Reason};
use super::dependencies::Dependencies;
use super::log::Log;
use super::versions::VersionMap;
use super::{Guarantee, VersionOrder};
use crate::histories::clock::Clock;
use crate::histories::registers::observed;

/// What a session has done with one key so far.
#[derive(Default)]
struct KeyState {
    wrote: Option<(u64, usize)>,
    read: Option<(Option<u64>, usize)>,
    /// Its writes: value, operation, and the helper node after this write and all earlier ones.
    writes: Vec<(u64, usize, usize)>,
    /// The helper node after all its reads.
    reads: Option<usize>,
    values: VersionMap,
    /// The dependencies of its last read.
    checked: Clock,
}

/// The state of a session while the history is processed.
#[derive(Default)]
struct SessionState {
    past: NumberMap<KeyState>,
    /// By other session: the position and the operation of its last write that this session has read.
    seen: NumberMap<(u32, usize)>,
    /// The dependencies that a replica must have to serve this session.
    required: Clock,
}

/// Which constraints a read gets from its dependencies. Both choices give the same orders of versions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Edges {
    /// One or two for each session that it depends on. They give the shortest explanations.
    All,
    /// Only those that do not follow from the constraints of other reads.
    New,
}

impl Edges {
    /// With many sessions, all edges would need quadratic memory.
    pub(super) const fn suiting(log: &Log<'_>) -> Edges {
        if log.sessions.len() <= 128 { Edges::All } else { Edges::New }
    }
}

/// Builds the graph of each key, or returns why that is impossible.
pub(super) fn graphs(
    log: &Log<'_>,
    requested: &[Guarantee],
    known: Option<&VersionOrder>,
    edges: Edges,
) -> Result<NumberMap<Graph>, String> {
    let mut graphs: NumberMap<Graph> = NumberMap::new();
    for (&key, versions) in known.unwrap_or(&VersionOrder::new()) {
        let graph = graphs.get_or_default(key);
        for pair in versions.windows(2) {
            graph.versions(Some(pair[0]), Some(pair[1]), Reason::Known);
        }
    }
    let dependencies = Dependencies::of(log, requested)?;
    let is_read = vec![false; log.history.len()];
    let mut builder = Builder { log, requested, dependencies: &dependencies, edges, is_read, graphs };
    let mut sessions: Vec<SessionState> = log.sessions.iter().map(|_| SessionState::default()).collect();
    // The history is in order of invocation, so the operations of each session are in order.
    for (index, &(session, _)) in log.positions.iter().enumerate() {
        builder.add(index, &mut sessions[session]);
        dependencies.clocks.check_size()?;
    }
    for graph in builder.graphs.values_mut() {
        let versions = graph.written();
        versions.into_iter().for_each(|version| graph.versions(None, Some(version), Reason::Beginning));
    }
    Ok(builder.graphs)
}

struct Builder<'a> {
    log: &'a Log<'a>,
    requested: &'a [Guarantee],
    dependencies: &'a Dependencies,
    edges: Edges,
    /// For each write, whether a read of it has been added.
    is_read: Vec<bool>,
    graphs: NumberMap<Graph>,
}

impl Builder<'_> {
    fn is_requested(&self, guarantee: Guarantee) -> bool {
        self.requested.contains(&guarantee)
    }

    fn add(&mut self, index: usize, session: &mut SessionState) {
        let one = self.log.one(index);
        let key = one.op.key();
        if let Some(seen) = observed(one) {
            self.add_dependencies(index, key, seen, session);
            self.add_own_writes(index, key, seen, session);
            self.add_read(index, key, seen, session);
        }
        if let Some(value) = self.log.wrote(index) {
            if let KvOp::Cas { expect, .. } = one.op {
                let graph = self.graphs.get_or_default(key);
                graph.versions(Some(expect), Some(value), Reason::Swapped(index));
            }
            self.add_write(index, key, value, session);
        }
    }

    /// Read your writes: a read returns one of the session's own writes or a later version. If it returns an own write,
    /// only the writes after that one are compared with it, one by one.
    fn add_own_writes(&mut self, index: usize, key: u64, seen: Option<u64>, session: &mut SessionState) {
        if !self.is_requested(Guarantee::ReadYourWrites) {
            return;
        }
        let graph = self.graphs.get_or_default(key);
        let node = graph.node(seen);
        let past = session.past.get_or_default(key);
        let position = past.writes.iter().rposition(|&(value, ..)| Some(value) == seen);
        let before = position.unwrap_or(past.writes.len());
        if let Some(&(.., helper)) = before.checked_sub(1).and_then(|last| past.writes.get(last)) {
            graph.edge(helper, node, Reason::Session(Guarantee::ReadYourWrites, None, Some(index)));
        }
        for &(value, write, _) in past.writes.iter().skip(before + 1) {
            let reason = Reason::Session(Guarantee::ReadYourWrites, Some(write), Some(index));
            graph.versions(Some(value), seen, reason);
        }
    }

    /// Monotonic reads: a read is not older than the session's earlier reads.
    fn add_read(&mut self, index: usize, key: u64, seen: Option<u64>, session: &mut SessionState) {
        let (monotonic, follow) =
            (self.is_requested(Guarantee::MonotonicReads), self.is_requested(Guarantee::WritesFollowReads));
        let graph = self.graphs.get_or_default(key);
        let node = graph.node(seen);
        let past = session.past.get_or_default(key);
        if let Some((before, earlier)) = past.read.filter(|_| monotonic) {
            let reason = Reason::Session(Guarantee::MonotonicReads, Some(earlier), Some(index));
            graph.versions(before, seen, reason);
        }
        if follow {
            past.values.get_or_insert(seen, index);
            let reason = Reason::Session(Guarantee::WritesFollowReads, Some(index), None);
            past.reads = Some(add_helper_node(graph, past.reads, node, reason));
        }
        past.read = Some((seen, index));
        if let Some(writer) = self.log.read_from[index] {
            let (process, position) = self.log.positions[writer];
            let last = session.seen.get_or_insert(process as u64, (position, writer));
            *last = (*last).max((position, writer));
            if monotonic {
                self.dependencies.add(&mut session.required, writer);
            }
        }
    }

    /// A write is newer than the earlier writes and reads of its session.
    fn add_write(&mut self, index: usize, key: u64, value: u64, session: &mut SessionState) {
        let (own, monotonic) =
            (self.is_requested(Guarantee::ReadYourWrites), self.is_requested(Guarantee::MonotonicWrites));
        let graph = self.graphs.get_or_default(key);
        let node = graph.node(Some(value));
        let past = session.past.get_or_default(key);
        if let Some((before, earlier)) = past.wrote.filter(|_| monotonic) {
            let reason = Reason::Session(Guarantee::MonotonicWrites, Some(earlier), Some(index));
            graph.versions(Some(before), Some(value), reason);
        }
        // `reads` is empty unless the guarantee was requested.
        let follow = Guarantee::WritesFollowReads;
        if past.values.contains(value) {
            // A session that read its own write before writing it violates causality, not the order of versions.
            for (seen, read) in past.values.iter().filter(|&(seen, _)| seen != Some(value)) {
                graph.versions(seen, Some(value), Reason::Session(follow, Some(read), Some(index)));
            }
        } else if let Some(reads) = past.reads {
            graph.edge(reads, node, Reason::Session(follow, None, Some(index)));
        }
        if own {
            let before = past.writes.last().map(|&(.., helper)| helper);
            let reason = Reason::Session(Guarantee::ReadYourWrites, Some(index), None);
            let helper = add_helper_node(graph, before, node, reason);
            past.writes.push((value, index, helper));
            self.dependencies.add(&mut session.required, index);
        }
        past.wrote = Some((value, index));
    }

    /// The sessions that a read depends on, each with its number of operations. The replica that serves the read has the dependencies of
    /// the version that it returns, and those of the session.
    fn dependencies_of(&mut self, index: usize, key: u64, session: &mut SessionState) -> Vec<(usize, u32)> {
        let (mut clock, mut implied) = (session.required.clone(), Clock::default());
        let writer = self.log.read_from[index];
        writer.into_iter().for_each(|writer| self.dependencies.add(&mut clock, writer));
        if self.edges == Edges::New {
            // The dependencies of another read precede its version. If that is not newer, they also precede the version of this read.
            if self.is_requested(Guarantee::MonotonicReads) {
                implied = std::mem::replace(&mut session.past.get_or_default(key).checked, clock.clone());
            }
            if let Some(writer) = writer {
                let is_read = std::mem::replace(&mut self.is_read[writer], true);
                let older = if is_read { Some(writer) } else { self.read_before(writer, key) };
                older.into_iter().for_each(|older| self.dependencies.add(&mut implied, older));
            }
        }
        self.dependencies.clocks.beyond(&clock, &implied)
    }

    /// The other write of this key that the session of a write had read last, if the write must follow it.
    fn read_before(&self, write: usize, key: u64) -> Option<usize> {
        let (session, position) = self.log.positions[write];
        let reads = self.log.sessions[session].read.get(key)?;
        let &(.., read) = reads[..reads.partition_point(|&(at, ..)| at <= position)].last()?;
        self.log.read_from[read]
            .filter(|&older| older != write && self.is_requested(Guarantee::WritesFollowReads))
    }

    /// The version of a read is not older than those of its dependencies.
    fn add_dependencies(&mut self, index: usize, key: u64, seen: Option<u64>, session: &mut SessionState) {
        let (own, position) = self.log.positions[index];
        for (number, reach) in self.dependencies_of(index, key, session) {
            let other = &self.log.sessions[number];
            // The session's own earlier operations are already compared with the read if that guarantee was requested.
            let covered = number == own && reach <= position;
            if self.is_requested(Guarantee::MonotonicWrites)
                && !(covered && self.is_requested(Guarantee::ReadYourWrites))
            {
                // The last write is enough: the earlier ones are ordered before it.
                let done = other.wrote.get(key).map_or(&[][..], Vec::as_slice);
                let last = done[..done.partition_point(|&(position, ..)| position < reach)].last();
                self.add_dependency(Guarantee::MonotonicWrites, number, last, index, seen, session);
            }
            if self.is_requested(Guarantee::WritesFollowReads)
                && !(covered && self.is_requested(Guarantee::MonotonicReads))
            {
                let done = other.read.get(key).map_or(&[][..], Vec::as_slice);
                let done = &done[..done.partition_point(|&(position, ..)| position < reach)];
                if self.is_requested(Guarantee::MonotonicReads) {
                    self.add_dependency(
                        Guarantee::WritesFollowReads,
                        number,
                        done.last(),
                        index,
                        seen,
                        session,
                    );
                    continue;
                }
                let mut covered = VersionMap::default();
                for act in done.iter().filter(|act| covered.get_or_insert(act.1, act.2) == act.2) {
                    self.add_dependency(
                        Guarantee::WritesFollowReads,
                        number,
                        Some(act),
                        index,
                        seen,
                        session,
                    );
                }
            }
        }
    }

    /// Adds the constraint that the replica that served the read `last` of `seen` had the version of `act`, an
    /// operation of session `number`.
    fn add_dependency(
        &mut self,
        guarantee: Guarantee,
        number: usize,
        act: Option<&(u32, Option<u64>, usize)>,
        last: usize,
        seen: Option<u64>,
        session: &SessionState,
    ) {
        let Some(&(position, version, first)) = act.filter(|act| act.1.is_some()) else { return };
        let covered = session.seen.get(number as u64).filter(|&&(covered, _)| position < covered);
        let reason = match covered.filter(|_| self.is_requested(Guarantee::MonotonicReads)) {
            Some(&(_, seen)) => Reason::Seen { guarantee, first, seen, last },
            None => Reason::Held { guarantee, first, last },
        };
        self.graphs.get_or_default(self.log.one(last).op.key()).versions(version, seen, reason);
    }
}

/// Adds a helper node after `node` and after all that was collected `before`.
fn add_helper_node(graph: &mut Graph, before: Option<usize>, node: usize, reason: Reason) -> usize {
    let helper = graph.helper_node();
    graph.edge(node, helper, reason);
    if let Some(before) = before {
        graph.edge(before, helper, reason);
    }
    helper
}

#[cfg(test)]
mod tests {
    use stormglass_core::history::Outcome;
    use stormglass_core::op::kv::KvRet;
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

    use super::*;
    use crate::histories::registers::{KvHistory, Writers};
    use crate::histories::test_history::serial;

    fn graphs_of(history: &KvHistory, requested: &[Guarantee], edges: Option<Edges>) -> NumberMap<Graph> {
        let log = Log::of(history, &Writers::of(history).unwrap());
        graphs(&log, requested, None, edges.unwrap_or(Edges::suiting(&log))).unwrap()
    }

    /// Operations on two keys. The one at each index may write that index, and most see a recent value. Some see a later one.
    fn random_history(draws: &mut Draws) -> KvHistory {
        let kinds: Vec<(u64, u64)> = (0..14).map(|_| (draws.below(2), draws.below(5))).collect();
        let lines = kinds.iter().zip(0..).map(|(&(key, kind), value)| {
            let until = if draws.below(12) == 0 { 14 } else { value };
            let written =
                (0..until).rev().filter(|&at| kinds[at as usize].0 == key && kinds[at as usize].1 < 2);
            let seen = written.take(1 + draws.below(3) as usize).last();
            let (op, ret) = match (kind, seen) {
                (0, Some(expect)) => (KvOp::Cas { key, expect, value }, KvRet::Swapped(true)),
                (0 | 1, _) => (KvOp::Write { key, value }, KvRet::Written),
                _ => (KvOp::Read { key }, KvRet::Value(seen)),
            };
            (draws.below(5), op, Outcome::Ok(ret))
        });
        serial(&lines.collect::<Vec<_>>())
    }

    #[test]
    fn the_edges_that_are_left_out_change_no_verdict() {
        let mut counts = [0, 0];
        for case in 0..20_000 {
            let mut draws =
                Draws::new(CausalId::root(Seed(5), Purpose::Workload).child(case), Purpose::Workload);
            let history = random_history(&mut draws);
            let requested: Vec<Guarantee> =
                Guarantee::ALL.into_iter().filter(|_| draws.below(3) > 0).collect();
            let [all, new] = [Edges::All, Edges::New].map(|edges| {
                let graphs = graphs_of(&history, &requested, Some(edges));
                let violated = graphs
                    .iter()
                    .filter(|(key, graph)| graph.contradiction(&history, *key, &requested).is_some());
                violated.map(|(key, _)| key).collect::<Vec<_>>()
            });
            assert_eq!(all, new, "case {case}");
            counts[usize::from(all.is_empty())] += 1;
        }
        assert!(counts.iter().all(|&count| count > 2_000), "{counts:?}");
    }

    /// Each swap has its own session, and depends on all earlier ones. One more session reads every version.
    #[test]
    fn a_chain_of_sessions_has_a_linear_number_of_edges() {
        let mut lines = vec![(0, KvOp::Write { key: 0, value: 0 }, Outcome::Ok(KvRet::Written))];
        for value in 1..2_000 {
            lines.push((
                value,
                KvOp::Cas { key: 0, expect: value - 1, value },
                Outcome::Ok(KvRet::Swapped(true)),
            ));
            lines.push((0, KvOp::Read { key: 0 }, Outcome::Ok(KvRet::Value(Some(value)))));
        }
        let edges = graphs_of(&serial(&lines), &Guarantee::ALL, None).get(0).unwrap().edge_count();
        assert!(edges < 10 * lines.len(), "{edges}");
    }
}
