//! Events that nodes emit, for monitors and timelines.

use std::fmt;

use serde::Serialize;
use stormglass_balancing::balancer;
use stormglass_consensus::raft;
use stormglass_core::id::{Address, NodeId};
use stormglass_core::time::Duration;
use stormglass_cross_region::{Epoch, Region, StoreEvent};

use crate::control::Alert;
use crate::message::Answer;

/// An event of a node. A new leader of the directory repeats those that describe its current content.
#[derive(Clone, Serialize)]
pub(crate) enum Event {
    /// An observer has received an answer to a probe of this region.
    Probed(Region, Answer),
    /// An observer has had no good answer from this region for the detection time.
    Suspected(RegionName),
    /// The leading controller decides to take traffic away from this region.
    FailingOver(RegionName),
    /// The leading controller decides to return traffic to this region.
    FailingBack(RegionName),
    /// The leading controller announces the primary of an epoch.
    Appointed(Epoch, RegionName),
    /// DNS sends clients to these regions.
    Rerouted(Vec<RegionName>),
    /// A majority of observers has written through the primary of this epoch.
    Verified(Epoch, RegionName),
    /// An operator is paged. The pager ignores a number that it already has.
    Paged(u64, Alert, String),
    /// The cause of the page with this number is gone.
    Resolved(u64, String),
    /// The leader of a region's store has copied its values for a backup.
    BackingUp,
    /// An event of a balancer or a server.
    Balancing(balancer::Event),
    /// An event of the store.
    Store(StoreEvent),
    /// An event of the replicated directory.
    Directory(raft::Event),
    /// An event of backups.
    Backup(Box<stormglass_backup::Event>),
    /// The leading controller moves the primary to this region, because an operator has asked for it.
    SwitchingOver(RegionName),
    /// The leading controller starts the machines of the standby regions.
    StartingStandby,
    /// A machine of a standby region has started.
    Started,
    /// An operator deletes this many keys.
    Deleting(usize),
    /// The data with this priority is back, this long after the restore began.
    DataRestored(u32, Duration),
    /// The failure detector of an observer now considers these nodes silent, and no others.
    Silent(Vec<NodeId>),
    /// A name server gives this client another answer than it last gave for the name.
    Answered(Address, Box<stormglass_dns::Answer>),
}

/// A region, printed by name.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub(crate) struct RegionName {
    pub(crate) index: Region,
    pub(crate) name: String,
}

impl fmt::Display for RegionName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

/// The text in timelines.
impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Event::Probed(region, answer) => write!(f, "probed region {region}: {answer:?}"),
            Event::Suspected(region) => write!(f, "suspects {region}"),
            Event::FailingOver(region) => write!(f, "fails over from {region}"),
            Event::FailingBack(region) => write!(f, "fails back to {region}"),
            Event::Appointed(epoch, region) => write!(f, "appoints {region} as primary of epoch {epoch}"),
            Event::Rerouted(regions) => {
                let names: Vec<&str> = regions.iter().map(|region| &region.name[..]).collect();
                write!(f, "points DNS to {}", names.join(" and "))
            }
            Event::Verified(epoch, region) => write!(f, "verified that {region} serves in epoch {epoch}"),
            Event::Paged(number, _, text) => write!(f, "sends page {number}: {text}"),
            Event::Resolved(number, text) => write!(f, "resolves page {number}: {text}"),
            Event::SwitchingOver(region) => write!(f, "switches over to {region}"),
            Event::StartingStandby => f.write_str("starts the standby machines"),
            Event::Started => f.write_str("has started"),
            Event::Deleting(keys) => write!(f, "deletes {keys} keys"),
            Event::DataRestored(priority, _) => write!(f, "has restored the data of priority {priority}"),
            Event::Silent(nodes) if nodes.is_empty() => f.write_str("hears all nodes again"),
            Event::Silent(nodes) => write!(f, "declares {nodes:?} failed"),
            Event::Answered(to, answer) => write!(f, "answers the DNS query of {to} with {answer:?}"),
            Event::BackingUp => f.write_str("begins a backup"),
            Event::Balancing(event) => write!(f, "Balancing({event:?})"),
            Event::Store(event) => event.fmt(f),
            Event::Directory(event) => write!(f, "Directory({event:?})"),
            Event::Backup(event) => write!(f, "Backup({event:?})"),
        }
    }
}
