//! Invariants over the log of the lock table and the events of the resources.
//!
//! Every server reports each command that it executes. Most monitors look at the first report, so they see each command once, in the
//! order of the log. They keep their own lists of sessions, holders and queues, and read the lock table of a server only where noted.

mod fenced;
mod grants;
mod sessions;
mod tokens_kept;

use stormglass_consensus::raft::Raft;
use stormglass_core::id::ClientId;
use stormglass_core::monitor::Monitor;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::monitors::violation;
use stormglass_kit::{Command, Group, Index, Protocol};
use stormglass_state_machines::{LockAnswer, LockCommand, LockTable, Session, Token};

use crate::Lock;
use crate::event::{Event, Executed};
use crate::settings::Settings;

/// New monitors for one run.
pub(crate) fn all(settings: &Settings) -> Vec<Box<dyn Monitor<Lock>>> {
    let mut monitors: Vec<Box<dyn Monitor<Lock>>> = vec![
        Box::new(fenced::Fenced::default()),
        Box::new(grants::ExecutedOnce::default()),
        Box::new(grants::TokensGrow::default()),
        Box::new(grants::Exclusive::default()),
        Box::new(grants::Fifo::default()),
        Box::new(sessions::HeldByTheLiving::default()),
        Box::new(sessions::SessionsLive::new(settings.session_ttl)),
        Box::new(sessions::SessionsEnd::new(settings.session_ttl)),
        Box::new(tokens_kept::TokensKept::default()),
    ];
    monitors.extend(Raft::<LockTable>::monitors(&settings.raft, &Group::first(settings.servers as usize)));
    monitors
}

/// The open sessions, from the commands of the log.
#[derive(Clone, Debug, Default)]
struct Log {
    last: Index,
    sessions: SortedMap<Session, ClientId>,
}

/// What one command of the log did.
#[derive(Clone, Debug, Default)]
struct Change {
    /// Locks that were granted to these clients.
    granted: Vec<(ClientId, u64, Token)>,
    /// A client that joined the queue of a lock.
    queued: Option<(ClientId, u64)>,
    /// A client that released a lock, or left its queue.
    left: Option<(ClientId, u64)>,
    /// A client whose session ended.
    ended: Option<ClientId>,
}

impl Log {
    /// What a command did; `None` if another server has reported it before.
    #[inline]
    fn next(&mut self, event: &Event) -> Option<Change> {
        match event {
            Event::Executed(executed) if executed.index > self.last => self.apply(executed),
            _ => None,
        }
    }

    fn apply(&mut self, executed: &Executed) -> Option<Change> {
        self.last = executed.index;
        let mut change = Change { granted: grants(executed), ..Change::default() };
        let (Command::Client { op, .. } | Command::Leader(op)) = executed.command else { return None };
        match (op, executed.answer) {
            (LockCommand::Open { client, .. }, Some(LockAnswer::Opened(session))) => {
                change.ended = self.sessions.values().copied().find(|other| *other == client);
                self.sessions.retain(|_, other| *other != client);
                self.sessions.insert(session, client);
            }
            (LockCommand::End { session }, _) => change.ended = self.sessions.remove(&session),
            (LockCommand::Acquire { session, lock }, Some(LockAnswer::Queued(..))) => {
                change.queued = self.sessions.get(&session).map(|client| (*client, lock));
            }
            (LockCommand::Release { session, lock }, _) => {
                change.left = self.sessions.get(&session).map(|client| (*client, lock));
            }
            _ => {}
        }
        Some(change)
    }
}

/// The locks that a command granted, with their new holders.
fn grants(executed: &Executed) -> Vec<(ClientId, u64, Token)> {
    let mut granted = executed.passed_on.clone();
    if let Command::Client { client, op: LockCommand::Acquire { .. }, .. } = executed.command
        && let Some(LockAnswer::Granted(lock, token)) = executed.answer
    {
        granted.push((client, lock, token));
    }
    granted
}
