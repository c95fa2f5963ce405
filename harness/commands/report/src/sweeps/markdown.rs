//! Markdown for a pull request: the results, the resilience report of each stack, and the failures.

use super::ScenarioResult;
use crate::resilience::{Surveyed, fenced, inline};
use crate::results;

/// `surveys` has an entry for each of the first results.
#[must_use]
pub fn markdown(results: &[ScenarioResult<'_>], surveys: &[Option<Surveyed<'_>>]) -> String {
    let mut text = String::new();
    for (index, result) in results.iter().enumerate() {
        let (name, outcome) =
            (format!("`{}`", result.scenario.name), results::result(result.scenario, result.tally));
        text.extend(["## ", &inline(&name), ": ", &inline(&outcome), "\n\n"]);
        for finding in result.findings.iter() {
            text += &format!("- **{}:** {}\n", finding.class.word(), inline(&finding.line()));
            let entry =
                |it| format!("\nTo accept that, add this to {}:\n\n{}", result.findings.place(), fenced(it));
            text.extend(
                finding
                    .known_entry
                    .as_deref()
                    .map(entry)
                    .iter()
                    .flat_map(|it| it.lines())
                    .map(|line| format!("{}\n", format!("  {line}").trim_end())),
            );
        }
        text.extend(result.findings.iter().next().map(|_| "\n"));
        text.extend(result.failures.iter().map(|failure| fenced(&failure.page) + "\n"));
        text.extend(surveys.get(index).into_iter().flatten().map(Surveyed::markdown));
    }
    text
}
