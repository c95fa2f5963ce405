//! What has happened so far: counts, the digest, the history of the clients, and when nodes were down or became leader.

use std::ops::{Deref, DerefMut};

use stormglass_availability::{Down, Leadership, LeadershipChange};
use stormglass_core::cluster::Cluster;
use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::id::{ClientId, NodeId, ProcessId};
use stormglass_core::random::{CausalId, Seed};
use stormglass_core::system::{Role, System};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::engine::{Digest, Run, Stats};

use crate::compiled_once::CompiledOnce;
use crate::digest::RollingDigest;
use crate::role_changes::RoleChanges;

#[derive(Clone)]
pub(crate) struct Ledger<S: System> {
    history: History<S::Op, S::Ret>,
    books: CompiledOnce<Books>,
}

/// The part that does not depend on the system.
#[derive(Clone)]
pub(crate) struct Books {
    digest: RollingDigest,
    stats: Stats,
    /// The node whose message a client processes in the current step.
    server: Option<NodeId>,
    /// The number of client processes so far, which is also the id of the next one.
    processes: u64,
    downs: Vec<Down>,
    leadership: Vec<Leadership>,
    /// The last known role of each node.
    roles: Vec<Role>,
    pub(crate) role_changes: RoleChanges,
}

impl<S: System> Ledger<S> {
    pub(crate) fn new(seed: Seed, cluster: &Cluster, operations: usize) -> Ledger<S> {
        Ledger { history: History::with_capacity(operations), books: CompiledOnce(Books::new(seed, cluster)) }
    }

    pub(crate) const fn history(&self) -> &History<S::Op, S::Ret> {
        &self.history
    }

    pub(crate) fn invoke(
        &mut self,
        process: ProcessId,
        client: ClientId,
        op: S::Op,
        now: Time,
    ) -> OperationId {
        self.history.invoke(process, client, op, now)
    }

    pub(crate) fn complete(&mut self, operation: OperationId, outcome: Outcome<S::Ret>, now: Time) {
        self.books.0.digest.add(&outcome);
        self.history.complete(operation, outcome, self.books.0.server, now);
    }

    /// The result of the run, without what the ledger does not contain.
    pub(crate) fn into_run(mut self, ended: Time) -> Run<S::Op, S::Ret> {
        self.books.0.digest.add(&self.books.0.stats.sent);
        Run {
            history: self.history,
            verdicts: Vec::new(),
            digest: self.books.0.digest.finish(),
            stats: Stats { ended, ..self.books.0.stats },
            injected_faults: Vec::new(),
            beyond_budget: None,
            figures: Vec::new(),
            counts: Default::default(),
            downs: self.books.0.downs,
            leadership: self.books.0.leadership,
            recovery: None,
            trace: None,
        }
    }
}

impl<S: System> Deref for Ledger<S> {
    type Target = Books;

    #[inline(always)]
    fn deref(&self) -> &Books {
        &self.books
    }
}

impl<S: System> DerefMut for Ledger<S> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut Books {
        &mut self.books
    }
}

impl Books {
    fn new(seed: Seed, cluster: &Cluster) -> Books {
        Books {
            digest: RollingDigest::new(seed, cluster.len()),
            stats: Stats::default(),
            server: None,
            processes: cluster.clients().count() as u64,
            downs: Vec::new(),
            leadership: Vec::new(),
            roles: vec![Role::MEMBER; cluster.nodes().len()],
            role_changes: RoleChanges::default(),
        }
    }

    /// Counts an event and adds it to the digest.
    #[inline(always)]
    pub(crate) fn add_event(&mut self, host: u32, id: CausalId, now: Time) {
        self.stats.events += 1;
        self.digest.add_event(host, id, now);
    }

    /// Adds the digest of a node or client to that of the run.
    pub(crate) fn add_digest(&mut self, digest: u64) {
        self.digest.add(&digest);
    }

    #[inline(always)]
    pub(crate) const fn stats(&self) -> &Stats {
        &self.stats
    }

    #[inline(always)]
    pub(crate) const fn stats_mut(&mut self) -> &mut Stats {
        &mut self.stats
    }

    pub(crate) fn digest(&self) -> Digest {
        self.digest.finish()
    }

    /// Sets the node whose message a client processes in the current step. It is recorded for the operations that complete.
    #[inline]
    pub(crate) const fn set_server(&mut self, server: Option<NodeId>) {
        self.server = server;
    }

    /// The id of a new client process. A client needs one after each operation with an unknown outcome.
    pub(crate) fn new_process(&mut self) -> ProcessId {
        self.processes += 1;
        ProcessId(self.processes - 1)
    }

    pub(crate) fn node_crashed(&mut self, host: u32, node: NodeId, now: Time) {
        self.stats.crashes += 1;
        self.downs.push(Down { node, from: now, until: None });
        self.roles[host as usize] = Role::MEMBER;
    }

    /// Returns how long the node was down.
    pub(crate) fn node_restarted(&mut self, node: NodeId, now: Time) -> Duration {
        let Some(down) = self.downs.iter_mut().rfind(|down| down.node == node) else { return Duration::ZERO };
        down.until = Some(now);
        now.since(down.from)
    }

    /// A quick test that compares only the addresses of the names, so it can be `false` for an equal role.
    #[inline(always)]
    pub(crate) fn surely_has_role(&self, host: usize, role: Role) -> bool {
        std::ptr::eq(self.roles[host].0, role.0)
    }

    /// Records the role of a node. Returns `true` if it has changed.
    #[inline]
    pub(crate) fn update_role(&mut self, host: usize, node: NodeId, role: Role, now: Time) -> bool {
        let before = std::mem::replace(&mut self.roles[host], role);
        // Equal addresses save the comparison of the names.
        if std::ptr::eq(before.0, role.0) || before == role {
            return false;
        }
        self.role_changes.add(host, role, now);
        if before == Role::LEADER {
            self.leadership.push(Leadership { at: now, what: LeadershipChange::SteppedDown(node) });
        }
        let what = match role {
            Role::LEADER => LeadershipChange::BecameLeader(node),
            Role::CANDIDATE => LeadershipChange::SuspectedLoss(node),
            _ => return true,
        };
        self.leadership.push(Leadership { at: now, what });
        true
    }

    pub(crate) fn last_election(&self) -> Option<Time> {
        self.leadership
            .iter()
            .rfind(|it| matches!(it.what, LeadershipChange::BecameLeader(_)))
            .map(|it| it.at)
    }

    /// The node that became leader last.
    pub(crate) fn last_leader(&self) -> Option<NodeId> {
        self.leadership.iter().rev().find_map(|leadership| match leadership.what {
            LeadershipChange::BecameLeader(node) => Some(node),
            LeadershipChange::SuspectedLoss(_) | LeadershipChange::SteppedDown(_) => None,
        })
    }
}
