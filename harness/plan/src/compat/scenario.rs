//! The closed type of scenarios.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};
use stormglass_availability::Bounds;
use stormglass_core::facts::Facts;
use stormglass_core::random::Seed;
use stormglass_core::time::{Duration, Time};

use super::storm::{Alerts, Mode, Nemesis};
use crate::fault::{Fault, is_default};
use crate::nemesis::Features;
use crate::outages::Outages;
use crate::plan::{Limits, Network, is_zero};
use crate::problem::Problem;
use crate::scenario::{
    Budget, DiskSettings, Expect, Members, OpenScenario, OpenTimedFault, Phases, Repeat, begins, is_false,
};
use crate::topology::Topology;
use crate::workload::Workload;

/// A test of one system, from which each seed draws a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Scenario {
    /// The name of the scenario, as in commands: `raft/storm`.
    pub name: String,
    /// What must hold, in one sentence.
    pub about: String,
    /// The system under test: `raft`.
    pub system: String,
    /// A planted bug of the system.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bug: Option<String>,
    /// The engine that runs the scenario if the command names none: `madsim`. Default: the kernel, or the own engine of a program that
    /// cannot run in the kernel.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub engine: Option<String>,
    /// The expected result of the runs.
    #[serde(default, skip_serializing_if = "Expect::is_ok")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub expect: Expect,
    /// The number of seeds to run if the command names none.
    #[serde(default = "Scenario::default_seeds")]
    pub seeds: u64,
    /// The first of these seeds. It saves time if a planted bug is rare and the seed that finds it is known.
    #[serde(default, skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub first_seed: u64,
    /// The checks that count, or with `-` before each name those that do not: `["-recovers"]`. Default: all checks of the system.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checks: Option<Vec<String>>,
    /// The settings of the system, and a reserved entry with what only [`OpenScenario`] has fields for, such as modes. Replace the settings
    /// in the open scenario, so that those are kept.
    #[serde(default, skip_serializing_if = "toml::Table::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "serde_json::Map<String, serde_json::Value>"))]
    pub params: toml::Table,
    /// The nodes and clients.
    #[serde(default)]
    pub cluster: Members,
    /// The regions and zones of nodes and clients, and how many there are in each. Default: all are in one place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topology: Option<Topology>,
    /// The operations that clients invoke. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub workload: Option<Workload>,
    /// The network without faults. Default: drawn for each seed if there is a nemesis; otherwise 1 to 10 ms, and no losses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<Network>,
    /// The disks without faults. Settings that are left out are drawn for each seed if there is a nemesis.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub disk: DiskSettings,
    /// Whether messages are encoded to bytes and decoded again. The fault `corrupt` needs this.
    #[serde(default, skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub wire: bool,
    /// Whether faults may destroy more copies of data than the system promises to survive.
    #[serde(default, skip_serializing_if = "Budget::is_declared")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub budget: Budget,
    /// The length of each phase.
    #[serde(default)]
    pub phases: Phases,
    /// Bounds of the availability that clients measure. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub availability: Option<Bounds>,
    /// Limits that stop a run.
    #[serde(default)]
    pub limits: Limits,
    /// Faults at fixed times; in files `[[fault]]`.
    #[serde(default, rename = "fault", skip_serializing_if = "Vec::is_empty")]
    pub faults: Vec<TimedFault>,
    /// Draws more faults for each seed. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub nemesis: Option<Nemesis>,
    /// Random outages of regions. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outages: Option<Outages>,
    /// What the alerting rules of Prometheus must do in the runs. Default: nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alerts: Option<Alerts>,
}

/// A fault at a fixed time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct TimedFault {
    /// When the fault begins, counted from the start of the run. It must be in the chaos or idle phase.
    pub at: Time,
    /// How long the fault lasts. Default: until the end of the idle phase.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lasts: Option<Duration>,
    /// Injects the fault several times.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub repeat: Option<Repeat>,
    /// The fault.
    pub inject: Fault,
}

impl TimedFault {
    /// As [`OpenTimedFault::begins`].
    pub fn begins(&self) -> impl Iterator<Item = Time> + '_ {
        begins(self.at, self.repeat)
    }
}

impl From<TimedFault> for OpenTimedFault {
    fn from(TimedFault { at, lasts, repeat, inject }: TimedFault) -> OpenTimedFault {
        OpenTimedFault { at, lasts, after: None, repeat, inject: inject.into() }
    }
}

