//! The three limits on retries: their number for each request, the budget, and the deadline.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;
use stormglass_kit::{GroupView, PartMonitor};

use super::{Dispatch, violation, with_drift};
use crate::balancer::{AttemptId, Event, Member};

/// Counts the retries of each request.
#[derive(Clone, Default)]
pub(super) struct AttemptLimit {
    retries: ByRequest<u32>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for AttemptLimit {
    fn name(&self) -> &'static str {
        "attempts"
    }

    fn about(&self) -> &'static str {
        "a balancer retries a request at most `retries` times"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        forget_at_start(&mut self.retries, node, event);
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        if !sent.is_retry {
            return Verdict::Ok;
        }
        let (retries, limit) = (of_request(&mut self.retries, node, &sent, 0), sent.settings().retries);
        *retries += 1;
        self.judged += 1;
        if *retries <= limit {
            return Verdict::Ok;
        }
        let summary = format!("{node} retried a request {retries} times; the limit is {limit}");
        violation("attempts", at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("retries", self.judged, 0))
    }
}

/// Finds the period in which retries exceed their ratio the most.
#[derive(Clone, Default)]
pub(super) struct WithinBudget {
    /// By balancer: the beginning of that period, its requests and its retries.
    periods: SortedMap<NodeId, (Time, u64, u64)>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for WithinBudget {
    fn name(&self) -> &'static str {
        "retry-budget"
    }

    fn about(&self) -> &'static str {
        "in any period, a balancer sends at most `burst` retries, plus `ratio` for each request"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        if matches!(event, Event::Started) {
            self.periods.remove(&node);
        }
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let Some(budget) = sent.settings().retry_budget else { return Verdict::Ok };
        let (since, requests, retries) = self.periods.entry(node).or_insert((at, 0, 0));
        if *retries <= budget.ratio.of(*requests) {
            (*since, *requests, *retries) = (at, 0, 0);
        }
        *retries += u64::from(sent.is_retry);
        *requests += u64::from(!sent.is_retry);
        let allowed = u64::from(budget.burst) + budget.ratio.of(*requests);
        self.judged += u64::from(sent.is_retry);
        if *retries <= allowed {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} sent {retries} retries and {requests} new requests since {since}; its budget allows {allowed} retries"
        );
        violation("retry-budget", at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("retries", self.judged, 0))
    }
}

/// Tracks when each request arrived at its balancer.
#[derive(Clone, Default)]
pub(super) struct WithinDeadline {
    arrivals: ByRequest<Time>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for WithinDeadline {
    fn name(&self) -> &'static str {
        "deadlines"
    }

    fn about(&self) -> &'static str {
        "no attempt gets more time than its client has left"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. } | Event::Started)
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        forget_at_start(&mut self.arrivals, node, event);
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let Some(within) = sent.attempt.call.within else { return Verdict::Ok };
        let spent = at.since(*of_request(&mut self.arrivals, node, &sent, at));
        let (to, patience) = (sent.attempt.to, sent.attempt.patience);
        self.judged += 1;
        if spent + patience <= with_drift(within) {
            return Verdict::Ok;
        }
        let summary = format!(
            "{node} gave {to} {} for a request that had already used {} of its {}",
            patience.rounded(),
            spent.rounded(),
            within.rounded()
        );
        violation("deadlines", at, node, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("attempts", self.judged, 0))
    }
}

/// A value for each balancer and request. The id of its first attempt identifies a request.
type ByRequest<T> = SortedMap<NodeId, SortedMap<AttemptId, T>>;

/// A balancer that starts twice in one instant uses the same ids again.
fn forget_at_start<T>(values: &mut ByRequest<T>, node: NodeId, event: &Event) {
    if matches!(event, Event::Started) {
        values.remove(&node);
    }
}

/// The value for the request of an attempt. Forgets requests that are older than all those in flight.
fn of_request<'m, T>(
    values: &'m mut ByRequest<T>,
    node: NodeId,
    sent: &Dispatch<'_, impl Sized>,
    new: T,
) -> &'m mut T {
    let oldest = sent.balancer.in_flight.values().map(|attempt| attempt.call.first).min();
    let values = values.entry(node).or_default();
    values.retain(|&first, _| Some(first) >= oldest);
    values.entry(sent.attempt.call.first).or_insert(new)
}
