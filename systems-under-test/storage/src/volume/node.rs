//! The nodes and clients of the wrapped system. A node gets the volume as its disk. All its other effects pass through.

use std::fmt;

use stormglass_core::change::{Order, Progress};
use stormglass_core::disk::SyncFate;
use stormglass_core::metric::Metric;
use stormglass_core::prelude::*;
use stormglass_core::system::HostEvent;
use stormglass_kit::DISK_RETRY;

use super::array::Write;
use super::controller::{Host, Status, Volume};
use super::settings::DRIVES;
use super::{Event, OnVolume, Setup, Timer, VolumeEvent, conditions};

type Cx<'a, S> = Context<'a, OnVolume<S>>;

/// A node of the system `S` with its volume. The node starts when the volume is mounted, and earlier messages are lost.
#[derive(Clone)]
pub struct VolumeNode<S: System> {
    inner: S::Node,
    volume: Volume,
    scrub_interval: Duration,
    booted: Time,
    /// Empty between steps. It is kept to save an allocation in each.
    effects: Vec<Effect<S>>,
}

impl<S: System> VolumeNode<S> {
    pub(super) fn new(inner: S::Node, setup: Setup) -> Self {
        let scrub_interval = setup.settings.scrub_interval;
        VolumeNode {
            inner,
            volume: Volume::new(setup),
            scrub_interval,
            booted: Time::ZERO,
            effects: Vec::new(),
        }
    }

    /// The wrapped node and its disk, while the volume is mounted.
    pub fn mounted(&self) -> Option<(&S::Node, &Disk)> {
        (self.volume.status() == Status::Mounted).then_some((&self.inner, &self.volume.disk))
    }

    /// Runs a step of the wrapped node.
    fn step(&mut self, cx: &mut Cx<'_, S>, step: impl FnOnce(&mut S::Node, &mut Context<'_, S>)) {
        if self.mounted().is_none() {
            return;
        }
        cx.nested(&mut self.volume.disk, &mut self.effects, |cx| step(&mut self.inner, cx));
        let syncs = pass_on(&mut self.effects, cx);
        if !syncs.is_empty() {
            syncs.into_iter().for_each(|sync| self.volume.request_sync(sync));
            self.advance(cx);
        }
    }

    fn advance(&mut self, cx: &mut Cx<'_, S>) {
        let was_mounted = self.mounted().is_some();
        if self.volume.advance(cx).is_err() {
            cx.set_timer(Timer::DriveRetry, DISK_RETRY);
        }
        if !was_mounted {
            self.step(cx, S::Node::on_start);
        }
    }

    /// Reports one completed sync. The next one needs a step of its own, because monitors look at a node after each of its steps.
    fn report_sync(&mut self, cx: &mut Cx<'_, S>) {
        if let Some(sync) = self.volume.take_completed_sync() {
            self.step(cx, |node, cx| node.on_synced(sync, Ok(()), cx));
        }
        if self.volume.has_completed_syncs() {
            cx.set_timer(Timer::ReportSync, Duration::ZERO);
        }
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> Node<OnVolume<S>> for VolumeNode<S> {
    fn on_start(&mut self, cx: &mut Cx<'_, S>) {
        self.booted = cx.elapsed();
        let first = cx.first_period(self.scrub_interval);
        cx.set_timer(Timer::Scrub, first);
        self.advance(cx);
    }

    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Cx<'_, S>) {
        self.step(cx, |node, cx| node.on_message(from, message, cx));
    }

    fn on_timer(&mut self, timer: Timer<S::Timer>, cx: &mut Cx<'_, S>) {
        match timer {
            Timer::System(timer) => self.step(cx, |node, cx| node.on_timer(timer, cx)),
            Timer::ReportSync => self.report_sync(cx),
            Timer::DriveRetry => self.advance(cx),
            Timer::Scrub => {
                cx.set_timer(Timer::Scrub, self.scrub_interval);
                self.volume.request_scrub();
                self.advance(cx);
            }
        }
    }

    fn on_synced(&mut self, sync: SyncId, result: Result<(), DiskError>, cx: &mut Cx<'_, S>) {
        self.volume.on_synced(sync, &result);
        if result.is_err() {
            cx.sometimes(conditions::SYNC_FAILED, true);
        }
        if self.volume.has_failed_drives() {
            return cx.set_timer(Timer::DriveRetry, DISK_RETRY);
        }
        self.advance(cx);
        self.report_sync(cx);
    }

    fn awaits(&self) -> Option<Awaited> {
        match self.volume.status() {
            Status::Mounted => self.inner.awaits(),
            Status::Lost => None,
            _ => Some(Awaited { what: "its drives, to mount the volume".to_owned(), since: self.booted }),
        }
    }

    fn on_order(&mut self, order: Order<'_>, cx: &mut Cx<'_, S>) -> Progress {
        let mut progress = Progress::Waiting("its volume");
        self.step(cx, |node, cx| progress = node.on_order(order, cx));
        progress
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Cx<'_, S>) {
        self.step(cx, |node, cx| node.on_host_event(event, cx));
    }

    fn metrics(&self) -> Vec<Metric> {
        self.inner.metrics()
    }

    fn role(&self) -> Role {
        match self.volume.status() {
            Status::Lost => Role::STOPPED,
            _ => self.inner.role(),
        }
    }
}

