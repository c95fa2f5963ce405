//! The requests of a run as their users made them.
//!
//! `docs/reference/measures.md` has the rules.

pub(super) mod results;

use std::ops::Range;

use stormglass_core::history::{History, Operation, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Undecided;

use super::client_downtime::ClientDowntime;
use super::cluster_events::ClusterEvents;
use super::limits::Limits;
use super::losses::losses;
use super::measure::measure_samples;
use super::measures::Measures;
use super::recovery::{interruptions, update_failovers};
use super::sample::{Label, Sample, samples};
use super::settings::MeasurementSettings;

/// A history, and what its plan adds to it. [`Requests::measure`] computes every measure of the run.
#[derive(Clone, Debug)]
pub struct Requests {
    /// The operations of the history, in its order.
    sent: Vec<Sample>,
    /// With the time until which each one waited for its client.
    unsent: Vec<(Sample, Time)>,
    reported_losses: Vec<Vec<(Time, OperationId)>>,
    warm_up: Time,
    pause: Option<Range<Time>>,
    dead: Vec<(ClientId, Range<Time>)>,
    cut_off: Vec<(ClientId, Range<Time>)>,
    end: Time,
}

impl Requests {
    /// The operations of a run that ended at `end`. Each was due when it was invoked.
    ///
    /// # Errors
    /// As [`measure`](crate::measure).
    pub fn of<O, R>(
        history: &History<O, R>,
        label: impl Fn(&Operation<O, R>) -> Label,
        end: Time,
    ) -> Result<Requests, Undecided> {
        Ok(Requests {
            sent: samples(history, label)?,
            unsent: Vec::new(),
            reported_losses: history.reported_losses().unwrap_or_default().to_vec(),
            warm_up: Time::ZERO,
            pause: None,
            dead: Vec::new(),
            cut_off: Vec::new(),
            end,
        })
    }

    /// An operation was due at this earlier time, and waited for its client.
    pub fn was_due(&mut self, id: OperationId, at: Time) {
        self.sent[id.0].due = self.sent[id.0].due.min(at);
    }

    /// The client answered an operation by itself. That is a success of its kind of operation, but does not show that the service works.
    pub fn was_local(&mut self, id: OperationId) {
        self.sent[id.0].local = true;
    }

    /// A request was never sent. It was wanted during `wanted`, and its client was busy until `free`.
    pub fn was_not_sent(&mut self, client: ClientId, label: Label, wanted: Range<Time>, free: Time) {
        let (due, completed) = (wanted.start, Some(wanted.end));
        let sample = Sample {
            id: None,
            client,
            label: label.into(),
            due,
            sent: None,
            completed,
            ok: false,
            late: false,
            counts: true,
            local: false,
        };
        self.unsent.push((sample, free));
    }

    /// Requests before this time do not count, unless a fault has begun. Neither do those before the first success.
    pub const fn warm_up_until(&mut self, at: Time) {
        self.warm_up = at;
    }

    /// No requests were planned during this time.
    pub fn paused(&mut self, span: Range<Time>) {
        self.pause = (!span.is_empty()).then_some(span);
    }

    /// A client was dead. Its requests count from its return.
    pub fn client_was_dead(&mut self, client: ClientId, span: Range<Time>) {
        self.dead.push((client, span.clone()));
        self.client_was_cut_off(client, span);
    }

    /// A fault kept a client from the service. Its requests count, but this time is no part of a recovery.
    pub fn client_was_cut_off(&mut self, client: ClientId, span: Range<Time>) {
        self.cut_off.push((client, span));
    }

    /// Measures the run.
    ///
    /// # Errors
    /// If no request counts, or none succeeded.
    pub fn measure(
        mut self,
        events: &ClusterEvents,
        settings: &MeasurementSettings,
    ) -> Result<Measures, Undecided> {
        if !self.sent.iter().any(|sample| sample.ok && !sample.local) {
            let reason = "no request succeeded: the system never worked".to_owned();
            return Err(Undecided { check: super::CHECK.to_owned(), reason });
        }
        let limits = Limits::scaled(*settings, &self.sent, self.pause.clone());
        let start = self.leave_out_start_up(events);
        self.leave_out_dead_clients(&limits);
        self.decide_waiting_requests(&limits);
        let unsent = self.unsent.len() as u64;
        let mut samples = self.sent;
        samples.extend(self.unsent.into_iter().map(|(sample, _)| sample));
        samples.sort_by_cached_key(|sample| sample.due);
        if !samples.iter().any(|sample| sample.counts && !sample.local) {
            let reason = format!("no request was due after the start-up, which ended at {start}");
            return Err(Undecided { check: super::CHECK.to_owned(), reason });
        }
        let (mut measured, demands, regions) = measure_samples(&samples, events, &limits, self.end);
        samples.retain(|sample| !sample.local);
        measured.failovers.retain(|failover| {
            failover.cause.is_some() || failover.lost >= start || !failover.lost_writes.is_empty()
        });
        let interruptions = interruptions(&samples, &demands, &regions, &measured, &self.cut_off, &limits);
        update_failovers(&mut measured.failovers, &interruptions[0], &samples);
        let losses = losses(&mut measured, &samples, &self.reported_losses);
        let downtime = ClientDowntime::of(&samples, &demands, &measured, &limits);
        Ok(Measures::new(measured, &samples, unsent, (interruptions, downtime), losses, self.end))
    }

    fn all(&mut self) -> impl Iterator<Item = &mut Sample> {
        self.sent.iter_mut().chain(self.unsent.iter_mut().map(|(sample, _)| sample))
    }

    /// Returns the end of the start-up. Later requests that waited for those of the start-up count from when their client was free.
    fn leave_out_start_up(&mut self, events: &ClusterEvents) -> Time {
        let first_fault = events.causes().map(|cause| events.span(cause).0).min().unwrap_or(Time::MAX);
        // The first success ends the start-up. A history without a later request has none.
        let started = self
            .sent
            .iter()
            .filter(|sample| !sample.local)
            .filter_map(Sample::served)
            .min()
            .filter(|&at| self.sent.iter().any(|it| it.due >= at));
        let start = self.warm_up.max(started.unwrap_or(Time::ZERO)).min(first_fault);
        let mut free: SortedMap<ClientId, Time> = SortedMap::new();
        for sample in self.all() {
            sample.counts = sample.due >= start;
            match (sample.counts, sample.completed.filter(|&at| at <= first_fault), sample.sent) {
                (false, Some(at), Some(_)) if sample.ok || at <= start => _ = free.insert(sample.client, at),
                (true, _, Some(sent)) => {
                    sample.due =
                        sample.due.max(free.get(&sample.client).map_or(Time::ZERO, |&at| at.min(sent)));
                }
                _ => {}
            }
        }
        start
    }

    /// A request does not wait while its client is dead. One that the death ends has failed only if it had waited in vain.
    fn leave_out_dead_clients(&mut self, limits: &Limits) {
        for (client, dead) in std::mem::take(&mut self.dead) {
            for sample in self.all().filter(|sample| sample.client == client && sample.due < dead.end) {
                let waited = dead.start.since(sample.due);
                match (sample.sent, sample.completed) {
                    (Some(sent), _) if sent >= dead.end => {
                        sample.due += dead.end.since(dead.start.max(sample.due));
                    }
                    (_, Some(at)) if !sample.ok && (dead.start..=dead.end).contains(&at) => {
                        sample.counts &= waited > limits.prompt();
                    }
                    _ => {}
                }
            }
        }
    }

    /// A request is late if its client gave up on another one that it sent after this one was due: by then, the time limit of this one had
    /// passed too. A request that was still waiting at the end has failed only if it is late, or had waited as long as an outage.
    fn decide_waiting_requests(&mut self, limits: &Limits) {
        // For each client, when it sent the requests on which it gave up, and when it gave up.
        let mut timeouts: SortedMap<ClientId, Vec<(Time, Time)>> = SortedMap::new();
        for sample in &mut self.sent {
            let own = timeouts.entry(sample.client).or_default();
            sample.late = own.last().is_some_and(|&(sent, _)| sent >= sample.due);
            match sample.sent.zip(sample.completed) {
                Some((sent, at)) if !sample.ok && at.since(sent) > limits.prompt() => own.push((sent, at)),
                Some(_) => {}
                None => sample.counts &= sample.late || self.end.since(sample.due) >= limits.long,
            }
        }
        for (sample, free) in &mut self.unsent {
            let own = timeouts.get(&sample.client).map_or(&[][..], Vec::as_slice);
            let last = own[..own.partition_point(|&(_, at)| at <= *free)].last();
            // The request that blocked it has failed, so the service was still away when this one was given up.
            let blocked = last.is_some_and(|&(sent, at)| sent >= sample.due || at == *free);
            sample.counts &= blocked || free.since(sample.due) >= limits.long;
        }
    }
}
