//! Causal consistency of a key-value store with unique values: a read must not return a version that was overwritten in
//! causal order.
//!
//! Causal order is session order, reads-from, and their transitive closure (Ahamad and others, "Causal memory", 1995).
//! With unique values, a history is causally consistent if and only if it has none of the bad patterns of Bouajjani and
//! others, "On verifying causal consistency" (POPL 2017), section 3: a cycle in causal order; a read of nothing
//! although a write of that key precedes it causally; a read of one write although another write lies causally between
//! the two.
//!
//! The check computes a vector clock for each operation in one pass.

use std::collections::VecDeque;

use stormglass_core::history::Outcome;
use stormglass_core::numbered::NumberMap;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::verdict::Verdict;

use super::clock::{Clock, Clocks};
use super::finding::{Finding, first_few, verdict};
use super::registers::{KvHistory, Writers, observed, stored};

/// The name of this check in verdicts.
const CHECK: &str = "causal";

/// Checks whether a history is causally consistent. Each process is a session.
pub fn causal(history: &KvHistory) -> Verdict {
    let writers = match Writers::of(history) {
        Ok(writers) => writers,
        Err(why) => return Verdict::unknown(CHECK, why),
    };
    let graph = CausalGraph::of(history, &writers);
    if !history.operations().iter().any(|one| observed(one).is_some()) {
        return Verdict::unknown(CHECK, "nothing was ever read");
    }
    let order = match graph.order() {
        Ok(order) => order,
        Err(stuck) => return verdict(CHECK, vec![graph.cycle(&stuck)], None),
    };
    match graph.pasts(&order) {
        Ok(pasts) => verdict(CHECK, graph.overwritten(&pasts), None),
        Err(why) => Verdict::unknown(CHECK, why),
    }
}

/// An operation that certainly took effect.
struct Node {
    index: usize,
    session: usize,
    /// Its position in the session.
    position: u32,
    key: u64,
    /// The node that it read from; `Some(None)` if it read nothing.
    read_from: Option<Option<usize>>,
}

/// All operations that took effect, with their causal order.
struct CausalGraph<'a> {
    history: &'a KvHistory,
    nodes: Vec<Node>,
    /// The nodes of each session in order.
    sessions: Vec<Vec<usize>>,
    /// The nodes that write each key, by key and session, in order.
    writes: NumberMap<NumberMap<Vec<usize>>>,
    clocks: Clocks,
}

