//! Trimming: a snapshot replaces the instances that a server has executed (Chandra, Griesemer and Redstone, *Paxos Made Live*, §5.5).
//!
//! Each server trims by itself, and does not wait for servers that lag behind. It cannot report a trimmed instance any more, neither to
//! a learner nor in a promise. So it sends its state instead.

use super::conditions;
use super::learner::Learner;
use super::prelude::*;

impl<M: StateMachine> Replica<M> {
    /// Trims if the server has executed enough commands since the last time. After a disk error, the next input tries again.
    pub(super) fn trim<S: Embeds<MultiPaxos<M>>>(&mut self, cx: &mut Context<'_, S>) {
        let after = u64::from(self.setup.settings.snapshot_after);
        let (applied, trimmed) = (self.learner.applied, self.acceptor.memory.trimmed);
        if after > 0
            && applied > trimmed
            && !self.acceptor.outbox.is_replacing()
            && (applied >= trimmed.plus(after) || cx.buggify(conditions::EARLY_SNAPSHOT))
        {
            let _ = self.acceptor.trim(&self.snapshot(), &self.setup, cx);
        }
    }

    /// Sends the current state to a server that lags behind.
    pub(super) fn send_snapshot(&self, to: NodeId, cx: &mut impl Cx<M>) {
        cx.send(to, Message::Snapshot(self.snapshot()));
    }

    /// Installs the state of another server. It results from chosen commands, so the ballot of the sender does not matter. A server that
    /// cannot install it now will ask again.
    pub(super) fn on_snapshot<S: Embeds<MultiPaxos<M>>>(
        &mut self,
        snapshot: &Snapshot,
        cx: &mut Context<'_, S>,
    ) {
        let old = snapshot.index <= self.learner.applied && !self.has(MultiPaxosBug::InstallOldSnapshot);
        if old || matches!(self.role, RoleState::Leader(_)) || self.acceptor.outbox.is_replacing() {
            return;
        }
        if let Some(learner) = Learner::restore(snapshot.state.as_slice())
            && self.acceptor.trim(snapshot, &self.setup, cx).is_ok()
        {
            self.learner = learner;
            cx.sometimes(conditions::SNAPSHOT_INSTALLED, true);
            cx.emit(S::event(Event::Installed { index: snapshot.index, digest: self.learner.digest() }));
            // A candidate has asked for other instances, and perhaps other acceptors.
            self.role = RoleState::Follower;
        }
    }

    fn snapshot(&self) -> Snapshot {
        let mut learner = self.learner.clone();
        if self.has(MultiPaxosBug::SnapshotWithoutSessions) {
            learner.machine = learner.machine.without_sessions();
        }
        if self.has(MultiPaxosBug::SnapshotWithoutAcceptors) {
            learner.configurations = Learner::<M>::new(&self.servers, &self.setup.settings).configurations;
        }
        let state =
            postcard::to_extend(&learner, Vec::new()).expect("a state without borrowed data can be encoded");
        Snapshot { index: learner.applied, state: Entries::new(state.into_iter()) }
    }
}
