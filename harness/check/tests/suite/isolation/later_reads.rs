//! Transactions that read a key repeatedly: every read counts, not only the first one.
//!
//! Random histories get one changed read, usually a repeated one. The oracles decide which levels allow the result.

use std::collections::BTreeMap;

use stormglass_check::isolation::generate::{Execution, Shape, StoreIsolation, Value};
use stormglass_check::isolation::{Level, analyse};
use stormglass_core::history::Outcome;
use stormglass_core::op::txn::Reads;
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::verdict::Verdict;

use super::by_hand::HistoryOf;
use super::oracle::{OperationOf, Respect, serializable, snapshot_isolated};
use super::random::{cases, draws};
use super::weak_oracle::{MustSee, committed, lists_committed, loses_update, misses_own_write};

/// Two to four transactions that use the same one or two keys repeatedly.
fn short(draws: &mut Draws) -> Shape {
    Shape {
        clients: 1 + draws.below(3) as u32,
        transactions: 2 + draws.below(3) as usize,
        keys: 1 + draws.below(2),
        writes_per_key: 100,
        longest: 4,
        unknown: Ratio::from_percent(10 * draws.below(2) as u32),
        failed: Ratio::from_percent(20 * draws.below(2) as u32),
        isolation: [StoreIsolation::Strict, StoreIsolation::Snapshot, StoreIsolation::Nothing]
            [draws.below(3) as usize],
    }
}

/// The history with another result of one read, in three of four cases a read of a key that its transaction used
/// before. `None` if there is no such read.
fn altered<V: Value>(
    history: &HistoryOf<V>,
    draws: &mut Draws,
    other: impl Fn(&V, &[u64], &mut Draws) -> V,
) -> Option<HistoryOf<V>> {
    let (mut reads, mut written) = (Vec::new(), Vec::new());
    let any = draws.below(4) == 0;
    for (index, operation) in history.operations().iter().enumerate() {
        let (mut touched, mut slot) = (Vec::new(), 0);
        for &step in &operation.op.0 {
            let (key, value) = V::parts(step);
            if value.is_none() && (any || touched.contains(&key)) && operation.outcome.ok().is_some() {
                reads.push((index, slot, key));
            }
            slot += usize::from(value.is_none());
            written.extend(value.map(|value| (key, value)));
            touched.push(key);
        }
    }
    let &(index, slot, key) = reads.get(draws.below(reads.len().max(1) as u64) as usize)?;
    let returned = history.operations()[index].outcome.ok()?;
    // One more value, which no transaction wrote.
    let values: Vec<u64> =
        written.iter().filter(|write| write.0 == key).map(|write| write.1).chain([1_000]).collect();
    let shown = other(&returned.0[slot], &values, draws);
    let invoked = history.operations()[index].invoked;
    Some(history.map(
        |one| one.op.clone(),
        |one| {
            let mut outcome = one.outcome.clone();
            if let Outcome::Ok(Reads(reads)) = &mut outcome
                && one.invoked == invoked
            {
                reads[slot] = shown.clone();
            }
            outcome
        },
    ))
}

/// Statistics of the histories of a test, and all wrong verdicts.
#[derive(Debug, Default)]
struct Tally {
    histories: u64,
    legal: u64,
    /// For each level and kind of error, how often it occurred, and the first history.
    wrong: BTreeMap<(Level, &'static str), (u64, String)>,
}

impl Tally {
    /// The definitions disagree on a history in which a transaction misses its own write, so it is never accepted.
    fn add<V: Value>(
        &mut self,
        history: &HistoryOf<V>,
        level: Level,
        legal: bool,
        disputed: bool,
        verdict: &Verdict,
    ) {
        self.legal += u64::from(legal);
        let how = match (legal, verdict) {
            (true, Verdict::Unknown(_)) if disputed => return,
            (true, Verdict::Ok) if disputed => "accepted without its own write",
            (true, Verdict::Ok) | (false, Verdict::Violated(_)) => return,
            (_, Verdict::Unknown(_)) => "undecided",
            (false, _) => "wrongly accepted",
            (true, _) => "wrongly rejected",
        };
        let shown = |one: &OperationOf<V>| format!("\n    {} {:?} {:?}", one.process, one.op.0, one.outcome);
        let first = || (0, history.operations().iter().map(shown).collect());
        self.wrong.entry((level, how)).or_insert_with(first).0 += 1;
    }

