//! The settings and bugs of Raft that some systems accept although they change no run.

use stormglass_subject::Migrations;
use stormglass_subject::NameKind::{Bug, Setting};

use super::bugs::RaftBug;

/// Declares the settings that need another one. `table` is where the system has them: empty, or such as `raft.`.
#[must_use]
#[expect(clippy::redundant_closure_for_method_calls, reason = "this crate does not depend on `toml`")]
pub fn dependent_settings(migrations: Migrations, table: &str) -> Migrations {
    let path = |name| format!("{table}{name}");
    migrations
        .depends_on(&path("max-drift-ppm"), &path("lease-reads"), |on| {
            on.and_then(|on| on.as_bool()) == Some(true)
        })
        .depends_on(&path("snapshot-chunk"), &path("snapshot-after"), |after| {
            after.and_then(|after| after.as_integer()) > Some(0)
        })
}

/// Declares what has no effect in a system that embeds Raft, has its own clients, and never changes the members. `table` is where
/// it has Raft's settings, if it has them.
#[must_use]
pub fn unused_when_embedded(mut migrations: Migrations, table: Option<&str>) -> Migrations {
    for bug in RaftBug::ADMINISTRATIVE {
        let reason = "this system never changes the members of Raft, and never hands over its leadership";
        migrations = migrations.without_effect(Bug, &format!("raft/{}", bug.name), reason);
    }
    let Some(table) = table else { return migrations };
    for setting in ["client-attempt-timeout", "client-deadline", "retry"] {
        let reason = "this system has its own clients, with their own settings";
        migrations = migrations.without_effect(Setting, &format!("{table}{setting}"), reason);
    }
    dependent_settings(migrations, table)
}
