//! Judges for systems whose acknowledgements contain a durability level.
//!
//! They check client histories. The monitors of each system check its internal state.

use crate::ChainKv;
use crate::PassiveKv;
use crate::passive::{Acknowledged, Level, Mode};
use stormglass_check::histories::durability;
use stormglass_check::linearizability::{KvModel, linearizable};
use stormglass_core::history::{Operation, OperationId};
use stormglass_core::numbered::sort_pairs;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_subject::{Absence, Judgement, SystemUnderTest, linearizable_kv, lost_kv_writes};

/// The history of the clients, with durability levels.
type ClientHistory = History<KvOp, Acknowledged>;
/// The same history without the levels.
type KvHistory = History<KvOp, KvRet>;

/// Passive replication with its judges.
pub(crate) fn passive() -> SystemUnderTest<PassiveKv> {
    SystemUnderTest::unjudged()
        .serving(|system, absence, _| passive_serves(system, absence))
        .lost_writes_found_by(|history: &ClientHistory, settled_at| {
            let unswapped =
                |answer: &Acknowledged| may_be_lost(answer) && answer.ret == KvRet::Swapped(false);
            lost_kv_writes(&without_levels(history, unswapped), settled_at)
        })
        .partly_judged_by(
            "durability",
            "no write is lost that was acknowledged by the primary and at least one backup",
            |run| match run.history.operations().iter().any(is_strong) {
                true => Judgement::of_history(check_durability(run.history), run.history),
                false => Judgement::not_promised(),
            },
        )
        .partly_judged_by(
            "linearizable",
            "in synchronous mode, every operation takes effect at one moment between its invocation and its completion",
            |run| match run.history.operations().iter().all(agreed_by_all) {
                true => Judgement::of_history(linearizable(&KvModel, &without_levels(run.history, may_be_lost)), run.history),
                false => Judgement::not_promised(),
            },
        )
}

fn passive_serves(system: &PassiveKv, absence: &Absence<'_>) -> bool {
    let (replicas, working) = replicas(absence);
    match system.settings().mode {
        Mode::Asynchronous => working > 0,
        // A promotion must hear one of the replicas that have each acknowledged entry.
        Mode::SemiSynchronous { backups, .. } => {
            working > backups.into() && replicas - working <= backups.into()
        }
        Mode::Synchronous { min_in_sync } => absence.was_whole() && working >= min_in_sync.into(),
    }
}

/// Chain replication with its judges. After earlier faults, the absent replica may be the whole chain.
pub(crate) fn chain() -> SystemUnderTest<ChainKv> {
    linearizable_kv().serving(|_, absence, _| absence.was_whole() && replicas(absence).1 > 0)
}

/// The number of replicas, and of those that can take over. None can without the first node, which appoints them.
fn replicas(absence: &Absence<'_>) -> (usize, usize) {
    let (first, replicas) = absence.cluster().nodes().split_at(1);
    (replicas.len(), if absence.working(first) == 1 { absence.working(replicas) } else { 0 })
}

/// Whether a backup had stored an operation before its client received the result.
fn is_strong(operation: &Operation<KvOp, Acknowledged>) -> bool {
    operation.outcome.ok().is_some_and(|answer| !may_be_lost(answer))
}

/// Whether a promotion may lose the operation. The client's session may be lost with it, so a late copy of the request may be
/// executed again.
fn may_be_lost(answer: &Acknowledged) -> bool {
    answer.level == Level::Primary
}

/// Whether the in-sync set had stored an operation before its client received the result.
fn agreed_by_all(operation: &Operation<KvOp, Acknowledged>) -> bool {
    operation.outcome.ok().is_none_or(|answer| answer.level == Level::InSync)
}

/// The start of the first operation after the longest pause in the history. This pause is the settle phase: no other
/// pause is as long.
fn settled_at(history: &ClientHistory) -> Option<Time> {
    let pairs = history.operations().windows(2).map(|pair| (pair[0].invoked.at, pair[1].invoked.at));
    pairs.max_by_key(|&(before, after)| after.since(before)).map(|(_, after)| after)
}

