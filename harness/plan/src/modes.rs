//! Modes: features of a system that only some seeds turn on.
//!
//! A scenario has groups of modes, and each seed draws one mode of each group. A plan has the resulting settings, and no modes.

use std::borrow::Cow;
use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use stormglass_core::random::{Purpose, Seed};
use stormglass_core::time::Duration;
use toml::{Table, Value};

use crate::kind::Kind;
use crate::nemesis::{ClockBounds, Storm};
use crate::plan::is_zero;
use crate::scenario::{Scenario, is_false};
use crate::{environment, random, reserved};

/// The table in the reserved entry that has the modes.
pub(crate) const MODES: &str = "modes";

/// The modes of a scenario, by group and name.
pub type Modes = BTreeMap<String, BTreeMap<String, Mode>>;

/// What changes in the seeds that draw this mode.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Mode {
    /// Settings of the system. If `[params]` has one of them too, only the modes of this group that agree with it are drawn.
    #[serde(skip_serializing_if = "Table::is_empty")]
    #[schemars(with = "serde_json::Map<String, serde_json::Value>")]
    pub params: Table,
    /// How often the mode is drawn, compared with the others of its group.
    pub weight: u32,
    /// The mode is drawn only for clusters of at least this many nodes.
    #[serde(skip_serializing_if = "is_zero")]
    #[schemars(!skip_serializing_if)]
    pub min_nodes: u64,
    /// Turns on `wire`: messages are encoded to bytes.
    #[serde(skip_serializing_if = "is_false")]
    #[schemars(!skip_serializing_if)]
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

impl Scenario {
    /// Adds a mode to a group. Each seed draws one mode of each group.
    ///
    /// # Panics
    /// If the mode contains a number that TOML cannot represent.
    #[must_use]
    pub fn mode(mut self, group: &str, name: &str, mode: &Mode) -> Scenario {
        let mode = Value::try_from(mode).expect("numbers are smaller than 2⁶³");
        let added =
            Table::from_iter([(group.to_owned(), Table::from_iter([(name.to_owned(), mode)]).into())]);
        reserved::change(&mut self.params, MODES, |groups| merge(groups, &added));
        self
    }

    /// The modes, by group and name.
    #[must_use]
    pub fn modes(&self) -> Modes {
        let modes = reserved::table(&self.params, MODES).and_then(|modes| modes.clone().try_into().ok());
        modes.unwrap_or_default()
    }

    /// The scenario without modes, and with the changes of those that this seed draws; and their names, as `group.mode`. `is_costly` is
    /// [`System::COSTLY`](stormglass_core::system::System::COSTLY).
    #[must_use]
    pub fn with_drawn_modes(&self, seed: Seed, is_costly: bool) -> (Cow<'_, Scenario>, Vec<String>) {
        let groups = self.modes();
        if groups.is_empty() {
            return (Cow::Borrowed(self), Vec::new());
        }
        let nodes = environment::node_count(&Storm::draw(self, seed, is_costly).members, seed);
        let (mut scenario, mut names) = (self.without_modes(), Vec::new());
        for (group, modes) in &groups {
            let fits = |mode: &Mode| mode.min_nodes <= nodes.into() && agree(&scenario.params, &mode.params);
            let entry = |(name, mode): (&String, &'_ Mode)| {
                let name = format!("{group}.{name}");
                // The modes race with exponential times, so a new mode only takes seeds from the others.
                let mut draws = random::draws(seed, Purpose::Settings, &format!("modes.{name}"));
                let time = random::exponential(&mut draws) / f64::from(mode.weight);
                // A scenario that has a setting of some modes asks for one of them.
                ((!overlap(&self.params, &mode.params), time.to_bits()), name)
            };
            let entries = modes.iter().filter(|(_, mode)| fits(mode)).map(|named| (entry(named), named.1));
            if let Some(((_, name), mode)) = entries.min_by_key(|((order, _), _)| *order) {
                scenario.apply(mode);
                names.push(name);
            }
        }
        (Cow::Owned(scenario), names)
    }

    /// The scenario with the changes of this mode alone. `None` if the mode contradicts its settings.
    #[must_use]
    pub fn with_only(&self, mode: &Mode) -> Option<Scenario> {
        let mut scenario = self.without_modes();
        agree(&scenario.params, &mode.params).then(|| {
            scenario.apply(mode);
            scenario
        })
    }

    fn without_modes(&self) -> Scenario {
        let mut scenario = self.clone();
        reserved::change(&mut scenario.params, MODES, Table::clear);
        scenario
    }

    fn apply(&mut self, mode: &Mode) {
        merge(&mut self.params, &mode.params);
        self.wire |= mode.wire;
        let Some(nemesis) = &mut self.nemesis else { return };
        nemesis.clocks = mode.clocks.unwrap_or(nemesis.clocks);
        match &mut nemesis.faults {
            Some(kinds) => kinds.retain(|kind| !mode.except.contains(kind)),
            None => nemesis.except.extend(nemesis.profile.kinds().filter(|kind| mode.except.contains(kind))),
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
