//! Acknowledged writes that were lost together.

use serde::{Deserialize, Serialize};
use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::prelude::*;

use super::Nodes;
use crate::Acknowledgement;

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(from = "PackedWrite", into = "PackedWrite")]
pub(super) struct Write {
    pub(super) at: Time,
    pub(super) node: NodeId,
    pub(super) ack: Acknowledgement,
}

/// Both times are numbers here, because their texts would be half of the encoding.
#[derive(Serialize, Deserialize)]
struct PackedWrite([u64; 2], NodeId, Acknowledgement);

impl From<Write> for PackedWrite {
    fn from(Write { at, node, ack }: Write) -> PackedWrite {
        PackedWrite([at, ack.clock].map(Time::as_nanos), node, Acknowledgement { clock: Time::ZERO, ..ack })
    }
}

impl From<PackedWrite> for Write {
    fn from(PackedWrite(times, node, ack): PackedWrite) -> Write {
        let [at, clock] = times.map(Time::from_nanos);
        Write { at, node, ack: Acknowledgement { clock, ..ack } }
    }
}

/// The writes that one takeover or wipe has lost.
#[derive(Clone)]
pub(super) struct Loss {
    /// The name of the region that acknowledged them.
    region: String,
    first: Write,
    pub(super) last: Write,
    /// One for each request.
    pub(super) writes: Vec<Write>,
    pub(super) cause: Option<Disturbance>,
    /// Whether a forced failover has given up the bounds.
    pub(super) forced: bool,
}

impl Loss {
    pub(super) fn new(write: Write, cause: Option<Disturbance>, nodes: Nodes<'_>) -> Loss {
        let region =
            nodes.region_name(write.node).map_or_else(|| write.ack.region.to_string(), str::to_owned);
        Loss { region, first: write, last: write, writes: Vec::new(), cause, forced: false }
    }

    pub(super) fn is_wipe(&self) -> bool {
        self.cause.as_ref().is_some_and(|cause| cause.does(Harm::Wipes))
    }

    pub(super) fn add(&mut self, write: Write) {
        if self.writes.iter().rev().all(|known| known.ack.request != write.ack.request) {
            self.writes.push(write);
            self.first = std::cmp::min_by_key(self.first, write, |write| write.at);
            self.last = std::cmp::max_by_key(self.last, write, |write| write.at);
        }
    }

    /// The true time from the first to the last write, or the time on the leader's clock if that ran slower.
    pub(super) fn span(&self) -> Duration {
        let Loss { first, last, .. } = self;
        let own = if first.node == last.node { last.ack.clock.since(first.ack.clock) } else { Duration::MAX };
        last.at.since(first.at).min(own)
    }

    pub(super) fn describe(&self) -> String {
        let Loss { first, last, .. } = self;
        let writes = match self.writes.len() {
            1 => format!("{:?}, acknowledged at {}", first.ack.request, first.at),
            count => format!("{count} writes, acknowledged from {} to {}", first.at, last.at),
        };
        let cause = self.cause.as_ref().map(|it| format!(" ({} at {})", it.fault.kind, it.fault.at));
        format!("region {} lost {writes}{}", self.region, cause.unwrap_or_default())
    }
}
