//! A state machine that follows a log.

use stormglass_core::context::Context;
use stormglass_kit::monitors::StateAt;
use stormglass_kit::{Command, Embeds, ExactlyOnce, Index, Protocol, StateMachine};

use super::Log;

/// The state after a prefix of the log.
#[derive(Clone, Debug, Default)]
pub(crate) struct Execution<M: StateMachine> {
    pub(crate) state: ExactlyOnce<M>,
    /// The last entry of the prefix.
    pub(crate) applied: Index,
}

impl<M: StateMachine> Execution<M> {
    /// The next command to apply; `None` after `last`, and at the end of the log.
    #[inline]
    pub(crate) fn next(&self, log: &Log<M::Command>, last: Index) -> Option<Command<M::Command>> {
        if self.applied >= last {
            return None;
        }
        log.entry(self.applied.next()).map(|entry| entry.command)
    }

    /// Applies the next command. Returns the answer for its client, if one waits for it.
    pub(crate) fn apply(&mut self, command: Command<M::Command>) -> Option<M::Answer> {
        self.applied = self.applied.next();
        self.state.apply(self.applied, command)
    }

    /// Applies the next command, which is committed, and reports it to the embedding system. `notice` makes the message for a notice of
    /// the state machine, if this node is the one that sends it.
    pub(crate) fn commit<P: Protocol<Machine = M>, S: Embeds<P>>(
        &mut self,
        command: Command<M::Command>,
        notice: impl Fn(M::Answer) -> Option<P::Message>,
        cx: &mut Context<'_, S>,
    ) -> Option<M::Answer> {
        let answer = self.apply(command);
        if self.state.executed() {
            let notices = self.state.machine().notices();
            if let Some(event) = S::executed(self.applied, command, answer, notices) {
                cx.emit(event);
            }
            for &(to, answer) in notices {
                if let Some(message) = notice(answer) {
                    cx.send(to, S::message(message));
                }
            }
        }
        answer
    }

    /// The digests of the prefix and of the state, for monitors.
    pub(crate) fn digests(&self, log: &Log<M::Command>) -> StateAt {
        StateAt {
            index: self.applied,
            log: log.digest(self.applied).unwrap_or_default(),
            state: self.state.digest(),
        }
    }
}
