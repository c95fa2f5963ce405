//! A server becomes leader: it executes phase 1 for "infinitely many instances" at once (§3).
//!
//! A server tries this after it has heard nothing from a leader for a random time. Safety needs no elections: several servers may believe
//! that they lead, and their ballots decide. But two servers that keep raising their ballots could block each other forever (§2.4). So
//! acceptors ignore other candidates while they hear from a leader, and a leader without a majority steps down.

use std::mem;

use stormglass_kit::Votes;

use super::conditions;
use super::prelude::*;

/// The promises that a candidate has received.
#[derive(Clone, Debug)]
pub(super) struct TakeOver<C> {
    pub(super) ballot: Ballot,
    pub(super) promises: Votes,
    /// In each instance, the proposal with the highest ballot that an acceptor has reported.
    accepted: SortedMap<Index, Proposal<C>>,
}

impl<M: StateMachine> Replica<M> {
    /// Restarts the election timer with a new random timeout.
    pub(super) fn reset_election_timer(&mut self, cx: &mut impl Cx<M>) {
        let settings = &self.setup.settings;
        let (min, max) = (settings.election_timeout_min, settings.election_timeout_max);
        self.contact = cx.elapsed();
        let timeout = cx.rng().between(min.as_nanos(), max.as_nanos());
        cx.set_timer(Timer::Election, Duration::from_nanos(timeout));
    }

    /// Phase 1a. The requests are sent when the server has promised its own ballot on disk. Otherwise it could forget the ballot in a
    /// crash, and use it again with other commands.
    pub(super) fn take_over(&mut self, cx: &mut impl Cx<M>) {
        if !self.acceptors().contains(&self.me) {
            return self.hand_over(cx);
        }
        let ballot = self.acceptor.memory.promised.next(self.me);
        tracing::debug!(?ballot, "takes over");
        self.leader = None;
        self.role =
            RoleState::Candidate(TakeOver { ballot, promises: Votes::default(), accepted: SortedMap::new() });
        self.reset_election_timer(cx);
        self.acceptor.promise(ballot);
        let first = self.acceptor.memory.chosen.next();
        for &acceptor in self.learner.configurations.at(first) {
            self.acceptor.outbox.send(acceptor, Message::Prepare { ballot, first });
        }
    }

    /// Whether this server knows a live leader other than the candidate.
    pub(super) fn has_live_leader(&self, candidate: NodeId, cx: &impl Cx<M>) -> bool {
        let silence = cx.elapsed().since(self.contact);
        match self.leader {
            None => false,
            Some(leader) if leader == self.me => true,
            Some(leader) => leader != candidate && silence < self.setup.settings.election_timeout_min,
        }
    }

    pub(super) fn on_promise(
        &mut self,
        acceptor: NodeId,
        ballot: Ballot,
        accepted: &Entries<(Index, Proposal<M::Command>)>,
        cx: &mut impl Cx<M>,
    ) {
        let (me, majority, setup) = (self.me, self.majority(), self.setup);
        let RoleState::Candidate(take_over) = &mut self.role else { return };
        if ballot != take_over.ballot {
            return;
        }
        if acceptor == me || !setup.has(MultiPaxosBug::OwnLogOnly) {
            for &(index, proposal) in accepted.as_slice() {
                let highest = take_over.accepted.entry(index).or_insert(proposal);
                if proposal.command != highest.command {
                    cx.sometimes(conditions::COMMANDS_DIFFER, true);
                }
                if proposal.ballot > highest.ballot {
                    *highest = proposal;
                }
            }
        }
        if take_over.promises.add(acceptor, false) >= majority {
            self.lead(cx);
        }
    }

    /// A majority has promised. The leader proposes again what may have been chosen: in each instance "the value of the highest-numbered
    /// proposal among the responses". It fills the gaps with no-ops, so that the state machine can execute the commands after them (§3).
    fn lead(&mut self, cx: &mut impl Cx<M>) {
        let RoleState::Candidate(take_over) = mem::replace(&mut self.role, RoleState::Follower) else {
            return;
        };
        let chosen = self.acceptor.memory.chosen;
        let last = take_over.accepted.last_key_value().map_or(chosen, |(&index, _)| index);
        let open =
            (chosen.next().0..=last.0).map(|index| self.command_for(Index(index), &take_over)).collect();
        if (chosen.next().0..=last.0).any(|index| !take_over.accepted.contains_key(&Index(index))) {
            cx.sometimes(conditions::GAP_FILLED, true);
        }
        self.become_leader(take_over.ballot, open, cx);
    }

    /// The command that the new leader proposes for an open instance.
    fn command_for(&self, index: Index, take_over: &TakeOver<M::Command>) -> Command<M::Command> {
        let own = &self.acceptor.memory.accepted;
        if self.has(MultiPaxosBug::NoopInOwnGap)
            && !own.contains_key(&index)
            && own.range(index..).next().is_some()
        {
            return Command::Noop;
        }
        take_over.accepted.get(&index).map_or(Command::Noop, |proposal| proposal.command)
    }

    /// Follows a leader, or waits for one.
    pub(super) fn become_follower(&mut self, leader: Option<NodeId>, cx: &mut impl Cx<M>) {
        if let RoleState::Leader(leader) = &self.role {
            tracing::info!(ballot = ?leader.ballot, "stepped down");
            cx.emit(Event::SteppedDown { ballot: leader.ballot });
            cx.cancel_timer(Timer::Heartbeat);
        }
        self.role = RoleState::Follower;
        self.leader = leader;
        self.reset_election_timer(cx);
    }

    /// Handles a message from a leader whose ballot is high enough.
    pub(super) fn follow(&mut self, leader: NodeId, cx: &mut impl Cx<M>) {
        if leader != self.me {
            self.become_follower(Some(leader), cx);
        }
    }

    /// An acceptor has promised a higher ballot. The server promises it, too, so that its own next ballot is higher. A leader takes over
    /// again at once: its followers still prefer it. A candidate waits, so that others can lead.
    pub(super) fn on_refused(&mut self, promised: Ballot, cx: &mut impl Cx<M>) {
        if promised <= self.acceptor.memory.promised || matches!(self.role, RoleState::Follower) {
            return;
        }
        self.acceptor.promise(promised);
        match &mut self.role {
            RoleState::Leader(leader) if self.setup.has(MultiPaxosBug::SkipPhase1) => {
                leader.ballot = promised.next(self.me);
            }
            RoleState::Leader(_) => {
                self.become_follower(None, cx);
                self.take_over(cx);
            }
            _ => self.become_follower(None, cx),
        }
    }
}
