//! The rare situations that storms should reach in an object store and its clients.

use stormglass_core::random::Ratio;

pub(crate) const CONFLICT: &str = "a conditional write conflicts with a concurrent change";
pub(crate) const TORN_REQUEST: &str = "a store finds a request without its last record in its journal";
pub(crate) const RESPONSES_WAIT_FOR_DISK: &str = "a store fails to flush its journal while responses wait";
pub(crate) const THROTTLED: &str = "a store throttles a request";
pub(crate) const BAD_CHECKSUM: &str = "a store refuses an upload with a wrong checksum";
pub(crate) const APPLIED_BUT_FAILED: &str = "a store reports an applied change as failed";
pub(crate) const UPLOAD_RESTARTED: &str = "a client begins a multipart upload again";
pub(crate) const OWN_WRITE_FOUND: &str = "a client finds its own write after a failed precondition";

/// Those of a store with these settings and of its connections.
pub(crate) fn of(settings: &super::StoreSettings) -> Vec<&'static str> {
    let mut names = vec![CONFLICT, TORN_REQUEST, RESPONSES_WAIT_FOR_DISK, THROTTLED, UPLOAD_RESTARTED];
    names.extend((settings.truncated > Ratio::ZERO).then_some(BAD_CHECKSUM));
    names.extend((settings.ambiguous > Ratio::ZERO).then_some(APPLIED_BUT_FAILED));
    names
}
