//! Locates the violation of a register with unique values: the first return that makes the history illegal.
//!
//! The conflicting clusters are built again, return by return. Until the first conflict all forward zones are
//! disjoint, so each new end of a zone is compared only with its neighbours.

use stormglass_core::history::{History, Outcome};
use stormglass_core::numbered::sort_by_number;

use super::ZoneAnalysis;
use super::clusters::{Cluster, NEVER};
use crate::linearizability::judge::BrokenKey;
use crate::linearizability::model::{Kind, Model, OperationOf, RegisterAccess};
use crate::linearizability::split;

/// A cluster as of some moment.
struct LiveCluster {
    cluster: Cluster,
    /// Its index in the order of first returns, once it has one.
    place: u32,
    /// The operation that writes its value.
    writer: u32,
}

/// A return of an operation on a cluster.
#[derive(Clone, Copy)]
struct Return {
    rank: u64,
    invoked: u32,
    operation: u32,
    cluster: u32,
}

/// The clusters of one key as of some moment.
#[derive(Default)]
struct Zones {
    /// Clusters in order of their first returns.
    clusters: Vec<u32>,
    /// One bit per cluster: whether its zone is forward.
    forward: Vec<u64>,
}

/// The first violation.
struct FirstConflict {
    /// The rank of the return.
    rank: u64,
    key: u32,
    /// The operation that returned.
    returned: u32,
    /// The operations on its value and on the conflicting value.
    ids: Vec<u32>,
}

/// Finds the first return that makes a key illegal.
pub(crate) fn first<'a, M: Model>(
    model: &M,
    history: &'a History<M::Op, M::Ret>,
    survey: &ZoneAnalysis<M::Key>,
) -> Result<BrokenKey<'a, M>, String> {
    let operations = history.operations();
    let FirstConflict { rank, key, returned, ids } = find(model, operations, survey)?;
    // Operations on other values are left out. Each value is written once, so they cannot resolve the conflict.
    let subhistory = split::subhistory_of(model, operations, &ids)?;
    let event = subhistory.indexes().find(|&index| subhistory.id(index).0 == returned as usize);
    let event = event
        .map(|index| subhistory.entries[index as usize].returned)
        .ok_or("the violation has no operation")?;
    let (name, known) = (&survey.keys.all[key as usize], &survey.known[key as usize]);
    let is_before = |operation: &&OperationOf<M>| {
        let completed = operation.completed.is_some_and(|completed| completed.rank < rank);
        completed && operation.outcome.ok().is_some() && model.key(&operation.op) == *name
    };
    let invoked_before = operations.iter().take_while(|operation| operation.invoked.rank < rank);
    Ok(BrokenKey {
        subhistory,
        event,
        before: invoked_before.filter(is_before).count(),
        all: known.operations,
    })
}
/// Replays the returns of the conflicting clusters until two clusters contradict each other.
fn find<M: Model>(
    model: &M,
    operations: &[OperationOf<M>],
    survey: &ZoneAnalysis<M::Key>,
) -> Result<FirstConflict, String> {
    let Kind::Register(access) = model.kind() else { return Err("only registers have zones".to_owned()) };
    let mut live: Vec<LiveCluster> = survey
        .conflicting
        .all
        .iter()
        .map(|&cluster| LiveCluster { cluster, place: NEVER, writer: NEVER })
        .collect();
    let mut returns: Vec<Return> = Vec::new();
    for (index, operation) in operations.iter().enumerate() {
        if matches!(operation.outcome, Outcome::Fail(_)) {
            continue;
        }
        let (value, writes) = match access(&operation.op, operation.outcome.ok()) {
            Some(RegisterAccess::Reads(value)) => (value, false),
            Some(RegisterAccess::Writes(value)) => (value, true),
            _ => continue,
        };
        let Some(key) = survey.keys.find(&model.key(&operation.op)) else { continue };
        let Some(cluster) = survey.conflicting.number(key, value) else { continue };
        if writes {
            live[cluster as usize].cluster.written = moment(operation.invoked.rank);
            live[cluster as usize].writer = index as u32;
        }
        if let (Some(_), Some(end)) = (operation.outcome.ok(), operation.completed) {
            let invoked = moment(operation.invoked.rank);
            returns.push(Return { rank: end.rank, invoked, operation: index as u32, cluster });
        }
    }
    replay(live, returns, survey.keys.all.len())
}

