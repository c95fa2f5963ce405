//! Tests of the probes that need no server.

mod logins;
mod transcripts;
mod answers;

use stormglass_programs::probes::{KINDS, Kind};

fn kind(name: &str) -> &'static Kind {
    KINDS.iter().find(|kind| kind.name == name).expect("the kind is registered")
}
