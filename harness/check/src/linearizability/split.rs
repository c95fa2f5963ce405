//! Splits a history into one subhistory per key.

use stormglass_core::history::{History, Operation, Outcome};
use stormglass_core::numbered::{sort_by, sort_by_number};

use crate::linearizability::model::{Effect, Model, OperationOf};
use crate::linearizability::subhistory::{Event, PENDING, Schedule, Subhistory};
use crate::linearizability::zones::Keys;

/// The subhistories of all operations that `wanted` selects, sorted by key; or the reason why the history is
/// malformed.
pub(crate) fn split<'a, M: Model>(
    model: &M,
    history: &'a History<M::Op, M::Ret>,
    wanted: impl Fn(usize) -> bool,
) -> Result<Vec<Subhistory<'a, M>>, String> {
    let operations = history.operations();
    let span = |index: usize| Ok(span(index, &operations[index])?.filter(|_| wanted(index)));
    let events = sequence(operations.len(), Moments::new(operations).as_ref(), &span)?;
    let mut keys: Keys<M::Key> = Keys::new();
    let mut subhistories: Vec<Subhistory<'a, M>> = Vec::new();
    let mut places = vec![(0, PENDING); operations.len()];
    for event in events {
        let index = event.index() as usize;
        if event.is_return() {
            let (subhistory, place): (u32, u32) = places[index];
            subhistories[subhistory as usize].ret(place);
            continue;
        }
        let operation = &operations[index];
        let has_result = operation.outcome.ok().is_some();
        if !has_result && model.effect(&operation.op, None) == Effect::ReadOnly {
            continue;
        }
        let subhistory = keys.number(model.key(&operation.op));
        if subhistory as usize == subhistories.len() {
            subhistories.push(Subhistory::new(keys.all[subhistory as usize].clone(), operations));
        }
        places[index] = (subhistory, subhistories[subhistory as usize].call(index, has_result));
    }
    sort_by(&mut subhistories, |a, b| a.key.cmp(&b.key));
    Ok(subhistories)
}

/// The subhistory of these operations. They have the same key, did not fail, and are in order of invocation.
pub(crate) fn subhistory_of<'a, M: Model>(
    model: &M,
    operations: &'a [OperationOf<M>],
    ids: &[u32],
) -> Result<Subhistory<'a, M>, String> {
    let first = ids.first().ok_or("no operations")?;
    let mut subhistory = Subhistory::new(model.key(&operations[*first as usize].op), operations);
    let span = |id: usize| span(id, &operations[id]);
    fill(&mut subhistory, ids, &span, &|id| operations[id].outcome.ok().is_some())?;
    Ok(subhistory)
}

fn fill(
    schedule: &mut Schedule,
    ids: &[u32],
    span: &dyn Fn(usize) -> Result<Option<Span>, String>,
    has_result: &dyn Fn(usize) -> bool,
) -> Result<(), String> {
    let mut events: Vec<(u64, Event)> = Vec::new();
    for (place, &id) in ids.iter().enumerate() {
        let (invoked, returned) = span(id as usize)?.ok_or("a failed operation")?;
        events.push((invoked, Event::call(place as u32)));
        events.extend(returned.map(|rank| (rank, Event::ret(place as u32))));
    }
    sort_by_number(&mut events, |&(rank, _)| rank);
    for (_, event) in events {
        let id = ids[event.index() as usize] as usize;
        if event.is_return() {
            schedule.ret(event.index());
        } else {
            schedule.call(id, has_result(id));
        }
    }
    Ok(())
}

/// The ranks of an operation's invocation and return.
pub(crate) type Span = (u64, Option<u64>);

/// The ranks of an operation's invocation and return; `None` for a failed operation.
pub(crate) fn span<O, R>(index: usize, operation: &Operation<O, R>) -> Result<Option<Span>, String> {
    let invoked = operation.invoked.rank;
    match (&operation.outcome, operation.completed) {
        (_, Some(completed)) if completed.rank <= invoked => {
            Err(format!("operation {index} completes before its invocation: the history is malformed"))
        }
        (Outcome::Ok(_), None) => {
            Err(format!("operation {index} is ok but has no completion: the history is malformed"))
        }
        (Outcome::Ok(_), Some(completed)) => Ok(Some((invoked, Some(completed.rank)))),
        (Outcome::Fail(_), _) => Ok(None),
        (Outcome::Info(_), _) => Ok(Some((invoked, None))),
    }
}

/// The used ranks of a history. Each rank may be used once.
pub(crate) struct Moments {
    used: Vec<u64>,
    count: usize,
}

impl Moments {
    /// No rank is used yet. Returns `None` if the ranks have large gaps, which no recorded history has.
    pub(crate) fn new<O, R>(operations: &[Operation<O, R>]) -> Option<Moments> {
        let end = |operation: &Operation<O, R>| operation.completed.unwrap_or(operation.invoked).rank;
        let last = operations.iter().map(end).max().unwrap_or(0);
        let count = last as usize + 1;
        (last < 4 * operations.len() as u64 + 64)
            .then(|| Moments { used: vec![0; count.div_ceil(64)], count })
    }

    /// The number of ranks.
    pub(crate) fn count(&self) -> usize {
        self.count
    }

    /// Marks a rank as used. Fails if it was used before.
    #[inline]
    pub(crate) fn mark(&mut self, rank: u64) -> Result<(), String> {
        let (word, bit) = (&mut self.used[rank as usize / 64], 1 << (rank % 64));
        if *word & bit != 0 {
            return Err(twice(rank));
        }
        *word |= bit;
        Ok(())
    }
}

fn twice(rank: u64) -> String {
    format!("two events of the history have rank {rank}: it is malformed")
}

/// The events of operations in real-time order: invocations, and returns with a known outcome. Operations without a
/// `span` are left out.
fn sequence(
    count: usize,
    moments: Option<&Moments>,
    span: &dyn Fn(usize) -> Result<Option<Span>, String>,
) -> Result<Vec<Event>, String> {
    // Recorded histories have dense ranks, so every event has its own slot. Events of other histories are sorted.
    let mut slots = vec![Event::NONE; moments.map_or(0, Moments::count)];
    let mut sparse: Vec<(u64, Event)> = Vec::new();
    for index in 0..count {
        let Some((invoked, returned)) = span(index)? else { continue };
        let call = (invoked, Event::call(index as u32));
        let ret = returned.map(|rank| (rank, Event::ret(index as u32)));
        for (rank, event) in std::iter::once(call).chain(ret) {
            if moments.is_none() {
                sparse.push((rank, event));
            } else if std::mem::replace(&mut slots[rank as usize], event) != Event::NONE {
                return Err(twice(rank));
            }
        }
    }
    if moments.is_some() {
        slots.retain(|&event| event != Event::NONE);
        return Ok(slots);
    }
    sort_by_number(&mut sparse, |&(rank, _)| rank);
    match sparse.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        Some(pair) => Err(twice(pair[0].0)),
        None => Ok(sparse.into_iter().map(|(_, event)| event).collect()),
    }
}