impl From<OpenScenario> for Scenario {
    fn from(mut scenario: OpenScenario) -> Scenario {
        scenario.pack();
        let closed = |OpenTimedFault { at, lasts, after: _, repeat, inject }| TimedFault {
            at,
            lasts,
            repeat,
            inject: inject.into(),
        };
        Scenario {
            params: scenario.params,
            faults: scenario.faults.into_iter().map(closed).collect(),
            nemesis: scenario.nemesis.map(Nemesis::part_of),
            alerts: scenario.alerts.map(Alerts::part_of),
            name: scenario.name,
            about: scenario.about,
            system: scenario.system,
            bug: scenario.bug,
            engine: scenario.engine,
            expect: scenario.expect,
            seeds: scenario.seeds,
            first_seed: scenario.first_seed,
            checks: scenario.checks,
            cluster: scenario.cluster,
            topology: scenario.topology,
            workload: scenario.workload,
            network: scenario.network,
            disk: scenario.disk,
            wire: scenario.wire,
            budget: scenario.budget,
            phases: scenario.phases,
            availability: scenario.availability,
            limits: scenario.limits,
            outages: scenario.outages,
        }
    }
}

impl Scenario {
    /// The same scenario as an open type, which has a field for every key of a file. `Scenario::from` converts it back.
    ///
    /// # Errors
    /// If the reserved entry of `params` is invalid, or has settings of a nemesis or of alerts that the scenario lacks.
    pub fn open(&self) -> Result<OpenScenario, Problem> {
        let mut scenario = self.packed();
        scenario.unpack().map(|()| scenario)
    }

    /// The open scenario whose `params` still have the reserved entry.
    fn packed(&self) -> OpenScenario {
        OpenScenario {
            params: self.params.clone(),
            modes: Default::default(),
            changes: Default::default(),
            known: Vec::new(),
            promises: Vec::new(),
            script: None,
            faults: self.faults.iter().cloned().map(OpenTimedFault::from).collect(),
            nemesis: self.nemesis.clone().map(Into::into),
            alerts: self.alerts.clone().map(Into::into),
            name: self.name.clone(),
            about: self.about.clone(),
            system: self.system.clone(),
            bug: self.bug.clone(),
            engine: self.engine.clone(),
            expect: self.expect.clone(),
            seeds: self.seeds,
            first_seed: self.first_seed,
            checks: self.checks.clone(),
            cluster: self.cluster,
            topology: self.topology.clone(),
            workload: self.workload.clone(),
            network: self.network.clone(),
            disk: self.disk.clone(),
            wire: self.wire,
            budget: self.budget,
            phases: self.phases,
            availability: self.availability.clone(),
            limits: self.limits,
            outages: self.outages,
        }
    }

    /// As [`OpenScenario::problems`].
    #[must_use]
    pub fn problems(&self) -> Vec<Problem> {
        self.open().map_or_else(|problem| vec![problem], |scenario| scenario.problems())
    }

    /// As [`OpenScenario::exceeds_memory`].
    #[must_use]
    pub fn exceeds_memory(&self, memory: u64) -> Option<Problem> {
        self.packed().exceeds_memory(memory)
    }

    /// As [`OpenScenario::draw_modes`], on a copy. `is_costly` is [`Facts::is_costly`].
    #[must_use]
    pub fn with_drawn_modes(&self, seed: Seed, is_costly: bool) -> (Cow<'_, Scenario>, Vec<String>) {
        let Some(mut scenario) = self.open().ok().filter(|it| !it.modes.is_empty()) else {
            return (Cow::Borrowed(self), Vec::new());
        };
        let mut facts = Facts::default();
        facts.is_costly = is_costly;
        let names = scenario.draw_modes(seed, facts);
        (Cow::Owned(scenario.into()), names)
    }

    /// As [`OpenScenario::with_only`].
    #[must_use]
    pub fn with_only(&self, mode: &Mode) -> Option<Scenario> {
        self.open().ok()?.with_only(&mode.clone().into()).map(Scenario::from)
    }

    /// As [`OpenScenario::follow_timers_of`].
    #[must_use]
    pub fn with_timers_of(self, defaults: &toml::Table, is_unused: &dyn Fn(&str) -> bool) -> Scenario {
        let Ok(mut scenario) = self.open() else { return self };
        scenario.follow_timers_of(defaults, is_unused);
        scenario.into()
    }

    /// As [`OpenScenario::unfollowed_timers`].
    #[must_use]
    pub fn unfollowed_timers(&self) -> Vec<Duration> {
        self.open().map(|scenario| scenario.unfollowed_timers()).unwrap_or_default()
    }

    /// Whether the scenario plants a bug that the checks must find.
    #[must_use]
    pub fn must_find_bug(&self) -> bool {
        self.bug.is_some() && !self.expect.is_ok()
    }

    /// The number of nodes and clients: those of all regions if there is a topology.
    #[must_use]
    pub fn members(&self) -> Members {
        self.cluster.within(self.topology.as_ref())
    }

    /// The parts of the scenario that some kinds of faults need.
    #[must_use]
    pub fn features(&self) -> Features {
        Features::of(self.wire, self.topology.as_ref(), self.workload.as_ref())
    }

    /// The seeds to run if the command names none.
    #[must_use]
    pub const fn seed_range(&self) -> std::ops::Range<u64> {
        self.first_seed..self.first_seed.saturating_add(self.seeds)
    }

    /// They run in a second or two.
    pub(crate) const fn default_seeds() -> u64 {
        100
    }
}
