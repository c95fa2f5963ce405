//! The keys that [`Plan`] and `Scenario` have no fields for. In a saved plan they are the trigger in the line of a fault, `buggify` and
//! `quiet-end`. In a scenario they are `modes`, and some settings of the nemesis and of alerts. Both have `change` and `versions`. A program that does not know them
//! rejects the file.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stormglass_core::random::Ratio;
use stormglass_core::time::Time;
use stormglass_plan::change::Changes;
use stormglass_plan::fault::Fault;
use stormglass_plan::plan::{Plan, PlannedFault};
use stormglass_plan::problem::Problem;
use stormglass_plan::trigger::{Trigger, check_unreserved};
use toml::Spanned;
use toml::de::{DeTable, DeValue, Deserializer, ValueDeserializer};

use crate::diagnostic::Diagnostics;
use crate::source::Source;

const CHANGE_KEYS: [&str; 2] = ["change", "versions"];

/// A fault as the file has it.
#[derive(Serialize)]
pub(crate) struct FaultLine<'p> {
    id: u64,
    at: Time,
    until: Time,
    #[serde(skip_serializing_if = "Option::is_none")]
    after: Option<Trigger>,
    #[serde(skip_serializing_if = "Option::is_none")]
    operations: Option<u64>,
    inject: &'p Fault,
}

impl<'p> FaultLine<'p> {
    pub(crate) fn new(plan: &Plan, fault: &'p PlannedFault) -> FaultLine<'p> {
        let &PlannedFault { id, at, until, operations, ref inject } = fault;
        let operations = (operations > 0).then_some(operations);
        FaultLine { id, at, until, after: plan.trigger(id), operations, inject }
    }
}

impl Source {
    /// Reads a plan with these keys. Its operations have no type yet.
    pub(crate) fn parse_plan(&self) -> Result<Plan, Diagnostics> {
        let diagnose = |error| self.parse_error(&error);
        let mut document = DeTable::parse(&self.text).map_err(diagnose)?;
        let triggers = take_triggers(document.get_mut());
        let points = document.get_mut().remove("buggify");
        let quiet_end = document.get_mut().remove("quiet-end");
        let mut changes = toml::Table::new();
        for key in CHANGE_KEYS {
            if let Some(value) = document.get_mut().remove(key) {
                changes.insert(
                    key.to_owned(),
                    toml::Value::deserialize(ValueDeserializer::from(value)).map_err(diagnose)?,
                );
            }
        }
        let changes = Changes::read(&changes).map_err(|problem| self.diagnose(&problem))?;
        changes.problems().first().map_or(Ok(()), |problem| Err(self.diagnose(problem)))?;
        let mut plan = Plan::deserialize(Deserializer::from(document)).map_err(diagnose)?;
        check_unreserved(&plan.params).map_err(|problem| self.diagnose(&problem))?;
        changes.store_in(&mut plan.params);
        for (index, trigger) in triggers {
            let trigger = Trigger::deserialize(ValueDeserializer::from(trigger)).map_err(diagnose)?;
            plan.set_trigger(plan.faults[index].id, Some(&trigger));
        }
        if let Some(is_quiet) = quiet_end {
            plan.set_quiet_end(bool::deserialize(ValueDeserializer::from(is_quiet)).map_err(diagnose)?);
        }
        if let Some(points) = points {
            let points =
                BTreeMap::<String, Ratio>::deserialize(ValueDeserializer::from(points)).map_err(diagnose)?;
            points.into_iter().for_each(|(point, rate)| plan.set_buggify(&point, Some(rate)));
        }
        Ok(plan)
    }
}

/// Removes the triggers from a document, and returns each with the index of its fault.
fn take_triggers<'t>(document: &mut DeTable<'t>) -> Vec<(usize, Spanned<DeValue<'t>>)> {
    let Some(DeValue::Array(faults)) = document.get_mut("faults").map(Spanned::get_mut) else {
        return Vec::new();
    };
    let triggers = faults.iter_mut().enumerate().filter_map(|(index, fault)| match fault.get_mut() {
        DeValue::Table(fault) => Some((index, fault.remove("after")?)),
        _ => None,
    });
    triggers.collect()
}

/// Moves the keys of a scenario into the reserved entry of its `params`. They keep their places in the text.
pub(crate) fn move_to_params(document: &mut DeTable<'_>) -> Result<(), Problem> {
    let mut moved = Vec::new();
    moved.extend(document.remove_entry("modes").map(|entry| (&[][..], entry)));
    let changes = CHANGE_KEYS.into_iter().filter_map(|key| document.remove_entry(key));
    moved.extend(changes.map(|entry| (&["changes"][..], entry)));
    if let Some(DeValue::Table(nemesis)) = document.get_mut("nemesis").map(Spanned::get_mut) {
        let entries =
            ["shapes", "timers", "keep-rate"].into_iter().filter_map(|key| nemesis.remove_entry(key));
        moved.extend(entries.map(|entry| (&["nemesis"][..], entry)));
    }
    if let Some(DeValue::Table(alerts)) = document.get_mut("alerts").map(Spanned::get_mut) {
        let entries = ["resolves", "quiet"].into_iter().filter_map(|key| alerts.remove_entry(key));
        moved.extend(entries.map(|entry| (&["alerts"][..], entry)));
    }
    for (within, (key, value)) in moved {
        if within.is_empty() && !value.get_ref().is_table() {
            return Err(Problem::new("modes", "this is not a table").expected("groups such as [modes.reads]"));
        }
        let mut table = &mut *document;
        for name in ["params", "stormglass"].iter().chain(within) {
            let empty = Spanned::new(key.span(), DeValue::Table(DeTable::new()));
            match table.entry(Spanned::new(key.span(), (*name).into())).or_insert(empty).get_mut() {
                DeValue::Table(inner) => table = inner,
                _ => {
                    return Err(
                        Problem::new("params", "this is not a table of settings").expected("[params]")
                    );
                }
            }
        }
        table.insert(key, value);
    }
    Ok(())
}