    /// Asserts that no verdict was wrong, and that the histories were neither all legal nor all illegal.
    fn finish(self, levels: u64) {
        let Tally { histories, legal, wrong } = self;
        let wrong =
            wrong.iter().map(|(what, (count, first))| format!("{what:?}: {count}, the first: {first}\n"));
        assert_eq!(wrong.collect::<String>(), "", "of {histories} histories");
        let all = histories * levels;
        assert!((all / 20..all * 19 / 20).contains(&legal), "{legal} of {all} are legal");
    }
}

#[test]
fn changed_reads_of_registers_agree_with_the_oracles() {
    let mut tally = Tally::default();
    for index in 0..cases(6_000) {
        let mut draws = draws(5_000_000 + index);
        let shape = short(&mut draws);
        let history = Execution::<Option<u64>>::new(shape, &mut draws).history();
        let other = |_: &Option<u64>, values: &[u64], draws: &mut Draws| {
            values.get(draws.below(values.len() as u64 + 1) as usize).copied()
        };
        let Some(history) = altered(&history, &mut draws, other) else { continue };
        let analysis = analyse(&history);
        tally.histories += 1;
        let disputed = misses_own_write(&history, |read, own| *read == own.last().copied());
        let mut judge = |level, legal| tally.add(&history, level, legal, disputed, &analysis.verdict(level));
        let read_committed = committed(&history, MustSee::Nothing, Respect::Nothing);
        judge(Level::ReadCommitted, read_committed);
        judge(Level::CursorStability, read_committed && !loses_update(&history));
        judge(Level::StrongSessionReadCommitted, committed(&history, MustSee::Nothing, Respect::Sessions));
        judge(Level::StrongReadCommitted, committed(&history, MustSee::Nothing, Respect::Realtime));
        judge(Level::MonotonicAtomicView, committed(&history, MustSee::Earlier, Respect::Nothing));
        judge(Level::ReadAtomic, committed(&history, MustSee::All, Respect::Nothing));
        judge(Level::Causal, committed(&history, MustSee::Causes, Respect::Sessions));
        judge(Level::SnapshotIsolation, snapshot_isolated(&history, Respect::Nothing));
        judge(Level::Serializable, serializable(&history, Respect::Nothing));
    }
    tally.finish(9);
}

#[test]
fn changed_reads_of_lists_agree_with_the_oracles() {
    let mut tally = Tally::default();
    for index in 0..cases(6_000) {
        let mut draws = draws(6_000_000 + index);
        let shape = short(&mut draws);
        let history = Execution::<Vec<u64>>::new(shape, &mut draws).history();
        let other = |shown: &Vec<u64>, values: &[u64], draws: &mut Draws| {
            let (mut shown, value) = (shown.clone(), values[draws.below(values.len() as u64) as usize]);
            match draws.below(3) {
                0 => drop(shown.pop()),
                1 => shown.push(value),
                _ => shown = values[..draws.below(values.len() as u64) as usize].to_vec(),
            }
            shown
        };
        let Some(history) = altered(&history, &mut draws, other) else { continue };
        let analysis = analyse(&history);
        tally.histories += 1;
        let disputed = misses_own_write(&history, |read, own| own.iter().all(|value| read.contains(value)));
        let mut judge = |level, legal| tally.add(&history, level, legal, disputed, &analysis.verdict(level));
        judge(Level::ReadCommitted, lists_committed(&history, Respect::Nothing));
        judge(Level::StrongSessionReadCommitted, lists_committed(&history, Respect::Sessions));
        judge(Level::StrongReadCommitted, lists_committed(&history, Respect::Realtime));
        judge(Level::SnapshotIsolation, snapshot_isolated(&history, Respect::Nothing));
        judge(Level::Serializable, serializable(&history, Respect::Nothing));
    }
    tally.finish(5);
}
