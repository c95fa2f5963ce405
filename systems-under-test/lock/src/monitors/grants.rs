//! Checks on commands and grants, in the order of the log: each command once, increasing tokens, one holder at a time, first come, first
//! served.

use std::collections::VecDeque;

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Command, Index, Sequence};
use stormglass_state_machines::Token;

use super::{Log, violation};
use crate::Lock;
use crate::event::{Event, Executed};

/// Tracks the last request of each client.
#[derive(Clone, Debug, Default)]
pub(super) struct ExecutedOnce {
    last: SortedMap<ClientId, (Sequence, Index)>,
    judged: u64,
}

impl Monitor<Lock> for ExecutedOnce {
    fn name(&self) -> &'static str {
        "executed-once"
    }

    fn about(&self) -> &'static str {
        "a request is executed at most once, and never after a later request of its client"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Lock>) -> Verdict {
        if let Event::Executed(Executed {
            index, command: Command::Client { client, sequence, op }, ..
        }) = event
        {
            let last = self.last.entry(*client).or_default();
            self.judged += u64::from(*index > last.1);
            if *index > last.1 && *sequence <= last.0 {
                let summary =
                    format!("`{op}` of {client} was executed again at index {index}, after index {}", last.1);
                return violation(self.name(), at, client, summary);
            }
            *last = (*last).max((*sequence, *index));
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("requests", self.judged, 0))
    }
}

/// Tracks the last token of each lock.
#[derive(Clone, Debug, Default)]
pub(super) struct TokensGrow {
    log: Log,
    last: SortedMap<u64, Token>,
    judged: u64,
}

impl Monitor<Lock> for TokensGrow {
    fn name(&self) -> &'static str {
        "tokens-grow"
    }

    fn about(&self) -> &'static str {
        "every grant of a lock has a greater token than the grant before"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Lock>) -> Verdict {
        let Some(change) = self.log.next(event) else { return Verdict::Ok };
        for (client, lock, token) in change.granted {
            let before = self.last.insert(lock, token);
            self.judged += u64::from(before.is_some());
            if let Some(before) = before.filter(|before| *before >= token) {
                let summary = format!("{client} was granted token {token} after token {before}");
                return violation(self.name(), at, format!("lock {lock}"), summary);
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("grants", self.judged, 0))
    }
}

/// Tracks the holder of each lock.
#[derive(Clone, Debug, Default)]
pub(super) struct Exclusive {
    log: Log,
    holders: SortedMap<u64, ClientId>,
    judged: u64,
}

impl Monitor<Lock> for Exclusive {
    fn name(&self) -> &'static str {
        "exclusive"
    }

    fn about(&self) -> &'static str {
        "a lock is granted only after its last holder has released it, or the holder's session has ended"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Lock>) -> Verdict {
        let Some(change) = self.log.next(event) else { return Verdict::Ok };
        self.holders
            .retain(|lock, holder| change.ended != Some(*holder) && change.left != Some((*holder, *lock)));
        for (client, lock, _) in change.granted {
            self.judged += 1;
            if let Some(holder) = self.holders.insert(lock, client) {
                let summary = format!("{client} was granted the lock while {holder} held it");
                return violation(self.name(), at, format!("lock {lock}"), summary);
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("grants", self.judged, 0))
    }
}

/// Tracks the queue of each lock.
#[derive(Clone, Debug, Default)]
pub(super) struct Fifo {
    log: Log,
    queues: SortedMap<u64, VecDeque<ClientId>>,
    judged: u64,
}

impl Monitor<Lock> for Fifo {
    fn name(&self) -> &'static str {
        "fifo"
    }

    fn about(&self) -> &'static str {
        "a free lock goes to the client that has waited longest"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Lock>) -> Verdict {
        let Some(change) = self.log.next(event) else { return Verdict::Ok };
        for (lock, queue) in &mut self.queues {
            queue.retain(|client| change.ended != Some(*client) && change.left != Some((*client, *lock)));
        }
        if let Some((client, lock)) = change.queued {
            self.queues.entry(lock).or_default().push_back(client);
        }
        for (client, lock, _) in change.granted {
            let queue = self.queues.entry(lock).or_default();
            self.judged += u64::from(!queue.is_empty());
            if let Some(first) = queue.pop_front().filter(|first| *first != client) {
                let summary =
                    format!("{client} was granted the lock before {first}, which had waited longer");
                return violation(self.name(), at, format!("lock {lock}"), summary);
            }
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("grants", self.judged, 0))
    }
}
