//! Saves events, roles, clocks and states while a run happens.

use std::sync::Arc;

use stormglass_core::id::Address;
use stormglass_core::sorted::SortedSet;
use stormglass_core::time::{Duration, Time};
use stormglass_core::trace::{Kind, Logs, Record, Trace};
use stormglass_plan::plan::Plan;
use stormglass_subject::Simulation;

use super::excerpts::abridge;
use super::readings::Readings;
use super::snapshots::Snapshots;
use super::{Recording, Span, members, recorded_faults, recorded_operations};
use crate::explain::incident::Messages;
use crate::explain::timeline::Tidier;
use crate::report::Report;
use crate::run::panics::catch_panic;
use crate::run::probing::Paused;

/// Excerpts end when their records take this much memory.
const MAX_RECORD_BYTES: usize = 64_000_000;

/// Records a run while it happens.
pub(super) struct Recorder<'s> {
    plan: &'s Plan,
    tidier: Tidier,
    records: Vec<Record>,
    record_bytes: usize,
    has_panicked: bool,
    readings: Readings,
    snapshots: Snapshots,
    messages: Messages,
}

impl<'s> Recorder<'s> {
    /// `messages` is [`Messages::All`] if the whole run is recorded.
    pub(super) fn new(
        plan: &'s Plan,
        messages: Messages,
        snapshots: Snapshots,
        tidier: Tidier,
    ) -> Recorder<'s> {
        Recorder {
            plan,
            tidier,
            record_bytes: 0,
            has_panicked: false,
            records: Vec::new(),
            readings: Readings::new(plan),
            snapshots,
            messages,
        }
    }

    /// Records the next step until `limit`. Returns `false` if there is none.
    pub(super) fn step(&mut self, simulation: &mut dyn Simulation, limit: Time) -> bool {
        // The report already contains the panic. The trace up to it is kept, but the state after it is not read.
        let stepped = catch_panic(|| simulation.step(limit)).ok();
        let records = simulation.take_records();
        self.has_panicked = stepped.is_none();
        match stepped {
            Some(true) => self.record_step(simulation, records),
            _ => self.add(records),
        }
        stepped == Some(true)
    }

    /// Runs a traced simulation from its beginning to its end, and records these times. Returns those for which there was room.
    pub(super) fn record_spans(
        &mut self,
        simulation: &mut dyn Simulation,
        spans: &[Span],
        logs: Option<&Arc<dyn Logs>>,
    ) -> Vec<Span> {
        let (mut recorded, end) = (Vec::new(), self.plan.timeline.end);
        for span in spans {
            if let Some(before) = span.start().as_nanos().checked_sub(1) {
                self.skip(simulation, Time::from_nanos(before).min(end), logs);
                simulation.start_trace();
            }
            if self.has_panicked || self.is_full() {
                break;
            }
            logs.into_iter().for_each(|logs| simulation.record_logs(logs.clone()));
            while !self.is_full() && self.step(simulation, *span.end()) {}
            recorded
                .push(*span.start()..=if self.is_full() { simulation.now() } else { end.min(*span.end()) });
        }
        self.skip(simulation, end, logs);
        recorded
    }

    /// The recording, with the operations of these times.
    pub(super) fn finish(
        self,
        report: Report,
        simulation: Option<&dyn Simulation>,
        spans: &[Span],
    ) -> Recording {
        Recording {
            members: members(self.plan),
            phases: self.plan.timeline,
            faults: simulation
                .map(|run| recorded_faults(self.plan, run.injected_faults()))
                .unwrap_or_default(),
            operations: simulation
                .map(|run| recorded_operations(run.history(), &report, spans))
                .unwrap_or_default(),
            report,
            trace: Trace { records: self.records },
            role_changes: self.readings.role_changes,
            clocks: self.readings.clocks,
            states: self.snapshots.states,
            every: self.snapshots.every,
        }
    }

    const fn is_full(&self) -> bool {
        self.record_bytes > MAX_RECORD_BYTES
    }

    /// Runs without a trace. Roles and clocks are read now and then, and at `until`.
    fn skip(&mut self, simulation: &mut dyn Simulation, until: Time, logs: Option<&Arc<dyn Logs>>) {
        simulation.stop_trace();
        let mut at = simulation.now();
        while !self.has_panicked {
            at = until.min(at + self.readings.interval.max(Duration::from_millis(1)));
            self.has_panicked = catch_panic(|| simulation.run_until(at)).is_err();
            drop(logs.map(|logs| logs.take()));
            if !self.has_panicked {
                for &node in self.plan.cluster.nodes() {
                    self.readings.read_role(&Paused(simulation), node.into());
                    self.readings.read_clocks(&Paused(simulation), node.into());
                }
            }
            if at == until {
                break;
            }
        }
    }

    fn record_step(&mut self, simulation: &dyn Simulation, records: Vec<Record>) {
        let stepped = |record: &Record| match record.kind {
            Kind::Start | Kind::Deliver | Kind::Timer | Kind::Sync | Kind::Invoke | Kind::Crash => {
                record.address
            }
            _ => None,
        };
        let touched: SortedSet<Address> = records.iter().filter_map(stepped).collect();
        let run = &Paused(simulation);
        self.readings.read_due_clocks(run, records.iter().map(|event| event.kind));
        self.add(records);
        for address in touched {
            self.readings.read_role(run, address);
            self.snapshots.after_step(run, address, self.records.len());
        }
    }

    fn add(&mut self, mut records: Vec<Record>) {
        if self.messages == Messages::Selected {
            abridge(&mut records);
        }
        for record in records.into_iter().filter_map(|record| self.tidier.shown(record)) {
            self.record_bytes += size_of::<Record>() + record.text.len();
            self.records.push(record);
        }
    }
}
