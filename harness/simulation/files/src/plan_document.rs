//! The keys of a saved plan.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::cluster::Cluster;
use stormglass_core::id::ClientId;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::Time;
use stormglass_plan::boot::Boot;
use stormglass_plan::change::Changes;
use stormglass_plan::operation::Op;
use stormglass_plan::outages::Outages;
use stormglass_plan::plan::{Disks, Limits, Network, Plan, PlannedFault, PlannedOperation, Timeline};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Budget, Expect};
use stormglass_plan::topology::Topology;
use stormglass_plan::trigger::{NodeChoice, Trigger};
use toml::{Table, Value};

use crate::parsing::present;

/// A saved plan, in the order of its lines. [`Plan`] says what the keys mean.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct PlanDocument {
    /// The head of the file has been checked.
    #[serde(rename = "format")]
    _format: IgnoredAny,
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
    script: Option<stormglass_plan::script::PlannedScript>,
    faults: Vec<PlannedFault>,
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
    pub fn all_of(plan: &Plan) -> Vec<OperationLine> {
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
    pub fn add_to(self, plan: &mut Plan) {
        let OperationLine { id, at, after, client, op } = self;
        plan.operations.push(PlannedOperation { id, at, client, op });
        plan.waits.extend(after.map(|trigger| (id, trigger)));
    }
}

impl PlanDocument {
    /// The plan that the file describes. Its operations have no type yet.
    pub(crate) fn into_plan(self) -> Result<Plan, Problem> {
        let mut plan = Plan {
            scenario: self.scenario,
            system: self.system,
            bug: self.bug,
            engine: self.engine,
            seed: self.seed,
            boot: self.boot,
            params: self.params,
            buggify: self.buggify,
            quiet_end: self.quiet_end,
            changes: Changes::read(&present([("change", self.change), ("versions", self.versions)]))?,
            cluster: self.cluster,
            topology: self.topology,
            timeline: self.timeline,
            network: self.network,
            disk: self.disk,
            wire: self.wire,
            budget: self.budget,
            availability: self.availability,
            outages: self.outages,
            checks: self.checks,
            expect: self.expect,
            limits: self.limits,
            faults: self.faults,
            order: self.order,
            names: self.names,
            script: self.script,
            operations: Vec::new(),
            waits: BTreeMap::new(),
        };
        self.operations.into_iter().for_each(|line| line.add_to(&mut plan));
        Ok(plan)
    }
}
