//! The closed parts of a scenario that name kinds of faults: its nemesis, its modes and its alerts.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::time::Duration;
use toml::{Table, Value};

use crate::alerts::{OpenAlerts, OpenExpectedAlert, Resolution};
use crate::kind::{Kind, OpenKind};
use crate::modes::OpenMode;
use crate::nemesis::{ClockBounds, Features, Intensity, OpenNemesis, Profile, Shape};
use crate::plan::is_zero;
use crate::scenario::is_false;

/// The faults that can be drawn, and how many. In files `[nemesis]`; all settings have defaults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
pub struct Nemesis {
    /// The kinds of faults. Each seed uses about half of them. Default: the kinds of the profile. Of the profile `everything`, each seed
    /// uses about a sixth.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub faults: Option<Vec<Kind>>,
    /// A named set of kinds of faults.
    pub profile: Profile,
    /// Kinds of the profile that are left out, such as those that cannot affect the system.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<Kind>,
    /// How many faults, how long and how strong.
    pub intensity: Intensity,
    /// The largest errors of clocks.
    pub clocks: ClockBounds,
}

/// How the storms of seeds differ from each other.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Variety {
    /// The shapes of which each seed draws one. Default: all, but no `dense` if the intensity is light, and only `spread` for programs and
    /// for scenarios with `[availability]` or `[alerts]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shapes: Option<Vec<Shape>>,
    /// The timeouts and periods of the system, which the durations of faults follow in dense and long storms. Default: all durations among
    /// its settings.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timers: Option<Vec<Duration>>,
    /// Whether the workload keeps its rate and its mix in all shapes. Default: only if a check measures how long clients wait, because
    /// clients notice the end of an outage only by their requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub keep_rate: Option<bool>,
    /// For real programs: whether each 16 seeds share their first start and their warm-up, which saves time. Turn it off to find bugs that
    /// need a rare first start. Default: true.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shares_boots: Option<bool>,
    /// How many tries of the systematic search come with each seed. A try is a short run with one or two faults at chosen points. With 0,
    /// there is no search. Default: 8 for real programs, unless the command names the seeds. For other systems, only `hunt` has tries by default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tries: Option<u16>,
}

/// The modes of a scenario, by group and name.
pub type Modes = BTreeMap<String, BTreeMap<String, Mode>>;

/// What changes in the seeds that draw this mode.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Mode {
    /// Settings of the system. If `[params]` has one of them too, only the modes of this group that agree with it are drawn.
    #[serde(skip_serializing_if = "Table::is_empty")]
    #[cfg_attr(feature = "schema", schemars(with = "serde_json::Map<String, serde_json::Value>"))]
    pub params: Table,
    /// How often the mode is drawn, compared with the others of its group.
    pub weight: u32,
    /// The mode is drawn only for clusters of at least this many nodes.
    #[serde(skip_serializing_if = "is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub min_nodes: u64,
    /// Turns on `wire`: messages are encoded to bytes.
    #[serde(skip_serializing_if = "is_false")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub wire: bool,
    /// Kinds of faults that the nemesis leaves out, because the mode does not promise to survive them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<Kind>,
    /// The largest errors of clocks in this mode. Default: those of the nemesis.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clocks: Option<ClockBounds>,
}

impl Default for Mode {
    /// A mode that changes nothing.
    fn default() -> Mode {
        Mode { params: Table::new(), weight: 1, min_nodes: 0, wire: false, except: Vec::new(), clocks: None }
    }
}

impl Mode {
    /// A mode with these settings of the system.
    #[must_use]
    pub fn new<N: Into<String>, V: Into<Value>>(params: impl IntoIterator<Item = (N, V)>) -> Mode {
        let params = params.into_iter().map(|(name, value)| (name.into(), value.into()));
        Mode { params: params.collect(), ..Mode::default() }
    }
}

