//! Saves plans as text that people can read and edit, and reads them back.
//!
//! Each fault and each operation is on its own line. The operations come last, in one list, so a truncated file lacks the closing bracket and
//! is rejected. Plans of other versions and for unknown systems are rejected too.

pub use crate::plan_document::OperationLine;

use std::fmt::Write;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stormglass_plan::operation::Op;
use stormglass_plan::plan::Plan;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::Operations;
use toml::ser::ValueSerializer;

use crate::diagnostic::Diagnostics;
use crate::migrate::is_of_older_model;
use crate::plan_document::PlanDocument;
use crate::source::Source;
#[cfg(feature = "programs")]
use crate::variables;
use crate::{memory, program_tables};

/// The first lines of a saved plan.
const HEADER: &str = "\
# A Stormglass plan: exactly what happens in one run. The command `replay FILE` runs it.
# You can edit it: remove faults and operations, or change their times. Keep the ids, because they key the random choices:
# the rest of the run then has the same delays and losses as before.
";

/// Why a plan cannot be saved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavePlanError(String);

impl std::fmt::Display for SavePlanError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for SavePlanError {}

/// The plan as text. [`Source::plan`] reads an equal plan from it.
///
/// # Errors
/// If TOML cannot represent an operation, such as a unit struct.
pub fn to_toml(plan: &Plan) -> Result<String, SavePlanError> {
    let Plan {
        scenario,
        system,
        bug,
        engine,
        seed,
        boot,
        params,
        buggify,
        quiet_end,
        changes,
        cluster,
        topology,
        timeline,
        network,
        disk,
        wire,
        budget,
        availability,
        outages,
        checks,
        expect,
        limits,
        faults,
        order,
        names,
        ..
    } = plan;
    let mut text = HEADER.to_owned();
    write_line(&mut text, "format", &FORMAT)?;
    write_line(&mut text, "scenario", scenario)?;
    write_line(&mut text, "system", system)?;
    if let Some(bug) = bug {
        write_line(&mut text, "bug", bug)?;
    }
    if let Some(engine) = engine {
        write_line(&mut text, "engine", engine)?;
    }
    write_line(&mut text, "seed", seed)?;
    if let Some(boot) = boot {
        write_line(&mut text, "boot", boot)?;
    }
    if program_tables::is_named(system) {
        #[cfg(feature = "programs")]
        let params = &{
            let mut params = params.clone();
            variables::conceal(&mut params, &|_| true);
            params
        };
        lines(&mut text, "params", params)?;
    } else if !params.is_empty() {
        write_line(&mut text, "params", params)?;
    }
    if !buggify.is_empty() {
        write_line(&mut text, "buggify", buggify)?;
    }
    if *quiet_end {
        write_line(&mut text, "quiet-end", &true)?;
    }
    if !changes.steps.is_empty() {
        write_line(&mut text, "change", &changes.steps)?;
    }
    if !changes.versions.is_empty() {
        write_line(&mut text, "versions", &changes.versions)?;
    }
    write_line(&mut text, "cluster", cluster)?;
    if let Some(topology) = topology {
        write_line(&mut text, "topology", topology)?;
    }
    if let Some(outages) = outages {
        write_line(&mut text, "outages", outages)?;
    }
    write_line(&mut text, "timeline", timeline)?;
    if let Some(script) = &plan.script {
        write_line(&mut text, "script", script)?;
    }
    write_line(&mut text, "network", network)?;
    write_line(&mut text, "disk", disk)?;
    if *wire {
        write_line(&mut text, "wire", wire)?;
    }
    if !budget.is_declared() {
        write_line(&mut text, "budget", budget)?;
    }
    if let Some(bounds) = availability {
        write_line(&mut text, "availability", bounds)?;
    }
    if let Some(checks) = checks {
        write_line(&mut text, "checks", checks)?;
    }
    if let Some(expect) = expect {
        write_line(&mut text, "expect", expect)?;
    }
    write_line(&mut text, "limits", limits)?;
    if !order.is_empty() {
        write_line(&mut text, "order", order)?;
    }
    if !names.is_empty() {
        write_line(&mut text, "names", names)?;
    }
    list(&mut text, "faults", faults)?;
    list(&mut text, "operations", &OperationLine::all_of(plan))?;
    Ok(text)
}

/// `value` on one line, with its fields in declaration order.
fn inline(name: &str, value: &dyn erased_serde::Serialize) -> Result<String, SavePlanError> {
    let mut text = String::new();
    match erased_serde::serialize(value, ValueSerializer::new(&mut text)) {
        Ok(_) => Ok(text),
        Err(error) => Err(SavePlanError(format!("`{name}` cannot be written as TOML: {error}"))),
    }
}

/// Adds a key with its value on one line, as in a plan.
///
/// # Errors
/// If TOML cannot represent the value.
pub fn write_line(
    text: &mut String,
    name: &str,
    value: &dyn erased_serde::Serialize,
) -> Result<(), SavePlanError> {
    let value = inline(name, value)?;
    writeln!(text, "{name} = {value}").expect("writing to a string does not fail");
    Ok(())
}

