//! The records of one name: endpoints with priorities and weights, as in RFC 2782.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass_core::random::Draws;
use stormglass_kit::Word;

/// An address in a record: an index into the system's list of regions, balancers or servers.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Endpoint(pub u8);

impl Endpoint {
    /// The number of endpoints that a name can have. Their records fit into one entry of a log.
    pub const LIMIT: u8 = 8;
}

/// A set of endpoints.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Endpoints(u8);

impl Endpoints {
    /// The empty set.
    pub const NONE: Endpoints = Endpoints(0);
    /// All endpoints.
    pub const ALL: Endpoints = Endpoints(u8::MAX);

    /// Whether the set contains `endpoint`.
    #[must_use]
    pub const fn contains(self, endpoint: Endpoint) -> bool {
        self.0 & 1 << endpoint.0 != 0
    }

    /// This set and `endpoint`.
    #[must_use]
    pub const fn with(self, endpoint: Endpoint) -> Endpoints {
        Endpoints(self.0 | 1 << endpoint.0)
    }
}

impl FromIterator<Endpoint> for Endpoints {
    fn from_iter<I: IntoIterator<Item = Endpoint>>(endpoints: I) -> Endpoints {
        endpoints.into_iter().fold(Endpoints::NONE, Endpoints::with)
    }
}

/// The priority and the weight of an endpoint. An endpoint with weight 0 is absent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Record(u8);

impl Record {
    /// The greatest weight.
    pub const MAX_WEIGHT: u8 = 127;
    const BACKUP: u8 = 128;

    /// An endpoint that is used while it is healthy.
    ///
    /// # Panics
    /// If the weight is above [`Record::MAX_WEIGHT`].
    #[must_use]
    pub const fn primary(weight: u8) -> Record {
        assert!(weight <= Record::MAX_WEIGHT, "the weight of a record is at most 127");
        Record(weight)
    }

    /// An endpoint that is used only if no primary one is healthy.
    ///
    /// # Panics
    /// If the weight is above [`Record::MAX_WEIGHT`].
    #[must_use]
    pub const fn backup(weight: u8) -> Record {
        Record(Record::primary(weight).0 | Record::BACKUP)
    }

    /// The share of new connections, relative to the other records of an answer.
    #[must_use]
    pub const fn weight(self) -> u64 {
        (self.0 & Record::MAX_WEIGHT) as u64
    }

    /// Whether this is a backup.
    #[must_use]
    pub const fn is_backup(self) -> bool {
        self.0 & Record::BACKUP != 0
    }
}

/// The records of a name: one byte for each endpoint.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Records(u64);

impl Records {
    /// No records.
    pub const NONE: Records = Records(0);

    /// These records, with a new one for `endpoint`.
    #[must_use]
    pub const fn with(self, endpoint: Endpoint, record: Record) -> Records {
        let mut bytes = self.0.to_le_bytes();
        bytes[endpoint.0 as usize] = if record.weight() == 0 { 0 } else { record.0 };
        Records(u64::from_le_bytes(bytes))
    }

    /// The records, in the order of their endpoints.
    pub fn iter(self) -> impl Iterator<Item = (Endpoint, Record)> {
        let all =
            (0..Endpoint::LIMIT).map(move |index| (Endpoint(index), Record((self.0 >> (8 * index)) as u8)));
        all.filter(|(_, record)| record.weight() > 0)
    }

    /// The records for which `keep` is true; `None` if there are none.
    pub(crate) fn only(self, keep: &dyn Fn(Endpoint, Record) -> bool) -> Option<Records> {
        let kept = self.iter().filter(|&(endpoint, record)| keep(endpoint, record));
        let kept = kept.fold(Records::NONE, |kept, (endpoint, record)| kept.with(endpoint, record));
        (kept != Records::NONE).then_some(kept)
    }

    pub(crate) fn total_weight(self) -> u64 {
        self.iter().map(|(_, record)| record.weight()).sum()
    }

    /// Draws an endpoint by weight; `None` if there is none.
    pub(crate) fn draw(self, draws: &mut Draws) -> Option<Endpoint> {
        let mut rest = draws.below(self.total_weight().max(1));
        for (endpoint, record) in self.iter() {
            if rest < record.weight() {
                return Some(endpoint);
            }
            rest -= record.weight();
        }
        None
    }
}

impl Word for Records {
    fn to_word(self) -> u64 {
        self.0
    }

    fn from_word(word: u64) -> Option<Records> {
        Some(Records(word))
    }
}

impl fmt::Debug for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "e{}", self.0)
    }
}

impl fmt::Debug for Endpoints {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries((0..Endpoint::LIMIT).map(Endpoint).filter(|&it| self.contains(it))).finish()
    }
}

/// `[e0×5, e1×1 backup]`
impl fmt::Debug for Records {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut list = f.debug_list();
        for (endpoint, record) in self.iter() {
            let priority = if record.is_backup() { " backup" } else { "" };
            list.entry(&format_args!("{endpoint:?}×{}{priority}", record.weight()));
        }
        list.finish()
    }
}
