//! The rare situations that storms should reach in the system `dns`.

pub(crate) const STALE_ANSWER: &str = "a resolver serves an expired answer";
pub(crate) const NO_ANSWER: &str = "a resolver has nothing to serve after all name servers have failed";
pub(crate) const EXPIRED_ON_ITS_WAY: &str = "a resolver gets an answer that has expired on its way";
pub(crate) const ZONE_NOT_LOADED: &str = "a name server is asked while its zone is missing or empty";
pub(crate) const NONE_HEALTHY: &str = "a name server answers with records although no endpoint is healthy";
pub(crate) const ONLY_BACKUPS: &str = "a name server answers with backups because no primary is healthy";
pub(crate) const STALE_PLAN: &str = "the leader is asked to publish a plan older than the active one";
pub(crate) const CLEAN_UP_OF_ACTIVE_PLAN: &str =
    "the leader is asked for a clean-up that covers the active plan";

pub(crate) const ALL: &[&str] = &[
    STALE_ANSWER,
    NO_ANSWER,
    EXPIRED_ON_ITS_WAY,
    ZONE_NOT_LOADED,
    NONE_HEALTHY,
    ONLY_BACKUPS,
    STALE_PLAN,
    CLEAN_UP_OF_ACTIVE_PLAN,
];
