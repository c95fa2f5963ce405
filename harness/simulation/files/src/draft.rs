//! The text of a new scenario. It runs as it is, and comments show the other settings.

use std::fmt::Write as _;

use stormglass_core::bug::Bug;

use crate::settings::{self, Setting};
use crate::{parameters, programs};

/// What the text of a new scenario depends on.
#[derive(Clone, Debug)]
pub struct Draft<'d> {
    /// The name of the scenario.
    pub name: &'d str,
    /// The system under test.
    pub system: &'d str,
    /// The planted bugs of the system.
    pub bugs: &'d [Bug],
    /// The workload of the system; `None` if it has no clients. Such a scenario has no faults either.
    pub workload: Option<&'d str>,
    /// The settings of the system with their default values.
    pub settings: &'d toml::Table,
    /// The line by which editors find the schema.
    pub schema: &'d str,
    /// The command, as the user calls it.
    pub command: &'d str,
}

impl Draft<'_> {
    /// The text of the file.
    #[must_use]
    pub fn text(&self) -> String {
        self.text_with(&settings::of_system(self.settings, None))
    }

    /// The text of the file, with these settings and their descriptions in place of [`Draft::settings`].
    #[must_use]
    pub fn text_with(&self, settings: &[Setting]) -> String {
        let mut text = String::new();
        self.write(settings, &mut text).expect("writing to a string does not fail");
        text
    }

    fn write(&self, settings: &[Setting], text: &mut String) -> std::fmt::Result {
        let Draft { name, system, workload, schema, command, .. } = *self;
        writeln!(text, "{schema}")?;
        writeln!(text, "# Run it:                 {command} run {name}")?;
        writeln!(text, "# See the plan of a seed: {command} explain {name} --seed 0")?;
        writeln!(text, "name = {}", quoted(name))?;
        writeln!(text, "# What must hold, in one sentence.")?;
        let subject = if programs::is_named(system) { "The server" } else { system };
        writeln!(text, "about = {}", quoted(&format!("{subject} keeps its promises under all faults.")))?;
        writeln!(text, "system = {}", quoted(system))?;
        writeln!(text, "# The number of seeds that `run` tries. Each seed is a different run.")?;
        if programs::is_named(system) {
            writeln!(text, "seeds = 10")?;
            write_params(settings, text)?;
            return text.write_str(include_str!("programs/draft.toml"));
        }
        writeln!(text, "seeds = 100")?;
        if let Some(bug) = self.bugs.first() {
            let caught: Vec<String> = bug.caught_by.iter().map(|check| quoted(check)).collect();
            writeln!(text, "\n# A planted bug that the runs should find. `list bugs` describes all bugs.")?;
            writeln!(text, "# bug = {}", quoted(bug.name))?;
            writeln!(text, "# expect = {{ violated-by = [{}] }}", caught.join(", "))?;
        }
        write_params(settings, text)?;
        let Some(workload) = workload else { return Ok(()) };
        writeln!(text, "\n# The nodes and clients. Each seed draws a number from a range.")?;
        writeln!(text, "[cluster]\nnodes = {{ min = 5, max = 7 }}\nclients = 3")?;
        writeln!(text, "\n# The operations that clients invoke.\n[workload.{workload}]")?;
        for setting in parameters::of_workload(workload) {
            writeln!(text, "# {}", setting.meaning)?;
            writeln!(text, "# {} = {}", setting.name, setting.default.as_deref().unwrap_or("…"))?;
        }
        text.push_str(REST);
        Ok(())
    }
}

fn write_params(settings: &[Setting], text: &mut String) -> std::fmt::Result {
    if !settings.is_empty() {
        writeln!(text, "\n# The settings of the system, with their defaults.\n# [params]")?;
    }
    settings.iter().try_for_each(|setting| write_setting(setting, text))
}

/// Writes dotted keys, so that the user can uncomment any line alone.
fn write_setting(setting: &Setting, text: &mut String) -> std::fmt::Result {
    if !setting.description.is_empty() {
        writeln!(text, "#\n# {}", setting.description)?;
    }
    if setting.is_group() {
        return setting.inner.iter().try_for_each(|inner| write_setting(inner, text));
    }
    for part in setting.flattened() {
        if part.name != setting.name {
            let default = part.default.as_ref().map(|value| format!(", default {value}")).unwrap_or_default();
            writeln!(text, "#   {} ({}{default}): {}", part.name, part.unit, part.description)?;
        }
        for value in &part.values {
            writeln!(text, "#   {}: {}", value.toml, value.description)?;
        }
    }
    match &setting.default {
        Some(value) => writeln!(text, "# {} = {value}", setting.name),
        None => writeln!(text, "# {} = … ({})", setting.name, setting.unit),
    }
}

/// The part that is the same for every system.
const REST: &str = r#"
# The length of each phase: operations without faults, operations and faults, faults only, recovery, final operations.
# [phases]
# warm-up = "1s"
# chaos = "20s"
# idle = "2s"
# settle = "5s"
# finish = "2s"

# A fault at a fixed time. `list faults` shows all faults and their parameters.
[[fault]]
at = "3s"
lasts = "1s"
inject = { pause = { target = "one" } }

# More faults, drawn for each seed. `list profiles` shows all profiles.
[nemesis]
profile = "everything"
# intensity = "moderate"
# Only these kinds: faults = ["partition", "crash"]

# Bounds of the availability that clients measure.
# [availability]
# availability = 0.9
# unavailable-at-most = "10s"
"#;

fn quoted(text: &str) -> String {
    toml::Value::from(text).to_string()
}
