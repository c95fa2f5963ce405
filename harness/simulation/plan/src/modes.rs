//! Modes: features of a system that only some seeds turn on.
//!
//! A scenario has groups of modes, and each seed draws one mode of each group. A plan has the resulting settings, and no modes.
//!
//! `docs/reference/storms.md` has the rules.

use serde::{Deserialize, Serialize};
use stormglass_core::facts::Facts;
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::time::Duration;
use toml::{Table, Value};

use crate::change::Change;
use crate::configure::to_value;
use crate::kind::Kind;
use crate::nemesis::{ClockBounds, Storm};
use crate::plan::is_zero;
use crate::scenario::{Budget, Scenario, TimedFault, is_false};
use crate::{environment, random};

/// What changes in the seeds that draw this mode.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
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
    /// Steps of the operator, as in `[[change]]`. Other engines than the kernel do not draw such a mode.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub change: Vec<Change>,
    /// Faults at fixed times, as in `[[fault]]`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fault: Vec<TimedFault>,
    /// Whether faults may destroy more data than the system promises to survive. Default: the `budget` of the scenario.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub budget: Option<Budget>,
}

impl Default for Mode {
    /// A mode that changes nothing.
    fn default() -> Mode {
        Mode {
            params: Table::new(),
            weight: 1,
            min_nodes: 0,
            wire: false,
            except: Vec::new(),
            clocks: None,
            change: Vec::new(),
            fault: Vec::new(),
            budget: None,
        }
    }
}

impl Mode {
    /// A mode with these settings of the system.
    #[must_use]
    pub fn new<N: Into<String>, V: Into<Value>>(params: impl IntoIterator<Item = (N, V)>) -> Mode {
        let params = params.into_iter().map(|(name, value)| (name.into(), value.into()));
        Mode { params: params.collect(), ..Mode::default() }
    }

    /// Whether it has faults or changes of its own.
    #[doc(hidden)]
    #[must_use]
    pub const fn has_steps(&self) -> bool {
        !self.change.is_empty() || !self.fault.is_empty()
    }
}

impl Scenario {
    /// Replaces the modes by the changes of those that this seed draws. Returns their names, as `group.mode`.
    pub fn draw_modes(&mut self, seed: Seed, facts: Facts) -> Vec<String> {
        let (groups, mut names) = (std::mem::take(&mut self.modes), Vec::new());
        if groups.is_empty() {
            return names;
        }
        let count =
            |scenario: &Scenario| environment::node_count(&Storm::draw(scenario, seed, facts).members, seed);
        // Steps at fixed times lead to another storm, whose cluster may be smaller.
        let with_steps = groups.values().flat_map(|modes| modes.values()).find(|mode| mode.has_steps());
        let nodes = with_steps.map_or(u32::MAX, |mode| count(&self.with_steps_of(mode))).min(count(self));
        let written = self.params.clone();
        for (group, modes) in &groups {
            let fits = |mode: &Mode| mode.min_nodes <= nodes.into() && agree(&self.params, &mode.params);
            let entry = |(name, mode): (&String, &'_ Mode)| {
                let name = format!("{group}.{name}");
                // The modes race with exponential times, so a new mode only takes seeds from the others.
                let mut draws = random::draws(seed, Purpose::Settings, &format!("modes.{name}"));
                let time = random::exponential(&mut draws) / f64::from(mode.weight);
                // A scenario that has a setting of some modes asks for one of them.
                ((!overlap(&written, &mode.params), time.to_bits()), name)
            };
            let entries = modes.iter().filter(|(_, mode)| fits(mode)).map(|named| (entry(named), named.1));
            if let Some(((_, name), mode)) = entries.min_by_key(|((order, _), _)| *order) {
                self.apply(mode);
                names.push(name);
            }
        }
        self.changes.drop_unused_versions();
        self.hand_over_changes(facts);
        names
    }

    /// The scenario with the changes of this mode alone. `None` if the mode contradicts its settings.
    #[must_use]
    pub fn with_only(&self, mode: &Mode) -> Option<Scenario> {
        let mut scenario = Scenario { modes: Default::default(), ..self.clone() };
        agree(&scenario.params, &mode.params).then(|| {
            scenario.apply(mode);
            scenario
        })
    }

    /// The scenario without modes, but with the faults and changes of this one after its own.
    pub(crate) fn with_steps_of(&self, mode: &Mode) -> Scenario {
        let mut scenario = Scenario { modes: Default::default(), ..self.clone() };
        scenario.add_steps(mode);
        scenario
    }

    fn add_steps(&mut self, mode: &Mode) {
        self.changes.steps.extend_from_slice(&mode.change);
        self.faults.extend_from_slice(&mode.fault);
        self.budget = mode.budget.unwrap_or(self.budget);
    }

    /// Hosts of programs have their changes among their settings.
    fn hand_over_changes(&mut self, facts: Facts) {
        if facts.has_operating_system
            && !self.changes.steps.is_empty()
            && let Value::Array(own) = self.params.entry("change").or_insert(Value::Array(Vec::new()))
        {
            own.extend(self.changes.steps.drain(..).filter_map(|step| to_value(&step)));
        }
    }

    fn apply(&mut self, mode: &Mode) {
        self.add_steps(mode);
        merge(&mut self.params, &mode.params);
        self.wire |= mode.wire;
        let Some(nemesis) = &mut self.nemesis else { return };
        nemesis.clocks = mode.clocks.unwrap_or(nemesis.clocks);
        match &mut nemesis.faults {
            Some(kinds) => kinds.retain(|kind| !mode.except.contains(kind)),
            None => {
                nemesis.except.extend(nemesis.profile.kinds().filter(|kind| mode.except.contains(kind)));
            }
        }
    }
}

/// Whether no setting has one value here and another there.
fn agree(one: &Table, other: &Table) -> bool {
    other.iter().all(|(key, value)| match (one.get(key), value) {
        (Some(Value::Table(one)), Value::Table(other)) => agree(one, other),
        (Some(known), _) => known == value || duration(known).is_some_and(|it| Some(it) == duration(value)),
        (None, _) => true,
    })
}

fn duration(value: &Value) -> Option<Duration> {
    value.as_str()?.parse().ok()
}

/// Whether a setting has a value in both.
fn overlap(one: &Table, other: &Table) -> bool {
    other.iter().any(|(key, value)| match (one.get(key), value) {
        (Some(Value::Table(one)), Value::Table(other)) => overlap(one, other),
        (known, _) => known.is_some(),
    })
}

/// Merges tables key by key, and replaces all other values.
pub(crate) fn merge(base: &mut Table, added: &Table) {
    for (key, value) in added {
        match (base.get_mut(key), value) {
            (Some(Value::Table(base)), Value::Table(added)) => merge(base, added),
            _ => drop(base.insert(key.clone(), value.clone())),
        }
    }
}
