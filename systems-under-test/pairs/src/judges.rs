//! The judges of client histories.
//!
//! Each answer has the number of writes before it. This fixes the order of all answered operations, and the judge of linearizability
//! replays them on a single copy of the state machine. It tries every way to fill a gap in the numbers with writes of unknown outcome.
//! There are few, because the writes of a client take effect in order. So the search needs no budget, and always decides.
//!
//! A history does not contain the commands of leaders, which end sessions. But each answer lists the sessions that were open, so the judge
//! ends the others first. When exactly they ended changes no later answer, with one exception: an `Acquire` uses up a token only if its
//! session is still open. If its outcome is unknown, the judge tries both.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use stormglass_core::history::{History, OperationId, Outcome};
use stormglass_core::verdict::{Verdict, Violation};
use stormglass_kit::StateMachine;
use stormglass_state_machines::LockCommand;

use crate::machine::{ABSENT_CLIENT, AnyAnswer, AnyCommand, AnyMachine};

/// The name of the check that clients see a single copy of the state machine.
pub const LINEARIZABLE: &str = "linearizable";
pub(crate) const SESSIONS_EXPIRE: &str = "sessions-expire";

type ClientHistory = History<AnyCommand, AnyAnswer>;

pub(crate) fn linearizable(history: &ClientHistory) -> Verdict {
    let (mut answered, mut unknown) = (Vec::new(), Vec::new());
    for (index, operation) in history.operations().iter().enumerate() {
        match operation.outcome {
            Outcome::Ok(answer) => answered.push((OperationId(index), answer)),
            Outcome::Info(_) if !operation.op.is_read() => unknown.push(OperationId(index)),
            Outcome::Info(_) | Outcome::Fail(_) => {}
        }
    }
    // Between two writes, sessions only end. Equal reads stay in the order of their invocations.
    answered.sort_by_key(|&(id, answer)| {
        (answer.version, !history.operation(id).op.is_read(), Reverse(answer.sessions))
    });
    let (mut replays, mut seen, mut furthest) = (vec![Replay::default()], BTreeSet::new(), None);
    while let Some(mut replay) = replays.pop() {
        let Err(violation) = replay.advance(&answered, history) else { return Verdict::Ok };
        let gap = replay.machine.version < answered[replay.done].1.version;
        if gap && seen.insert((replay.done, replay.machine.digest(), replay.last_writes)) {
            let completed = history.operation(answered[replay.done].0).completed;
            let early = unknown.iter().filter(|&&id| Some(history.operation(id).invoked) < completed);
            early.rev().for_each(|&id| replay.guess(id, history, &mut replays));
        }
        let progress = (replay.done, replay.machine.version);
        if furthest.as_ref().is_none_or(|(most, _)| progress > *most) {
            furthest = Some((progress, violation));
        }
    }
    furthest.expect("the first replay has failed").1.into()
}

/// The first operation of a run opens a session for a client that never sends anything. It must have ended before the last answer.
pub(crate) fn sessions_expire(history: &ClientHistory) -> Verdict {
    match history.operations().iter().rev().find_map(|operation| operation.outcome.ok()) {
        Some(last) if last.sessions & 1 << ABSENT_CLIENT.0 != 0 => {
            let summary = format!("{ABSENT_CLIENT} was always silent, but its session is open at the end");
            Violation::new(SESSIONS_EXPIRE, summary).into()
        }
        _ => Verdict::Ok,
    }
}

/// The single copy after some operations.
#[derive(Clone, Default)]
struct Replay {
    machine: AnyMachine,
    /// How many of them have answers.
    done: usize,
    /// The one that was invoked last.
    newest: Option<OperationId>,
    /// The last write of each client.
    last_writes: [Option<OperationId>; ABSENT_CLIENT.0 as usize],
}

impl Replay {
    /// Replays answered operations, until one does not fit.
    fn advance(
        &mut self,
        answered: &[(OperationId, AnyAnswer)],
        history: &ClientHistory,
    ) -> Result<(), Violation> {
        while let Some(&(id, answer)) = answered.get(self.done) {
            let (operation, newest) = (history.operation(id), self.newest);
            let problem = if answer.version != self.machine.version {
                format!("the writes before it lead to version {}", self.machine.version)
            } else if let Some(newer) = newest.map(|id| history.operation(id))
                && Some(newer.invoked) > operation.completed
            {
                format!("`{}` of {} was invoked afterwards, and saw an earlier state", newer.op, newer.client)
            } else if let expected = self.apply(id, answer.sessions, history)
                && expected != answer
            {
                format!("a single copy answers `{expected}`")
            } else {
                self.done += 1;
                continue;
            };
            let summary = format!("{} saw `{} {answer}`, but {problem}", operation.client, operation.op);
            let operations: Vec<_> = newest.into_iter().chain([id]).collect();
            let at = operations.iter().filter_map(|&id| Some(history.operation(id).completed?.at)).max();
            return Err(Violation { at, operations, ..Violation::new(LINEARIZABLE, summary) });
        }
        Ok(())
    }

