//! The names of the lock service with a single server, which older files use.

use stormglass_subject::Migrations;
use stormglass_subject::NameKind::{Bug, Check, Point, Setting};

pub(crate) fn migrations() -> Migrations {
    let replicated_tokens = "tokens come from the replicated log";
    let no_wake_up = "the first client in a queue always holds the lock";
    let inside_table = "that step is part of a replicated command (the nearest point is `before-reply`)";
    Migrations::new()
        .replaced(Check, "granted-to-the-living", "held-by-the-living")
        .replaced(Check, "ended-by-owner", "exclusive")
        .replaced(Check, "granted-once", "executed-once")
        .removed(Check, "no-lost-wake-up", no_wake_up)
        .replaced(Bug, "newest-first", "ordered-by-session")
        .replaced(Bug, "queued-twice", "executed-twice")
        .removed(Bug, "token-volatile", replicated_tokens)
        .removed(Bug, "lost-wake-up", no_wake_up)
        .removed(Bug, "expiry-on-wall-clock", "the lock table reads no clock")
        .removed(Setting, "reserve", replicated_tokens)
        .removed(Point, "queued", inside_table)
        .removed(Point, "before-grant", inside_table)
}
