//! The settings for the protocol of Maelstrom.

use stormglass_files::programs::{Neighbors, Protocol, Settings};

use super::template::Scope;

/// The settings of `[client]` for this protocol.
#[derive(Clone, Copy)]
pub(crate) struct Maelstrom {
    /// The index of the group that speaks it; `None` if all do.
    pub(crate) group: Option<usize>,
    pub(crate) first_id: u32,
    pub(crate) topology: Option<Neighbors>,
}

impl Maelstrom {
    /// `None` if the client has another protocol.
    pub(crate) fn new(settings: &Settings, scope: &Scope<'_>) -> Option<Maelstrom> {
        let client =
            settings.client.as_ref().filter(|client| client.protocol == Some(Protocol::Maelstrom))?;
        let group = client.to.as_ref().and_then(|name| scope.group(name));
        Some(Maelstrom { group, first_id: client.first_id, topology: client.topology })
    }
}
