//! One copy of the resource that the replicas share. It belongs to one incarnation of one replica in each epoch, and
//! rejects earlier epochs. Copies do not talk to each other: the primary updates those that are behind.
//!
//! Every accepted change is a log record, and is on disk before it is acknowledged.

use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::DISK_RETRY;

use crate::Failover;
use crate::bugs::FailoverBug;
use crate::conditions;
use crate::event::Event;
use crate::log::{Log, Record, Unreadable};
use crate::message::{Boot, Epoch, Message, Store, Timer, Version, Write};

/// The state of one copy of the resource.
#[derive(Clone, Debug)]
pub(crate) struct Resource {
    system: Failover,
    log: Log,
    owner: Owner,
    /// The version of the content. It can be of an earlier epoch than the owner.
    pub(crate) version: Version,
    pub(crate) content: SortedMap<u64, u64>,
    /// The acknowledgement to send after each sync.
    pending_acks: SortedMap<SyncId, (NodeId, Ack)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Owner {
    epoch: Epoch,
    boot: Boot,
}

#[derive(Clone, Copy, Debug)]
enum Ack {
    Mounted(Owner),
    Stored(Version),
}

impl Resource {
    pub(crate) fn recover(system: Failover, cx: &mut Context<'_, Failover>) -> Result<Resource, Unreadable> {
        let (log, records) = Log::open(cx)?;
        let mut resource = Resource {
            system,
            log,
            owner: Owner::default(),
            version: Version::default(),
            content: SortedMap::new(),
            pending_acks: SortedMap::new(),
        };
        for record in records {
            resource.apply(record);
        }
        Ok(resource)
    }

    fn apply(&mut self, record: Record) {
        match record {
            Record::Mount { epoch, boot } => self.owner = Owner { epoch, boot },
            Record::Clear => self.content.clear(),
            Record::Write(Write { key, value }) => _ = self.content.insert(key, value),
            Record::Store(version) => self.version = version,
        }
    }

    pub(crate) fn on_message(&mut self, from: Address, message: Message, cx: &mut Context<'_, Failover>) {
        let (Some(from), true) = (from.node(), self.log.usable()) else { return };
        match message {
            Message::Mount { epoch, boot } => self.mount(from, Owner { epoch, boot }, cx),
            Message::Store(store) => self.store(from, &store, cx),
            _ => {}
        }
    }

    fn mount(&mut self, from: NodeId, wanted: Owner, cx: &mut Context<'_, Failover>) {
        if wanted == self.owner && !self.has(FailoverBug::MountedTwice) {
            if self.may_confirm_again() {
                self.send_ack(from, Ack::Mounted(wanted), cx);
            }
            return;
        }
        if !self.may_mount(wanted) {
            cx.sometimes(conditions::SECOND_INCARNATION_FENCED, wanted.epoch == self.owner.epoch);
            return cx.send(from, Message::Fenced { epoch: wanted.epoch });
        }
        let Owner { epoch, boot } = wanted;
        self.append(&[Record::Mount { epoch, boot }], from, Ack::Mounted(wanted), cx);
    }

    /// Whether a repeated mount may be confirmed: only when the first one is on disk.
    fn may_confirm_again(&self) -> bool {
        if self.has(FailoverBug::RetryConfirmedEarly) {
            return true;
        }
        self.log.durable()
    }

    /// A mount needs a later epoch. In the same epoch another incarnation is rejected, because it has forgotten what it
    /// sent.
    fn may_mount(&self, wanted: Owner) -> bool {
        if self.has(FailoverBug::MountedTwice) {
            return wanted.epoch >= self.owner.epoch;
        }
        wanted.epoch > self.owner.epoch
    }

    fn store(&mut self, from: NodeId, store: &Store, cx: &mut Context<'_, Failover>) {
        let (version, epoch) = (store.version, store.version.epoch);
        if epoch < self.owner.epoch && !self.has(FailoverBug::NoFence) {
            cx.sometimes(conditions::STORE_FENCED, true);
            return cx.send(from, Message::Fenced { epoch });
        }
        if epoch == self.version.epoch && version <= self.version {
            // A repeated store is acknowledged again if it is on disk.
            if self.log.durable() {
                self.send_ack(from, Ack::Stored(version), cx);
            }
            return;
        }
        if !store.replaces && !self.is_next(version) {
            return cx.send(from, Message::Behind { epoch });
        }
        let mut records = Vec::new();
        if epoch > self.owner.epoch {
            // This copy has missed the mount, but a majority has confirmed it.
            cx.sometimes(conditions::MOUNT_MISSED, true);
            records.push(Record::Mount { epoch, boot: store.boot });
        }
        if store.replaces {
            records.push(Record::Clear);
        }
        records.extend(store.writes.iter().copied().map(Record::Write));
        records.push(Record::Store(version));
        if self.append(&records, from, Ack::Stored(version), cx) {
            cx.emit(Event::Accepted { epoch, from });
        }
    }

    /// Whether `version` directly follows the version of this copy.
    fn is_next(&self, version: Version) -> bool {
        if self.has(FailoverBug::GapAccepted) {
            return version.epoch == self.version.epoch;
        }
        version == Version { number: self.version.number + 1, ..self.version }
    }

    /// Appends records and returns true. After a disk error nothing has changed, and the sender will try again.
    fn append(&mut self, records: &[Record], to: NodeId, ack: Ack, cx: &mut Context<'_, Failover>) -> bool {
        let Ok(sync) = self.log.append(records, cx) else { return false };
        records.iter().for_each(|&record| self.apply(record));
        self.pending_acks.insert(sync, (to, ack));
        cx.point("stored");
        true
    }

    fn send_ack(&self, to: NodeId, ack: Ack, cx: &mut Context<'_, Failover>) {
        let message = match ack {
            Ack::Mounted(Owner { epoch, boot }) => {
                cx.emit(Event::Mounted { epoch, boot });
                let content = self.content.iter().map(|(&key, &value)| Write { key, value }).collect();
                Message::Mounted { epoch, boot, version: self.version, content }
            }
            Ack::Stored(version) => Message::Stored(version),
        };
        cx.send(to, message);
    }

    pub(crate) fn on_synced(
        &mut self,
        sync: SyncId,
        result: &Result<(), DiskError>,
        cx: &mut Context<'_, Failover>,
    ) {
        self.log.on_synced(sync, result);
        if self.log.broken() {
            self.pending_acks.clear();
            cx.set_timer(Timer::Disk, DISK_RETRY);
            return;
        }
        if let (Some((to, ack)), Ok(())) = (self.pending_acks.remove(&sync), result) {
            // A replica that has been replaced since gets no acknowledgement.
            let epoch = match ack {
                Ack::Mounted(owner) => owner.epoch,
                Ack::Stored(version) => version.epoch,
            };
            if epoch == self.owner.epoch || self.has(FailoverBug::NoFence) {
                self.send_ack(to, ack, cx);
            } else {
                cx.sometimes(conditions::ACK_WITHHELD, true);
            }
        }
    }

    /// Writes the log again after a failed sync.
    pub(crate) fn on_timer(&mut self, cx: &mut Context<'_, Failover>) {
        if self.log.broken() && self.log.rewrite(cx).is_err() {
            cx.set_timer(Timer::Disk, DISK_RETRY);
        }
    }

    fn has(&self, bug: FailoverBug) -> bool {
        self.system.has(bug)
    }

    /// The epoch and the incarnation that own this copy, for monitors.
    pub(crate) const fn owner(&self) -> (Epoch, Boot) {
        (self.owner.epoch, self.owner.boot)
    }
}
