//! The judges of registers, each with the initial value in the form that it needs.

use std::collections::BTreeMap;

use stormglass_check::histories::causal::causal;
use stormglass_check::histories::convergence::reads_converge;
use stormglass_check::histories::durability::lost_writes;
use stormglass_check::histories::sequential::sequential;
use stormglass_check::histories::sessions::{Guarantee, session_guarantees};
use stormglass_check::histories::staleness::{StalenessBound, bounded_staleness};
use stormglass_check::model::Effect;
use stormglass_check::{KvModel, Model, linearizable_with};
use stormglass_core::history::{History, Operation, OperationId, Outcome};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;
use stormglass_formats::vocabulary::{FailedCas, Kv};
use stormglass_formats::{Times, initial};

use super::arguments::{Check, FailedCasMeaning, name};
use super::needs::Extent;
use super::result::{CheckResult, Judged};
use crate::exit::UsageError;
use crate::history_models::HistoryModel;

type KvHistory = History<KvOp, KvRet>;

/// The default limit of steps for sequential consistency.
const SEQUENTIAL_STEPS: usize = 5_000_000;

/// What the judges of one file share.
struct Registers<'a> {
    check: &'a Check,
    /// The numbers of the initial value and of nil.
    initial: u64,
    nil: u64,
    times: Times,
}

pub(super) fn judge(check: &Check) -> Result<CheckResult, UsageError> {
    let failed_cas = match check.failed_cas {
        Some(FailedCasMeaning::Compared) => FailedCas::Compared,
        Some(FailedCasMeaning::DidNotHappen) | None => FailedCas::DidNotHappen,
    };
    let mut file = check.read(Kv { failed_cas, ..Kv::default() })?;
    let recording = &mut file.recording;
    let nil = recording.loaded.names.nil();
    let initial = check.initial.as_ref().map_or(nil, |value| recording.loaded.names.number(value));
    let registers = Registers { check, initial, nil, times: recording.times };
    let is_etcd_log = check.failed_cas.is_none() && recording.is_etcd_log;
    if is_etcd_log && recording.loaded.history.operations().iter().any(is_failed_cas) {
        let outcome = |one: &Operation<KvOp, KvRet>| match is_failed_cas(one) {
            true => Outcome::Ok(KvRet::Swapped(false)),
            false => one.outcome.clone(),
        };
        recording.loaded.history = recording.loaded.history.map(|one| one.op, outcome);
        let sentence = "a failed cas found another value, as in the logs of etcd; if not, add --failed-cas did-not-happen";
        recording.loaded.assumed.push(sentence.to_owned());
    }
    Ok(file.judge(|history| registers.judge(history)))
}

fn is_failed_cas(one: &Operation<KvOp, KvRet>) -> bool {
    matches!((one.op, &one.outcome), (KvOp::Cas { .. }, Outcome::Fail(_)))
}

impl Registers<'_> {
    fn judge(&self, history: &KvHistory) -> Judged {
        let mut judged = match self.check.model {
            HistoryModel::Kv => self.linearizable(history),
            HistoryModel::Sequential => self.sequential(history),
            HistoryModel::Convergence => self.convergence(history),
            _ => self.with_unique_values(history),
        };
        let extent = Extent::of(history);
        if self.times == Times::AssumedNanoseconds
            && (self.check.within.is_some() || self.check.after.is_some())
        {
            // A larger unit only makes a stale read staler.
            let is_certain = self.check.within.is_some() && judged.verdict.violation().is_some();
            match extent.doubt_about_unit(self.check.within) {
                Some(reason) if !is_certain => return Judged::unknown("times", reason),
                _ => judged
                    .assumed
                    .push(format!("times are nanoseconds, so the whole history takes {}", extent.length())),
            }
        }
        let is_doubtful = !judged.verdict.is_ok()
            && self.check.initial.is_none()
            && self.check.model != HistoryModel::Convergence;
        let value = is_doubtful.then(|| likely_initial_value(history, self.check.model, self.nil)).flatten();
        judged.with(value.map(|value| {
            (
                "hint",
                format!(
                    "{value} is seen before it is written; if registers begin with it, add --initial {value}"
                ),
            )
        }))
    }

    fn linearizable(&self, history: &KvHistory) -> Judged {
        let judge = |history: &KvHistory| linearizable_with(&KvModel, history, &self.check.search_options());
        match initial::written_first(history, self.initial, self.nil) {
            Some(longer) => Judged::by(&longer, judge).after_initial_values(history),
            None => Judged::by(history, judge),
        }
    }

    fn sequential(&self, history: &KvHistory) -> Judged {
        let steps =
            self.check.steps.map_or(SEQUENTIAL_STEPS, |steps| usize::try_from(steps).unwrap_or(usize::MAX));
        match self.needs_nil_as_value(history) {
            true => Judged::by(&initial::nil_as_value(history, self.nil), |history| {
                sequential(&BeginningWith(self.initial), history, steps)
            }),
            false => Judged::by(history, |history| sequential(&KvModel, history, steps)),
        }
    }

    fn needs_nil_as_value(&self, history: &KvHistory) -> bool {
        self.initial != self.nil || history.operations().iter().any(|one| initial::mentions(one.op, self.nil))
    }

    fn convergence(&self, history: &KvHistory) -> Judged {
        let with_nil = self.needs_nil_as_value(history).then(|| initial::nil_as_value(history, self.nil));
        let history = with_nil.as_ref().unwrap_or(history);
        if let Some(after) = self.check.after {
            let quiet = Extent::of(history).moment(after);
            return Judged::new(history, reads_converge(history, quiet)).with([("quiet from", quiet)]);
        }
        // Times may be coarse or absent, but the order of the events shows which reads follow the last write.
        let writes = history.operations().iter().filter(|one| !matches!(one.op, KvOp::Read { .. }));
        let last = writes.filter_map(|one| one.completed).max();
        let quiet = last.map_or(Time::ZERO, |last| Time::from_nanos(last.rank + 1));
        let mut verdict = reads_converge(&with_ranks_as_times(history), quiet);
        if let Verdict::Violated(violation) = &mut verdict {
            violation.at =
                violation.operations.iter().filter_map(|&id| Some(history.operation(id).completed?.at)).max();
        }
        let quiet = last.map_or(Time::ZERO, |last| last.at + Duration::from_nanos(1));
        Judged::new(history, verdict).with((self.times != Times::Absent).then_some(("quiet from", quiet)))
    }

    /// The judges for which each read must identify its write.
    fn with_unique_values(&self, original: &KvHistory) -> Judged {
        let Check { model, within, versions, after, .. } = *self.check;
        let history = match initial::read_as_nothing(original, self.initial, self.nil) {
            Ok(history) => history,
            Err(key) => {
                let reason = format!(
                    "the initial value {} is written to key {key}, so a read does not identify its write",
                    self.initial
                );
                return Judged::unknown(&name(model), reason);
            }
        };
        let bound = within.map(StalenessBound::Time).or(versions.map(StalenessBound::Versions));
        let judged = match (model, bound, after) {
            (HistoryModel::Causal, ..) => Judged::by(&history, causal),
            (_, Some(bound), _) => Judged::new(&history, bounded_staleness(&history, bound)),
            (_, _, Some(after)) => durability(&history, Extent::of(&history).moment(after)),
            _ => Judged::new(&history, session_guarantees(&history, &Guarantee::ALL, None)),
        };
        let is_shown = self.initial != self.nil && judged.verdict.violation().is_some();
        judged.assuming(
            is_shown
                .then(|| format!("a read of nothing stands for one of the initial value, {}", self.initial)),
        )
    }
}

