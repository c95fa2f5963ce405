// From docs/reference/async.md.

use std::{collections::BTreeSet, fmt};

#[derive(Clone)]
struct Encoded(Vec<u8>);

impl fmt::Debug for Encoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0[..] {
            [1, term] => f.debug_struct("Vote").field("term", &term).finish(),
            _ => write!(f, "{} unknown bytes", self.0.len()),
        }
    }
}

async fn count_votes(cx: stormglass::sim::Context<Encoded>) {
    let voters = cx.shown("voters", BTreeSet::new());
    loop {
        let (from, _vote) = cx.recv().await;
        voters.borrow_mut().insert(from.address());
    }
}
