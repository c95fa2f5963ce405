//! The recovery time objective, checked while faults last.
//!
//! Each beginning and end of a fault starts a period. The objective holds in a period if all its faults take nodes away completely, and
//! the other nodes are enough. It starts again with each period: a second outage during a failover gets its own time.

use std::ops::Range;

use stormglass_core::prelude::*;
use stormglass_plan::engine::{Effect, InjectedFault};
use stormglass_plan::fault::Fault;

use super::downtime::{Downtime, downtimes, overlap};
use super::{Run, intended_layout};
use crate::layout::Layout;
use crate::monitors::{HARMLESS, OUTAGES};

pub(super) const CHECK: &str = "served-within-rto";

/// A time in which the same harmful faults are active.
pub(super) struct Period<'a> {
    pub(super) span: Range<Time>,
    pub(super) faults: Vec<(&'a InjectedFault, &'a Fault)>,
}

impl Period<'_> {
    pub(super) fn hits(&self, address: impl Into<Address>, layout: &Layout) -> bool {
        let index = layout.cluster.index_of(address.into());
        self.faults.iter().any(|(injected, _)| index.is_some_and(|index| injected.on.contains(&index)))
    }

    /// A region with stalled disks still answers, so controllers do not let another one serve alone.
    pub(super) fn has_objective(&self, layout: &Layout) -> bool {
        let is_complete = |fault: &Fault| match fault {
            Fault::WanCut(_) | Fault::Pause(_) => true,
            Fault::StallDisk(_) => !layout.settings().serve_alone,
            _ => OUTAGES.contains(&fault.name()),
        };
        self.faults.iter().all(|(_, fault)| is_complete(fault))
            && layout.works(&|node| !self.hits(node, layout))
    }

    /// Whether a client runs and can reach the healthy regions.
    pub(super) fn covers(&self, client: ClientId, layout: &Layout) -> bool {
        let (cluster, region) = (&layout.cluster, layout.region_of(client));
        let cuts_off = |&(injected, fault): &(&InjectedFault, &Fault)| {
            let Fault::WanCut(cut) = fault else { return false };
            cut.region.as_deref() == Some(cluster.region_name(region))
                || injected.on.iter().any(|&index| layout.region_of(cluster.address_at(index)) == region)
        };
        !self.hits(client, layout) && !self.faults.iter().any(cuts_off)
    }

    pub(super) fn describe(&self) -> String {
        let faults: Vec<String> = self
            .faults
            .iter()
            .map(|(injected, fault)| format!("the {} at {}", fault.name(), injected.at))
            .collect();
        if faults.is_empty() {
            "without a fault".to_owned()
        } else {
            format!("during {}", faults.join(" and "))
        }
    }
}

pub(super) fn periods<'a>(run: &Run<'a>) -> Vec<Period<'a>> {
    let all = run.injected_faults.iter().map(|injected| (injected, &run.plan.faults[injected.fault].inject));
    let harmful: Vec<_> = all
        .filter(|(injected, fault)| !HARMLESS.contains(&fault.name()) && injected.effect != Effect::default())
        .collect();
    let span = |injected: &InjectedFault| injected.at..injected.until.unwrap_or(run.ended);
    let mut times = vec![Time::ZERO, run.ended];
    times.extend(harmful.iter().flat_map(|(injected, _)| [injected.at, span(injected).end]));
    times.sort_unstable();
    times.dedup();
    let active = |at| harmful.iter().copied().filter(|(injected, _)| span(injected).contains(&at)).collect();
    times.windows(2).map(|pair| Period { span: pair[0]..pair[1], faults: active(pair[0]) }).collect()
}

pub(super) fn judge(run: &Run<'_>) -> Verdict {
    let (layout, rto) = (intended_layout(run), run.system.settings.rto);
    let downtimes = downtimes(run.history, layout.settings(), run.ended);
    for period in periods(run).iter().filter(|period| period.has_objective(&layout)) {
        let too_long =
            |it: &&Downtime| overlap(&it.span, &period.span) > rto && period.covers(it.client, &layout);
        if let Some(Downtime { client, first, span, .. }) = downtimes.iter().find(too_long) {
            let (region, waited) =
                (layout.name(layout.region_of(*client)), overlap(span, &period.span).rounded());
            let summary = format!(
                "{client} in {region} was not served for {waited} {}, but the RTO is {rto}",
                period.describe()
            );
            let at = Some(span.start.max(period.span.start) + rto);
            return Violation { at, operations: vec![*first], ..Violation::new(CHECK, summary) }.into();
        }
    }
    Verdict::Ok
}