impl<S: System> fmt::Debug for VolumeNode<S> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("VolumeNode")
            .field("volume", &self.volume.status())
            .field("inner", &self.inner)
            .finish()
    }
}

impl<S: System> Host for Cx<'_, S> {
    fn read_direct(&mut self, drive: usize) -> Result<Vec<u8>, DiskError> {
        let file = self.disk().open_drive(DRIVES[drive]);
        let bytes = self.disk().read_direct(file)?.to_vec();
        self.work(cost::reading(bytes.len() as u64));
        Ok(bytes)
    }

    fn read_cached(&mut self, drive: usize) -> Result<Vec<u8>, DiskError> {
        let file = self.disk().open_drive(DRIVES[drive]);
        self.disk().read(file).map(<[u8]>::to_vec)
    }

    fn write(&mut self, write: &Write) -> Result<(), DiskError> {
        let file = self.disk().open_drive(DRIVES[write.drive]);
        self.disk().write(file, write.offset as u64, &write.bytes)
    }

    fn sync(&mut self, drive: usize) -> SyncId {
        let file = self.disk().open_drive(DRIVES[drive]);
        self.point("drive-written");
        self.disk().sync(file)
    }

    fn reached(&mut self, condition: &'static str) {
        self.sometimes(condition, true);
    }

    fn report_intact(&mut self) {
        self.disk().report_intact();
    }

    fn report(&mut self, event: VolumeEvent) {
        self.emit(Event::Volume(event));
    }
}

/// A client of the wrapped system. It has no volume.
#[derive(Clone, Debug)]
pub struct VolumeClient<C> {
    inner: C,
    disk: Disk,
}

impl<C> VolumeClient<C> {
    pub(super) fn new(inner: C) -> Self {
        VolumeClient { inner, disk: Disk::new() }
    }

    fn step<S: System>(&mut self, cx: &mut Cx<'_, S>, step: impl FnOnce(&mut C, &mut Context<'_, S>)) {
        let mut effects = Vec::new();
        cx.nested(&mut self.disk, &mut effects, |cx| step(&mut self.inner, cx));
        for sync in pass_on(&mut effects, cx) {
            self.disk.finish_sync(sync, SyncFate::Durable);
        }
    }
}

#[deny(clippy::missing_trait_methods)]
impl<S: System> Client<OnVolume<S>> for VolumeClient<S::Client> {
    fn on_start(&mut self, cx: &mut Cx<'_, S>) {
        self.step(cx, S::Client::on_start);
    }

    fn on_host_event(&mut self, event: HostEvent, cx: &mut Cx<'_, S>) {
        self.step(cx, |client, cx| client.on_host_event(event, cx));
    }

    fn on_invoke(&mut self, op: S::Op, cx: &mut Cx<'_, S>) {
        self.step(cx, |client, cx| client.on_invoke(op, cx));
    }

    fn on_message(&mut self, from: Address, message: S::Message, cx: &mut Cx<'_, S>) {
        self.step(cx, |client, cx| client.on_message(from, message, cx));
    }

    fn on_timer(&mut self, timer: Timer<S::Timer>, cx: &mut Cx<'_, S>) {
        if let Timer::System(timer) = timer {
            self.step(cx, |client, cx| client.on_timer(timer, cx));
        }
    }
}

/// Passes the effects of a wrapped step to the engine, except for those on the disk. Returns the syncs.
fn pass_on<S: System>(effects: &mut Vec<Effect<S>>, cx: &mut Cx<'_, S>) -> Vec<SyncId> {
    let mut syncs = Vec::new();
    for effect in effects.drain(..) {
        match effect {
            Effect::Send { to, message } => cx.send(to, message),
            Effect::SetTimer { timer, after } => cx.set_timer(Timer::System(timer), after),
            Effect::CancelTimer { timer } => cx.cancel_timer(Timer::System(timer)),
            Effect::Emit(event) => cx.emit(Event::System(event)),
            Effect::Complete(outcome) => cx.complete(outcome),
            Effect::Point(label) => cx.point(label),
            Effect::Sync { sync } => syncs.push(sync),
            Effect::Write { .. } => {}
        }
    }
    syncs
}