/// Finds the first return after which two clusters contradict each other.
fn replay(
    mut live: Vec<LiveCluster>,
    mut returns: Vec<Return>,
    keys: usize,
) -> Result<FirstConflict, String> {
    sort_by_number(&mut returns, |it| it.rank);
    let mut zones: Vec<Zones> = (0..keys).map(|_| Zones::default()).collect();
    for (number, live) in live.iter_mut().enumerate().filter(|(_, live)| live.cluster.written == 0) {
        zones[live.cluster.key as usize].enter(live, number as u32);
    }
    for &Return { rank, invoked, operation, cluster } in &returns {
        let key = live[cluster as usize].cluster.key;
        let Some(other) = zones[key as usize].pass(&mut live, cluster, invoked, moment(rank)) else {
            continue;
        };
        let both = [cluster, other];
        let of_both = returns.iter().filter(|it| both.contains(&it.cluster));
        let mut ids: Vec<u32> = of_both.map(|it| it.operation).collect();
        ids.extend(both.map(|cluster| live[cluster as usize].writer).iter().filter(|&&it| it != NEVER));
        ids.sort_unstable();
        ids.dedup();
        return Ok(FirstConflict { rank, key, returned: operation, ids });
    }
    Err("the zones of a register contradict each other, but no return causes it".to_owned())
}

/// The moment of a rank. Moment 0 is before everything else.
fn moment(rank: u64) -> u32 {
    rank as u32 + 1
}

impl Zones {
    /// Adds a return. Returns the cluster that now contradicts the operation's cluster, or that cluster if it
    /// contradicts itself.
    fn pass(&mut self, all: &mut [LiveCluster], number: u32, invoked: u32, returned: u32) -> Option<u32> {
        let live = &mut all[number as usize];
        let cluster = &mut live.cluster;
        if cluster.written > returned {
            return Some(number);
        }
        if live.place == NEVER {
            (cluster.first, cluster.last) = (returned, cluster.written);
            self.enter(live, number);
        }
        live.cluster.last = live.cluster.last.max(invoked);
        let (this, place) = (live.cluster, live.place as usize);
        let contradicts = |other: &u32| {
            let other = &all[*other as usize].cluster;
            other.first < this.last && this.first < other.last
        };
        // Of the forward zones that begin earlier, the last one also ends last.
        let before = self.forward_before(place).filter(contradicts);
        if this.first > this.last {
            return before;
        }
        self.forward[place / 64] |= 1 << (place % 64);
        let later = self.clusters[place + 1..]
            .iter()
            .take_while(|&&other| all[other as usize].cluster.first < this.last);
        before.or_else(|| later.copied().find(contradicts))
    }

    /// Adds a cluster. All earlier clusters have an earlier first return.
    fn enter(&mut self, live: &mut LiveCluster, number: u32) {
        live.place = self.clusters.len() as u32;
        self.clusters.push(number);
        self.forward.resize(self.clusters.len().div_ceil(64), 0);
    }

    /// The last cluster before `place` whose zone is forward.
    fn forward_before(&self, place: usize) -> Option<u32> {
        let mut bits = self.forward[place / 64] & ((1 << (place % 64)) - 1);
        let mut word = place / 64;
        while bits == 0 {
            word = word.checked_sub(1)?;
            bits = self.forward[word];
        }
        Some(self.clusters[word * 64 + bits.ilog2() as usize])
    }
}
