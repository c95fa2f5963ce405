//! The checks on histories of the lock service. Checks that need the order of the server's events are monitors.

use crate::{Lock, migrations};
use stormglass_check::histories::locks::{Holding, fenced_resource, fencing_tokens};
use stormglass_consensus::raft::unused_when_embedded;
use stormglass_subject::SystemUnderTest;

/// The lock service with its checks on histories.
pub(crate) fn subject() -> SystemUnderTest<Lock> {
    SystemUnderTest::unjudged()
        .serving(|system: &Lock, absence, _| {
            let (servers, resources) = system.split(absence.cluster());
            absence.leaves_majority_of(servers) && absence.working(resources) == resources.len()
        })
        .with_migrations(unused_when_embedded(migrations::migrations(), Some("raft.")))
        .judged_by(
            "fencing-tokens",
            "a later acquisition has a greater token than an earlier one, and no two tokens are equal",
            fencing_tokens,
        )
        .judged_by(
            "fenced-resource",
            "the resource never accepts a token after it has accepted a greater one",
            // Every accepted use shows its token, so it does not matter how long a lock is held.
            |history| fenced_resource(history, Holding::UntilReleased),
        )
}
