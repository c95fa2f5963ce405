//! The keys of a saved plan.

use std::collections::BTreeMap;

use serde::Deserialize;
use stormglass_availability::Bounds;
use stormglass_core::cluster::Cluster;
use stormglass_core::random::{Ratio, Seed};
use stormglass_core::time::Duration;
use stormglass_plan::boot::Boot;
use stormglass_plan::change::Changes;
use stormglass_plan::outages::Outages;
use stormglass_plan::plan::{
    Disks, Limits, Network, OpenPlan, OpenPlannedFault, Plan, PlannedOperation, Timeline,
};
use stormglass_plan::problem::Problem;
use stormglass_plan::scenario::{Budget, Expect};
use stormglass_plan::topology::Topology;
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
    faults: Vec<OpenPlannedFault>,
    operations: Vec<PlannedOperation>,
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
        it.operations = self.operations;
        Ok(it)
    }
}
