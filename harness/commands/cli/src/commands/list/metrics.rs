//! `list metrics`. Nodes do not declare their metrics, so this runs one seed and scrapes them.

use stormglass_core::random::Seed;
use stormglass_explore::{Case, Subject, audited};
use stormglass_files::Source;
use stormglass_plan::problem::Problem;
use stormglass_report::columns;
use stormglass_runner::alerts::MetricInfo;

use crate::app::App;
use crate::exit::UsageError;
use crate::output::notice;

/// The metrics of every system, and those of these systems or scenarios. Without names, those of all systems.
pub(super) fn table(app: &App, names: &[String]) -> Result<String, UsageError> {
    let mut found = vec![("every system", MetricInfo::common())];
    for subject in app.registry.subjects().filter(|_| names.is_empty()) {
        match of_system(subject) {
            Ok(metrics) => found.push((subject.name, metrics)),
            Err(error) => notice(&format!("note:  {error}")),
        }
    }
    for name in names {
        found.push((name, app.registry.get(name).map_or_else(|| of_scenario(app, name), of_system)?));
    }
    let rows = found.into_iter().flat_map(|(source, metrics)| {
        metrics.into_iter().map(|MetricInfo { name, labels, help, .. }| {
            [source.to_owned(), name.to_owned(), Vec::from_iter(labels).join(", "), help]
        })
    });
    Ok(format!(
        "{}\n\nAll series have the label `job`, and with a topology `region`. Those of nodes also have `instance`, and with a topology `zone`.\n\
         The values of `le` are {}.",
        columns(["system", "metric", "labels", "meaning"], rows),
        MetricInfo::buckets().join(", ")
    ))
}

/// With its default settings, and without faults.
fn of_system(subject: &Subject) -> Result<Vec<MetricInfo>, UsageError> {
    let system = subject.name;
    let Some(workload) = subject.workload.filter(|_| !subject.facts.has_operating_system) else {
        return Ok(Vec::new());
    };
    let text = format!(
        "name = 'metrics'\nabout = 'Nodes expose metrics.'\nsystem = {system:?}\ncluster.nodes = 7\n[workload.{workload}]"
    );
    let scenario = Source::new("the default scenario", &text).scenario(&[system])?;
    subject.case(&scenario).and_then(|case| of_case(&case, Seed(0))).map_err(|problem| {
        UsageError::new(format!(
            "`{system}` cannot be scraped with its defaults ({}); name one of its scenarios instead",
            problem.message
        ))
    })
}

fn of_scenario(app: &App, name: &str) -> Result<Vec<MetricInfo>, UsageError> {
    let loaded = app.library.load(&app.scenario(name)?, &app.registry)?;
    let case = loaded.case_without_alerts(&app.registry)?;
    of_case(&case, Seed(loaded.scenario.first_seed)).map_err(|problem| loaded.error(&problem))
}

fn of_case(case: &Case, seed: Seed) -> Result<Vec<MetricInfo>, Problem> {
    let verdict = audited(case, seed)?.verdict;
    if verdict.check() == "panic" {
        return Err(Problem::new("system", verdict.to_string()));
    }
    let (plan, mut simulation) = case.start(seed)?;
    Ok(MetricInfo::of_nodes(&plan, &mut *simulation))
}
