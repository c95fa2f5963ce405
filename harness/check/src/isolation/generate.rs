//! Random histories of transactions: from a store with a given isolation level, or with one thing changed.
//!
//! The store is small but real: it keeps all versions of every key with their commits, so a transaction can read any
//! snapshot. All randomness comes from [`Draws`], so the same seed gives the same history. A changed history may still
//! be correct; the checker decides that.

use std::fmt::Debug;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::id::{ClientId, ProcessId};
use stormglass_core::op::txn::{ListOp, Reads, RegisterOp, Txn};
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::Time;

/// The result of a read, which also determines the kind of object: a list or a register.
pub trait Value: Clone + PartialEq + Debug {
    /// One step of a transaction.
    type Step: Copy + Debug;
    /// The step that reads `key`.
    fn read(key: u64) -> Self::Step;
    /// The step that writes `value` to `key`.
    fn write(key: u64, value: u64) -> Self::Step;
    /// The key of a step, and the value if the step is a write.
    fn parts(step: Self::Step) -> (u64, Option<u64>);
    /// The result of a read of a key to which these values were written.
    fn shown(written: &[u64]) -> Self;
}

impl Value for Vec<u64> {
    type Step = ListOp;
    fn read(key: u64) -> ListOp {
        ListOp::Read { key }
    }
    fn write(key: u64, value: u64) -> ListOp {
        ListOp::Append { key, value }
    }
    fn parts(step: ListOp) -> (u64, Option<u64>) {
        match step {
            ListOp::Read { key } => (key, None),
            ListOp::Append { key, value } => (key, Some(value)),
        }
    }
    fn shown(written: &[u64]) -> Vec<u64> {
        written.to_vec()
    }
}

impl Value for Option<u64> {
    type Step = RegisterOp;
    fn read(key: u64) -> RegisterOp {
        RegisterOp::Read { key }
    }
    fn write(key: u64, value: u64) -> RegisterOp {
        RegisterOp::Write { key, value }
    }
    fn parts(step: RegisterOp) -> (u64, Option<u64>) {
        match step {
            RegisterOp::Read { key } => (key, None),
            RegisterOp::Write { key, value } => (key, Some(value)),
        }
    }
    fn shown(written: &[u64]) -> Option<u64> {
        written.last().copied()
    }
}

/// The isolation level of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoreIsolation {
    /// Each transaction takes effect at one instant between its invocation and its completion: strict serializability.
    Strict,
    /// Each transaction reads the state at its invocation. It commits if its keys were not written since: strong
    /// snapshot isolation.
    Snapshot,
    /// Each step takes effect on its own: no isolation.
    Nothing,
}

/// The shape of a random history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// Number of clients. Each has at most one transaction in flight.
    pub clients: u32,
    /// Number of transactions.
    pub transactions: usize,
    /// Number of keys in use at the same time.
    pub keys: u64,
    /// After this many writes, a new key replaces the old one.
    pub writes_per_key: u64,
    /// The maximum number of steps of a transaction. The minimum is one.
    pub longest: u64,
    /// The share of transactions with an unknown outcome. Such a transaction may or may not take effect.
    pub unknown: Ratio,
    /// The share of transactions that fail.
    pub failed: Ratio,
    /// The isolation level of the store.
    pub isolation: StoreIsolation,
}

/// An invocation or a completion.
#[derive(Clone, Debug)]
enum Event<V: Value> {
    Invoke { client: u32, steps: Vec<V::Step> },
    Complete { transaction: usize, outcome: Outcome<Reads<V>> },
}

/// A random execution. It can be changed before it becomes a [`History`].
#[derive(Clone, Debug)]
pub struct Execution<V: Value> {
    events: Vec<Event<V>>,
}

/// A transaction in flight.
struct Running<V: Value> {
    transaction: usize,
    steps: Vec<V::Step>,
    /// The commit whose state it reads, under [`StoreIsolation::Snapshot`].
    snapshot: u64,
    /// The results so far, under [`StoreIsolation::Nothing`].
    reads: Vec<V>,
}

/// What a client is doing.
enum ClientState<V: Value> {
    Idle,
    Running(Running<V>),
    /// The transaction has finished, but its client has not yet received the outcome.
    Done(usize, Outcome<Reads<V>>),
}

/// All versions of a key.
#[derive(Default)]
struct Key {
    values: Vec<u64>,
    /// The commit that wrote each value.
    commits: Vec<u64>,
}

