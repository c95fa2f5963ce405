//! Checks session guarantees against their definitions: every read was served by a replica with some set of writes.
//! Tries all orders of the versions.
//!
//! For each read, the oracle takes the smallest set that the guarantees allow (Terry and others, 1994): the session's
//! own earlier writes and reads, as far as the guarantees require them, and for each write what its session had
//! written or read before it. A read shows the last version in this set.

use std::collections::{BTreeMap, BTreeSet};

use stormglass_check::histories::sessions::Guarantee::{
    MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads,
};
use stormglass_check::histories::sessions::{Guarantee, session_guarantees};
use stormglass_core::history::Outcome;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::verdict::Verdict;

use super::random::{Answer, KvHistory, Tally, cases, draws, registers, seen, show};

/// What an operation of a session wrote and saw.
struct Act {
    session: u64,
    key: u64,
    /// The version it wrote, if it certainly did or the version was read.
    wrote: Option<u64>,
    /// The version it saw.
    saw: Option<Option<u64>>,
    /// The version that a swap expected.
    swapped: Option<u64>,
}

/// All operations in order of invocation, which is the order of each session.
pub(crate) struct Acts(Vec<Act>);

impl Acts {
    pub(crate) fn of(history: &KvHistory) -> Acts {
        let operations = history.operations();
        let saw = |one: &stormglass_core::history::Operation<KvOp, KvRet>| match (one.op, one.outcome.ok()?) {
            (KvOp::Read { .. }, KvRet::Value(value)) => Some(*value),
            (KvOp::Cas { expect, .. }, KvRet::Swapped(true)) => Some(Some(expect)),
            _ => None,
        };
        let seen = seen(history);
        let act = |one: &stormglass_core::history::Operation<KvOp, KvRet>| {
            let wrote = match (one.op, &one.outcome) {
                (KvOp::Read { .. }, _) | (_, Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false))) => None,
                (KvOp::Write { value, .. } | KvOp::Cas { value, .. }, Outcome::Ok(_)) => Some(value),
                (KvOp::Write { value, .. } | KvOp::Cas { value, .. }, Outcome::Info(_)) => {
                    Some(value).filter(|value| seen.contains(value))
                }
            };
            let swapped = match one.op {
                KvOp::Cas { expect, .. } => Some(expect),
                _ => None,
            };
            Act { session: one.process.0, key: one.op.key(), wrote, saw: saw(one), swapped }
        };
        Acts(operations.iter().map(act).collect())
    }

    fn before(&self, place: usize) -> impl Iterator<Item = &Act> {
        self.0[..place].iter().filter(move |other| other.session == self.0[place].session)
    }

    fn writer(&self, version: u64) -> Option<usize> {
        self.0.iter().position(|act| act.wrote == Some(version))
    }

    /// Adds all versions to the set that the guarantees require together with it.
    fn closed(&self, mut versions: BTreeSet<u64>, guarantees: &[Guarantee]) -> BTreeSet<u64> {
        loop {
            let mut more = versions.clone();
            for place in versions.iter().filter_map(|&version| self.writer(version)) {
                if guarantees.contains(&MonotonicWrites) {
                    more.extend(self.before(place).filter_map(|act| act.wrote));
                }
                if guarantees.contains(&WritesFollowReads) {
                    more.extend(self.before(place).filter_map(|act| act.saw?));
                    more.extend(self.0[place].saw.flatten());
                }
            }
            if more == versions {
                return versions;
            }
            versions = more;
        }
    }

    /// Pairs of versions of `key` that the guarantees order, the older one first.
    fn demands(&self, key: u64, guarantees: &[Guarantee]) -> Vec<(Option<u64>, Option<u64>)> {
        let mut demands = Vec::new();
        for (place, act) in self.0.iter().enumerate().filter(|(_, act)| act.key == key) {
            if let Some(seen) = act.saw {
                let mut had: BTreeSet<u64> = seen.into_iter().collect();
                if guarantees.contains(&MonotonicReads) {
                    had.extend(self.before(place).filter_map(|act| act.saw?));
                }
                if guarantees.contains(&ReadYourWrites) {
                    had.extend(self.before(place).filter_map(|act| act.wrote));
                }
                let had = self.closed(had, guarantees);
                let of_key =
                    |&version: &u64| self.writer(version).is_some_and(|place| self.0[place].key == key);
                demands.extend(had.into_iter().filter(of_key).map(|version| (Some(version), seen)));
            }
            let Some(wrote) = act.wrote else { continue };
            let earlier = self.before(place).filter(|other| other.key == key);
            for other in earlier {
                if guarantees.contains(&MonotonicWrites) {
                    demands.extend(other.wrote.map(|version| (Some(version), Some(wrote))));
                }
                if guarantees.contains(&WritesFollowReads) {
                    demands.extend(other.saw.map(|version| (version, Some(wrote))));
                }
            }
            // A swap replaces one version by another.
            demands.extend(act.swapped.map(|expect| (Some(expect), Some(wrote))));
        }
        demands
    }

    fn holds(&self, guarantees: &[Guarantee]) -> bool {
        let keys: BTreeSet<u64> = self.0.iter().map(|act| act.key).collect();
        keys.into_iter().all(|key| {
            let versions: Vec<u64> =
                self.0.iter().filter(|act| act.key == key).filter_map(|act| act.wrote).collect();
            let demands = self.demands(key, guarantees);
            orders(&versions).iter().any(|order| {
                let age: BTreeMap<Option<u64>, usize> =
                    order.iter().enumerate().map(|(age, &version)| (version, age)).collect();
                // A version that was never written has no age.
                let ages = |older, newer| age.get(older).zip(age.get(newer));
                demands
                    .iter()
                    .all(|(older, newer)| ages(older, newer).is_none_or(|(one, other)| one <= other))
            })
        })
    }
}

/// Every order of these versions, each with the initial value first.
fn orders(versions: &[u64]) -> Vec<Vec<Option<u64>>> {
    let Some((last, others)) = versions.split_last() else { return vec![vec![None]] };
    let insert = |order: Vec<Option<u64>>| {
        (1..=order.len()).map(move |place| {
            let mut order = order.clone();
            order.insert(place, Some(*last));
            order
        })
    };
    orders(others).into_iter().flat_map(insert).collect()
}

/// A set of guarantees is violated exactly if no order of the versions satisfies all of them.
#[test]
fn session_guarantees_agree_with_all_orders() {
    let mut tally = Tally::default();
    for case in 0..cases(10_000) {
        let mut draws = draws(case);
        let history = registers(&mut draws, 2, case % 3 == 0);
        let guarantees: Vec<Guarantee> = Guarantee::ALL.into_iter().filter(|_| draws.below(3) > 0).collect();
        let verdict = session_guarantees(&history, &guarantees, None);
        let acts = Acts::of(&history);
        if let Verdict::Unknown(_) = verdict {
            let unread = acts.0.iter().all(|act| act.saw.is_none());
            let unwritten = acts
                .0
                .iter()
                .any(|act| act.saw.flatten().is_some_and(|version| acts.writer(version).is_none()));
            assert!(unread || unwritten, "case {case}: {verdict}");
            continue;
        }
        assert_eq!(
            verdict.is_ok(),
            acts.holds(&guarantees),
            "case {case}: {guarantees:?} {verdict}\n{}",
            show(&history)
        );
        tally.add((&verdict).into());
    }
    tally.shows(&[Answer::Ok, Answer::Violated]);
}
