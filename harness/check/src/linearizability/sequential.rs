//! Sequential consistency (Lamport 1979): is there one order of all operations that the model allows and that keeps the
//! order of each process? Like linearizability, but without real time.
//!
//! Keys cannot be checked separately, unlike with linearizability. The problem is NP-hard even for registers with
//! unique values. The check searches over the positions of all processes, remembers visited configurations, and stops
//! at a limit. It is for small histories; beyond the limit the verdict is unknown.

use std::collections::BTreeMap;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::id::ProcessId;
use stormglass_core::verdict::{Verdict, Violation};

use crate::linearizability::fingerprint::{self, Visited};
use crate::linearizability::model::{Effect, Model, OperationOf};
use crate::linearizability::picture::describe;

/// The name of this check in verdicts.
const CHECK: &str = "sequential";

/// The maximum number of operations in the summary of a violation.
const SHOWN: usize = 8;

/// The position of each process, and the state of each object.
type Configuration<M> = (Vec<u32>, BTreeMap<<M as Model>::Key, <M as Model>::State>);

/// Checks whether the history is sequentially consistent. Visits at most `configurations` configurations.
///
/// An operation of unknown outcome takes effect at any time after the earlier operations of its process, or never.
pub fn sequential<M: Model>(model: &M, history: &History<M::Op, M::Ret>, configurations: usize) -> Verdict {
    let operations = history.operations();
    let mut processes: BTreeMap<ProcessId, Vec<usize>> = BTreeMap::new();
    for (index, one) in operations.iter().enumerate() {
        if !matches!(one.outcome, Outcome::Fail(_)) {
            processes.entry(one.process).or_default().push(index);
        }
    }
    let mut search = Search {
        model,
        operations,
        processes: processes.into_values().collect(),
        tried: Visited::new(),
        visited: 0,
        furthest: (0, Vec::new()),
    };
    let required = operations.iter().filter(|one| one.outcome.ok().is_some()).count();
    if required == 0 {
        return Verdict::unknown(CHECK, "no operation succeeded");
    }
    match search.run(required, configurations) {
        SearchResult::Found => Verdict::Ok,
        SearchResult::LimitReached => {
            let (placed, _) = search.furthest;
            let why = format!(
                "stopped after {configurations} configurations with {placed} of {required} operations in order"
            );
            Verdict::unknown(CHECK, why)
        }
        SearchResult::NotFound => search.explain(required).into(),
    }
}

enum SearchResult {
    Found,
    NotFound,
    LimitReached,
}

struct Search<'a, M: Model> {
    model: &'a M,
    operations: &'a [OperationOf<M>],
    processes: Vec<Vec<usize>>,
    /// 128-bit fingerprints: among a million configurations, two collide with probability of about 2⁻⁸⁹.
    tried: Visited,
    visited: usize,
    /// The longest order found so far: its length, and the positions of the processes.
    furthest: (usize, Vec<u32>),
}

impl<M: Model> Search<'_, M> {
    fn run(&mut self, required: usize, configurations: usize) -> SearchResult {
        let start: Configuration<M> = (vec![0; self.processes.len()], BTreeMap::new());
        let mut stack = vec![(start, 0_usize)];
        while let Some((mut configuration, mut placed)) = stack.pop() {
            self.take_reads(&mut configuration, &mut placed);
            if placed > self.furthest.0 || self.furthest.1.is_empty() {
                self.furthest = (placed, configuration.0.clone());
            }
            if placed == required {
                return SearchResult::Found;
            }
            if !self.tried.insert(fingerprint::state(&configuration)) {
                continue;
            }
            if self.visited == configurations {
                return SearchResult::LimitReached;
            }
            self.visited += 1;
            for process in 0..self.processes.len() {
                if let Some(index) = self.next(&configuration, process)
                    && let Some(after) = self.step(&configuration, process, index)
                {
                    let acknowledged = usize::from(self.operations[index].outcome.ok().is_some());
                    stack.push((after, placed + acknowledged));
                }
            }
        }
        SearchResult::NotFound
    }

    fn next(&self, configuration: &Configuration<M>, process: usize) -> Option<usize> {
        self.processes[process].get(configuration.0[process] as usize).copied()
    }

    /// Places reads that are legal now at once. That is safe: every legal continuation stays legal after a read.
    fn take_reads(&self, configuration: &mut Configuration<M>, placed: &mut usize) {
        loop {
            let before = *placed;
            for process in 0..self.processes.len() {
                while let Some(index) = self.next(configuration, process) {
                    let one = &self.operations[index];
                    let Some(ret) = one.outcome.ok() else { break };
                    let reads = self.model.effect(&one.op, Some(ret)) == Effect::ReadOnly;
                    if !reads || self.step(configuration, process, index).is_none() {
                        break;
                    }
                    configuration.0[process] += 1;
                    *placed += 1;
                }
            }
            if *placed == before {
                return;
            }
        }
    }

    fn step(
        &self,
        configuration: &Configuration<M>,
        process: usize,
        index: usize,
    ) -> Option<Configuration<M>> {
        let one = &self.operations[index];
        let key = self.model.key(&one.op);
        let initial = || self.model.initial(&key);
        let state = configuration.1.get(&key).cloned().unwrap_or_else(initial);
        let after = self.model.step(&state, &one.op, one.outcome.ok())?;
        let mut next = configuration.clone();
        next.0[process] += 1;
        next.1.insert(key, after);
        Some(next)
    }

    /// The longest order found, and the next operation of each process.
    fn explain(&self, required: usize) -> Violation {
        let (placed, places) = &self.furthest;
        let next =
            self.processes.iter().zip(places).filter_map(|(process, &place)| process.get(place as usize));
        let mut next: Vec<usize> =
            next.copied().filter(|&index| self.operations[index].outcome.ok().is_some()).collect();
        let words = |&index: &usize| {
            let one = &self.operations[index];
            format!("{} {}", one.client, describe(one))
        };
        let lines: Vec<String> = next.iter().map(words).collect();
        let why = match &lines[..] {
            [only] => format!("{only} fits nowhere"),
            _ if lines.len() <= SHOWN => format!("none of these can come next: {}", lines.join(", ")),
            _ => {
                let (shown, more) = (lines[..SHOWN].join(", "), lines.len() - SHOWN);
                format!("none of these can come next: {shown} and {more} more")
            }
        };
        let summary = format!("no legal order of all operations keeps the order of each process: {why}");
        let mut violation = Violation::new(CHECK, summary);
        let completed = next.iter().filter_map(|&index| self.operations[index].completed).max();
        violation.at = completed.map(|completed| completed.at);
        next.sort_unstable();
        violation.operations = next.into_iter().map(OperationId).collect();
        violation.evidence.push(format!("Longest legal order: {placed} of {required} operations."));
        violation
    }
}
