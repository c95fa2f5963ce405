//! Values of the form `[key value]`, as in Jepsen's independent tests and in Maelstrom's `lin-kv`.

use crate::event::{Event, Kind};
use crate::node::{Data, Node};
use crate::parse_error::ParseError;

/// What the first events of a file show about keys in values.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Evidence {
    /// Some argument is not a pair.
    Against,
    /// All arguments are pairs, which may also be plain values.
    Unclear,
    /// Reads are invoked with `[key nil]`, and return pairs. A read of a single object needs no argument.
    For,
}

pub(crate) fn evidence<'a>(events: impl Iterator<Item = &'a Event>) -> Evidence {
    let mut evidence = Evidence::Against;
    for event in events {
        let is_read = event.takes_no_argument();
        if event.kind != Kind::Invoke && !(event.kind == Kind::Ok && is_read) {
            continue;
        }
        let Some(value) = paired_value(event).filter(|_| event.key.is_none()) else {
            return Evidence::Against;
        };
        if event.kind == Kind::Invoke && is_read && value.is_nil() {
            evidence = Evidence::For;
        } else if evidence == Evidence::Against && event.f.as_deref() != Some("cas") {
            evidence = Evidence::Unclear;
        }
    }
    evidence
}

/// The second half of a value that may be `[key value]`. The steps of a transaction are no key.
fn paired_value(event: &Event) -> Option<&Node> {
    let Data::Sequence(pair) = &event.value.data else { return None };
    let [key, value] = &pair[..] else { return None };
    (!matches!(key.data, Data::Sequence(_))).then_some(value)
}

/// Moves the key from the value to the event. A completion may have something else, such as `:timed-out`.
pub(crate) fn move_key(event: &mut Event) -> Result<(), ParseError> {
    let needs_pair = event.kind == Kind::Invoke || (event.kind == Kind::Ok && event.takes_no_argument());
    let pair = match &mut event.value.data {
        Data::Sequence(pair) if pair.len() == 2 => std::mem::take(pair),
        _ if needs_pair => return Err(event.value.expected("[key value]")),
        _ => return Ok(()),
    };
    if let Some(key) = &event.key {
        return Err(key.expected("the key either in `key` or in the value, but not in both"));
    }
    let mut pair = pair.into_iter();
    event.key = pair.next();
    event.value = pair.next().expect("the pair has two elements");
    Ok(())
}
