//! A server: it stands by, claims an epoch, restores, and serves until it is fenced. The last server also runs the restore drills.

use stormglass_core::prelude::*;
use stormglass_kit::{Command, DISK_RETRY, Index};

use super::journal::WriteJournal;
use super::primary::{Machine, Primary};
use super::standby::Standby;
use super::system::Layout;
use super::{Backup, ServiceEvent, ServiceMessage, ServiceTimer};
use crate::archive::RestoreError;
use crate::{BackupBug, Message, Point, Restored, Restorer, Target, conditions};

/// What does not change while a server runs.
#[derive(Clone, Debug)]
pub(super) struct Config {
    pub(super) system: Backup,
    pub(super) me: NodeId,
    pub(super) layout: Layout,
}

#[derive(Clone, Debug)]
pub(super) struct Server {
    config: Config,
    /// `None` until the disk has been read.
    running: Option<(WriteJournal, Duty)>,
    /// The restore of a new primary.
    restorer: Option<Restorer>,
    drills: Vec<Restorer>,
}

#[derive(Clone, Debug)]
enum Duty {
    Standby(Box<Standby>),
    Primary(Box<Primary>),
}

impl Node<Backup> for Server {
    fn on_start(&mut self, cx: &mut Context<'_, Backup>) {
        let Ok(journal) = WriteJournal::open(cx) else { return cx.set_timer(ServiceTimer::Disk, DISK_RETRY) };
        self.running = Some((journal, Duty::Standby(Box::new(Standby::start(&self.config, cx)))));
        let Config { system, me, layout } = &self.config;
        if layout.servers.last() == Some(me) {
            for store in layout.local.into_iter().chain([layout.vault]) {
                self.drills.push(Restorer::drills(system.setup(), store, cx));
            }
        }
    }

    fn on_message(&mut self, from: Address, message: ServiceMessage, cx: &mut Context<'_, Backup>) {
        cx.work(cost::MESSAGE);
        match (message, from, &mut self.running) {
            (ServiceMessage::Store(message), ..) => self.on_response(&message, cx),
            (
                ServiceMessage::Request { epoch, sequence, op },
                Address::Client(client),
                Some((journal, Duty::Primary(primary))),
            ) => {
                primary.on_request(epoch, client, sequence, op, journal, cx);
            }
            _ => {}
        }
        self.flush(cx);
    }

    fn on_timer(&mut self, timer: ServiceTimer, cx: &mut Context<'_, Backup>) {
        match (&mut self.running, timer) {
            (None, _) => self.on_start(cx),
            (_, ServiceTimer::Disk) => self.flush(cx),
            (Some((_, Duty::Standby(standby))), _) => standby.on_timer(timer, &self.config, cx),
            (Some((_, Duty::Primary(primary))), _) => primary.on_timer(timer, cx),
        }
        if let ServiceTimer::Part(timer) = timer {
            self.drills
                .iter_mut()
                .chain(&mut self.restorer)
                .for_each(|restorer| restorer.on_timer(timer, cx));
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Context<'_, Backup>) {
        if let Some((journal, _)) = &mut self.running {
            journal.file.on_synced(sync, &result);
            self.flush(cx);
        }
    }

    fn awaits(&self) -> Option<Awaited> {
        self.primary()?.awaits()
    }

    fn role(&self) -> Role {
        self.primary().map_or(Role::FOLLOWER, Primary::role)
    }
}

impl Server {
    pub(super) const fn new(system: Backup, me: NodeId, layout: Layout) -> Server {
        Server { config: Config { system, me, layout }, running: None, restorer: None, drills: Vec::new() }
    }

    pub(super) fn primary(&self) -> Option<&Primary> {
        if let Some((_, Duty::Primary(primary))) = &self.running { Some(primary) } else { None }
    }

    pub(super) fn journal(&self) -> Option<&WriteJournal> {
        self.running.as_ref().map(|(journal, _)| journal)
    }

    /// Handles a response of an object store.
    fn on_response(&mut self, message: &Message, cx: &mut Context<'_, Backup>) {
        for drill in &mut self.drills {
            if let Some(Ok(restored)) = drill.on_message(message, cx) {
                replay(&restored, cx);
            }
        }
        if let Some(result) = self.restorer.as_mut().and_then(|restorer| restorer.on_message(message, cx)) {
            return self.on_restored(result, cx);
        }
        let (Some((_, duty)), config) = (&mut self.running, &self.config) else { return };
        match duty {
            Duty::Standby(standby) => {
                if let Some(epoch) = standby.on_message(message, config, cx) {
                    cx.emit(ServiceEvent::TakingOver(epoch));
                    *duty = Duty::Primary(Box::new(Primary::claim(config, epoch, cx)));
                }
            }
            Duty::Primary(primary) => {
                primary.on_response(message, config, cx);
                if primary.is_fenced() {
                    self.stand_by(cx);
                } else if primary.needs_restore() && self.restorer.is_none() {
                    self.restorer =
                        Some(Restorer::start(config.system.setup(), config.layout.vault, Target::Latest, cx));
                }
            }
        }
    }

    fn on_restored(&mut self, result: Result<Restored, RestoreError>, cx: &mut Context<'_, Backup>) {
        let Config { system, layout, .. } = &self.config;
        let tried = self.restorer.take().map(|restorer| restorer.store());
        cx.sometimes(
            conditions::RESTORED_FROM_LOCAL,
            result.is_ok() && tried.is_some_and(|store| store != layout.vault),
        );
        let (mut point, mut machine) = match (result, layout.local.filter(|_| tried == Some(layout.vault))) {
            (Ok(restored), _) => (restored.point, replay(&restored, cx)),
            (Err(RestoreError::Empty), Some(local)) => {
                self.restorer = Some(Restorer::start(system.setup(), local, Target::Latest, cx));
                return;
            }
            (Err(RestoreError::Empty), None) => (Point::default(), Machine::default()),
            (Err(_), _) => return self.stand_by(cx),
        };
        let Some((journal, Duty::Primary(primary))) = &mut self.running else { return };
        for &(Point { epoch, index }, command) in &journal.unsaved {
            if index == point.index.next()
                && (epoch == point.epoch || system.has(BackupBug::JournalOfOldEpoch))
            {
                cx.sometimes(conditions::JOURNAL_REPLAYED, true);
                machine.apply(index, command);
                point.index = index;
            }
        }
        cx.point("restored");
        primary.resume(point, machine, cx);
    }

    fn stand_by(&mut self, cx: &mut Context<'_, Backup>) {
        self.restorer = None;
        if let Some((_, duty)) = &mut self.running {
            *duty = Duty::Standby(Box::new(Standby::start(&self.config, cx)));
        }
    }

    fn flush(&mut self, cx: &mut Context<'_, Backup>) {
        let Some((journal, Duty::Primary(primary))) = &mut self.running else { return };
        if journal.file.flush(cx).is_err() {
            cx.set_timer(ServiceTimer::Disk, DISK_RETRY);
        }
        primary.send_replies(journal, cx);
    }
}

/// Rebuilds the state of a backup, and reports it.
fn replay(restored: &Restored, cx: &mut Context<'_, Backup>) -> Machine {
    cx.work(cost::reading(restored.base.len() as u64));
    let machine = restored.replay(Machine::restore, |machine, (index, command): (Index, Command)| {
        cx.work(cost::COMMAND);
        machine.apply(index, command);
    });
    let machine = machine.expect("a primary wrote this backup, and its checksums are correct");
    restored.report(machine.digest(), cx);
    machine
}