fn durability(history: &KvHistory, recovered: Time) -> Judged {
    let report = lost_writes(history, recovered, |_| "durable", &"durable");
    let counts = report.levels.get("durable").map(|kept| {
        [
            ("acknowledged", kept.acknowledged),
            ("kept", kept.kept),
            ("lost", kept.lost.len()),
            ("unread", kept.unread),
        ]
    });
    Judged::new(history, report.verdict).with(counts.into_iter().flatten())
}

/// The same history, in which each event happens a nanosecond after the previous one.
fn with_ranks_as_times(history: &KvHistory) -> KvHistory {
    let operations = history.operations().iter().enumerate();
    let mut events: Vec<_> = operations
        .flat_map(|(index, one)| {
            [Some(one.invoked), one.completed].into_iter().flatten().map(move |at| (at, index))
        })
        .collect();
    events.sort_unstable();
    let mut ranked = History::new();
    for (moment, index) in events {
        let (one, at) = (&history.operations()[index], Time::from_nanos(moment.rank));
        match moment == one.invoked {
            true => drop(ranked.invoke(one.process, one.client, one.op, at)),
            false => ranked.complete(OperationId(index), one.outcome.clone(), None, at),
        }
    }
    ranked
}

/// A value that a read returns or a compare-and-set replaces, before any operation that may write it begins.
///
/// Under linearizability, an initial value explains that only until the first write to the key has completed.
fn likely_initial_value(history: &KvHistory, model: HistoryModel, nil: u64) -> Option<u64> {
    let (mut first_begun, mut first_done) = (BTreeMap::new(), BTreeMap::new());
    for one in history.operations() {
        let (KvOp::Write { key, value } | KvOp::Cas { key, value, .. }) = one.op else { continue };
        if matches!(one.outcome, Outcome::Fail(_) | Outcome::Ok(KvRet::Swapped(false))) {
            continue;
        }
        first_begun.entry((key, value)).or_insert(one.invoked);
        if let Some(completed) = one.completed.filter(|_| one.outcome.ok().is_some()) {
            let first = first_done.entry(key).or_insert(completed);
            *first = completed.min(*first);
        }
    }
    history.operations().iter().find_map(|one| {
        let (key, value) = match (one.op, one.outcome.ok()?) {
            (KvOp::Read { key }, &KvRet::Value(value)) => (key, value?),
            (KvOp::Cas { key, expect, .. }, KvRet::Swapped(true)) => (key, expect),
            _ => return None,
        };
        let is_other = |begun: &&_| **begun != one.invoked;
        let is_written =
            first_begun.get(&(key, value)).filter(is_other).is_some_and(|&begun| Some(begun) < one.completed);
        let is_replaced =
            model == HistoryModel::Kv && first_done.get(&key).is_some_and(|&done| done < one.invoked);
        (value != nil && !is_written && !is_replaced).then_some(value)
    })
}

/// Registers that begin with a value.
struct BeginningWith(u64);

impl Model for BeginningWith {
    type Op = KvOp;
    type Ret = KvRet;
    type State = Option<u64>;
    type Key = u64;

    fn key(&self, op: &KvOp) -> u64 {
        op.key()
    }

    fn initial(&self, _key: &u64) -> Option<u64> {
        Some(self.0)
    }

    fn step(&self, state: &Option<u64>, op: &KvOp, ret: Option<&KvRet>) -> Option<Option<u64>> {
        KvModel.step(state, op, ret)
    }

    fn effect(&self, op: &KvOp, ret: Option<&KvRet>) -> Effect {
        KvModel.effect(op, ret)
    }
}