impl<'a> CausalGraph<'a> {
    fn of(history: &'a KvHistory, writers: &Writers) -> CausalGraph<'a> {
        let operations = history.operations();
        let happened = writers.happened(history);
        let mut causes = CausalGraph {
            history,
            nodes: Vec::new(),
            sessions: Vec::new(),
            writes: NumberMap::new(),
            clocks: Clocks::new(0),
        };
        let mut numbers: NumberMap<usize> = NumberMap::new();
        let mut node_of = vec![None; operations.len()];
        for (index, one) in operations.iter().enumerate().filter(|&(index, _)| happened[index]) {
            let fresh = numbers.len();
            let session = *numbers.get_or_insert(one.process.0, fresh);
            if session == causes.sessions.len() {
                causes.sessions.push(Vec::new());
            }
            let node = causes.nodes.len();
            node_of[index] = Some(node);
            let position = causes.sessions[session].len() as u32;
            causes.sessions[session].push(node);
            let key = one.op.key();
            if stored(one).is_some() || matches!(one.outcome, Outcome::Info(_)) {
                causes.writes.get_or_default(key).get_or_default(session as u64).push(node);
            }
            causes.nodes.push(Node { index, session, position, key, read_from: None });
        }
        for node in &mut causes.nodes {
            let one = &operations[node.index];
            let seen = writers.must_have_seen(one);
            node.read_from = seen.map(|writer| writer.and_then(|writer| node_of[writer]));
        }
        causes.clocks = Clocks::new(causes.sessions.len());
        causes
    }

    fn before(&self, node: usize) -> Option<usize> {
        let Node { session, position, .. } = self.nodes[node];
        position.checked_sub(1).map(|position| self.sessions[session][position as usize])
    }

    /// All nodes, each after its causes. If there is a cycle, returns the nodes on or after it.
    fn order(&self) -> Result<Vec<usize>, Vec<usize>> {
        let mut waiting: Vec<u8> = Vec::with_capacity(self.nodes.len());
        let mut readers: Vec<Vec<usize>> = vec![Vec::new(); self.nodes.len()];
        for (node, data) in self.nodes.iter().enumerate() {
            let writer = data.read_from.flatten();
            if let Some(writer) = writer {
                readers[writer].push(node);
            }
            waiting.push(u8::from(data.position > 0) + u8::from(writer.is_some()));
        }
        let mut free: Vec<usize> = (0..self.nodes.len()).filter(|&node| waiting[node] == 0).collect();
        let mut order = Vec::with_capacity(self.nodes.len());
        while let Some(node) = free.pop() {
            let Node { session, position, .. } = &self.nodes[node];
            order.push(node);
            let next = self.sessions[*session].get(*position as usize + 1);
            for &after in next.into_iter().chain(&readers[node]) {
                waiting[after] -= 1;
                if waiting[after] == 0 {
                    free.push(after);
                }
            }
        }
        if order.len() == self.nodes.len() {
            Ok(order)
        } else {
            Err((0..self.nodes.len()).filter(|&node| waiting[node] > 0).collect())
        }
    }

    /// The vector clock of each node: how many operations of each session precede it causally, itself included.
    fn pasts(&self, order: &[usize]) -> Result<Vec<Clock>, String> {
        let mut pasts = vec![Clock::default(); self.nodes.len()];
        for &node in order {
            let Node { session, position, read_from, .. } = self.nodes[node];
            let causes = [self.before(node), read_from.flatten()].into_iter().flatten();
            let past = causes.fold(Clock::default(), |past, cause| self.clocks.joined(&past, &pasts[cause]));
            pasts[node] = self.clocks.raised(&past, session, position + 1);
            self.clocks.check_size()?;
        }
        Ok(pasts)
    }

    /// A cycle among nodes that wait for each other.
    fn cycle(&self, stuck: &[usize]) -> Finding {
        let is_stuck = |node: &usize| stuck.binary_search(node).is_ok();
        // Each waiting node has a predecessor that waits. Walking back must reach a node twice.
        let back = |node: usize| {
            let causes = [self.nodes[node].read_from.flatten(), self.before(node)];
            causes.into_iter().flatten().find(is_stuck).expect("a waiting node has a waiting predecessor")
        };
        let mut order: Vec<Option<usize>> = vec![None; self.nodes.len()];
        let (mut node, mut walk) = (stuck[0], Vec::new());
        let start = loop {
            if let Some(start) = order[node] {
                break start;
            }
            order[node] = Some(walk.len());
            walk.push(node);
            node = back(node);
        };
        let mut cycle = walk.split_off(start);
        cycle.reverse();
        let at = cycle
            .iter()
            .filter_map(|&node| self.history.operations()[self.nodes[node].index].completed)
            .max();
        let lines = cycle.iter().map(|&node| self.words(node)).collect::<Vec<_>>();
        let summary = format!("{} operations form a cycle in causal order", cycle.len());
        Finding::new(summary).at(at).by(cycle.iter().map(|&node| self.nodes[node].index)).with(lines)
    }

    /// Reads of versions that were overwritten in causal order.
    fn overwritten(&self, pasts: &[Clock]) -> Vec<Finding> {
        let mut findings = Vec::new();
        for (node, data) in self.nodes.iter().enumerate() {
            let Some(read_from) = data.read_from else { continue };
            let between = |&other: &usize| match read_from {
                _ if other == node || Some(other) == read_from => false,
                None => true,
                Some(writer) => {
                    let Node { session, position, .. } = self.nodes[writer];
                    self.clocks.get(&pasts[other], session) > position
                }
            };
            let Some(writes) = self.writes.get(data.key) else { continue };
            let last_write = |(session, known): (usize, u32)| {
                let writes = writes.get(session as u64)?;
                let count = writes.partition_point(|&write| self.nodes[write].position < known);
                // The node's own write, if any, is not before its read.
                writes[..count].iter().rev().find(|&&write| write != node).copied()
            };
            // What precedes the write that was read cannot have overwritten it.
            let earlier = read_from.map(|writer| pasts[writer].clone()).unwrap_or_default();
            let later = self.clocks.beyond(&pasts[node], &earlier);
            if let Some(other) = later.into_iter().filter_map(last_write).find(between) {
                findings.push(self.explain(node, read_from, other));
            }
        }
        findings
    }

    fn explain(&self, node: usize, read_from: Option<usize>, other: usize) -> Finding {
        let operations = self.history.operations();
        let one = &operations[self.nodes[node].index];
        let newer = match operations[self.nodes[other].index].op {
            KvOp::Write { value, .. } | KvOp::Cas { value, .. } => value,
            KvOp::Read { .. } => unreachable!("a node that writes"),
        };
        let returned = match observed(one).flatten() {
            Some(value) => value.to_string(),
            None => "nothing".to_owned(),
        };
        let what = if matches!(one.outcome.ok(), Some(KvRet::Swapped(_))) { "swapped" } else { "read" };
        let summary = format!(
            "{} {what} {returned} under key {}, although {newer} {}",
            one.client,
            self.nodes[node].key,
            if read_from.is_some() {
                "had overwritten it in causal order"
            } else {
                "had been written before in causal order"
            },
        );
        let mut path = Vec::new();
        if let Some(writer) = read_from {
            path.extend(self.path(writer, other));
        }
        let tail = self.path(other, node);
        path.extend(tail.into_iter().skip(usize::from(!path.is_empty())));
        let lines: Vec<String> = path.iter().map(|&node| self.words(node)).collect();
        let evidence = vec![format!("in causal order: {}", first_few(&lines))];
        Finding::new(summary)
            .about(format!("key {}", self.nodes[node].key))
            .at(one.completed)
            .by(path.iter().map(|&node| self.nodes[node].index))
            .with(evidence)
    }

    /// A shortest path in causal order, found by a search from the end.
    fn path(&self, from: usize, to: usize) -> Vec<usize> {
        let mut after: NumberMap<usize> = NumberMap::new();
        let mut queue = VecDeque::from([to]);
        while let Some(node) = queue.pop_front() {
            if node == from {
                break;
            }
            for cause in [self.nodes[node].read_from.flatten(), self.before(node)].into_iter().flatten() {
                if after.get(cause as u64).is_none() {
                    after.get_or_insert(cause as u64, node);
                    queue.push_back(cause);
                }
            }
        }
        let (mut path, mut node) = (vec![from], from);
        while let Some(&next) = after.get(node as u64).filter(|_| node != to) {
            path.push(next);
            node = next;
        }
        path
    }

    fn words(&self, node: usize) -> String {
        let one = &self.history.operations()[self.nodes[node].index];
        match one.outcome.ok().map(ToString::to_string).filter(|ret| !ret.is_empty()) {
            Some(ret) => format!("{} {} {ret}", one.client, one.op),
            None => format!("{} {}", one.client, one.op),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{history, info, serial};
    use super::*;

    type Line = (u64, KvOp, Outcome<KvRet>);
    const fn write(process: u64, key: u64, value: u64) -> Line {
        (process, KvOp::Write { key, value }, Outcome::Ok(KvRet::Written))
    }
    const fn read(process: u64, key: u64, value: Option<u64>) -> Line {
        (process, KvOp::Read { key }, Outcome::Ok(KvRet::Value(value)))
    }

    fn judge(lines: &[Line]) -> Verdict {
        causal(&serial(lines))
    }

    #[test]
    fn concurrent_writes_may_be_read_in_any_order() {
        let ran = [
            write(0, 1, 1),
            write(1, 1, 2),
            read(2, 1, Some(1)),
            read(3, 1, Some(2)),
            read(2, 1, Some(2)),
            read(3, 1, Some(1)),
            read(4, 1, None),
        ];
        assert_eq!(judge(&ran), Verdict::Ok);
    }

    #[test]
    fn a_read_that_misses_a_cause_is_reported_with_the_chain() {
        let ran =
            [write(0, 1, 1), read(1, 1, Some(1)), write(1, 2, 5), read(2, 2, Some(5)), read(2, 1, None)];
        let violation = judge(&ran).violation().unwrap().clone();
        let words = "c2 read nothing under key 1, although 1 had been written before in causal order";
        assert_eq!(violation.summary, words);
        let chain = "in causal order: c0 write 1 ← 1, c1 read 1 → 1, c1 write 2 ← 5, c2 read 2 → 5, c2 read 1 → nothing";
        assert_eq!(violation.evidence, [chain]);
    }

    #[test]
    fn a_read_of_a_causally_overwritten_version_is_reported() {
        let ran =
            [write(0, 1, 1), read(1, 1, Some(1)), write(1, 1, 2), read(2, 1, Some(2)), read(2, 1, Some(1))];
        let words = "c2 read 1 under key 1, although 2 had overwritten it in causal order";
        assert_eq!(judge(&ran).violation().unwrap().summary, words);
        let back = [write(0, 1, 1), write(0, 1, 2), read(0, 1, Some(1))];
        assert!(judge(&back).violation().is_some(), "a session's own writes are causes");
    }

    #[test]
    fn a_causal_cycle_is_reported() {
        let ran = history(&[
            (0, KvOp::Read { key: 1 }, Outcome::Ok(KvRet::Value(Some(1))), 0, 9),
            (1, KvOp::Read { key: 2 }, Outcome::Ok(KvRet::Value(Some(2))), 1, 9),
            (0, KvOp::Write { key: 2, value: 2 }, Outcome::Ok(KvRet::Written), 10, 11),
            (1, KvOp::Write { key: 1, value: 1 }, Outcome::Ok(KvRet::Written), 12, 13),
        ]);
        let violation = causal(&ran).violation().unwrap().clone();
        assert_eq!(violation.summary, "4 operations form a cycle in causal order");
    }

    /// A write of unknown outcome matters once a read returns it. Repeated values and a history without reads are
    /// unknown.
    #[test]
    fn unknown_outcomes_and_undecidable_histories() {
        let unknown =
            |value| [(0, KvOp::Write { key: 1, value: 1 }, info()), read(1, 1, Some(1)), read(1, 1, value)];
        assert_eq!(judge(&unknown(Some(1))), Verdict::Ok);
        assert!(judge(&unknown(None)).violation().is_some());
        assert!(matches!(judge(&[write(0, 1, 1), write(0, 1, 1)]), Verdict::Unknown(_)));
        assert!(matches!(judge(&[write(0, 1, 1)]), Verdict::Unknown(_)));
    }
}