    /// Adds the replays in which this write of unknown outcome is next.
    fn guess(&self, id: OperationId, history: &ClientHistory, replays: &mut Vec<Replay>) {
        let operation = history.operation(id);
        let sessions: &[u32] = match operation.op {
            _ if self.last_writes[operation.client.0 as usize] >= Some(id) => &[],
            AnyCommand::Locks(LockCommand::Acquire { session, .. }) => &[!(1 << session.0), u32::MAX],
            _ => &[u32::MAX],
        };
        for &open in sessions {
            let mut replay = self.clone();
            replay.apply(id, open, history);
            replays.push(replay);
        }
    }

    /// Ends the sessions that are not in `open`, and applies an operation.
    fn apply(&mut self, id: OperationId, open: u32, history: &ClientHistory) -> AnyAnswer {
        let ended: Vec<_> =
            self.machine.locks.sessions().filter(|(_, client)| open & 1 << client.0 == 0).collect();
        for (session, _) in ended {
            self.machine.apply(AnyCommand::Due(LockCommand::End { session }));
        }
        let operation = history.operation(id);
        self.newest = self.newest.max(Some(id));
        if !operation.op.is_read() {
            self.last_writes[operation.client.0 as usize] = Some(id);
        }
        self.machine.apply(operation.op)
    }
}

#[cfg(test)]
mod tests {
    use stormglass_core::id::{ClientId, ProcessId};
    use stormglass_core::time::{Duration, Time};
    use stormglass_state_machines::Session;

    use super::*;

    const OPEN: AnyCommand =
        AnyCommand::Locks(LockCommand::Open { client: ABSENT_CLIENT, ttl: Duration::ZERO });
    const ACQUIRE: AnyCommand = AnyCommand::Locks(LockCommand::Acquire { session: Session(31), lock: 0 });
    const RELEASE: AnyCommand = AnyCommand::Locks(LockCommand::Release { session: Session(31), lock: 0 });
    const ASK: AnyCommand = AnyCommand::Locks(LockCommand::Ask { session: Session(31), lock: 0 });
    const EXPIRE: AnyCommand = AnyCommand::Due(LockCommand::End { session: Session(1) });

    /// Sequential operations, each with the commands that its server had executed before, or `None` for an unknown outcome.
    fn history(operations: &[(AnyCommand, Option<&[AnyCommand]>)]) -> ClientHistory {
        let mut history = History::new();
        for (&(op, before), client) in operations.iter().zip(0..) {
            let id = history.invoke(ProcessId(client as _), ClientId(client), op, Time::ZERO);
            if let Some(before) = before {
                let mut machine = AnyMachine::default();
                before.iter().for_each(|&command| _ = machine.apply(command));
                history.complete(id, Outcome::Ok(machine.apply(op)), None, Time::ZERO);
            }
        }
        history
    }

    #[test]
    fn unknown_writes_and_expiries_may_happen_in_any_order_or_never() {
        for before in [&[][..], &[ACQUIRE, OPEN], &[OPEN, ACQUIRE, EXPIRE], &[OPEN, EXPIRE, ACQUIRE]] {
            assert!(linearizable(&history(&[(OPEN, None), (ACQUIRE, None), (OPEN, Some(before))])).is_ok());
        }
    }

    #[test]
    fn what_a_single_copy_cannot_do_is_a_violation() {
        let rejects =
            |second, third| linearizable(&history(&[(OPEN, Some(&[])), second, third])).violation().is_some();
        assert!(!rejects((ACQUIRE, Some(&[OPEN])), (ASK, Some(&[OPEN, ACQUIRE]))));
        assert!(rejects((ACQUIRE, Some(&[OPEN])), (ASK, Some(&[OPEN]))), "a stale read");
        assert!(rejects((ACQUIRE, Some(&[OPEN])), (RELEASE, Some(&[OPEN]))), "a lost write");
        assert!(rejects((ACQUIRE, None), (ASK, Some(&[OPEN, ACQUIRE, ACQUIRE]))), "a repeated write");
        assert!(rejects((ACQUIRE, None), (ASK, Some(&[OPEN, RELEASE]))), "another write");
        assert!(rejects((ASK, Some(&[OPEN, ACQUIRE])), (ACQUIRE, None)), "a write from the future");
        assert!(rejects((ASK, Some(&[OPEN, EXPIRE])), (ASK, Some(&[OPEN]))), "a session that returns");
    }

    #[test]
    fn the_session_of_the_absent_client_must_end() {
        assert!(sessions_expire(&history(&[(ASK, Some(&[OPEN, EXPIRE]))])).is_ok());
        assert!(!sessions_expire(&history(&[(ASK, Some(&[OPEN]))])).is_ok());
    }
}