/// Checks durability with the reads after the settle phase.
fn check_durability(history: &ClientHistory) -> Verdict {
    let Some(settled_at) = settled_at(history) else {
        return Verdict::unknown("durability", "there are no operations after the settle phase");
    };
    let level = |id| history.operation(id).outcome.ok().map_or(Level::Primary, |answer| answer.level);
    let report =
        durability::lost_writes(&without_levels(history, may_be_lost), settled_at, level, &Level::Backups(1));
    // A client that is still busy with earlier operations may not read all keys. Monitors check the unread keys, so the verdict is
    // `Ok` if at least one key was read.
    let judged = report.levels.values().any(|kept| kept.kept + kept.lost.len() > 0);
    match report.verdict {
        Verdict::Unknown(_) if judged => Verdict::Ok,
        verdict => verdict,
    }
}

/// The same operations without levels. Operations for which `may_be_forgotten` returns true may take effect again at any later time.
/// They stay open, like operations with an unknown outcome.
fn without_levels(history: &ClientHistory, may_be_forgotten: impl Fn(&Acknowledged) -> bool) -> KvHistory {
    let mut moments: Vec<(u64, usize)> = Vec::new();
    for (index, one) in history.operations().iter().enumerate() {
        moments.push((one.invoked.rank, index));
        let open = match &one.outcome {
            Outcome::Ok(answer) => may_be_forgotten(answer),
            Outcome::Fail(_) => false,
            Outcome::Info(_) => true,
        };
        moments.extend(one.completed.filter(|_| !open).map(|completed| (completed.rank, index)));
    }
    sort_pairs(&mut moments);
    let mut plain = History::with_capacity(history.len());
    for (rank, index) in moments {
        let one = &history.operations()[index];
        let outcome = match &one.outcome {
            Outcome::Ok(answer) => Outcome::Ok(answer.ret),
            Outcome::Fail(why) => Outcome::Fail(why.clone()),
            Outcome::Info(why) => Outcome::Info(why.clone()),
        };
        match one.completed.filter(|completed| completed.rank == rank) {
            Some(completed) => plain.complete(OperationId(index), outcome, one.server, completed.at),
            None => {
                plain.invoke(one.process, one.client, one.op, one.invoked.at);
            }
        }
    }
    plain
}

#[cfg(test)]
mod tests {
    use super::*;

    const RECOVERED: u64 = 100;

    /// A write of 1 with one backup, a write of 2 at `level`, and after a pause a read at the level of the in-sync set.
    fn history_with(level: Level, read: Option<u64>) -> ClientHistory {
        let mut history = History::new();
        let mut add = |op, ret, level, from: u64| {
            let id = history.invoke(ProcessId(from), ClientId(0), op, Time::from_nanos(from));
            history.complete(id, Outcome::Ok(Acknowledged { ret, level }), None, Time::from_nanos(from + 5));
        };
        let write = |value| KvOp::Write { key: 1, value };
        add(write(1), KvRet::Written, Level::Backups(1), 0);
        add(write(2), KvRet::Written, level, 10);
        add(KvOp::Read { key: 1 }, KvRet::Value(read), Level::InSync, RECOVERED);
        history
    }

    #[test]
    fn a_lost_write_is_a_violation_unless_only_the_primary_had_it() {
        for level in [Level::Backups(1), Level::Backups(2), Level::InSync] {
            assert_eq!(check_durability(&history_with(level, Some(2))), Verdict::Ok);
            assert!(check_durability(&history_with(level, Some(1))).violation().is_some());
        }
        assert_eq!(check_durability(&history_with(Level::Primary, Some(1))), Verdict::Ok);
    }

    #[test]
    fn operations_of_unknown_outcome_stay_open() {
        let mut history = history_with(Level::InSync, Some(2));
        let id = history.invoke(
            ProcessId(9),
            ClientId(1),
            KvOp::Write { key: 1, value: 9 },
            Time::from_nanos(120),
        );
        history.complete(id, Outcome::Info("no answer".into()), None, Time::from_nanos(130));
        let without_levels = without_levels(&history, may_be_lost);
        assert_eq!(without_levels.operation(id).completed, None);
        assert_eq!(
            without_levels.operations()[2].completed.unwrap().at,
            history.operations()[2].completed.unwrap().at
        );
        assert_eq!(without_levels.operations()[2].outcome, Outcome::Ok(KvRet::Value(Some(2))));
    }
}
