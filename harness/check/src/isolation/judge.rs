//! Analyses a history of transactions.
//!
//! For lists the order of versions is known, so a level is satisfied if no cycle violates it. For registers it is not
//! known. There the analysis searches for an order of all transactions, or of their snapshots and commits.

use std::fmt::Display;

use stormglass_core::history::{History, Operation};
use stormglass_core::op::txn::{ListReads, ListTxn, RegisterReads, RegisterTxn};
use stormglass_core::verdict::Verdict;

use super::Options;
use super::analysis::{Analysis, Undecided};
use super::anomaly::{Anomaly, Class, OrderSource};
use super::common;
use super::cycles::{self, CycleSearch};
use super::explain::{self, Reason};
use super::findings::{Findings, Instance};
use super::graph::{Graph, GraphBuilder};
use super::level::Level;
use super::list::Lists;
use super::register::Registers;
use super::serial::{self, Accesses};
use super::snapshots::Halves;
use super::weak::{self, Facts};

/// A history of transactions.
#[derive(Clone, Copy, Debug)]
pub enum Transactions<'a> {
    /// Transactions over lists.
    Lists(&'a History<ListTxn, ListReads>),
    /// Transactions over registers.
    Registers(&'a History<RegisterTxn, RegisterReads>),
}

impl<'a> From<&'a History<ListTxn, ListReads>> for Transactions<'a> {
    fn from(history: &'a History<ListTxn, ListReads>) -> Self {
        Transactions::Lists(history)
    }
}

impl<'a> From<&'a History<RegisterTxn, RegisterReads>> for Transactions<'a> {
    fn from(history: &'a History<RegisterTxn, RegisterReads>) -> Self {
        Transactions::Registers(history)
    }
}

/// Checks whether a history of transactions satisfies a consistency model.
///
/// A violation reports the most severe anomaly that the level forbids, with its transactions. For lists the check is
/// complete, except for the order of writes that no transaction read. For registers it searches for an order of all
/// transactions. If that takes too many steps, the verdict is unknown, except at the levels up to causal.
pub fn isolated<'a>(history: impl Into<Transactions<'a>>, level: Level) -> Verdict {
    analyse(history).verdict(level)
}

/// Finds all anomalies of a history, and the levels that they violate.
pub fn analyse<'a>(history: impl Into<Transactions<'a>>) -> Analysis {
    analyse_with(history, &Options::default())
}

/// Like [`analyse`], with options.
pub fn analyse_with<'a>(history: impl Into<Transactions<'a>>, options: &Options) -> Analysis {
    let analysis = match history.into() {
        Transactions::Lists(history) => lists(history.operations(), options),
        Transactions::Registers(history) => registers(history.operations(), options),
    };
    analysis.unwrap_or_else(Analysis::impossible)
}

/// An analysis in progress.
struct Analyser<'a, O, R> {
    operations: &'a [Operation<O, R>],
    reason: Reason<'a>,
    findings: Findings,
    undecided: Vec<Undecided>,
}

/// Analyses a history of lists. Fails if the history is invalid.
fn lists(operations: &[Operation<ListTxn, ListReads>], options: &Options) -> Result<Analysis, String> {
    let mut findings = Findings::default();
    let lists = Lists::new(operations, &mut findings)?;
    findings.allow(options.unwritten);
    let mut builder = GraphBuilder::new(operations.len());
    lists.add_dependencies(&mut builder, &mut findings);
    common::add_orders(operations, lists.statuses(), &mut builder);
    let graph = builder.graph();
    let search = cycles::search(&graph, &builder.unordered, options.steps());
    drop(graph);
    let reason = |edge, kind, names: (&str, &str)| lists.reason(edge, kind, names);
    let mut analyser = Analyser { operations, reason: &reason, findings, undecided: Vec::new() };
    analyser.add_cycles(&search);
    // If no cycle violates this level, all levels that it implies are satisfied too.
    if !analyser.undecided.is_empty() || analyser.violates(Level::StrongSessionSnapshotIsolation) {
        analyser
            .check_weaker_levels(&lists.facts(common::process_order(operations, lists.statuses())), |_| {
                false
            });
    }
    Ok(analyser.finish())
}

