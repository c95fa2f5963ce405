//! What clients have experienced in a finished run: its judges, and its figures with their predictions.
//!
//! `docs/reference/systems/deployment.md` has the rules.

pub(crate) mod formulas;
mod figures;

use stormglass_core::change::Order;
use stormglass_core::excuse::Harm;
use stormglass_cross_region::Mode;
use stormglass_plan::change::Change;
use stormglass_subject::{
    FaultModel, Judgement, RecoveryObjective, SystemUnderTest, WholeRun, lost_kv_writes,
};

use crate::layout::Layout;
use crate::orders::Command;
use crate::system::Deployment;

type Run<'a> = WholeRun<'a, Deployment>;

pub(crate) fn subject() -> SystemUnderTest<Deployment> {
    SystemUnderTest::unjudged().described_by::<crate::settings::Settings>()
        .lost_writes_found_by(lost_kv_writes)
        .reporting(figures::all)
        .promising_after_loss(holds_after_loss)
        .partly_judged_by(
            "linearizable",
            "with one primary at a time, clients see a single copy, except for the answers that an asynchronous failover or an operator takes back",
            linearizable,
        )
        .recovering_by(
            "served-within-rto",
            "while faults leave enough of the deployment, clients that are not cut off wait no longer than the RTO",
            objective,
        )
}

/// Promises are those of the correct layout, also if a bug is planted.
fn intended_layout(run: &Run<'_>) -> Layout {
    let mut system = *run.system;
    system.bug = None;
    Layout::new(&system, run.cluster)
}

/// The deployment is meant for the loss of one region with its disks, and of the controller there.
fn holds_after_loss(run: &Run<'_>, check: &str) -> bool {
    let (layout, faults) = (intended_layout(run), run.disturbances());
    let damaged = faults.iter().filter(|it| it.does(Harm::Damages)).flat_map(|it| &it.fault.nodes);
    let mut regions = damaged.map(|&node| layout.region_of(node));
    let first = regions.next();
    regions.all(|region| Some(region) == first)
        && run.system.settings.store().holds_after_loss::<Deployment>(&layout.store_regions(), &faults, check)
}

fn linearizable(run: &Run<'_>) -> Judgement {
    let (layout, mode) = (intended_layout(run), run.system.settings.replication);
    let is_edit = |change: &Change| {
        matches!(Command::parse(Order::new(0, change.at, &change.words()), &layout), Ok(Command::Edit(..)))
    };
    if (mode != Mode::ActiveActive || layout.stacks.len() == 1) && run.plan.changes.steps.iter().any(is_edit)
    {
        return Judgement::linearizable_unless_retracted(run.history);
    }
    mode.linearizability(layout.stacks.len(), run.history)
}

fn objective<'a>(run: &'a Run<'a>) -> RecoveryObjective<'a> {
    let layout = intended_layout(run);
    RecoveryObjective::new(run.system.settings.rto, fault_model(layout.clone()))
        .predicted(move |interruption| figures::expected_wait(run, &layout, interruption.client, 1))
}

/// A region whose disks fail still answers, so controllers do not let another one serve alone.
fn fault_model(layout: Layout) -> FaultModel<'static> {
    let settings = *layout.settings();
    let model = FaultModel::new(move |works| {
        let lost = layout.regions().filter(|&region| !layout.region_works(region, works));
        layout.works(works).then(|| lost.collect())
    });
    model.tolerating(settings.tolerance()).tolerating_failing_disks(!settings.serve_alone)
}