/// A table with a line for each value in it: `params.client.port = 80`.
fn lines(text: &mut String, name: &str, table: &toml::Table) -> Result<(), SavePlanError> {
    for (key, value) in table {
        let is_bare =
            !key.is_empty() && key.chars().all(|char| char.is_ascii_alphanumeric() || "-_".contains(char));
        // The strings of JSON are valid in TOML, and stay on one line.
        let key =
            if is_bare { key.clone() } else { serde_json::to_string(key).expect("a string is valid JSON") };
        match value {
            #[cfg(feature = "programs")]
            _ if variables::is_reference(value) => write_line(text, &format!("{name}.{key}"), value)?,
            toml::Value::Table(inner) if !inner.is_empty() => lines(text, &format!("{name}.{key}"), inner)?,
            _ => write_line(text, &format!("{name}.{key}"), value)?,
        }
    }
    Ok(())
}

fn list<T: Serialize>(text: &mut String, name: &str, values: &[T]) -> Result<(), SavePlanError> {
    if values.is_empty() {
        return write_line(text, name, &values);
    }
    writeln!(text, "{name} = [").expect("writing to a string does not fail");
    for value in values {
        writeln!(text, "  {},", inline(name, value)?).expect("writing to a string does not fail");
    }
    text.push_str("]\n");
    Ok(())
}

/// The first fields of a saved plan. They can be read without knowing the type of the operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlanHead {
    /// The scenario from which the plan was drawn.
    pub scenario: String,
    /// The system, which defines the type of the operations.
    pub system: String,
    /// Whether it was made on an older model, so that its run may no longer be the one that was saved.
    pub is_older: bool,
}

/// The format of new plans. It increases when older plans could not be read or would have another meaning.
pub(crate) const FORMAT: u32 = 4;

/// The same fields in a file that may not be a plan, or may be a plan of another version.
#[derive(Deserialize)]
struct PossibleHead {
    format: Option<i64>,
    scenario: Option<String>,
    system: Option<String>,
}

fn other_format(format: i64) -> Problem {
    let help = match format > i64::from(FORMAT) {
        true => "a newer version of Stormglass saved the plan: use that version to replay it",
        false => {
            "an older version of Stormglass saved the plan: use that version, or draw the plan again from its seed"
        }
    };
    Problem::new("format", format!("the plan has format {format}, which this version cannot read"))
        .found(format.to_string())
        .expected(format!("a format from 1 to {FORMAT}"))
        .help(help)
}

impl Source {
    /// Reads the first fields of the plan in this text, to find its system.
    ///
    /// # Errors
    /// If the text is not a plan, has another format, or its system is not one of `systems`.
    pub fn plan_head(&self, systems: &[&str]) -> Result<PlanHead, Diagnostics> {
        // A saved plan has these fields before its long lists, which need not be parsed twice.
        let start =
            self.text.split_once("\nfaults = [").and_then(|(start, _)| Source::new("", start).parse().ok());
        let head = match start {
            Some(head @ PossibleHead { format: Some(_), scenario: Some(_), system: Some(_) }) => head,
            _ => self.parse()?,
        };
        let missing = match (head.format, head.scenario, head.system) {
            (Some(format), ..) if !(1..=i64::from(FORMAT)).contains(&format) => {
                return Err(self.diagnose(&other_format(format)).into());
            }
            (Some(format), Some(scenario), Some(system)) => {
                self.check_system(&system, systems)?;
                return Ok(PlanHead { scenario, system, is_older: is_of_older_model(format) });
            }
            (None, ..) => "format",
            (_, None, _) => "scenario",
            (.., None) => "system",
        };
        let problem = Problem::new("", format!("this is not a complete plan: `{missing}` is missing"))
            .expected(format!("a plan, which begins with `format = {FORMAT}`"));
        Err(self.diagnose(&problem).into())
    }

    /// Reads the plan in this text. Its system must be one of `systems`, with operations of type `O`.
    ///
    /// # Errors
    /// As [`Source::plan_head`]; the first value that cannot be read; or, if all can be read, everything that is wrong with the plan.
    pub fn plan<O: Operations + DeserializeOwned>(&self, systems: &[&str]) -> Result<Plan, Diagnostics> {
        self.plan_with(systems, &Op::read_as::<O>)
    }

    /// As [`Source::plan`], with a function that gives each operation its type. It is not generic, so it is compiled only once.
    ///
    /// # Errors
    /// As [`Source::plan`].
    pub fn plan_with(&self, systems: &[&str], typed: &ReadOp<'_>) -> Result<Plan, Diagnostics> {
        self.plan_head(systems)?;
        let mut plan =
            self.parse::<PlanDocument>()?.into_plan().map_err(|problem| self.diagnose(&problem))?;
        #[cfg(feature = "programs")]
        if program_tables::is_named(&plan.system) {
            variables::resolve(&mut plan.params).map_err(|problem| self.diagnose(&problem))?;
        }
        for (index, planned) in plan.operations.iter_mut().enumerate() {
            let op = typed(&planned.op, &format!("operations[{index}].op"));
            planned.op = op.map_err(|problem| self.diagnose(&problem))?;
        }
        self.check(&plan.problems())?;
        self.check(memory::available().and_then(|memory| plan.exceeds_memory(memory)).as_slice())?;
        Ok(plan)
    }
}

/// Gives an operation from a file the type that its system expects. The text is its path in the file.
pub type ReadOp<'s> = dyn Fn(&Op, &str) -> Result<Op, Problem> + 's;

/// Adds a list with one line for each item, unless it is empty.
///
/// # Errors
/// As [`write_line`].
pub fn write_list(text: &mut String, name: &str, items: &[impl Serialize]) -> Result<(), SavePlanError> {
    if items.is_empty() { Ok(()) } else { list(text, name, items) }
}
