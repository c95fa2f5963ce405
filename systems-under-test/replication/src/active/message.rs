//! Messages and events.
#![expect(missing_docs, reason = "each variant describes its fields")]

use serde::{Deserialize, Serialize};
use stormglass_core::id::NodeId;
use stormglass_kit::monitors::Claim;
use stormglass_kit::{Index, Sequence, StateMachine, TentativeReply};

use crate::common::{Epoch, Position, Transfer};

pub(super) type MessageOf<M> = Message<<M as StateMachine>::Command, <M as StateMachine>::Answer>;

/// A message. `C` and `A` are the commands and answers of the state machine. `view` is the view of the sender.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Message<C, A> {
    /// A piece of the sequencer's log, and its last stable entry. Without entries it is a heartbeat.
    Order { view: Epoch, transfer: Transfer<C>, stable: Index },
    /// Up to `matched`, the replica's log *on disk* equals the sequencer's.
    Stored { view: Epoch, matched: Index },
    /// The logs differ at `previous`. The sequencer should continue after `until`.
    Mismatched { view: Epoch, previous: Index, until: Index },
    /// The sequencer has been silent for too long.
    Suspect { view: Epoch },
    /// The view is on the sender's disk, and its log ends at `last`.
    ViewChange { view: Epoch, last: Position },
    /// The new sequencer asks for the log after its last stable entry.
    Fetch { view: Epoch, stable: Index },
    /// The rest of the sender's log.
    Fetched { view: Epoch, transfer: Transfer<C> },
    /// An operation of a client, with its number.
    Request { sequence: Sequence, op: C },
    /// The result on one replica.
    Reply(TentativeReply<A>),
    /// The client should ask the sequencer. During a view change there is none.
    NotSequencer { sequence: Sequence, sequencer: Option<NodeId> },
    /// A notice of the state machine, caused by a stable entry.
    Notice(A),
}

impl<C, A> Message<C, A> {
    /// The view of a message between replicas.
    pub(super) fn view(&self) -> Option<Epoch> {
        match *self {
            Message::Order { view, .. }
            | Message::Stored { view, .. }
            | Message::Mismatched { view, .. }
            | Message::Suspect { view }
            | Message::ViewChange { view, .. }
            | Message::Fetch { view, .. }
            | Message::Fetched { view, .. } => Some(view),
            Message::Request { .. }
            | Message::Reply(_)
            | Message::NotSequencer { .. }
            | Message::Notice(_) => None,
        }
    }
}

/// Something that a replica did, for monitors and timelines.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Event {
    /// It started with this view and this last entry on its disk.
    Started { view: Epoch, last: Position },
    /// It started, but its disk is corrupt. It takes no further part.
    Unreadable,
    /// It started to order operations, after the entry `last`.
    BecameSequencer { view: Epoch, last: Position },
    /// It stopped to order operations, because they did not become stable.
    Resigned { view: Epoch },
    /// It replaced its tentative state by the stable one, or by a snapshot of another replica.
    Restored { stable: Index },
    /// It executed, stored or promised something.
    Claimed(Claim),
}
