//! Limits a fault of links to one port, or to one kind of message.

use stormglass_core::random::mix;
use stormglass_plan::fault::Only;

use crate::message_kind::Kind;

/// What a message is, as far as a filter needs it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum Traffic {
    /// No filter is active, or the message has neither ports nor a variant.
    #[default]
    Unknown,
    Packet([u16; 2]),
    Message(Kind),
}

#[derive(Clone, Debug)]
pub(crate) enum Filter {
    Port(u16),
    /// The path of variants that the fault names.
    Named(Vec<String>),
    Kind(u32),
    /// Half of all ports and kinds qualify, depending on this number. The first of them that crosses a link of the fault is chosen.
    Undecided(u64),
}

impl Filter {
    pub(crate) fn of(only: &Only, key: u64) -> Filter {
        match (only.port, &only.message) {
            (Some(port), _) => Filter::Port(port),
            (_, Some(path)) => Filter::Named(path.split('.').map(str::to_owned).collect()),
            _ => Filter::Undecided(key),
        }
    }

    /// Whether the fault affects this message. If that decides the filter, `choice` gets its name.
    pub(super) fn matches(&mut self, traffic: &Traffic, choice: &mut Vec<String>) -> bool {
        match (&*self, traffic) {
            (Filter::Port(port), Traffic::Packet(ports)) => ports.contains(port),
            (Filter::Named(path), Traffic::Message(kind)) => kind.has(path),
            (Filter::Kind(number), Traffic::Message(kind)) => kind.number == *number,
            // The port of a server is below those that Linux gives to clients.
            (&Filter::Undecided(key), &Traffic::Packet([one, other]))
                if mix(key, one.min(other).into()).is_multiple_of(2) =>
            {
                *self = Filter::Port(one.min(other));
                choice.push(format!("port {}", one.min(other)));
                true
            }
            (&Filter::Undecided(key), Traffic::Message(kind))
                if kind.number != 0 && mix(key, kind.number.into()).is_multiple_of(2) =>
            {
                *self = Filter::Kind(kind.number);
                choice.push(kind.to_string());
                true
            }
            _ => false,
        }
    }
}
