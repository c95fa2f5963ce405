//! Saved plans: files that contain exactly one run.

use std::path::Path;

use stormglass_core::random::Seed;
use stormglass_explore::{Case, Minimized};
use stormglass_files::Diagnostics;
use stormglass_files::Source;

use crate::exit::UsageError;
use crate::files;
use crate::output::{Treatment, print};

/// The first line of a plan ends with one of these if it expects a result, but is not minimized.
pub(crate) const OF_A_FORM: &str = "# A failing run of a kept failure";
pub(crate) const UNFINISHED: &str = "the best plan so far";

/// Whether the minimizer has finished with the plan in this file.
pub(crate) fn is_minimized(text: &str) -> bool {
    let title = text.lines().next().unwrap_or_default();
    text.contains("\nexpect = ") && ![OF_A_FORM, UNFINISHED].iter().any(|end| title.ends_with(end))
}

/// The comments above a plan that are its own.
pub(crate) fn comments(text: &str) -> String {
    let own = text
        .split_inclusive('\n')
        .take_while(|line| line.starts_with('#') && !line.starts_with("# A Stormglass plan:"));
    own.collect()
}

/// Whether the file is a saved plan. Only plans have the key `format` before their first table.
#[must_use]
pub fn is_plan(source: &Source) -> bool {
    let lines = source.text.lines().map(str::trim_start);
    lines.take_while(|line| !line.starts_with('[')).any(|line| line.starts_with("format"))
}

/// Whether the word is the path of a TOML file.
#[must_use]
pub fn is_toml(word: &str) -> bool {
    Path::new(word).extension().is_some_and(|extension| extension.eq_ignore_ascii_case("toml"))
}

/// The file with this name, if it is a saved plan.
///
/// # Errors
/// If the file exists but cannot be read.
pub fn open(name: &str) -> Result<Option<Source>, Diagnostics> {
    let path = Path::new(name);
    if !path.is_file() {
        return Ok(None);
    }
    let source = Source::open(path)?;
    Ok(is_plan(&source).then_some(source))
}

/// Verifies that saving a plan in this file does not overwrite anything except an older plan.
///
/// # Errors
/// If the file contains something else.
pub fn check_target(file: &Path) -> Result<(), UsageError> {
    if file.is_file() && !Source::open(file).is_ok_and(|old| is_plan(&old)) {
        let file = file.display();
        return Err(UsageError::new(format!("`{file}` exists and is not a saved plan; nothing was changed")));
    }
    Ok(())
}

/// Writes the text of a plan to this file.
///
/// # Errors
/// If the file cannot be written.
pub fn save(file: &Path, text: &str) -> Result<(), UsageError> {
    files::replace_with(file, Treatment::Escaped, &mut |out| print(out, text.trim_end()))
}

/// The text of a minimized plan, with comments about the failure above it. The comments begin with `title`. `seed` is
/// the seed of the original run.
pub fn minimized(case: &Case, title: &str, seed: Seed, minimized: &Minimized) -> String {
    let Minimized { signature, change, file, report, .. } = minimized;
    let other_seed = match report.seed == seed {
        true => String::new(),
        false => {
            format!("# The plan uses seed {}, because a smaller plan fails with it.\n", report.seed)
        }
    };
    format!("{title}{}\n# {change}\n{other_seed}#\n{file}", description(case, &signature.shape))
}

/// How the first line of a plan describes its failure. The `shape` of a failure of real programs can quote them, so it is left out.
pub(crate) fn description<'s>(case: &Case, shape: &'s str) -> &'s str {
    match case.runs_programs() {
        true => "a replay shows the failure",
        false => shape,
    }
}