struct Store {
    keys: Vec<Key>,
    /// The keys in use, and how many values were assigned to each.
    live: Vec<(u64, u64)>,
    commits: u64,
}

impl Store {
    fn new(keys: u64) -> Store {
        Store {
            keys: (0..keys).map(|_| Key::default()).collect(),
            live: (0..keys).map(|key| (key, 0)).collect(),
            commits: 0,
        }
    }

    /// Draws the steps of a new transaction. Replaces a key after its last write.
    fn steps<V: Value>(&mut self, shape: &Shape, draws: &mut Draws) -> Vec<V::Step> {
        let count = 1 + draws.below(shape.longest);
        let step = |_| {
            let slot = draws.below(self.live.len() as u64) as usize;
            let (key, assigned) = self.live[slot];
            if draws.below(2) == 0 {
                return V::read(key);
            }
            self.live[slot].1 += 1;
            if assigned + 1 >= shape.writes_per_key {
                self.live[slot] = (self.keys.len() as u64, 0);
                self.keys.push(Key::default());
            }
            V::write(key, assigned + 1)
        };
        (0..count).map(step).collect()
    }

    /// The results of a transaction's reads, as of a commit.
    fn read<V: Value>(&self, steps: &[V::Step], as_of: u64) -> Vec<V> {
        let mut reads = Vec::new();
        for (index, &step) in steps.iter().enumerate() {
            let (key, None) = V::parts(step) else { continue };
            let Key { values, commits } = &self.keys[key as usize];
            let visible = &values[..commits.partition_point(|&commit| commit <= as_of)];
            let own: Vec<u64> = steps[..index]
                .iter()
                .filter_map(|&step| V::parts(step).1.filter(|_| V::parts(step).0 == key))
                .collect();
            reads.push(match own.is_empty() {
                true => V::shown(visible),
                false => V::shown(&[visible, &own[..]].concat()),
            });
        }
        reads
    }

    /// Commits the writes of a transaction, unless another one wrote one of its keys after `as_of`.
    fn write<V: Value>(&mut self, steps: &[V::Step], as_of: u64) -> bool {
        let writes =
            || steps.iter().map(|&step| V::parts(step)).filter_map(|(key, value)| Some((key, value?)));
        let is_newer = |key: u64| self.keys[key as usize].commits.last().is_some_and(|&last| last > as_of);
        if writes().any(|(key, _)| is_newer(key)) {
            return false;
        }
        self.commits += 1;
        for (key, value) in writes() {
            self.keys[key as usize].values.push(value);
            self.keys[key as usize].commits.push(self.commits);
        }
        true
    }
}

impl<V: Value> Execution<V> {
    /// Runs `shape.transactions` transactions of concurrent clients on a store with the isolation level
    /// `shape.isolation`.
    pub fn new(shape: Shape, draws: &mut Draws) -> Execution<V> {
        let mut run = Execution { events: Vec::with_capacity(2 * shape.transactions) };
        let mut store = Store::new(shape.keys);
        let mut clients: Vec<ClientState<V>> = (0..shape.clients).map(|_| ClientState::Idle).collect();
        // Transactions that take effect after their clients have given up.
        let mut late: Vec<Vec<V::Step>> = Vec::new();
        let (mut invoked, mut completed) = (0, 0);
        while completed < shape.transactions {
            let client = draws.below(u64::from(shape.clients)) as usize;
            clients[client] = match std::mem::replace(&mut clients[client], ClientState::Idle) {
                ClientState::Idle if invoked == shape.transactions => ClientState::Idle,
                ClientState::Idle => {
                    let steps: Vec<V::Step> = store.steps::<V>(&shape, draws);
                    run.events.push(Event::Invoke { client: client as u32, steps: steps.clone() });
                    invoked += 1;
                    let (transaction, snapshot) = (invoked - 1, store.commits);
                    ClientState::Running(Running { transaction, steps, snapshot, reads: Vec::new() })
                }
                ClientState::Running(running) => work(running, &shape, &mut store, &mut late, draws),
                ClientState::Done(transaction, outcome) => {
                    run.events.push(Event::Complete { transaction, outcome });
                    completed += 1;
                    ClientState::Idle
                }
            };
            if !late.is_empty() && draws.below(16) == 0 {
                let steps = late.swap_remove(draws.below(late.len() as u64) as usize);
                store.write::<V>(&steps, u64::MAX);
            }
        }
        run
    }

