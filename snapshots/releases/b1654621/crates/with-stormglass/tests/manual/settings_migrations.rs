// From docs/reference/settings.md.

#[test]
fn example() {
    use stormglass_subject::{Migrations, NameKind};

    let migrations = Migrations::new()
        .replaced(NameKind::Check, "one-boss", "one-leader")
        .replaced(NameKind::Setting, "beat", "timers.heartbeat")
        .removed(NameKind::Bug, "stale-cache", "the store has no cache");
}
