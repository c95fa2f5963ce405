//! The real files that a saved plan of programs has read, each with its size and checksum.

use std::collections::BTreeMap;

/// Their key in the `params` of a plan.
pub const INPUTS: &str = "inputs";
/// The key of the real processor. It can show in code that a program generates late, and in the size of the vector registers.
pub const PROCESSOR: &str = "(the processor)";

/// The files in the text of a plan, by their paths.
#[must_use]
pub fn files_of(plan: &str) -> BTreeMap<String, String> {
    let plan: toml::Table = plan.parse().unwrap_or_default();
    let inputs = plan.get("params").and_then(|params| params.get(INPUTS)?.as_table());
    let files = inputs.into_iter().flatten().filter(|(path, _)| *path != PROCESSOR);
    files.filter_map(|(path, content)| Some((path.clone(), content.as_str()?.to_owned()))).collect()
}
