//! What each primary has acknowledged, and how much of it the next one has kept.

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{Index, Sequence};

use crate::service::ServiceEvent;
use crate::{Event, Point};

/// A service that loses its vault counts its epochs from the start again, so these have keys of their own.
#[derive(Clone, Default)]
pub(super) struct Epochs {
    all: SortedMap<u64, Epoch>,
    /// The key of the latest epoch with each number.
    keys: SortedMap<u64, u64>,
    /// The last key before the numbers began again.
    offset: u64,
}

#[derive(Clone)]
pub(super) struct Epoch {
    pub(super) node: NodeId,
    /// The state that it began with.
    from: Point,
    pub(super) recovered: Time,
    serving: Option<Time>,
    /// When it last showed that it worked, before a successor recovered.
    pub(super) last_seen: Time,
    /// The last index in the vault.
    pub(super) saved: Index,
    /// In order of their indexes.
    pub(super) writes: Vec<Acknowledged>,
}

#[derive(Clone, Copy)]
pub(super) struct Acknowledged {
    pub(super) id: (ClientId, Sequence),
    pub(super) index: Index,
    pub(super) at: Time,
    /// The monotonic clock of the primary.
    pub(super) clock: Time,
}

/// Two epochs that served one after the other.
pub(super) struct Takeover<'a> {
    pub(super) old: &'a Epoch,
    /// The epoch that restored the old one. It may have ended before it served.
    pub(super) restorer: &'a Epoch,
    pub(super) new: &'a Epoch,
    pub(super) resumed: Time,
    pub(super) lost: &'a [Acknowledged],
}

impl Epoch {
    pub(super) fn writes_after(&self, index: Index) -> &[Acknowledged] {
        &self.writes[self.writes.partition_point(|write| write.index <= index)..]
    }
}

impl Epochs {
    pub(super) fn observe(&mut self, at: Time, node: NodeId, event: &ServiceEvent, cluster: &Cluster) {
        let number = match *event {
            ServiceEvent::Recovered { epoch, from, .. } => {
                if self.all.get(&(self.offset + epoch)).is_some() {
                    self.offset = self.all.keys().next_back().copied().unwrap_or_default();
                }
                let mut from = from;
                from.epoch = self.key(from.epoch);
                let new = Epoch {
                    node,
                    from,
                    recovered: at,
                    serving: None,
                    last_seen: at,
                    saved: from.index,
                    writes: Vec::new(),
                };
                self.keys.insert(epoch, self.offset + epoch);
                self.all.insert(self.offset + epoch, new);
                return;
            }
            ServiceEvent::Serving(epoch) | ServiceEvent::Renewed(epoch) => epoch,
            ServiceEvent::Replied { point, .. } => point.epoch,
            ServiceEvent::Part(Event::Saved { store, point }) if cluster.nodes().last() == Some(&store) => {
                point.epoch
            }
            _ => return,
        };
        let number = self.key(number);
        let is_latest = self.all.keys().next_back() == Some(&number);
        let Some(epoch) = self.all.get_mut(&number) else { return };
        if is_latest {
            epoch.last_seen = at;
        }
        let acknowledged = epoch.writes.last().map_or(epoch.from.index, |write| write.index);
        match *event {
            ServiceEvent::Serving(_) => epoch.serving = Some(at),
            ServiceEvent::Part(Event::Saved { point, .. }) => epoch.saved = point.index,
            ServiceEvent::Replied { point, write: Some(id), clock } if point.index > acknowledged => {
                epoch.writes.push(Acknowledged { id, index: point.index, at, clock });
            }
            _ => {}
        }
    }

    fn key(&self, number: u64) -> u64 {
        self.keys.get(&number).copied().unwrap_or(number)
    }

    /// The latest epoch with this number.
    pub(super) fn get(&self, number: u64) -> Option<&Epoch> {
        self.all.get(&self.key(number))
    }

    /// The epoch that served last.
    pub(super) fn current(&mut self) -> Option<&mut Epoch> {
        self.all.values_mut().rfind(|epoch| epoch.serving.is_some())
    }

    pub(super) fn takeovers(&self) -> Vec<Takeover<'_>> {
        let (mut takeovers, mut previous) = (Vec::new(), None);
        for (&number, new) in &self.all {
            let Some(resumed) = new.serving else { continue };
            let Some((old_number, old)) = previous.replace((number, new)) else { continue };
            let mut restorer = new;
            for (&between, epoch) in self.all.range(old_number + 1..number).rev() {
                if restorer.from.epoch == between {
                    restorer = epoch;
                }
            }
            let kept = if restorer.from.epoch == old_number { restorer.from.index } else { Index::ZERO };
            takeovers.push(Takeover { old, restorer, new, resumed, lost: old.writes_after(kept) });
        }
        takeovers
    }
}

/// `writes 31 to 42 (n1 acknowledged them from 3.1s to 3.4s)`.
pub(super) fn describe(writes: &[Acknowledged], node: NodeId) -> String {
    let at = |write: &Acknowledged| write.at.since(Time::ZERO).rounded();
    match writes {
        [] => format!("no write of {node}"),
        [only] => format!("write {} ({node} acknowledged it at {})", only.index, at(only)),
        [first, .., last] => format!(
            "writes {} to {} ({node} acknowledged them from {} to {})",
            first.index,
            last.index,
            at(first),
            at(last)
        ),
    }
}
