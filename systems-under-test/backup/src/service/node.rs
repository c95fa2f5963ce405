//! A node of the system `backup`.

use stormglass_core::prelude::*;
use stormglass_kit::Command;
use stormglass_kit::Setup;

use super::primary::Primary;
use super::server::Server;
use super::system::Layout;
use super::{Backup, ServiceMessage, ServiceTimer};
use crate::ObjectStore;

/// A server or an object store.
#[derive(Clone, Debug)]
pub struct BackupNode(Kind);

#[derive(Clone, Debug)]
enum Kind {
    Server(Box<Server>),
    Store(Box<ObjectStore>),
}

impl BackupNode {
    pub(super) fn new(system: Backup, id: NodeId, layout: Layout) -> BackupNode {
        BackupNode(match layout.servers.contains(&id) {
            true => Kind::Server(Box::new(Server::new(system, id, layout))),
            false => {
                Kind::Store(Box::new(ObjectStore::new(Setup { settings: system.settings.store, bug: None })))
            }
        })
    }

    pub(super) fn primary(&self) -> Option<&Primary> {
        if let Kind::Server(server) = &self.0 { server.primary() } else { None }
    }

    /// The last command in the journal of a server, for monitors.
    pub(super) fn last_command(&self) -> Option<Command> {
        let Kind::Server(server) = &self.0 else { return None };
        server.journal()?.unsaved.back().map(|&(_, command)| command)
    }

    pub(super) fn store(&self) -> Option<&ObjectStore> {
        if let Kind::Store(store) = &self.0 { Some(store) } else { None }
    }
}

impl Node<Backup> for BackupNode {
    fn on_start(&mut self, cx: &mut Context<'_, Backup>) {
        match &mut self.0 {
            Kind::Server(server) => server.on_start(cx),
            Kind::Store(store) => store.on_start(cx),
        }
    }

    fn on_message(&mut self, from: Address, message: ServiceMessage, cx: &mut Context<'_, Backup>) {
        match (&mut self.0, message) {
            (Kind::Server(server), message) => server.on_message(from, message, cx),
            (Kind::Store(store), ServiceMessage::Store(message)) => store.on_message(from, message, cx),
            (Kind::Store(_), _) => {}
        }
    }

    fn on_timer(&mut self, timer: ServiceTimer, cx: &mut Context<'_, Backup>) {
        match (&mut self.0, timer) {
            (Kind::Server(server), timer) => server.on_timer(timer, cx),
            (Kind::Store(store), ServiceTimer::Part(timer)) => store.on_timer(timer, cx),
            (Kind::Store(_), _) => {}
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Backup>) {
        match &mut self.0 {
            Kind::Server(server) => server.on_synced(sync, result, cx),
            Kind::Store(store) => store.on_synced(sync, &result, cx),
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        if let Kind::Server(server) = &self.0 { server.awaits() } else { None }
    }

    fn role(&self) -> Role {
        match &self.0 {
            Kind::Server(server) => server.role(),
            Kind::Store(store) => store.role(),
        }
    }
}
