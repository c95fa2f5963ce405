//! The timeouts of the coordinator: it repeats messages that were not answered, and aborts transactions that lack votes.

use stormglass_core::context::Context;
use stormglass_core::system::Awaited;
use stormglass_core::time::Duration;

use super::{Coordinator, Running};
use crate::bank::{Decision, ParticipantSet, Refusal, Timer};
use crate::two_phase_commit::TwoPhaseCommit;
use crate::two_phase_commit::bugs::CommitBug;
use crate::two_phase_commit::conditions;
use crate::two_phase_commit::types::TxnId;

/// PREPARE is sent up to this many times before the coordinator gives up on a vote.
const PREPARES: u64 = 3;

impl Coordinator {
    pub(in crate::two_phase_commit) fn on_timer(
        &mut self,
        timer: Timer,
        cx: &mut Context<'_, TwoPhaseCommit>,
    ) {
        if timer == Timer::Tick {
            self.ticking = false;
            self.give_up_on_votes(cx);
            self.repeat_prepares(cx);
            // Before that, a commit that was read after a restart may be in the page cache alone.
            if self.ready {
                self.repeat_commits(cx);
            }
        }
        self.advance(cx);
    }

    /// Sets the timer while there is something to wait for. A running timer is not restarted, because steady traffic
    /// would delay it forever.
    pub(super) fn keep_ticking(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let idle = self.running.is_empty() && self.committed.is_empty();
        if !self.ticking && !idle {
            self.ticking = true;
            cx.set_timer(Timer::Tick, self.tick());
        }
    }

    /// The interval between checks. It makes a timeout at most a quarter late.
    fn tick(&self) -> Duration {
        let settings = self.bank.settings();
        settings.vote_timeout.min(settings.resend_interval) / 4
    }

    fn give_up_on_votes(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let is_early = self.running.values().any(|running| !running.deciding)
            && cx.buggify(conditions::EARLY_VOTE_TIMEOUT);
        let patience = if is_early { Duration::ZERO } else { self.bank.settings().vote_timeout };
        let now = cx.elapsed();
        let late =
            |(_, running): &(&TxnId, &Running)| !running.deciding && now.since(running.since) >= patience;
        let late: Vec<TxnId> = self.running.iter().filter(late).map(|(&txn, _)| txn).collect();
        for txn in late {
            if self.bank.has(CommitBug::SilenceIsYes) {
                self.decide_commit(txn, cx);
            } else {
                self.abort(txn, Refusal::Busy, cx);
            }
        }
    }

    /// Repeats PREPARE to participants that have not voted. One lost message would otherwise keep the accounts locked
    /// until the timeout, and all other transactions that need them would be aborted.
    fn repeat_prepares(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let (now, interval) = (cx.elapsed(), self.bank.settings().vote_timeout / PREPARES);
        let late = |one: &Running| !one.deciding && now.since(one.prepared) >= interval;
        for (txn, running) in self.running.iter_mut().filter(|(_, one)| late(one)) {
            running.prepared = now;
            running.send_prepare(*txn, &self.placement, cx);
        }
    }

    fn repeat_commits(&mut self, cx: &mut Context<'_, TwoPhaseCommit>) {
        let (now, interval) = (cx.elapsed(), self.bank.settings().resend_interval);
        let mut due = Vec::new();
        for (&txn, committed) in &mut self.committed {
            if now.since(committed.sent) >= interval {
                committed.sent = now;
                due.push((txn, committed.unacknowledged));
            }
        }
        for (txn, unacknowledged) in due {
            self.send_outcome(txn, unacknowledged, Decision::Commit, cx);
        }
    }

    pub(in crate::two_phase_commit) fn awaits(&self) -> Option<Awaited> {
        let votes = self.running.iter().min_by_key(|(_, running)| running.since).map(|(txn, running)| {
            let missing = ParticipantSet(running.participants.0 & !running.yes.0);
            let what = match running.deciding {
                true => format!("its own disk to hold the commit of {txn}"),
                false => format!("votes on {txn} of {}", self.names_of(missing)),
            };
            Awaited { what, since: running.since }
        });
        let acknowledgement = || {
            let (txn, committed) = self.committed.first_key_value()?;
            let from = self.names_of(committed.unacknowledged);
            Some(Awaited { what: format!("acknowledgements of {txn} by {from}"), since: committed.sent })
        };
        votes.or_else(acknowledgement)
    }

    fn names_of(&self, set: ParticipantSet) -> String {
        let names: Vec<String> = self.placement.participants(set).map(|name| name.to_string()).collect();
        names.join(" and ")
    }
}
