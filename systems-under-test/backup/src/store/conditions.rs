//! The rare situations that storms should reach in an object store and its clients.

pub(crate) const CONFLICT: &str = "a conditional write conflicts with a concurrent change";
pub(crate) const TORN_REQUEST: &str = "a store finds a request without its last record in its journal";
pub(crate) const RESPONSES_WAIT_FOR_DISK: &str = "a store fails to flush its journal while responses wait";
pub(crate) const THROTTLED: &str = "a store throttles a request";
pub(crate) const BAD_CHECKSUM: &str = "a store refuses an upload with a wrong checksum";
pub(crate) const APPLIED_BUT_FAILED: &str = "a store reports an applied change as failed";
pub(crate) const UPLOAD_RESTARTED: &str = "a client begins a multipart upload again";
pub(crate) const OWN_WRITE_FOUND: &str = "a client finds its own write after a failed precondition";

/// All but those of the client of the system `object-store`.
pub(crate) const OF_PART: &[&str] = &[
    CONFLICT,
    TORN_REQUEST,
    RESPONSES_WAIT_FOR_DISK,
    THROTTLED,
    BAD_CHECKSUM,
    APPLIED_BUT_FAILED,
    UPLOAD_RESTARTED,
];
