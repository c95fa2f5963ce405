//! The requests and responses of an object store.

use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stormglass_kit::crc32c;

/// A request to an object store.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Request {
    /// Reads an object.
    Get {
        /// Its key.
        key: String,
        /// The version, or `None` for the latest.
        version: Option<u32>,
    },
    /// Adds a version of an object.
    Put {
        /// Its key.
        key: String,
        /// The content.
        body: Body,
        /// The checksum that the content must have on arrival.
        checksum: u32,
        /// What must be true of the object.
        condition: Condition,
    },
    /// Stores one part of a multipart upload, or replaces it.
    PutPart {
        /// A random id, which the client chooses.
        upload: u64,
        /// The number of the part.
        part: u32,
        /// The content.
        body: Body,
        /// The checksum that the content must have on arrival.
        checksum: u32,
    },
    /// Joins parts into a new version of an object, and ends their upload.
    Complete {
        /// The key of the object.
        key: String,
        /// The upload.
        upload: u64,
        /// The numbers of the parts.
        parts: Vec<u32>,
        /// What must be true of the object.
        condition: Condition,
    },
    /// Deletes these objects with all their versions.
    Delete(Vec<String>),
    /// Returns one page of keys.
    List {
        /// What the keys begin with.
        prefix: String,
        /// The first key of the page: empty, or `next` of the previous page.
        from: String,
    },
}

/// 409 `ConditionalRequestConflict`. It shares its variant with 503, because clients send both requests again.
pub(super) const CONFLICT: Response = Response::SlowDown;

impl Request {
    /// Whether this request changes the object with this key, if it succeeds.
    pub(super) fn changes(&self, object: &str) -> bool {
        match self {
            Request::Put { key, .. } | Request::Complete { key, .. } => key == object,
            Request::Delete(keys) => keys.iter().any(|key| key == object),
            Request::Get { .. } | Request::PutPart { .. } | Request::List { .. } => false,
        }
    }

    /// The key and the condition, if this is a conditional write.
    pub(super) fn condition(&self) -> Option<(&str, Condition)> {
        match self {
            Request::Put { key, condition, .. } | Request::Complete { key, condition, .. } => {
                (*condition != Condition::Always).then_some((key, *condition))
            }
            _ => None,
        }
    }
}

/// The condition of a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Condition {
    /// There is none.
    Always,
    /// The object does not exist: `If-None-Match: *`.
    Absent,
    /// The latest version has the checksum of this tag: `If-Match`. Its number does not count, so it may be a later version with the same content.
    Matches(Tag),
}

/// The response of an object store.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The requested version.
    Found(Object),
    /// The object, version or part does not exist (404). This is also the response to [`Condition::Matches`] without an object.
    NotFound,
    /// The new version has this tag.
    Stored(Tag),
    /// The part is stored, or the objects are deleted.
    Done,
    /// One page of a listing.
    Page {
        /// The keys, in ascending order.
        keys: Vec<String>,
        /// Where the next page begins, if there is one.
        next: Option<String>,
    },
    /// The condition is false (412). An earlier attempt of the same request may be the reason.
    PreconditionFailed,
    /// The content does not match its checksum (400).
    BadChecksum,
    /// The request may or may not have had an effect (500).
    InternalError,
    /// The request had no effect, and may be sent again: there are too many requests (503), or a conditional write conflicts with
    /// a concurrent change of its object (409). After a conflict, a multipart upload no longer exists and must begin again.
    SlowDown,
}

/// One version of an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Object {
    /// Its identity.
    pub tag: Tag,
    /// Its content.
    pub body: Body,
}

/// Identifies a version of an object and its content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tag {
    /// The version id. The versions of each object count from 1.
    pub version: u32,
    /// The checksum of the content. It is the entity tag (`ETag`), which conditions compare.
    pub checksum: u32,
}

/// The content of an object. Timelines show only its size.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Body(pub Vec<u8>);

impl Body {
    /// The checksum of the content.
    #[must_use]
    pub fn checksum(&self) -> u32 {
        crc32c(&self.0)
    }

    pub(crate) fn encode(value: &impl Serialize) -> Body {
        let bytes = postcard::to_extend(value, Vec::with_capacity(128));
        Body(bytes.expect("a value without unsized data can be encoded"))
    }

    pub(crate) fn decode<T: DeserializeOwned>(&self) -> Option<T> {
        postcard::from_bytes(&self.0).ok()
    }
}

impl fmt::Debug for Body {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}
