//! The policies that look at load choose servers that have less of it.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_kit::{GroupView, PartMonitor};

use super::{ByPair, Dispatch, violated, violation};
use crate::balancer::candidates::weight_in;
use crate::balancer::policy::Chooser;
use crate::balancer::{Event, Member};

/// Compares each choice with the attempts in flight.
#[derive(Clone, Default)]
pub(super) struct LeastOutstanding {
    judged: u64,
}

impl<N: Member> PartMonitor<N> for LeastOutstanding {
    fn name(&self) -> &'static str {
        "least-outstanding"
    }

    fn about(&self) -> &'static str {
        "least outstanding: no candidate has fewer attempts in flight for its weight than the chosen one"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        if sent.is_retry || !matches!(sent.balancer.pool.chooser, Chooser::LeastOutstanding) {
            return Verdict::Ok;
        }
        let (to, servers) = (sent.attempt.to, sent.outstanding());
        let Some(&(_, weight, load)) = servers.iter().find(|&&(server, ..)| server == to) else {
            return Verdict::Ok;
        };
        self.judged += 1;
        let better = servers.iter().find(|&&(_, its_weight, its_load)| its_load * weight < load * its_weight);
        let Some((other, its_weight, its_load)) = better else { return Verdict::Ok };
        let summary = format!(
            "{node} chose {to} with {load} in flight and weight {weight}, but {other} had {its_load} and weight {its_weight}"
        );
        violation("least-outstanding", at, to, summary)
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("choices", self.judged, 0))
    }
}

/// Compares each choice with the load reports. The better of two servers is never worse than all others.
#[derive(Clone, Default)]
pub(super) struct TwoChoices {
    /// When a report arrived, its number, and how many requests were sent after it.
    sent_after: ByPair<((Time, u64), u64)>,
    judged: u64,
}

impl<N: Member> PartMonitor<N> for TwoChoices {
    fn name(&self) -> &'static str {
        "two-choices"
    }

    fn about(&self) -> &'static str {
        "two choices: the single worst server, by recent load reports and the requests sent since, is never chosen"
    }

    fn reads(&self, event: &Event) -> bool {
        matches!(event, Event::Sent { .. })
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &Event, fleet: &dyn GroupView<N>) -> Verdict {
        let Some(sent) = Dispatch::of(node, event, fleet) else { return Verdict::Ok };
        let (pool, to) = (&sent.balancer.pool, sent.attempt.to);
        if !matches!(pool.chooser, Chooser::TwoChoices) {
            return Verdict::Ok;
        }
        let sent_after = self.sent_after.entry(node).or_default();
        let since = |server, report| match sent_after.get(&server) {
            Some(&(counted, count)) if counted == report => count,
            _ => 0,
        };
        let load = |server| {
            let report = pool.loads.report(server)?;
            let is_recent = pool.last_choice.since(report.received) <= sent.settings().report_age_max();
            is_recent.then(|| report.waiting + since(server, (report.received, report.sequence)))
        };
        let (chosen, weight) = (load(to), weight_in(sent.candidates(), to).unwrap_or(1));
        let is_better = |&(other, its_weight): &(NodeId, u64)| {
            load(other).is_some_and(|load| chosen.is_none_or(|chosen| load * weight < chosen * its_weight))
        };
        let mut others = sent.candidates().iter().filter(|&&(server, _)| server != to);
        let had_choice = !sent.is_retry && sent.candidates().len() > 1;
        self.judged += u64::from(had_choice);
        if had_choice && others.all(is_better) {
            let describe = |&(server, weight): &(NodeId, u64)| match load(server) {
                Some(load) => format!("{server}: weight {weight}, {load} requests reported or sent since"),
                None => format!("{server}: no recent load report"),
            };
            let summary = format!("{node} chose {to}, although every other server was a better choice");
            return violated(
                "two-choices",
                at,
                to.to_string(),
                summary,
                sent.candidates().iter().map(describe).collect(),
            );
        }
        if let Some(report) = pool.loads.report(to).map(|report| (report.received, report.sequence)) {
            let count = since(to, report) + 1;
            sent_after.insert(to, (report, count));
        }
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(Coverage::new("choices", self.judged, 0))
    }
}
