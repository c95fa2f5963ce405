//! The checks and figures of what clients observed.

use stormglass_core::history::Operation;
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::prelude::*;
use stormglass_plan::fault::Fault;
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{SystemUnderTest, WholeRun};

use super::{CrossRegion, latency, regions};
use crate::Mode;
use crate::monitors::TAKEOVERS;

pub(super) type Run<'r> = WholeRun<'r, CrossRegion>;

/// The system with its checks on histories.
pub(crate) fn subject() -> SystemUnderTest<CrossRegion> {
    SystemUnderTest::unjudged()
        .run_judged_by(
            "linearizable",
            "in synchronous mode, or with one primary, every operation takes effect at one moment between its invocation and its completion",
            linearizable,
        )
        .run_judged_by("within-rto", "if the loss of a region is the only fault so far, the others serve within the RTO", within_rto)
        .measured_by(|run| rto(run).into_iter().chain(latency::figure(run)).collect())
}

fn linearizable(run: &Run<'_>) -> Verdict {
    let promised = match run.system.settings.store.mode {
        Mode::Synchronous => true,
        Mode::Asynchronous => {
            run.figures.iter().any(|figure| figure.name == TAKEOVERS && figure.value == 0.0)
        }
        Mode::ActiveActive => regions(run.cluster).count() == 1,
    };
    if promised { is_linearizable(run.history) } else { Verdict::Ok }
}

/// The first fault of a run, if it is the loss of a region and no other fault begins within the RTO.
struct Disaster<'r> {
    at: Time,
    region: &'r str,
    /// The operations that clients in other regions invoked later.
    operations: Vec<&'r Operation<KvOp, KvRet>>,
    /// When the first of them succeeded.
    served: Option<Time>,
    /// Whether the other regions are enough to serve.
    survivable: bool,
}

impl<'r> Disaster<'r> {
    fn of(run: &Run<'r>) -> Option<Disaster<'r>> {
        let (settings, cluster) = (&run.system.settings, run.cluster);
        let (first, others) = run.injected_faults.split_first()?;
        let is_loss =
            matches!(run.plan.faults[first.fault].inject, Fault::RegionOutage(_) | Fault::WanCut(_));
        if !is_loss || others.iter().any(|other| other.at <= first.at + settings.rto) {
            return None;
        }
        let region = cluster.place_of(cluster.address_at(*first.on.first()?)).region;
        let later = run.history.operations().iter().filter(|operation| operation.invoked.at >= first.at);
        let operations: Vec<_> =
            later.filter(|operation| cluster.place_of(operation.client.into()).region != region).collect();
        let served = operations
            .iter()
            .filter_map(|operation| operation.outcome.ok().and(operation.completed))
            .map(|end| end.at)
            .min();
        let needed =
            if settings.store.force_failover || settings.store.mode == Mode::ActiveActive { 2 } else { 3 };
        let survivable = regions(cluster).count() >= needed;
        Some(Disaster { at: first.at, region: cluster.region_name(region), operations, served, survivable })
    }
}

fn rto(run: &Run<'_>) -> Option<Figure> {
    let Disaster { at, region, served, survivable, .. } = Disaster::of(run)?;
    let about = format!("{region} was lost at {at}, and clients elsewhere were served at {}", served?);
    let figure = Figure::time("RTO", served?.since(at)).about(about);
    Some(if survivable { figure.at_most(run.system.settings.rto) } else { figure })
}

fn within_rto(run: &Run<'_>) -> Verdict {
    let Some(Disaster { at, region, operations, served, survivable: true }) = Disaster::of(run) else {
        return Verdict::Ok;
    };
    let rto = run.system.settings.rto;
    let due = at + rto;
    // Without waiting clients, a time without successes is no outage.
    let waited = |time: Time| {
        operations.iter().any(|it| it.invoked.at <= time && it.completed.is_none_or(|end| end.at >= time))
    };
    if served.is_some_and(|served| served <= due) || due > run.ended || !waited(at + rto / 2) || !waited(due)
    {
        return Verdict::Ok;
    }
    let summary =
        format!("{region} was lost at {at}, and no client elsewhere was served within the RTO of {rto}");
    Violation { at: Some(due), ..Violation::new("within-rto", summary) }.into()
}
