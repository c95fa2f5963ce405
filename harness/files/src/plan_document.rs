//! The keys of a saved plan.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::ClientId;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::{Duration, Time};
use stormglass_plan::boot::Boot;
use stormglass_plan::change::Changes;
use stormglass_plan::operation::Op;
use stormglass_plan::outages::Outages;
use stormglass_plan::plan::{
    Disks, Limits, Network, OpenPlan, OpenPlannedFault, Plan, PlannedOperation, Timeline,
};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Budget, Expect};
use stormglass_plan::topology::Topology;
use stormglass_plan::trigger::{NodeChoice, Trigger};
use toml::{Table, Value};

use crate::parsing::present;

/// A saved plan, in the order of its lines. [`OpenPlan`] says what the keys mean.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct PlanDocument {
    format: u32,
    scenario: String,
    system: String,
    bug: Option<String>,
    engine: Option<String>,
    seed: Seed,
    boot: Option<Boot>,
    #[serde(default)]
    params: Table,
    #[serde(default)]
    buggify: BTreeMap<String, Ratio>,
    #[serde(default)]
    quiet_end: bool,
    change: Option<Value>,
    versions: Option<Value>,
    cluster: Cluster,
    topology: Option<Topology>,
    outages: Option<Outages>,
    timeline: Timeline,
    network: Network,
    disk: Disks,
    #[serde(default)]
    wire: bool,
    #[serde(default)]
    budget: Budget,
    availability: Option<Bounds>,
    checks: Option<Vec<String>>,
    expect: Option<Expect>,
    limits: Limits,
    #[serde(default)]
    order: Vec<[u64; 2]>,
    #[serde(default)]
    names: BTreeMap<String, NodeChoice>,
    #[serde(default)]
    script: Option<stormglass_plan::internal::script::PlannedScript>,
    faults: Vec<OpenPlannedFault>,
    operations: Vec<OperationLine>,
    /// A kept failure has these two beside its exact plan.
    #[serde(rename = "kept-format")]
    _kept_format: Option<IgnoredAny>,
    #[serde(rename = "kept")]
    _kept: Option<IgnoredAny>,
}

/// An operation with the point for which it waits.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename = "PlannedOperation", deny_unknown_fields)]
#[expect(missing_docs, reason = "`PlannedOperation` documents the fields")]
pub struct OperationLine {
    pub id: u64,
    pub at: Time,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Trigger>,
    pub client: ClientId,
    pub op: Op,
}

impl OperationLine {
    /// The operations of a plan.
    #[must_use]
    pub fn all_of(plan: &OpenPlan) -> Vec<OperationLine> {
        let line = |PlannedOperation { id, at, client, op }| OperationLine {
            id,
            at,
            after: plan.waits.get(&id).cloned(),
            client,
            op,
        };
        plan.operations.iter().cloned().map(line).collect()
    }

    /// Makes it the last operation of a plan.
    pub fn add_to(self, plan: &mut OpenPlan) {
        let OperationLine { id, at, after, client, op } = self;
        plan.operations.push(PlannedOperation { id, at, client, op });
        plan.waits.extend(after.map(|trigger| (id, trigger)));
    }
}

impl PlanDocument {
    /// The plan that the file describes. Its operations have no type yet.
    pub(crate) fn into_plan(self) -> Result<OpenPlan, Problem> {
        let mut it = Plan::quiet(&self.system, self.cluster, Duration::ZERO, self.seed).open()?;
        it.changes = Changes::read(&present([("change", self.change), ("versions", self.versions)]))?;
        it.format = self.format;
        it.scenario = self.scenario;
        it.boot = self.boot;
        it.bug = self.bug;
        it.engine = self.engine;
        it.params = self.params;
        it.buggify = self.buggify;
        it.quiet_end = self.quiet_end;
        it.topology = self.topology;
        it.outages = self.outages;
        it.timeline = self.timeline;
        it.network = self.network;
        it.disk = self.disk;
        it.wire = self.wire;
        it.budget = self.budget;
        it.availability = self.availability;
        it.checks = self.checks;
        it.expect = self.expect;
        it.limits = self.limits;
        it.order = self.order;
        it.faults = self.faults;
        it.names = self.names;
        it.script = self.script;
        self.operations.into_iter().for_each(|line| line.add_to(&mut it));
        Ok(it)
    }
}