/// Analyses a history of registers. Fails if the history is invalid.
fn registers(
    operations: &[Operation<RegisterTxn, RegisterReads>],
    options: &Options,
) -> Result<Analysis, String> {
    let mut findings = Findings::default();
    let mut registers = Registers::new(operations, &mut findings)?;
    findings.allow(options.unwritten);
    let mut builder = GraphBuilder::new(operations.len());
    registers.add_dependencies(&mut builder, &mut findings);
    common::add_orders(operations, registers.statuses(), &mut builder);
    let graph = builder.graph();
    let search = cycles::search(&graph, &builder.unordered, options.steps());
    let reason = |edge, kind, names: (&str, &str)| registers.reason(edge, kind, names);
    let mut analyser = Analyser { operations, reason: &reason, findings, undecided: Vec::new() };
    analyser.add_cycles(&search);
    let (certain, spent) = analyser.find_orders(&graph, &registers.accesses(), options.steps());
    drop(graph);
    let is_certain = |level| certain.iter().any(|certain: &Level| certain.implies(level));
    if !is_certain(Level::Causal) {
        analyser.check_weaker_levels(
            &registers.facts(common::process_order(operations, registers.statuses())),
            is_certain,
        );
    }
    // These levels depend on the order of versions, which reads alone do not determine.
    let needs_order =
        |level: &Level| level.implies(Level::ConsistentView) || level.implies(Level::RepeatableRead);
    let is_open = |level: &Level| needs_order(level) && !is_certain(*level) && !analyser.violates(*level);
    let levels: Vec<Level> = Level::ALL.into_iter().filter(is_open).collect();
    if !levels.is_empty() {
        let reason = match spent {
            Some(steps) => {
                format!("no order of the transactions that explains all reads was found in {steps} steps")
            }
            None => "the order of versions is unknown, and no anomaly is certain".to_owned(),
        };
        analyser.undecided.push(Undecided { levels, reason });
    }
    Ok(analyser.finish())
}

/// The kind of order that must exist.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    /// Each transaction takes effect at one moment.
    Serial,
    /// Each transaction reads from its snapshot and writes at its commit.
    Snapshots,
}

/// The levels that need an order, each before those that it implies.
const ORDERS: [(Level, Order, OrderSource); 6] = [
    (Level::StrictSerializable, Order::Serial, OrderSource::Realtime),
    (Level::StrongSessionSerializable, Order::Serial, OrderSource::Process),
    (Level::Serializable, Order::Serial, OrderSource::Data),
    (Level::StrongSnapshotIsolation, Order::Snapshots, OrderSource::Realtime),
    (Level::StrongSessionSnapshotIsolation, Order::Snapshots, OrderSource::Process),
    (Level::SnapshotIsolation, Order::Snapshots, OrderSource::Data),
];

