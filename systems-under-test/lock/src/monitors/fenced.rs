//! Resource safety, which holds under all faults.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_state_machines::Token;

use super::{grants, violation};
use crate::Lock;
use crate::event::Event;

/// Tracks which client each token was granted to, and the greatest accepted token of each lock.
#[derive(Clone, Debug, Default)]
pub(super) struct Fenced {
    granted: SortedMap<(Token, u64), ClientId>,
    greatest: SortedMap<u64, (Token, ClientId)>,
    judged: u64,
}

impl Monitor<Lock> for Fenced {
    fn name(&self) -> &'static str {
        "fenced"
    }

    fn about(&self) -> &'static str {
        "the resource accepts a token only from the client it was granted to, and never after a greater one"
    }

    fn on_event(&mut self, at: Time, _node: NodeId, event: &Event, _world: &dyn View<Lock>) -> Verdict {
        let (lock, client, token) = match *event {
            Event::Executed(ref executed) => {
                for (client, lock, token) in grants(executed) {
                    self.granted.insert((token, lock), client);
                }
                return Verdict::Ok;
            }
            Event::Accepted { lock, client, token } => (lock, client, token),
            _ => return Verdict::Ok,
        };
        self.judged += 1;
        let owner = self.granted.get(&(token, lock));
        let (greatest, other) = self.greatest.get(&lock).copied().unwrap_or((token, client));
        let summary = if owner != Some(&client) {
            let owner = owner.map_or("no client".to_owned(), ToString::to_string);
            format!("the resource accepted token {token} from {client}, but it was granted to {owner}")
        } else if token < greatest {
            format!("the resource accepted token {token} from {client} after token {greatest} from {other}")
        } else {
            self.greatest.insert(lock, (token, client));
            return Verdict::Ok;
        };
        violation(self.name(), at, format!("lock {lock}"), summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("tokens", self.judged, 0))
    }
}
