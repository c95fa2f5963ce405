//! A standby watches the manifest in the vault, which a working primary changes with every backup.

use stormglass_core::prelude::*;

use super::server::Config;
use super::{Backup, ServiceTimer};
use crate::archive::{MANIFEST, Manifest};
use crate::host::up_to;
use crate::store::{Response, StoreConnection, Tag};
use crate::{BackupBug, Job, Message};

#[derive(Clone, Debug)]
pub(super) struct Standby {
    connection: StoreConnection,
    /// When the latest read began. A delayed response says nothing about the time after it.
    asked: Time,
    /// The version of the manifest, if there is one, and when it was first seen.
    seen: Option<(Option<Tag>, Time)>,
}

impl Standby {
    pub(super) fn start(config: &Config, cx: &mut Context<'_, Backup>) -> Standby {
        let phase = up_to(config.system.settings.watch_interval, cx.rng());
        cx.set_timer(ServiceTimer::Watch, phase);
        Standby {
            connection: read_manifest(config.layout.vault, config, cx),
            asked: cx.elapsed(),
            seen: None,
        }
    }

    pub(super) fn on_timer(&mut self, timer: ServiceTimer, config: &Config, cx: &mut Context<'_, Backup>) {
        match timer {
            ServiceTimer::Part(timer) => self.connection.on_timer(timer, cx),
            ServiceTimer::Watch => {
                cx.set_timer(timer, config.system.settings.watch_interval);
                if self.connection.is_idle() {
                    self.asked = cx.elapsed();
                    self.connection.get(MANIFEST, None, cx);
                }
            }
            _ => {}
        }
    }

    /// Returns the epoch to claim, if this server should take over.
    pub(super) fn on_message(
        &mut self,
        message: &Message,
        config: &Config,
        cx: &mut Context<'_, Backup>,
    ) -> Option<u64> {
        let (tag, owner) = match self.connection.on_message(message, cx)? {
            Response::Found(object) => (Some(object.tag), Some(object.body.decode::<Manifest>()?.owner)),
            _ => (None, None),
        };
        let epoch = owner.map_or(1, |owner| owner.epoch + 1);
        if self.connection.store() != config.layout.vault {
            return Some(epoch);
        }
        if !config.system.has(BackupBug::StandbyIgnoresProgress) {
            self.seen.take_if(|(seen, _)| *seen != tag);
        }
        let (_, since) = *self.seen.get_or_insert((tag, cx.elapsed()));
        // A restarted primary need not wait for itself.
        let is_mine = owner.map_or(config.layout.servers[0], |owner| owner.node) == config.me;
        if !is_mine && self.asked.since(since) < config.system.settings.detection {
            return None;
        }
        // An empty vault is new or was wiped. In the second case, the local store knows the last epoch.
        let asks_local = owner.is_none() || config.system.has(BackupBug::TakeoverNeedsLostRegion);
        let Some(local) = config.layout.local.filter(|_| asks_local) else { return Some(epoch) };
        self.connection = read_manifest(local, config, cx);
        None
    }
}

fn read_manifest(store: NodeId, config: &Config, cx: &mut Context<'_, Backup>) -> StoreConnection {
    let mut connection =
        StoreConnection::new(store, Job::Application, config.system.settings.request_timeout, None);
    connection.get(MANIFEST, None, cx);
    connection
}