impl<O: Display, R: Display> Analyser<'_, O, R> {
    /// Whether a finding violates this level.
    fn violates(&self, level: Level) -> bool {
        self.findings.instances.keys().any(|&anomaly| level.forbids(anomaly))
    }

    fn add_cycles(&mut self, search: &CycleSearch) {
        for cycle in &search.cycles {
            let anomaly = Anomaly::Cycle(cycle.class, cycle.order_source);
            let instance = explain::cycle(self.operations, &cycle.steps, self.reason);
            self.findings.instances.insert(anomaly, instance);
        }
        for &(class, order_source) in &search.undecided {
            let anomaly = Anomaly::Cycle(class, order_source);
            let levels = Level::ALL.into_iter().filter(|level| level.forbids(anomaly)).collect();
            let reason = format!("the search for a cycle of class {anomaly} reached its limit");
            self.undecided.push(Undecided { levels, reason });
        }
        if let Some(order_source) = search.unordered {
            let anomaly = Anomaly::Cycle(Class::GSingle, order_source);
            // Serializable levels do not depend on the order of unread writes.
            let needs_order = |level: &Level| level.forbids(anomaly) && !level.implies(Level::RepeatableRead);
            let levels = Level::ALL.into_iter().filter(needs_order).collect();
            let reason = "no order of the unread writes to one key was found that explains all reads";
            self.undecided.push(Undecided { levels, reason: reason.to_owned() });
        }
    }

    /// Searches for an order for each level. Returns the strongest levels for which there is one, and the number of
    /// steps if a search reached its limit. Adds a finding if no order exists.
    fn find_orders(
        &mut self,
        graph: &Graph,
        accesses: &Accesses,
        steps: Option<usize>,
    ) -> (Vec<Level>, Option<usize>) {
        let budget = steps.unwrap_or_else(|| serial::budget(accesses.rank.len()));
        let (mut certain, mut spent): (Vec<Level>, _) = (Vec::new(), None);
        for (level, order, order_source) in ORDERS {
            if self.violates(level) || certain.iter().any(|certain| certain.implies(level)) {
                continue;
            }
            let kinds = cycles::kinds(Class::G2Item, order_source);
            let halves = (order == Order::Snapshots).then(|| Halves::new(graph, kinds, accesses));
            let result = match &halves {
                Some(halves) => serial::order(&halves.graph, kinds, &halves.accesses, budget),
                None => serial::order(graph, kinds, accesses, budget),
            };
            match result {
                serial::OrderResult::Found => certain.push(level),
                serial::OrderResult::BudgetSpent => spent = Some(budget),
                serial::OrderResult::None { done, stuck } => match halves {
                    Some(halves) => self.no_snapshot_order(order_source, &halves, &stuck),
                    None => self.no_serial_order(order_source, done, &stuck),
                },
            }
        }
        (certain, spent)
    }

    fn no_serial_order(&mut self, order_source: OrderSource, done: usize, stuck: &[u32]) {
        self.findings.add(Anomaly::NoOrder(order_source), stuck, || {
            vec![format!(
                "all serial orders were tried; the longest has {done} transactions, and each of these after \
                 them would make a read wrong: a contradiction"
            )]
        });
    }

    fn no_snapshot_order(&mut self, order_source: OrderSource, halves: &Halves, stuck: &[u32]) {
        let mut transactions: Vec<u32> = stuck.iter().map(|&half| halves.whole(half)).collect();
        transactions.sort_unstable();
        transactions.dedup();
        self.findings.add(Anomaly::NoSnapshotOrder(order_source), &transactions, || {
            vec![
                "all orders of snapshots and commits were tried; after the longest, the next snapshot or \
                 commit of each of these would make a read wrong or lose an update: a contradiction"
                    .to_owned(),
            ]
        });
    }

    /// Checks the weaker levels that are still undecided.
    fn check_weaker_levels(&mut self, facts: &Facts, is_certain: impl Fn(Level) -> bool) {
        for (level, anomaly) in weak::LEVELS {
            if self.violates(level) || is_certain(level) {
                continue;
            }
            match weak::judge(facts, anomaly) {
                weak::LevelResult::Ok => {}
                weak::LevelResult::Undecided(reason) => {
                    let levels = Level::ALL.into_iter().filter(|strong| strong.implies(level)).collect();
                    self.undecided.push(Undecided { levels, reason });
                }
                weak::LevelResult::InitialRead(missed) => {
                    self.findings.instances.insert(anomaly, explain::missed(anomaly, &missed, facts));
                }
                weak::LevelResult::Cycle(steps, missed_write) => {
                    let instance =
                        explain::commits(self.operations, (&steps, &missed_write), facts, self.reason);
                    self.findings.instances.insert(anomaly, instance);
                }
            }
        }
    }

    /// Adya's model requires that a transaction sees its own writes, but Elle allows `internal` below read atomic.
    /// Read uncommitted says nothing about reads in either.
    fn doubt_missed_own_write(&mut self) {
        let Some((transaction, key)) = &self.findings.missed_own_write else { return };
        let is_open = |level: &Level| level.implies(Level::ReadCommitted) && !self.violates(*level);
        let levels: Vec<Level> = Level::ALL.into_iter().filter(is_open).collect();
        if !levels.is_empty() {
            let Operation { process, op, .. } = &self.operations[*transaction as usize];
            let reason = format!(
                "the transaction `{op}` of {process} did not see its own write to key {key}; Adya's definition \
                 forbids that, and Elle forbids it only from read-atomic on"
            );
            self.undecided.push(Undecided { levels, reason });
        }
    }

    fn finish(mut self) -> Analysis {
        self.findings.remove_implied();
        self.doubt_missed_own_write();
        let operations = self.operations;
        let to_finding =
            |(anomaly, instance): (Anomaly, Instance)| explain::finding(operations, anomaly, instance);
        Analysis {
            findings: self.findings.instances.into_iter().map(to_finding).collect(),
            undecided: self.undecided,
        }
    }
}
