//! Limits a fault of links to one port, or to one kind of message.

use std::fmt::{self, Write};

use stormglass_core::random::mix;
use stormglass_plan::fault::Only;

/// What a message is, as far as a filter needs it.
#[derive(Clone, Debug, Default)]
pub(crate) enum Traffic {
    /// No filter is active, or the message has neither ports nor a name.
    #[default]
    Unknown,
    Packet([u16; 2]),
    /// The names with which the message begins in a trace: `Raft.Vote` for `Raft(Vote { … })`.
    Message(String),
}

impl Traffic {
    pub(crate) fn of(message: &dyn fmt::Debug) -> Traffic {
        let mut path = Path(String::new());
        _ = write!(path, "{message:?}");
        match path.0.trim_end_matches('.') {
            "" => Traffic::Unknown,
            names => Traffic::Message(names.to_owned()),
        }
    }
}

/// Collects the names at the beginning of a text, and stops its formatting after them. Text and JSON begin with quotes.
struct Path(String);

impl Write for Path {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        for letter in text.chars() {
            match (self.0.chars().next_back(), letter) {
                (None, '{' | '"') => {}
                (None, _) if letter.is_alphabetic() => self.0.push(letter),
                (Some('.'), _) if letter.is_uppercase() => self.0.push(letter),
                (None | Some('.'), _) => return Err(fmt::Error),
                (_, '(') => self.0.push('.'),
                _ if letter.is_alphanumeric() || letter == '_' || letter == '-' => self.0.push(letter),
                _ => return Err(fmt::Error),
            }
        }
        Ok(())
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Filter {
    Port(u16),
    /// The names that a message must have, one inside the other.
    Named(String),
    /// Half of all ports and kinds qualify, depending on `key`, and the first of them is chosen. So rare kinds have a chance.
    /// After `patience` messages, the next one is chosen whatever it is.
    Undecided {
        key: u64,
        patience: u32,
    },
}

impl Filter {
    pub(crate) fn of(only: &Only, key: u64) -> Filter {
        match (only.port, &only.message) {
            (Some(port), _) => Filter::Port(port),
            (_, Some(path)) => Filter::Named(path.clone()),
            _ => Filter::Undecided { key, patience: 1 << (2 * (mix(key, 0) % 4)) },
        }
    }

    /// Whether the fault affects this message. If that decides the filter, `choice` gets its name.
    pub(super) fn matches(&mut self, traffic: &Traffic, choice: &mut Vec<String>) -> bool {
        let (key, patience) = match (&mut *self, traffic) {
            (Filter::Port(port), Traffic::Packet(ports)) => return ports.contains(port),
            (Filter::Named(wanted), Traffic::Message(path)) => return has(path, wanted),
            (Filter::Undecided { key, patience }, _) => (*key, patience),
            _ => return false,
        };
        let (name, filter) = match traffic {
            // The port of a server is below those that Linux gives to clients.
            &Traffic::Packet([one, other]) => {
                (format!("port {}", one.min(other)), Filter::Port(one.min(other)))
            }
            Traffic::Message(path) => (path.clone(), Filter::Named(path.clone())),
            Traffic::Unknown => return false,
        };
        if *patience > 0 && name.bytes().fold(key, |hash, byte| mix(hash, byte.into())).is_multiple_of(2) {
            *patience -= 1;
            return false;
        }
        choice.push(name);
        *self = filter;
        true
    }
}

/// Whether a path such as `Store.Raft.Vote` has these names in a row. Case, `-` and `_` do not matter.
fn has(path: &str, wanted: &str) -> bool {
    fn plain(name: &str) -> impl Iterator<Item = char> {
        name.chars().filter(|it| it.is_alphanumeric()).map(|it| it.to_ascii_lowercase())
    }
    (0..path.split('.').count()).any(|start| {
        let mut names = path.split('.').skip(start);
        wanted.split('.').all(|wanted| names.next().is_some_and(|name| plain(name).eq(plain(wanted))))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_has_the_names_with_which_its_text_begins() {
        for (text, expected) in [
            ("Raft(Vote { term: 3 })", Some("Raft.Vote")),
            ("Ask(n1, Read)", Some("Ask")),
            ("Reply(Ok(7))", Some("Reply.Ok")),
            ("Stop", Some("Stop")),
            (r#"{"append-entries":{"term":3}}"#, Some("append-entries")),
            ("17", None),
            ("[Vote]", None),
        ] {
            let path = match Traffic::of(&format_args!("{text}")) {
                Traffic::Message(path) => Some(path),
                _ => None,
            };
            assert_eq!(path.as_deref(), expected);
        }
        let path = "Store.Raft.AppendEntries";
        assert!(["Raft", "raft.append-entries", path].iter().all(|wanted| has(path, wanted)));
        assert!(
            ["Append", "Store.AppendEntries", "AppendEntries.Raft"].iter().all(|wanted| !has(path, wanted))
        );
    }
}