/// What alerting rules must do with the metrics of a run. No alert may fire without a fault. `promtool` checks this.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Alerts {
    /// The file with the rules, relative to the file of the scenario.
    pub rules: String,
    /// How often nodes are scraped, and groups of rules without their own interval are evaluated. Default: every second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub interval: Option<Duration>,
    /// How long after the end of a fault alerts may still fire.
    pub resolve_within: Duration,
    /// The alerts that must fire; in files `[[alerts.fires]]`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fires: Vec<ExpectedAlert>,
}

/// An alert that a kind of fault must cause.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct ExpectedAlert {
    /// The name of the alert, and optionally labels that it must have: `RegionDown{region="$region"}`.
    /// `$region`, `$zone` and `$instance` stand for each one that the fault hits.
    pub alert: String,
    /// The kind of fault: `region-outage`.
    pub during: Kind,
    /// How soon after the fault begins the alert must fire.
    pub within: Duration,
}

/// The alerts for which `resolve-within` does not decide when they may fire. Files have these keys in `[alerts]`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Exceptions {
    /// The alerts that have their own time to resolve, instead of `resolve-within`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub resolves: Vec<Resolution>,
    /// The alerts that must not fire even during a fault, each with optional labels: `BudgetBurn{severity="page"}`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub quiet: Vec<String>,
}

fn open(kinds: Vec<Kind>) -> Vec<OpenKind> {
    kinds.into_iter().map(Kind::open).collect()
}

fn closed(kinds: Vec<OpenKind>) -> Vec<Kind> {
    kinds.into_iter().filter_map(OpenKind::closed).collect()
}

impl From<Nemesis> for OpenNemesis {
    fn from(Nemesis { faults, profile, except, intensity, clocks }: Nemesis) -> OpenNemesis {
        OpenNemesis {
            faults: faults.map(open),
            profile,
            except: open(except),
            intensity,
            clocks,
            ..OpenNemesis::default()
        }
    }
}

impl Nemesis {
    pub(super) fn part_of(
        OpenNemesis { faults, profile, except, intensity, clocks, .. }: OpenNemesis,
    ) -> Nemesis {
        Nemesis { faults: faults.map(closed), profile, except: closed(except), intensity, clocks }
    }

    /// Those of [`OpenNemesis::kinds`] that the closed enum has.
    #[must_use]
    pub fn kinds(&self, features: Features) -> Vec<Kind> {
        closed(OpenNemesis::from(self.clone()).kinds(features))
    }
}

impl Profile {
    /// Those of [`Profile::all_kinds`] that the closed enum has.
    pub fn kinds(self) -> impl Iterator<Item = Kind> {
        self.all_kinds().filter_map(OpenKind::closed)
    }
}

impl Features {
    /// Whether a fault of this kind can have an effect.
    #[must_use]
    pub const fn allow(self, kind: Kind) -> bool {
        self.permit(kind.open())
    }
}

impl From<Mode> for OpenMode {
    fn from(Mode { params, weight, min_nodes, wire, except, clocks }: Mode) -> OpenMode {
        OpenMode { params, weight, min_nodes, wire, except: open(except), clocks, ..OpenMode::default() }
    }
}

impl Mode {
    pub(super) fn part_of(
        OpenMode { params, weight, min_nodes, wire, except, clocks, .. }: OpenMode,
    ) -> Mode {
        Mode { params, weight, min_nodes, wire, except: closed(except), clocks }
    }
}

impl From<Alerts> for OpenAlerts {
    fn from(Alerts { rules, interval, resolve_within, fires }: Alerts) -> OpenAlerts {
        let open =
            |ExpectedAlert { alert, during, within }| OpenExpectedAlert::new(alert, during.open(), within);
        let fires = fires.into_iter().map(open).collect();
        OpenAlerts { rules, interval, resolve_within, fires, resolves: Vec::new(), quiet: Vec::new() }
    }
}

impl Alerts {
    pub(super) fn part_of(OpenAlerts { rules, interval, resolve_within, fires, .. }: OpenAlerts) -> Alerts {
        let closed = |OpenExpectedAlert { alert, during, within }| {
            Some(ExpectedAlert { alert, during: during.closed()?, within })
        };
        Alerts { rules, interval, resolve_within, fires: fires.into_iter().filter_map(closed).collect() }
    }
}