    /// The history. Consecutive invocations and completions are one millisecond apart.
    #[must_use]
    pub fn history(&self) -> History<Txn<V::Step>, Reads<V>> {
        let mut history = History::new();
        let mut processes = 0;
        let mut process_of = std::collections::BTreeMap::new();
        let mut clients = Vec::new();
        for (moment, event) in self.events.iter().enumerate() {
            let at = Time::from_nanos(moment as u64 * 1_000_000);
            match event {
                Event::Invoke { client, steps } => {
                    let process = *process_of.entry(*client).or_insert_with(|| {
                        processes += 1;
                        processes - 1
                    });
                    clients.push(*client);
                    history.invoke(ProcessId(process), ClientId(*client), Txn(steps.clone()), at);
                }
                Event::Complete { transaction, outcome } => {
                    if matches!(outcome, Outcome::Info(_)) {
                        process_of.remove(&clients[*transaction]);
                    }
                    history.complete(OperationId(*transaction), outcome.clone(), None, at);
                }
            }
        }
        history
    }

    /// Changes one thing: a read returns the result of another read, or a successful transaction fails or completes
    /// earlier. Returns whether it found something to change.
    pub fn mutate(&mut self, draws: &mut Draws) -> bool {
        (0..32).any(|_| self.try_to_mutate(draws))
    }

    fn try_to_mutate(&mut self, draws: &mut Draws) -> bool {
        let count = self.events.len() as u64;
        let (one, other) = (draws.below(count) as usize, draws.below(count) as usize);
        let shown = match &self.events[other] {
            Event::Complete { outcome: Outcome::Ok(reads), .. } => {
                reads.0.get(draws.below(1 + reads.0.len() as u64) as usize).cloned()
            }
            _ => None,
        };
        let Event::Complete { transaction, outcome } = &mut self.events[one] else { return false };
        let Outcome::Ok(reads) = outcome else { return false };
        match draws.below(8) {
            0 => *outcome = Outcome::Fail("refused".into()),
            1 | 2 => {
                let transaction = *transaction;
                let is_invoked = |event: &Event<V>| matches!(event, Event::Invoke { .. });
                let invocations = (0..one).filter(|&index| is_invoked(&self.events[index]));
                let Some(begin) = invocations.into_iter().nth(transaction) else { return false };
                let event = self.events.remove(one);
                self.events.insert(begin + 1, event);
            }
            _ => {
                let slot = draws.below(1 + reads.0.len() as u64) as usize;
                match (reads.0.get_mut(slot), shown) {
                    (Some(read), Some(shown)) if *read != shown => *read = shown,
                    _ => return false,
                }
            }
        }
        true
    }
}

/// Executes the next part of a transaction.
fn work<V: Value>(
    mut running: Running<V>,
    shape: &Shape,
    store: &mut Store,
    late: &mut Vec<Vec<V::Step>>,
    draws: &mut Draws,
) -> ClientState<V> {
    let Running { transaction, steps, snapshot, .. } = &running;
    let transaction = *transaction;
    if draws.chance(shape.failed) {
        return ClientState::Done(transaction, Outcome::Fail("refused".into()));
    }
    if draws.chance(shape.unknown) {
        match draws.below(3) {
            0 => {}
            1 => drop(store.write::<V>(steps, store.commits)),
            _ if shape.isolation == StoreIsolation::Strict => late.push(steps.clone()),
            _ => {}
        }
        return ClientState::Done(transaction, Outcome::Info("timed out".into()));
    }
    match shape.isolation {
        StoreIsolation::Strict => {
            let reads = store.read(steps, store.commits);
            store.write::<V>(steps, store.commits);
            ClientState::Done(transaction, Outcome::Ok(Reads(reads)))
        }
        StoreIsolation::Snapshot => {
            let reads = store.read(steps, *snapshot);
            match store.write::<V>(steps, *snapshot) {
                true => ClientState::Done(transaction, Outcome::Ok(Reads(reads))),
                false => ClientState::Done(transaction, Outcome::Fail("conflict".into())),
            }
        }
        StoreIsolation::Nothing => {
            let step = [running.steps.remove(0)];
            running.reads.extend(store.read::<V>(&step, store.commits));
            store.write::<V>(&step, store.commits);
            match running.steps.is_empty() {
                true => ClientState::Done(transaction, Outcome::Ok(Reads(running.reads))),
                false => ClientState::Running(running),
            }
        }
    }
}
