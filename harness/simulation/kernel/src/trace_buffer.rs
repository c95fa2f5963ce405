//! The trace while it is recorded.

use std::any::Any;
use std::sync::Arc;

use stormglass_core::id::Address;
use stormglass_core::random::CausalId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::system::Role;
use stormglass_core::time::Time;
use stormglass_core::trace::{Kind, Logs, Record};
use stormglass_plan::engine::{FULL_TRACE, Tracing};

use crate::disk_notes::DiskNotes;

/// Sees each message that is sent or delivered, with its record.
#[doc(hidden)]
pub type Tap = Arc<dyn Fn(&Record, &dyn Any) + Send + Sync>;

#[derive(Clone)]
pub(crate) struct TraceBuffer {
    events: Vec<Record>,
    /// Not [`Tracing::Off`].
    tracing: Tracing,
    /// The source of log lines.
    logs: Option<Arc<dyn Logs>>,
    /// The current or last step: its time, its host and its id. New log lines belong to it.
    step: Option<(Time, Address, CausalId)>,
    /// The labels of the points that hosts have passed.
    points: Vec<&'static str>,
    /// The role that each node has had last since its start.
    pub(crate) roles: SortedMap<u32, Role>,
    pub(crate) disks: SortedMap<u32, DiskNotes>,
    pub(crate) tap: Option<Tap>,
}

impl TraceBuffer {
    /// Returns `None` if no trace is wanted.
    pub(crate) fn new(tracing: Tracing) -> Option<TraceBuffer> {
        let (events, points, roles, disks) = Default::default();
        let buffer = TraceBuffer { events, tracing, logs: None, step: None, points, roles, disks, tap: None };
        (tracing != Tracing::Off).then_some(buffer)
    }

    /// Adds log lines to the trace from now on.
    pub(crate) fn record_logs(&mut self, logs: Arc<dyn Logs>) {
        self.logs = Some(logs);
    }

    /// Removes and returns all events.
    pub(crate) fn take_records(&mut self) -> Vec<Record> {
        self.take_logs();
        std::mem::take(&mut self.events)
    }

    pub(crate) fn push(&mut self, record: Record) {
        self.take_logs();
        if begins_step(record.kind)
            && let Some(address) = record.address
        {
            self.step = Some((record.at, address, record.id));
        }
        let is_wanted = match self.tracing {
            Tracing::Off => false,
            Tracing::Overview => is_in_overview(record.kind),
            Tracing::Before(end) => {
                record.at <= end && (is_in_overview(record.kind) || record.at + FULL_TRACE >= end)
            }
            Tracing::On => true,
        };
        if is_wanted {
            self.events.push(record);
        }
    }

    /// Adds a record about the end of the run, which every kind of trace has.
    pub(crate) fn push_last(&mut self, record: Record) {
        self.take_logs();
        self.events.push(record);
    }

    pub(crate) fn show_to_tap(&self, message: &dyn Any) {
        if let Some((tap, record)) = self.tap.as_ref().zip(self.events.last()) {
            tap(record, message);
        }
    }

    /// Begins a step that has no record.
    pub(crate) fn begin_step(&mut self, at: Time, address: Address, id: CausalId) {
        self.take_logs();
        self.step = Some((at, address, id));
    }

    /// The host and the id of the current or last step.
    pub(crate) fn step(&self) -> Option<(Address, CausalId)> {
        self.step.map(|(_, address, id)| (address, id))
    }

    pub(crate) fn add_point(&mut self, label: &'static str) {
        if !self.points.contains(&label) {
            self.points.push(label);
        }
    }

    pub(crate) fn points(&self) -> &[&'static str] {
        &self.points
    }

    /// Adds the log lines since the last record. The input of a step is recorded before the step and its effects after it, so the
    /// log lines of the step are between them.
    fn take_logs(&mut self) {
        let Some(logs) = &self.logs else { return };
        let (at, address, id) = match self.step {
            Some((at, address, id)) => (at, Some(address), id),
            None => (Time::ZERO, None, CausalId::from_u64(0)),
        };
        let record = |text| Record {
            at,
            address,
            peer: None,
            kind: Kind::Log,
            id,
            cause: id,
            text,
            details: Default::default(),
        };
        self.events.extend(logs.take().into_iter().map(record));
    }
}

/// Whether a step of the host follows the record.
const fn begins_step(kind: Kind) -> bool {
    matches!(kind, Kind::Start | Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Invoke)
}

/// Whether [`Tracing::Overview`] includes the record.
const fn is_in_overview(kind: Kind) -> bool {
    matches!(kind, Kind::Start | Kind::Crash | Kind::Fault | Kind::Phase | Kind::Event | Kind::Log)
}
